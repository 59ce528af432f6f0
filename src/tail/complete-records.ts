/** Finds where the complete records of a growing log end. */

import {
  adaptiveFormat,
  formatByName,
  isContinuation,
  recordsOf,
  startOfOpenCrash,
  wrapperReader,
} from "../engine/front/formats.js";
import { MAX_LINE_BYTES } from "../sources/follow/line-ends.js";
import { SAMPLE_BYTES } from "../sources/reading/sample.js";

/** A longer record is delivered in pieces. It could not be sent in one gRPC message. */
const MAX_RECORD_BYTES = MAX_LINE_BYTES;
/** The last record of a multiline format is complete once nothing has been appended for this long. */
export const CONTINUATION_MS = 150;
/** How long the rest of a line that a container runtime split is awaited. */
const PARTIAL_LINE_MS = 10_000;

/** How far before the end of some lines the start of their last record is searched, in turn. */
const RECORD_SEARCH_BYTES = [1024, 8 * 1024];
/** More than a CSV record with line breaks can have. */
const QUOTED_SEARCH_BYTES = 65 * 1024;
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
  if (!isMultiline) return lines.length;
  // Parsing all lines would cost more than compressing them. As in a scan, the number of columns shows where a CSV record starts.
  const isQuoted = format.required[0]?.kind === "csv" && lines.includes('"');
  let near: ReturnType<typeof recordsOf> = [];
  const hasStart = (): boolean => near.length > 2 && !near.slice(-1).some((last) => isContinuation(format, last));
  for (const distance of isQuoted ? [QUOTED_SEARCH_BYTES] : RECORD_SEARCH_BYTES) {
    const from = lines.length - distance;
    if (from > 0 && !hasStart()) near = recordsOf(format, lines.subarray(lines.lastIndexOf(NEWLINE, from) + 1));
  }
  const last = (hasStart() ? near : recordsOf(format, lines)).at(-1);
  return last === undefined ? lines.length : last.first.byteOffset - (last.nuls ?? 0) - lines.byteOffset;
}

/** Like {@link completeBytes}, for text that is searched in chunks. Those must not divide a crash either. */
export function searchableBytes(bytes: Buffer, format: string, outlook: Outlook): number {
  return beforeOpenCrash(bytes, completeBytes(bytes, format, outlook), format, outlook);
}

/** Returns `count`, or the start of a crash before it that may continue. */
function beforeOpenCrash(bytes: Buffer, count: number, format: string, outlook: Outlook): number {
  if (outlook !== "more" || count === 0) return count;
  const lines = bytes.subarray(0, bytes.lastIndexOf(NEWLINE) + 1);
  const start = startOfOpenCrash(adaptiveFormat(format), lines);
  return start < lines.length && (start > 0 || bytes.length < MAX_RECORD_BYTES) ? Math.min(start, count) : count;
}

const mayHavePartTag = (bytes: Buffer): boolean => bytes.includes("out P") || bytes.includes("err P");

/** Whether the format joins only the lines that a container runtime has tagged as parts, and there are none. */
function hasOnlyWholeLines(lines: Buffer, format: string): boolean {
  const { joins, startShapes } = formatByName(format);
  const joinsOnlyParts =
    joins?.part?.kind === "tag" && (joins.startShapes ?? joins.entries ?? startShapes) === undefined;
  return joinsOnlyParts && !mayHavePartTag(lines);
}

/** How many of the last lines are examined for one that awaits its rest. */
const SPLIT_SEARCH_LINES = 64;

/** Returns where a line starts that a container runtime has split and not finished, on any output stream, or else the length. */
function startOfSplitLine(bytes: Buffer, format: string): number {
  const { joins } = formatByName(format);
  if (joins?.part === undefined) return bytes.length;
  if (joins.part.kind === "tag" && !mayHavePartTag(bytes)) return bytes.length;
  const unwrap = wrapperReader(joins);
  const finished = new Set<string>();
  let found = bytes.length;
  for (let end = bytes.lastIndexOf(NEWLINE), count = 0; end > 0 && count < SPLIT_SEARCH_LINES; count += 1) {
    const start = bytes.lastIndexOf(NEWLINE, end - 1) + 1;
    const line = unwrap(bytes.subarray(start, end));
    if (line?.isPart === false) finished.add(line.stream);
    else if (line !== undefined && !finished.has(line.stream)) found = start;
    end = start - 1;
  }
  return found === bytes.length ? found : startOfSplitLine(bytes.subarray(0, found), format);
}

/** The bytes of a file after its position. */
export interface UnreadText {
  readonly bytes: Buffer;
  readonly offset: number;
  /** The size of the file's text. */
  readonly size: number;
  readonly format: string;
  readonly outlook: Outlook;
}

/** Finds the end of a followed file's final records. A hole, as on NFS, or a split line is awaited for {@link PARTIAL_LINE_MS}. */
export class FinalRecords {
  #waiting: { readonly sinceMs: number; readonly size: number } | undefined;

  /** Like {@link countIn}, for text that is searched in chunks. */
  countSearchable(unread: UnreadText, nowMs: number): number {
    return beforeOpenCrash(unread.bytes, this.countIn(unread, nowMs), unread.format, unread.outlook);
  }

  /** Returns how many of the bytes are final. `nowMs` is monotonic. */
  countIn({ bytes, offset, size, format, outlook }: UnreadText, nowMs: number): number {
    if (outlook === "ended") return bytes.length;
    if (offset >= (this.#waiting?.size ?? 0)) this.#waiting = undefined;
    const awaitedBytes =
      this.#waiting !== undefined && nowMs - this.#waiting.sinceMs >= PARTIAL_LINE_MS ? this.#waiting.size - offset : 0;
    // Only recent writes can be outstanding.
    const from = Math.max(0, awaitedBytes, size - MAX_RECORD_BYTES / 2 - offset);
    const hole = bytes.indexOf(0, from);
    const filled = hole < 0 ? bytes : bytes.subarray(0, hole);
    // The next lines of a short log may still show that its records have several lines.
    const needsNoWait = size >= SAMPLE_BYTES && hasOnlyWholeLines(filled, format);
    const count = completeBytes(filled, format, needsNoWait ? "idle" : outlook);
    const end = Math.min(count, startOfSplitLine(filled.subarray(0, count), format));
    if (hole >= 0 || end < count) this.#waiting ??= { sinceMs: nowMs, size };
    return end < awaitedBytes || (end === 0 && from > 0) ? count : end;
  }
}
