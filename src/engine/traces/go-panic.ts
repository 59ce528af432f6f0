/** Reads Go's panics, which have no type. Only the first goroutine counts. */

import { isOwnGoFunction, isOwnPath } from "./library-code.js";
import { type OpenThrown, type TraceLine, type TraceReader, textAt, thrownOf } from "./trace-model.js";

const PANIC = "panic";

function headingIn(text: string): OpenThrown | undefined {
  const after = (marker: string, from = 0): string | undefined => {
    const at = text.indexOf(marker, from);
    return at < 0 ? undefined : text.slice(at + marker.length);
  };
  // net/http names the client first.
  const serving = text.indexOf("panic serving ");
  const panic = serving < 0 ? after("panic: ") : after(": ", serving);
  const fatal = after("fatal error: ");
  if (panic !== undefined) return thrownOf(PANIC, panic);
  return fatal === undefined ? undefined : thrownOf("fatal error", fatal);
}

function read(lines: readonly TraceLine[], goroutine: number): readonly OpenThrown[] {
  let thrown: OpenThrown | undefined;
  for (let at = 0; at <= goroutine; at += 1) thrown ??= headingIn(textAt(lines, at));
  let frame: string | null = null;
  // Each frame has a line for the call, and one for the file.
  for (let at = goroutine + 1; textAt(lines, at).endsWith(")"); at += 2) {
    const call = textAt(lines, at);
    const name = call.slice(0, Math.max(0, call.lastIndexOf("(")));
    if (name === PANIC) {
      // The frames above it are those of a function that has recovered.
      frame = null;
      thrown ??= thrownOf(PANIC, "");
    } else if (name !== "" && isOwnGoFunction(name) && isOwnPath(textAt(lines, at + 1)))
      frame ??= name.slice(name.lastIndexOf("/") + 1);
  }
  return thrown === undefined ? [] : [{ ...thrown, frame }];
}

export const GO_PANIC: TraceReader = {
  recognizes: (text) => text.endsWith(" [running]:") || (text.startsWith("goroutine ") && text.endsWith("]:")),
  read,
};
