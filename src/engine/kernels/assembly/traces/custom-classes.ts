/** Finds the class that heads a stack trace of Node.js or PHP, whatever its name ends in. The result is in `PARSED`. */

import { isUpper } from "../ascii";
import { afterName, isCapitalized, isNamedAsException, isQualified, thrownAt } from "./exception-lines";
import { byteAt, endsWith, find } from "./text";
import { PEEK, TraceLine } from "./trace-line";
import { PARSED, Thrown } from "./trace-model";

const FIRST = changetype<Thrown>(memory.data(offsetof<Thrown>()));

/** A name with a dot is a logger or a channel, as in `App.ERROR`. */
function mayBeClass(start: usize, end: usize): bool {
  return find(start, end, ".") == 0 && (isCapitalized(start, end) || isQualified(start, end));
}

/** Tests for a name that cannot be a word of a sentence, such as `NotFound` or `Shop\Gone`. */
function isDistinctive(name: Thrown): bool {
  for (let at = name.type + 1; at < name.typeEnd; at++) {
    if (byteAt(at) == 0x5c || (isUpper(byteAt(at)) && byteAt(at - 1) - 0x61 < 26)) return true;
  }
  return isNamedAsException(name.type, name.typeEnd);
}

/** Node.js prints frames after these labels too, for `console.trace` and `--trace-warnings`. */
function isDiagnostic(start: usize, end: usize): bool {
  return find(start, end, "Trace:") != 0 || endsWith(start, end, "Trace") || find(start, end, "Warning: ") != 0;
}

/** In `Orders: NotFound: no user`, the first name is a label. In `NotFound: User: 7`, the second is part of the message. */
function skipLabel(): void {
  FIRST.copy(PARSED);
  const hasSecond = thrownAt(FIRST.message, FIRST.messageEnd) && PARSED.message < PARSED.messageEnd && mayBeClass(PARSED.type, PARSED.typeEnd);
  if (!hasSecond || (isDistinctive(FIRST) && !isDistinctive(PARSED))) PARSED.copy(FIRST);
}

/** Only the line directly before the frames can have a class without a message, or one whose name is a plain word. */
export function customClassIn(start: usize, end: usize, isAdjacent: bool): bool {
  for (let at = start; at < end; at = afterName(at, end) + 1) {
    if (!mayBeClass(at, afterName(at, end)) || !thrownAt(at, end)) continue;
    skipLabel();
    if (PARSED.message < end) return isAdjacent || isDistinctive(PARSED);
    return isAdjacent && !endsWith(start, end, ":") && (at == start || isDistinctive(PARSED));
  }
  return false;
}

/** Uses `PEEK`. */
export function customClassBefore(frames: TraceLine): bool {
  let isAdjacent = true;
  for (const line = PEEK.copy(frames).previous(); line.exists; line.previous()) {
    if (isDiagnostic(line.start, line.end)) return false;
    if (customClassIn(line.start, line.end, isAdjacent)) return true;
    isAdjacent = false;
  }
  return false;
}
