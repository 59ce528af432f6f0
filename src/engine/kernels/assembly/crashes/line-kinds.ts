/**
 * Classifies a line by its first 256 bytes, to find crashes.
 * - STRUCTURED: a JSON or logfmt record, which nothing continues.
 * - HEADER: the first line of a text record.
 * - OPENER: what a runtime prints first when a program dies.
 * - RAISED: the same in Ruby, which starts each cause in the same way.
 * - EXCEPTION: the name of an exception, with or without its message.
 * - LINK: announces a cause or a wrapper.
 * - TRAILER: what a runtime prints last.
 * - TRACE: any other line that is indented or occurs in stack traces.
 *
 * The lines that prove a stack trace, by runtime:
 * - AT: `\tat com.shop.Cart.total(Cart.java:3)`, on the JVM, in .NET and in Node.js;
 * - PYTHON: `  File "cart.py", line 2, in total`;
 * - NUMBERED: `#0 /app/cart.php(3): total()`, also in Dart and in native code;
 * - GOROUTINE: `goroutine 1 [running]:`;
 * - FATAL: `thread 'main' panicked at src/main.rs:2:5:`, or another report of a runtime that may have no frames;
 * - SOURCE: `\t/app/cart.go:3 +0x1b` or `\tfrom cart.rb:3:in 'total'`. Loggers also print such a line as the origin of a record,
 *   so it needs a head that reports a problem. The same holds for the last line of Node.js, and for the list of causes in Rust.
 *
 * Each needs the exact syntax of its runtime, since addresses, settings and rankings look similar.
 */

import { afterBlanks, afterDigits, beforeDigits, ESCAPE, isDigit, isKeyByte, isLetter } from "../ascii";
import { findByte } from "../bytes";
import { cleanText, COLORS } from "../clean-text";
import { hasShape, hasShapeOf, isException, isTraceLine, LINKS, OPENERS, RecordShapes, START_BYTES, TRAILERS } from "../record-shapes";
import { abortIn, afterSourcePosition, mayBeAbort, shellReportIn } from "../traces/abort-lines";
import { after, byteAt, equals, find, findEnd, startsWith } from "../traces/text";

/** Stands for a line that does not exist. */
export const NO_KIND: u32 = 0;
export const STRUCTURED: u32 = 1;
export const HEADER: u32 = 2;
export const TEXT: u32 = 3;
export const BLANK: u32 = 4;
export const TRACE: u32 = 5;
export const LINK: u32 = 6;
export const TRAILER: u32 = 7;
export const EXCEPTION: u32 = 8;
export const OPENER: u32 = 9;
export const RAISED: u32 = 10;
/** The frames start here. */
export const AT: u32 = 11;
export const PYTHON: u32 = 12;
export const NUMBERED: u32 = 13;
export const GOROUTINE: u32 = 14;
export const FATAL: u32 = 15;
export const SOURCE: u32 = 16;

/** A time of day starts within this many bytes. */
const CLOCK_REACH: usize = 40;
const UNCOLORED = memory.data(256 + 32);

/** The part of the line that {@link kindOf} has last examined, without color codes, and the address after its indentation. */
export let textStart: usize = 0;
export let textEnd: usize = 0;
export let textBody: usize = 0;

@inline
export function isFrame(kind: u32): bool {
  return kind >= AT;
}

@inline
export function isBoundary(kind: u32): bool {
  return kind == STRUCTURED || kind == HEADER;
}

/** Returns false for most lines that are not frames, by their first and last bytes. */
@inline
export function mayBeFrame(start: usize, end: usize): bool {
  const word = load<u32>(start);
  const first = word & 0xff;
  if (first <= 0x23) return first == 0x20 || first == 0x09 || first == 0x23 || first == u32(ESCAPE);
  // A frame of Ruby ends with a quote, which a carriage return may follow.
  return first != 0x7b && first - 0x30 >= 10 && (startsLikeFrame(word) || byteAt(end - 1) == 0x27 || byteAt(end - 2) == 0x27 || mayBeAbort(start, end));
}

/** Like {@link mayBeFrame}, by the first two bytes. Records mostly start with a brace, a bracket, a digit, or a key for the time or the level. */
export function mayStartFrame(pair: u32): bool {
  const first = pair & 0xff;
  // `ti`, `ts` and `t=`
  return !(first == 0x7b || first == 0x5b || isDigit(first) || first == 0x6c || pair == 0x6974 || pair == 0x7374 || pair == 0x3d74);
}

function startsLikeFrame(word: u32): bool {
  // `/`, `| `, `> ` and `at `
  if ((word & 0xff) == 0x2f || (word & 0xffff) == 0x207c || (word & 0xffff) == 0x203e || (word & 0xffffff) == 0x207461) return true;
  // `** (`
  if (word == 0x28202a2a) return true;
  // `goro`, `thre`, `term`, `File`, `Exce`, `PHP `, `Node` and `Caus`
  return word == 0x6f726f67 || word == 0x65726874 || word == 0x6d726574 || word == 0x656c6946 || word == 0x65637845 || word == 0x20504850 || word == 0x65646f4e || word == 0x73756143;
}

@inline
export function isNameByte(byte: u32): bool {
  return isLetter(byte) || isDigit(byte) || byte == 0x5f || byte == 0x2e;
}

/** Whether a line starts with the first key of a logfmt record. */
export function startsWithPair(start: usize, end: usize): bool {
  const first = byteAt(start);
  if (!isLetter(first) && first != 0x5f && first != 0x40) return false;
  let at = start;
  while (at < end && isKeyByte(byteAt(at))) at++;
  return at < end && byteAt(at) == 0x3d && !startsWith(start, end, "PC=0x");
}

@inline
function startsObject(start: usize, end: usize): bool {
  if (byteAt(start) != 0x7b) return false;
  let at = start + 1;
  while (at < end && byteAt(at) == 0x20) at++;
  return at < end && byteAt(at) == 0x22;
}

/** Returns STRUCTURED or HEADER if the first bytes of a line show that, and otherwise NO_KIND. It is much faster than `kindOf`. */
export function evidentKind(start: usize, lineEnd: usize, shapes: RecordShapes): u32 {
  const end = min(lineEnd, start + START_BYTES);
  const at = afterBlanks(start, end);
  if (startsObject(at, end) || startsWithPair(start, end)) return STRUCTURED;
  if (start == end || !(byteAt(start) == 0 || hasShape(start, end, shapes))) return NO_KIND;
  const isFalse = startsWith(start, end, "panic: ") || startsWith(start, end, "fatal error: ") || startsWith(start, end, "Fatal error: ") || startsWith(start, end, "Fatal glibc ") || startsWith(start, end, "PC=0x");
  return isFalse ? NO_KIND : HEADER;
}

function isAtFrame(call: usize, end: usize): bool {
  let hasDot = false;
  let at = call;
  for (; at < end && byteAt(at) != 0x20 && byteAt(at) != 0x28; at++) if (byteAt(at) == 0x2e) hasDot = true;
  if (hasDot && at < end && byteAt(at) == 0x28) return true;
  for (at = call + 1; at + 1 < end; at++) {
    if (byteAt(at) != 0x3a || isDigit(byteAt(at - 1)) || byteAt(at - 1) == 0x20) continue;
    const colon = afterDigits(at + 1, end);
    if (colon > at + 1 && colon + 1 < end && byteAt(colon) == 0x3a && isDigit(byteAt(colon + 1))) return true;
  }
  return false;
}

function isPythonFrame(start: usize, end: usize): bool {
  let at = start;
  if (startsWith(at, end, "| ") || startsWith(at, end, "> ")) for (at++; at < end && byteAt(at) == 0x20; ) at++;
  at = after(at, end, 'File "');
  while (at != 0) {
    at = findEnd(at, end, '", line ');
    if (at == 0) break;
    const rest = afterDigits(at, end);
    if (rest > at && (rest == end || startsWith(rest, end, ", in ") || startsWith(rest, end, " in "))) return true;
  }
  return false;
}

function isNumberedFrame(start: usize, end: usize): bool {
  if (byteAt(start) != 0x23) return false;
  const at = afterDigits(start + 1, end);
  if (at == start + 1) return false;
  if (startsWith(at, end, " /")) return find(at, end, "): ") != 0;
  if (startsWith(at, end, "   ")) return find(at, end, ".dart") != 0;
  return startsWith(at, end, " {main}") || startsWith(at, end, " 0x") || startsWith(at, end, " [internal f");
}

function isGoroutine(start: usize, end: usize): bool {
  const id = after(start, end, "goroutine ");
  if (id == 0) return false;
  const rest = afterDigits(id, end);
  return rest > id && (startsWith(rest, end, " [") || startsWith(rest, end, " gp="));
}

/** Tests for `7:in `. */
function hasRubyPosition(start: usize, end: usize): bool {
  for (let at = find(start + 1, end, ":in "); at != 0; at = find(at + 1, end, ":in ")) if (isDigit(byteAt(at - 1))) return true;
  return false;
}

@inline
function isPathStart(byte: u32): bool {
  return isLetter(byte) || byte == 0x5f || byte == 0x2e || byte == 0x2f;
}

/** Tests for a frame of Ruby without a message, as `backtrace.join("\n")` prints it. */
function endsInRubyPosition(start: usize, end: usize): bool {
  if (byteAt(end - 1) != 0x27) return false;
  for (let at = find(start + 1, end, ":in "); at != 0; at = find(at + 1, end, ":in ")) {
    const isQuoted = at + 5 < end && (byteAt(at + 4) == 0x60 || byteAt(at + 4) == 0x27);
    if (isDigit(byteAt(at - 1)) && isQuoted && find(at + 5, end, "'") == end - 1) return true;
  }
  return false;
}

/** Tests for `/app/cart.go:7 +0x1b`. */
function isGoPosition(start: usize, end: usize): bool {
  for (let at = start; at < end && byteAt(at) != 0x20 && byteAt(at) != 0x09; at++) {
    if (!startsWith(at, end, ".go:")) continue;
    const rest = afterDigits(at + 4, end);
    if (rest > at + 4 && (rest == end || startsWith(rest, end, " +0x") || startsWith(rest, end, " fp="))) return true;
  }
  return false;
}

function frameKindOf(body: usize, end: usize, isIndented: bool): u32 {
  if (startsWith(body, end, "at ") && isAtFrame(body + 3, end)) return AT;
  if (isPythonFrame(body, end)) return PYTHON;
  const digitsEnd = afterDigits(body, end);
  if (isNumberedFrame(body, end) || (isIndented && digitsEnd > body && startsWith(digitsEnd, end, ": 0x"))) return NUMBERED;
  if (isIndented) return isGoPosition(body, end) || hasRubyPosition(body, end) ? SOURCE : NO_KIND;
  if (isPathStart(byteAt(body)) && endsInRubyPosition(body, end) && hasRubyPosition(body + 1, find(body, end, " ") + 1)) return SOURCE;
  if (isGoroutine(body, end)) return GOROUTINE;
  if (startsWith(body, end, "Node.js v") && body + 9 < end && isDigit(byteAt(body + 9)) && find(body + 9, end, " ") == 0) return SOURCE;
  if (equals(body, end, "Caused by:") || (byteAt(body) == 0x2f && (hasAddress(body, end, ".go:") || hasAddress(body, end, ".s:")))) return SOURCE;
  return isFatalReport(body, end) ? FATAL : NO_KIND;
}

/** Tests for `.go:7 (0x`. */
function hasAddress(start: usize, end: usize, extension: string): bool {
  for (let at = findEnd(start, end, extension); at != 0; at = findEnd(at, end, extension)) {
    if (afterDigits(at, end) > at && startsWith(afterDigits(at, end), end, " (0x")) return true;
  }
  return false;
}

/** The signature of a C++ function can fill the examined bytes of a failed assertion. A warning has a label in its place. */
function isCutAssertion(start: usize, end: usize): bool {
  const signature: usize = end - start < START_BYTES ? 0 : afterSourcePosition(start, end);
  const space: usize = signature == 0 ? 0 : find(signature, end, " ");
  if (space == 0) return false;
  return find(signature, end, ": Assertion ") != 0 || (byteAt(space - 1) != 0x3a && find(signature, end, "::") != 0);
}

function isFatalReport(start: usize, end: usize): bool {
  if (mayBeAbort(start, end) && (abortIn(start, end) || shellReportIn(start, end))) return true;
  if (startsWith(start, end, "# A fatal error has been detected by the Java ") || startsWith(start, end, "# There is insufficient memory for the Java ")) return true;
  if (isCutAssertion(start, end)) return true;
  if (startsWith(start, end, "** (")) {
    const close = find(start, end, ")");
    return close != 0 && startsWith(close, end, ") ");
  }
  if (startsWith(start, end, "thread '")) return find(start + 8, end, " panicked at ") != 0 || find(start + 8, end, " has overflowed ") != 0;
  return startsWith(start, end, 'Exception in thread "') || startsWith(start, end, "PHP Fatal error: ") || startsWith(start, end, "terminate called ");
}

function isScriptPosition(start: usize, end: usize): bool {
  const isDrive = byteAt(start) - 0x41 < 26 && startsWith(start + 1, end, ":\\");
  const lead: usize = byteAt(start) == 0x2f ? 1 : isDrive ? 3 : startsWith(start, end, "file:") || startsWith(start, end, "node:") ? 5 : 0;
  if (lead == 0 || find(start, end, " ") != 0) return false;
  const at = beforeDigits(start, end);
  return at < end && at > start + lead && byteAt(at - 1) == 0x3a;
}

function hasClock(start: usize, end: usize): bool {
  for (let at = start; at <= start + CLOCK_REACH && at + 7 <= end; at++) {
    const byte = byteAt(at);
    if (byte == 0x22 || byte == 0x27 || load<u16>(at) == 0x203a) return false;
    if (!isDigit(byte) || byteAt(at + 1) != 0x3a || byteAt(at + 4) != 0x3a) continue;
    if (afterDigits(at + 2, end) == at + 4 && afterDigits(at + 5, end) >= at + 7) return true;
  }
  return false;
}

/** Also sets `textStart`, `textEnd` and `textBody`. */
export function kindOf(lineStart: usize, lineEnd: usize, shapes: RecordShapes): u32 {
  let start = lineStart;
  let end = min(lineEnd, start + START_BYTES);
  if (findByte(start, end, ESCAPE) < end) {
    end = cleanText(start, end, COLORS, UNCOLORED);
    start = UNCOLORED;
  }
  let body = start;
  while (body < end) {
    if (byteAt(body) == 0x20 || byteAt(body) == 0x09) body++;
    else if (startsWith(body, end, "#011")) body += 4;
    else break;
  }
  textStart = start;
  textEnd = end;
  textBody = body;
  const evident = evidentKind(start, end, shapes);
  if (evident != NO_KIND) return evident;
  if (body == end) return BLANK;
  const frame = frameKindOf(body, end, body > start);
  if (frame != NO_KIND) return frame;
  if (hasShapeOf(OPENERS, start, end, shapes) || isScriptPosition(start, end)) return OPENER;
  if (hasShapeOf(LINKS, body, end, shapes)) return LINK;
  if (hasShapeOf(TRAILERS, start, end, shapes)) return TRAILER;
  if (isException(start, end)) return EXCEPTION;
  if (hasClock(start, end)) return HEADER;
  if (body == start && hasRubyPosition(start, end)) return endsInRubyPosition(start, end) ? TRACE : RAISED;
  return body > start || byteAt(start) <= 0x20 || isTraceLine(start, end, shapes) ? TRACE : TEXT;
}

/** Whether the line that was last classified contains a word in any case. */
function hasWord(word: string): bool {
  const length = usize(word.length);
  for (let at = textStart; at + length <= textEnd; at++) {
    let index: usize = 0;
    while (index < length && (byteAt(at + index) | 0x20) == u32(load<u16>(changetype<usize>(word) + (index << 1)))) index++;
    if (index == length) return true;
  }
  return false;
}

/** Whether the line that was last classified has a word that may introduce a stack trace. */
export function mentionsProblem(): bool {
  return hasWord("error") || hasWord("exception") || hasWord("fail") || hasWord("fatal") || hasWord("critical") || hasWord("panic");
}
