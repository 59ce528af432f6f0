/** Implements the flags of grep by rewriting the text of a search, so that every node and command understands the result. */

import { QueryError } from "../errors/query-error.js";
import { phraseTerm } from "./edit-search.js";
import { ignoringCase } from "./ignore-case.js";
import { type FieldTest, type Pattern, parseSearch, type SearchNode } from "./parse-search.js";
import { partsOf, regexOfParts } from "./pattern-regex.js";

export interface GrepFlags {
  /** `-F` */
  readonly fixedStrings?: boolean;
  /** `-E` */
  readonly extendedRegexp?: boolean;
  /** `-i` */
  readonly ignoreCase?: boolean;
  /** `-w` */
  readonly wordRegexp?: boolean;
  /** `-v` */
  readonly invertMatch?: boolean;
}

/** `\w` and `\b` know only ASCII, so the class also excludes the ranges of other alphabets, and of Chinese, Japanese and Korean. */
const NON_WORD = String.raw`[^\w\xaa\xb5\xba\xc0-\xd6\xd8-\xf6\xf8-\x{1fff}\x{3041}-\x{d7a3}]`;

/** A bracket expression, an escape, an interval without a minimum, or a slash. */
const POSIX_TOKEN = /\[\^?\]?(?:\[:\w+:\]|\\[^\]]|[^\]])*\]|\\.|\{(?=,\d+\})|\//gs;

function re2Token(token: string): string {
  if (token === "\\<" || token === "\\>") return "\\b";
  if (token === "{") return "{0";
  if (token === "/") return "\\/";
  if (!token.startsWith("[")) return token;
  // In POSIX, a closing bracket at the start and a backslash at the end are members of the class.
  const [, start = "", members = ""] = /^(\[\^?)(.*)\]$/s.exec(token) ?? [];
  return `${start}${members.replace(/^\]|\\.|\\$|\//gs, (found) => (found.length === 1 ? `\\${found}` : found))}]`;
}

function regexTerm(source: string): string {
  if (source === "") return '""';
  const term = `/${source.replace(POSIX_TOKEN, re2Token)}/`;
  // The parser takes anything else between slashes for a path.
  if (parseSearch(term).root.kind === "regex") return term;
  const problem = 'this expression has an unclosed "[" or ends with a backslash; to search for it literally, use -F';
  throw new QueryError("syntax", source, source.length - 1, problem);
}

function termsOf(node: SearchNode): readonly (Pattern | FieldTest)[] {
  if ("operands" in node) return node.operands.flatMap(termsOf);
  return node.kind === "not" ? termsOf(node.operand) : [node];
}

function wordRegex(term: Pattern): string {
  const source = term.kind === "regex" ? term.text : regexOfParts(partsOf(term), false).replaceAll("/", "\\/");
  return `/(?:^|${NON_WORD})(?:${source})(?:${NON_WORD}|$)/`;
}

function withWholeWord(text: string, term: Pattern | FieldTest): string {
  if (term.kind !== "field") {
    const { start = 0, end = 0 } = term.span ?? {};
    return `${text.slice(0, start)}${wordRegex(term)} ${text.slice(end)}`;
  }
  // A field test compares a whole value. But `db:5432` is text if `db` is no field, and must then not match `db:54321`.
  const { nameSpan, value, asText } = term;
  if (term.operator !== ":" || value.kind !== "word" || value.span?.start !== nameSpan.end) return text;
  const test = text.slice(nameSpan.start, value.span.end);
  const isNoPart = `NOT /${regexOfParts(partsOf(asText), false).replaceAll("/", "\\/")}/ OR ${wordRegex(asText)}`;
  return `${text.slice(0, nameSpan.start)}( ${test} ( ${isNoPart} ) )${text.slice(value.span.end)}`;
}

/**
 * Returns the text of a search for any of `alternatives`, which are searches unless `-F` or `-E` is set. With those, each line
 * is an alternative of its own. Throws a QueryError that points at a mistake.
 */
export function searchTextOf(alternatives: readonly string[], flags: GrepFlags): string {
  const termOf = flags.fixedStrings === true ? phraseTerm : flags.extendedRegexp === true ? regexTerm : undefined;
  const searches =
    termOf === undefined
      ? alternatives.map((text) => text.replace(/^\s+(?=-)/, ""))
      : alternatives.flatMap((text) => text.split("\n")).map(termOf);
  // They need no parentheses, because OR binds the least tightly.
  let text = searches.join(" OR ");
  if (flags.ignoreCase === true) text = ignoringCase(text);
  if (flags.wordRegexp === true) text = termsOf(parseSearch(text).root).reduceRight(withWholeWord, text);
  if (flags.invertMatch !== true) return text;
  // The spaces keep the parentheses out of a word such as `handle(`.
  return `NOT ( ${parseSearch(text).terms.length === 0 ? '""' : text} )`;
}
