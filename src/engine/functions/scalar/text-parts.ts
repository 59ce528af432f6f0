/** Functions that split and join strings. Positions count code points, starting at 1. */

import type { Value } from "../../../job/result.js";
import { checkStringLength } from "../../errors/scalar-error.js";
import type { ScalarFunction } from "../scalar-function.js";
import { documented, inKernels, kernelFunction, sameType, strictFunction, stringFunction } from "./define-function.js";

/** Returns whether a string contains surrogate pairs. */
const hasPairs = (text: string): boolean => /[\ud800-\udfff]/.test(text);

const countPoints = (text: string): number => (hasPairs(text) ? Array.from(text).length : text.length);

/** Like `slice`, but by code points. */
const slicePoints = (text: string, from: number, to?: number): string =>
  hasPairs(text) ? Array.from(text).slice(from, to).join("") : text.slice(from, to);

/**
 * As in DuckDB: takes `length` characters from `start`, or before it if `length` is negative. A negative start counts
 * from the end. Positions outside the string count toward the length.
 */
function substring(text: string, start: number, length: number): string {
  const from = start < 0 ? countPoints(text) + start : start - 1;
  const [first, end] = length < 0 ? [from + length, from] : [from, from + length];
  return slicePoints(text, Math.max(0, first), Math.max(0, end));
}

/** A negative count drops that many characters from the other end. */
const left = (text: string, count: number): string => slicePoints(text, 0, count);

const right = (text: string, count: number): string =>
  slicePoints(text, count < 0 ? -count : Math.max(0, countPoints(text) - count));

/** Returns an empty string if there is no such part. A negative number counts from the end. */
function splitPart(text: string, separator: string, number: number): string {
  if (number > 0 && separator !== "") return earlyPart(text, separator, number);
  const parts = separator === "" ? Array.from(text) : text.split(separator);
  return parts.at(number > 0 ? number - 1 : number === 0 ? parts.length : number) ?? "";
}

/** Finds a part without splitting the rest of the string. */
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
  return documented(
    [`${name}(text [, characters])`, `Removes spaces, or any of the given characters, ${where}.`, example, value],
    strictFunction(name, ["string", "string"], "string", trimmer(atStart, atEnd), 1),
  );
};

/** Returns the 1-based position of the first occurrence, or 0. */
function position(text: string, part: string): bigint {
  const at = text.indexOf(part);
  return at < 0 ? 0n : BigInt(countPoints(text.slice(0, at)) + 1);
}

/** Returns the Levenshtein distance in bytes, as DuckDB does. */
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

/** Returns NULL for an invalid code point. */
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
  kernelFunction("join", sameType(2, 2), "string", (values) =>
    values.includes(null) ? null : concatenate("||", values),
  ),
  documented(
    ["concat(a, b, …)", "Concatenates values as strings, skipping NULLs.", "concat('/cart/', 7)", "/cart/7"],
    kernelFunction("concat", sameType(1, Number.POSITIVE_INFINITY, ["string"]), "string", (values) =>
      concatenate("concat", values),
    ),
  ),
  documented(
    [
      "substring(text, start [, length])",
      "A substring. The first character is at 1, and the last at -1.",
      "substring('/cart/7', 2, 4)",
      "cart",
    ],
    strictFunction(
      "substring",
      ["string", "i64", "i64"],
      "string",
      (text, start, length = BigInt(Number.MAX_SAFE_INTEGER)) => substring(text, Number(start), Number(length)),
      2,
    ),
    "substr",
  ),
  documented(
    [
      "left(text, count)",
      "The first `count` characters. A negative count drops that many from the end.",
      "left('abcd', 3)",
      "abc",
    ],
    strictFunction("left", ["string", "i64"], "string", (text, count) => left(text, Number(count))),
  ),
  documented(
    [
      "right(text, count)",
      "The last `count` characters. A negative count drops that many from the start.",
      "right('abcd', 3)",
      "bcd",
    ],
    strictFunction("right", ["string", "i64"], "string", (text, count) => right(text, Number(count))),
  ),
  documented(
    [
      "split_part(text, separator, number)",
      "Splits a string and returns one part: 1 is the first, and -1 the last.",
      "split_part('a,b,c', ',', 2)",
      "b",
    ],
    strictFunction("split_part", ["string", "string", "i64"], "string", (text, separator, number) =>
      splitPart(text, separator, Number(number)),
    ),
  ),
  documented(
    [
      "replace(text, search, replacement)",
      "Replaces every occurrence of a substring.",
      "replace('a-b-c', '-', '+')",
      "a+b+c",
    ],
    strictFunction("replace", ["string", "string", "string"], "string", replace),
  ),
  trimming("trim", true, true, "from both ends", "trim('  ok ')", "ok"),
  trimming("ltrim", true, false, "from the start", "ltrim('//a', '/')", "a"),
  trimming("rtrim", false, true, "from the end", "rtrim('a//', '/')", "a"),
  documented(
    [
      "strpos(text, substring)",
      "The position of a substring, starting at 1, or 0 if it is absent.",
      "strpos('/cart', 'c')",
      "2",
    ],
    strictFunction("strpos", ["string", "string"], "i64", position),
    "instr",
    "position",
  ),
  documented(
    ["strlen(text)", "The length in bytes, as UTF-8.", "strlen('café')", "5"],
    inKernels(stringFunction("strlen", "i64", (text) => BigInt(Buffer.byteLength(text)))),
  ),
  documented(
    ["chr(code)", "The character with a Unicode code point, or NULL if there is none.", "chr(65)", "A"],
    strictFunction("chr", ["i64"], "string", (code) => characterOf(Number(code))),
  ),
  documented(
    ["ascii(text)", "The code point of the first character, or 0 for an empty string.", "ascii('A')", "65"],
    stringFunction("ascii", "i64", (text) => BigInt(text.codePointAt(0) ?? 0)),
    "ord",
    "unicode",
  ),
  documented(
    ["reverse(text)", "Reverses the code points of a string.", "reverse('abc')", "cba"],
    stringFunction("reverse", "string", (text) => Array.from(text).reverse().join("")),
  ),
  documented(
    ["levenshtein(a, b)", "The edit distance between two strings, in bytes.", "levenshtein('cart', 'card')", "1"],
    strictFunction("levenshtein", ["string", "string"], "i64", editsBetween),
    "editdist3",
  ),
];
