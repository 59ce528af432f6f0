/** Finds what a column of a result means, by following its expression through aliases and subqueries. */

import { getOrCreate } from "../base/get-or-create.js";
import { DAY_MS, HOUR_MS, MINUTE_MS } from "../base/time-units.js";
import { AGGREGATE_NAMES, SYNONYMS, type SyntaxQuery, type SyntaxSource } from "../engine/front/sql.js";
import { parseInterval } from "../engine/front/time.js";
import { allOf, type BucketWidth, type LineFilter, UNKNOWN_FILTER, type Unit } from "./chart-model.js";
import { type Expression, filterOf, presentFilter, selectsErrors } from "./condition-search.js";
import { unitOfField } from "./units.js";

type Select = Extract<SyntaxQuery, { readonly kind: "select" }>;
type Call = Extract<Expression, { readonly kind: "call" }>["call"];

export interface Meaning {
  /** Whether it is computed from an aggregate or a window function. */
  readonly isMeasured?: boolean;
  readonly isAdditive?: boolean;
  /** Whether it is 0 for a group without records. */
  readonly isZeroIfEmpty?: boolean;
  /** The field of the log, if it is nothing else. */
  readonly field?: string;
  readonly unit?: Unit | undefined;
  /** For example, `p95 of duration_ms`. */
  readonly title?: string | undefined;
  readonly filter?: LineFilter;
  /** What the records that an aggregate counts satisfy. `present` are the expressions that are not NULL for them. */
  readonly counted?: Readonly<Record<"conditions" | "present", readonly Expression[]>> | undefined;
  readonly selectsErrors?: boolean;
  readonly bucket?: { readonly width: BucketWidth; readonly of: string | undefined; readonly call: Expression };
}

const COUNTS = /^(?:count|count_if|countif|approx_count_distinct)$/;
/** Aggregates whose value has the unit of their argument. */
const KEEPS_UNIT = /^(?:sum|avg|mean|min|max|median|p\d+|(?:approx_)?quantile\w*|stddev\w*|first|last|any_value)$/;
/** Functions that leave the meaning of their first argument as it is. */
const TRANSPARENT = /^(?:round|floor|ceil|ceiling|coalesce|ifnull|nullif)$/;
const TRUNCATIONS: ReadonlyMap<string, BucketWidth> = new Map<string, BucketWidth>([
  ["second", { ms: 1000 }],
  ["minute", { ms: MINUTE_MS }],
  ["hour", { ms: HOUR_MS }],
  ["day", { ms: DAY_MS }],
  ["week", { ms: 7 * DAY_MS }],
  ["month", { months: 1 }],
  ["quarter", { months: 3 }],
  ["year", { months: 12 }],
]);

const same = (left: string | null, right: string): boolean => left?.toLowerCase() === right.toLowerCase();

const nameOfItem = ({ alias, expression }: Select["items"][number]): string | null =>
  alias ?? (expression.kind === "name" ? expression.name : null);

/** The first SELECT of a UNION names and describes its columns. */
const firstSelect = (query: SyntaxQuery): Select =>
  query.kind === "select" ? query : firstSelect(query.arms[0] as SyntaxQuery);

/** Returns the meaning of a query's column, which has this position and name. */
export function meaningOfColumn(query: SyntaxQuery, index: number, name: string): Meaning {
  const select = firstSelect(query);
  const item =
    select.stars.length === 0 && index >= 0
      ? select.items[index]
      : select.items.find((candidate) => same(nameOfItem(candidate), name));
  const starred = select.stars.length > 0 ? meaningIn(select.source, name) : undefined;
  const meaning = item === undefined ? (starred ?? {}) : meaningOf(item.expression, select);
  if (query.kind === "select") return meaning;
  const textOf = (one: Meaning): string => JSON.stringify({ ...one, counted: undefined });
  const others = query.arms.slice(1).map((arm) => meaningOfColumn(arm, item ? select.items.indexOf(item) : -1, name));
  const isAlike = others.every((other) => textOf(other) === textOf(meaning));
  return isAlike ? meaning : { isMeasured: meaning.isMeasured === true, filter: UNKNOWN_FILTER };
}

function meaningIn(source: SyntaxSource, name: string): Meaning | undefined {
  if (source.kind === "function") return undefined;
  if (source.kind === "logs") return { field: name, unit: unitOfField(name) };
  if (source.kind === "join") {
    // A field of one side may not exist in the other, so it cannot be searched for.
    const { field: _, ...meaning } = meaningIn(source.right, name) ?? {};
    return meaning.isMeasured ? meaning : { ...meaningIn(source.left, name) };
  }
  const { items, stars } = firstSelect(source.query);
  const index = source.columnNames?.findIndex((candidate) => same(candidate, name)) ?? -1;
  const exists = index >= 0 || stars.length > 0 || items.some((item) => same(nameOfItem(item), name));
  return exists ? meaningOfColumn(source.query, index, name) : undefined;
}

export const fieldIn =
  (select: Select) =>
  (expression: Expression): string | null =>
    meaningOf(expression, select).field ?? null;

/** A name may refer to an earlier item of the select list, which many others may refer to as well. */
const meanings = new WeakMap<Expression, Meaning>();

function meaningOf(expression: Expression, select: Select): Meaning {
  return getOrCreate(meanings, expression, () => findMeaning(expression, select));
}

function findMeaning(expression: Expression, select: Select): Meaning {
  if (expression.kind === "name") {
    const item = select.items.find(({ alias, end }) => end <= expression.start && same(alias, expression.name));
    return item === undefined ? (meaningIn(select.source, expression.name) ?? {}) : meaningOf(item.expression, select);
  }
  if (expression.kind === "call") return meaningOfCall(expression, expression.call, select);
  const isMeasured = operandsOf(expression).some((operand) => meaningOf(operand, select).isMeasured);
  if (expression.kind === "cast" && isMeasured) return meaningOf(expression.operand, select);
  if (expression.kind !== "binary" || !isMeasured) return { isMeasured };
  const { left, operator, right } = expression;
  if (isPercentage(expression, select)) {
    const { selectsErrors = false, filter = allOf(), counted } = meaningOf(numeratorOf(expression), select);
    return { isMeasured, unit: "percent", selectsErrors, filter, counted };
  }
  const isScaled = (operator === "*" || operator === "/") && right.kind === "number";
  const scaled = isScaled ? left : operator === "*" && left.kind === "number" ? right : undefined;
  return scaled === undefined ? { isMeasured } : { ...meaningOf(scaled, select), unit: undefined, title: undefined };
}

/** Returns the expressions directly within an expression. */
export function operandsOf(node: object): readonly Expression[] {
  return Object.entries(node).flatMap(([key, value]) => {
    if (typeof value !== "object" || value === null || key === "query") return [];
    return "kind" in value && "start" in value ? [value] : operandsOf(value);
  });
}

/** Splits `100 * a / b` into the factors `100` and `a`, and the divisor `b`. */
function termsOf(expression: Expression): Readonly<Record<"factors" | "divisors", readonly Expression[]>> {
  if (expression.kind !== "binary" || (expression.operator !== "*" && expression.operator !== "/")) {
    return { factors: [expression], divisors: [] };
  }
  const [left, right] = [termsOf(expression.left), termsOf(expression.right)];
  const [above, below] =
    expression.operator === "*" ? [right.factors, right.divisors] : [right.divisors, right.factors];
  return { factors: [...left.factors, ...above], divisors: [...left.divisors, ...below] };
}

const numeratorOf = (expression: Expression): Expression =>
  termsOf(expression).factors.find(({ kind }) => kind !== "number") ?? expression;

function isPercentage(expression: Expression, select: Select): boolean {
  const { factors, divisors } = termsOf(expression);
  const hasHundred = factors.some((factor) => factor.kind === "number" && Number(factor.text) === 100);
  const [divisor] = divisors;
  if (!hasHundred || factors.length !== 2 || divisors.length !== 1 || divisor === undefined) return false;
  return meaningOf(divisor, select).isMeasured === true;
}

function meaningOfCall(expression: Expression, call: Call, select: Select): Meaning {
  const [first, second] = call.arguments;
  const argument = first === undefined ? {} : meaningOf(first, select);
  const name = SYNONYMS.get(call.name) ?? call.name;
  const unit = KEEPS_UNIT.test(name) ? argument.unit : undefined;
  if (call.over !== null) return { isMeasured: true, unit };
  if (AGGREGATE_NAMES.includes(name) || COUNTS.test(name) || KEEPS_UNIT.test(name)) {
    const isCount = COUNTS.test(name);
    const conditions = [call.filter, name === "count_if" ? (first ?? null) : null];
    const isDistinct = call.distinct || name === "approx_count_distinct";
    const percentile = percentileOf(name, second);
    const hasOneValue = call.arguments.length === 1 || percentile !== undefined;
    const subject = hasOneValue && call.filter === null ? argument.field : undefined;
    const present = name === "count" && first !== undefined && first.kind !== "number" ? [first] : [];
    const hasValue = present.length === 0 ? allOf() : presentFilter(argument.field);
    const title = subject && (isDistinct && isCount ? `distinct ${subject}` : `${percentile ?? name} of ${subject}`);
    return {
      isMeasured: true,
      isAdditive: (isCount || name === "sum") && !isDistinct,
      isZeroIfEmpty: isCount || name === "sum",
      unit: isCount ? "count" : unit,
      title: call.star && call.filter === null ? "lines" : title,
      counted: { conditions: conditions.flatMap((condition) => condition ?? []), present },
      filter: allOf(hasValue, ...conditions.map((condition) => filterOf(condition, fieldIn(select)))),
      selectsErrors: conditions.some((condition) => selectsErrors(condition, fieldIn(select))),
    };
  }
  if (TRANSPARENT.test(name) && argument.isMeasured) return argument;
  const width = widthOf(name, first);
  if (width !== undefined && second !== undefined && !meaningOf(second, select).isMeasured) {
    return { bucket: { width, of: meaningOf(second, select).field, call: expression } };
  }
  return { isMeasured: call.arguments.some((one) => meaningOf(one, select).isMeasured) };
}

/** Returns `p95` for a quantile with the fraction 0.95. */
function percentileOf(name: string, fraction: Expression | undefined): string | undefined {
  if (!name.includes("quantile") || fraction?.kind !== "number") return undefined;
  return `p${Number((100 * Number(fraction.text)).toPrecision(12))}`;
}

function widthOf(name: string, argument: Expression | undefined): BucketWidth | undefined {
  const text = argument?.kind === "string" ? argument.value : argument?.kind === "interval" ? argument.text : "";
  if (name === "date_trunc") return TRUNCATIONS.get(text.toLowerCase().replace(/s$/, ""));
  const micros = name === "time_bucket" ? parseInterval(text) : undefined;
  return micros === undefined || micros < 1000n ? undefined : { ms: Number(micros) / 1000 };
}
