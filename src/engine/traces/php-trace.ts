/** Reads PHP's stack traces, which start with the root cause, and those of Monolog's line format, which end with it. */

import { customClassBefore, customClassIn } from "./custom-classes.js";
import { headingOf, NAME, thrownAt } from "./exception-lines.js";
import { isOwnPath } from "./library-code.js";
import {
  afterLead,
  frameOf,
  type OpenThrown,
  type TraceLine,
  type TraceReader,
  textAt,
  thrownOf,
} from "./trace-model.js";

const TITLE = "Stack trace:";
const UNCAUGHT = "Uncaught ";
const OBJECT = "[object] (";
const TYPE = new RegExp(`^[${NAME}]+`);

/** Splits `message in /app/Cart.php:12`. Without such a position, the path is empty. */
function splitPosition(text: string, word: string): readonly [before: string, path: string] {
  const at = text.lastIndexOf(word);
  const colon = at < 0 ? -1 : text.indexOf(".php:", at);
  return colon < 0 ? [text, ""] : [text.slice(0, at), text.slice(at + word.length, colon + ".php".length)];
}

/** Each entry has the position of a call, so the function that contains a position is in the next entry. */
function ownFrameFrom(lines: readonly TraceLine[], first: number, thrownIn: string): string | null {
  let path = thrownIn;
  for (let at = first; /^#\d+ /.test(textAt(lines, at)); at += 1) {
    const entry = textAt(lines, at).replace(/^#\d+ /, "");
    const colon = entry.indexOf(": ");
    const [name = ""] = entry.slice(colon < 0 ? 0 : colon + 2).split("(", 1);
    // Since PHP 8.4, the name of a closure has its path and line.
    if (isOwnPath(path)) return frameOf(name.includes("{closure:") ? "closure" : name, path);
    path = entry.slice(0, Math.max(0, entry.lastIndexOf("(", Math.max(0, colon))));
  }
  return isOwnPath(path) ? frameOf("", path) : null;
}

function uncaughtIn(text: string): OpenThrown | undefined {
  const at = text.indexOf(UNCAUGHT);
  return at < 0 ? undefined : thrownAt(splitPosition(text.slice(at + UNCAUGHT.length), " in ")[0]);
}

function rootBefore(lines: readonly TraceLine[], title: number): OpenThrown | undefined {
  for (let at = title - 1; at >= 0; at -= 1) {
    const thrown = uncaughtIn(textAt(lines, at));
    if (thrown !== undefined) return thrown;
  }
  // Without a message, the position directly follows the class.
  const [heading] = splitPosition(textAt(lines, title - 1), " in ");
  const thrown =
    headingOf(lines, title, true)?.thrown ?? customClassIn(heading, true) ?? customClassBefore(lines, title);
  return thrown && thrownOf(thrown.type, splitPosition(thrown.message, " in ")[0]);
}

function readTrace(lines: readonly TraceLine[], title: number): readonly OpenThrown[] {
  let current = textAt(lines, title + 1).startsWith("#0 ") ? rootBefore(lines, title) : undefined;
  if (current === undefined) return [];
  const chain = [current];
  for (let at = title; at < lines.length; at += 1) {
    const next = afterLead(textAt(lines, at), "Next ");
    const wrapper = next === undefined ? undefined : thrownAt(splitPosition(next, " in ")[0]);
    if (wrapper !== undefined) {
      chain.push(wrapper);
      current = wrapper;
    } else if (textAt(lines, at) === TITLE)
      current.frame ??= ownFrameFrom(lines, at + 1, splitPosition(textAt(lines, at - 1), " in ")[1]);
  }
  return chain;
}

/** Reads `[object] (Type(code: 0): message at /app/Cart.php:12)`. Of several in one line, the last is the root cause. */
function objectIn(text: string): OpenThrown | undefined {
  const at = text.lastIndexOf(OBJECT);
  const rest = at < 0 ? "" : text.slice(at + OBJECT.length);
  const [type = ""] = TYPE.exec(rest) ?? [];
  const message = type !== "" && rest.startsWith("(code: ", type.length) ? rest.indexOf("): ") : -1;
  return message < 0 ? undefined : thrownOf(type, splitPosition(rest.slice(message + 3), " at ")[0]);
}

function readObjects(lines: readonly TraceLine[], first: number): readonly OpenThrown[] {
  const chain: OpenThrown[] = [];
  for (let at = first; at < lines.length; at += 1) {
    const text = textAt(lines, at);
    const thrown = objectIn(text);
    if (thrown !== undefined) chain.push(thrown);
    const [current, hasEntries] = [chain.at(-1), textAt(lines, at + 1) === "[stacktrace]"];
    if (current !== undefined && (thrown !== undefined || hasEntries))
      current.frame ??= ownFrameFrom(lines, hasEntries ? at + 2 : lines.length, splitPosition(text, " at ")[1]);
  }
  return chain.reverse();
}

export const PHP_TRACE: TraceReader = { recognizes: (text) => text === TITLE, read: readTrace };

export const MONOLOG_OBJECTS: TraceReader = { recognizes: (text) => objectIn(text) !== undefined, read: readObjects };
