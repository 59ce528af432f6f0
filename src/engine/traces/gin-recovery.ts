/**
 * Reads the panics that Gin recovers. A function is named only if its source file is on the machine.
 *
 *     [Recovery] 2026/03/02 - 10:15:30 panic recovered:
 *     runtime error: index out of range [3] with length 0
 *     /srv/shop/main.go:5 (0x65f45a)
 *         (*Cart).Item: return c.items[i]
 */

import { isOwnGoFunction, isOwnPath } from "./library-code.js";
import { frameOf, type Thrown, type TraceLine, type TraceReader, textAt } from "./trace-model.js";

function pathIn(text: string): string | undefined {
  const suffix = text.indexOf(".go:");
  return suffix >= 0 && /^\d+ \(0x/.test(text.slice(suffix + 4)) ? text.slice(0, suffix + ".go".length) : undefined;
}

function ownFrameFrom(lines: readonly TraceLine[], frames: number): string | null {
  const paths = lines.map(({ text }, at) => (at < frames ? undefined : pathIn(text)));
  // The runtime's frames show where the standard library is. With `-trimpath`, its paths are those of its packages.
  const runtime = paths.find((path) => path?.includes("/src/runtime/"));
  const standard = runtime?.slice(0, runtime.indexOf("/src/runtime/") + "/src/".length);
  const at = paths.findIndex(
    (path) =>
      path !== undefined && isOwnPath(path) && isOwnGoFunction(path) && !(standard && path.startsWith(standard)),
  );
  if (at < 0) return null;
  const call = textAt(lines, at + 1);
  return frameOf(call.slice(0, Math.max(0, call.indexOf(": "))), paths[at] ?? "");
}

function read(lines: readonly TraceLine[], frames: number): readonly Thrown[] {
  if (!lines.slice(0, frames).some(({ text }) => text.includes("panic"))) return [];
  return [{ type: "panic", message: textAt(lines, frames - 1), frame: ownFrameFrom(lines, frames) }];
}

export const GIN_RECOVERY: TraceReader = { recognizes: (text) => pathIn(text) !== undefined, read };
