/** Finds the times of a log's first and last line, for listings. It reads only the two ends of the file. */

import { definedOnly } from "../../base/defined-only.js";
import { formatAt, formatByName } from "../../engine/front/formats.js";
import { formatWithin } from "../../job/format-segments.js";
import type { FileDescription } from "../../ports/source-catalog.js";
import { readRange } from "../files/read-at.js";
import { hasTime } from "../model/format-fields.js";
import { timeOfLine } from "../model/line-time.js";
import type { InputFile } from "../model/source.js";
import { withReader } from "../reading/open-reader.js";

/** Enough to get past a long stack trace. */
const END_BYTES = 32 * 1024;
const NEWLINE = 0x0a;

type TimeSpan = Pick<FileDescription, "firstMs" | "lastMs">;

function* linesOf(text: Uint8Array): Generator<Uint8Array> {
  for (let start = 0; start < text.length; ) {
    const newline = text.indexOf(NEWLINE, start);
    const end = newline < 0 ? text.length : newline;
    yield text.subarray(start, end);
    start = end + 1;
  }
}

/** Returns the first timestamp in `lines`, which are near `offset` in their file. */
function timeIn(lines: Iterable<Uint8Array>, format: string, offset: number): number | undefined {
  const within = formatAt(formatWithin(format, { start: offset, end: offset + 1 }), offset);
  if (!hasTime(within)) return undefined;
  const parser = formatByName(within);
  for (const line of lines) {
    const timeMs = timeOfLine(parser, line);
    if (timeMs !== undefined) return timeMs;
  }
  return undefined;
}

/** `head` is the start of the file's text. */
export const firstTimeOf = (format: string, head: Uint8Array): Pick<TimeSpan, "firstMs"> =>
  definedOnly({ firstMs: timeIn(linesOf(head.subarray(0, END_BYTES)), format, 0) });

/** Of an encoded file, only the first time is known. Throws an InputError if the file cannot be read. */
export function timeSpanOf(
  file: Pick<InputFile, "path" | "locator" | "size" | "format" | "encoding" | "firstMs">,
): TimeSpan {
  const { size = 0, format, firstMs } = file;
  if (size === 0 || file.encoding !== undefined || file.locator.object !== undefined) return definedOnly({ firstMs });
  return withReader(file, (read) => {
    const start = Math.max(0, size - END_BYTES);
    const tail = readRange(read, start, size - start);
    // Except at the start of the file, the first line is incomplete.
    const lastLines = [...linesOf(tail)].slice(start === 0 ? 0 : 1).reverse();
    return {
      ...firstTimeOf(format, start === 0 ? tail : readRange(read, 0, END_BYTES)),
      ...definedOnly({ lastMs: timeIn(lastLines, format, size - 1) ?? timeIn(lastLines, format, start) }),
    };
  });
}

/**
 * Returns the last timestamp of a file. The time of its last write stands in only if it has no timestamps, or is encoded.
 * Undefined for an empty file, and if its end has no timestamp.
 */
export function lastTimeOf(
  file: Pick<FileDescription, "size" | "hasEmptyText" | "mtimeMs" | "firstMs" | "lastMs" | "encoding">,
): number | undefined {
  if (file.size === 0 || file.hasEmptyText) return undefined;
  const usesWrite = file.firstMs === undefined || file.encoding !== undefined;
  return file.lastMs ?? ((usesWrite && Math.floor(file.mtimeMs)) || undefined);
}
