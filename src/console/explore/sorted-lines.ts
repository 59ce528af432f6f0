/** Reads all matches of a search in the order of a column. */

import { allOf, hasRange, orTimeless, rangeCondition } from "../../analysis/search/matches.js";
import { columnsOf, durationsOf, type Field } from "../../analysis/series/fields.js";
import { definedOnly } from "../../base/defined-only.js";
import { fileCondition, sqlName, sqlString } from "../../base/sql-text.js";
import { CommandError, EXIT } from "../../client/exit-codes.js";
import type { Snapshot } from "../../client/query-client.js";
import { placeTimeless } from "../../client/search/histogram.js";
import type { MatchQuery, MatchSelection } from "../../client/search/match-query.js";
import { fileOrderSql } from "../../engine/front/search.js";
import { coverageOf, lineMaker } from "./lines.js";
import type { LinesEvent } from "./model.js";

export const NEWEST_FIRST = "-_time";
const BY_SEVERITY = ["trace", "debug", "info", "warn", "error", "fatal"];
const SEVERITY = `CASE _level ${BY_SEVERITY.map((level, rank) => `WHEN ${sqlString(level)} THEN ${rank}`).join(" ")} END`;

export const columnsOfLogs = ({ query }: Snapshot): Promise<readonly Field[]> => columnsOf(query, "records()");

export interface AllMatches extends Pick<MatchSelection, "condition" | "seek"> {
  readonly total: number;
}

/** Counts the matches in the time range, and returns their condition. It includes those that lack a timestamp of their own. */
export async function allMatches(query: MatchQuery): Promise<AllMatches> {
  const [range, seek] = [rangeCondition(query.request), definedOnly({ sinceMs: query.request.sinceMs })];
  const selection = { columns: "count(*), count(_time)", condition: orTimeless(range), clauses: "", seek };
  const [[all = 0, timed = 0] = []] = await query.stream(selection, async ({ table }) =>
    Array.from(table.rows, (row) => row.map(Number)),
  );
  if (!hasRange(query.request)) return { condition: "", seek, total: all };
  const placed = await placeTimeless(query, all - timed, ["_node", "_file", "_offset"]);
  // Files are in time order, so those of one file are within one range of offsets.
  const spans = new Map<string, readonly [first: number, last: number]>();
  for (const { values } of placed) {
    const [node, offset] = [values[0], Number(values[2])];
    const file = fileCondition({ node: typeof node === "string" ? node : null, file: String(values[1]) });
    const [first, last] = spans.get(file) ?? [offset, offset];
    spans.set(file, [Math.min(first, offset), Math.max(last, offset)]);
  }
  const timeless = [...spans].map(
    ([file, span]) => `_time IS NULL AND ${file} AND _offset BETWEEN ${span.join(" AND ")}`,
  );
  return { condition: `(${[range, ...timeless].join(" OR ")})`, seek, total: timed + placed.length };
}

/** `sort` is a column, after `-` for descending order. Lines without it come last, and ties are newest first. */
export async function orderBy(snapshot: Snapshot, sort: string): Promise<string> {
  const [name, direction] = [sort.replace(/^-/, ""), sort.startsWith("-") ? "DESC" : "ASC"] as const;
  const position = (order: "ASC" | "DESC"): string =>
    `_time ${order} NULLS LAST, _node ${order} NULLS LAST, ${fileOrderSql(snapshot, order)}`;
  if (name === "_time") return `ORDER BY ${position(direction)}`;
  // As text, 9ms would follow 10s.
  const duration = durationsOf(await columnsOfLogs(snapshot)).find((one) => one.name === name && one.isText);
  const key = name === "_level" ? SEVERITY : (duration?.sql ?? sqlName(name));
  return `ORDER BY ${key} ${direction} NULLS LAST, ${position("DESC")}`;
}

/** Returns the SQL with which a query finds the same matches in the same order. */
export const sqlOfMatches = async (
  query: MatchQuery,
  inRange: string,
  sort: string,
): Promise<NonNullable<LinesEvent["sql"]>> => ({
  condition: query.predicate,
  where: allOf(query.predicate, inRange),
  orderBy: await orderBy(query.snapshot, sort),
});

/** The cursor is the number of preceding lines. Throws a {@link CommandError} for any other. */
export async function sortedPage(query: MatchQuery, sort: string, limit: number, cursor = "0"): Promise<LinesEvent> {
  if (!/^\d{1,9}$/.test(cursor)) {
    throw new CommandError(
      EXIT.usage,
      `${JSON.stringify(cursor)} is not a cursor of sorted lines; copy one from an earlier page`,
    );
  }
  const { total, ...selection } = await allMatches(query);
  const sql = await sqlOfMatches(query, selection.condition, sort);
  const clauses = `${sql.orderBy} LIMIT ${limit} OFFSET ${cursor}`;
  const records = await query.records({ ...selection, clauses });
  const lineOf = lineMaker(query.request.search, query.request.columns);
  const end = Number(cursor) + limit;
  return {
    type: "lines",
    lines: records.map((record) => lineOf({ record, time: record.time })),
    cursor: end < total ? String(end) : null,
    coverage: coverageOf(query.coverage),
    total,
    sql,
  };
}
