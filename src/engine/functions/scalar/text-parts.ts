/** Functions that take texts apart and put them together. Places count code points, from 1. */

import type { Value } from "../../../job/result.js";
import { checkStringLength } from "../scalar-error.js";
import type { ScalarFunction } from "../scalar-function.js";
import { documented, onOneText, onPresent } from "./lifted.js";

/** Whether some of its code points are two units of a JavaScript string. */
const hasPairs = (text: string): boolean => /[\ud800-\udfff]/.test(text);

const countPoints = (text: string): number => (hasPairs(text) ? Array.from(text).length : text.length);

/** As `slice`, by code points. */
const slicePoints = (text: string, from: number, to?: number): string =>
  hasPairs(text) ? Array.from(text).slice(from, to).join("") : text.slice(from, to);

/**
 * As DuckDB's: `length` places from `start`, or as many before it where that is negative. A negative start counts from the
 * end. What of that lies outside of the text is counted and empty.
 */
function substring(text: string, start: number, length: number): string {
  const from = start < 0 ? countPoints(text) + start : start - 1;
  const [first, behind] = length < 0 ? [from + length, from] : [from, from + length];
  return slicePoints(text, Math.max(0, first), Math.max(0, behind));
}

/** A negative count leaves that many out at the other end. */
const left = (text: string, count: number): string => slicePoints(text, 0, count);

const right = (text: string, count: number): string =>
  slicePoints(text, count < 0 ? -count : Math.max(0, countPoints(text) - count));

/** Empty where there is no such part; a negative number counts from the end. */
function splitPart(text: string, separator: string, number: number): string {
  if (number > 0 && separator !== "") return earlyPart(text, separator, number);
  const parts = separator === "" ? Array.from(text) : text.split(separator);
  return parts.at(number > 0 ? number - 1 : number === 0 ? parts.length : number) ?? "";
}

/** Without taking apart what is behind it. */
function earlyPart(text: string, separator: string, number: number): string {
  let start = 0;
  for (let part = 1; part < number; part += 1) {
    const end = text.indexOf(separator, start);
    if (end < 0) return "";
    start = end + separator.length;
  }
  const end = text.indexOf(separator, start);
  return end < 0 ? text.slice(start) : text.slice(start, end);
}

/** Strips spaces, or any of the given characters. */
function trimmer(atStart: boolean, atEnd: boolean): (text: string, characters: string | undefined) => string {
  return (text, characters) => {
    const points = Array.from(text);
    const stripped = characters === undefined ? undefined : new Set(characters);
    const isStripped = (point: string | undefined): boolean =>
      point !== undefined && (stripped === undefined ? /^\p{Zs}$/u.test(point) : stripped.has(point));
    let start = 0;
    let end = points.length;
    while (atStart && start < end && isStripped(points[start])) start += 1;
    while (atEnd && end > start && isStripped(points[end - 1])) end -= 1;
    return points.slice(start, end).join("");
  };
}

const trimming = (
  name: string,
  atStart: boolean,
  atEnd: boolean,
  where: string,
  example: string,
  value: string,
): ScalarFunction => {
  const trim = trimmer(atStart, atEnd);
  const compute = (text: Value, characters?: Value): Value =>
    trim(String(text), characters === undefined ? undefined : String(characters));
  return documented(
    [`${name}(text [, characters])`, `Takes off spaces, or any of the given characters, ${where}.`, example, value],
    onPresent(name, ["string", "string"], "string", compute, 1),
  );
};

/** Code points before the first occurrence, and one; 0 where there is none. */
function position(text: string, part: string): bigint {
  const at = text.indexOf(part);
  return at < 0 ? 0n : BigInt(countPoints(text.slice(0, at)) + 1);
}

/** Levenshtein's distance, in bytes as DuckDB counts. */
function editsBetween(left: string, right: string): bigint {
  const [first, second] = [Buffer.from(left), Buffer.from(right)];
  let row = Uint32Array.from({ length: second.length + 1 }, (_, column) => column);
  for (const [index, byte] of first.entries()) {
    const next = new Uint32Array(row.length);
    next[0] = index + 1;
    for (const [column, other] of second.entries()) {
      const changed = (row[column] ?? 0) + (byte === other ? 0 : 1);
      next[column + 1] = Math.min(changed, (row[column + 1] ?? 0) + 1, (next[column] ?? 0) + 1);
    }
    row = next;
  }
  return BigInt(row.at(-1) ?? 0);
}

/** NULL for what is no code point. */
const characterOf = (code: number): string | null =>
  code > 0 && code <= 0x10ffff && !(code >= 0xd800 && code < 0xe000) ? String.fromCodePoint(code) : null;

/** Joins the values that are not NULL. `name` is the function or operator, for error messages. */
export function concatenate(name: string, values: readonly Value[], separator = ""): string {
  const parts = values.filter((value) => value !== null).map(String);
  checkStringLength(
    name,
    parts.reduce((length, part) => length + part.length + separator.length, 0),
  );
  return parts.join(separator);
}

function replace(text: string, search: string, replacement: string): string {
  if (search === "") return text;
  let length = text.length;
  return text.replaceAll(search, () => {
    length += replacement.length - search.length;
    checkStringLength("replace", length);
    return replacement;
  });
}

export const TEXT_PARTS: readonly ScalarFunction[] = [
  {
    name: "join",
    rule: { kind: "same", least: 2, most: 2 },
    resultType: () => "string",
    evaluate: (values) => (values.includes(null) ? null : concatenate("||", values)),
    inKernels: true,
  },
  documented(["concat(a, b, …)", "Joins values as text; NULLs are left out.", "concat('/cart/', 7)", "/cart/7"], {
    name: "concat",
    rule: { kind: "same", least: 1, most: Number.POSITIVE_INFINITY, among: ["string"] },
    resultType: () => "string",
    evaluate: (values) => concatenate("concat", values),
    inKernels: false,
  }),
  documented(
    [
      "substring(text, start [, length])",
      "A part of a text. The first character is 1, the last one -1.",
      "substring('/cart/7', 2, 4)",
      "cart",
    ],
    onPresent(
      "substring",
      ["string", "i64", "i64"],
      "string",
      (text, start, length = BigInt(Number.MAX_SAFE_INTEGER)) => substring(String(text), Number(start), Number(length)),
      2,
    ),
    "substr",
  ),
  documented(
    [
      "left(text, count)",
      "The first characters; with a negative count all but the last ones.",
      "left('abcd', 3)",
      "abc",
    ],
    onPresent("left", ["string", "i64"], "string", (text, count) => left(String(text), Number(count))),
  ),
  documented(
    [
      "right(text, count)",
      "The last characters; with a negative count all but the first ones.",
      "right('abcd', 3)",
      "bcd",
    ],
    onPresent("right", ["string", "i64"], "string", (text, count) => right(String(text), Number(count))),
  ),
  documented(
    [
      "split_part(text, separator, number)",
      "One of the parts between separators: 1 is the first, -1 the last.",
      "split_part('a,b,c', ',', 2)",
      "b",
    ],
    onPresent("split_part", ["string", "string", "i64"], "string", (text, separator, number) =>
      splitPart(String(text), String(separator), Number(number)),
    ),
  ),
  documented(
    ["replace(text, part, other)", "Replaces a part wherever it occurs.", "replace('a-b-c', '-', '+')", "a+b+c"],
    onPresent("replace", ["string", "string", "string"], "string", (text, part, other) =>
      replace(String(text), String(part), String(other)),
    ),
  ),
  trimming("trim", true, true, "at both ends", "trim('  ok ')", "ok"),
  trimming("ltrim", true, false, "at the start", "ltrim('//a', '/')", "a"),
  trimming("rtrim", false, true, "at the end", "rtrim('a//', '/')", "a"),
  documented(
    ["strpos(text, part)", "Where a part begins, from 1; 0 if it is not there.", "strpos('/cart', 'c')", "2"],
    onPresent("strpos", ["string", "string"], "i64", (text, part) => position(String(text), String(part))),
    "instr",
    "position",
  ),
  documented(["strlen(text)", "The number of bytes.", "strlen('café')", "5"], {
    ...onOneText("strlen", "i64", (text) => BigInt(Buffer.byteLength(text))),
    inKernels: true,
  }),
  documented(
    ["chr(code)", "The character of a Unicode number; NULL if there is none.", "chr(65)", "A"],
    onPresent("chr", ["i64"], "string", (code) => characterOf(Number(code))),
  ),
  documented(
    ["ascii(text)", "The Unicode number of the first character; 0 of an empty text.", "ascii('A')", "65"],
    onOneText("ascii", "i64", (text) => BigInt(text.codePointAt(0) ?? 0)),
    "ord",
    "unicode",
  ),
  documented(
    ["reverse(text)", "The characters from the last to the first.", "reverse('abc')", "cba"],
    onOneText("reverse", "string", (text) => Array.from(text).reverse().join("")),
  ),
  documented(
    [
      "levenshtein(a, b)",
      "How many bytes to insert, delete or change to make one text of the other.",
      "levenshtein('cart', 'card')",
      "1",
    ],
    onPresent("levenshtein", ["string", "string"], "i64", (left, right) => editsBetween(String(left), String(right))),
    "editdist3",
  ),
];
