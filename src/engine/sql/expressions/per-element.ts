/**
 * Evaluates an expression once per element of an array, as after `unnest`, where the values of its names are not enough. A name
 * such as `items.discount` omits the elements that lack the key, and `SeveralValues` reduces each condition to one result per
 * record. That is wrong for `coalesce(items.discount, 0)`, for `CASE WHEN items.n > 1 THEN items.price END` and for `bool_and`.
 * Such an expression is bound a second time, with each name as a key of one element.
 */

import { QueryError } from "../../errors/query-error.js";
import { expressionText } from "../../operators/expression-text.js";
import type { Expression } from "../../plan.js";
import { call, negated } from "../canonical.js";
import { hasElement } from "../json-values.js";
import { isNull, literalOf, NON_STRICT } from "../literals.js";
import type { SyntaxExpression } from "../parsing/syntax.js";
import type { Scope } from "../scope.js";
import { holdsOf } from "../text-values.js";
import type { Binder } from "./binder.js";
import { hasMoreThan, type Iteration, iterationOver, type Member, memberFrom } from "./element-iteration.js";
import { acceptsNull, isCondition, isLength, isPlaceholder, overList, takesSingleValues } from "./several-values.js";

interface Use {
  readonly member: Member;
  /** Whether it is within a condition of the enclosing expression. */
  isTested: boolean;
  /** Whether it is within `length`, which could also mean the number of its values. */
  isMeasured: boolean;
}

const LOGICAL: readonly SyntaxExpression["kind"][] = ["and", "or", "not", "is-null", "is-boolean"];

const hasPlaceholder = (value: Expression): boolean =>
  isPlaceholder(value) || (value.kind === "call" && value.arguments.some(hasPlaceholder));

/** Whether an expression is NULL for an element that has none of its keys. */
function needsValues(expression: Expression): boolean {
  if (expression.kind !== "call") return isNull(expression) || isPlaceholder(expression);
  const { function: name, arguments: operands } = expression;
  if (name === "json_member") return true;
  if (name === "is_null" || name === "is_distinct" || name.startsWith("concat")) return false;
  if (name === "case")
    return operands.every((part, at) => (at % 2 === 0 && at < operands.length - 1) || needsValues(part));
  const needsAll = name === "and" || name === "or" || (NON_STRICT.has(name) && name !== "in");
  return needsAll ? operands.every(needsValues) : operands.some(needsValues);
}

/** `single` is the node as bound the first time, before it was applied to all values. */
function needsElements(node: SyntaxExpression, uses: readonly Use[], single: Expression): boolean {
  if (node.kind === "and" && node.holdsFor !== undefined) return uses.length > 0;
  if (uses.every(({ isTested }) => isTested)) return false;
  if (node.kind === "is-boolean") return !node.value;
  if (!takesSingleValues(node)) return false;
  // A placeholder is text, so `greatest` or `coalesce` of two would not yield a number.
  return (
    uses.some(({ isTested }) => isTested) || !needsValues(single) || (hasPlaceholder(single) && acceptsNull(single))
  );
}

export class PerElement {
  readonly #binder: Binder;
  /** The uses of members in the nodes that are being bound, in order. */
  readonly #uses: Use[] = [];
  /** Whether the closest enclosing node, other than an alias, computes a value from single values. */
  #isOperand = false;
  /** What a member is bound to: itself; NULL, which fits any type; or its value in one element. */
  #mode: "values" | "null" | Iteration = "values";
  /** The last result of {@link resolved}. */
  #single: Expression = literalOf("string", null);

  constructor(binder: Binder) {
    this.#binder = binder;
  }

  /** Binds a node with `bind`, which must get its own result from {@link resolved}. Throws what that throws. */
  bind(node: SyntaxExpression, scope: Scope, bind: () => Expression): Expression {
    if (node.kind === "name") return bind();
    const [isOperand, start] = [this.#isOperand, this.#uses.length];
    const { context } = this.#binder;
    const isGroupKey = context.groupsByNames === true && (scope.aggregates || scope.clause === "GROUP BY");
    const mayIterate = this.#mode === "values" && scope.element === undefined && !isGroupKey;
    this.#isOperand = takesSingleValues(node);
    try {
      const bound = this.#attempt(bind);
      const isRoot = !isOperand || (bound instanceof QueryError ? isCondition(node) : bound.type === "bool");
      const members = mayIterate && isRoot ? this.#membersToIterate(node, start, bound, bind) : [];
      const applies = members.length > 0;
      const iteration = applies ? iterationOver(members, context.elementTypes, bound instanceof QueryError) : undefined;
      if (applies && iteration === undefined) this.#checkUnrelated(node, members);
      const result = iteration === undefined ? bound : this.#overElements(node, iteration, bind);
      if (result instanceof QueryError) throw result;
      for (const use of this.#uses.slice(start)) {
        use.isTested ||= result.type === "bool";
        use.isMeasured ||= isLength(node);
      }
      return result;
    } finally {
      this.#isOperand = isOperand;
    }
  }

  /** Binds a node with `bindNode`. Notes the use of a member, and replaces it according to the mode. */
  resolved(node: SyntaxExpression, bindNode: () => Expression): Expression {
    const start = this.#uses.length;
    const takesWholeValues = node.kind !== "name" && !LOGICAL.includes(node.kind) && !takesSingleValues(node);
    const bound = takesWholeValues ? this.#inMode("values", bindNode) : bindNode();
    this.#single = bound;
    if (takesWholeValues) this.#uses.length = start;
    if (holdsOf(bound) !== "several" || this.#uses.length > start) return bound;
    if (typeof this.#mode === "object") return this.#mode.values.get(expressionText(bound)) ?? bound;
    this.#uses.push({ member: memberFrom(bound), isTested: false, isMeasured: false });
    return this.#mode === "null" ? literalOf("string", null) : bound;
  }

  /** Returns a mismatch of types instead of throwing it, because the keys of one element may have the right types. */
  #attempt(bind: () => Expression): Expression | QueryError {
    try {
      return bind();
    } catch (error) {
      if (error instanceof QueryError && error.code === "type-mismatch") return error;
      throw error;
    }
  }

  #inMode<Result>(mode: "values" | "null" | Iteration, work: () => Result): Result {
    const outer = this.#mode;
    this.#mode = mode;
    try {
      return work();
    } finally {
      this.#mode = outer;
    }
  }

  /** Returns no members if the node keeps its first result. Its uses begin at the index `start`. */
  #membersToIterate(
    node: SyntaxExpression,
    start: number,
    bound: Expression | QueryError,
    bind: () => Expression,
  ): readonly Member[] {
    const members = (): readonly Member[] => this.#uses.slice(start).map(({ member }) => member);
    if (!(bound instanceof QueryError))
      return needsElements(node, this.#uses.slice(start), this.#single) ? members() : [];
    const isPending = this.#binder.context.elementTypes?.isPending === true;
    if (isPending || this.#uses.length === start || !takesSingleValues(node) || isLength(node)) return [];
    // The error has hidden the members that follow it.
    this.#uses.length = start;
    if (this.#inMode("null", () => this.#attempt(bind)) instanceof QueryError) return [];
    const uses = this.#uses.slice(start);
    return uses.every(({ isTested }) => isTested) || uses.some(({ isMeasured }) => isMeasured) ? [] : members();
  }

  /** Refuses a `bool_and` over the keys of different arrays, whose conditions would each hold if any element passes. */
  #checkUnrelated(node: SyntaxExpression, members: readonly Member[]): void {
    const { sql, elementTypes } = this.#binder.context;
    if (node.kind !== "and" || node.holdsFor !== "all" || elementTypes === undefined) return;
    const several = members.filter((member) => iterationOver([member], elementTypes) !== undefined);
    if (several.length === 0 || elementTypes.isPending) return;
    const problem = "bool_and cannot pair the elements of different arrays; use one bool_and for each array, or unnest";
    throw new QueryError("type-mismatch", sql, node.start, problem);
  }

  #overElements(node: SyntaxExpression, iteration: Iteration, bind: () => Expression): Expression {
    const [{ list }, body] = [iteration, this.#inMode(iteration, bind)];
    if (node.kind !== "and" || node.holdsFor === undefined) return overList(this.#binder, node, list, body);
    // A record without elements counts as one without keys, as it does for `coalesce`.
    const elements = call("case", "string", hasMoreThan(list, 0n), list, literalOf("string", "[null]"));
    const outcomes = node.holdsFor === "all" ? [false, true] : [true, false];
    const branches = outcomes.flatMap((outcome) => [
      hasElement(elements, outcome ? body : negated(body)),
      literalOf("bool", outcome),
    ]);
    return call("case", "bool", ...branches, literalOf("bool", null));
  }
}
