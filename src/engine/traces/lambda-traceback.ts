/**
 * Reads the tracebacks of Python on AWS Lambda, which prints the exception first, and indents with no-break spaces.
 *
 *     [ERROR] KeyError: 'currency'
 *     Traceback (most recent call last):
 *       File "/var/task/shop.py", line 2, in present
 */

import { isNamedAsException, thrownAt } from "./exception-lines.js";
import { ownPythonFrameIn, TITLE } from "./python-traceback.js";
import { afterLead, type Thrown, type TraceLine, type TraceReader, textAt } from "./trace-model.js";

const LEVEL = "[ERROR] ";
/** Two times U+00A0, in UTF-8. */
const INDENT = "\xc2\xa0\xc2\xa0";

function read(lines: readonly TraceLine[], title: number): readonly Thrown[] {
  const heading = lines.slice(0, title).findLast(({ text }) => text.includes(LEVEL))?.text;
  const thrown = heading === undefined ? undefined : thrownAt(heading, heading.indexOf(LEVEL) + LEVEL.length);
  const next = textAt(lines, title + 1);
  // An error of the runtime, such as `Runtime.ImportModuleError`, has no frames.
  if (thrown === undefined || !(next.startsWith(INDENT) || (next === "" && isNamedAsException(thrown.type)))) return [];
  for (const { text } of lines.slice(title + 1))
    thrown.frame = ownPythonFrameIn(afterLead(text, INDENT) ?? "") ?? thrown.frame;
  return [thrown];
}

export const LAMBDA_TRACEBACK: TraceReader = { recognizes: (text) => text === TITLE, read };
