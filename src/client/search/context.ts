/** Adds the neighboring records of the same file to matches, like `grep -C`. */

import type { Match } from "../../analysis/search/matches.js";
import { type FileRange, indexAt, readLastOffsets, readRanges } from "../../analysis/search/read-ranges.js";
import { groupBy } from "../../base/group-by.js";
import { compareRecords, fileKeyOf, type LogRecord } from "../../engine/front/search.js";
import { CommandError, EXIT } from "../exit-codes.js";
import type { Snapshot } from "../query-client.js";
import { columnsOf } from "./match-query.js";
import type { SearchRequest } from "./search-request.js";

/** Consecutive records of one file, at least one of which is a match. */
export type Hunk = readonly LogRecord[];

/** The first guess at a record's size. */
const RECORD_BYTES = 512;
const GROWTH = 8;

/** Returns the hunks in the order of their first matches. Hunks that overlap or touch are merged. */
export async function withContext(
  snapshot: Snapshot,
  request: SearchRequest,
  matches: readonly Match[],
): Promise<readonly Hunk[]> {
  const contexts = await readContexts(snapshot, request, matches);
  const hunks = [...groupBy(matches, fileKeyOf).values()].flatMap((ofFile) => {
    const offsets = new Set(ofFile.map(({ offset }) => offset));
    const found: { readonly first: Match; readonly records: LogRecord[] }[] = [];
    /** The offset of the record after the last hunk. */
    let nextOffset = -1;
    for (const match of ofFile.sort((left, right) => left.offset - right.offset)) {
      const { records = [], next = Number.POSITIVE_INFINITY } = contexts.get(match) ?? {};
      if ((records[0]?.offset ?? 0) > nextOffset) found.push({ first: match, records: [] });
      for (const record of records.slice(indexAt(records, nextOffset))) {
        found.at(-1)?.records.push({ ...record, match: offsets.has(record.offset) });
      }
      nextOffset = next;
    }
    return found;
  });
  return hunks.sort((left, right) => compareRecords(left.first, right.first)).map(({ records }) => records);
}

interface Context {
  readonly records: Hunk;
  /** The offset of the following record, unless the file ends. */
  readonly next: number | undefined;
}

/** Reads a window around each match, and a larger one wherever that had too few records. */
async function readContexts(
  snapshot: Snapshot,
  request: SearchRequest,
  matches: readonly Match[],
): Promise<ReadonlyMap<Match, Context>> {
  const { before = 0, after = 0 } = request;
  const contexts = new Map<Match, Context>();
  const lastOffsets = new Map<string, number>();
  for (let [pending, bytes] = [matches, RECORD_BYTES]; pending.length > 0; bytes *= GROWTH) {
    const windowOf = ({ node, file, offset, record }: Match): FileRange => {
      return { node, file, start: offset - before * bytes, end: offset + record.raw.length + (after + 1) * bytes };
    };
    const byFile = await readRanges(snapshot, pending.map(windowOf), columnsOf(request, snapshot));
    const possibleEnds = pending.flatMap((match) => {
      const records = byFile.get(fileKeyOf(match)) ?? [];
      const { end } = windowOf(match);
      const last = records[indexAt(records, end) - 1];
      const lacksRecords = indexAt(records, end) - 1 - indexAt(records, match.offset) <= after;
      return lacksRecords && last && !lastOffsets.has(fileKeyOf(last)) && mayBeLast(last, end) ? last : [];
    });
    for (const [file, offset] of await readLastOffsets(snapshot, possibleEnds)) lastOffsets.set(file, offset);
    const lost = possibleEnds.find((record) => !lastOffsets.has(fileKeyOf(record)));
    if (lost !== undefined) throw changed(snapshot.nameOfFile(lost.file));
    pending = pending.filter((match) => {
      const records = byFile.get(fileKeyOf(match)) ?? [];
      const { start, end } = windowOf(match);
      const [first, index, last] = [indexAt(records, start), indexAt(records, match.offset), indexAt(records, end) - 1];
      if (records[index]?.raw !== match.record.raw) throw changed(snapshot.nameOfFile(match.file));
      const hasBefore = index - first >= before || start <= 0;
      const isAtEnd = (records[last]?.offset ?? 0) >= (lastOffsets.get(fileKeyOf(match)) ?? Number.POSITIVE_INFINITY);
      if (!hasBefore || (last - index <= after && !isAtEnd)) return true;
      const stop = Math.min(index + after, last) + 1;
      const next = stop > last ? undefined : records[stop]?.offset;
      contexts.set(match, { records: records.slice(Math.max(first, index - before), stop), next });
      return false;
    });
  }
  return contexts;
}

/** Whether a following record would usually have started before `end`. That is no proof, because `raw` omits color codes. */
const mayBeLast = ({ offset, raw }: LogRecord, end: number): boolean => end - offset > Buffer.byteLength(raw) + 2;

const changed = (file: string): CommandError =>
  new CommandError(EXIT.input, `"${file}" changed or became unavailable while its context was read; search again`);
