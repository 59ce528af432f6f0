/**
 * Removes the color codes of the few records that have some, in a log whose sample has none. It works in place, and fills the
 * bytes that become free with spaces. As in `cleanupOf`, the codes that a JSON record escapes are part of its values.
 */

import { BACKSLASH, ESCAPE } from "./ascii";
import { endOfCode, withoutEmptyLines } from "./clean-text";
import { innerStartOf } from "./crashes/row-crashes";
import { find } from "./traces/text";
import { spanAddress, spanLength, spanOf } from "./vector";

const OBJECT: u16 = 0x227b;
/** Loaded from memory, because V8 rebuilds a v128 constant on every loop iteration. */
const ESCAPES = memory.data<u8>([0x1b]);

/** Also reads up to 63 bytes after `end`. */
function mayHaveEscape(start: usize, end: usize): bool {
  const escape = v128.load_splat<u8>(ESCAPES);
  let hits = i8x16.splat(0);
  for (let at = start; at < end; at += 64) {
    const low = v128.or(i8x16.eq(v128.load(at), escape), i8x16.eq(v128.load(at, 16), escape));
    hits = v128.or(hits, v128.or(low, v128.or(i8x16.eq(v128.load(at, 32), escape), i8x16.eq(v128.load(at, 48), escape))));
  }
  return v128.any_true(hits);
}

/** Moves the text of [from, end) without its codes to `target`, which is not after `from`. Returns the address after it. */
function moveUncolored(from: usize, end: usize, target: usize): usize {
  let top = target;
  for (let at = from; at < end; ) {
    const byte = load<u8>(at);
    const next = byte == ESCAPE || byte == BACKSLASH ? endOfCode(at, end) : at;
    if (next > at) {
      at = next;
      continue;
    }
    store<u8>(top++, load<u8>(at++));
    // The second half of an escaped backslash does not start an escape.
    if (byte == BACKSLASH && at < end && load<u8>(at) == BACKSLASH) store<u8>(top++, load<u8>(at++));
  }
  return top;
}

/** `line` is the entry of a first line, and `recordEnd` is the address of the end of its record, or 0 for a single line. */
function uncolor(line: usize, recordEnd: usize): void {
  const start = usize(load<u32>(line));
  const lineEnd = usize(load<u32>(line, 4));
  const end = recordEnd == 0 ? lineEnd : max<usize>(lineEnd, load<u32>(recordEnd));
  const newLineEnd = moveUncolored(start, lineEnd, start);
  const newEnd = withoutEmptyLines(newLineEnd, moveUncolored(lineEnd, end, newLineEnd));
  memory.fill(newEnd, 0x20, end - newEnd);
  store<u32>(line, u32(newLineEnd), 4);
  if (recordEnd != 0) store<u32>(recordEnd, u32(newEnd));
}

/** `records` is 0 if each row is one line. With `areObjects`, most rows start with `{"`. */
export function uncolorRecords(lines: usize, records: usize, rows: u32, areObjects: bool): void {
  if (rows == 0) return;
  const last = usize(rows - 1) << 3;
  const first = usize(load<u32>(lines));
  const end = max<usize>(load<u32>(lines + last, 4), records == 0 ? 0 : load<u32>(records + last));
  // One pass over all rows is fastest, but would also read the text that a prefilter has skipped.
  if (!areObjects && end - first < usize(rows) * 1024 && !mayHaveEscape(first, end)) return;
  for (let offset: usize = 0; offset <= last; offset += 8) {
    const start = usize(load<u32>(lines + offset));
    if (load<u16>(start) == OBJECT) continue;
    const recordEnd = max<usize>(load<u32>(lines + offset, 4), records == 0 ? 0 : load<u32>(records + offset));
    if (find(start, recordEnd, "\x1b[") != 0) uncolor(lines + offset, records == 0 ? 0 : records + offset);
  }
}

/** The same for the output of `joinTexts`. */
export function uncolorWrappedRecords(lines: usize, records: usize, texts: usize, raws: usize, rows: u32): void {
  for (let offset: usize = 0; offset < usize(rows) << 3; offset += 8) {
    const line = usize(load<u32>(lines + offset));
    const isDocker = innerStartOf(line) == line + 8;
    const text = usize(load<u32>(texts + offset));
    const textEnd = usize(load<u32>(texts + offset, 4));
    if (text >= textEnd || load<u16>(text) == OBJECT) continue;
    const raw = spanAddress(load<u64>(raws + offset));
    const rawEnd = raw + spanLength(load<u64>(raws + offset));
    const isLine = load<u32>(records + offset, 4) == 1;
    if (isLine && isDocker ? find(text, textEnd, "\x1b[") == 0 : find(raw, rawEnd, isDocker ? "\\u001b[" : "\x1b[") == 0) continue;
    uncolor(lines + offset, 0);
    if (!isLine) uncolor(texts + offset, records + offset);
    const end = isLine ? usize(load<u32>(lines + offset, 4)) : moveUncolored(raw, rawEnd, raw);
    store<u64>(raws + offset, spanOf(raw, u32(end - raw)));
  }
}
