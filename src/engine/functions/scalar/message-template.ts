/**
 * `message_template`, which replaces the variable parts of a message, such as numbers, addresses and IDs, with `<*>`.
 * This is the reference implementation. The kernel in `kernels/assembly/message-templates.ts` handles ASCII messages.
 */

import { MAX_TEMPLATED_LENGTH } from "../../kernels/kernel-constants.js";
import type { ScalarFunction } from "../scalar-function.js";
import { documented, stringFunction } from "./define-function.js";

export { MAX_TEMPLATED_LENGTH } from "../../kernels/kernel-constants.js";

/** The values that can start at a word. None of these patterns is ambiguous, so each runs in linear time. */
const VALUES: readonly string[] = [
  // UUIDs, memory addresses, MAC addresses and digests.
  "[0-9a-fA-F]{8}(?:-[0-9a-fA-F]{4}){3}-[0-9a-fA-F]{12}\\b",
  "0[xX][0-9a-fA-F]+\\b",
  "[0-9a-fA-F]{2}(?:[:-][0-9a-fA-F]{2}){5}\\b",
  "(?=[a-f]*\\d)[0-9a-f]{7,}\\b",
  // IPv6 addresses.
  "[0-9a-fA-F]{1,4}(?::[0-9a-fA-F]{0,4}){3,7}\\b",
  // Access log timestamps, such as 02/Mar/2026:10:15:30.
  "\\d\\d?/[A-Z][a-z][a-z]/\\d+(?::\\d+)*",
  // Numbers, times, and addresses with ports.
  "\\d+(?:[.,:/-]\\d+)*",
];
const VALUE = new RegExp(VALUES.join("|"), "y");
/** Matches dates such as `Fri Jul 1 10:15:30 2005`. */
const DATE =
  /(?:(?:Mon|Tue|Wed|Thu|Fri|Sat|Sun),? )?(?:Jan|Feb|Mar|Apr|May|Jun|Jul|Aug|Sep|Oct|Nov|Dec) +\d+(?:[ :,]+\d+)*/y;
const ANY = "<*>";
const SEVERAL = /<\*>(?:[.:]<\*>)+/g;
/** Matches the sign of a number, but not a hyphen after a word or bracket. */
const SIGN = /(?:^|[^A-Za-z0-9)\]>])[+-]$/;
/** One or two digits after letters are part of a name, as in `ssh2`. */
const LONG_NUMBER = /\d{3,}/g;

const [QUOTE, COLON, DASH, SPACE, COMMA] = [0x22, 0x3a, 0x2d, 0x20, 0x2c];
const isDigit = (code: number): boolean => code >= 0x30 && code <= 0x39;
const isLetter = (code: number): boolean => (code | 0x20) >= 0x61 && (code | 0x20) <= 0x7a;

/** Returns the end of a match that starts at `from`, or -1. */
function endOf(pattern: RegExp, text: string, from: number): number {
  pattern.lastIndex = from;
  return pattern.test(text) ? pattern.lastIndex : -1;
}

/**
 * Runs patterns only on candidate words, which are rare. Running them over the whole message takes ten times as long.
 */
function templateOf(message: string): string {
  const [line = ""] = message.slice(0, MAX_TEMPLATED_LENGTH).split("\n", 1);
  let template = "";
  let copied = 0;
  const replace = (from: number, to: number, value: string): void => {
    template += line.slice(copied, from) + value;
    copied = to;
  };
  for (let at = 0; at < line.length; ) {
    if (line.charCodeAt(at) === QUOTE) {
      const end = line.indexOf('"', at + 1) + 1;
      // A string before a colon is a JSON key.
      if (end > 0 && line.charCodeAt(end) !== COLON) replace(at, end, ANY);
      at = Math.max(end, at + 1);
      continue;
    }
    const start = at;
    let digits = 0;
    for (let code = line.charCodeAt(at); isDigit(code) || isLetter(code); code = line.charCodeAt(at)) {
      if (isDigit(code)) digits += 1;
      at += 1;
    }
    const next = line.charCodeAt(at);
    if (digits > 0 || (at > start && (next === COLON || next === DASH))) {
      const end = endOf(VALUE, line, start);
      if (end >= at) {
        replace(SIGN.test(line.slice(Math.max(copied, start - 2), start)) ? start - 1 : start, end, ANY);
        at = end;
      } else if (digits > 2) replace(start, at, line.slice(start, at).replace(LONG_NUMBER, ANY));
    } else if (at - start === 3 && (next === SPACE || next === COMMA)) {
      const end = endOf(DATE, line, start);
      if (end > 0) replace(start, end, ANY);
      at = Math.max(end, at);
    }
    if (at === start) at += 1;
  }
  return (template + line.slice(copied)).trimEnd().replace(SEVERAL, ANY);
}

export const MESSAGES: readonly ScalarFunction[] = [
  documented(
    [
      "message_template(text)",
      "The first line of a message, with numbers, addresses, IDs and quoted strings replaced by `<*>`. The column `_pattern` is similar.",
      "message_template('Failed password for root from 192.0.2.7 port 2222 ssh2')",
      "Failed password for root from <*> port <*> ssh2",
    ],
    stringFunction("message_template", "string", templateOf),
  ),
];
