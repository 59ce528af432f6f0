/** Finds where the complete records of a growing log end. */

import { formatByName, recordsOf, wrapperReader } from "../engine/front/formats.js";
import { MAX_LINE_BYTES } from "../sources/follow/line-ends.js";

/** A longer record is delivered in pieces. It could not be sent in one gRPC message. */
const MAX_RECORD_BYTES = MAX_LINE_BYTES;
/** The last record of a multiline format is complete once nothing has been appended for this long. */
export const CONTINUATION_MS = 150;
/** How long the rest of a line that a container runtime split is awaited. */
export const PARTIAL_LINE_MS = 10_000;

const NEWLINE = 0x0a;

/**
 * What may follow some bytes: `more` is expected or already there, the writer is `idle`, or the log has `ended`.
 */
export type Outlook = "more" | "idle" | "ended";

/** Returns how many of `bytes`, which start with a record, belong to complete records. */
export function completeBytes(bytes: Buffer, format: string, outlook: Outlook): number {
  if (outlook === "ended") return bytes.length;
  const lineBytes = bytes.lastIndexOf(NEWLINE) + 1;
  const recordBytes = outlook === "idle" ? lineBytes : startOfOpenRecord(bytes.subarray(0, lineBytes), format);
  return recordBytes > 0 || bytes.length < MAX_RECORD_BYTES ? recordBytes : lineBytes || bytes.length;
}

/** Returns the offset of the record that further lines could continue, or the length if the format has no such records. */
function startOfOpenRecord(lines: Buffer, name: string): number {
  const format = formatByName(name);
  const isMultiline =
    format.startShapes !== undefined || format.joins !== undefined || format.required[0]?.kind === "csv";
  const last = isMultiline ? recordsOf(format, lines).at(-1) : undefined;
  return last === undefined ? lines.length : last.first.byteOffset - (last.nuls ?? 0) - lines.byteOffset;
}

/** Whether the last complete line is one that a container runtime marked as partial. */
export function endsInPartialLine(bytes: Buffer, format: string): boolean {
  const { joins } = formatByName(format);
  const end = bytes.lastIndexOf(NEWLINE);
  if (joins?.part === undefined || end <= 0) return false;
  return wrapperReader(joins)(bytes.subarray(bytes.lastIndexOf(NEWLINE, end - 1) + 1, end))?.isPart === true;
}
