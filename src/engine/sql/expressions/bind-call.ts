/** Binds function calls: aggregates, window functions, scalar functions and special forms such as `now()`. */

import { assert } from "../../../base/assert.js";
import { nearestName } from "../../errors/nearest-name.js";
import { EMBEDDED_NAMES } from "../../formats/model/pick.js";
import { AGGREGATE_NAMES, AGGREGATE_SYNONYMS } from "../../functions/aggregate-catalog.js";
import { CALLABLE_FUNCTIONS, SCALAR_SYNONYMS, scalarFunction } from "../../functions/catalog.js";
import { countryTable } from "../../functions/scalar/countries.js";
import { TEXT_LISTS } from "../../functions/scalar/lists.js";
import { DATE_PARTS } from "../../functions/scalar/time-parts.js";
import { WINDOW_ONLY } from "../../functions/windows/windows.js";
import type { Expression, ValueType } from "../../plan.js";
import { converted, type Operand, unify } from "../coerce.js";
import { listOf } from "../json-values.js";
import { isLiteral, literalOf } from "../literals.js";
import { replacementFor } from "../parsing/other-dialects.js";
import type { CallNode, SyntaxExpression } from "../parsing/syntax.js";
import type { Scope } from "../scope.js";
import { holding, holdsList, holdsOf, valuesOf } from "../text-values.js";
import { formOf } from "../time-forms.js";
import { bindAggregate } from "./bind-aggregate.js";
import { bindCaseConversion } from "./bind-case.js";
import { constantArgument } from "./bind-constants.js";
import {
  asListLike,
  bindAnyElement,
  bindContains,
  bindListValue,
  bindUnnested,
  isTypedElement,
  jsonOperand,
  jsonPathOperands,
  LIST_BINDERS,
} from "./bind-lists.js";
import { withoutMonthBucket } from "./bind-months.js";
import { compared } from "./bind-predicates.js";
import { plainPatternCall } from "./bind-regexp.js";
import { bindDateBin, bindQuantileList } from "./bind-rewritten.js";
import { containedInEither, lengthOfEither, mayBeArray } from "./bind-text-or-list.js";
import { bindWindow } from "./bind-window.js";
import { bindTimeZone } from "./bind-zone.js";
import type { Binder } from "./binder.js";
import { checkGroup, checkOperandTypes, checkReplacement, expectCount } from "./check-arguments.js";
import { flattenedColumn } from "./nested-names.js";

/** Functions that are shorthand for `date_part`. */
const PART_FUNCTIONS: readonly string[] = [
  ...DATE_PARTS,
  "dayofweek",
  "weekday",
  "dayofyear",
  "dayofmonth",
  "weekofyear",
];

/** Functions whose binding rules the catalog cannot express. */
const SPECIAL_FORMS: ReadonlyMap<string, (binder: Binder, node: CallNode, scope: Scope) => Expression> = new Map([
  ...[...LIST_BINDERS].map(
    ([name, bind]) =>
      [
        name,
        (binder: Binder, node: CallNode, scope: Scope) => bind(binder, twoOperands(binder, node, scope), node),
      ] as const,
  ),
  ["any_element", bindAnyElement],
  ["array_length", bindArrayLength],
  ["date", bindDate],
  ["date_bin", bindDateBin],
  ["list_value", bindListValue],
  ["unnest", bindUnnested],
  ["if", bindIf],
  ["now", bindNow],
  ["nullif", bindNullIf],
  ["timezone", bindTimeZone],
  ["today", bindToday],
  ["typeof", bindTypeOf],
]);

const FUNCTION_NAMES: readonly string[] = [
  ...["count_if", ...SPECIAL_FORMS.keys()],
  ...CALLABLE_FUNCTIONS,
  ...PART_FUNCTIONS,
].sort();
export const SYNONYMS: ReadonlyMap<string, string> = new Map([
  ...AGGREGATE_SYNONYMS,
  ...SCALAR_SYNONYMS,
  ["current_timestamp", "now"],
  ["get_current_timestamp", "now"],
  ["current_date", "today"],
  ["iff", "if"],
  ["array_contains", "list_contains"],
  ["list_has", "list_contains"],
  ["countif", "count_if"],
]);

/** Tests a lowercase function name, which may be a synonym. */
export function isAggregateName(name: string): boolean {
  const canonical = SYNONYMS.get(name) ?? name;
  return canonical === "count_if" || AGGREGATE_NAMES.includes(canonical);
}

/** These return an integer argument as an integer, because a double could lose precision. */
const ROUNDING: ReadonlySet<string> = new Set(["round", "trunc"]);

/** Accepts `strftime('%H', time)` for `strftime(time, '%H')`, as DuckDB does. */
function timeFirst(node: CallNode): CallNode {
  const [first, second, ...others] = node.call.arguments;
  if (node.call.name !== "strftime" || first?.kind !== "string" || second === undefined) return node;
  return second.kind === "string" ? node : { ...node, call: { ...node.call, arguments: [second, first, ...others] } };
}

export function bindCall(binder: Binder, original: CallNode, scope: Scope): Expression {
  const node = timeFirst(plainPatternCall(binder, withoutMonthBucket(original)));
  const name = SYNONYMS.get(node.call.name) ?? node.call.name;
  if (name === "count_if") return bindCountIf(binder, node, scope);
  if (name === "bool_or" || name === "bool_and") return bindBoolAggregate(binder, node, scope);
  const isAggregate = AGGREGATE_NAMES.includes(name);
  const extended = isAggregate ? bindQuantileList(binder, node, name, scope) : undefined;
  if (extended !== undefined) return extended;
  if (WINDOW_ONLY.has(name) || (isAggregate && node.call.over !== null)) return bindWindow(binder, node, name, scope);
  if (isAggregate) return bindAggregate(binder, node, name, scope);
  const definition = scalarFunction(name);
  if (PART_FUNCTIONS.includes(name)) return bindPartFunction(binder, node, name, scope);
  const special = SPECIAL_FORMS.get(name);
  if (special === undefined && definition?.manual === undefined && definition?.isInternal !== true) {
    throw binder.failure("unknown-function", node.start, `unknown function "${name}"${functionHint(name)}`);
  }
  const { star, distinct, filter, over, orderBy } = node.call;
  const modifier = star ? "*" : distinct ? "DISTINCT" : filter ? "FILTER" : over ? "OVER" : orderBy && "ORDER BY";
  if (modifier !== undefined)
    throw binder.failure("type-mismatch", node.start, `${name}() is not an aggregate and does not accept ${modifier}`);
  if (name === "contains") return lackingLogsOf(binder, node) ?? bindContainsCall(binder, node, scope);
  if (name === "json_extract" || name === "json_extract_string") return bindJsonPath(binder, node, name, scope);
  if (name === "json_array_length" && node.call.arguments.length === 2)
    return binder.invoke(name, "i64", [bindJsonPath(binder, node, "json_extract", scope)], node);
  if (TEXT_LISTS.some((known) => known.name === name)) {
    const list = bindScalar(binder, node, name, scope);
    return holding(isLiteral(list) ? listOf(list) : list, "text-lists");
  }
  return special === undefined ? bindScalar(binder, node, name, scope) : special(binder, node, scope);
}

function bindContainsCall(binder: Binder, node: CallNode, scope: Scope): Expression {
  const [whole, part] = twoOperands(binder, node, scope);
  if (holdsList(whole.expression)) return bindContains(binder, [whole, part], node);
  if (mayBeArray(binder, whole.expression, node.call.arguments[0])) return containedInEither(binder, whole, part, node);
  const texts = [whole, part].map((operand) => converted(binder.context.sql, operand, "string"));
  return binder.invoke("contains", "bool", texts, node);
}

/** Binds the test with which a search selects the logs whose samples lack a field. See {@link EMBEDDED_NAMES}. */
function lackingLogsOf(
  { context: { fields } }: Binder,
  { call: { arguments: operands } }: CallNode,
): Expression | undefined {
  const [list, quoted] = operands;
  if (list?.kind !== "name" || list.name !== EMBEDDED_NAMES || quoted?.kind !== "string") return undefined;
  const name = quoted.value.slice(1, -1);
  return (fields.get(name) ?? fields.synonym(name))?.isLackedBy;
}

/** Listed when an unknown function resembles no known one. */
const COMMON_FUNCTIONS =
  "count, sum, avg, quantile, date_trunc, time_bucket, strftime, split_part, regexp_extract, replace, lower, coalesce, " +
  "round, url_host, country and is_bot; see docs/reference/functions.md for the full list";

function functionHint(name: string): string {
  const form = replacementFor(name);
  if (form !== undefined) return `; write ${form}`;
  const near = nearestName(name, [...AGGREGATE_NAMES, ...FUNCTION_NAMES]);
  return near === undefined ? `; common functions are ${COMMON_FUNCTIONS}` : `; did you mean "${near}"?`;
}

/** `count_if(a)` is `count(*) FILTER (WHERE a)`. */
function bindCountIf(binder: Binder, node: CallNode, scope: Scope): Expression {
  expectCount(binder, node, "count_if", 1, 1);
  const { arguments: operands, filter, distinct } = node.call;
  if (distinct) throw binder.failure("not-supported", node.start, "count_if(DISTINCT …) is not supported");
  const conditions = filter === null ? operands : [...operands, filter];
  const both: SyntaxExpression = { kind: "and", operands: conditions, start: node.start, end: node.end };
  const call = { ...node.call, name: "count", arguments: [], star: true, filter: both };
  return bindCall(binder, { ...node, call }, scope);
}

/** `if(a, b, c)` is `CASE WHEN a THEN b ELSE c END`. */
function bindIf(binder: Binder, node: CallNode, scope: Scope): Expression {
  expectCount(binder, node, "if", 3, 3);
  const [when, value, otherwise] = node.call.arguments;
  assert(when !== undefined && value !== undefined && otherwise !== undefined, "if() has three arguments");
  const { start, end } = node;
  return binder.bind({ kind: "case", branches: [{ when, value }], otherwise, start, end }, scope);
}

/** `hour(time)` is `date_part('hour', time)`. */
function bindPartFunction(binder: Binder, node: CallNode, part: string, scope: Scope): Expression {
  expectCount(binder, node, node.call.name, 1, 1);
  const unit: SyntaxExpression = { kind: "string", value: part, start: node.start, end: node.start };
  const call = { ...node.call, name: "date_part", arguments: [unit, ...node.call.arguments] };
  return bindCall(binder, { ...node, call }, scope);
}

/** `date(x)` is `CAST(x AS DATE)`. SQLite's modifiers, as in `date('now', '-1 day')`, are not supported. */
function bindDate(binder: Binder, node: CallNode, scope: Scope): Expression {
  const [operand, modifier] = node.call.arguments;
  if (modifier?.kind === "string" || (operand?.kind === "string" && operand.value.toLowerCase() === "now")) {
    const problem = "date() takes only a timestamp; write current_date, or current_date - INTERVAL '1 day'";
    throw binder.failure("not-supported", node.start, problem);
  }
  expectCount(binder, node, "date", 1, 1);
  assert(operand !== undefined, "date() has one argument");
  const { start, end } = node;
  return binder.bind({ kind: "cast", operand, typeName: "date", typeStart: start, start, end }, scope);
}

function bindNow(binder: Binder, node: CallNode): Expression {
  expectCount(binder, node, "now", 0, 0);
  return literalOf("timestamp", BigInt(Math.trunc(binder.context.nowMs)) * 1000n);
}

function bindToday(binder: Binder, node: CallNode): Expression {
  expectCount(binder, node, "today", 0, 0);
  return binder.invoke("date", "timestamp", [bindNow(binder, node)], node);
}

/** The type names that CAST accepts. */
const CAST_NAMES: Readonly<Record<ValueType, string>> = {
  i64: "BIGINT",
  f64: "DOUBLE",
  bool: "BOOLEAN",
  string: "VARCHAR",
  timestamp: "TIMESTAMP",
  interval: "INTERVAL",
};

function bindTypeOf(binder: Binder, node: CallNode, scope: Scope): Expression {
  expectCount(binder, node, "typeof", 1, 1);
  const [operand] = node.call.arguments.map((argument) => binder.bind(argument, scope));
  const isDate = operand !== undefined && formOf(operand, binder.context.aggregates) === "date";
  return literalOf("string", isDate ? "DATE" : CAST_NAMES[operand?.type ?? "string"]);
}

/** `nullif(a, b)` is `CASE WHEN a = b THEN NULL ELSE a END`. */
function bindNullIf(binder: Binder, node: CallNode, scope: Scope): Expression {
  expectCount(binder, node, "nullif", 2, 2);
  const operands = node.call.arguments.map((argument) => binder.operand(argument, scope));
  const unified = unify(binder.context.sql, operands);
  const isEqual = compared(binder, "eq", operands, node);
  // An integer keeps its type whatever it is compared with. A constant takes the type of the other operand.
  const [original] = operands.map(({ expression }) => expression);
  const first = original === undefined || isLiteral(original) ? unified[0] : original;
  if (first === undefined) throw binder.failure("type-mismatch", node.start, "nullif() takes 2 arguments");
  return binder.invoke("case", first.type, [isEqual, literalOf(first.type, null), first], node);
}

function bindScalar(binder: Binder, node: CallNode, name: string, scope: Scope): Expression {
  const definition = scalarFunction(name);
  if (definition === undefined) throw binder.failure("unknown-function", node.start, `unknown function "${name}"`);
  const { rule } = definition;
  if (rule.kind === "same") {
    expectCount(binder, node, name, rule.min, rule.max);
    const takesOnlyText = rule.among?.length === 1 && rule.among[0] === "string";
    const operands = node.call.arguments.map((argument) => {
      const operand = binder.operand(argument, scope);
      if (takesOnlyText) return { ...operand, expression: binder.asText(operand) };
      const takesText = rule.among === undefined || rule.among.includes("string");
      return takesText ? operand : { ...operand, expression: valuesOf(operand.expression) };
    });
    const unified = unify(binder.context.sql, operands);
    checkOperandTypes(binder, name, operands, unified, rule.among);
    const result = binder.invoke(name, definition.resultType(unified.map((entry) => entry.type)), unified, node);
    return name === "coalesce" ? asListLike(unified, result) : result;
  }
  expectCount(binder, node, name, rule.min ?? rule.types.length, rule.types.length);
  let original: Expression | undefined;
  const operands = node.call.arguments.map((argument, index): Expression => {
    const operand = binder.operand(argument, scope);
    original ??= operand.expression;
    const takesList = index === 0 && TAKES_LIST.has(name);
    if (takesList && isTypedElement(operand.expression)) return jsonOperand(binder, operand);
    const expression = converted(
      binder.context.sql,
      withEpochOfInterval(binder, name, original, operand),
      rule.types[index] ?? operand.expression.type,
    );
    return constantArgument(binder, name, index, { ...operand, expression });
  });
  const [unit, second, group] = operands;
  if (original?.type === "i64" && ROUNDING.has(name)) {
    return second === undefined ? original : binder.invoke("round_integer", "i64", [original, second], node);
  }
  if (name.startsWith("regexp_extract") && second !== undefined) checkGroup(binder, node, second, group);
  if (name === "regexp_replace" && second !== undefined) checkReplacement(binder, node, second, group);
  if ((name === "lower" || name === "upper") && unit !== undefined) return bindCaseConversion(binder, name, unit, node);
  if (name === "list_distinct" && unit !== undefined) {
    return holding(
      binder.invoke("distinct_elements", "string", operands, node),
      holdsOf(unit) === "text-lists" ? "text-lists" : "lists",
    );
  }
  if (name === "length" && unit !== undefined) {
    if (holdsList(unit)) return binder.invoke("json_array_length", "i64", [unit], node);
    if (mayBeArray(binder, unit, node.call.arguments[0])) return lengthOfEither(unit);
  }
  if (name === "date_part" && unit !== undefined && isLiteral(unit) && unit.value === "epoch") {
    return binder.invoke("epoch", "f64", operands.slice(1), node);
  }
  if (TAKES_ADDRESS.has(name) && unit !== undefined) operands[0] = withoutPort(binder, unit, node);
  const { countries } = binder.context;
  if (name === "country" && countries !== undefined) {
    // Rejects a corrupt table before the scan starts.
    countryTable(countries);
    return binder.invoke("country_in", "string", [...operands, literalOf("string", countries)], node);
  }
  return binder.invoke(name, definition.resultType(rule.types), operands, node);
}

const TAKES_LIST: ReadonlySet<string> = new Set(["list_sum", "list_distinct", "array_to_string"]);

const TAKES_ADDRESS: ReadonlySet<string> = new Set(["country", "ip_in_network", "ip_prefix"]);

function withoutPort(binder: Binder, address: Expression, node: CallNode): Expression {
  const column = address.kind === "field" ? binder.context.fields.get(address.name) : undefined;
  return column?.lacksPort === true ? address : binder.invoke("without_port", "string", [address], node);
}

function twoOperands(binder: Binder, node: CallNode, scope: Scope): readonly [Operand, Operand] {
  expectCount(binder, node, node.call.name, 2, 2);
  const [first, second] = node.call.arguments;
  assert(first !== undefined && second !== undefined, "the call has two arguments");
  return [binder.operand(first, scope), binder.operand(second, scope)];
}

function bindJsonPath(binder: Binder, node: CallNode, name: string, scope: Scope): Expression {
  const column = name === "json_extract" ? undefined : flattenedColumn(binder, node);
  if (column !== undefined) return binder.asText(binder.operand(column, scope));
  const [json, path] = twoOperands(binder, node, scope);
  const value = binder.invoke(name, "string", jsonPathOperands(binder, jsonOperand(binder, json), path), node);
  return name === "json_extract" || node.call.isOperator === true ? holding(value, "elements") : value;
}

function bindArrayLength(binder: Binder, node: CallNode, scope: Scope): Expression {
  expectCount(binder, node, "array_length", 1, 1);
  const lists = node.call.arguments.map((list) => listOf(jsonOperand(binder, binder.operand(list, scope))));
  return binder.invoke("json_array_length", "i64", lists, node);
}

/** `bool_or(a)` is `max(a)` of a condition. */
function bindBoolAggregate(binder: Binder, node: CallNode, scope: Scope): Expression {
  const { name, arguments: operands } = node.call;
  expectCount(binder, node, name, 1, 1);
  const holdsFor = name === "bool_or" ? "any" : "all";
  const condition: SyntaxExpression = { kind: "and", operands, holdsFor, start: node.start, end: node.end };
  return bindCall(
    binder,
    { ...node, call: { ...node.call, name: name === "bool_or" ? "max" : "min", arguments: [condition] } },
    scope,
  );
}

/** The length of an interval is that of the time since 1970. `unit` is the first argument, if this is the second. */
function withEpochOfInterval(binder: Binder, name: string, unit: Expression, operand: Operand): Operand {
  const isEpoch =
    name.startsWith("epoch") ||
    (name === "date_part" && isLiteral(unit) && String(unit.value).toLowerCase() === "epoch");
  if (!isEpoch || operand.expression.type !== "interval") return operand;
  return { ...operand, expression: binder.compute("cast", "timestamp", [operand.expression], operand) };
}
