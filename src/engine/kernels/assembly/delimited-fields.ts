/** Consumes several delimited fields at once, following the contract in tokenizer.ts. */

import { bitsOf } from "./bytes";
import { FAILED, setNoToken, setToken, Vector } from "./vector";

const WINDOW_BYTES: u32 = 32;

/**
 * Consumes `count` (1 to 4) fields, each terminated by the byte `first`. If `second` is not 0, the last field is
 * terminated by `first` followed by `second`. `outs` lists the output columns, with 0 for fields to discard.
 *
 * One SIMD comparison finds all delimiters in the first 32 bytes. Lines with longer fields take the slow path.
 */
export function takeDelimited(lines: usize, rows: u32, first: u32, second: u32, count: u32, outs: usize): u32 {
  const delimiter = i8x16.splat(i8(first));
  const width: u32 = second == 0 ? 1 : 2;
  const isKept = (load<u32>(outs) | load<u32>(outs, 4) | load<u32>(outs, 8) | load<u32>(outs, 12)) != 0;
  const linesEnd = lines + (usize(rows) << 3);
  let failed: u32 = 0;
  for (let line = lines; line < linesEnd; line += 8) {
    const start = load<u32>(line);
    const end = load<u32>(line, 4);
    let isTaken = false;
    if (start < end) {
      const hits = bitsOf(start, delimiter);
      let last = hits;
      if (count > 1) last &= last - 1;
      if (count > 2) last &= last - 1;
      if (count > 3) last &= last - 1;
      const next = start + ctz(last) + width;
      if (last != 0 && next <= end && (second == 0 || load<u8>(next - 1) == u8(second))) {
        isTaken = true;
        store<u32>(line, next);
        if (isKept) storeFields(outs, u32(line - lines) >> 3, start, hits, count);
      }
    }
    if (!isTaken) failed += takeDelimitedSlow(line, first, second, count, outs, u32(line - lines) >> 3);
  }
  return failed;
}

@inline
export function storeFields(outs: usize, row: u32, start: u32, hits: u64, count: u32): void {
  let from = start;
  let ends = hits;
  for (let field: u32 = 0; field < count; field++) {
    const end = start + u32(ctz(ends));
    ends &= ends - 1;
    const out = usize(load<u32>(outs + (field << 2)));
    if (out != 0) setToken(changetype<Vector>(out), row, from, end);
    from = end + 1;
  }
}

/** Slow path of {@link takeDelimited} for one line: handles long fields and failures. */
export function takeDelimitedSlow(line: usize, first: u32, second: u32, count: u32, outs: usize, row: u32): u32 {
  const delimiter = i8x16.splat(i8(first));
  const cursor = load<u32>(line);
  const end = usize(load<u32>(line, 4));
  let start = usize(cursor);
  let field: u32 = 0;
  // A FAILED cursor is greater than any end address.
  while (field < count && start < end) {
    const follower = field + 1 == count ? second : 0;
    const at = findEnd(start, end, delimiter, follower);
    if (at == end) break;
    const out = usize(load<u32>(outs + (field << 2)));
    if (out != 0) setToken(changetype<Vector>(out), row, start, at);
    start = at + 1 + usize(follower != 0);
    field++;
  }
  if (field == count) {
    store<u32>(line, u32(start));
    return 0;
  }
  for (; field < count; field++) {
    const out = usize(load<u32>(outs + (field << 2)));
    if (out != 0) setNoToken(changetype<Vector>(out), row);
  }
  store<u32>(line, FAILED);
  return u32(cursor != FAILED);
}

/**
 * Returns the address of the first delimiter in [start, end), or `end`. If `follower` is not 0, that byte must come
 * next.
 */
export function findEnd(start: usize, end: usize, delimiter: v128, follower: u32): usize {
  for (let block = start; block < end; block += WINDOW_BYTES) {
    let hits = bitsOf(block, delimiter);
    while (hits != 0) {
      const at = block + ctz(hits);
      if (at >= end) return end;
      if (follower == 0 || (at + 1 < end && load<u8>(at, 1) == u8(follower))) return at;
      hits &= hits - 1;
    }
  }
  return end;
}
