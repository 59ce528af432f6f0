/** Implements the flags of grep by rewriting the text of a search, so that every node and command understands the result. */

import { groupsOf } from "../../base/group-by.js";
import { orElse } from "../../base/or-else.js";
import { nonWordClass } from "../regex/word-boundary.js";
import { phraseTerm } from "./edit-search.js";
import { ignoringCase } from "./ignore-case.js";
import { type FieldTest, leavesOf, type Pattern, parseSearch } from "./parse-search.js";
import { ignoresCase, partsOf, regexOfParts } from "./pattern-regex.js";
import { posixRegexTerm } from "./posix-regex.js";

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

const sourceOf = (term: Pattern): string =>
  term.kind === "regex" ? term.text : regexOfParts(partsOf(term), false).replaceAll("/", "\\/");

function wordRegex(...terms: readonly Pattern[]): string {
  const words = terms.map((term) => `(?:${sourceOf(term)})`);
  return `/(?:^|${nonWordClass()})${words.length === 1 ? words[0] : `(?:${words.join("|")})`}(?:${nonWordClass()}|$)/`;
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
  const isNoPart = `NOT /${sourceOf(asText)}/ OR ${wordRegex(asText)}`;
  return `${text.slice(0, nameSpan.start)}( ${test} ( ${isNoPart} ) )${text.slice(value.span.end)}`;
}

/** The boundaries of a word are long, so this many alternatives share them. */
const WORDS_PER_REGEX = 8;

function withWholeWords(searches: readonly string[]): readonly string[] {
  const roots = searches.map((text) => ({ text, root: parseSearch(text).root }));
  const patterns = roots.flatMap(({ root }) => ("text" in root ? root : []));
  const groups = groupsOf(patterns, (term, index) => `${ignoresCase(term)} ${Math.floor(index / WORDS_PER_REGEX)}`);
  const others = roots.filter(({ root }) => !("text" in root));
  return [
    ...groups.map((terms) => wordRegex(...terms)),
    ...others.map(({ text, root }) => leavesOf(root).reduceRight(withWholeWord, text)),
  ];
}

/** Matches nothing, and keeps an earlier slash, bracket or backtick from being closed by a later one. */
const SEPARATOR = '("`]/." -"`]/.")';

/** Turns the word `/admin` into a phrase, whose slash cannot open a regular expression. */
function withQuotedPath(text: string, term: Pattern | FieldTest): string {
  const { kind, text: word, span } = term.kind === "field" ? term.value : term;
  const isPath = kind === "word" && /^\/[^*]*$/.test(word);
  return isPath && span !== undefined ? text.slice(0, span.start) + phraseTerm(word) + text.slice(span.end) : text;
}

/** Joins valid searches so that each keeps its terms. They need no parentheses, because OR binds the least tightly. */
function anyOf(searches: readonly string[]): string {
  if (searches.length < 2) return searches.join("");
  const termsIn = (text: string): readonly (Pattern | FieldTest)[] => leavesOf(parseSearch(text).root);
  const given = searches.map((text) => (text.trim() === "" ? '""' : text));
  const valuesOf = (texts: readonly string[]): string =>
    JSON.stringify(texts.flatMap(termsIn).map((term) => (term.kind === "field" ? term.value : term).text));
  const values = valuesOf(given);
  const keepsTerms = (text: string): boolean => orElse(() => valuesOf([text]) === values, false);
  const quoted = given.map((text) => termsIn(text).reduceRight(withQuotedPath, text));
  return [given, quoted].map((texts) => texts.join(" OR ")).find(keepsTerms) ?? given.join(` OR ${SEPARATOR} OR `);
}

/**
 * Returns the text of a search for any of `alternatives`, which are searches unless `-F` or `-E` is set. With those, each line
 * is an alternative of its own. Throws a QueryError that points at a mistake.
 */
export function searchTextOf(alternatives: readonly string[], flags: GrepFlags): string {
  const hasClasses = flags.extendedRegexp === true && alternatives.some((source) => source.includes("[:"));
  // With the letters of all scripts, `[[:alnum:]]{1,255}` is too large to compile.
  const wide = hasClasses
    ? orElse(() => parseSearch(rewritten(alternatives, flags, false)).text, undefined)
    : undefined;
  return wide ?? rewritten(alternatives, flags, true);
}

function rewritten(alternatives: readonly string[], flags: GrepFlags, isAscii: boolean): string {
  const regexTerm = (source: string): string => posixRegexTerm(source, isAscii);
  const termOf = flags.fixedStrings === true ? phraseTerm : flags.extendedRegexp === true ? regexTerm : undefined;
  let searches: readonly string[] =
    termOf === undefined
      ? alternatives.map((text) => text.replace(/^\s+(?=-)/, ""))
      : alternatives.flatMap((text) => text.split("\n")).map(termOf);
  if (flags.ignoreCase === true) searches = searches.map(ignoringCase);
  if (flags.wordRegexp === true) searches = withWholeWords(searches);
  const text = anyOf(searches);
  if (flags.invertMatch !== true) return text;
  // The spaces keep the parentheses out of a word such as `handle(`.
  return `NOT ( ${parseSearch(text).terms.length === 0 ? '""' : text} )`;
}
