/** Finds the records of a kept stream that match a search, and the bytes that they take. */

import { formatByName, recordsOf, splitLines } from "../../engine/front/formats.js";
import type { LogRecord, Search } from "../../engine/front/search.js";
import type { Extent } from "../../job/extent.js";
import { segmentsOf } from "../../job/format-segments.js";
import type { ByteRange } from "../../job/tree.js";
import { CARRIAGE_RETURN, NEWLINE, withNewlines } from "../../sources/follow/line-ends.js";
import { type Chunk, ChunkScanner } from "../../tail/chunk-scanner.js";
import { completeBytes } from "../../tail/complete-records.js";
import type { StreamFormat } from "../segments/segment-format.js";
import { type KeptStream, readStored, verifiedText } from "../segments/segment-set.js";

export interface FoundRecord {
  readonly record: LogRecord;
  /** Its lines with their line ends, as offsets in the stream. Lines of other records may be between them. */
  readonly ranges: readonly ByteRange[];
}

export interface RecordQuery {
  readonly search: Search;
  /** A record without a timestamp is in no time range. */
  readonly extent: Extent | undefined;
  readonly origin: Pick<Chunk, "file" | "node" | "zone">;
}

/** The offsets of the records in other encodings do not refer to the kept bytes. */
export const isSearchable = ({ encoding }: StreamFormat): boolean => encoding === undefined || encoding === "cr";

/** Throws a QueryError if the search does not fit the format, and an InputError if a segment is damaged. */
export async function* findRecords(
  kept: Readonly<KeptStream>,
  format: StreamFormat,
  { search, extent, origin }: RecordQuery,
): AsyncGenerator<FoundRecord> {
  const scanner = new ChunkScanner(search, undefined);
  scanner.useFormat(segmentsOf(format.format)[0]?.format ?? format.format);
  let rest: Buffer = Buffer.alloc(0);
  // A merge replaces frames, so each one is looked up again.
  for (let position = 0, frame = kept.frames[0]; frame !== undefined; ) {
    const stored = verifiedText(frame, await readStored(frame)).subarray(Math.max(0, position - frame.offset));
    const text = Buffer.concat([rest, withNewlines(stored, format.encoding === "cr" ? CARRIAGE_RETURN : NEWLINE)]);
    const end: number = frame.offset + frame.bytes;
    position = end;
    frame = kept.frames.find(({ offset, bytes }) => offset + bytes > end);
    const isContinued = frame !== undefined && frame.offset <= end;
    // A line that is longer than a frame is searched as a whole.
    const count = !isContinued ? text.length : text.includes(NEWLINE) ? completeBytes(text, scanner.format, "more") : 0;
    const chunk = { ...origin, bytes: text.subarray(0, count), offset: end - text.length, scope: { hasNodes: true } };
    rest = text.subarray(count);
    if (count > 0)
      yield* withRanges(
        scanner.match(chunk).filter(({ time }) => isWithin(time, extent)),
        chunk,
        scanner.format,
      );
  }
}

function isWithin(micros: bigint | null, extent: Extent | undefined): boolean {
  if (extent === undefined || micros === null) return extent === undefined;
  const ms = Number(micros) / 1000;
  return ms >= (extent.sinceMs ?? Number.NEGATIVE_INFINITY) && ms < (extent.untilMs ?? Number.POSITIVE_INFINITY);
}

function* withRanges(
  matches: readonly LogRecord[],
  { bytes, offset }: Chunk,
  formatName: string,
): Generator<FoundRecord> {
  if (matches.length === 0) return;
  const format = formatByName(formatName);
  const startOf = (view: Uint8Array): number => view.byteOffset - bytes.byteOffset;
  const lineEndAfter = (at: number): number => bytes.indexOf(NEWLINE, at) + 1 || bytes.length;
  const records = new Map(recordsOf(format, bytes).map((record) => [startOf(record.first), record]));
  for (const record of matches) {
    const start = record.offset - offset;
    // The first record starts after a byte order mark.
    const { text, lines = 1 } = records.get(start) ?? {};
    const parts =
      text !== undefined && format.joins !== undefined && lines > 1
        ? joinedLines(bytes, start, splitLines(text))
        : [{ start, end: lineEndAfter(start + (text?.length ?? 0)) }];
    yield { record, ranges: parts.map((part) => ({ start: offset + part.start, end: offset + part.end })) };
  }
}

/** Locates the lines of a container's record, which has skipped those of other streams. */
function joinedLines(bytes: Buffer, first: number, lines: readonly Uint8Array[]): readonly ByteRange[] {
  const ranges: ByteRange[] = [];
  for (let start = first, line = lines[0]; line !== undefined && start < bytes.length; line = lines[ranges.length]) {
    const end = bytes.indexOf(NEWLINE, start) + 1 || bytes.length;
    if (Buffer.compare(splitLines(bytes.subarray(start, end))[0] ?? new Uint8Array(), line) === 0)
      ranges.push({ start, end });
    start = end;
  }
  return ranges;
}
