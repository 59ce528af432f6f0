/** Masks the passwords in SQL, where no sign separates them from their keyword or column. */

import { CLOSE_PAREN, COMMA, DOLLAR, isLetter, isWordByte, OPEN_PAREN, QUOTE, SPACE, STAR } from "../ascii";
import { byteAt, hasWord, isQuote } from "./characters";
import { depthAt, endsLine, fill } from "./decoded-text";
import { classOfKey, NAMED, STRONG, WEAK } from "./key-names";
import { enclosingStrings } from "./line-counts";
import { MaskSettings } from "./settings";
import { closesString, quotedEnd } from "./value-ends";

const MAX_TAG_BYTES: usize = 32;
const MAX_CLAUSE_BYTES: usize = 128;
const MAX_COLUMN_LIST_BYTES: usize = 2048;
const MAX_COLUMNS: u32 = 64;

function spacesEnd(at: usize): usize {
  while (byteAt(at) <= SPACE && !endsLine(at)) at++;
  return at;
}

function endsStatement(at: usize, strings: u32): bool {
  return endsLine(at) || (byteAt(at) == QUOTE && depthAt(at) < strings);
}

/** Masks PostgreSQL's `$$text$$` or `$tag$text$tag$`. */
function maskDollarQuoted(start: usize): void {
  let body = start + 1;
  while (isLetter(byteAt(body)) && body - start < MAX_TAG_BYTES) body++;
  if (byteAt(body++) != DOLLAR) return;
  const strings = enclosingStrings(start);
  let end = body;
  while (!endsStatement(end, strings) && memory.compare(end, start, body - start) != 0) end++;
  fill(body, end, STAR);
}

/** Masks the literal in `PASSWORD E'x'`, `PASSWORD $$x$$`, `PASSWORD "x"` or `PASSWORD('x')`. `end` is the end of the keyword. */
export function maskPasswordLiteral(end: usize): void {
  const isCall = byteAt(end) == OPEN_PAREN;
  let at = isCall ? end + 1 : spacesEnd(end);
  if (at == end) return;
  if (byteAt(at) == DOLLAR) return maskDollarQuoted(at);
  if (hasWord(at, "u&'")) at += 2;
  else if (hasWord(at, "e'") || hasWord(at, "n'")) at++;
  if (!isQuote(byteAt(at)) || closesString(at) || (byteAt(at) == QUOTE && depthAt(at) < enclosingStrings(at))) return;
  const close = quotedEnd(at);
  if (byteAt(close) == byteAt(at)) fill(at + 1, close, STAR);
}

/** Whether a quote starts the password in `IDENTIFIED WITH plugin BY 'x'` or `SET PASSWORD FOR ann = 'x'`. */
export function followsPasswordClause(quote: usize): bool {
  const isAssigned = hasWord(quote - 3, " = ");
  if (!isAssigned && !hasWord(quote - 4, " by ") && !hasWord(quote - 4, " as ")) return false;
  for (let at = quote; quote - at < MAX_CLAUSE_BYTES && !endsLine(at) && byteAt(at) != COMMA; at--) {
    if (isAssigned ? hasWord(at, "set password for ") : hasWord(at, "identified with ")) return true;
  }
  return false;
}

/** Returns a bit for each secret column in the list that ends at `close`. */
function secretColumns(settings: MaskSettings, close: usize): u64 {
  let columns: u64 = 0;
  let count: u32 = 0;
  for (let at = close; close - at < MAX_COLUMN_LIST_BYTES && !endsLine(at) && count <= MAX_COLUMNS; at--) {
    const byte = byteAt(at);
    if (byte == OPEN_PAREN) return columns;
    if (byte != COMMA && at != close) continue;
    let end = at;
    while (at - end < 3 && !isWordByte(byteAt(end - 1))) end--;
    const kind = classOfKey(settings, end);
    columns = (columns << 1) | u64(kind == STRONG || kind == WEAK || kind == NAMED);
    count++;
  }
  return 0;
}

/** Masks the strings of secret columns in `(name, password) VALUES ('ann', 'x'), …`. `end` is the end of `VALUES`. */
export function maskInsertedValues(settings: MaskSettings, end: usize): void {
  const close = end - 7 - usize(byteAt(end - 7) <= SPACE);
  const columns: u64 = byteAt(close) == CLOSE_PAREN ? secretColumns(settings, close) : 0;
  if (columns == 0) return;
  const strings = enclosingStrings(end);
  let column: u64 = 1;
  let open = 0;
  for (let at = end; !endsStatement(at, strings); at++) {
    const byte = byteAt(at);
    if (open == 0 ? byte > SPACE && byte != OPEN_PAREN && byte != COMMA : hasWord(at, "values")) return;
    if (byte == OPEN_PAREN && open++ == 0) column = 1;
    else if (byte == CLOSE_PAREN) open--;
    else if (byte == COMMA && open == 1) column <<= 1;
    else if (isQuote(byte)) {
      const start = at + 1;
      at = quotedEnd(at);
      if ((columns & column) != 0) fill(start, at, STAR);
      if (byteAt(at) != byte || depthAt(at) != depthAt(start - 1)) return;
    }
  }
}
