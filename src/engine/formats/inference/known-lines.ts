/**
 * Builds a regular expression for the JSON or logfmt lines that cannot change a sample's columns: every key is known,
 * and every value is of a class that its key has already had. The keys may be any of the known ones, in any order.
 * Testing a line takes a fiftieth of the time of parsing it. A line that does not match is parsed, so the patterns may
 * omit unusual values. They must not overlap, or a failing match would take exponential time.
 */

import { groupBy } from "../../../base/group-by.js";
import { TOKEN_CLASS } from "../model/guessed-types.js";
import { PLAIN_TIME_PATTERN } from "./token-classes.js";

const { whole, fraction, truth, time, quantity, placeholder, text, code } = TOKEN_CLASS;

/** The token classes seen for each key, which is a path as JSON. */
type Classes = ReadonlyMap<string, number>;

const WHOLE = String.raw`-?(?:0|[1-9]\d{0,14})`;
const UNESCAPED = String.raw`[^"\\]*`;
const STRING = String.raw`"${UNESCAPED}(?:\\.${UNESCAPED})*"`;
const ESCAPED = String.raw`"${UNESCAPED}(?:\\.${UNESCAPED})+"`;
const IN_ARRAY = String.raw`${STRING}|[^"[\]{}]`;
const ARRAY = String.raw`\[(?:${IN_ARRAY}|\{(?:${IN_ARRAY})*\})*\]`;
const WITH_UNIT = String.raw`\d+(?:\.\d+)?(?:[nmu]?s|\xc2\xb5s|[kKMG]?B|[KMG]iB)`;

/** Starts every string whose class is not just `text`: a date, or a whole number, duration, size, placeholder or boolean. */
const notText = (end: string): string =>
  String.raw`\s|\d{4}[-/]\d\d|\d\d?(?:\.\d\d?\.\d{4}|[/ -]\w{1,3}[/ -]\d\d)|` +
  String.raw`(?:-?\d+(?:\.\d+)?(?:[eE][+-]?\d+)?|-?\d[\d.]*,\d+|-?\d[\d.nusmhd\xb5\xbc\xc2\xce]*[smhd]|-?\d[\d.]* ?[A-Za-z]{1,12}|` +
  String.raw`-*|[nN][/aAuUlLoOnNeEiI]{1,3}|true|false)\s*${end}`;

/** Lists the patterns of the given classes. */
const only = (classes: number, patterns: readonly (readonly [number, string])[]): readonly string[] =>
  patterns.flatMap(([tokenClass, pattern]) => ((classes & tokenClass) === 0 ? [] : pattern));

const quotedPatterns = (classes: number): readonly string[] =>
  (classes & code) !== 0
    ? [STRING]
    : only(classes, [
        [text, `"(?!${notText('"')})${UNESCAPED}"|${ESCAPED}`],
        [time, `"${PLAIN_TIME_PATTERN.replace("T", "[T ]")}"`],
        [quantity, String.raw`"(?:${WHOLE}(?:\.\d+)?|${WITH_UNIT})"`],
        [placeholder, '"-?"'],
      ]);

const barePatterns = (classes: number): readonly string[] =>
  only(classes, [
    [whole, WHOLE],
    [fraction, String.raw`${WHOLE}\.\d+`],
    [truth, "true|false"],
  ]);

const literal = (name: string): string =>
  name.replace(/\W/g, (character) => `\\x${character.charCodeAt(0).toString(16).padStart(2, "0")}`);

/** Joins the keys that share a pattern, which keeps the expression short. */
function membersPattern(members: Iterable<readonly [name: string, value: string]>, separator: string): string {
  const names = new Map<string, string[]>();
  for (const [name, value] of members) names.set(value, [...(names.get(value) ?? []), literal(name)]);
  return [...names].map(([value, own]) => `(?:${own.join("|")})${separator}(?:${value})`).join("|");
}

interface Column {
  readonly path: readonly string[];
  readonly classes: number;
}

/** Matches an object at the given depth. Its members are the columns and the objects that lead to them. */
function objectPattern(columns: readonly Column[], depth: number): string {
  const byName = groupBy(columns, ({ path }) => path[depth] ?? "");
  const members = [...byName].map(([name, own]): [string, string] => {
    const inner = own.filter(({ path }) => path.length > depth + 1);
    const classes = own.find(({ path }) => path.length === depth + 1)?.classes;
    const scalars =
      classes === undefined
        ? []
        : [...quotedPatterns(classes), ...barePatterns(classes), ...only(classes, [[text, ARRAY]]), "null"];
    return [name, [...scalars, ...(inner.length === 0 ? [] : [objectPattern(inner, depth + 1)])].join("|")];
  });
  return String.raw`\{ ?(?:"(?:${membersPattern(members, '" ?: ?')})(?:, ?(?=")| ?(?=\})))*\}`;
}

function pairsPattern(columns: readonly Column[]): string {
  const members = columns.map(({ path: [name = ""], classes }): [string, string] => {
    const words = only(classes, [
      [text, String.raw`(?!"|${notText("(?: |$)")})[^ \t]+`],
      [time, PLAIN_TIME_PATTERN],
      [quantity, WITH_UNIT],
      [placeholder, "-"],
    ]);
    const bare = (classes & code) !== 0 ? [String.raw`(?!")[^ \t]+`] : [...words, ...barePatterns(classes)];
    return [name, [...quotedPatterns(classes), ...bare, ""].join("|")];
  });
  return `(?:(?:${membersPattern(members, "=")})(?: +|$))+`;
}

/** For a first subject of this length, V8 compiles a pattern to machine code at once. Otherwise it compiles it to bytecode too. */
const LONG_SUBJECT = " ".repeat(1024);

/** Lines are Latin-1 strings. There must be at least one key. */
export function knownLines(kind: "json" | "logfmt", known: Classes): RegExp {
  // Sorted, because V8 compiles an expression only once for all files that have the same columns.
  const columns = [...known.keys()]
    .sort()
    .map((key) => ({ path: JSON.parse(key) as readonly string[], classes: known.get(key) ?? 0 }));
  const pattern = new RegExp(`^${kind === "json" ? objectPattern(columns, 0) : pairsPattern(columns)}$`);
  pattern.test(LONG_SUBJECT);
  return pattern;
}
