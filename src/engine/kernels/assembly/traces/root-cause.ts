/**
 * Computes `_exception`, `_exception_message` and `_exception_signature`. This directory has a reader for each runtime, and
 * docs/reference/parsing.md#exceptions summarizes the rules. A first pass lists the few records that may have a stack trace.
 */

import { afterDigits, isDigit } from "../ascii";
import { maskMessage } from "../mask-patterns";
import { i64At, setSpan, spanAddress, spanLength, spanOf, Vector } from "../vector";
import { mayBeAbort } from "./abort-lines";
import { isAtFrame, readAtFrames } from "./at-frames";
import { crashReportIn } from "./crash-reports";
import { ginPathEnd, readGinRecovery } from "./gin-recovery";
import { isGoroutine, readPanic } from "./go-panic";
import { readJsonExceptions } from "./json-exceptions";
import { isTracebackTitle, readLambdaTraceback } from "./lambda-traceback";
import { useLibraryLists } from "./library-code";
import { isMonologObject, isPhpTitle, readMonologObjects, readPhpTrace } from "./php-trace";
import { pythonPathEnd, readTraceback } from "./python-traceback";
import { isRubyFrame, readBacktrace } from "./ruby-backtrace";
import { isRustErrorTitle, isRustPanic, readRustError, readRustPanic } from "./rust-backtrace";
import { byteAt, endsWith, find } from "./text";
import { RECOGNIZED, TraceLine } from "./trace-line";
import { FRAME, ROOT, startTrace, takeCause } from "./trace-model";
import { mayHaveEscapedTrace, unescapeLines } from "./unescape-lines";

/** A longer value is cut. @shared MAX_EXCEPTION_BYTES */
const MAX_VALUE_BYTES: usize = 400;
/** A JSON record may be a string in another one. */
const MAX_ESCAPE_LEVELS = 2;
const READERS = 10;
/** The start of the text of a line whose wrapper does not parse. */
const FAILED: u32 = 0xffffffff;
/** Room for the vector stores and loads after a decoded text. @shared TRACE_SLACK_BYTES */
const SLACK_BYTES: usize = 64;

/**
 * A line break, and pairs of bytes: `\n`, `#0`, `xc`, `Er` and `HP`, and at a distance of three, those of `throw` and `Traceback (`.
 * Every trace but an abort has one of them. Each byte is repeated 16 times, because a v128 constant is rebuilt on every iteration.
 */
const HINT_BYTES = "\n\\n#0xcErHPhwc(";
const HINTS = memory.data(15 * 16, 16);
/** The text at each level of escapes, as a span. */
const TEXTS = memory.data(8 * (MAX_ESCAPE_LEVELS + 1), 8);

function recognizes(reader: i32, line: TraceLine): bool {
  if (reader == 0) return isAtFrame(line);
  if (reader == 1) return pythonPathEnd(line) != 0;
  if (reader == 2) return isGoroutine(line);
  if (reader == 3) return isPhpTitle(line);
  if (reader == 4) return isRubyFrame(line);
  if (reader == 5) return isMonologObject(line);
  if (reader == 6) return isRustPanic(line);
  if (reader == 7) return isRustErrorTitle(line);
  return reader == 8 ? ginPathEnd(line) != 0 : isTracebackTitle(line);
}

function read(reader: i32, line: TraceLine): bool {
  if (reader == 0) return readAtFrames(line);
  if (reader == 1) return readTraceback(line);
  if (reader == 2) return readPanic(line);
  if (reader == 3) return readPhpTrace(line);
  if (reader == 4) return readBacktrace(line);
  if (reader == 5) return readMonologObjects(line);
  if (reader == 6) return readRustPanic(line);
  if (reader == 7) return readRustError(line);
  return reader == 8 ? readGinRecovery(line) : readLambdaTraceback(line);
}

/** Each reader runs at most once, so the time is linear. Of several traces, the first counts. */
function findInLines(start: usize, end: usize, needsFrame: bool): bool {
  const line = RECOGNIZED;
  let tried = 0;
  for (line.open(start, end); line.exists; line.next()) {
    for (let reader = 0; reader < READERS; reader++) {
      if ((tried & (1 << reader)) != 0 || !recognizes(reader, line)) continue;
      startTrace(needsFrame);
      if (read(reader, line)) return true;
      tried |= 1 << reader;
    }
  }
  return false;
}

/** Examines the first `levels` of `TEXTS`, in which no reader has found printed frames. */
function findWithoutFrames(levels: i32, workspace: usize): bool {
  startTrace(false);
  for (let level = 0; level < levels; level++) {
    const text = load<u64>(TEXTS + 8 * level);
    if (readJsonExceptions(spanAddress(text), spanAddress(text) + spanLength(text), workspace)) return true;
  }
  for (let level = 0; level < levels; level++) {
    const text = load<u64>(TEXTS + 8 * level);
    if (!crashReportIn(spanAddress(text), spanAddress(text) + spanLength(text))) continue;
    takeCause();
    return true;
  }
  return false;
}

/** Printed frames are the best evidence, then JSON objects, and then a report without frames. */
function findRootCause(text: u64, workspace: usize, needsFrame: bool): bool {
  let start = spanAddress(text);
  let end = start + spanLength(text);
  let target = workspace;
  let level = 0;
  for (; ; level++) {
    if (find(start, end, "\n") != 0 && findInLines(start, end, needsFrame)) return true;
    store<u64>(TEXTS + 8 * level, spanOf(start, u32(end - start)));
    if (level == MAX_ESCAPE_LEVELS || !mayHaveEscapedTrace(start, end)) break;
    end = unescapeLines(start, end, target);
    start = target;
    target = end + SLACK_BYTES;
  }
  return findWithoutFrames(level + 1, target);
}

/**
 * Appends a message as it is, or a name with single backslashes: Monolog doubles those of a namespace even where it writes real line
 * breaks. It stops one byte after `limit`.
 */
function append(target: usize, limit: usize, start: usize, end: usize, isName: bool): usize {
  let top = target;
  for (let at = start; at < end && top <= limit; at++) {
    if (isName && byteAt(at) == 0x5c && at + 1 < end && byteAt(at + 1) == 0x5c) at++;
    store<u8>(top++, byteAt(at));
  }
  return top;
}

/** Compilers number lambdas and anonymous classes, as in `lambda$main$0`, `<Load>b__1_0` and `main.func2`. An edit nearby renumbers them. */
function precedesOrdinal(start: usize, at: usize): bool {
  if (endsWith(start, at, "$") || endsWith(start, at, "__") || endsWith(start, at, "|")) return true;
  return endsWith(start, at, ".func") || endsWith(start, at, "__DisplayClass");
}

/** Appends part of a frame, without the numbers of lambdas and anonymous classes. */
function appendFrame(target: usize, limit: usize, start: usize, end: usize): usize {
  let top = target;
  let copied = start;
  for (let at = start; at < end; at++) {
    if (!isDigit(byteAt(at)) || !precedesOrdinal(start, at)) continue;
    top = append(top, limit, copied, at, true);
    at = afterDigits(at, end);
    while (at + 1 < end && (byteAt(at) == 0x5f || byteAt(at) == 0x2e) && isDigit(byteAt(at + 1))) at = afterDigits(at + 1, end);
    copied = at;
  }
  return append(top, limit, copied, end, true);
}

function appendWord(target: usize, word: string): usize {
  for (let index = 0; index < word.length; index++) store<u8>(target + index, load<u16>(changetype<usize>(word) + 2 * index));
  return target + word.length;
}

/** Without a frame of the application, a general type such as `Error` needs its message to tell failures apart. */
function writeSignature(target: usize): usize {
  const limit = target + MAX_VALUE_BYTES;
  let top = append(target, limit, ROOT.type, ROOT.typeEnd, true);
  if (!FRAME.exists) {
    const end = maskMessage(ROOT.message, ROOT.messageEnd, appendWord(top, ": "));
    return end == top + 2 ? top : end;
  }
  const hasBoth = FRAME.name < FRAME.nameEnd && FRAME.fileEnd != 0;
  top = appendWord(top, " in ");
  if (FRAME.owner < FRAME.ownerEnd) top = appendWord(appendFrame(top, limit, FRAME.owner, FRAME.ownerEnd), ".");
  top = appendFrame(top, limit, FRAME.name, FRAME.nameEnd);
  top = appendFrame(hasBoth ? appendWord(top, " (") : top, limit, FRAME.file, FRAME.fileEnd);
  return hasBoth ? appendWord(top, ")") : top;
}

/** Cuts a long value between two characters, and returns its end. */
function setValue(out: Vector, row: u32, start: usize, written: usize): usize {
  let end = written;
  if (end > start + MAX_VALUE_BYTES) for (end = start + MAX_VALUE_BYTES; end > start && (byteAt(end) & 0xc0) == 0x80; ) end--;
  setSpan(out, row, start, end, 0);
  return end;
}

@inline
function textOf(texts: Vector, records: usize, joined: usize, row: u32): u64 {
  const offset = usize(row) << 3;
  if (joined == 0 || load<u32>(records + offset, 4) <= 1) {
    const text = u64(i64At(texts, row));
    return u32(text) == FAILED ? 0 : text;
  }
  return spanOf(load<u32>(joined + offset), load<u32>(records + offset) - load<u32>(joined + offset));
}

/** `index` is that of the pair's first byte in `HINT_BYTES`. */
@inline
function matchPair(first: v128, second: v128, index: usize): v128 {
  return v128.and(i8x16.eq(first, v128.load(HINTS + 16 * index)), i8x16.eq(second, v128.load(HINTS + 16 * index + 16)));
}

@inline
function hasHint(start: usize, end: usize): bool {
  for (let at = start; at < end; at += 16) {
    const bytes = v128.load(at);
    const next = v128.load(at, 1);
    const fourth = v128.load(at, 3);
    const breaks = v128.or(i8x16.eq(bytes, v128.load(HINTS)), v128.or(matchPair(bytes, next, 1), matchPair(bytes, next, 3)));
    const pairs = v128.or(matchPair(bytes, next, 5), v128.or(matchPair(bytes, next, 7), matchPair(bytes, next, 9)));
    const words = v128.or(matchPair(bytes, fourth, 11), matchPair(bytes, fourth, 13));
    const bits = i8x16.bitmask(v128.or(breaks, v128.or(pairs, words)));
    if (bits != 0) return at + usize(ctz(bits)) < end;
  }
  return false;
}

/**
 * Writes the rows that may have a stack trace to `list`. Returns their number, and in the high half the length of the longest.
 * `joined` has the texts of wrapped records with several lines, or is 0.
 */
export function listPossibleTraces(texts: Vector, records: usize, joined: usize, list: usize, rows: u32): u64 {
  for (let index = 0; index < HINT_BYTES.length; index++) v128.store(HINTS + 16 * index, v128.load8_splat(changetype<usize>(HINT_BYTES) + 2 * index));
  let count: u32 = 0;
  let longest: u32 = 0;
  for (let row: u32 = 0; row < rows; row++) {
    const text = textOf(texts, records, joined, row);
    const start = spanAddress(text);
    const end = start + spanLength(text);
    if (!hasHint(start, end) && !mayBeAbort(start, end)) continue;
    store<u32>(list + (usize(count++) << 2), row);
    longest = max(longest, spanLength(text));
  }
  return u64(count) | (u64(longest) << 32);
}

/**
 * Fills the columns that are not 0, for the `count` rows in `list`. The other rows become NULL. `workspace` must hold the longest
 * text three times, each with SLACK_BYTES. `target` must hold MAX_VALUE_BYTES for each value, and for three more.
 */
export function findExceptions(texts: Vector, records: usize, joined: usize, list: usize, count: u32, libraries: usize, workspace: usize, target: usize, types: usize, messages: usize, signatures: usize, rows: u32): void {
  useLibraryLists(libraries);
  if (types != 0) memory.fill(changetype<Vector>(types).nulls, 1, rows);
  if (messages != 0) memory.fill(changetype<Vector>(messages).nulls, 1, rows);
  if (signatures != 0) memory.fill(changetype<Vector>(signatures).nulls, 1, rows);
  let top = target;
  for (let index: u32 = 0; index < count; index++) {
    const row = load<u32>(list + (usize(index) << 2));
    if (!findRootCause(textOf(texts, records, joined, row), workspace, signatures != 0)) continue;
    if (types != 0) top = setValue(changetype<Vector>(types), row, top, append(top, top + MAX_VALUE_BYTES, ROOT.type, ROOT.typeEnd, true));
    if (messages != 0) top = setValue(changetype<Vector>(messages), row, top, append(top, top + MAX_VALUE_BYTES, ROOT.message, ROOT.messageEnd, false));
    if (signatures != 0) top = setValue(changetype<Vector>(signatures), row, top, writeSignature(top));
  }
}
