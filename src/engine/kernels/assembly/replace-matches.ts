/**
 * The kernel of `regexp_replace`. It restarts the DFA after each match, so the host only uses it for patterns that read
 * a bounded distance past a match.
 */

import { copyBytes } from "./bytes";
import { findMatch, TaggedTable } from "./pattern";
import { copyNulls, i64At, isNull, setI64, spanAddress, spanLength, spanOf, Vector } from "./vector";

@unmanaged
class Replacement {
  /** {u32 address, u32 length} for each literal, or {u32 index among the table's groups, u32 {@link GROUP}}. */
  parts: usize;
  partCount: u32;
  /** The total size of the literals. */
  textBytes: u32;
  groupCount: u32;
  /** Whether to replace all matches or only the first. */
  isGlobal: u32;
}

const GROUP: u32 = 0xffffffff;

/**
 * The first group of the table is the whole match. Strings without a match are not copied. Returns `rows`, or the first
 * row that might not fit between `target` and `limit`.
 */
export function replaceMatches(
  text: Vector,
  table: TaggedTable,
  replacement: Replacement,
  target: usize,
  limit: usize,
  out: Vector,
  rows: u32,
): u32 {
  copyNulls(text, out, rows);
  let top = target;
  for (let row: u32 = 0; row < rows; row++) {
    const span = u64(i64At(text, row));
    setI64(out, row, span);
    if (isNull(text, row) != 0) continue;
    const length = u64(spanLength(span));
    const maxMatches = replacement.isGlobal != 0 ? length + 1 : 1;
    if (u64(limit - top) < length * (1 + replacement.groupCount) + maxMatches * replacement.textBytes) return row;
    const end = replaceIn(spanAddress(span), spanAddress(span) + spanLength(span), table, replacement, top);
    if (end == 0) continue;
    setI64(out, row, spanOf(top, u32(end - top)));
    top = end;
  }
  return rows;
}

/** Returns the end address of the new string, or 0 if nothing matches. */
function replaceIn(start: usize, end: usize, table: TaggedTable, replacement: Replacement, target: usize): usize {
  let top = target;
  let copied = start;
  let lastEnd: usize = 0;
  let isFound = false;
  for (let from = start; from <= end && findMatch(from, end, table); ) {
    const first = usize(load<u32>(table.notes));
    const matchEnd = usize(load<u32>(table.notes, 4));
    // As in RE2, an empty match cannot directly follow another match.
    if (first == matchEnd && first == lastEnd) {
      from = nextCharacter(from, end);
      continue;
    }
    isFound = true;
    copyBytes(top, copied, u32(first - copied));
    top = writeReplacement(table, replacement, top + (first - copied));
    copied = matchEnd;
    if (replacement.isGlobal == 0) break;
    lastEnd = matchEnd;
    from = first == matchEnd ? nextCharacter(matchEnd, end) : matchEnd;
  }
  if (!isFound) return 0;
  copyBytes(top, copied, u32(end - copied));
  return top + (end - copied);
}

function writeReplacement(table: TaggedTable, replacement: Replacement, target: usize): usize {
  let top = target;
  const end = replacement.parts + (usize(replacement.partCount) << 3);
  for (let part = replacement.parts; part < end; part += 8) {
    let text = usize(load<u32>(part));
    let length = load<u32>(part, 4);
    if (length == GROUP) {
      const group = table.notes + (text << 3);
      text = load<u32>(group);
      length = text == 0 ? 0 : load<u32>(group, 4) - u32(text);
    }
    copyBytes(top, text, length);
    top += length;
  }
  return top;
}

/** Returns the address of the character after the one at `at`. After the last character, that is beyond `end`. */
function nextCharacter(at: usize, end: usize): usize {
  let next = at + 1;
  while (next < end && (load<u8>(next) & 0xc0) == 0x80) next++;
  return next;
}
