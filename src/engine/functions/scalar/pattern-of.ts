/**
 * Reference implementation of `_pattern`, which is the first line of a message with its variables replaced by `<*>`. The kernel
 * is `kernels/assembly/mask-patterns.ts`, and docs/investigate.md summarizes the rules.
 */

import { MAX_PATTERN_BYTES } from "../../kernels/kernel-constants.js";
import type { ScalarFunction } from "../scalar-function.js";
import { stringFunction } from "./define-function.js";

export { MAX_PATTERN_BYTES } from "../../kernels/kernel-constants.js";

const ANY = "<*>";
/** Matches white space, a quoted word that is not a JSON key, a word, the start of a closing tag, or any other byte. */
const TOKEN = /([\0- ]+)|(?<![A-Za-z\d])(["'])[^\0- "']{1,200}\2(?!:)|([\w.+\-/\\@%~$#]+)|<\/|./sy;
/** A comma ends a URL, except in a list in its query such as `?fields=a,b`. In `?a=b,status=ok`, it starts another key. */
const URL_REST = /[^\0- "'<>()[\]{},;?]*(?:\?(?:[^\0- "'<>()[\]{},;]|,(?=[\w.+\-/\\@%~$#])(?![\w.+\-/\\@%~$#]+=))*)?/y;
const PATH = /^\/.|\/.*\/|\\/;
/** A name such as `ssh2`, unless it could be a hexadecimal number. */
const NUMBERED_NAME = /^(?![a-f]+\d)[a-z]{1,5}\d$/i;
const DATE_NAME = /(?<![A-Za-z\d])(?:Jan|Feb|Mar|Apr|May|Jun|Jul|Aug|Sep|Oct|Nov|Dec|Mon|Tue|Wed|Thu|Fri|Sat|Sun),? $/;
const PRECEDING_VARIABLE = /<\*>(?:[ :,]|, |::)?$/;
/** A group of an IPv6 or MAC address may have no digit. */
const HEX_GROUP = /^[a-f]{1,4}$/i;
const MAC_START = /[a-f]{2}:[\da-f]{2}:/iy;

const isVariable = (word: string): boolean =>
  PATH.test(word) || /.@/.test(word) || (/\d/.test(word) && !NUMBERED_NAME.test(word));

/** A variable absorbs the weekday and month of a date, and joins the variable before it. */
const withVariable = (pattern: string): string =>
  pattern.replace(DATE_NAME, "").replace(DATE_NAME, "").replace(PRECEDING_VARIABLE, "") + ANY;

/** Masks a message. Both strings are Latin-1, with one character per byte of UTF-8. */
export function maskMessage(message: string): string {
  const [line = ""] = message.replace(/^[\0- ]+/, "").split("\n", 1);
  let pattern = "";
  for (let at = 0; at < line.length && pattern.length <= MAX_PATTERN_BYTES; ) {
    TOKEN.lastIndex = at;
    const [token = "", space, quote, word] = TOKEN.exec(line) ?? [];
    at += token.length;
    if (space !== undefined) pattern += " ";
    else if (quote !== undefined) pattern += quote + ANY + quote;
    else if (word === undefined) pattern += token;
    else if (line.startsWith("://", at) || (line[at] === "?" && PATH.test(word))) {
      URL_REST.lastIndex = at;
      at += URL_REST.exec(line)?.[0].length ?? 0;
      pattern = withVariable(pattern);
    } else {
      MAC_START.lastIndex = at - word.length;
      const isGroup = HEX_GROUP.test(word) && (/<\*>::?$/.test(pattern) || MAC_START.test(line));
      const body = word.replace(/(?<!\.)\.+$/, "");
      pattern = isGroup || isVariable(body) ? withVariable(pattern) + word.slice(body.length) : pattern + word;
    }
  }
  let end = Math.min(pattern.length, MAX_PATTERN_BYTES);
  while (end > 0 && (pattern.charCodeAt(end) & 0xc0) === 0x80) end -= 1;
  return pattern.slice(0, end).replace(/ $/, "");
}

/** Computes the `_pattern` of a line that does not parse. Queries cannot call it. */
export const PATTERN_OF: ScalarFunction = {
  ...stringFunction("pattern_of", "string", (text) =>
    Buffer.from(maskMessage(Buffer.from(text).toString("latin1")), "latin1").toString(),
  ),
  inKernels: true,
};
