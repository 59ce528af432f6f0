/** Translates the patterns of a search to RE2 syntax, with the rule that case is ignored unless there is a capital. */

import { BRACKETS, withBothCases } from "../regex/case-folding.js";
import type { Pattern } from "./parse-search.js";

/** In a regex, escapes such as `\S` and the `P` of a named group are not capitals. A class that names a case counts as one. */
export const ignoresCase = ({ kind, text }: Pattern): boolean =>
  kind === "regex" ? !/\p{Lu}|\[:\^?(?:upper|lower):\]/u.test(text.replace(/\\.|\(\?P/g, "")) : !/\p{Lu}/u.test(text);

/** Returns the literal parts of a word or phrase, between its wildcards. */
export const partsOf = ({ kind, text }: Pattern): readonly string[] => (kind === "word" ? text.split(/\*+/) : [text]);

/** Returns a regex for literal parts with anything between them. */
export const regexOfParts = (parts: readonly string[], isCaseIgnored: boolean): string => {
  const source = parts.map((part) => part.replace(/[\\^$.*+?()[\]{}|]/g, "\\$&")).join(".*");
  return isCaseIgnored ? `(?i)${withBothCases(source, true)}` : source;
};

/** Returns a regex that finds the pattern anywhere. By default, `^` and `$` match at the ends of each line, as in grep. */
export function regexOf(pattern: Pattern, anchors: "lines" | "text" = "lines"): string {
  if (pattern.kind !== "regex") return regexOfParts(partsOf(pattern), ignoresCase(pattern));
  const flags = (ignoresCase(pattern) ? "i" : "") + (anchors === "lines" ? "m" : "");
  const source = withCrlf(withBothCases(pattern.text, ignoresCase(pattern)));
  return flags === "" ? source : `(?${flags})${source}`;
}

const LINE_END_TOKEN = new RegExp(String.raw`\\.|${BRACKETS}|\$`, "gu");

/** The lines within a record keep their endings, so `$` and `\n` must also match where a line ends with CRLF. */
const withCrlf = (source: string): string =>
  source.replace(LINE_END_TOKEN, (found) => (found === "$" || found === "\\n" ? `(?:\\r?${found})` : found));
