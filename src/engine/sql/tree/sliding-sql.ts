/**
 * Rewrites an aggregate query over a sliding time range, so that its scan stays the same as the range moves. The scan groups
 * a wider range by time bucket, and the buckets of the actual range are selected afterward. Cached groups depend only on the
 * scan, so a refresh reads only the appended lines, and still counts lines that were written late.
 */

import { sqlBucket, sqlName, sqlTime } from "../../../base/sql-text.js";
import { parseStatement } from "../parsing/parse-query.js";
import type { SyntaxExpression, SyntaxItem, TextRange } from "../parsing/syntax.js";
import { conditionEdits, type Edit, edited, withCondition } from "./edit-query.js";
import {
  aggregatesIn,
  type Call,
  functionOf,
  isAggregated,
  isSameExpression,
  isWindowCall,
  itemName,
  namesIn,
  textOf,
} from "./expression-facts.js";
import { sharableSelect } from "./time-buckets.js";
import { groupKeysOf, partsOf, selectsOf, sortedExpressions, type WrittenSelect } from "./walk.js";

interface Span {
  /** Inclusive, in Unix milliseconds. */
  readonly sinceMs: number;
  /** Exclusive. */
  readonly untilMs: number;
}

const BUCKET = '"_bucket"';

/** Combines the values that an aggregate has in several buckets. */
const COMBINERS: ReadonlyMap<string, (column: string) => string> = new Map([
  ...["count", "count_if"].map((name) => [name, (column: string) => `coalesce(sum(${column}), 0)`] as const),
  ...["sum", "min", "max"].map((name) => [name, (column: string) => `${name}(${column})`] as const),
]);

export const spanCondition = ({ sinceMs, untilMs }: Span, time = "_time"): string =>
  `${time} >= ${sqlTime(sinceMs)} AND ${time} < ${sqlTime(untilMs)}`;

/**
 * Returns a query that scans `held` and has the rows of `sql` over `span`. Both ranges must consist of whole buckets. Returns
 * undefined if the result cannot be computed from buckets, such as one percentile over the whole range.
 */
export function slidingSql(sql: string, span: Span, held: Span, stepMs: number): string | undefined {
  const bounded = withCondition(sql, spanCondition(held));
  const select = sharableSelect(bounded);
  if (select === undefined) return undefined;
  const bucket = sqlBucket(stepMs / 1000);
  const keys = [...select.items.map(({ expression }) => expression), ...groupKeysOf(select)];
  const [wanted] = selectsOf(parseStatement(`SELECT ${bucket}`).query).flatMap(({ items }) => items);
  return keys.some((key) => wanted !== undefined && isSameExpression(key, wanted.expression))
    ? edited(bounded, conditionEdits(select, "having", spanCondition(span, bucket)))
    : combinedSql(bounded, select, bucket, span);
}

/** Groups by the bucket too, and combines the buckets of `span` in an outer query. */
function combinedSql(sql: string, select: WrittenSelect, bucket: string, span: Span): string | undefined {
  const { items, having, orderBy, places, limit, offset } = select;
  const keys = items.filter((item) => !isAggregated(item));
  const calls = aggregatesIn([...items.map(({ expression }) => expression), having, ...sortedExpressions(orderBy)]);
  const grouping = groupingOf(select, keys);
  if (grouping === undefined || !isCombinable(select, keys, calls)) return undefined;
  const partials = [...new Set(calls.map((call) => textOf(sql, call)))];
  const partialName = (text: string): string => `"_partial${partials.indexOf(text)}"`;
  const combined = ({ start, end }: TextRange): string => {
    const edits = calls
      .filter((call) => call.start >= start && call.end <= end)
      .map((call): Edit => {
        const text = COMBINERS.get(functionOf(call))?.(partialName(textOf(sql, call))) ?? "";
        return [call.start - start, call.end - start, text];
      });
    return edited(sql.slice(start, end), edits);
  };
  // A plain column keeps the name that it has in the logs, whose case may differ from that in the query.
  const nameOf = (item: SyntaxItem): string => sqlName(itemName(sql, item));
  const isPlain = ({ alias, expression }: SyntaxItem): boolean => alias === null && expression.kind === "name";
  const inner = [
    `${bucket} AS ${BUCKET}`,
    ...keys.map((key) => (isPlain(key) ? textOf(sql, key) : `${textOf(sql, key)} AS ${nameOf(key)}`)),
    ...partials.map((text) => `${text} AS ${partialName(text)}`),
  ];
  const outer = items.map((item) => (keys.includes(item) ? nameOf(item) : `${combined(item)} AS ${nameOf(item)}`));
  const order = orderBy.map(({ expression, descending, nullsFirst }) => {
    const key = expression === "all" ? "ALL" : combined(expression);
    return `${key} ${descending ? "DESC" : "ASC"} NULLS ${nullsFirst ? "FIRST" : "LAST"}`;
  });
  return [
    `SELECT ${outer.join(", ")}`,
    `FROM (SELECT ${inner.join(", ")} FROM ${textOf(sql, places.from) || "logs"} WHERE ${textOf(sql, places.where)} GROUP BY ALL)`,
    `WHERE ${spanCondition(span, BUCKET)}`,
    ...(grouping.length === 0 ? [] : [`GROUP BY ${grouping.join(", ")}`]),
    ...(having === null ? [] : [`HAVING ${combined(places.having)}`]),
    ...(order.length === 0 ? [] : [`ORDER BY ${order.join(", ")}`]),
    ...(limit === null ? [] : [`LIMIT ${limit}`]),
    ...(offset === 0 ? [] : [`OFFSET ${offset}`]),
  ].join(" ");
}

function isCombinable(select: WrittenSelect, keys: readonly SyntaxItem[], calls: readonly Call[]): boolean {
  const { items, having, distinct, stars, qualify } = select;
  const measures = items.filter((item) => !keys.includes(item));
  const aliases = measures.map(({ alias }) => alias?.toLowerCase());
  const hasWindows = partsOf([select]).some(isWindowCall);
  // Outside an aggregate, a column of the logs would not mean the same in the outer query.
  const readsColumns = namesIn([...measures.map(({ expression }) => expression), having]).some(
    (name) => !aliases.includes(name),
  );
  if (distinct || stars.length > 0 || qualify !== null || hasWindows || readsColumns) return false;
  return calls.every(
    (each) => COMBINERS.has(functionOf(each)) && !each.call.distinct && each.call.arguments.length <= 1,
  );
}

/** Returns the group keys as positions in the select list, or undefined unless they are exactly the selected `keys`. */
function groupingOf({ items, groupBy }: WrittenSelect, keys: readonly SyntaxItem[]): readonly number[] | undefined {
  const itemOf = (key: SyntaxExpression): SyntaxItem | undefined => {
    if (key.kind === "number") return items[Number(key.text) - 1];
    const name = key.kind === "name" ? key.name.toLowerCase() : undefined;
    // An alias that is also a column, as in `lower(url) AS url`, is ambiguous.
    const isAliasOf = (item: SyntaxItem): boolean =>
      name !== undefined && item.alias?.toLowerCase() === name && !namesIn([item.expression]).includes(name);
    return keys.find(({ expression }) => isSameExpression(expression, key)) ?? keys.find(isAliasOf);
  };
  const grouped = groupBy === "all" ? keys : groupBy.map(itemOf);
  const isSame =
    grouped.length === keys.length &&
    keys.every((key) => grouped.includes(key) && namesIn([key.expression]).length > 0);
  return isSame ? grouped.map((key) => (key === undefined ? 0 : items.indexOf(key) + 1)) : undefined;
}
