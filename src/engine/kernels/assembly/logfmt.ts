/**
 * Parses logfmt: space-separated `key=value` pairs. A value may be enclosed in double quotes, with backslash escapes.
 */

import { bitsOf, bitsOfEither } from "./bytes";
import { endOfString, hasEscape } from "./json-values";
import { CachedKey, findKey, keysOf, ownerOf, resolveKey, setValue } from "./key-cache";
import { BARE, clearSlots, ESCAPED, NULL_VALUE, RecordProgram, TEXT } from "./records";

const FAILED: u32 = 0xffffffff;
const EQUALS: u8 = 0x3d;
const QUOTE: u8 = 0x22;
// Loaded from memory, because V8 rebuilds a v128 constant on every loop iteration.
const MARKS = memory.data<u8>([0x20, 0x09, 0x3d]);

/** Parses each line into pairs. A line must start with a pair. Later words without `=` are keys with no value. */
export function takeLogfmt(lines: usize, rows: u32, program: RecordProgram): u32 {
  const keys = keysOf(program);
  const owner = ownerOf(program, 0);
  clearSlots(program, rows);
  let failed: u32 = 0;
  for (let row: u32 = 0; row < rows; row++) {
    const line = lines + (usize(row) << 3);
    const end = usize(load<u32>(line, 4));
    let at = usize(load<u32>(line));
    if (at == FAILED) continue;
    let isRow = false;
    while (at < end) {
      const length = ctz(bitsOf(at, v128.load_splat<u8>(MARKS, 2))) + 1;
      let start = at + length;
      let key = findKey(keys, owner, at, length);
      if (key == 0 || start > end) {
        if (isWhitespace(load<u8>(at))) {
          at++;
          continue;
        }
        const keyEnd = endOfKey(at, end);
        const hasValue = keyEnd < end && load<u8>(keyEnd) == EQUALS;
        isRow = keyEnd > at && (hasValue || (isRow && (keyEnd == end || load<u8>(keyEnd) != QUOTE)));
        if (!isRow) break;
        key = resolveKey(program, 0, at, u32(keyEnd - at), hasValue);
        start = keyEnd + usize(hasValue);
      }
      isRow = true;
      if (load<u8>(start) == QUOTE && start < end) {
        const close = endOfString(start + 1, end);
        isRow = close + 1 == end || (close < end && isWhitespace(load<u8>(close, 1)));
        if (!isRow) break;
        setValue(changetype<CachedKey>(key), row, hasEscape ? ESCAPED : TEXT, start + 1, close);
        at = close + 2;
        continue;
      }
      // A key has no whitespace. Searching from its start lets this search overlap with the one above.
      let hits = whitespaceAt(at);
      while (hits == 0 && at < end) {
        at += 32;
        hits = whitespaceAt(at);
      }
      const valueEnd = min(at + usize(ctz(hits)), end);
      setValue(changetype<CachedKey>(key), row, valueEnd > start ? BARE : NULL_VALUE, start, valueEnd);
      at += usize(ctz(hits)) + 1;
    }
    store<u32>(line, isRow ? u32(end) : FAILED);
    failed += u32(!isRow);
  }
  return failed;
}

function endOfKey(key: usize, end: usize): usize {
  let at = key;
  while (at < end && load<u8>(at) != EQUALS && load<u8>(at) != QUOTE && !isWhitespace(load<u8>(at))) at++;
  return at;
}

/** Returns a bitmask of the spaces and tabs in the next 32 bytes. */
@inline
function whitespaceAt(at: usize): u32 {
  return bitsOfEither(at, v128.load_splat<u8>(MARKS), v128.load_splat<u8>(MARKS, 1));
}

@inline
function isWhitespace(byte: u8): bool {
  return byte == 0x20 || byte == 0x09;
}
