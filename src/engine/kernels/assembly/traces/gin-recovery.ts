/**
 * Reads the panics that Gin recovers. A function is named only if its source file is on the machine.
 *
 *     [Recovery] 2026/03/02 - 10:15:30 panic recovered:
 *     runtime error: index out of range [3] with length 0
 *     /srv/shop/main.go:5 (0x65f45a)
 *         (*Cart).Item: return c.items[i]
 */

import { afterDigits } from "../ascii";
import { equalBytes } from "../bytes";
import { isOwnGoFunction, isOwnPath } from "./library-code";
import { find, findEnd, startsWith } from "./text";
import { CURSOR, TraceLine } from "./trace-line";
import { PARSED, takeCause, takeFrame, wantsFrame } from "./trace-model";

/** Returns the end of the path in a frame, or 0 if the line is not a frame. */
export function ginPathEnd(line: TraceLine): usize {
  const number = findEnd(line.start, line.end, ".go:");
  const numberEnd: usize = number == 0 ? 0 : afterDigits(number, line.end);
  return numberEnd > number && startsWith(numberEnd, line.end, " (0x") ? number - 1 : 0;
}

function offerFrames(frames: TraceLine): void {
  // The runtime's frames show where the standard library is. With `-trimpath`, its paths are those of its packages.
  let standard: usize = 0;
  let standardLength: usize = 0;
  for (const line = CURSOR.copy(frames); standard == 0 && line.exists; line.next()) {
    const runtime = find(line.start, ginPathEnd(line), "/src/runtime/");
    if (runtime == 0) continue;
    standard = line.start;
    standardLength = runtime + 5 - standard;
  }
  for (const line = CURSOR.copy(frames); wantsFrame && line.exists; ) {
    const path = line.start;
    const end = ginPathEnd(line);
    line.next();
    if (end == 0 || !isOwnPath(path, end) || !isOwnGoFunction(path, end)) continue;
    if (standard != 0 && path + standardLength <= end && equalBytes(standard, path, u32(standardLength))) continue;
    takeFrame(line.start, max(line.start, find(line.start, line.end, ": ")), path, end);
  }
}

export function readGinRecovery(frames: TraceLine): bool {
  const type = find(frames.textStart, frames.first, "panic");
  if (type == 0) return false;
  const message = CURSOR.copy(frames).previous();
  PARSED.set(type, type + 5, message.start, message.end);
  takeCause();
  if (wantsFrame) offerFrames(frames);
  return true;
}
