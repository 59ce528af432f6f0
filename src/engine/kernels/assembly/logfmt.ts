/**
 * Parses logfmt: space-separated `key=value` pairs. A value may be enclosed in double quotes, with backslash escapes.
 */

import { EQUALS, isCloser, isOpener, QUOTE } from "./ascii";
import { hashKey } from "./hash";
import { isRecording, recordValue, stopRecording, STRING, WORD } from "./key-graph";
import { parseLines } from "./key-graph-walk";
import { followKey, slotOfSpelling, Spelling } from "./key-spellings";
import { isWhitespace, takeLogfmtValue } from "./record-values";
import { ABSENT, findEntry, NONE, NULL_VALUE, RecordProgram, setSlot, slotAt, takeOtherSlot } from "./records";
import { beginList, endList, isListing, listValue } from "./token-list";
import { i64At, spanAddress } from "./vector";

/** For the key graph: the parser is in the same state after every value. */
const AFTER_VALUE: u64 = 1;

/** Parses each line into pairs, and returns the number that fail. */
export function takeLogfmt(lines: usize, rows: u32, program: RecordProgram): u32 {
  return parseLines(lines, rows, program, parsePairs);
}

/** Lists the pairs of one line. See token-list.ts. */
export function listLogfmtTokens(start: usize, end: usize, readsSingleQuotes: u32, out: usize, capacity: u32): i32 {
  const program = beginList(out, capacity);
  program.readsSingleQuotes = readsSingleQuotes;
  return endList(parsePairs(start, end, program, 0));
}

/**
 * A line must start with a pair. Later words without `=` are keys with no value. A word that starts with a bracket opens a part,
 * whose keys do not replace those before it.
 */
function parsePairs(start: usize, end: usize, program: RecordProgram, row: u32): bool {
  let hasPair = false;
  let at = start;
  let partStart: usize = 0;
  let depth: u32 = 0;
  while (true) {
    while (at < end && isWhitespace(load<u8>(at))) at++;
    if (at == end) return hasPair;
    const key = at;
    while (at < end && load<u8>(at) != EQUALS && load<u8>(at) != QUOTE && !isWhitespace(load<u8>(at))) at++;
    const next = at < end ? load<u8>(at) : 0;
    if (at == key || next == QUOTE || (next != EQUALS && !hasPair)) return false;
    const keyLength = u32(at - key);
    let slot = findEntry(program, 0, key, keyLength).slot;
    if (slot == NONE) slot = slotOfSpelling(program, followKey(changetype<Spelling | null>(program.spellings), key, at));
    if (slot == NONE) slot = takeOtherSlot(program);
    if (depth == 0) partStart = key;
    const isInPart = depth != 0 || isOpener(load<u8>(key));
    if (isInPart) {
      stopRecording();
      if (!isListing() && isSetBefore(program, slot, row, partStart)) slot = NONE;
      depth = depthAfter(depth, key, at);
    }
    if (next != EQUALS) {
      setSlot(program, slot, row, NULL_VALUE, at, at);
      if (isListing()) listValue(key, at, isInPart ? partStart : 0);
      stopRecording();
      continue;
    }
    const value = at + 1;
    at = takeLogfmtValue(value, end, program, slot, row);
    if (at == 0) return false;
    if (isListing()) listValue(key, key + keyLength, isInPart ? partStart : 0);
    hasPair = true;
    if (isInPart && load<u8>(value) != QUOTE) depth = depthAfter(depth, value, at);
    if (!isRecording()) continue;
    const isQuoted = at > value && load<u8>(value) == QUOTE;
    recordValue(isQuoted ? STRING : WORD, slot, value + usize(isQuoted), at, AFTER_VALUE, u32(hashKey(key, keyLength, 0)));
  }
}

function isSetBefore(program: RecordProgram, slot: u32, row: u32, address: usize): bool {
  if (slot == NONE) return false;
  const found = slotAt(program, slot);
  return load<u8>(found.kinds + row) != ABSENT && spanAddress(u64(i64At(found.spans, row))) < address;
}

/** Returns the number of open brackets after a text. */
function depthAfter(before: u32, start: usize, end: usize): u32 {
  let depth = before;
  for (let at = start; at < end; at++) {
    if (isOpener(load<u8>(at))) depth++;
    else if (depth != 0 && isCloser(load<u8>(at))) depth--;
  }
  return depth;
}
