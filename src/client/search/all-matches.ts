/** Streams all matches of a search, oldest first. */

import {
  hasRange,
  type Match,
  matchOf,
  oldestFirst,
  orTimeless,
  rangeCondition,
} from "../../analysis/search/matches.js";
import { withNeighborTimes } from "../../analysis/search/neighbor-times.js";
import { fileKeyOf, type LogRecord, type OrderedFiles } from "../../engine/front/search.js";
import type { MatchQuery, MatchSelection } from "./match-query.js";
import { batchesOf, RecordReader } from "./record-batches.js";
import { type RecordColumns, recordColumns } from "./record-columns.js";
import type { SearchRequest } from "./search-request.js";
import { SortedMatches } from "./sorted-matches.js";

export type OnMatches = (matches: readonly Match[]) => Promise<void>;

const BATCH_BYTES = 512 * 1024;

export const allSelection = (request: SearchRequest, files: OrderedFiles): MatchSelection => ({
  condition: orTimeless(rangeCondition(request)),
  clauses: `ORDER BY ${oldestFirst(files)}`,
  seek: request.sinceMs === undefined ? {} : { sinceMs: request.sinceMs },
});

/** If `onColumns` is given, it may receive all matches instead of `onMatches`. */
export async function streamAllMatches(
  query: MatchQuery,
  onMatches: OnMatches,
  onColumns?: (table: RecordColumns) => Promise<void>,
): Promise<void> {
  await query.stream(allSelection(query.request, query.snapshot), async ({ table }) => {
    const columns = onColumns && recordColumns(query, table);
    if (columns !== undefined) return await onColumns?.(columns);
    const reader = new RecordReader(table.rows);
    const placed = new SortedMatches();
    try {
      await placeTimeless(query, reader, placed, onMatches);
      const matches = placed.mergedWith(matchesOf(reader.takeWhile(() => true)));
      for (const batch of batchesOf(matches, ({ record }) => record, BATCH_BYTES)) await onMatches(batch);
    } finally {
      placed.close();
    }
  });
}

function* matchesOf(records: Iterable<LogRecord>): Iterable<Match> {
  for (const record of records) yield matchOf(record);
}

/** Consumes the records without a timestamp. Emits those that have no neighbor with a timestamp, and adds the others to `placed`. */
async function placeTimeless(
  query: MatchQuery,
  reader: RecordReader,
  placed: SortedMatches,
  onMatches: OnMatches,
): Promise<void> {
  /** A file in which a whole batch had no neighbors. It is taken to have no timestamps. */
  let timelessFile: string | undefined;
  let isFirst = true;
  for (const batch of reader.timelessBatches()) {
    const [file, otherFile] = new Set(batch.map(fileKeyOf));
    const isAlone = isFirst && reader.next === undefined && !hasRange(query.request);
    const isInOrder = otherFile === undefined && (isAlone || file === timelessFile);
    const matches = isInOrder ? batch.map((record) => matchOf(record)) : await withNeighborTimes(query.snapshot, batch);
    if (matches.every(({ time }) => time === null)) timelessFile = file;
    const kept = query.inRange(matches);
    for (const match of kept) if (match.time !== null) placed.add(match);
    await onMatches(kept.filter(({ time }) => time === null));
    isFirst = false;
  }
}
