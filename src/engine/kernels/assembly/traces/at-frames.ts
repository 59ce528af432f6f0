/** Reads the stack traces of the JVM, .NET and Node.js, whose frames start with `at` and follow their exception. */

import { beforeDigits } from "../ascii";
import { afterLast } from "../bytes";
import { customClassBefore } from "./custom-classes";
import { headingOf, isCapitalized, isNamedAsException, isQualified, thrownAt } from "./exception-lines";
import { isOwnMethod, isOwnPath } from "./library-code";
import { after, byteAt, endsWith, equals, find, findEnd, startsWith } from "./text";
import { CURSOR, TraceLine } from "./trace-line";
import { PARSED, ROOT, takeCause, takeFrame, takeWrapper, wantsFrame } from "./trace-model";

/** `start` follows `at `. Returns the end of a qualified method, or 0. */
function methodEnd(start: usize, end: usize): usize {
  const open = find(start, end, "(");
  return open != 0 && find(start, open, " ") == 0 && find(start, open, ".") != 0 ? open : 0;
}

/** Returns the start of the `:line:column` that ends a frame of Node.js, or 0. The properties of an error may follow its last frame. */
function positionOf(start: usize, end: usize): usize {
  let at = end - (endsWith(start, end, " {") ? 2 : usize(endsWith(start, end, ",")));
  at -= usize(endsWith(start, at, ")"));
  for (let count = 0; count < 2; count++) {
    const digits = beforeDigits(start, at);
    if (digits == at || !endsWith(start, digits, ":")) return 0;
    at = digits - 1;
  }
  // `at 12:30:00` is a time. The space of `at ` precedes `start`.
  const hour = beforeDigits(start, at);
  return hour < at && (byteAt(hour - 1) == 0x20 || byteAt(hour - 1) == 0x54) ? 0 : at;
}

export function isAtFrame(line: TraceLine): bool {
  const start = after(line.start, line.end, "at ");
  return start != 0 && (methodEnd(start, line.end) != 0 || positionOf(start, line.end) != 0);
}

function offerFrame(start: usize, end: usize): void {
  const method = methodEnd(start, end);
  if (method != 0) {
    // A module or a class loader precedes a slash.
    const name = afterLast(start, method, 0x2f);
    // A class that is generated at run time, such as `Order$HibernateProxy$ykFzq1Ee` or `$Proxy123`, has no source.
    const isGenerated = find(name, method, "$") != 0 && find(start, end, "(Unknown Source)") != 0;
    if (isOwnMethod(name, method) && !isGenerated) takeFrame(name, method, 0, 0);
    return;
  }
  const position = positionOf(start, end);
  if (position == 0) return;
  const call = max(start, after(start, position, "async "));
  const open = find(call, position, " (");
  const path = open == 0 ? call : open + 2;
  if (isOwnPath(path, position)) takeFrame(call, max(call, open), path, position);
}

/** `start` may be 0. */
function causeIn(start: usize, end: usize): bool {
  if (start == 0 || !thrownAt(max(start, after(start, end, "[")), end)) return false;
  return isQualified(PARSED.type, PARSED.typeEnd) || isCapitalized(PARSED.type, PARSED.typeEnd);
}

/** .NET Framework prints the inner exceptions on the same line. The frames start with those of the innermost one. */
function takeInnermost(): void {
  do {
    takeCause();
    const inner = findEnd(ROOT.message, ROOT.messageEnd, " ---> ");
    if (inner == 0 || !thrownAt(inner, ROOT.messageEnd)) return;
  } while (isQualified(PARSED.type, PARSED.typeEnd));
}

export function readAtFrames(frames: TraceLine): bool {
  // The positions in a backtrace of Rust look like frames of Node.js.
  if (find(frames.start, frames.end, ".rs:") != 0) return false;
  const isScript = methodEnd(frames.start + 3, frames.end) == 0;
  if (headingOf(frames, isScript)) takeInnermost();
  else if (isScript && customClassBefore(frames)) takeCause();
  else return false;
  let isSuppressed = false;
  let isInMessage = false;
  let isMemberNext = false;
  for (const line = CURSOR.copy(frames); line.exists; line.next()) {
    const start = line.start;
    const end = line.end;
    // A suppressed exception and its causes are indented like frames.
    if (isSuppressed) isSuppressed = line.indent >= frames.indent || !startsWith(start, end, "Caused by: ");
    else isSuppressed = startsWith(start, end, "Suppressed: ");
    // Reactor moves the frames of an exception into a suppressed one.
    if (isSuppressed) isSuppressed = !equals(start, end, "Original Stack Trace:") && !equals(start, end, "Stack trace:");
    if (isSuppressed) continue;
    if ((load<u32>(start) & 0xffffff) == 0x207461 && start + 3 <= end) {
      if (wantsFrame) offerFrame(start + 3, end);
      isInMessage = false;
      continue;
    }
    const lead = after(start, end, "Caused by: ") | after(start, end, "caused by: ") | after(start, end, "[cause]: ");
    const isCause = causeIn(isMemberNext ? start : lead, end);
    isMemberNext = equals(start, end, "[errors]: [");
    if (isCause) takeCause();
    else if (causeIn(after(start, end, "Wrapped by: "), end)) takeWrapper();
    else if (!isInMessage && thrownAt(start, end) && isNamedAsException(start, PARSED.typeEnd)) break;
    else continue;
    isInMessage = true;
  }
  return true;
}
