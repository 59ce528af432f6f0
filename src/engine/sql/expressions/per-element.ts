/**
 * Evaluates an expression once per element of an array, as after `unnest`, where the values of its names are not enough. A name
 * such as `items.discount` omits the elements that lack the key, and `SeveralValues` reduces each condition to one result per
 * record. That is wrong for `coalesce(items.discount, 0)`, for `CASE WHEN items.n > 1 THEN items.price END` and for `bool_and`.
 * Such an expression is bound a second time, with each name as a key of one element.
 */

import { hasFeature } from "../../../job/features.js";
import { JSON_KIND } from "../../functions/scalar/nested-values.js";
import { expressionText } from "../../operators/expression-text.js";
import type { Expression } from "../../plan.js";
import { call, connected, negated } from "../canonical.js";
import { ELEMENT, hasElement, jsonOf, leavesOf, listOf, memberOf } from "../json-values.js";
import { isLiteral, isNull, literalOf, NON_STRICT } from "../literals.js";
import type { SyntaxExpression } from "../parsing/syntax.js";
import type { Scope } from "../scope.js";
import { holdsOf } from "../text-values.js";
import type { Binder } from "./binder.js";
import { isPlaceholder, overList, takesSingleValues } from "./several-values.js";

/** A name that may pass through arrays. */
interface Member {
  /** The text of the name's expression. */
  readonly id: string;
  /** The column with the array, and the keys below it. A column that has several values itself has no keys. */
  readonly array: Expression;
  readonly keys: readonly string[];
  /** Whether it occurs only within a condition of the enclosing expression. */
  isTested: boolean;
}

/** The list to iterate over, and the value of each member in one element, by its ID. */
interface Iteration {
  readonly list: Expression;
  readonly values: ReadonlyMap<string, Expression>;
}

const LOGICAL: readonly SyntaxExpression["kind"][] = ["and", "or", "not", "is-null", "is-boolean"];

function memberFrom(value: Expression): Member {
  const json = jsonOf(value);
  const [array = value, path] = json?.kind === "call" && json.function === "json_member" ? json.arguments : [];
  const keys = path !== undefined && isLiteral(path) ? String(path.value).split(".") : [];
  return { id: expressionText(value), array, keys, isTested: false };
}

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

export class PerElement {
  readonly #binder: Binder;
  /** The members of the nodes that are being bound, in order. */
  readonly #members: Member[] = [];
  /** Whether the closest enclosing node, other than an alias, computes a value from single values. */
  #isOperand = false;
  /** Set while an expression is bound the second time. */
  #iteration: Iteration | undefined;
  /** The last node that was bound, before `SeveralValues` applied it to all values. */
  #single: Expression | undefined;

  constructor(binder: Binder) {
    this.#binder = binder;
  }

  /** Binds a node with `bind`, which must pass its own result through {@link resolved}. */
  bind(node: SyntaxExpression, scope: Scope, bind: () => Expression): Expression {
    const [isOperand, start] = [this.#isOperand, this.#members.length];
    const computes = takesSingleValues(node);
    if (node.kind !== "name") this.#isOperand = computes;
    let bound: Expression;
    try {
      bound = bind();
    } finally {
      this.#isOperand = isOperand;
    }
    if (node.kind === "name" || scope.element !== undefined || this.#iteration !== undefined) return bound;
    const members = this.#members.slice(start);
    const isRoot = bound.type === "bool" || !isOperand;
    const { context } = this.#binder;
    const keepsWhole = context.groupsByNames === true && (scope.aggregates || scope.clause === "GROUP BY");
    const applies = isRoot && !keepsWhole && this.#needsElements(node, members) && hasFeature(context, "perElement");
    if (bound.type === "bool") for (const member of members) member.isTested = true;
    const iteration = applies ? this.#iterationOf(members) : undefined;
    if (iteration === undefined) return bound;
    this.#iteration = iteration;
    try {
      return this.#overElements(node, iteration.list, bind());
    } finally {
      this.#iteration = undefined;
      this.#members.length = start + members.length;
    }
  }

  /** Binds a node with `bindNode`. Notes a member, or replaces it with its value in one element. */
  resolved(node: SyntaxExpression, bindNode: () => Expression): Expression {
    const [iteration, start] = [this.#iteration, this.#members.length];
    const takesWholeValues = node.kind !== "name" && !LOGICAL.includes(node.kind) && !takesSingleValues(node);
    if (takesWholeValues) this.#iteration = undefined;
    let bound: Expression;
    try {
      bound = bindNode();
    } finally {
      this.#iteration = iteration;
    }
    this.#single = bound;
    if (takesWholeValues) this.#members.length = start;
    if (holdsOf(bound) !== "several" || this.#members.length > start) return bound;
    if (iteration !== undefined) return iteration.values.get(expressionText(bound)) ?? bound;
    this.#members.push(memberFrom(bound));
    return bound;
  }

  #needsElements(node: SyntaxExpression, members: readonly Member[]): boolean {
    if (node.kind === "and" && node.holdsFor !== undefined) return members.length > 0;
    if (members.every(({ isTested }) => isTested)) return false;
    if (node.kind === "is-boolean") return !node.value;
    if (!takesSingleValues(node)) return false;
    return members.some(({ isTested }) => isTested) || (this.#single !== undefined && !needsValues(this.#single));
  }

  /**
   * Chooses the innermost array that the members share. Returns undefined if no record has several of its elements, or if
   * different members have several values in one element.
   */
  #iterationOf(members: readonly Member[]): Iteration | undefined {
    const [first] = members;
    if (first === undefined) return undefined;
    const { array, keys } = first;
    if (members.some((member) => expressionText(member.array) !== expressionText(array))) return undefined;
    const { elementTypes } = this.#binder.context;
    const depths = [...keys.keys()].filter((depth) =>
      members.every(
        (member) => member.keys.length > depth && keys.slice(0, depth).every((key, at) => key === member.keys[at]),
      ),
    );
    // Every level is asked for at once, so that one scan answers all.
    const [level] = depths.flatMap((depth): Iteration | [] => {
      const list = depth === 0 ? listOf(array) : leavesOf(listOf(array), keys.slice(0, depth).join("."));
      const values = new Map(members.map((one) => [one.id, memberOf(ELEMENT, one.keys.slice(depth).join("."), false)]));
      const onTheWay = depths
        .filter((end) => end > depth)
        .map((end) => memberOf(ELEMENT, keys.slice(depth, end).join(".")));
      const areArrays = [...values.values(), ...onTheWay].map((value) =>
        call("eq", "bool", call("json_kind", "i64", jsonOf(value) ?? value), literalOf("i64", JSON_KIND.array)),
      );
      const hasSeveral = elementTypes?.occurs(
        call("gt", "bool", call("json_array_length", "i64", list), literalOf("i64", 1n)),
      );
      const isNested = elementTypes?.occurs(hasElement(list, connected("or", areArrays)));
      return isNested === false ? { list, values: hasSeveral === false ? new Map() : values } : [];
    });
    if (level !== undefined) return level.values.size === 0 ? undefined : level;
    if (members.some(({ id }) => id !== first.id)) return undefined;
    return { list: leavesOf(listOf(array), keys.join(".")), values: new Map([[first.id, ELEMENT]]) };
  }

  #overElements(node: SyntaxExpression, list: Expression, body: Expression): Expression {
    if (node.kind !== "and" || node.holdsFor === undefined) return overList(this.#binder, node, list, body);
    // A record without elements counts as one without keys, as it does for `coalesce`.
    const hasElements = call("gt", "bool", call("json_array_length", "i64", list), literalOf("i64", 0n));
    const elements = call("case", "string", hasElements, list, literalOf("string", "[null]"));
    const outcomes = node.holdsFor === "all" ? [false, true] : [true, false];
    const branches = outcomes.flatMap((outcome) => [
      hasElement(elements, outcome ? body : negated(body)),
      literalOf("bool", outcome),
    ]);
    return call("case", "bool", ...branches, literalOf("bool", null));
  }
}
