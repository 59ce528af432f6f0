/**
 * Computes `_exception`, `_exception_message` and `_exception_signature`. The reference implementation is `src/engine/traces`, whose files
 * have the same names and explain the rules. A first pass lists the few records that may have a stack trace.
 */

import { maskMessage } from "../mask-patterns";
import { i64At, setI64, setNull, spanAddress, spanLength, spanOf, Vector } from "../vector";
import { isAtFrame, readAtFrames } from "./at-frames";
import { isTypeKey, readExceptionObjects } from "./exception-objects";
import { isGoroutine, readPanic } from "./go-panic";
import { useLibraryLists } from "./library-code";
import { isMonologObject, isPhpTitle, readMonologObjects, readPhpTrace } from "./php-trace";
import { pythonPathEnd, readTraceback } from "./python-traceback";
import { isRubyFrame, readBacktrace } from "./ruby-backtrace";
import { byteAt, find } from "./text";
import { RECOGNIZED, TraceLine } from "./trace-line";
import { FRAME, ROOT, startTrace } from "./trace-model";
import { mayHaveEscapedTrace, unescapeLines } from "./unescape-lines";

/** Keep in sync with traces/exception-values.ts. */
const MAX_VALUE_BYTES: usize = 400;
const MAX_ESCAPE_LEVELS = 2;
const READERS = 7;
/** The start of the text of a line whose wrapper does not parse. */
const FAILED: u32 = 0xffffffff;
/** Room for the vector stores and loads after a decoded text. */
const SLACK_BYTES: usize = 64;

/** A line break, `\n`, `#0` and `xc`, each repeated 16 times, because a v128 constant is rebuilt on every iteration. */
const HINTS = memory.data(7 * 16, 16);

function recognizes(reader: i32, line: TraceLine): bool {
  if (reader == 0) return isAtFrame(line);
  if (reader == 1) return pythonPathEnd(line) != 0;
  if (reader == 2) return isGoroutine(line);
  if (reader == 3) return isPhpTitle(line);
  if (reader == 4) return isTypeKey(line);
  return reader == 5 ? isRubyFrame(line) : isMonologObject(line);
}

function read(reader: i32, line: TraceLine): bool {
  if (reader == 0) return readAtFrames(line);
  if (reader == 1) return readTraceback(line);
  if (reader == 2) return readPanic(line);
  if (reader == 3) return readPhpTrace(line);
  if (reader == 4) return readExceptionObjects(line);
  return reader == 5 ? readBacktrace(line) : readMonologObjects(line);
}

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

function findRootCause(text: u64, workspace: usize, needsFrame: bool): bool {
  let start = spanAddress(text);
  let end = start + spanLength(text);
  let target = workspace;
  for (let level = 0; level <= MAX_ESCAPE_LEVELS; level++) {
    if (find(start, end, "\n") != 0 && findInLines(start, end, needsFrame)) return true;
    if (level == MAX_ESCAPE_LEVELS || !mayHaveEscapedTrace(start, end)) break;
    end = unescapeLines(start, end, target);
    start = target;
    target = end + SLACK_BYTES;
  }
  return false;
}

/** Appends a name with single backslashes, or a message as it is. It stops one byte after `limit`. */
function append(target: usize, limit: usize, start: usize, end: usize, isName: bool): usize {
  let top = target;
  for (let at = start; at < end && top <= limit; at++) {
    if (isName && byteAt(at) == 0x5c && at + 1 < end && byteAt(at + 1) == 0x5c) at++;
    store<u8>(top++, byteAt(at));
  }
  return top;
}

function appendWord(target: usize, word: string): usize {
  for (let index = 0; index < word.length; index++) store<u8>(target + index, load<u16>(changetype<usize>(word) + 2 * index));
  return target + word.length;
}

function writeSignature(target: usize): usize {
  const limit = target + MAX_VALUE_BYTES;
  let top = append(target, limit, ROOT.type, ROOT.typeEnd, true);
  if (!FRAME.exists) {
    const end = maskMessage(ROOT.message, ROOT.messageEnd, appendWord(top, ": "));
    return end == top + 2 ? top : end;
  }
  const hasBoth = FRAME.name < FRAME.nameEnd && FRAME.fileEnd != 0;
  top = append(appendWord(top, " in "), limit, FRAME.name, FRAME.nameEnd, true);
  top = append(hasBoth ? appendWord(top, " (") : top, limit, FRAME.file, FRAME.fileEnd, true);
  return hasBoth ? appendWord(top, ")") : top;
}

/** Cuts a long value between two characters, and returns its end. */
function setValue(out: Vector, row: u32, start: usize, written: usize): usize {
  let end = written;
  if (end > start + MAX_VALUE_BYTES) for (end = start + MAX_VALUE_BYTES; end > start && (byteAt(end) & 0xc0) == 0x80; ) end--;
  setI64(out, row, spanOf(start, u32(end - start)));
  setNull(out, row, 0);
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

@inline
function hasHint(start: usize, end: usize): bool {
  for (let at = start; at < end; at += 16) {
    const bytes = v128.load(at);
    const next = v128.load(at, 1);
    const escapes = v128.and(i8x16.eq(bytes, v128.load(HINTS, 16)), i8x16.eq(next, v128.load(HINTS, 32)));
    const octals = v128.and(i8x16.eq(bytes, v128.load(HINTS, 48)), i8x16.eq(next, v128.load(HINTS, 64)));
    const words = v128.and(i8x16.eq(bytes, v128.load(HINTS, 80)), i8x16.eq(next, v128.load(HINTS, 96)));
    const bits = i8x16.bitmask(v128.or(v128.or(i8x16.eq(bytes, v128.load(HINTS)), escapes), v128.or(octals, words)));
    if (bits != 0) return at + usize(ctz(bits)) < end;
  }
  return false;
}

/**
 * Writes the rows that may have a stack trace to `list`. Returns their number, and in the high half the length of the longest.
 * `joined` has the texts of wrapped records with several lines, or is 0.
 */
export function listPossibleTraces(texts: Vector, records: usize, joined: usize, list: usize, rows: u32): u64 {
  const hints = "\n\\n#0xc";
  for (let index = 0; index < hints.length; index++) v128.store(HINTS + 16 * index, v128.load8_splat(changetype<usize>(hints) + 2 * index));
  let count: u32 = 0;
  let longest: u32 = 0;
  for (let row: u32 = 0; row < rows; row++) {
    const text = textOf(texts, records, joined, row);
    if (!hasHint(spanAddress(text), spanAddress(text) + spanLength(text))) continue;
    store<u32>(list + (usize(count++) << 2), row);
    longest = max(longest, spanLength(text));
  }
  return u64(count) | (u64(longest) << 32);
}

/**
 * Fills the columns that are not 0, for the `count` rows in `list`. The other rows become NULL. `workspace` must hold the longest
 * text twice, each with SLACK_BYTES. `target` must hold MAX_VALUE_BYTES for each value, and for three more.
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
