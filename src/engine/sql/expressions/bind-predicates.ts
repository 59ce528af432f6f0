/** Binds comparisons, IN, LIKE and IS TRUE. */

import { columnOfValues } from "../../constant-table.js";
import { TextComparisonError } from "../../errors/text-comparison-error.js";
import { literalValue } from "../../functions/literal-value.js";
import { castValue } from "../../functions/scalar/cast.js";
import { compareValues } from "../../functions/scalar/compare-values.js";
import { lookupTable } from "../../functions/scalar/lookup.js";
import { hasClearUnit, quantityOf } from "../../functions/scalar/quantity.js";
import { type Expression, innerName } from "../../plan.js";
import { parseTimestamp } from "../../time/calendar.js";
import { call, connected, negated, SWAPPED } from "../canonical.js";
import { converted, type Operand, operandFacts, quoteOperand, refuseAmbiguous, unify } from "../coerce.js";
import { listOf } from "../json-values.js";
import { isLiteral, isNull, literalOf, TYPE_NAMES } from "../literals.js";
import { nodeText } from "../node-text.js";
import type { BinaryOperator, SyntaxExpression, SyntaxNode, TextRange } from "../parsing/syntax.js";
import { likeAlternative, rangeOfClass, textAlternative } from "../pattern-hints.js";
import type { Scope } from "../scope.js";
import {
  comparedExactly,
  comparedValues,
  contentOf,
  hasNumbers,
  holding,
  holdsList,
  holdsOf,
  isFlexible,
  isLongInteger,
  numberOfText,
} from "../text-values.js";
import { bindAsciiLike, bindUnicodeLike } from "./bind-case.js";
import { comparableLists } from "./bind-lists.js";
import { unifyTimeForms } from "./bind-zone.js";
import type { Binder } from "./binder.js";
import { refuseLevelLiterals } from "./level-literals.js";
import { proxyListTests, withSameMeasure } from "./value-tests.js";

export const COMPARISONS: ReadonlyMap<BinaryOperator, string> = new Map([
  ["=", "eq"],
  ["<>", "ne"],
  ["<", "lt"],
  ["<=", "le"],
  [">", "gt"],
  [">=", "ge"],
]);

export function bindComparison(
  binder: Binder,
  name: string,
  left: SyntaxExpression,
  right: SyntaxExpression,
  scope: Scope,
): Expression {
  const written = [binder.operand(left, scope), binder.operand(right, scope)] as const;
  refuseWithoutOrder(binder.context.sql, name, written);
  if (SWAPPED.has(name)) refuseListOrder(binder, written);
  refuseLevelLiterals(binder, written, SWAPPED.has(name));
  const [column, constant] = [written[0].expression, written[1].expression];
  const values = searchedQuantities(binder, name, column, constant) ?? comparedValues(name, column, constant);
  const operands = written
    .map((operand, index): Operand => ({ ...operand, expression: values[index] ?? operand.expression }))
    .map((operand, index, both) => (SWAPPED.has(name) ? operand : textIfCode(binder, operand, both[1 - index])))
    .map((operand, index, both) => integerIfExact(operand, both[1 - index]));
  const unified = unifyTimeForms(binder, operands);
  const range = { start: left.start, end: right.end };
  const [first, second] = unified;
  const decided = beyondIntegers(name, first, second) ?? beyondIntegers(SWAPPED.get(name) ?? name, second, first);
  if (decided !== undefined) return binder.invoke(decided.name, "bool", decided.operands, range);
  const result = withSameMeasure(name, compared(binder, name, unified, range), [column, constant], values);
  if (name !== "eq") return result;
  return connected("or", [result, ...sameNumberTests(binder, written), ...proxyListTests(binder, column, constant)]);
}

/** A search orders any text by value if the constant has a unit. As text, `timeout` would exceed `9ms`. */
function searchedQuantities(
  { context }: Binder,
  name: string,
  column: Expression,
  constant: Expression,
): readonly [Expression, Expression] | undefined {
  const isPlainText = column.type === "string" && !isLiteral(column) && holdsOf(column) === undefined;
  if (context.perLog?.isSearch !== true || !SWAPPED.has(name) || !isPlainText || !isLiteral(constant)) return undefined;
  const text = String(constant.value);
  if (!hasClearUnit(text)) return undefined;
  return [call("quantity", "f64", column), literalOf("f64", quantityOf(text))];
}

const NUMERAL = String.raw`^-?(?:0|[1-9][0-9]{0,14})(?:\.[0-9]+)?$`;

/**
 * A search reads a field as text in all logs whose samples lack it. In such a log alone it could be a number, for which `1.5`
 * equals `1.50` and `007` equals `7`.
 */
function sameNumberTests(binder: Binder, [column, constant]: readonly [Operand, Operand]): readonly Expression[] {
  const [text, wanted] = [column.expression, constant.expression];
  if (binder.context.perLog?.isSearch !== true || text.kind !== "field" || !isFlexible(text)) return [];
  const isOpen = binder.variants.some((one) => one.column === text.name && (one.lacksColumn || one.isShared));
  if (!isOpen || !isLiteral(wanted) || !/^-?(?:0\d+|\d+\.\d+)$/.test(String(wanted.value))) return [];
  const isNumeral = call("regexp_matches", "bool", text, literalOf("string", NUMERAL));
  const number = call("quantity", "f64", call("case", "string", isNumeral, text, literalOf("string", null)));
  return [call("eq", "bool", number, literalOf("f64", Number(wanted.value)))];
}

/** Applies the comparison `name` to two operands, which may have different types. */
export function compared(binder: Binder, name: string, operands: readonly Operand[], range: TextRange): Expression {
  const exact = comparedExactly(
    name,
    operands.map(({ expression }) => expression),
  );
  if (exact?.kind === "call") return binder.invoke(exact.function, "bool", exact.arguments, range);
  if (!SWAPPED.has(name)) refuseText(binder, operands);
  const unified = unify(binder.context.sql, operands);
  return binder.invoke(name, "bool", SWAPPED.has(name) ? unified : comparableLists(binder, unified, range), range);
}

/** Rejects a test of a column of numbers or booleans for equality with text, and shows the cast that makes it valid. */
function refuseText(binder: Binder, operands: readonly Operand[]): void {
  const strings = operands.filter(({ expression }) => isLiteral(expression) && expression.type === "string");
  const column = operands.find(({ expression }) => expression.kind === "field");
  if (column?.expression.kind !== "field" || strings.length < operands.length - 1) return;
  const { type } = column.expression;
  if (type !== "i64" && type !== "f64" && type !== "bool") return;
  const { sql } = binder.context;
  for (const operand of strings) {
    const text = isLiteral(operand.expression) ? literalValue(operand.expression) : null;
    if (text === null || castValue(text, "string", type) !== null || rangeOfClass(String(text)) !== undefined) continue;
    const problem = `${quoteOperand(sql, operand)} is not ${TYPE_NAMES[type]}`;
    const help = textAlternative(quoteOperand(sql, column));
    const facts = operandFacts(sql, operand);
    throw new TextComparisonError(
      column.expression.name,
      "bad-literal",
      sql,
      operand.start,
      `${problem}; ${help}`,
      facts,
    );
  }
}

/** Rejects comparisons that would be wrong as text: `3,5` sorts after `12,75`, and `14/03/2026` before `2026-01-01`. */
function refuseWithoutOrder(sql: string, name: string, operands: readonly Operand[]): void {
  const isOrdered = name !== "eq" && name !== "ne";
  const isTime = ({ expression }: Operand): boolean =>
    isLiteral(expression) && parseTimestamp(String(expression.value)) !== undefined;
  for (const operand of operands) {
    const isDate = contentOf(operand.expression) === "dates";
    if (isOrdered || (isDate && operands.some(isTime))) refuseAmbiguous(sql, operand);
  }
}

/** Rejects `<` and its relatives on a list, because `[10]` sorts before `[9]` as text. */
function refuseListOrder(binder: Binder, operands: readonly Operand[]): void {
  const list = operands.find(({ expression }) => holdsList(expression));
  if (list === undefined) return;
  const quoted = quoteOperand(binder.context.sql, list);
  const problem = `${quoted} is a list, and lists can only be tested for equality; compare an element, as in x[1] > 9`;
  throw binder.failure("not-supported", list.start, problem);
}

/** The smallest double above all 64-bit integers. */
const ABOVE_I64 = 2 ** 63;
const MAX_I64 = literalOf("i64", 2n ** 63n - 1n);
const MIN_I64 = literalOf("i64", -(2n ** 63n));

const isIntegers = (operand: Operand | undefined): operand is Operand => operand?.expression.type === "i64";

/** Returns the value of a double constant, or NaN. */
const doubleOf = (operand: Operand | undefined): number =>
  operand !== undefined && isLiteral(operand.expression) && operand.expression.type === "f64"
    ? Number(operand.expression.value ?? Number.NaN)
    : Number.NaN;

/**
 * Rewrites the comparison of an integer with a constant beyond 64 bits. The result is the same for every integer, and
 * NULL for NULL. Compared as doubles, the largest integers would equal the constant.
 */
function beyondIntegers(
  name: string,
  subject: Operand | undefined,
  constant: Operand | undefined,
): { readonly name: string; readonly operands: readonly Expression[] } | undefined {
  if (!isIntegers(subject)) return undefined;
  const value = doubleOf(constant);
  if (value >= ABOVE_I64) {
    return { name: ["lt", "le", "ne"].includes(name) ? "le" : "gt", operands: [subject.expression, MAX_I64] };
  }
  if (value < -ABOVE_I64) {
    return { name: ["gt", "ge", "ne"].includes(name) ? "ge" : "lt", operands: [subject.expression, MIN_I64] };
  }
  return undefined;
}

export function bindIn(binder: Binder, node: SyntaxNode<"in">, scope: Scope): Expression {
  const wanted = binder.operand(node.operand, scope);
  const listed = node.candidates.map((entry) => binder.operand(entry, scope));
  refuseLevelLiterals(binder, [wanted, ...listed], false);
  return bindMembership(
    binder,
    node,
    wanted,
    listed.map((entry) => textIfCode(binder, entry, wanted)),
  );
}

/** Binds `x IN (SELECT …)` like a list of the values. If there are none, it is false even for NULL. */
export function bindInQuery(binder: Binder, node: SyntaxNode<"in-query">, scope: Scope): Expression {
  const wanted = binder.operand(node.operand, scope);
  const list = binder.context.subqueries.list(node, binder.context);
  if ("found" in list) {
    const isUnknown = list.hasNull ? literalOf("bool", true) : call("is_null", "bool", wanted.expression);
    const otherwise = call("case", "bool", isUnknown, literalOf("bool", null), literalOf("bool", false));
    return call("case", "bool", call("is_null", "bool", list.found), otherwise, literalOf("bool", true));
  }
  const { column, values } = list;
  const { start, end } = node;
  if (values === undefined) {
    const unknown: Expression = { kind: "field", ...column, name: innerName("values") };
    return binder.invoke("eq", "bool", unify(binder.context.sql, [wanted, { expression: unknown, start, end }]), node);
  }
  if (values.length === 0) return literalOf("bool", false);
  // A string constant would be cast to an integer, which rounds fractions.
  const areNumbers = isIntegers(wanted) && hasNumbers(column.holds);
  const listed = [...new Set(values)].map((value) => {
    const expression = areNumbers && typeof value === "string" ? numberOfText(value) : literalOf(column.type, value);
    return { expression, start, end };
  });
  const areLists = holdsList({ kind: "field", ...column }) && wanted.expression.type === "string";
  const subject = areLists ? { ...wanted, expression: holding(listOf(wanted.expression), "lists") } : wanted;
  return withoutLongList(bindMembership(binder, node, subject, listed));
}

/** A longer list becomes a lookup table, which is much smaller in a plan than an expression for each value. */
const MAX_COMPARED = 64;
/** A longer list is never bound as a call, because its arguments could overflow the stack. */
const MAX_ARGUMENTS = 10_000;

function withoutLongList(expression: Expression): Expression {
  if (expression.kind !== "call") return expression;
  if (expression.function === "or") {
    return { ...expression, arguments: expression.arguments.map(withoutLongList) };
  }
  const [subject, ...constants] = expression.arguments;
  if (expression.function !== "in" || subject === undefined || constants.length <= MAX_COMPARED) return expression;
  return isListed(subject, constants);
}

/** Tests for membership with a lookup table. */
function isListed(subject: Expression, constants: readonly Expression[]): Expression {
  const keys = new Set(constants.filter(isLiteral).map(literalValue));
  keys.delete(null);
  const table = lookupTable([columnOfValues(subject.type, [...keys])]);
  const isFound = negated(call("is_null", "bool", call("lookup", "i64", table, subject)));
  return call("case", "bool", call("is_null", "bool", subject), literalOf("bool", null), isFound);
}

/** Numeric strings have no common type with all integers, so the list is divided where it would need one. */
function bindMembership(binder: Binder, node: TextRange, wanted: Operand, all: readonly Operand[]): Expression {
  const tests: Expression[] = [];
  const [long, others]: [Operand[], Operand[]] = [[], []];
  for (const entry of all) {
    const exact = comparedExactly("eq", [wanted.expression, entry.expression]);
    if (exact !== undefined) tests.push(compared(binder, "eq", [wanted, entry], node));
    else (contentOf(wanted.expression) === "numbers" && isLongInteger(entry.expression) ? long : others).push(entry);
  }
  const lists = [long, others].filter(({ length }) => length > 0);
  return connected("or", [...tests, ...lists.map((list) => bindList(binder, node, wanted, list))]);
}

function bindList(binder: Binder, node: TextRange, wanted: Operand, all: readonly Operand[]): Expression {
  const listed = all.map((entry) => integerIfExact(entry, wanted));
  // Drops the doubles that no integer can equal. Keeping one would make the whole list compare as doubles.
  const possible = isIntegers(wanted) ? listed.filter((entry) => Number.isNaN(doubleOf(entry))) : listed;
  if (possible.length === 0) return binder.invoke("lt", "bool", [wanted.expression, MIN_I64], node);
  refuseText(binder, [wanted, ...possible]);
  const unified = unify(binder.context.sql, unifyTimeForms(binder, [wanted, ...possible]));
  const [subject, ...candidates] = comparableLists(binder, unified, node);
  if (subject === undefined) throw binder.failure("syntax", node.start, "IN needs a left operand");
  const values = new Map<string, Expression>();
  for (const candidate of candidates.filter((entry) => isLiteral(entry) && !isNull(entry))) {
    values.set(nodeText(candidate), candidate);
  }
  const constants = [...values.values()].sort(compareLiterals);
  const tests = candidates
    .filter((candidate) => !isLiteral(candidate))
    .map((candidate) => binder.invoke("eq", "bool", [subject, candidate], node));
  if (constants.length > MAX_ARGUMENTS) {
    tests.push(isListed(subject, constants));
  } else if (constants.length > 0) {
    tests.push(binder.invoke(constants.length === 1 ? "eq" : "in", "bool", [subject, ...constants], node));
  }
  if (candidates.some(isNull) || isNull(subject)) tests.push(literalOf("bool", null));
  return connected("or", tests);
}

export function bindLike(binder: Binder, node: SyntaxNode<"like" | "ilike">, scope: Scope): Expression {
  const operand = binder.operand(node.operand, scope);
  const pattern = converted(binder.context.sql, binder.operand(node.pattern, scope), "string");
  if (operand.expression.type !== "string") {
    const quoted = quoteOperand(binder.context.sql, operand);
    const problem = `${node.kind.toUpperCase()} compares text, but ${quoted} is ${TYPE_NAMES[operand.expression.type]}`;
    const { expression: subject, start } = operand;
    const alternative = likeAlternative(quoted, pattern.kind === "literal" ? pattern.value : null);
    if (alternative !== undefined || subject.kind !== "field" || subject.type === "timestamp")
      throw binder.failure("type-mismatch", start, `${problem}; ${alternative ?? "use = < > or IN"}`);
    const message = `${problem}; ${textAlternative(quoted)}`;
    throw new TextComparisonError(subject.name, "type-mismatch", binder.context.sql, start, message);
  }
  const written = { ...node.pattern, expression: pattern };
  const bindFolded = node.isAscii === true ? bindAsciiLike : bindUnicodeLike;
  const folded = node.kind === "ilike" ? bindFolded(binder, operand.expression, written, node) : undefined;
  if (folded !== undefined) return folded;
  if (!isLiteral(pattern)) return binder.invoke(node.kind, "bool", [operand.expression, pattern], node);
  const special = node.kind === "like" ? /[%_]/ : /[%_a-z]/i;
  const isExact = typeof pattern.value === "string" && !special.test(pattern.value);
  const result = binder.invoke(isExact ? "eq" : node.kind, "bool", [operand.expression, pattern], node);
  return connected("or", [result, ...proxyListTests(binder, operand.expression, pattern)]);
}

export function bindIsBoolean(binder: Binder, node: SyntaxNode<"is-boolean">, scope: Scope): Expression {
  const operand = binder.predicate(node.operand, scope);
  const known = negated(binder.invoke("is_null", "bool", [operand], node));
  return connected("and", [known, node.value ? operand : negated(operand)]);
}

/** Binds `a IS DISTINCT FROM b`, which is like `<>` but treats NULL as an ordinary value. */
export function bindIsDistinct(binder: Binder, node: SyntaxNode<"is-distinct">, scope: Scope): Expression {
  const operands = [binder.operand(node.left, scope), binder.operand(node.right, scope)];
  return compared(binder, "is_distinct", operands, node);
}

/** Turns an integer constant into its text next to a column of codes, in which `007` and `7` are different values. */
function textIfCode(binder: Binder, operand: Operand, other: Operand | undefined): Operand {
  if (other === undefined || contentOf(other.expression) !== "codes" || !isLiteral(operand.expression)) return operand;
  const written = binder.context.sql.slice(operand.start, operand.end);
  return /^-?\d+$/.test(written) ? { ...operand, expression: literalOf("string", written) } : operand;
}

/** Turns a constant such as `1e3` into an integer next to an integer column, so that the column needs no conversion. */
function integerIfExact(operand: Operand, other: Operand | undefined): Operand {
  const { expression } = operand;
  if (other?.expression.type !== "i64" || !isLiteral(expression)) return operand;
  if (expression.type !== "f64" || !Number.isSafeInteger(expression.value)) return operand;
  return { ...operand, expression: literalOf("i64", BigInt(Number(expression.value))) };
}

function compareLiterals(left: Expression, right: Expression): number {
  if (!isLiteral(left) || !isLiteral(right)) return 0;
  const leftValue = literalValue(left);
  const rightValue = literalValue(right);
  return leftValue === null || rightValue === null ? 0 : compareValues(leftValue, rightValue);
}
