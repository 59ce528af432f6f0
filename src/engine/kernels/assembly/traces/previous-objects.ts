/** Reads the JSON objects of Monolog and structlog as the previous release does. The next release deletes this file. */

import { isOwnPath } from "./library-code";
import { equals, findLast } from "./text";
import { CURSOR, PEEK, TraceLine } from "./trace-line";
import { PARSED, takeCause, takeFrame, wantsFrame } from "./trace-model";

function is(line: TraceLine, text: string): bool {
  return equals(line.start, line.end, text);
}

export function isTypeKey(line: TraceLine): bool {
  return is(line, "class") || is(line, "exc_type");
}

function readObject(key: TraceLine): bool {
  const isMonolog = is(key, "class");
  const line = PEEK.copy(key);
  if (!is(line.next(), ":")) return false;
  const type = line.next().start;
  const typeEnd = line.end;
  if (type == typeEnd || !is(line.next(), ",") || !is(line.next(), isMonolog ? "message" : "exc_value")) return false;
  line.next().next();
  PARSED.set(type, typeEnd, line.start, line.end);
  if (isMonolog) {
    while (line.exists && !is(line, ",")) line.next();
    if (!is(line.next(), "code") || !is(line.next().next(), "file")) return false;
  }
  takeCause();
  if (!isMonolog || !wantsFrame) return true;
  const path = line.next().next().start;
  const pathEnd = max(path, findLast(path, line.end, ":"));
  if (isOwnPath(path, pathEnd)) takeFrame(0, 0, path, pathEnd);
  return true;
}

export function readExceptionObjects(first: TraceLine): bool {
  let hasRoot = false;
  for (const line = CURSOR.copy(first); line.exists; line.next()) if (isTypeKey(line) && readObject(line)) hasRoot = true;
  return hasRoot;
}
