/**
 * Applies operators and scalar functions to each value of a name that passes through an array, such as `items.sku`. While such an
 * operation is bound, a placeholder stands for one value. A condition then holds if any value passes, and any other result has
 * several values itself.
 */

import { SCALAR_SYNONYMS } from "../../functions/catalog.js";
import { WINDOW_ONLY } from "../../functions/windows/windows.js";
import { expressionText } from "../../operators/expression-text.js";
import { type Expression, innerName, withFields } from "../../plan.js";
import { call, negated } from "../canonical.js";
import { ELEMENT, hasElement, jsonOf, leavesOf, listOf, mapElements } from "../json-values.js";
import { isLiteral, literalOf, NON_STRICT } from "../literals.js";
import type { SyntaxExpression } from "../parsing/syntax.js";
import type { Scope } from "../scope.js";
import { holdsOf } from "../text-values.js";
import { isAggregateName } from "./bind-call.js";
import type { Binder } from "./binder.js";

/** The functions that take all values at once, or that only stand for another expression. */
const WHOLE_VALUE_FUNCTIONS = /^(?:list_|array_|json_|struct_)|^(?:unnest|any_element|typeof|iff?)$/;
const WHOLE_VALUE_CASTS = /^(?:json|text|varchar|string)$|\[\]$/;
const CONDITIONS: readonly SyntaxExpression["kind"][] = ["between", "in", "in-query", "like", "ilike", "matches"];

export const isCondition = (node: SyntaxExpression): boolean =>
  CONDITIONS.includes(node.kind) || (node.kind === "binary" && /[<=>]/.test(node.operator));

export const isLength = (node: SyntaxExpression): boolean =>
  node.kind === "call" && (SCALAR_SYNONYMS.get(node.call.name) ?? node.call.name) === "length";

const isBracketed = (node: SyntaxExpression): boolean => node.kind === "call" && node.call.name === "list_value";

/** Whether a node is applied to each value of a name that has several. */
export function takesSingleValues(node: SyntaxExpression): boolean {
  if (node.kind === "cast") return !WHOLE_VALUE_CASTS.test(node.typeName);
  if (node.kind === "binary") return !isBracketed(node.left) && !isBracketed(node.right);
  if (node.kind !== "call") return isCondition(node) || ["negate", "case", "is-distinct"].includes(node.kind);
  const name = SCALAR_SYNONYMS.get(node.call.name) ?? node.call.name;
  return !isAggregateName(name) && !WINDOW_ONLY.has(name) && !WHOLE_VALUE_FUNCTIONS.test(name);
}

/** For the JSON of `items.n`, returns the list of the objects in `items`, and the key `n`. */
function memberPlaceOf(
  json: Expression | undefined,
): { readonly objects: Expression; readonly key: string } | undefined {
  const [array, path] = json?.kind === "call" && json.function === "json_member" ? json.arguments : [];
  if (array === undefined || path === undefined || !isLiteral(path)) return undefined;
  const keys = String(path.value).split(".");
  return { objects: leavesOf(listOf(array), keys.slice(0, -1).join(".")), key: keys.at(-1) ?? "" };
}

const READS_ONE_VALUE: ReadonlySet<string> = new Set(["json_text", "json_checked"]);

/** Reads the members of `objects` from one of them, and collects their keys. List functions still get all values. */
function overOneObject(expression: Expression, objects: Expression, keys: Set<string>): Expression {
  if (expression.kind !== "call") return expression;
  const place = memberPlaceOf(expression);
  if (place !== undefined && expressionText(place.objects) === expressionText(objects)) {
    keys.add(place.key);
    return call("json_member", "string", ELEMENT, literalOf("string", place.key));
  }
  if (WHOLE_VALUE_FUNCTIONS.test(expression.function) && !READS_ONE_VALUE.has(expression.function)) return expression;
  return { ...expression, arguments: expression.arguments.map((argument) => overOneObject(argument, objects, keys)) };
}

export const acceptsNull = (expression: Expression): boolean =>
  expression.kind === "call" &&
  ((NON_STRICT.has(expression.function) && expression.function !== "in") || expression.arguments.some(acceptsNull));

const PLACEHOLDER = innerName("one of ");

export const isPlaceholder = (value: Expression): boolean =>
  value.kind === "field" && value.name.startsWith(PLACEHOLDER);

/** Applies `body`, which is `node` as an expression of `ELEMENT`, to a list. A condition holds if any element passes. */
export function overList(binder: Binder, node: SyntaxExpression, list: Expression, body: Expression): Expression {
  if (body.type === "bool") {
    // A row without values is tested once, with NULL.
    const isEmpty = call(
      "eq",
      "bool",
      call("coalesce", "string", list, literalOf("string", "[]")),
      literalOf("string", "[]"),
    );
    const ofNull = withFields(body, (field) => (field.name === ELEMENT.name ? literalOf("string", null) : field));
    // IS NOT DISTINCT FROM is parsed as a negation, and must agree with `=`.
    const test = node.kind === "is-distinct" ? negated(hasElement(list, negated(body))) : hasElement(list, body);
    return acceptsNull(body) ? call("case", "bool", isEmpty, ofNull, test) : test;
  }
  const isTime = body.type === "timestamp" || body.type === "interval";
  return mapElements(list, isTime ? binder.asText({ ...node, expression: body }) : body);
}

interface Operation {
  readonly node: SyntaxExpression;
  hasPlaceholders: boolean;
}

export class SeveralValues {
  readonly #binder: Binder;
  /** What each placeholder stands for, by its name. */
  readonly #sources = new Map<string, Expression>();
  /** For each result with several values, the expression of one. An enclosing operation continues with that, and its type. */
  readonly #singles = new WeakMap<Expression, Expression>();
  /** The operation whose operands are being bound, if it takes single values. */
  #operation: Operation | undefined;

  constructor(binder: Binder) {
    this.#binder = binder;
  }

  /** Binds a node with `bind`. Throws a QueryError if it combines the values of different arrays. */
  bind(node: SyntaxExpression, scope: Scope, bind: () => Expression): Expression {
    const outer = this.#operation;
    const own = scope.element === undefined && takesSingleValues(node) ? { node, hasPlaceholders: false } : undefined;
    this.#operation = own;
    try {
      const bound = bind();
      const whole = own?.hasPlaceholders === true ? this.#overAll(node, bound) : bound;
      return outer === undefined || holdsOf(whole) !== "several" ? whole : this.#oneOf(whole, outer);
    } finally {
      this.#operation = outer;
    }
  }

  #oneOf(given: Expression, operation: Operation): Expression {
    const { context } = this.#binder;
    const { node } = operation;
    const values = isCondition(node) ? given : (context.elementTypes?.typed(given, true) ?? given);
    if (holdsOf(values) !== "several" || context.elementTypes?.isPending === true) return values;
    if (node.kind === "call" && isLength(node)) {
      const problem = `the argument of ${node.call.name}() has several values in some records`;
      throw this.#binder.failure(
        "type-mismatch",
        node.start,
        `${problem}; count them with array_length(), or measure each after unnest()`,
      );
    }
    operation.hasPlaceholders = true;
    const name = PLACEHOLDER + expressionText(values);
    this.#sources.set(name, values);
    return this.#singles.get(values) ?? { ...ELEMENT, name };
  }

  #overAll(node: SyntaxExpression, single: Expression): Expression {
    const iteration = this.#iterationOf(node, single);
    if (iteration === undefined) return single;
    const { list, body } = iteration;
    const whole = overList(this.#binder, node, list, body);
    this.#singles.set(whole, single);
    return whole;
  }

  /** Returns the list to iterate over, and `single` as an expression of its element. Undefined if it has become a constant. */
  #iterationOf(
    node: SyntaxExpression,
    single: Expression,
  ): { readonly list: Expression; readonly body: Expression } | undefined {
    const used = new Set<Expression>();
    const restored = withFields(single, (field) => {
      const source = this.#sources.get(field.name);
      if (source !== undefined) used.add(source);
      return source ?? field;
    });
    const [first] = used;
    if (first === undefined) return undefined;
    const [objects, ...others] = [...used].map((source) => memberPlaceOf(jsonOf(source))?.objects);
    if (others.some((other) => !other || !objects || expressionText(other) !== expressionText(objects))) {
      const problem = "this expression combines several values that are not keys of the same objects";
      throw this.#binder.failure(
        "type-mismatch",
        node.start,
        `${problem}; write FROM logs, unnest(array) AS t(x), and use x.key`,
      );
    }
    const keys = new Set<string>();
    const paired = objects && { list: objects, body: overOneObject(restored, objects, keys) };
    if (keys.size > 1) return paired;
    const body = withFields(single, (field) => (this.#sources.has(field.name) ? ELEMENT : field));
    return { list: leavesOf(listOf(first)), body };
  }
}

/** Converts a value to a condition with `convert`. Several values are true if any is. */
export function anyIsTrue(value: Expression, convert: (one: Expression) => Expression): Expression {
  if (holdsOf(value) !== "several") return convert(value);
  return hasElement(leavesOf(listOf(value)), convert(ELEMENT));
}
