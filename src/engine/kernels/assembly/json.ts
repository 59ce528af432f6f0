/**
 * Parses JSON lines. One pass per line extracts the needed values and validates the whole object, so whether a line
 * parses does not depend on the query. Arrays are only checked for balanced brackets. Keys are compared without
 * unescaping, and the last duplicate wins.
 */

import {
  beginLearning,
  beginShape,
  endShape,
  listLines,
  recordClosing,
  recordOpening,
  recordValue,
  Shape,
  shapeToRecord,
  tryNewShape,
  tryShapes,
} from "./json-shapes";
import { ShapeTable } from "./json-steps";
import { endOfString, hasEscape, takeValue } from "./json-values";
import { clearRow, clearSlots, Entry, findEntry, NESTED, NONE, RecordProgram, setSlot } from "./records";

const FAILED: u32 = 0xffffffff;
/** Maximum object nesting. Deeper lines are unparsed. */
const MAX_DEPTH: u32 = 64;
/** A frame is {u32 node, u32 slot, u32 start}, one per open object. */
const FRAME_BYTES: usize = 12;
const frames = memory.data(768);

/**
 * Log lines usually have the same keys in the same order, so the previous line's nth key is cached as {u32 node, u32
 * key, u32 length, u32 entry} and tried first. One comparison then replaces the searches for the key's end and for its
 * entry.
 */
const MAX_SEEN: u32 = 64;
const SEEN_BYTES: usize = 16;
const seenKeys = memory.data(1024);
let seenCount: u32 = 0;

/** Parses each line as a JSON object. */
export function takeJson(lines: usize, rows: u32, program: RecordProgram): u32 {
  const table = changetype<ShapeTable>(program.shapes);
  clearSlots(program, rows);
  seenCount = 0;
  let left = tryShapes(table, lines, listLines(table, lines, rows), program);
  let failed: u32 = 0;
  let learned = beginLearning(table);
  while (left > 0) {
    left--;
    const row = load<u32>(table.active + (usize(left) << 2));
    const shape = shapeToRecord(table, learned);
    if (shape == 0) {
      failed += u32(!parseLine(lines, program, row));
      continue;
    }
    learned++;
    beginShape(changetype<Shape>(shape), load<u32>(lines + (usize(row) << 3)));
    const isRow = parseLine(lines, program, row);
    failed += u32(!isRow);
    if (endShape(isRow, load<u32>(lines + (usize(row) << 3), 4))) left = tryNewShape(table, shape, lines, left, program);
  }
  return failed;
}

function parseLine(lines: usize, program: RecordProgram, row: u32): bool {
  const line = lines + (usize(row) << 3);
  const start = load<u32>(line);
  const end = load<u32>(line, 4);
  clearRow(program, row);
  const isRow = parseObject(skipWhitespace(start, end), end, program, row);
  store<u32>(line, isRow ? end : FAILED);
  return isRow;
}

function parseObject(from: usize, end: usize, program: RecordProgram, row: u32): bool {
  if (from >= end || load<u8>(from) != 0x7b) return false;
  let depth: u32 = 0;
  let node: u32 = 0;
  let at = skipWhitespace(from + 1, end);
  let ordinal: u32 = 0;
  let isClosing = at < end && load<u8>(at) == 0x7d;
  while (true) {
    if (!isClosing) {
      if (at >= end || load<u8>(at) != 0x22) return false;
      const key = at + 1;
      const seen = seenKeys + usize(ordinal) * SEEN_BYTES;
      let keyEnd: usize;
      let entry: Entry;
      if (ordinal < seenCount && isSeen(seen, node, key, end)) {
        keyEnd = key + load<u32>(seen, 8);
        entry = changetype<Entry>(usize(load<u32>(seen, 12)));
      } else {
        keyEnd = endOfString(key, end);
        if (keyEnd >= end) return false;
        entry = changetype<Entry>(findEntry(program, node, key, u32(keyEnd - key)));
        if (!hasEscape && ordinal < MAX_SEEN && ordinal <= seenCount) {
          store<u32>(seen, node);
          store<u32>(seen, u32(key), 4);
          store<u32>(seen, u32(keyEnd - key), 8);
          store<u32>(seen, u32(changetype<usize>(entry)), 12);
          if (ordinal == seenCount) seenCount++;
        }
      }
      ordinal++;
      at = skipWhitespace(keyEnd + 1, end);
      if (at >= end || load<u8>(at) != 0x3a) return false;
      at = skipWhitespace(at + 1, end);
      if (at >= end) return false;
      const slot = changetype<usize>(entry) == 0 ? NONE : entry.slot;
      if (load<u8>(at) == 0x7b) {
        if (depth == MAX_DEPTH) return false;
        recordOpening(slot, at);
        const frame = frames + usize(depth) * FRAME_BYTES;
        store<u32>(frame, node);
        store<u32>(frame, slot, 4);
        store<u32>(frame, u32(at), 8);
        depth++;
        node = changetype<usize>(entry) == 0 ? NONE : entry.child;
        at = skipWhitespace(at + 1, end);
        if (at >= end || load<u8>(at) != 0x7d) continue;
      } else {
        const valueEnd = takeValue(at, end, program, slot, row);
        if (valueEnd == 0) return false;
        recordValue(slot, at, valueEnd);
        at = valueEnd;
      }
    }
    isClosing = false;
    while (true) {
      at = skipWhitespace(at, end);
      if (at >= end) return false;
      const byte = load<u8>(at);
      at++;
      if (byte == 0x2c) break;
      if (byte != 0x7d) return false;
      if (depth == 0) return skipWhitespace(at, end) == end;
      depth--;
      const frame = frames + usize(depth) * FRAME_BYTES;
      node = load<u32>(frame);
      const slot = load<u32>(frame, 4);
      setSlot(program, slot, row, NESTED, load<u32>(frame, 8), at);
      recordClosing(slot, at);
    }
    at = skipWhitespace(at, end);
  }
}

/** Whether the cached key, of up to 16 bytes, appears at `key` and is followed by a quote. */
@inline
function isSeen(seen: usize, node: u32, key: usize, end: usize): bool {
  const length = load<u32>(seen, 8);
  if (length > 16 || load<u32>(seen) != node || key + length >= end || load<u8>(key + length) != 0x22) return false;
  const same = i8x16.bitmask(i8x16.eq(v128.load(key), v128.load(usize(load<u32>(seen, 4)))));
  const mask = (1 << length) - 1;
  return (same & mask) == mask;
}

@inline
function skipWhitespace(start: usize, end: usize): usize {
  if (load<u8>(start) > 0x20) return start;
  let at = start;
  while (at < end && (load<u8>(at) == 0x20 || load<u8>(at) == 0x09)) at++;
  return at;
}
