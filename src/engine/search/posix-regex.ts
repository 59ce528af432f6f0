/** Translates an extended regular expression of POSIX, as `-E` takes it, to a term of a search. */

import { QueryError } from "../errors/query-error.js";
import { hexEscape } from "../regex/word-boundary.js";
import { parseSearch } from "./parse-search.js";

/** A bracket expression, an escape, an interval without a minimum, or a slash. */
const POSIX_TOKEN = /\[\^?\]?(?:\[:\w+:\]|\[=[^=]+?=\]|\[\..+?\.\]|\[===\]|\\[^\]]|[^\]])*\]|\\.|\{(?=,\d+\})|\//gs;

/** In POSIX, a closing bracket at the start and a backslash at the end are members of the class. */
const MEMBER = /\[:(\w+):\]|\[([=.])(.+?)\2\]|^\]|\\.|\\$|\//gsu;

/** The last letter of Armenian, which follows Latin, Greek and Cyrillic. */
const LAST_LETTER = 0x587;

/** Lists the letters from there back to ASCII that have a Unicode property. */
function lettersOf(property: RegExp): string {
  const all = String.fromCodePoint(...Array.from({ length: LAST_LETTER - 0x7f }, (_, index) => 0x80 + index));
  const escaped = (letter = ""): string => hexEscape(letter.charCodeAt(0));
  const runs = all.match(property) ?? [];
  return runs.map((run) => escaped(run[0]) + (run.length > 1 ? `-${escaped(run.at(-1))}` : "")).join("");
}

/** Latin, Greek, Cyrillic, Armenian, Hebrew, Arabic, Devanagari, Thai and CJK. A finer list would need too many DFA states. */
const LETTERS = String.raw`\xaa\xb5\xba\xc0-\xd6\xd8-\xf6\xf8-\x{2c1}\x{388}-\x{556}\x{560}-\x{588}\x{5d0}-\x{5f2}\x{620}-\x{669}\x{66e}-\x{6d3}\x{900}-\x{963}\x{e01}-\x{e3a}\x{e40}-\x{e46}\x{1e00}-\x{1eff}\x{3041}-\x{3096}\x{30a1}-\x{30fa}\x{30fc}\x{4e00}-\x{9fff}\x{ac00}-\x{d7a3}`;

/** The classes that have members outside ASCII in a UTF-8 locale. */
const NAMED_CLASSES: ReadonlyMap<string, () => string> = new Map([
  ["upper", () => `${lettersOf(/\p{Lu}+/gu)}[:upper:]`],
  ["lower", () => `${lettersOf(/\p{Ll}+/gu)}[:lower:]`],
  ["alpha", () => `${LETTERS}[:alpha:]`],
  ["alnum", () => `${LETTERS}[:alnum:]`],
  ["print", () => String.raw`\x20-\x7e\xa0-\x{10ffff}`],
  ["graph", () => String.raw`\x21-\x7e\xa0-\x{10ffff}`],
  ["cntrl", () => String.raw`\x00-\x1f\x7f-\x9f`],
]);

function re2Token(source: string, token: string, position: number, isAscii: boolean): string {
  if (token === "\\<" || token === "\\>") return "\\b";
  if (token === "{") return "{0";
  if (token === "/") return "\\/";
  if (!token.startsWith("[")) return token;
  const [, start = "", members = ""] = /^(\[\^?)(.*)\]$/s.exec(token) ?? [];
  const re2Member = (found: string, name: string | undefined, _: unknown, element: string | undefined): string => {
    if (name !== undefined) return isAscii ? found : (NAMED_CLASSES.get(name)?.() ?? found);
    if (element === undefined) return found.length === 1 ? `\\${found}` : found;
    // Without a collation, an equivalence class or a collating symbol is its one character.
    if ([...element].length === 1) return /[\p{L}\d]/u.test(element) ? element : `\\${element}`;
    throw new QueryError("syntax", source, position, `${found} is not a single character; write the character itself`);
  };
  return `${start}${members.replace(MEMBER, re2Member)}]`;
}

/** With `isAscii`, named classes have no other members. Throws a QueryError that points at a mistake. */
export function posixRegexTerm(source: string, isAscii: boolean): string {
  if (source === "") return '""';
  const term = `/${source.replace(POSIX_TOKEN, (token, position) => re2Token(source, token, position, isAscii))}/`;
  // The parser takes anything else between slashes for a path.
  if (parseSearch(term).root.kind === "regex") return term;
  const problem = 'this expression has an unclosed "[" or ends with a backslash; to search for it literally, use -F';
  throw new QueryError("syntax", source, source.length - 1, problem);
}
