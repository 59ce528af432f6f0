/** Reads PHP's stack traces, which start with the root cause, and those of Monolog's line format, which end with it. */

import { afterDigits } from "../ascii";
import { customClassBefore, customClassIn } from "./custom-classes";
import { afterName, headingOf, thrownAt } from "./exception-lines";
import { isOwnPath } from "./library-code";
import { after, equals, find, findEnd, findLast, startsWith } from "./text";
import { CURSOR, PEEK, TraceLine } from "./trace-line";
import { PARSED, takeCause, takeFrame, wantsFrame } from "./trace-model";

/** The path that `beforePosition` has found. It may be empty. */
let path: usize = 0;
let pathEnd: usize = 0;

/** Returns the end of the message in `message in /app/Cart.php:12`. */
function beforePosition(start: usize, end: usize, word: string): usize {
  const at = findLast(start, end, word);
  const suffix: usize = at == 0 ? 0 : find(at, end, ".php:");
  path = suffix == 0 ? end : at + usize(word.length);
  pathEnd = suffix == 0 ? end : suffix + 4;
  return suffix == 0 ? end : at;
}

/** Returns the address after `#12 `, or 0. */
function entryOf(line: TraceLine): usize {
  const number = after(line.start, line.end, "#");
  const digitsEnd: usize = number == 0 ? 0 : afterDigits(number, line.end);
  return digitsEnd == number ? 0 : after(digitsEnd, line.end, " ");
}

/**
 * Starts with the position that `beforePosition` has found, and moves `line` over the entries. Each entry has the position of a call,
 * so the function that contains a position is in the next entry.
 */
function offerFrames(line: TraceLine): void {
  for (let entry = entryOf(line); entry != 0; entry = entryOf(line.next())) {
    const colon = find(entry, line.end, ": ");
    const name = colon == 0 ? entry : colon + 2;
    const open = find(name, line.end, "(");
    if (isOwnPath(path, pathEnd)) {
      const nameEnd = open == 0 ? line.end : open;
      // Since PHP 8.4, the name of a closure has its path and line.
      const closure = find(name, nameEnd, "{closure:");
      if (closure == 0) takeFrame(name, nameEnd, path, pathEnd);
      else takeFrame(closure + 1, closure + 8, path, pathEnd);
      return;
    }
    path = entry;
    pathEnd = max(entry, findLast(entry, colon, "("));
  }
  if (isOwnPath(path, pathEnd)) takeFrame(0, 0, path, pathEnd);
}

/** `start` may be 0. */
function thrownBeforePosition(start: usize, end: usize): bool {
  return start != 0 && thrownAt(start, beforePosition(start, end, " in "));
}

/** Without a message, the position directly follows the class. */
function customClassOf(title: TraceLine): bool {
  const heading = PEEK.copy(title).previous();
  return customClassIn(heading.start, beforePosition(heading.start, heading.end, " in "), true) || customClassBefore(title);
}

function rootBefore(title: TraceLine): bool {
  for (const line = PEEK.copy(title).previous(); line.exists; line.previous()) {
    if (thrownBeforePosition(findEnd(line.start, line.end, "Uncaught "), line.end)) return true;
  }
  if (!headingOf(title, true) && !customClassOf(title)) return false;
  PARSED.messageEnd = beforePosition(PARSED.message, PARSED.messageEnd, " in ");
  return true;
}

export function isPhpTitle(line: TraceLine): bool {
  return equals(line.start, line.end, "Stack trace:");
}

export function readPhpTrace(title: TraceLine): bool {
  const entry = PEEK.copy(title).next();
  if (!startsWith(entry.start, entry.end, "#0 ") || !rootBefore(title)) return false;
  takeCause();
  // Its wrappers follow, so the first own frame of any trace is the right one.
  for (const line = CURSOR.copy(title); wantsFrame && line.exists; line.next()) {
    if (!isPhpTitle(line)) continue;
    const heading = PEEK.copy(line).previous();
    beforePosition(heading.start, heading.end, " in ");
    offerFrames(PEEK.copy(line).next());
  }
  return true;
}

/** Reads `[object] (Type(code: 0): message at /app/Cart.php:12)`. Of several in one line, the last is the root cause. */
export function isMonologObject(line: TraceLine): bool {
  let type = findEnd(line.start, line.end, "[object] (");
  for (let next = type; next != 0; next = findEnd(type, line.end, "[object] (")) type = next;
  const typeEnd: usize = type == 0 ? 0 : afterName(type, line.end);
  const message = typeEnd > type && startsWith(typeEnd, line.end, "(code: ") ? findEnd(typeEnd, line.end, "): ") : 0;
  return message != 0 && PARSED.set(type, typeEnd, message, beforePosition(message, line.end, " at "));
}

export function readMonologObjects(first: TraceLine): bool {
  for (const line = CURSOR.copy(first); line.exists; line.next()) {
    const isObject = isMonologObject(line);
    if (isObject) takeCause();
    if (!wantsFrame) continue;
    const entries = PEEK.copy(line).next();
    const hasEntries = equals(entries.start, entries.end, "[stacktrace]");
    if (!isObject && !hasEntries) continue;
    if (hasEntries) entries.next();
    else entries.leave();
    beforePosition(line.start, line.end, " at ");
    offerFrames(entries);
  }
  return true;
}
