/**
 * Lets the first scan of an analysis record where every ten minutes start in each local file, so that later scans read only what
 * they need. Unlike seeking, this needs no margin and no probes, and does not assume that the files are in time order.
 */

import { sqlBucket } from "../base/sql-text.js";
import { MINUTE_MS, msOf } from "../base/time-units.js";
import type { ResultTable } from "../job/result.js";
import type { BufferedQuery, Snapshot, TimeRange } from "./query-client.js";

const STEP_MS = 10 * MINUTE_MS;
const MAX_ENTRIES = 20_000;
const INDEX_SQL = `SELECT ${sqlBucket(STEP_MS / 1000)}, _file, min(_offset) FROM records()
  GROUP BY 1, 2 ORDER BY 1 DESC NULLS LAST LIMIT ${MAX_ENTRIES}`;

/** Has an entry for each step of each file from `sinceMs` up to `untilMs`. */
interface TimeIndex {
  readonly sinceMs: number;
  readonly untilMs: number;
  readonly entries: readonly { readonly timeMs: number; readonly path: string; readonly offset: number }[];
}

/** Returns the snapshot's `query`, which indexes the range of a request with `isOverview`. */
export function withTimeIndex({ query, paths }: Pick<Snapshot, "query" | "paths">): BufferedQuery {
  let index: TimeIndex | undefined;
  return async ({ isOverview, selectedFiles, needsNoRows, ...request }) => {
    if (needsNoRows === true && paths.length > 0) return await query({ ...request, starts: new Map() });
    const starts = index && startsOf(index, request, selectedFiles);
    if (starts !== undefined) return await query({ ...request, starts });
    if (isOverview !== true || paths.length === 0) return await query(request);
    const result = await query({ ...request, also: [INDEX_SQL, ...(request.also ?? [])] });
    const [own, ...also] = result.also;
    index = own && result.status.state === "COMPLETED" ? indexOf(own.table, request, new Set(paths)) : undefined;
    return { ...result, also };
  };
}

function indexOf({ rows }: ResultTable, range: TimeRange, paths: ReadonlySet<string>): TimeIndex | undefined {
  const { sinceMs = Number.NEGATIVE_INFINITY, untilMs = Number.POSITIVE_INFINITY } = range;
  const entries = rows.flatMap(([time, path, offset]) =>
    time === null ? [] : { timeMs: msOf(time), path: String(path), offset: Number(offset) },
  );
  // The value of `_file` is not always the path, for example for an object.
  if (entries.some(({ path }) => !paths.has(path))) return undefined;
  const truncated = entries[MAX_ENTRIES - 1];
  return { sinceMs: truncated === undefined ? sinceMs : truncated.timeMs + STEP_MS, untilMs, entries };
}

/** Returns undefined unless the index covers the range. */
function startsOf(
  index: TimeIndex,
  range: TimeRange,
  files?: ReadonlySet<string>,
): ReadonlyMap<string, number> | undefined {
  const { sinceMs, untilMs = Number.POSITIVE_INFINITY } = range;
  if (sinceMs === undefined || sinceMs < index.sinceMs || untilMs > index.untilMs) return undefined;
  const starts = new Map<string, number>();
  for (const { timeMs, path, offset } of index.entries) {
    if (files?.has(path) === false) continue;
    if (timeMs + STEP_MS > sinceMs && timeMs < untilMs) starts.set(path, Math.min(offset, starts.get(path) ?? offset));
  }
  return starts;
}
