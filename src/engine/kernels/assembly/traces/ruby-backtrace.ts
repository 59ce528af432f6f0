/** Reads the backtraces of Ruby, as the interpreter, `Logger`, Rails, Sinatra and Sidekiq print them. Causes come last. */

import { beforeDigits, COLON, isIdentifierByte, isUpper } from "../ascii";
import { afterLast } from "../bytes";
import { isCapitalized, isNamedAsException } from "./exception-lines";
import { isOwnPath } from "./library-code";
import { after, byteAt, endsWith, find, findEnd, startsWith } from "./text";
import { CURSOR, PEEK, TraceLine } from "./trace-line";
import { PARSED, takeCause, takeFrame, wantsFrame } from "./trace-model";

/** The parts of the latest frame that `isRubyFrame` has accepted. */
let pathEnd: usize = 0;
let label: usize = 0;
let labelEnd: usize = 0;

export function isRubyFrame(line: TraceLine): bool {
  const end = line.end;
  for (let at = find(line.start, end, ":in "); at != 0; at = find(at + 1, end, ":in ")) {
    const digits = beforeDigits(line.start, at);
    const isQuoted = at + 4 < end && (byteAt(at + 4) == 0x60 || byteAt(at + 4) == 0x27);
    if (!isQuoted || digits == at || !endsWith(line.start, digits, ":")) continue;
    pathEnd = digits - 1;
    label = at + 5;
    labelEnd = find(label, end, "'");
    return labelEnd != 0;
  }
  return false;
}

@inline
function isConstantByte(byte: u32): bool {
  return isIdentifierByte(byte) || byte == COLON;
}

/** Reads `message (Type)`. */
function trailingType(start: usize, end: usize): bool {
  if (!endsWith(start, end, ")")) return false;
  let type = end - 1;
  while (type > start && isConstantByte(byteAt(type - 1))) type--;
  return endsWith(start, type, " (") && isCapitalized(type, end - 1) && PARSED.set(type, end - 1, start, type - 2);
}

function afterConstant(start: usize, end: usize): usize {
  let at = start;
  while (true) {
    while (at < end && isIdentifierByte(byteAt(at))) at++;
    if (at + 2 >= end || !startsWith(at, end, "::") || !isIdentifierByte(byteAt(at + 2))) return at;
    at += 2;
  }
}

/** Reads `Type (message):`, `Type: message` or `Type - message`, anywhere in a line. */
function leadingType(start: usize, end: usize): bool {
  for (let type = start; type < end; type++) {
    if (!isUpper(byteAt(type)) || (type > start && isConstantByte(byteAt(type - 1)))) continue;
    const rest = afterConstant(type, end);
    const isType = isNamedAsException(type, rest) || find(type, rest, "::") != 0;
    if (startsWith(rest, end, " (") && (isType || (type == start && endsWith(rest, end, "):")))) {
      return PARSED.set(type, rest, rest + 2, end - (endsWith(rest, end, "):") ? 2 : usize(endsWith(rest, end, ")"))));
    }
    if (isType && startsWith(rest, end, ": ")) return PARSED.set(type, rest, rest + 2, end);
    if (isType && startsWith(rest, end, " - ")) return PARSED.set(type, rest, rest + 3, end - usize(endsWith(rest, end, ":")));
    type = rest - 1;
  }
  return false;
}

function headingOf(frames: TraceLine): bool {
  for (const line = PEEK.copy(frames).previous(); line.exists; line.previous()) {
    const header = find(line.start, line.end, " -- ");
    const body: usize = max(line.start, header == 0 ? 0 : findEnd(header, line.end, ": "));
    if (trailingType(body, line.end) || leadingType(body, line.end)) return true;
  }
  return false;
}

function causeIn(start: usize, end: usize): bool {
  const plain = findEnd(start, end, "Caused by: ");
  const detailed = findEnd(start, plain == 0 ? end : plain, "Information for cause: ");
  return (plain | detailed) != 0 && leadingType(detailed == 0 ? plain : detailed, end);
}

/** Call it right after `isRubyFrame` has accepted the line. */
export function readBacktrace(frames: TraceLine): bool {
  let hasRoot = labelEnd + 1 == frames.end && headingOf(frames);
  if (hasRoot) takeCause();
  for (const line = CURSOR.copy(frames); line.exists; line.next()) {
    const isFrame = isRubyFrame(line);
    // The interpreter adds the message to the first frame of each exception.
    const message = isFrame ? after(labelEnd + 1, line.end, ": ") : 0;
    if (isFrame ? message != 0 && trailingType(message, line.end) : causeIn(line.start, line.end)) {
      takeCause();
      hasRoot = true;
    }
    if (!hasRoot) break;
    if (!isFrame || !wantsFrame) continue;
    const path = afterLast(line.start, pathEnd, 0x20);
    // Rails abbreviates the path of a gem to `rack (3.0.8) lib/rack.rb`. A label may start with `block in`.
    if (isOwnPath(path, pathEnd) && !endsWith(line.start, path, ") ")) takeFrame(afterLast(label, labelEnd, 0x20), labelEnd, path, pathEnd);
  }
  return hasRoot;
}
