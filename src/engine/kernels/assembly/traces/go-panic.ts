/** Reads Go's panics, which have no type. Only the first goroutine counts. */

import { afterLast } from "../bytes";
import { isOwnGoFunction, isOwnPath } from "./library-code";
import { endsWith, equals, find, findEnd, findLast, startsWith } from "./text";
import { CURSOR, TraceLine } from "./trace-line";
import { FRAME, PARSED, takeCause, takeFrame, wantsFrame } from "./trace-model";

/** Tests for `goroutine 19 [running]:`. Since Go 1.27, labels may precede the colon, as in `[running] {grpc.method: /shop.Cart/Total}:`. */
export function isGoroutine(line: TraceLine): bool {
  const stateEnd: usize = endsWith(line.start, line.end, "]:") ? line.end - 2 : endsWith(line.start, line.end, "}:") ? find(line.start, line.end, "] {") : 0;
  return stateEnd != 0 && (endsWith(line.start, stateEnd, " [running") || startsWith(line.start, line.end, "goroutine "));
}

function headingIn(start: usize, end: usize): bool {
  // net/http names the client first.
  const serving = find(start, end, "panic serving ");
  const panic = serving == 0 ? find(start, end, "panic: ") : serving;
  const message: usize = panic == 0 ? 0 : findEnd(panic, end, ": ");
  if (message != 0) return PARSED.set(panic, panic + 5, message, end);
  const fatal = find(start, end, "fatal error: ");
  return fatal != 0 && PARSED.set(fatal, fatal + 11, fatal + 13, end);
}

export function readPanic(goroutine: TraceLine): bool {
  const line = CURSOR.copy(goroutine);
  let isThrown = false;
  for (line.seek(line.textStart); !isThrown && line.exists && line.first <= goroutine.first; line.next()) {
    isThrown = headingIn(line.start, line.end);
  }
  takeCause();
  // Each frame has a line for the call, and one for the file.
  for (line.copy(goroutine).next(); endsWith(line.start, line.end, ")"); line.next()) {
    const name = line.start;
    const nameEnd = max(name, findLast(name, line.end, "("));
    line.next();
    if (equals(name, nameEnd, "panic")) {
      // The frames above it are those of a function that has recovered.
      isThrown = isThrown || PARSED.set(name, nameEnd, nameEnd, nameEnd);
      takeCause();
      FRAME.exists = false;
    } else if (wantsFrame && name < nameEnd && isOwnGoFunction(name, nameEnd) && isOwnPath(line.start, line.end)) {
      takeFrame(afterLast(name, nameEnd, 0x2f), nameEnd, 0, 0);
    }
  }
  return isThrown;
}
