/** What a query does with the canonical columns and with time, as far as its syntax shows. */

import { parseStatement } from "../parsing/parse-query.js";
import type { SyntaxExpression, SyntaxQuery, SyntaxSortKey } from "../parsing/syntax.js";
import { type BareUse, bareUsesIn } from "./bare-numbers.js";
import { classDivisorsIn } from "./class-divisions.js";
import { aggregatesIn, type Call, functionOf, isClock } from "./expression-facts.js";
import { partsOf, type SyntaxPart } from "./walk.js";

export interface QueryFacts {
  /** The column names that expressions refer to, in lowercase. */
  readonly columns: ReadonlySet<string>;
  /** The same names as they are first written. */
  readonly columnNames: readonly string[];
  /** Those that it compares with a value, in lowercase. */
  readonly comparedColumns: readonly string[];
  /** Whether any FROM clause is `records()`. */
  readonly readsRecords: boolean;
  /** Whether it has `AT TIME ZONE 'UTC' AT TIME ZONE …`, the idiom for a timestamp without a zone. */
  readonly convertsFromUtc: boolean;
  /** The divisor of the first division that seems meant to drop its remainder, such as `100` in `GROUP BY status / 100`. */
  readonly classDivisor: string | undefined;
  readonly bareUses: readonly BareUse[];
  /** The names that have a numeric subscript, as in `trace[1]`, except for aliases. */
  readonly subscripted: readonly string[];
  /** Whether it compares a timestamp column with a bound, or reads the clock. */
  readonly filtersByTime: boolean;
  /** Whether it compares `_level` with a value. */
  readonly filtersByLevel: boolean;
  /** Whether it sorts by columns that it need not name, as `ORDER BY 5` and `ORDER BY ALL` do. */
  readonly sortsByPosition: boolean;
  /** Whether it compares the `_time` of different rows, by sorting or with `min` or `max`. */
  readonly ordersByTime: boolean;
  /** Whether it has `min(time)` or `max(time)`, which may be meant for a duration. */
  readonly takesExtremeOfTime: boolean;
}

/** The last word of a name such as `@timestamp` or `event.time`. */
const TIME_COLUMN = /(?:^|\W)(?:_?time|timestamp|ts)$/i;
const INEQUALITIES: ReadonlySet<string> = new Set(["<", "<=", ">", ">="]);

/** Throws a QueryError on a syntax error. */
export function queryFactsOf(sql: string): QueryFacts {
  const { query, logs, columnNames } = parseStatement(sql);
  const parts = partsOf([query]);
  const comparedColumns = [...new Set(parts.flatMap(operandsOf).map(nameOf))].filter((name) => name !== "");
  return {
    columns: new Set(columnNames.map((name) => name.toLowerCase())),
    columnNames: [...new Map(columnNames.toReversed().map((name) => [name.toLowerCase(), name])).values()],
    comparedColumns,
    readsRecords: logs.some(({ readsAll }) => readsAll === true),
    convertsFromUtc: parts.some(isConversionFromUtc),
    classDivisor: classDivisorsIn(parts)[0],
    bareUses: bareUsesIn(parts),
    subscripted: namesPassedTo(sql, ["list_extract"]).filter((name) => !parts.some((part) => hasAlias(part, name))),
    filtersByTime: parts.some(isTimeFilter),
    filtersByLevel: comparedColumns.includes("_level"),
    sortsByPosition: parts.flatMap(sortKeysOf).some(({ expression: key }) => key === "all" || key.kind === "number"),
    ordersByTime: parts.some(isTimeOrder),
    takesExtremeOfTime: parts.some((part) => isExtremeOf(part, "time")),
  };
}

/** Whether a query calls `now()` or a relative. Throws a QueryError on a syntax error. */
export const usesCurrentTime = (sql: string): boolean => partsOf([parseStatement(sql).query]).some(isClock);

/** Whether a query counts or combines rows. Throws a QueryError on a syntax error. */
export const aggregatesRows = (sql: string): boolean => aggregatesIn([parseStatement(sql).query]).length > 0;

/** Returns the offset of the first reference to these files. */
export const positionOfSource = (query: SyntaxQuery, from: string): number =>
  partsOf([query]).flatMap((part) => (part.kind === "logs" && part.from === from ? part.reference : []))[0] ?? 0;

const nameOf = (expression: SyntaxExpression | "all"): string =>
  expression !== "all" && expression.kind === "name" ? expression.name.toLowerCase() : "";

const hasAlias = (part: SyntaxPart, name: string): boolean =>
  part.kind === "select" && part.items.some(({ alias }) => alias?.toLowerCase() === name.toLowerCase());

function isTimeFilter(part: SyntaxPart): boolean {
  if (part.kind === "call") return isClock(part);
  if (part.kind === "between") return TIME_COLUMN.test(nameOf(part.operand));
  if (part.kind !== "binary" || !INEQUALITIES.has(part.operator)) return false;
  return [part.left, part.right].some((side) => TIME_COLUMN.test(nameOf(side)));
}

const operandsOf = (part: SyntaxPart): readonly SyntaxExpression[] =>
  part.kind === "in" ? [part.operand] : part.kind === "binary" ? [part.left, part.right] : [];

function isTimeOrder(part: SyntaxPart): boolean {
  if (sortKeysOf(part).some(({ expression }) => nameOf(expression) === "_time")) return true;
  return isExtremeOf(part, "_time");
}

function isExtremeOf(part: SyntaxPart, column: string): boolean {
  if (part.kind !== "call" || (part.call.name !== "min" && part.call.name !== "max")) return false;
  return part.call.arguments.some((argument) => nameOf(argument) === column);
}

function sortKeysOf(part: SyntaxPart): readonly SyntaxSortKey[] {
  if (part.kind === "call") return [...(part.call.orderBy ?? []), ...(part.call.over?.orderBy ?? [])];
  if (part.kind === "select") return [part, ...part.windows.values()].flatMap(({ orderBy }) => orderBy);
  return "arms" in part ? part.orderBy : [];
}

/** Planning asks about the same query several times in a row. */
let latest: { readonly sql: string; readonly calls: readonly Call[] } | undefined;

function callsIn(sql: string): readonly Call[] {
  if (latest?.sql !== sql)
    latest = { sql, calls: partsOf([parseStatement(sql).query]).filter((part) => part.kind === "call") };
  return latest.calls;
}

/** Returns the names that are the first argument of one of these functions. Throws a QueryError on a syntax error. */
export const namesPassedTo = (sql: string, functions: readonly string[]): readonly string[] =>
  callsIn(sql).flatMap((part) => {
    const [first] = functions.includes(functionOf(part)) ? part.call.arguments : [];
    const operand = first?.kind === "cast" && first.typeName === "json" ? first.operand : first;
    return operand?.kind === "name" ? operand.name : [];
  });

const isZoneConversion = (part: SyntaxPart | undefined): part is Call =>
  part !== undefined && functionOf(part) === "timezone";

function isConversionFromUtc(part: SyntaxPart): boolean {
  const inner = isZoneConversion(part) ? part.call.arguments[1] : undefined;
  const [zone] = isZoneConversion(inner) ? inner.call.arguments : [];
  return zone?.kind === "string" && /^(?:(?:Etc\/)?(?:UTC|GMT)|\+00:?00)$/i.test(zone.value);
}
