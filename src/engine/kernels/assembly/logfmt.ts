/**
 * Parses logfmt: space-separated `key=value` pairs. A value may be enclosed in double quotes, with backslash escapes.
 */

import { MASKS } from "./bytes";
import { BARE, clearSlots, Entry, ESCAPED, findEntry, NONE, NULL_VALUE, RecordProgram, slotAt, TEXT } from "./records";
import { quotesAt } from "./tokenizer";
import { spanOf } from "./vector";

const FAILED: u32 = 0xffffffff;
// Loaded from memory, because V8 rebuilds a v128 constant on every loop iteration.
const MARKS = memory.data<u8>([0x20, 0x09, 0x22, 0x5c]);

/**
 * Log lines usually have the same keys in the same order, so the previous line's nth key is cached and tried first. One
 * comparison then replaces the searches for the key's end and for its entry. A cache entry is {v128 key with its `=`,
 * v128 mask, u32 length, u32 kinds, u32 spans}. The last two are output addresses, or 0 if the key is not needed.
 */
const SEEN_BYTES: usize = 48;
const ALL_SEEN_BYTES: usize = 3072;
const seenKeys = memory.data(3072, 16);

/** Parses each line into pairs. A line must start with a pair. Later words without `=` are keys with no value. */
export function takeLogfmt(lines: usize, rows: u32, program: RecordProgram): u32 {
  const space = v128.load_splat<u8>(MARKS);
  const tab = v128.load_splat<u8>(MARKS, 1);
  const quote = v128.load_splat<u8>(MARKS, 2);
  const backslash = v128.load_splat<u8>(MARKS, 3);
  // Keys beyond the cache size share the last entry.
  const lastSeen = seenKeys + ALL_SEEN_BYTES - SEEN_BYTES;
  memory.fill(seenKeys, 0, ALL_SEEN_BYTES);
  clearSlots(program, rows);
  let failed: u32 = 0;
  for (let row: usize = 0; row < usize(rows); row++) {
    const line = lines + (row << 3);
    const end = usize(load<u32>(line, 4));
    let at = usize(load<u32>(line));
    if (at == FAILED) continue;
    let seen = seenKeys;
    let hasPair = false;
    while (true) {
      while (at < end && isWhitespace(load<u8>(at))) at++;
      if (at >= end) break;
      const differ = v128.and(v128.xor(v128.load(at), v128.load(seen)), v128.load(seen, 16));
      if (v128.any_true(differ) || load<u32>(seen, 32) - 1 >= u32(end - at)) cacheKey(program, seen, at, end);
      let start = at + load<u32>(seen, 32);
      const hasValue = load<u8>(start - 1) == 0x3d;
      hasPair = start > at && (hasPair || hasValue);
      if (!hasPair) break;
      at = start;
      let kind = NULL_VALUE;
      let valueEnd = at;
      if (hasValue && at < end) {
        if (load<u8>(at) == 0x22) {
          kind = TEXT;
          start++;
          at++;
          while (at < end) {
            const hits = quotesAt(at, quote, backslash);
            at += hits == 0 ? 64 : usize(ctz(hits));
            if (hits == 0) continue;
            if (load<u8>(at) == 0x22) break;
            kind = ESCAPED;
            at += 2;
          }
          valueEnd = at + 1;
          hasPair = valueEnd == end || (valueEnd < end && isWhitespace(load<u8>(valueEnd)));
          if (!hasPair) break;
        } else {
          let hits = whitespaceAt(at, space, tab);
          while (hits == 0 && at < end) {
            at += 16;
            hits = whitespaceAt(at, space, tab);
          }
          at = min(at + usize(ctz(hits)), end);
          valueEnd = at;
          if (at > start) kind = BARE;
        }
      }
      const kinds = usize(load<u32>(seen, 36));
      if (kinds != 0) {
        store<u8>(kinds + row, u8(kind));
        store<u64>(usize(load<u32>(seen, 40)) + (row << 3), spanOf(start, u32(at - start)));
      }
      at = valueEnd;
      if (seen != lastSeen) seen += SEEN_BYTES;
    }
    store<u32>(line, hasPair ? u32(end) : FAILED);
    failed += u32(!hasPair);
  }
  return failed;
}

/** Scans the key at `key`, and caches it with its outputs. The cached length is 0 if it is not a valid key. */
function cacheKey(program: RecordProgram, seen: usize, key: usize, end: usize): void {
  let at = key;
  while (at < end && load<u8>(at) != 0x3d && load<u8>(at) != 0x22 && !isWhitespace(load<u8>(at))) at++;
  const hasValue = at < end && load<u8>(at) == 0x3d;
  const isKey = at > key && (at == end || load<u8>(at) != 0x22);
  const length = isKey ? u32(at - key) + u32(hasValue) : 0;
  const entry = changetype<Entry>(findEntry(program, 0, key, u32(at - key)));
  const slot = changetype<usize>(entry) == 0 ? NONE : entry.slot;
  // If one comparison cannot verify the key, store spaces so that it never matches: no key starts with a space.
  const isShort = hasValue && length <= 16;
  v128.store(seen, isShort ? v128.load(key) : i8x16.splat(0x20));
  v128.store(seen, v128.load(MASKS + 16 - usize(isShort ? length : 16)), 16);
  store<u32>(seen, length, 32);
  store<u32>(seen, slot == NONE ? 0 : u32(slotAt(program, slot).kinds), 36);
  store<u32>(seen, slot == NONE ? 0 : u32(slotAt(program, slot).spans.values), 40);
}

/** Returns a bitmask of the spaces and tabs in the next 16 bytes. */
@inline
function whitespaceAt(at: usize, space: v128, tab: v128): u32 {
  const bytes = v128.load(at);
  return u32(i8x16.bitmask(v128.or(i8x16.eq(bytes, space), i8x16.eq(bytes, tab))));
}

@inline
function isWhitespace(byte: u8): bool {
  return byte == 0x20 || byte == 0x09;
}
