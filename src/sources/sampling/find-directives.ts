/**
 * Finds lines that may change a file's format, such as `#Fields: …`, in one pass and without splitting the other lines.
 */

import type { ByteReader } from "../../engine/front/bytes.js";
import { type DirectiveLine, directiveOf, formatFrom } from "../../engine/front/formats.js";
import type { InputFile } from "../model/source.js";
import { isOneShot, withReader } from "../reading/open-reader.js";

const BLOCK_BYTES = 1024 * 1024;
/** A longer directive is truncated. */
const MAX_LINE_BYTES = 64 * 1024;
const NEWLINE = 0x0a;

/** Returns the current `format` of a file with the changes that directives make anywhere in it. Throws an InputError. */
export function formatThroughout(input: InputFile, format: string): string {
  const directive = directiveOf(format);
  if (directive === undefined || input.isFullySampled || isOneShot(input)) return format;
  return withReader(input, (read) => formatFrom(format, findDirectives({ read }, directive)));
}

/** Returns the lines that start with `prefix`. `from` must be the start of a line. Throws what the reader throws. */
export function findDirectives(reader: Pick<ByteReader, "read">, prefix: string, from = 0): readonly DirectiveLine[] {
  const found: DirectiveLine[] = [];
  const buffer = Buffer.alloc(BLOCK_BYTES + MAX_LINE_BYTES + prefix.length);
  // Pretend that a newline precedes the text.
  buffer[0] = NEWLINE;
  let origin = from - 1;
  let filled = 1;
  while (true) {
    const count = reader.read(buffer.subarray(filled, filled + BLOCK_BYTES), origin + filled);
    filled += count;
    const text = buffer.subarray(0, filled);
    let kept = Math.max(0, filled - prefix.length);
    for (let at = text.indexOf(prefix); at >= 0; at = text.indexOf(prefix, at + 1)) {
      if (text[at - 1] !== NEWLINE) continue;
      const newline = text.indexOf(NEWLINE, at);
      if (newline < 0 && count > 0 && filled - at < MAX_LINE_BYTES) {
        kept = at - 1;
        break;
      }
      const line = text.toString("latin1", at, newline < 0 ? filled : newline);
      found.push({ start: origin + at, text: line.replace(/\r$/, "") });
    }
    if (count === 0) return found;
    text.copy(buffer, 0, kept);
    origin += kept;
    filled -= kept;
  }
}
