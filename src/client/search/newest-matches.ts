/**
 * Finds the newest matches of a search without reading old data:
 *
 * 1. Search the end of each file, and ever more of it, until there are enough matches.
 * 2. No match that is older than all of those can be in the result, so search from that time on. Time summaries rule out
 *    the older blocks, and the others are read wherever they are.
 */

import {
  allOf,
  hasRange,
  type Match,
  orTimeless,
  rangeCondition,
  sqlTimestamp,
} from "../../analysis/search/matches.js";
import { withNeighborTimes } from "../../analysis/search/neighbor-times.js";
import { definedOnly } from "../../base/defined-only.js";
import { sqlString } from "../../base/sql-text.js";
import { DAY_MS } from "../../base/time-units.js";
import {
  compareRecords,
  fileOrderSql,
  type LogRecord,
  type OrderedFiles,
  precedingFilesSql,
  type RecordPosition,
} from "../../engine/front/search.js";
import type { Seek } from "../../job/request.js";
import type { MatchQuery, MatchSelection } from "./match-query.js";
import { RecordReader } from "./record-batches.js";
import type { SearchRequest } from "./search-request.js";

const FIRST_ROUND_BYTES = 256 * 1024;
/** Searching this much costs a holder about as much as listing its files twice more. */
const SMALL_LISTING_BYTES = 64 * 2 ** 20;
const MAX_GROWTH = 32;
/** A round is worthwhile only if the input is this many times larger than the round. */
const MIN_SAVING = 4;
/** How many matches without a timestamp one query has room for. With more, they get queries of their own. */
const MAX_TIMELESS = 1000;
/** On a cluster with little to scan, sending those rows costs more than a second query, so the first one has less room. */
const FEW_TIMELESS = 20;

export const HAS_TIMESTAMPS = "_file IN (SELECT DISTINCT _file FROM records() WHERE _time IS NOT NULL)";

const newestFirst = (files: OrderedFiles, nulls: "FIRST" | "LAST", limit: number): string =>
  `ORDER BY _time DESC NULLS ${nulls}, _node DESC NULLS LAST, ${fileOrderSql(files, "DESC")} LIMIT ${limit}`;

/** Returns the query for the newest `count` matches. */
export const newestSelection = (
  request: SearchRequest,
  count: number,
  files: OrderedFiles,
  room = MAX_TIMELESS,
): MatchSelection => ({
  condition: allOf(orTimeless(rangeCondition(request)), cursorCondition(request.cursor)),
  clauses: newestFirst(files, "FIRST", count + room),
  seek: definedOnly({ sinceMs: request.sinceMs }),
});

/** Returns up to `count` matches, oldest first. `recentMs` is a time in the range from which there are that many, if one is known. */
export async function newestMatches(query: MatchQuery, count: number, recentMs?: number): Promise<readonly Match[]> {
  const { request, snapshot } = query;
  const candidates = recentMs === undefined ? await searchEnds(query, count) : [];
  const oldest = candidates.at(-1)?.time ?? null;
  const sinceMs = oldest === null ? (recentMs ?? request.sinceMs) : Math.floor(Number(oldest) / 1000);
  // The last matches of a single file are its newest, even if they have no timestamps.
  const isEndOfFile = candidates[0]?.time === null && snapshot.paths.length === 1 && request.cursor === undefined;
  if (isEndOfFile) return newestOf(await placed(query, candidates), count);
  const recent = await searchSince(query, { ...request, ...definedOnly({ sinceMs }) }, count);
  // If the candidates were on a node that has since failed, the other nodes' newest matches may be older.
  const mayLackCandidates = sinceMs !== request.sinceMs && query.coverage.status.state === "INCOMPLETE";
  const isShort = mayLackCandidates && recent.filter(({ time }) => time !== null).length < count;
  const records = isShort ? await searchSince(query, request, count) : recent;
  return newestOf(await placed(query, records), count);
}

/** Returns the matches whose place in time is within the range and before the cursor. */
async function placed(query: MatchQuery, records: readonly LogRecord[]): Promise<Match[]> {
  const { cursor } = query.request;
  return query
    .inRange(await withNeighborTimes(query.snapshot, records))
    .filter((match) => cursor === undefined || compareRecords(match, cursor) < 0);
}

const hasSmallListings = ({ snapshot }: MatchQuery): boolean =>
  snapshot.bytes < (snapshot.holders ?? 0) * SMALL_LISTING_BYTES;

const newestOf = (matches: Match[], count: number): Match[] => matches.sort(compareRecords).slice(-count);

/** Returns `count` matches from the ends of the files, newest first, or none if reading the rest is as cheap. */
async function searchEnds(query: MatchQuery, count: number): Promise<readonly LogRecord[]> {
  const { request, snapshot } = query;
  // On a cluster, each round lists the files again, whereas the snapshot has already sought the start of a recent range.
  const isRecent = request.sinceMs !== undefined && Date.now() - request.sinceMs < DAY_MS;
  const isSmall = isRecent && hasSmallListings(query);
  if (request.seeks === false || isSmall) return [];
  const condition = allOf(rangeCondition(request), cursorCondition(request.cursor));
  let found = 0;
  for (let newestBytes = FIRST_ROUND_BYTES; newestBytes * MIN_SAVING < snapshot.bytes; ) {
    const records = await query.records({
      condition,
      clauses: newestFirst(snapshot, "LAST", count),
      seek: { newestBytes },
    });
    if (records.length === count) return records;
    if (query.coverage.skippedBytes < query.coverage.bytes * MIN_SAVING) break;
    // A time range has its own lower bound, and is often smaller than the next round.
    if (request.sinceMs !== undefined && (records.length <= found || !areFrequent(records, count, request.sinceMs)))
      break;
    // Aim at twice the matches that are needed, unless the last round found no new ones.
    newestBytes *= records.length > found ? Math.min(MAX_GROWTH, Math.ceil((2 * count) / records.length)) : MAX_GROWTH;
    found = records.length;
  }
  return [];
}

/** Whether `count` matches at the rate of these, which are the newest, take only a small part of the time since `sinceMs`. */
function areFrequent(records: readonly LogRecord[], count: number, sinceMs: number): boolean {
  const timesMs = records.map(({ time }) => Number(time) / 1000);
  const gapsMs = timesMs.slice(1).map((timeMs, index) => (timesMs[index] ?? 0) - timeMs);
  // The median ignores the long gaps between the ends of rotated files.
  const gapMs = gapsMs.sort((left, right) => left - right)[gapsMs.length >> 1] ?? 0;
  return gapMs * count * MIN_SAVING < (timesMs[0] ?? 0) - sinceMs;
}

/** Returns a superset of the newest `count` matches in the range. */
async function searchSince(
  query: MatchQuery,
  request: SearchRequest,
  count: number,
  room = hasSmallListings(query) ? FEW_TIMELESS : MAX_TIMELESS,
): Promise<readonly LogRecord[]> {
  const files = query.snapshot;
  const selection = newestSelection(request, count, files, room);
  query.resetStatus();
  const records = await query.stream(selection, async ({ table }) => {
    const reader = new RecordReader(table.rows);
    const [found = []] = reader.timelessBatches();
    if (found.length > room || reader.next?.time === null) return undefined;
    const end = found.length + count;
    for (const record of reader.takeWhile(() => found.length < end)) found.push(record);
    return found;
  });
  if (records !== undefined) return records;
  if (room < MAX_TIMELESS) return await searchSince(query, request, count, MAX_TIMELESS);
  const select = (condition: string, clauses: string, seek: Seek = selection.seek): Promise<LogRecord[]> =>
    query.records({ condition: allOf(selection.condition, condition), clauses, seek });
  const condition = allOf(selection.condition, `_time IS NULL AND ${HAS_TIMESTAMPS}`);
  const timeless = await query.stream({ condition, clauses: "", seek: selection.seek }, async ({ table }) => {
    let newest: Match[] = [];
    for (const batch of new RecordReader(table.rows).timelessBatches()) {
      newest = newestOf([...newest, ...(await placed(query, batch))], count);
    }
    return newest.map(({ record }) => record);
  });
  // A time range excludes the files without timestamps. One of their matches is enough to say so.
  const undated = await select(`NOT ${HAS_TIMESTAMPS}`, newestFirst(files, "LAST", hasRange(request) ? 1 : count));
  return [...undated, ...timeless, ...(await select("_time IS NOT NULL", newestFirst(files, "LAST", count)))];
}

/** Records without a timestamp pass if the cursor has one, because their place in time is determined later. */
export function cursorCondition(cursor: RecordPosition | undefined): string {
  if (cursor === undefined) return "";
  const [node, file] = [sqlString(cursor.node ?? ""), sqlString(cursor.file)];
  const inNode = `${precedingFilesSql(cursor.file)} OR _file = ${file} AND _offset < ${cursor.offset}`;
  const isBefore = `(coalesce(_node, '') < ${node} OR coalesce(_node, '') = ${node} AND (${inNode}))`;
  if (cursor.time === null) return `_time IS NULL AND ${isBefore}`;
  return orTimeless(`_time < ${sqlTimestamp(cursor.time)} OR _time = ${sqlTimestamp(cursor.time)} AND ${isBefore}`);
}
