/** Infers the columns of CSV, and their types, from a sample. */

import { csvTokens, hasBlanks, type RecordToken } from "../interpreter/records.js";
import { joinCsvLines } from "../interpreter/split-csv.js";
import { TOKEN_CLASS, typeOfClasses, valueTypeOf } from "../model/guessed-types.js";
import { latin1Of, unicodeOf } from "../model/latin1.js";
import { levelPattern } from "../model/levels.js";
import type { RecordSpec } from "../model/record-spec.js";
import { ColumnTypes } from "./column-types.js";
import { csvHead } from "./csv-head.js";

/** Makes names unique by appending a number to duplicates. */
function distinctNames(names: readonly string[]): readonly string[] {
  const taken = new Set(names);
  const given = new Set<string>();
  return names.map((name) => {
    let distinct = name;
    for (let number = 1; given.has(distinct); number += 1) {
      const numbered = `${name}_${number}`;
      if (!taken.has(numbered)) distinct = numbered;
    }
    given.add(distinct);
    taken.add(distinct);
    return distinct;
  });
}

const CLOCK = /\d:\d\d:\d\d/;
const COLUMN_NAME = /^[\p{L}_#@"(%\\][^\n]{0,80}$/u;
const SINGLE_WORD = /^[^\s:=]+$/;
/** A line that is clearly a header, even with no records to confirm it. */
const PLAIN_NAMES = /^(?:"[^"]+"|[\p{L}_][\w.-]*)(?:[,;\t|](?:"[^"]+"|[\p{L}_][\w.-]*))+$/u;

/**
 * The first line is the header. Unless CSV was requested, returns undefined if that line does not look like two or more
 * column names. Unnamed columns become `column0`, `column1` and so on, by position. Duplicate names get a numeric
 * suffix.
 */
export function inferCsv(
  lines: readonly Uint8Array[],
  delimiter: string,
  isRequested: boolean,
): RecordSpec | undefined {
  const head = csvHead(lines, delimiter);
  if (head === undefined) return undefined;
  const { header, above, names: written } = head;
  const named = written.filter((name) => name !== "");
  if (!isRequested && (named.length < 2 || !named.every((name) => COLUMN_NAME.test(name)))) return undefined;
  const names = distinctNames(written.map((name, index) => (name === "" ? `column${index}` : name)));
  const keys = names.map((name) => JSON.stringify([Buffer.from(name).toString("latin1")]));
  const skipsBlanks = hasBlanks({ header, delimiter });
  // A line is a row only if it has exactly as many values as the header.
  const rows = recordTexts(lines.slice(above.length + 1), delimiter, names.length)
    .filter((row) => row !== header)
    .map((row) => csvTokens(row, delimiter, skipsBlanks) ?? [])
    .filter(({ length }) => length === names.length);
  // In a file without a header, the first line has a timestamp in the same column as the second.
  if (!isRequested && written.some((name, index) => CLOCK.test(name) && CLOCK.test(rows[0]?.[index]?.text ?? name)))
    return undefined;
  if (!isRequested && delimiter === "," && lines.slice(1, 100).some(splitsTimestamp)) return undefined;
  if (!isRequested && !PLAIN_NAMES.test(unicodeOf(header)) && areLogLines(rows)) return undefined;
  const types = new ColumnTypes(names.length);
  for (const key of keys) types.add(key, { kind: "nothing", text: "" });
  for (const [index, key] of keys.entries())
    types.addAll(
      key,
      rows.map((row) => row[index]),
    );
  // In a file that has 0,125, the value 1.234 uses a thousands separator. In comma-separated files, commas inside
  // values are thousands separators instead.
  if (delimiter !== "," && keys.some((key) => ((types.classes.get(key) ?? 0) & TOKEN_CLASS.comma) !== 0)) {
    const thousands = keys.filter((_, index) => hasThousandsPoints(rows.map((row) => row[index]?.text ?? "")));
    for (const key of thousands) types.note(key, TOKEN_CLASS.comma);
  }
  const isText = keys.every((key) => valueTypeOf(typeOfClasses(types.classes.get(key) ?? 0)) === "string");
  if (!isRequested && rows.length === 0 && !PLAIN_NAMES.test(unicodeOf(header))) return undefined;
  if (!isRequested && isText && !isHeaderOfStrings(header, written, rows)) return undefined;
  const others = above.filter((line) => line !== "").map(unicodeOf);
  const columns = types.columns("csv", (key) => {
    const index = keys.indexOf(key);
    return rows.flatMap((row) => row[index] ?? []);
  });
  return {
    kind: "csv",
    delimiter,
    header: unicodeOf(header),
    columns,
    ...(others.length === 0 ? {} : { above: others }),
  };
}

/** Returns the records as Latin-1. A sample can have ten thousand short lines, so those without quotes are decoded at once. */
function recordTexts(lines: readonly Uint8Array[], delimiter: string, columns: number): readonly string[] {
  const [first, last] = [lines[0], lines.at(-1)];
  if (first === undefined || last === undefined) return [];
  const { buffer, byteOffset: start } = first;
  const end = last.byteOffset + last.length;
  if (
    lines.every((line) => line.buffer === buffer && line.byteOffset >= start && line.byteOffset + line.length <= end)
  ) {
    const text = Buffer.from(buffer).toString("latin1", start, end);
    if (!text.includes('"'))
      return lines.map(({ byteOffset, length }) => text.slice(byteOffset - start, byteOffset - start + length));
  }
  return joinCsvLines(lines, delimiter, columns).map(({ text }) => latin1Of(text));
}

const UPPERCASE_LEVEL = levelPattern("trace", "fatal", "notice", "warning");
const LOWERCASE_LEVEL = levelPattern("debug", "error", "notice", "warning").toLowerCase();
/** A level before two more words, or a time of day before four. A time zone such as `GMT+0100 (…)` is not a message. */
const LOG_TEXT = new RegExp(
  String.raw`(?:\b${UPPERCASE_LEVEL}\b|\[${LOWERCASE_LEVEL}\])\S* +\S+ +\S|\d:\d\d:\d\d\S* +(?!GMT)(?:\S+ +){3}\S`,
);

/** Whether most rows start with log text. Their delimiters are then a part of the message. */
function areLogLines(rows: readonly (readonly RecordToken[])[]): boolean {
  const probes = rows.slice(0, 100);
  return probes.filter(([first]) => LOG_TEXT.test(first?.text.slice(0, 256) ?? "")).length * 2 > probes.length;
}

/** Whether a comma precedes the milliseconds of a timestamp. After a banner with a comma, such lines resemble rows. */
const splitsTimestamp = (line: Uint8Array): boolean => /^[^,]*:\d\d:\d\d,\d{3}[ \]]/.test(latin1Of(line));

/** Whether all periods in a column are thousands separators: `1.234` and `56.789`, but not `0.125` or `1.5`. */
function hasThousandsPoints(values: readonly string[]): boolean {
  const pointed = values.filter((value) => value.includes("."));
  return pointed.length > 0 && pointed.every((value) => /^-?[1-9]\d{0,2}(?:\.\d{3})+$/.test(value));
}

/**
 * Whether a line is the header of columns that are all strings. Sentences contain commas too, so the names must be
 * single words or quoted, and must not occur as values in their columns.
 */
function isHeaderOfStrings(
  header: string,
  names: readonly string[],
  rows: readonly (readonly RecordToken[])[],
): boolean {
  if (!header.startsWith('"') && !names.every((name) => SINGLE_WORD.test(name))) return false;
  return !rows.some((row) => row.some(({ text }, index) => text !== "" && unicodeOf(text).trim() === names[index]));
}
