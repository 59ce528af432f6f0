/**
 * Parses logfmt: space-separated `key=value` pairs. A value may be enclosed in double quotes, with backslash escapes.
 */

import { hashKey } from "./hash";
import { isRecording, recordValue, stopRecording, STRING, WORD } from "./key-graph";
import { parseLines } from "./key-graph-walk";
import { followKey, slotOfSpelling, Spelling } from "./key-spellings";
import { isWhitespace, takeLogfmtValue } from "./record-values";
import { findEntry, NONE, NULL_VALUE, RecordProgram, setSlot } from "./records";

const EQUALS: u8 = 0x3d;
const QUOTE: u8 = 0x22;
/** For the key graph: the parser is in the same state after every value. */
const AFTER_VALUE: u64 = 1;

/** Parses each line into pairs, and returns the number that fail. */
export function takeLogfmt(lines: usize, rows: u32, program: RecordProgram): u32 {
  return parseLines(lines, rows, program, parsePairs);
}

/** A line must start with a pair. Later words without `=` are keys with no value. */
function parsePairs(start: usize, end: usize, program: RecordProgram, row: u32): bool {
  let hasPair = false;
  let at = start;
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
    if (next != EQUALS) {
      setSlot(program, slot, row, NULL_VALUE, at, at);
      stopRecording();
      continue;
    }
    const value = at + 1;
    at = takeLogfmtValue(value, end, program, slot, row);
    if (at == 0) return false;
    hasPair = true;
    if (!isRecording()) continue;
    const isQuoted = at > value && load<u8>(value) == QUOTE;
    recordValue(isQuoted ? STRING : WORD, slot, value + usize(isQuoted), at, AFTER_VALUE, u32(hashKey(key, keyLength, 0)));
  }
}
