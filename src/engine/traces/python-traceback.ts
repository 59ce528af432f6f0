/** Reads Python's tracebacks, which start with the root cause, and print each exception after its frames. */

import { isNamedAsException, isQualified, thrownAt } from "./exception-lines.js";
import { isOwnPath } from "./library-code.js";
import { frameOf, type Thrown, type TraceLine, type TraceReader, textAt } from "./trace-model.js";

/** CSV doubles the quotes. */
const FRAME = /^File ""?([^"]+)""?, line \d+(?:, in (.*))?/s;
export const TITLE = "Traceback (most recent call last):";
/** Precedes the first member of an exception group. The other members follow a line that starts with `+--`. */
const FIRST_MEMBER = "+-+-";

const isLink = (text: string): boolean =>
  text.startsWith("During handling of the above") || text.startsWith("The above exception was");

/** Returns null if the text is not a frame of the application. */
export function ownPythonFrameIn(text: string): string | null {
  const [, path = "", name = ""] = FRAME.exec(text) ?? [];
  return path.endsWith(".py") && isOwnPath(path) ? frameOf(name, path) : null;
}

/** A cause that was never raised has no frames. A blank line separates it from the link. */
function unraisedCause(before: readonly TraceLine[]): readonly Thrown[] {
  const link = before.findIndex(({ text }) => isLink(text));
  const thrown = link < 2 ? undefined : thrownAt(textAt(before, link - 2));
  return thrown !== undefined && (isNamedAsException(thrown.type) || isQualified(thrown.type)) ? [thrown] : [];
}

function read(lines: readonly TraceLine[], frames: number): readonly Thrown[] {
  const before = lines.slice(0, frames);
  const hasTitle = before.some(({ text }) => text.endsWith(TITLE));
  const chain = [...unraisedCause(before)];
  /** How the next exception relates to those so far. Undefined if none is expected. */
  let next: "wrapper" | "member" | undefined = "wrapper";
  let frameIndent = -1;
  let frame: string | null = null;
  for (const { indent, text } of lines.slice(frames)) {
    if (FRAME.test(text)) {
      if (next === undefined) break;
      frameIndent = indent;
      frame = ownPythonFrameIn(text) ?? frame;
    } else if (next === undefined) {
      if (text.startsWith("+--")) break;
      if (isLink(text)) next = "wrapper";
      else if (text.startsWith(FIRST_MEMBER) && isGroup(chain[0])) next = "member";
    } else {
      const thrown = thrownAt(text);
      // Lines of source code are indented further than their frame.
      const isInPlace = isNamedAsException(thrown?.type ?? "")
        ? frameIndent < 0 || indent <= frameIndent
        : hasTitle && indent < frameIndent && /^[A-Za-z_]/.test(text);
      if (thrown === undefined || !isInPlace) continue;
      chain.splice(next === "member" ? 0 : chain.length, 0, { ...thrown, frame });
      [next, frameIndent, frame] = [undefined, -1, null];
    }
  }
  return chain;
}

const isGroup = (root: Thrown | undefined): boolean => root?.type.endsWith("Group") === true;

export const PYTHON_TRACEBACK: TraceReader = { recognizes: (text) => FRAME.test(text), read };
