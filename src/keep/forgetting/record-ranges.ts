/** Finds the bytes that the records at some offsets of a kept stream take. */

import { adaptiveFormat, recordsOf, splitLines } from "../../engine/front/formats.js";
import { segmentsOf } from "../../job/format-segments.js";
import type { ByteRange } from "../../job/tree.js";
import { CARRIAGE_RETURN, type LineEnd, NEWLINE, withNewlines } from "../../sources/follow/line-ends.js";
import { outlineOf } from "../sameness/forgotten-text.js";
import type { Outline, StreamFormat } from "../segments/segment-format.js";
import { type KeptStream, readStored, verifiedText } from "../segments/segment-set.js";

export interface FoundRecord {
  readonly text: Buffer;
  /** Its lines with their line ends, as offsets in the stream. Lines of other records may be between them. */
  readonly ranges: readonly ByteRange[];
}

/** The last line of a record starts at most this far after the record. */
const REACH_BYTES = 1024 * 1024;

/** The offsets of the records in other encodings do not refer to the kept bytes. */
export const isSearchable = ({ encoding }: StreamFormat): boolean => encoding === undefined || encoding === "cr";

/** `offsets` must ascend. Those that are no longer kept are skipped. Throws an InputError if a segment is damaged. */
export async function* recordRanges(
  kept: Readonly<KeptStream>,
  { format: name, encoding }: StreamFormat,
  offsets: readonly number[],
): AsyncGenerator<FoundRecord> {
  const format = adaptiveFormat(segmentsOf(name)[0]?.format ?? name);
  for (let next = 0, base = offsets[0]; base !== undefined; base = offsets[next]) {
    const bytes = await linesFrom(kept, base, encoding === "cr" ? CARRIAGE_RETURN : NEWLINE);
    const records = new Map(
      recordsOf(format, bytes).map((one) => [one.first.byteOffset - (one.nuls ?? 0) - bytes.byteOffset, one]),
    );
    if (bytes.length === 0) next += 1;
    for (const origin = base; (offsets[next] ?? Infinity) < origin + Math.min(REACH_BYTES, bytes.length); next += 1) {
      const start = (offsets[next] ?? 0) - origin;
      const { text, lines = 1, nuls = 0 } = records.get(start) ?? {};
      const end = start + nuls + (text?.length ?? 0);
      // Other XML records may share its line.
      const sharesLine =
        format.elements !== undefined && end < bytes.length && !"\r\n".includes(bytes.toString("latin1", end, end + 1));
      const isPartialLine = end > start && (bytes[end] === 0 || sharesLine);
      const parts =
        text !== undefined && format.joins !== undefined && lines > 1
          ? joinedLines(bytes, start, splitLines(text))
          : [{ start, end: isPartialLine ? end : bytes.indexOf(NEWLINE, end) + 1 || bytes.length }];
      yield {
        text: bytes.subarray(start, parts[0]?.end),
        ranges: parts.map((part) => ({ start: origin + part.start, end: origin + part.end })),
      };
    }
  }
}

/** Throws an InputError if a segment is damaged. */
export async function outlineAt(
  kept: Readonly<KeptStream>,
  { format, encoding }: StreamFormat,
  { start, end }: ByteRange,
): Promise<Outline> {
  const bytes = await linesFrom(kept, start, encoding === "cr" ? CARRIAGE_RETURN : NEWLINE);
  return outlineOf(bytes.subarray(0, end - start), start, format);
}

/** Returns enough consecutive text for the records that start within {@link REACH_BYTES} of `start`. */
async function linesFrom(kept: Readonly<KeptStream>, start: number, lineEnd: LineEnd): Promise<Buffer> {
  const parts: Buffer[] = [];
  for (let at = start; at < start + 2 * REACH_BYTES || parts.at(-1)?.at(-1) !== NEWLINE; ) {
    // A merge replaces frames, so each one is looked up again.
    const frame = kept.frames.find(({ offset, bytes }) => offset <= at && offset + bytes > at);
    if (frame === undefined) break;
    parts.push(withNewlines(verifiedText(frame, await readStored(frame)).subarray(at - frame.offset), lineEnd));
    at = frame.offset + frame.bytes;
  }
  return Buffer.concat(parts);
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
