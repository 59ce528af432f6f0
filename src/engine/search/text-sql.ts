/** Compiles a word, a phrase or a regular expression to a SQL condition on the text of a record. */

import { sqlString } from "../../base/sql-text.js";
import { asciiLike } from "./ascii-like.js";
import type { Pattern } from "./parse-search.js";
import { ignoresCase, partsOf, regexOf, regexOfParts } from "./pattern-regex.js";

const CRI_PART = "(?m)^[^ ]+ std(?:out|err) P ";

/**
 * Returns the conditions, of which any suffices, for finding a pattern in a column either as it is written or with its
 * escapes decoded. They can be NULL instead of false. `mayHaveParts` is set if the text may have CRI's partial lines.
 */
export function textTests(column: string, pattern: Pattern, decodes: boolean, mayHaveParts = false): readonly string[] {
  const decoded = `decode_escapes(${column})`;
  if (pattern.kind === "regex") {
    const [byLine, whole] = [sqlString(regexOf(pattern)), sqlString(regexOf(pattern, "text"))];
    // The place where a runtime split a line is not the end of the line.
    const written =
      mayHaveParts && pattern.text.includes("$")
        ? `${column} ~ ${byLine} AND (${column} !~ ${sqlString(CRI_PART)} OR ${column} ~ ${whole})`
        : `${column} ~ ${byLine}`;
    // An escaped line break does not start a line, or else /^[^{]/ would match JSON records.
    return decodes ? [written, `${decoded} ~ ${whole}`] : [written];
  }
  const parts = partsOf(pattern).filter((part) => part !== "");
  if (parts.length === 0) return ["true"];
  const isCaseIgnored = ignoresCase(pattern);
  const written = substringTest(column, parts, isCaseIgnored);
  if (decodes)
    return [written, substringTest(decoded, parts, isCaseIgnored), ...xmlTests(column, parts, isCaseIgnored)];
  if (!OFTEN_ESCAPED.test(parts.join(""))) return [written];
  return [`${column} ~ ${sqlString(regexOfSpellings(parts, isCaseIgnored))}`];
}

/** A record that is an XML element writes `&` and `<` as entities, and usually `>` too. */
function xmlTests(column: string, parts: readonly string[], isCaseIgnored: boolean): readonly string[] {
  const minimal = parts.map((part) => part.replaceAll("&", "&amp;").replaceAll("<", "&lt;"));
  const usual = minimal.map((part) => part.replaceAll(">", "&gt;"));
  const spellings = new Map([minimal, usual].map((spelling) => [spelling.join(), spelling]));
  spellings.delete(parts.join());
  return Array.from(
    spellings.values(),
    (spelling) => `(${substringTest(column, spelling, isCaseIgnored)} AND ${column} ~ '^[ \\t]*<[A-Za-z]')`,
  );
}

/** Uses the simplest operator that fits, because those are the fastest. */
function substringTest(column: string, parts: readonly string[], isCaseIgnored: boolean): string {
  const [text = ""] = parts;
  const foldsCase = isCaseIgnored && /\p{L}/u.test(parts.join(""));
  if (parts.length === 1 && !foldsCase) return `contains(${column}, ${sqlString(text)})`;
  if (parts.length === 1 && !/[%_]|[^ -~]/.test(text)) return asciiLike(column, `%${text}%`);
  return `${column} ~ ${sqlString(regexOfParts(parts, foldsCase))}`;
}

/** The characters that the JSON encoders of Python, PHP, Go, Gson and .NET escape, or nginx does. */
const OFTEN_ESCAPED = /["&'+/<=>\\`]|[^ -~]/u;

/** Without `decode_escapes`, a regular expression lists the spellings of each character that is often escaped. */
function regexOfSpellings(parts: readonly string[], isCaseIgnored: boolean): string {
  const regexOfCharacter = (character: string): string => {
    if (!OFTEN_ESCAPED.test(character)) return regexOfParts([character], false);
    const upper = character.toUpperCase();
    const cases = isCaseIgnored && [...upper].length === 1 ? [character, upper] : [character];
    return `(?:${[...new Set(cases.flatMap(spellingsOf))].map((text) => regexOfParts([text], false)).join("|")})`;
  };
  return (isCaseIgnored ? "(?i)" : "") + parts.map((part) => Array.from(part, regexOfCharacter).join("")).join(".*");
}

function spellingsOf(character: string): readonly string[] {
  const units = Buffer.from(character, "utf16le").swap16().toString("hex");
  const bytes = Buffer.from(character).toString("hex").toUpperCase();
  return [
    character,
    character === "/" ? "\\/" : JSON.stringify(character).slice(1, -1),
    ...[units, units.toUpperCase()].map((digits) => digits.replace(/..../g, "\\u$&")),
    bytes.replace(/../g, "\\x$&"),
  ];
}
