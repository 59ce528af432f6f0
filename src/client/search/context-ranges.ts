/** Reads the context of a few matches from the byte ranges around them. */

import { type FileRange, indexAt, readLastOffsets, readRanges } from "../../analysis/search/read-ranges.js";
import { fileKeyOf, type LogRecord, type RecordPosition } from "../../engine/front/search.js";
import { CommandError, EXIT } from "../exit-codes.js";
import { columnsOf, type MatchQuery } from "./match-query.js";

/** Where a match is. `length` is that of its `raw`. */
export interface MatchPlace extends Omit<RecordPosition, "time"> {
  readonly length: number;
}

/** The first guess at a record's size. */
const RECORD_BYTES = 512;
const GROWTH = 8;

/**
 * Returns the records around each match: `before` of them, the match, and one more than `after`, as far as the file has them.
 * Reads a window around each match, and a larger one wherever that had too few records.
 */
export async function readContexts(
  { snapshot, request }: MatchQuery,
  matches: readonly MatchPlace[],
): Promise<ReadonlyMap<MatchPlace, readonly LogRecord[]>> {
  const { before = 0, after = 0 } = request;
  const contexts = new Map<MatchPlace, readonly LogRecord[]>();
  const lastOffsets = new Map<string, number>();
  for (let [pending, bytes] = [matches, RECORD_BYTES]; pending.length > 0; bytes *= GROWTH) {
    const windowOf = ({ node, file, offset, length }: MatchPlace): FileRange => {
      return { node, file, start: offset - before * bytes, end: offset + length + (after + 1) * bytes };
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
      const isSame = records[index]?.offset === match.offset && records[index].raw.length === match.length;
      if (!isSame) throw changed(snapshot.nameOfFile(match.file));
      const hasBefore = index - first >= before || start <= 0;
      const isAtEnd = (records[last]?.offset ?? 0) >= (lastOffsets.get(fileKeyOf(match)) ?? Number.POSITIVE_INFINITY);
      if (!hasBefore || (last - index <= after && !isAtEnd)) return true;
      contexts.set(match, records.slice(Math.max(first, index - before), Math.min(index + after + 1, last) + 1));
      return false;
    });
  }
  return contexts;
}

/** Whether a following record would usually have started before `end`. That is no proof, because `raw` omits color codes. */
const mayBeLast = ({ offset, raw }: LogRecord, end: number): boolean => end - offset > Buffer.byteLength(raw) + 2;

export const changed = (file: string): CommandError =>
  new CommandError(EXIT.input, `"${file}" changed or became unavailable while its context was read; search again`);
