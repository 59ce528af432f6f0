/**
 * Finds the crashes among the lines of one stream.
 *
 *     panic: no cart             the head: the lines before the first frame that introduce it
 *
 *     goroutine 1 [running]:     a frame
 *     main.total(...)            the tail of that frame, which reaches the next one
 *         /app/cart.go:3         a frame
 *     exit status 2              the tail of the last frame
 *
 * Only a frame proves a crash, so sentences and damaged records never become one. Each decision depends on the lines within two
 * windows of a frame, so a scan that starts anywhere finds the same crashes.
 */

import { isDigit, isLetter, isUpper } from "../ascii";
import { MESSAGES } from "../record-shapes";
import { shellReportIn } from "../traces/abort-lines";
import { byteAt, find, startsWith } from "../traces/text";
import { crashShapes, kindAt, nextLine, positionOf, previousLine, windowBytes } from "./crash-text";
import { AT, BLANK, EXCEPTION, GOROUTINE, HEADER, isBoundary, isFrame, isNameByte, LINK, mentionsProblem, NO_KIND, OPENER, FATAL, PYTHON, RAISED, SOURCE, STRUCTURED, TEXT, textBody, textEnd, textStart, TRACE, TRAILER } from "./line-kinds";

/** The roles of a line. */
export const OUTSIDE: u32 = 0;
export const FIRST: u32 = 1;
export const INSIDE: u32 = 2;

/** @shared */
const MAX_MESSAGE_LINES = 8;
const MAX_GAP_LINES = 16;

/** The position of the last line of the previous trace, or 0. */
let takenUntil: usize = 0;
/** Whether the last tail had a link, and the kind of the line after it. */
let hasLink = false;
let kindAfterTail: u32 = NO_KIND;

@inline
function isNear(frame: usize, line: usize): bool {
  return usize(abs<i64>(i64(positionOf(line)) - i64(positionOf(frame)))) <= windowBytes();
}

function kindNear(frame: usize, line: usize): u32 {
  return line != 0 && positionOf(line) > takenUntil && isNear(frame, line) ? kindAt(line) : NO_KIND;
}

function reportsProblem(line: usize): bool {
  kindAt(line);
  return mentionsProblem();
}

function withLead(frame: usize, first: usize): usize {
  if (kindAt(first) != EXCEPTION && !startsWith(textStart, textEnd, "Traceback ") && !startsWith(textStart, textEnd, "  +")) return first;
  const lead = previousLine(first);
  const before = kindNear(frame, lead);
  return (before == HEADER || (before == TEXT && !isTorn(lead))) && reportsProblem(lead) ? lead : first;
}

function firstOpener(frame: usize, opener: usize): usize {
  let first = opener;
  while (kindNear(frame, previousLine(first)) == OPENER) first = previousLine(first);
  let cause = first;
  for (let back = 1; back <= 4; back++) {
    cause = previousLine(cause);
    if (kindNear(frame, cause) != (back == 2 ? LINK : back == 4 ? EXCEPTION : BLANK)) return first;
  }
  return cause;
}

/** Returns the first line of the crash, or 0. `taken` is the position of the last line of the stream's previous trace, or 0. */
export function headOf(frame: usize, taken: usize): usize {
  takenUntil = taken;
  const own = kindAt(frame);
  if (own == FATAL) return frame;
  let top = frame;
  let exception: usize = 0;
  let text: usize = 0;
  let at = previousLine(frame);
  for (let texts = 0; texts <= MAX_MESSAGE_LINES; at = previousLine(at)) {
    const kind = kindNear(frame, at);
    if (kind == NO_KIND || isBoundary(kind)) break;
    if (kind == OPENER || kind == RAISED) return withLead(frame, firstOpener(frame, at));
    if (kind == EXCEPTION && exception == 0) exception = at;
    if (kind == TEXT && text == 0) text = at;
    if (kind == TEXT || kind == EXCEPTION) texts++;
    if (kind != BLANK) top = at;
  }
  if (exception != 0) return withLead(frame, exception);
  const before = kindNear(frame, at);
  if (before == HEADER && reportsProblem(at)) return at;
  if (text != 0 && isTorn(text)) return 0;
  const message = text != 0 ? text : before == HEADER ? at : 0;
  if (message != 0) return own != SOURCE || reportsProblem(message) ? message : 0;
  return before == STRUCTURED && own != SOURCE ? top : 0;
}

function isExceptionName(): bool {
  if (!isLetter(byteAt(textStart)) && byteAt(textStart) != 0x5f) return false;
  let at = textStart;
  while (at < textEnd && (isNameByte(byteAt(at)) || byteAt(at) == 0x3c || byteAt(at) == 0x3e)) at++;
  return at == textEnd || byteAt(at) == 0x3a;
}

@inline
function textStartsWith(word: string): bool {
  return startsWith(textStart, textEnd, word);
}

function isDetail(): bool {
  if (textStartsWith("LINE ")) return textStart + 5 < textEnd && isDigit(byteAt(textStart + 5));
  if (textStartsWith("DETAIL:  ") || textStartsWith("HINT:  ") || textStartsWith("CONTEXT:  ") || textStartsWith("QUERY:  ")) return true;
  return textStartsWith("[SQL: ") || textStartsWith("[parameters: ") || textStartsWith("(Background on ");
}

function isTorn(line: usize): bool {
  kindAt(line);
  const brace = find(textStart, textEnd, "{");
  const end = brace == 0 ? textEnd : brace;
  if (find(textStart, end, '":"') != 0 || find(textStart, end, '": "') != 0 || find(textStart, end, '","') != 0) return true;
  return find(textStart, end, '"}') != 0 || find(textStart, end, '="') != 0;
}

/** `line` was last classified. */
function continuesMessage(frame: usize, line: usize): bool {
  const isSentence = textStart + 1 < textEnd && isLetter(byteAt(textStart)) && !isUpper(byteAt(textStart + 1));
  if (isDetail() || ((crashShapes().rules & MESSAGES) != 0 && isSentence && !isTorn(line))) return true;
  return find(textStart, textEnd, " ") == 0 && kindNear(frame, nextLine(line)) == TRACE && textBody > textStart;
}

/** Tests for what PHP, sanitizers and Go print between two frames: a wrapper, an address, a heading, omitted frames, or a call. */
function startsGap(line: usize): bool {
  const kind = kindAt(line);
  if (kind == NO_KIND) return false;
  if (kind == RAISED || textStartsWith("Next ") || textStartsWith("0x") || textStartsWith("previously ") || textStartsWith("Thread T")) return true;
  if (textStartsWith("runtime stack:") || textStartsWith("[originating ") || textStartsWith("...")) return true;
  const open = find(textStart, textEnd, "(");
  return open > textStart && find(textStart, open, " ") == 0;
}

/** Returns the last line of a frame's tail, which may be the frame itself. Sets `hasLink` and `kindAfterTail`. */
function tailOf(frame: usize, own: u32): usize {
  const isPython = own == PYTHON;
  let awaitsMessage = false;
  let isIndented = false;
  let isFromShell = false;
  if (isPython || own == FATAL) {
    kindAt(frame);
    isIndented = textBody > textStart;
    isFromShell = shellReportIn(textStart, textEnd);
    awaitsMessage = isPython ? byteAt(textBody) != 0x7c : byteAt(textEnd - 1) == 0x3a;
  }
  let messageLines = 0;
  let last = frame;
  hasLink = false;
  for (let count = 1; ; count++) {
    const at = nextLine(last);
    let kind = kindAt(at);
    // Each line of the JVM's report of a fatal error starts with `#`.
    if (own == FATAL && (kind == FATAL || kind == TEXT) && byteAt(textStart) == 0x23 && isNear(frame, at)) kind = TRACE;
    kindAfterTail = kind;
    // The report of a shell ends the crash of its child.
    if (kind == FATAL && !isFromShell && isNear(frame, at) && shellReportIn(textStart, textEnd)) return at;
    if (kind == NO_KIND || isFrame(kind) || isBoundary(kind)) break;
    const near = isNear(frame, at);
    if (kind == BLANK) {
      awaitsMessage = false;
      messageLines = 0;
    } else if (awaitsMessage && near && (kind == TEXT || kind == EXCEPTION || kind == TRACE) && textBody == textStart) {
      if (!isPython || isExceptionName()) {
        awaitsMessage = false;
        messageLines = 1;
      } else if (isIndented || count > 2) break;
    } else if (kind == TEXT) {
      if (messageLines == 0 || messageLines > MAX_MESSAGE_LINES || !near || !continuesMessage(frame, at)) break;
      messageLines++;
    } else if (kind != TRACE && kind != LINK && !(kind == TRAILER && near)) break;
    if (kind == LINK) hasLink = true;
    if (kind == TRACE && textBody > textStart && startsWith(textBody, textEnd, "... ")) hasLink = false;
    last = at;
  }
  return last;
}

@inline
function familyOf(kind: u32): u32 {
  return kind == GOROUTINE ? SOURCE : kind;
}

/** Returns the frame with which the trace continues after some lines that are not in the tail, or 0. `end` is the first of them. */
function frameAfterGap(frame: usize, own: u32, end: usize): usize {
  const needsLink = own == AT || own == PYTHON;
  if (!needsLink && own != FATAL && !startsGap(end)) return 0;
  let gapLines = 0;
  for (let at = end; needsLink ? hasLink || own != AT : gapLines <= MAX_GAP_LINES; at = nextLine(at)) {
    gapLines++;
    const kind = kindNear(frame, at);
    if (kind == NO_KIND || isBoundary(kind) || kind == FATAL) break;
    if (isFrame(kind)) return (own == FATAL || familyOf(kind) == familyOf(own)) && (hasLink || !needsLink) ? at : 0;
    if (kind == OPENER && !(hasLink && own == PYTHON)) break;
    if (kind == RAISED && !(own == SOURCE && at == end)) break;
    if (kind == EXCEPTION && !needsLink && own != FATAL) break;
    if (kind == LINK) hasLink = true;
  }
  return 0;
}

/** Returns the last line of the trace whose first frame was last passed to {@link headOf}. */
export function lastLineOf(first: usize): usize {
  let frame = first;
  let own = kindAt(frame);
  while (true) {
    const last = tailOf(frame, own);
    if (isFrame(kindAfterTail) && kindAfterTail != FATAL) {
      frame = nextLine(last);
      own = kindAfterTail;
      continue;
    }
    frame = frameAfterGap(frame, own, nextLine(last));
    if (frame == 0) return last;
    own = kindAt(frame);
  }
  return 0;
}
