/** Translates the patterns of a search to RE2 syntax, with the rule that case is ignored unless there is a capital. */

import type { Pattern } from "./parse-search.js";

/** In a regex, escapes such as `\S` and the `P` of a named group are not capitals. */
export const ignoresCase = ({ kind, text }: Pattern): boolean =>
  !/\p{Lu}/u.test(kind === "regex" ? text.replace(/\\.|\(\?P/g, "") : text);

/** Returns the literal parts of a word or phrase, between its wildcards. */
export const partsOf = ({ kind, text }: Pattern): readonly string[] => (kind === "word" ? text.split(/\*+/) : [text]);

/** Returns a regex for literal parts with anything between them. */
export const regexOfParts = (parts: readonly string[], isCaseIgnored: boolean): string => {
  const source = parts.map((part) => part.replace(/[\\^$.*+?()[\]{}|]/g, "\\$&")).join(".*");
  return isCaseIgnored ? `(?i)${withBothCases(source)}` : source;
};

/** Returns a regex that finds the pattern anywhere. By default, `^` and `$` match at the ends of each line, as in grep. */
export function regexOf(pattern: Pattern, anchors: "lines" | "text" = "lines"): string {
  if (pattern.kind !== "regex") return regexOfParts(partsOf(pattern), ignoresCase(pattern));
  const flags = (ignoresCase(pattern) ? "i" : "") + (anchors === "lines" ? "m" : "");
  const source = withCrlf(ignoresCase(pattern) ? withBothCases(pattern.text) : pattern.text);
  return flags === "" ? source : `(?${flags})${source}`;
}

/** The lines within a record keep their endings, so `$` and `\n` must also match where a line ends with CRLF. */
const withCrlf = (source: string): string =>
  source.replace(/\\.|\[\^?\]?(?:\[:\^?\w+:\]|[^\]\\]|\\.)*\]|\$/gu, (found) =>
    found === "$" || found === "\\n" ? `(?:\\r?${found})` : found,
  );

/** `(?i)` covers only ASCII, so other letters outside of a class become a class, such as `[éÉ]`. */
const withBothCases = (source: string): string =>
  source.replace(/\\.|\[(?:[^\]\\]|\\.)*\]|[^\0-\x7f]/gu, (found) => {
    const upper = found.toUpperCase();
    return [...found].length === 1 && [...upper].length === 1 && upper !== found ? `[${found}${upper}]` : found;
  });
