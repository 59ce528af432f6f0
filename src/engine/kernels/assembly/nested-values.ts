/**
 * Functions of JSON in strings. functions/scalar/nested-values.ts defines them, and is the reference implementation. They skip
 * the rows that are not live. `target` must hold the strings and 4 bytes per row; for `jsonLists`, six times the strings.
 */

import { afterDigits, CLOSE_BRACKET, COMMA, OPEN_BRACE, OPEN_BRACKET, QUOTE } from "./ascii";
import { appendRun, bitsOf } from "./bytes";
import { byteAt, endOfValue, isValidJson, nextItem, skipSpace, takeNumber, valueAfter } from "./json-syntax";
import { BRACKETS, prefixXor, STRING_ENDS } from "./record-values";
import { unescapeJson } from "./values";
import { i64At, isNull, setI64, setNull, setText, spanAddress, spanLength, Vector } from "./vector";
import { writeEscaped } from "./write-strings";
import { writeByte } from "./write-values";

@inline
function isPresent(text: Vector, live: usize, row: u32): bool {
  return load<u8>(live + row) != 0 && isNull(text, row) == 0;
}

@inline
function startAt(text: Vector, row: u32): usize {
  return spanAddress(u64(i64At(text, row)));
}

@inline
function endAt(text: Vector, row: u32): usize {
  return startAt(text, row) + spanLength(u64(i64At(text, row)));
}

function setAllNull(out: Vector, rows: u32): void {
  for (let row: u32 = 0, values = out.values; row < rows; row += 2) v128.store(values + (row << 3), i8x16.splat(0));
  for (let row: u32 = 0, nulls = out.nulls; row < rows; row += 16) v128.store(nulls + row, i8x16.splat(1));
}

/** Whether a valid value is `null`, `NaN` or `Infinity`. */
@inline
function isNullValue(at: usize): bool {
  return (load<u8>(at) | 0x20) == 0x6e || load<u8>(at) == 0x49 || load<u16>(at) == 0x492d;
}

/** Computes `json_list`. */
export function jsonLists(text: Vector, live: usize, target: usize, out: Vector, rows: u32): void {
  let top = target;
  setAllNull(out, rows);
  for (let row: u32 = 0; row < rows; row++) {
    if (!isPresent(text, live, row)) continue;
    const start = startAt(text, row);
    const end = endAt(text, row);
    const isNested = (byteAt(start, end) | 0x20) == OPEN_BRACE && isValidJson(start, end, top);
    if (isNested && byteAt(start, end) == OPEN_BRACKET) {
      setText(out, row, start, end);
      continue;
    }
    const list = top;
    store<u8>(top++, OPEN_BRACKET);
    const isJson = isNested || (end > start && takeNumber(start, end) == end);
    top = isJson ? appendRun(top, start, u32(end - start)) : writeByte(writeEscaped(writeByte(top, QUOTE), start, end), QUOTE);
    store<u8>(top++, CLOSE_BRACKET);
    setText(out, row, list, top);
  }
}

function lengthOf(start: usize, end: usize): i64 {
  let count: i64 = 0;
  for (let at = nextItem(start, end); at != 0; at = nextItem(endOfValue(at, end), end)) count++;
  return count;
}

/** Computes `json_array_length`. */
export function jsonLengths(text: Vector, live: usize, target: usize, out: Vector, rows: u32): void {
  setAllNull(out, rows);
  for (let row: u32 = 0; row < rows; row++) {
    if (!isPresent(text, live, row)) continue;
    const start = startAt(text, row);
    const end = endAt(text, row);
    setNull(out, row, 0);
    if (byteAt(start, end) == OPEN_BRACKET && isValidJson(start, end, target)) setI64(out, row, lengthOf(start, end));
  }
}

/** Returns the address of an element, or 0. The first is number 1, and the last is number -1. */
function elementOf(start: usize, end: usize, number: i64): usize {
  let left = number < 0 ? number + lengthOf(start, end) : number - 1;
  let at = left < 0 ? 0 : nextItem(start, end);
  for (; at != 0 && left > 0; left--) at = nextItem(endOfValue(at, end), end);
  return at;
}

/** Computes `json_element`. */
export function jsonElements(lists: Vector, numbers: Vector, live: usize, out: Vector, rows: u32): void {
  setAllNull(out, rows);
  for (let row: u32 = 0; row < rows; row++) {
    if (!isPresent(lists, live, row) || isNull(numbers, row) != 0) continue;
    const at = elementOf(startAt(lists, row), endAt(lists, row), i64At(numbers, row));
    if (at != 0) setText(out, row, at, endOfValue(at, endAt(lists, row)));
  }
}

/** Returns the address after the key in [start, end) if `path` starts with it, and otherwise 0. */
function matchKey(start: usize, end: usize, path: usize, pathEnd: usize, foldsCase: bool, scratch: usize): usize {
  let next = path;
  for (let at = start; at < end; at++, next++) {
    const byte = u32(load<u8>(at));
    if (byte == 0x5c && scratch != 0) return matchKey(scratch, unescapeJson(start, end, scratch), path, pathEnd, foldsCase, 0);
    if (next == pathEnd || (foldsCase && byte - 0x41 < 26 ? byte | 0x20 : byte) != u32(load<u8>(next))) return 0;
  }
  return next;
}

/** Appends a comma and each value at `path` below the value in [start, end). Only the steps of the path recurse. */
function collect(start: usize, end: usize, path: usize, pathEnd: usize, flattens: bool, target: usize): usize {
  let top = target;
  for (let at = start; at < end; ) {
    const byte = u32(load<u8>(at));
    const isLeaf = path >= pathEnd;
    if (byte <= 0x20 || byte == COMMA || byte == CLOSE_BRACKET || (byte == OPEN_BRACKET && (flattens || !isLeaf))) {
      at++;
    } else if (byte == OPEN_BRACE && !isLeaf) {
      let key = nextItem(at++, end);
      for (; key != 0; key = nextItem(at, end)) {
        const keyEnd = endOfValue(key, end);
        const value = valueAfter(keyEnd, end);
        const mayMatch = ((load<u8>(key, 1) ^ load<u8>(path)) & ~0x20) == 0 || load<u8>(key, 1) == 0x5c || keyEnd == key + 2;
        const rest = mayMatch ? matchKey(key + 1, keyEnd - 1, path, pathEnd, true, top) : 0;
        at = endOfValue(value, end);
        if (rest == pathEnd && u32(load<u8>(value)) != OPEN_BRACKET) top = appendValue(top, value, at);
        else if (rest == pathEnd || (rest != 0 && load<u8>(rest) == 0x2e)) top = collect(value, at, rest + 1, pathEnd, flattens, top);
      }
      at = skipSpace(at, end) + 1;
    } else {
      const after = endOfValue(at, end);
      if (isLeaf) top = appendValue(top, at, after);
      at = after;
    }
  }
  return top;
}

/** Keeps the loads of {@link collectKey} within the slack after a text. */
const MAX_FAST_KEY_BYTES: u32 = 64;

/**
 * The usual case of {@link collect}: a path of one key. It visits only the strings of that length that are inside exactly one
 * object. Returns 0 if the text has an escape, or a value is an array.
 */
@inline
function collectKey(start: usize, end: usize, key: usize, length: u32, target: usize): usize {
  const quote = v128.load_splat<u8>(STRING_ENDS);
  let top = target;
  let depth: u32 = 0;
  let inString: u32 = 0;
  for (let at = start; at < end; at += 32) {
    const within = u32((u64(1) << u64(min<usize>(end - at, 32))) - 1);
    if ((bitsOf(at, v128.load_splat<u8>(STRING_ENDS, 1)) & within) != 0) return 0;
    const quotes = bitsOf(at, quote);
    const quoted = prefixXor(quotes) ^ inString;
    inString = u32(i32(quoted) >> 31);
    const opens = bitsOf(at, v128.load_splat<u8>(BRACKETS, 1)) & ~quoted;
    const closes = bitsOf(at, v128.load_splat<u8>(BRACKETS, 3)) & ~quoted;
    for (let hits = quotes & quoted & within & bitsOf(at + 1 + length, quote); hits != 0; hits &= hits - 1) {
      const before = hits ^ (hits - 1);
      const name = at + usize(ctz(hits)) + 1;
      let differs = depth + popcnt(opens & before) - popcnt(closes & before) - 1;
      for (let index: u32 = 0; index < length && differs == 0; index++) {
        const byte = u32(load<u8>(name + index));
        differs = (byte | (u32(byte - 0x41 < 26) << 5)) ^ load<u8>(key + index);
      }
      if (differs != 0) continue;
      const colon = skipSpace(name + length + 1, end);
      if (load<u8>(colon) != 0x3a) continue;
      const value = skipSpace(colon + 1, end);
      if (u32(load<u8>(value)) == OPEN_BRACKET) return 0;
      top = appendValue(top, value, endOfValue(value, end));
    }
    depth += popcnt(opens) - popcnt(closes);
  }
  return top;
}

@inline
function appendValue(top: usize, start: usize, end: usize): usize {
  if (isNullValue(start)) return top;
  store<u8>(top, COMMA);
  collected++;
  return appendRun(top + 1, start, u32(end - start));
}

/** The number of values that {@link collect} has appended. */
let collected: u32 = 0;

/**
 * Computes `json_leaves` if `flattens` is set, and otherwise `json_member`. `path` is in lowercase. A text
 * that is the same span in `valid` needs no validation.
 */
export function jsonMembers(text: Vector, valid: Vector, path: usize, pathLength: u32, flattens: u32, live: usize, target: usize, out: Vector, rows: u32): void {
  let isOneKey = pathLength - 1 < MAX_FAST_KEY_BYTES;
  for (let at = path; at < path + pathLength; at++) if (load<u8>(at) == 0x2e || u32(load<u8>(at)) == QUOTE) isOneKey = false;
  let top = target;
  setAllNull(out, rows);
  for (let row: u32 = 0; row < rows; row++) {
    if (!isPresent(text, live, row)) continue;
    const start = startAt(text, row);
    const end = endAt(text, row);
    const first = byteAt(start, end);
    if (!(first == OPEN_BRACKET || (first == OPEN_BRACE && pathLength > 0))) continue;
    if (i64At(valid, row) != i64At(text, row) && !isValidJson(start, end, top)) continue;
    const list = top;
    collected = 0;
    top = isOneKey ? collectKey(start, end, path, pathLength, list) : 0;
    if (top == 0) {
      collected = 0;
      top = collect(start, end, path, path + pathLength, flattens != 0, list);
    }
    if (flattens == 0 && collected < 2) {
      if (collected == 1) setText(out, row, list + 1, top);
      continue;
    }
    store<u8>(list, OPEN_BRACKET);
    top = max(top, list + 1);
    store<u8>(top++, CLOSE_BRACKET);
    setText(out, row, list, top);
  }
}

/** Stores the text of a valid value, and returns the new end of `top`. */
@inline
function setValue(out: Vector, row: u32, start: usize, end: usize, top: usize): usize {
  if (u32(load<u8>(start)) != QUOTE) {
    if (!isNullValue(start)) setText(out, row, start, end);
    return top;
  }
  if (usize(ctz(bitsOf(start, v128.load_splat<u8>(STRING_ENDS, 1)))) >= end - start) {
    setText(out, row, start + 1, end - 1);
    return top;
  }
  const after = unescapeJson(start + 1, end - 1, top);
  setText(out, row, top, after);
  return after;
}

/** Computes `json_text`. */
export function jsonTexts(json: Vector, live: usize, target: usize, out: Vector, rows: u32): void {
  let top = target;
  setAllNull(out, rows);
  for (let row: u32 = 0; row < rows; row++) {
    if (isPresent(json, live, row)) top = setValue(out, row, startAt(json, row), endAt(json, row), top);
  }
}

/** Computes `json_kind`. Must match `JSON_KIND` in functions/scalar/nested-values.ts. */
export function jsonKinds(json: Vector, live: usize, out: Vector, rows: u32): void {
  setAllNull(out, rows);
  for (let row: u32 = 0; row < rows; row++) {
    if (!isPresent(json, live, row) || isNullValue(startAt(json, row))) continue;
    const end = endAt(json, row);
    const start = startAt(json, row) + usize(load<u8>(startAt(json, row)) == 0x2d);
    const byte = u32(load<u8>(start));
    let kind = byte == 0x74 || byte == 0x66 ? 1 : byte == OPEN_BRACKET ? 6 : 2;
    if (byte - 0x30 < 10) {
      const digits = end - start + usize(byte == 0x39);
      kind = afterDigits(start, end) < end ? 5 : digits <= 16 ? 4 : digits <= 19 ? 3 : 2;
    }
    setI64(out, row, kind);
    setNull(out, row, 0);
  }
}

/** Computes `json_checked`, given the kinds of the values. Returns the number that do not fit. */
export function checkJsonKinds(json: Vector, kinds: Vector, lowest: u32, highest: u32, live: usize, out: Vector, rows: u32): u32 {
  let misfits: u32 = 0;
  for (let row: u32 = 0; row < rows; row++) {
    const isMisfit = u32(isPresent(kinds, live, row)) & u32(u32(i64At(kinds, row)) - lowest > highest - lowest);
    setI64(out, row, i64At(json, row));
    setNull(out, row, isNull(kinds, row) | isMisfit);
    misfits += isMisfit;
  }
  return misfits;
}

/** Returns the address of the first member with exactly this key, or 0. */
function memberOf(start: usize, end: usize, name: usize, nameEnd: usize, scratch: usize): usize {
  for (let key = nextItem(start, end); key != 0; ) {
    const keyEnd = endOfValue(key, end);
    const value = valueAfter(keyEnd, end);
    if (matchKey(key + 1, keyEnd - 1, name, nameEnd, false, scratch) == nameEnd) return value;
    key = nextItem(endOfValue(value, end), end);
  }
  return 0;
}

/**
 * Computes `json_extract_string`. Each step is {u32 key or 0, u32 key length, i32 element number or 0}. The texts that need
 * more lenient parsing, or whose value needs normalizing, go to `rest`. Returns their count.
 */
export function extractJsonStrings(text: Vector, steps: usize, stepCount: u32, live: usize, target: usize, out: Vector, rest: Vector, rows: u32): u32 {
  let top = target;
  let count: u32 = 0;
  setAllNull(out, rows);
  setAllNull(rest, rows);
  for (let row: u32 = 0; row < rows; row++) {
    if (!isPresent(text, live, row)) continue;
    const end = endAt(text, row);
    let at = skipSpace(startAt(text, row), end);
    if (isValidJson(at, end, top)) {
      for (let step = steps; at != 0 && step < steps + 12 * stepCount; step += 12) {
        const key = usize(load<u32>(step));
        if (byteAt(at, end) == OPEN_BRACKET) at = elementOf(at, end, load<i32>(step, 8));
        else at = byteAt(at, end) == OPEN_BRACE && key != 0 ? memberOf(at, end, key, key + load<u32>(step, 4), top) : 0;
      }
      if (at == 0) continue;
      const after = endOfValue(at, end);
      if (byteAt(at, end) == QUOTE || byteAt(at, end) - 0x61 < 26 || afterDigits(at, end) == after) {
        top = setValue(out, row, at, after, top);
        continue;
      }
    }
    setText(rest, row, startAt(text, row), end);
    count++;
  }
  return count;
}
