/**
 * Reads the tracebacks of Python on AWS Lambda, which prints the exception first, and indents with no-break spaces.
 *
 *     [ERROR] KeyError: 'currency'
 *     Traceback (most recent call last):
 *       File "/var/task/shop.py", line 2, in present
 */

import { isNamedAsException, thrownAt } from "./exception-lines";
import { offerPythonFrame } from "./python-traceback";
import { equals, findEnd } from "./text";
import { CURSOR, TraceLine } from "./trace-line";
import { PARSED, takeCause, wantsFrame } from "./trace-model";

/** Two times U+00A0, in UTF-8. */
const INDENT: u32 = 0xa0c2a0c2;

function isIndented(line: TraceLine): bool {
  return line.start + 4 <= line.end && load<u32>(line.start) == INDENT;
}

export function isTracebackTitle(line: TraceLine): bool {
  return equals(line.start, line.end, "Traceback (most recent call last):");
}

export function readLambdaTraceback(title: TraceLine): bool {
  const line = CURSOR.copy(title).next();
  const hasFrames = isIndented(line);
  if (!hasFrames && line.start < line.end) return false;
  line.copy(title).previous();
  while (line.exists && findEnd(line.start, line.end, "[ERROR] ") == 0) line.previous();
  if (!line.exists || !thrownAt(findEnd(line.start, line.end, "[ERROR] "), line.end)) return false;
  // An error of the runtime, such as `Runtime.ImportModuleError`, has no frames.
  if (!hasFrames && !isNamedAsException(PARSED.type, PARSED.typeEnd)) return false;
  takeCause();
  if (!wantsFrame) return true;
  for (line.copy(title); line.exists; line.next()) {
    if (!isIndented(line)) continue;
    line.start += 4;
    offerPythonFrame(line);
  }
  return true;
}
