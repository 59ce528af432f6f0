import { QueryError } from "../../errors/query-error.js";
import { ScalarError } from "../../errors/scalar-error.js";
import { parseJsonPath } from "../../functions/scalar/json.js";
import { TYPED_LISTS } from "../../functions/scalar/typed-lists.js";
import { countsMalformed } from "../../operators/conditions.js";
import { expressionText } from "../../operators/expression-text.js";
import { type Expression, type FieldExpression, innerName, withFields } from "../../plan.js";
import { call, connected, nullUnless } from "../canonical.js";
import { converted, type Operand, quoteOperand } from "../coerce.js";
import type { Binder } from "../expressions/binder.js";
import {
  ELEMENT,
  elementOf,
  hasElement,
  jsonOf,
  leavesOf,
  listOf,
  MAX_PATH_KEYS,
  memberOf,
  parentName,
  splitsOf,
} from "../json-values.js";
import { isLiteral, isNull, literalOf, TYPE_NAMES } from "../literals.js";
import { EQUALS_ANY } from "../parsing/parse-quantified.js";
import type { SyntaxNode, TextRange } from "../parsing/syntax.js";
import type { Scope } from "../scope.js";
import { definitionOf } from "../scope.js";
import { holding, holdsList, holdsOf, MIN_LONG_DOUBLE } from "../text-values.js";

type Bind = (binder: Binder, operands: readonly [Operand, Operand], range: TextRange) => Expression;

/** Returns the text of an element that was converted, because it is a number or a boolean in all rows. */
function textOfTyped(value: Expression): Expression | undefined {
  const [text] = value.kind === "call" && value.function === "cast" ? value.arguments : [];
  return text?.kind === "call" && text.function === "json_text" ? text : undefined;
}

export const isTypedElement = (value: Expression): boolean => textOfTyped(value) !== undefined;

/** Returns an operand that holds JSON. Throws a QueryError for any other type. */
export function jsonOperand(binder: Binder, operand: Operand): Expression {
  const { expression } = operand;
  if (expression.type === "string") return expression;
  // An element that has turned out to be a number in all rows is still a list of one value.
  const text = textOfTyped(expression);
  if (text !== undefined) return text;
  const problem = `${quoteOperand(binder.context.sql, operand)} is ${TYPE_NAMES[expression.type]}, not a list or an object`;
  throw binder.failure("type-mismatch", operand.start, problem);
}

const bindExtract: Bind = (binder, [operand, index]) => {
  const { sql, aggregates } = binder.context;
  const list = jsonOperand(binder, operand);
  const element = elementOf(list, call("json_element", "string", listOf(list), converted(sql, index, "i64")));
  const aggregate = list.kind === "aggregate" ? aggregates[list.index] : undefined;
  const isTyped = list.kind === "call" && TYPED_LISTS.some(({ name }) => name === list.function);
  const aggregated = aggregate?.function.startsWith("list") === true ? aggregate.argument : undefined;
  const type = (isTyped ? list.arguments[0] : aggregated)?.type;
  return type === undefined || type === "string" ? element : call("cast", type, element);
};

const bindMember: Bind = (binder, [object, { expression: key, start }]) => {
  const path = isLiteral(key) && key.type === "string" ? String(key.value ?? "") : "";
  if (path !== "" && path.split(".").length <= MAX_PATH_KEYS) return memberOf(jsonOperand(binder, object), path);
  throw binder.failure(
    "not-supported",
    start,
    `a key must be a string constant of 1 to ${MAX_PATH_KEYS} names; write object ->> key`,
  );
};

export const bindContains: Bind = (binder, [list, operand], range) => {
  const value = operand.expression;
  const equals = (other: Expression): Expression =>
    call("eq", "bool", other.type === "string" ? ELEMENT : call("cast", other.type, ELEMENT), other);
  let test = equals(value);
  if (value.type === "i64") {
    const number = binder.compute("cast", "f64", [value], range);
    const isShort = binder.compute(
      "lt",
      "bool",
      [binder.compute("abs", "f64", [number], range), MIN_LONG_DOUBLE],
      range,
    );
    test = connected("or", [equals(binder.asText(operand)), connected("and", [isShort, equals(number)])]);
  } else if (value.type === "bool") test = equals(binder.asText(operand));
  else if (holdsList(value)) test = call("eq", "bool", ...comparableLists(binder, [ELEMENT, value], range));
  const found = hasElement(listOf(jsonOperand(binder, list)), test);
  if (isLiteral(value) && !isNull(value)) return found;
  return call("case", "bool", call("is_null", "bool", value), literalOf("bool", null), found);
};

/** Unlike `list_contains`, this is NULL if only a NULL element could match, and false for any value in an empty list. */
const bindEqualsAny: Bind = (binder, operands, range) => {
  const [list, { expression: value }] = operands;
  const isNullValue = (operand: Expression): Expression => binder.compute("is_null", "bool", [operand], range);
  const mayMatch = hasElement(listOf(jsonOperand(binder, list)), connected("or", [ELEMENT, value].map(isNullValue)));
  const found = bindContains(binder, operands, range);
  return call("case", "bool", found, literalOf("bool", true), mayMatch, literalOf("bool", null), mayMatch);
};

/** The functions of two arguments. */
export const LIST_BINDERS: ReadonlyMap<string, Bind> = new Map([
  ["list_extract", bindExtract],
  ["struct_extract", bindMember],
  ["list_contains", bindContains],
  [EQUALS_ANY, bindEqualsAny],
]);

export function bindListValue(binder: Binder, node: SyntaxNode<"call">, scope: Scope): Expression {
  const items = node.call.arguments.map((argument) => {
    const operand = binder.operand(argument, scope);
    const isTime = operand.expression.type === "timestamp" || operand.expression.type === "interval";
    const item = isTime ? binder.asText(operand) : operand.expression;
    if (isLiteral(item)) return item.type === "i64" ? String(item.value) : JSON.stringify(item.value);
    throw binder.failure(
      "not-supported",
      argument.start,
      "a list in brackets takes only plain constants; for columns, write x IN (a, b) or UNION ALL",
    );
  });
  return holding(listOf(literalOf("string", `[${items.join()}]`)), "lists");
}

/**
 * Binds `any_element(column, condition)`, to which a search compiles its field tests. For an array, it tests each element at
 * any depth in place of the column. For any other value, it is the condition itself.
 */
export function bindAnyElement(binder: Binder, node: SyntaxNode<"call">, scope: Scope): Expression {
  const [element, condition, extra] = node.call.arguments;
  if (element?.kind !== "name" || condition === undefined || extra !== undefined || scope.element !== undefined) {
    throw binder.failure(
      "type-mismatch",
      node.start,
      "any_element() takes a column and a condition on it, and cannot be nested",
    );
  }
  const column = binder.bind(element, scope);
  const test = (list: Expression): Expression => hasElement(list, binder.predicate(condition, { ...scope, element }));
  const json = jsonOf(column);
  if (json?.kind === "call" && json.function === "json_member") return test({ ...json, function: "json_leaves" });
  // A key that holds an object in some records can hold an array of them in others.
  const inArrays = splitsOf(element.name).flatMap(([name, path]) => {
    const { fields } = binder.context;
    const parent = element.qualifier === null ? fields.get(parentName(name)) : undefined;
    if (parent === undefined || (fields.get(name) ?? parent).type !== "string") return [];
    // The inner call rejects an object at its first byte.
    return test(leavesOf(leavesOf(definitionOf(parent)), path));
  });
  const field = binder.context.fields.get(element.name);
  const isSupplied = field?.isHidden === true && field.definition !== undefined && json === undefined;
  if (column.type !== "string" || isSupplied) return connected("or", [binder.predicate(condition, scope), ...inArrays]);
  const leaves = leavesOf(column);
  const tests = [test(leaves), ...inArrays];
  try {
    const [own, isScalar] = [binder.predicate(condition, scope), call("is_null", "bool", leaves)];
    // An array among numbers is not a malformed number.
    const unlessArray = (value: FieldExpression): Expression =>
      expressionText(value) === expressionText(column) ? nullUnless(isScalar, value) : value;
    tests.push(connected("and", [countsMalformed(own) ? withFields(own, unlessArray) : own, isScalar]));
  } catch (error) {
    // A column of arrays is text, which cannot be compared with a number as its elements can.
    const isMismatch = error instanceof QueryError && error.code === "type-mismatch";
    const ofOwnLogs = binder.variants.reduce<Expression>(
      (value, { condition }) => nullUnless(condition, value),
      column,
    );
    if (!isMismatch || binder.context.elementTypes?.isFlat(ofOwnLogs) === true) throw error;
    return test(leavesOf(listOf(column)));
  }
  return connected("or", tests);
}

/**
 * Returns the arguments of `json_extract` or `json_extract_string` with a number as a path. Constant paths in a chain such as
 * `a -> 'b' ->> 0` are joined, so that the text is parsed once.
 */
export function jsonPathOperands(binder: Binder, json: Expression, operand: Operand): readonly Expression[] {
  let path = operand.expression;
  if (path.type === "i64") {
    const parts = [literalOf("string", "$["), binder.asText(operand), literalOf("string", "]")];
    path = parts.reduce((left, right) => binder.compute("join", "string", [left, right], operand));
  } else path = converted(binder.context.sql, operand, "string");
  try {
    if (isLiteral(path) && typeof path.value === "string") parseJsonPath(path.value);
  } catch (error) {
    if (!(error instanceof ScalarError)) throw error;
    throw binder.failure("bad-literal", operand.start, error.message);
  }
  const [inner, innerPath] = json.kind === "call" && json.function === "json_extract" ? json.arguments : [];
  const [first, second] = [innerPath && stepsText(innerPath), stepsText(path)];
  return inner && first && second ? [inner, literalOf("string", `$${first}${second}`)] : [json, path];
}

/** Returns a constant path as a JSONPath without its `$`, if it can be written as one. */
function stepsText(path: Expression): string | undefined {
  if (!isLiteral(path) || typeof path.value !== "string") return undefined;
  return path.value.startsWith("$")
    ? path.value.slice(1)
    : /^[^"/][^"]*$/.test(path.value)
      ? `."${path.value}"`
      : undefined;
}

/** The name of the hidden column that has the elements of an `unnest` in a select list. */
export const unnestedName = ({ start }: TextRange): string => innerName(`unnest ${start}`);

export function bindUnnested(binder: Binder, node: SyntaxNode<"call">, scope: Scope): Expression {
  const column = binder.context.fields.get(unnestedName(node));
  if (column !== undefined) return definitionOf(column);
  throw binder.failure(
    "not-supported",
    node.start,
    `unnest() is not allowed in ${scope.clause}; write list_contains(list, value), or FROM logs, unnest(list) AS t(element)`,
  );
}

/** If an operand of an equality is a list, gives all of them one spelling, so that their elements are compared. */
export function comparableLists(
  binder: Binder,
  operands: readonly Expression[],
  range: TextRange,
): readonly Expression[] {
  if (!operands.some(holdsList)) return operands;
  return operands.map((operand) => binder.compute("normal_list", "string", [operand], range));
}

/** Marks the result of `coalesce` or CASE as a list if all its alternatives are lists. */
export function asListLike(alternatives: readonly Expression[], result: Expression): Expression {
  const areLists = alternatives.some(holdsList) && alternatives.every((value) => holdsList(value) || isNull(value));
  if (!areLists) return result;
  return holding(result, alternatives.some((value) => holdsOf(value) === "text-lists") ? "text-lists" : "lists");
}
