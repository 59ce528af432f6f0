/** Finds the lines of a text that may change its format, such as `#Fields: …`. One pass; what is between is not split. */

import type { ByteReader } from "../engine/byte-reader.js";
import type { DirectiveLine } from "../engine/formats/changing-format.js";

const BLOCK_BYTES = 1024 * 1024;
/** A longer directive is cut. */
const MAX_LINE_BYTES = 64 * 1024;
const NEWLINE = 0x0a;

/** Lines from offset `from` on that begin with `prefix`, where a line begins. Throws what the reader throws. */
export function findDirectives(reader: Pick<ByteReader, "read">, prefix: string, from = 0): readonly DirectiveLine[] {
  const found: DirectiveLine[] = [];
  const room = Buffer.alloc(BLOCK_BYTES + MAX_LINE_BYTES + prefix.length);
  // As if the text had a newline before it.
  room[0] = NEWLINE;
  let origin = from - 1;
  let filled = 1;
  while (true) {
    const count = reader.read(room.subarray(filled, filled + BLOCK_BYTES), origin + filled);
    filled += count;
    const text = room.subarray(0, filled);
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
    text.copy(room, 0, kept);
    origin += kept;
    filled -= kept;
  }
}
