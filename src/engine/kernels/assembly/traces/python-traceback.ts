/** Reads Python's tracebacks, which start with the root cause, and print each exception after its frames. */

import { afterDigits, isLetter } from "../ascii";
import { isNamedAsException, isParsedType, thrownAt } from "./exception-lines";
import { isOwnPath } from "./library-code";
import { after, byteAt, endsWith, equals, find, startsWith } from "./text";
import { CURSOR, PEEK, TraceLine } from "./trace-line";
import { PARSED, ROOT, takeCause, takeFrame, takeWrapper, wantsFrame } from "./trace-model";

/** How the next exception relates to those so far, if one is expected. */
const NOTHING = 0;
const WRAPPER = 1;
const INNER = 2;

/** The start of the path, and the end of the line number, in the latest frame that `pythonPathEnd` has accepted. */
let path: usize = 0;
let numberEnd: usize = 0;

/** Returns the address of the quote after the path of a frame, or 0 if the line is not a frame. */
export function pythonPathEnd(line: TraceLine): usize {
  path = after(line.start, line.end, 'File "');
  if (path == 0) return 0;
  // CSV doubles the quotes.
  path += usize(startsWith(path, line.end, '"'));
  const quote = find(path, line.end, '"');
  if (quote <= path) return 0;
  const number = after(quote, line.end, '", line ') | after(quote, line.end, '"", line ');
  if (number == 0) return 0;
  numberEnd = afterDigits(number, line.end);
  return numberEnd > number ? quote : 0;
}

function isLink(line: TraceLine): bool {
  return startsWith(line.start, line.end, "During handling of the above") || startsWith(line.start, line.end, "The above exception was");
}

/** Takes the line if it is a frame of the application, in place of any earlier one. */
export function offerPythonFrame(line: TraceLine): void {
  const quote = pythonPathEnd(line);
  if (quote == 0 || !endsWith(path, quote, ".py") || !isOwnPath(path, quote)) return;
  const name = after(numberEnd, line.end, ", in ");
  takeFrame(name == 0 ? line.end : name, line.end, path, quote);
}

/** Offers the last own frame among the lines from `first` up to `exception`. */
function offerFrames(first: usize, exception: TraceLine): void {
  for (const line = PEEK.copy(exception).previous(); wantsFrame && line.exists && line.first >= first; line.previous()) {
    offerPythonFrame(line);
  }
}

/** Whether the message of an exception is the traceback of another, between `"""` lines. Celery thus wraps the errors of its workers. */
function quotesTraceback(exception: TraceLine): bool {
  const line = PEEK.copy(exception).next();
  if (ROOT.message < ROOT.messageEnd || !equals(line.start, line.end, '"""')) return false;
  line.next();
  return equals(line.start, line.end, "Traceback (most recent call last):");
}

export function readTraceback(frames: TraceLine): bool {
  let hasTitle = false;
  let hasLink = false;
  let hasRoot = false;
  const line = CURSOR.copy(frames);
  for (line.seek(line.textStart); line.first < frames.first; line.next()) {
    hasTitle = hasTitle || endsWith(line.start, line.end, "Traceback (most recent call last):");
    if (hasLink || !isLink(line)) continue;
    hasLink = true;
    // A cause that was never raised has no frames. A blank line separates it from the link.
    const cause = PEEK.copy(line).previous().previous();
    hasRoot = thrownAt(cause.start, cause.end) && isParsedType();
    if (hasRoot) takeCause();
  }
  let next = WRAPPER;
  let frameIndent = -1;
  let first = line.first;
  for (; line.exists; line.next()) {
    const start = line.start;
    if (pythonPathEnd(line) != 0) {
      if (next == NOTHING) break;
      frameIndent = line.indent;
    } else if (next == NOTHING) {
      // `+-+-` precedes the first member of an exception group, and `+--` each of the others.
      if (startsWith(start, line.end, "+--")) break;
      if (isLink(line)) next = WRAPPER;
      else if (startsWith(start, line.end, "+-+-") && endsWith(ROOT.type, ROOT.typeEnd, "Group")) next = INNER;
    } else if ((frameIndent < 0 || line.indent <= frameIndent) && thrownAt(start, line.end)) {
      // Lines of source code are indented further than their frame.
      const isName = isLetter(byteAt(start)) || byteAt(start) == 0x5f;
      if (!isNamedAsException(start, PARSED.typeEnd) && !(hasTitle && line.indent < frameIndent && isName)) continue;
      const isRoot = next == INNER || !hasRoot;
      if (isRoot) takeCause();
      else takeWrapper();
      offerFrames(first, line);
      hasRoot = true;
      next = isRoot && quotesTraceback(line) ? INNER : NOTHING;
      frameIndent = -1;
      first = line.last;
    }
  }
  return hasRoot;
}
