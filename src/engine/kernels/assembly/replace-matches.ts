/** The kernel of `regexp_replace`. */

import { copyBytes, nextCharacter } from "./bytes";
import { findFirst, findNext, PatternSearch } from "./find-match";
import { TaggedDfa } from "./tagged-dfa";
import { copyNulls, i64At, isNull, setI64, spanAddress, spanLength, spanOf, Vector } from "./vector";

@unmanaged
class Replacement {
  /**
   * Each part is a literal {u32 address, u32 length} or a group reference {u32 index among the DFA's groups, u32 {@link
   * GROUP}}.
   */
  parts: usize;
  partCount: u32;
  /** Total length of the literal parts. */
  textBytes: u32;
  groupCount: u32;
  /** 1 to replace all matches, or 0 to replace only the first. */
  isGlobal: u32;
}

const GROUP: u32 = 0xffffffff;

/**
 * The DFA's first group must be the whole match. Strings without a match are not copied. Returns the first row whose
 * output might not fit in [target, limit), or `rows`.
 */
export function replaceMatches(
  text: Vector,
  search: PatternSearch,
  checkpoints: usize,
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
    const end = replaceIn(span, search, checkpoints, replacement, top);
    if (end == 0) continue;
    setI64(out, row, spanOf(top, u32(end - top)));
    top = end;
  }
  return rows;
}

/** Returns the address after the output, or 0 if there is no match. */
function replaceIn(span: u64, search: PatternSearch, checkpoints: usize, replacement: Replacement, target: usize): usize {
  const start = spanAddress(span);
  const end = start + spanLength(span);
  const dfa = search.dfa;
  if (!findFirst(span, search, checkpoints)) return 0;
  let top = target;
  let copied = start;
  let isFirst = true;
  while (true) {
    const first = usize(load<u32>(dfa.registers));
    const matchEnd = usize(load<u32>(dfa.registers, 4));
    // As in RE2, an empty match cannot start where the previous match ended.
    if (isFirst || matchEnd != copied) {
      copyBytes(top, copied, u32(first - copied));
      top = writeReplacement(dfa, replacement, top + (first - copied));
      copied = matchEnd;
    }
    isFirst = false;
    const from = first == matchEnd ? nextCharacter(matchEnd, end) : matchEnd;
    if (replacement.isGlobal == 0 || from > end || !findNext(start, from, end, search, checkpoints)) break;
  }
  copyBytes(top, copied, u32(end - copied));
  return top + (end - copied);
}

function writeReplacement(dfa: TaggedDfa, replacement: Replacement, target: usize): usize {
  let top = target;
  const end = replacement.parts + (usize(replacement.partCount) << 3);
  for (let part = replacement.parts; part < end; part += 8) {
    let text = usize(load<u32>(part));
    let length = load<u32>(part, 4);
    if (length == GROUP) {
      const group = dfa.registers + (text << 3);
      text = load<u32>(group);
      length = text == 0 ? 0 : load<u32>(group, 4) - u32(text);
    }
    copyBytes(top, text, length);
    top += length;
  }
  return top;
}
