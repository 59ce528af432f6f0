/** Counts the matches of a search over time. */

import { hasRange, type Match, orTimeless, rangeCondition } from "../../analysis/search/matches.js";
import { withNeighborTimes } from "../../analysis/search/neighbor-times.js";
import { definedOnly } from "../../base/defined-only.js";
import { POSITION_COLUMNS, recordOf } from "../../engine/front/search.js";
import { noteOf } from "../../job/note.js";
import type { Value } from "../../job/result.js";
import { MatchQuery } from "./match-query.js";
import { HAS_TIMESTAMPS } from "./newest-matches.js";

/** The number of matches in a second, given as Unix microseconds. Null stands for those without a timestamp. */
export type MatchCount = readonly [time: bigint | null, count: number];

export const countsOf = (matches: readonly Match[]): readonly MatchCount[] => matches.map(({ time }) => [time, 1]);

/** Ranges up to this long are counted by the second, and others by the minute. */
const MAX_SECONDS_MS = 6 * 3_600_000;

/** Scans the whole time range of the request. */
export async function countMatches(query: MatchQuery): Promise<readonly MatchCount[]> {
  const { sinceMs, untilMs = Date.now() } = query.request;
  const isShort = sinceMs === undefined ? query.snapshot.bytes < 2 ** 24 : untilMs - sinceMs <= MAX_SECONDS_MS;
  const selection = {
    columns: `date_trunc('${isShort ? "second" : "minute"}', _time), count(*)`,
    condition: orTimeless(rangeCondition(query.request)),
    clauses: "GROUP BY 1",
    seek: definedOnly({ sinceMs }),
  };
  const counts = await query.stream(selection, async ({ table }) =>
    Array.from(table.rows, ([time, count]): MatchCount => [typeof time === "bigint" ? time : null, Number(count)]),
  );
  if (!hasRange(query.request)) return counts;
  const placed = await placeTimeless(query, counts.find(([time]) => time === null)?.[1] ?? 0, []);
  return [...counts.filter(([time]) => time !== null), ...placed.map(({ time }): MatchCount => [time, 1])];
}

/** A match without a timestamp, at the time of its neighbor. */
export interface TimelessRow {
  readonly time: bigint | null;
  readonly values: readonly Value[];
}

const MAX_PLACED = 20_000;
const POSITION_COLUMN_COUNT = POSITION_COLUMNS.split(",").length;

/**
 * Returns the matches without a timestamp that a search places within its time range, with the values of `columns`.
 * `count` is the number of such matches at any time. If they are too many to place, the query's coverage gets a note.
 */
export async function placeTimeless(
  query: MatchQuery,
  count: number,
  columns: readonly string[],
): Promise<readonly TimelessRow[]> {
  if (count === 0) return [];
  const selection = {
    columns: [POSITION_COLUMNS, ...columns].join(", "),
    // Excluding the files without any timestamp costs another scan.
    condition: `_time IS NULL${count > MAX_PLACED ? ` AND ${HAS_TIMESTAMPS}` : ""}`,
    clauses: `LIMIT ${MAX_PLACED + 1}`,
    seek: definedOnly({ sinceMs: query.request.sinceMs }),
  };
  // A query of its own leaves the coverage of `query` as it is.
  const own = new MatchQuery(query.snapshot, query.request);
  const rows = await own.stream(selection, async ({ table }) => [...table.rows]);
  if (count > MAX_PLACED) {
    const text = `${count} matches have no timestamp; omit the time range to count all of them`;
    query.addNote(noteOf("undated-matches", text));
  }
  const values = new Map(
    rows
      .slice(0, MAX_PLACED)
      .map((row) => [recordOf(row.slice(0, POSITION_COLUMN_COUNT)), row.slice(POSITION_COLUMN_COUNT)]),
  );
  const placed = query.inRange(await withNeighborTimes(query.snapshot, [...values.keys()]));
  return placed.map(({ time, record }) => ({ time, values: values.get(record) ?? [] }));
}
