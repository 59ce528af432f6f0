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
import { BACKSLASHES, QUOTES } from "./json-step";
import { ShapeTable } from "./json-steps";
import { endOfString, hasEscape, takeValue } from "./json-values";
import { CachedKey, findKey, keysOf, mayBeNeeded, ownerOf, resolveKey, setValue } from "./key-cache";
import { BARE, clearRow, clearSlots, ESCAPED, NESTED, RecordProgram, setSlot, TEXT } from "./records";
import { quotesAt } from "./tokenizer";

const FAILED: u32 = 0xffffffff;
const COMMA_AND_QUOTE: u16 = 0x222c;
/** Maximum object nesting. Deeper lines are unparsed. */
const MAX_DEPTH: u32 = 64;
/** A frame is {u32 node, u32 slot, u32 start}, one per open object. */
const FRAME_BYTES: usize = 12;
const frames = memory.data(768);
/** `0`, the distance from there to `9`, and `.`. Loaded from memory, because V8 rebuilds a v128 constant at each use. */
const MARKS = memory.data<u8>([0x30, 9, 0x2e]);

/** Parses each line as a JSON object. */
export function takeJson(lines: usize, rows: u32, program: RecordProgram): u32 {
  const table = changetype<ShapeTable>(program.shapes);
  clearSlots(program, rows);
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
  const keys = keysOf(program);
  let depth: u32 = 0;
  let node: u32 = 0;
  let at = skipWhitespace(from + 1, end);
  let isClosing = at < end && load<u8>(at) == 0x7d;
  while (true) {
    if (!isClosing) {
      if (load<u8>(at) != 0x22 || at >= end) return false;
      const name = at + 1;
      // One search usually finds the ends of both the key and the value.
      let marks = quotesAt(name, v128.load(QUOTES), v128.load(BACKSLASHES));
      at = name + usize(ctz(marks)) + 1;
      let key = changetype<CachedKey>(program.keyCache);
      const isUnusual = u32(marks == 0) | (u32(load<u8>(at - 1)) ^ 0x22);
      if ((isUnusual | mayBeNeeded(program, name, u32(ctz(marks)))) != 0) {
        key = changetype<CachedKey>(findKey(keys, ownerOf(program, node), name, u32(at - name)));
      }
      if (changetype<usize>(key) == 0) {
        at = endOfString(name, end) + 1;
        if (at > end) return false;
        key = changetype<CachedKey>(resolveKey(program, node, name, u32(at - 1 - name), !hasEscape));
        marks = 0;
      }
      if (load<u8>(at) != 0x3a) {
        at = skipWhitespace(at, end);
        if (load<u8>(at) != 0x3a) return false;
      }
      at = skipWhitespace(at + 1, end);
      if (at >= end) return false;
      const first = u32(load<u8>(at));
      const slot = key.slot;
      let valueEnd: usize = 0;
      if (first == 0x22) {
        // Skip the key's closing quote and the value's opening quote.
        marks &= marks - 1;
        marks &= marks - 1;
        let close = name + usize(ctz(marks));
        let kind = TEXT;
        if (marks == 0 || load<u8>(close) != 0x22) {
          close = endOfString(at + 1, end);
          if (hasEscape) kind = ESCAPED;
        }
        if (close >= end) return false;
        setValue(key, row, kind, at + 1, close);
        valueEnd = close + 1;
      } else if (first - 0x30 < 10) {
        valueEnd = at + decimalLength(at);
        const next = load<u8>(valueEnd);
        if (valueEnd < end && (next == 0x2c || next == 0x7d)) setValue(key, row, BARE, at, valueEnd);
        else valueEnd = 0;
      }
      if (first == 0x7b) {
        if (depth == MAX_DEPTH) return false;
        recordOpening(slot, at);
        const frame = frames + usize(depth) * FRAME_BYTES;
        store<u32>(frame, node);
        store<u32>(frame, slot, 4);
        store<u32>(frame, u32(at), 8);
        depth++;
        node = key.child;
        at = skipWhitespace(at + 1, end);
        if (at >= end || load<u8>(at) != 0x7d) continue;
      } else {
        if (valueEnd == 0) valueEnd = takeValue(at, end, program, slot, row);
        if (valueEnd == 0) return false;
        recordValue(slot, at, valueEnd);
        at = valueEnd;
        if (load<u16>(at) == COMMA_AND_QUOTE) {
          at++;
          continue;
        }
      }
    }
    isClosing = false;
    while (true) {
      if (at >= end) return false;
      const byte = load<u8>(at);
      at++;
      if (byte == 0x2c) break;
      if (byte == 0x20 || byte == 0x09) continue;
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

/** Returns the number of digits and dots at `at`, up to 16. */
@inline
function decimalLength(at: usize): usize {
  const bytes = v128.load(at);
  const isDigit = i8x16.le_u(i8x16.sub(bytes, v128.load_splat<u8>(MARKS)), v128.load_splat<u8>(MARKS, 1));
  return usize(ctz(~u32(i8x16.bitmask(v128.or(isDigit, i8x16.eq(bytes, v128.load_splat<u8>(MARKS, 2)))))));
}

@inline
function skipWhitespace(start: usize, end: usize): usize {
  if (load<u8>(start) > 0x20) return start;
  let at = start;
  while (at < end && (load<u8>(at) == 0x20 || load<u8>(at) == 0x09)) at++;
  return at;
}
