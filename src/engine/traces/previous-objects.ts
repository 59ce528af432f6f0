/**
 * Reads the JSON objects of Monolog and structlog as the previous release does. The next release deletes this file. After
 * `unescapeLines`, each key, each string and the punctuation between them is a line of its own.
 */

import { isOwnPath } from "./library-code.js";
import { frameOf, type OpenThrown, type TraceLine, type TraceReader, textAt, thrownOf } from "./trace-model.js";

const isTypeKey = (text: string): boolean => text === "class" || text === "exc_type";

/** Many logs have the keys `class` and `message`, so Monolog's `code` and `file` must follow. */
function monologPathOf(lines: readonly TraceLine[], message: number): string | undefined {
  let at = message;
  while (at < lines.length && textAt(lines, at) !== ",") at += 1;
  if (textAt(lines, at + 1) !== "code" || textAt(lines, at + 3) !== "file") return undefined;
  const position = textAt(lines, at + 5);
  return position.slice(0, Math.max(0, position.lastIndexOf(":")));
}

function read(lines: readonly TraceLine[], first: number): readonly OpenThrown[] {
  const chain: OpenThrown[] = [];
  for (let at = first; at < lines.length; at += 1) {
    const [key, type] = [textAt(lines, at), textAt(lines, at + 2)];
    if (!isTypeKey(key) || textAt(lines, at + 1) !== ":" || type === "" || textAt(lines, at + 3) !== ",") continue;
    if (textAt(lines, at + 4) !== (key === "class" ? "message" : "exc_value")) continue;
    const path = key === "class" ? monologPathOf(lines, at + 6) : "";
    if (path === undefined) continue;
    chain.push({ ...thrownOf(type, textAt(lines, at + 6)), frame: isOwnPath(path) ? frameOf("", path) : null });
  }
  return chain.reverse();
}

export const PREVIOUS_OBJECTS: TraceReader = { recognizes: isTypeKey, read };
