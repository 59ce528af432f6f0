/** Decodes the escapes that loggers write. This is the reference implementation for assembly/escapes.ts. */

import type { ScalarFunction } from "../scalar-function.js";
import { documented, inKernels, stringFunction } from "./define-function.js";

const CONTROLS: Readonly<Record<string, string>> = { b: "\b", f: "\f", n: "\n", r: "\r", t: "\t" };
/** The characters that have an escape of two characters. */
export const SHORT_ESCAPED = `"'/\\${Object.values(CONTROLS).join("")}`;

/** Consecutive escapes of one kind match together, because a character can take several. */
const ESCAPES = /\\["'/\\bfnrt]|(?:\\u[\da-fA-F]{4})+|(?:\\x[\da-fA-F]{2})+/g;
// biome-ignore lint/suspicious/noControlCharactersInRegex: a control sequence starts with ESC
const COLOR_CODE = /\x1b\[[0-?]*[A-Za-z]/g;

function decode(escapes: string): string {
  const letter = escapes.charAt(1);
  if (letter !== "u" && letter !== "x") return CONTROLS[letter] ?? letter;
  const bytes = Buffer.from(escapes.replaceAll(`\\${letter}`, ""), "hex");
  if (letter === "x") return bytes.toString("utf8");
  const units = bytes.swap16().toString("utf16le");
  return units.replace(/\p{Cs}/gu, "\ufffd");
}

/** NULL spares a search the second test of a record without escapes. */
function decodeEscapes(text: string): string | null {
  const decoded = text.replace(ESCAPES, decode).replace(COLOR_CODE, "");
  return decoded === text ? null : decoded;
}

export const DECODE_ESCAPES: ScalarFunction = documented(
  [
    "decode_escapes(text)",
    "Decodes the escapes of JSON and of nginx, and removes color codes. NULL if the text has neither.",
    String.raw`decode_escapes('caf\u00e9')`,
    "café",
  ],
  inKernels(stringFunction("decode_escapes", "string", decodeEscapes)),
);
