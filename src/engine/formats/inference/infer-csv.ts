/** Infers the columns of CSV, and their types, from a sample. */

import { joinLines } from "../lines/lines.js";
import { csvTokens, hasBlanks, type RecordToken } from "../lines/tokens.js";
import { TOKEN_CLASS, valueTypeOf } from "../model/guessed-types.js";
import { latin1Of, unicodeOf } from "../model/latin1.js";
import { levelPattern } from "../model/levels.js";
import type { Roles } from "../model/pick.js";
import type { RecordColumn, RecordSpec } from "../model/record-spec.js";
import { splitRecords } from "../parsing/split-records.js";
import { ColumnTypes } from "./column-types.js";
import { judgeFirstLine } from "./csv-first-line.js";
import { type CsvHead, csvHead, singleColumnHead, tableDelimiters } from "./csv-head.js";
import { type Widths, widthsOf } from "./csv-widths.js";
import { inferRoles } from "./infer-roles.js";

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
const SINGLE_VALUE = /^\S+$/;
/** A line that is clearly a header, even with no records to confirm it. */
const PLAIN_NAMES = /^(?:"[^"]+"|[\p{L}_][\w.-]*)(?:[,;\t|](?:"[^"]+"|[\p{L}_][\w.-]*))+$/u;

const MAX_UNNAMED_CELLS = 32;

type Rows = readonly (readonly RecordToken[])[];

/** The lines of a sample, divided by one delimiter. */
interface Table extends CsvHead {
  readonly delimiter: string;
  readonly rows: Rows;
  readonly fewest: number;
  /** The number of nonempty records below the header that are not rows. */
  readonly misfits: number;
}

function tableOf(lines: readonly Uint8Array[], delimiter: string, head: CsvHead): Table {
  const { header, above, names } = head;
  const skipsBlanks = hasBlanks({ header, delimiter });
  const anyWidth = { fewest: Math.min(2, names.length), most: names.length + MAX_UNNAMED_CELLS };
  const records = recordTexts(lines.slice(above.length + 1), delimiter, anyWidth)
    .filter((row) => row !== header && row !== "")
    .map((row) => csvTokens(row, delimiter, skipsBlanks) ?? []);
  const { fewest, most } = widthsOf(
    names.length,
    records.filter(({ length }) => length <= anyWidth.most),
  );
  const rows = records.filter(({ length }) => length >= fewest && length <= most);
  const padded = Array.from({ length: most }, (_, index) => names[index] ?? "");
  return { ...head, names: padded, delimiter, rows, fewest, misfits: records.length - rows.length };
}

const firstLineOf = ({ header, delimiter, rows }: Table): ReturnType<typeof judgeFirstLine> =>
  judgeFirstLine(csvTokens(header, delimiter) ?? [], rows);

/** Turns a first line that looks like the others into a row, and likewise the sparse rows above it. The header is then empty. */
function withDataInFirstLine(table: Table, isData = false): Table {
  const { names, values } = firstLineOf(table);
  if (values <= names && !isData) return table;
  const cellsOf = (line: string): readonly RecordToken[] => csvTokens(line, table.delimiter) ?? [];
  const isRow = (line: string): boolean => {
    const cells = cellsOf(line);
    return cells.length === table.names.length && judgeFirstLine(cells, table.rows).values > 0;
  };
  return {
    ...table,
    header: "",
    above: table.above.filter((line) => !isRow(line)),
    names: table.names.map(() => ""),
    rows: [...[...table.above.filter(isRow), table.header].map(cellsOf), ...table.rows],
  };
}

/** Whether the delimiters are a part of log messages or of timestamps. */
function isLogText(lines: readonly Uint8Array[], { header, delimiter, rows }: Table): boolean {
  if (delimiter === "," && lines.slice(1, 100).some(splitsTimestamp)) return true;
  return !PLAIN_NAMES.test(unicodeOf(header)) && areLogLines(rows);
}

/** Infers CSV from the content alone. Returns undefined unless the first line looks like two or more column names. */
export function detectCsv(lines: readonly Uint8Array[], delimiter: string): RecordSpec | undefined {
  const head = csvHead(lines, delimiter);
  const named = head?.names.filter((name) => name !== "") ?? [];
  if (head === undefined || named.length < 2 || !named.every((name) => COLUMN_NAME.test(name))) return undefined;
  const table = tableOf(lines, delimiter, head);
  const { header, names, rows } = table;
  // In a file without a header, the first line has a timestamp in the same column as the second.
  if (names.some((name, index) => CLOCK.test(name) && CLOCK.test(rows[0]?.[index]?.text ?? name))) return undefined;
  if (isLogText(lines, table) || (rows.length === 0 && !PLAIN_NAMES.test(unicodeOf(header)))) return undefined;
  const spec = specOf(table);
  const isText = spec.columns.every(({ type }) => valueTypeOf(type) === "string");
  return isText && !isHeaderOfStrings(table) ? undefined : spec;
}

/** Infers the CSV that `--format` asks for. */
export function requestedCsv(lines: readonly Uint8Array[], delimiter: string): RecordSpec | undefined {
  const head = csvHead(lines, delimiter);
  return head && specOf(withDataInFirstLine(tableOf(lines, delimiter, head)));
}

/** Infers the columns of a file that is said to be a table, as by its name. Returns undefined if its lines contradict that. */
export function declaredCsv(lines: readonly Uint8Array[]): RecordSpec | undefined {
  const tables = tableDelimiters(lines).flatMap((delimiter) => {
    const head = csvHead(lines, delimiter);
    return head !== undefined && head.names.length > 1 ? tableOf(lines, delimiter, head) : [];
  });
  // In a list, a rare value with a comma would turn all earlier lines into titles.
  const fitting = tables.filter(
    ({ rows, misfits, above }) => rows.length >= misfits && rows.length + 1 >= above.filter(Boolean).length / 2,
  );
  // With decimal commas, a comma fits as well as the semicolon. Only the true delimiter is in the header too.
  const [best] = fitting.sort(
    (one, other) =>
      other.rows.length - one.rows.length ||
      one.above.length - other.above.length ||
      other.names.length - one.names.length,
  );
  if (best === undefined) return singleColumn(lines);
  const table = withDataInFirstLine(best);
  return isLogText(lines, best) || hasMessagesOnly(table) ? undefined : specOf(table);
}

function singleColumn(lines: readonly Uint8Array[]): RecordSpec | undefined {
  const head = singleColumnHead(lines);
  if (head === undefined) return undefined;
  const [name = ""] = head.names;
  const fitting = [",", "\t"].map((delimiter) => tableOf(lines, delimiter, head)).find(({ misfits }) => misfits === 0);
  const table = fitting && withDataInFirstLine(fitting, !COLUMN_NAME.test(name) && SINGLE_VALUE.test(name));
  if (table === undefined || hasMessagesOnly(table)) return undefined;
  const isList = table.header === "" ? !areLogLines(table.rows) : COLUMN_NAME.test(name) && isShort(name);
  if (!isList) return undefined;
  const spec = specOf(table);
  // An empty line would be a NULL, for which `NOT IN` is never true.
  return { ...spec, above: [...(spec.above ?? []), ""] };
}

/** Unnamed columns become `column0`, `column1` and so on, by position. Duplicate names get a numeric suffix. */
function specOf({ header, above, names: written, delimiter, rows, fewest }: Table): RecordSpec {
  const names = distinctNames(written.map((name, index) => (name === "" ? `column${index}` : name)));
  const keys = names.map((name) => JSON.stringify([Buffer.from(name).toString("latin1")]));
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
  const others = above.filter((line) => line !== "").map(unicodeOf);
  const columns = types.columns("csv", (key) => {
    const index = keys.indexOf(key);
    return rows.flatMap((row) => row[index] ?? []);
  });
  const roles = header === "" ? rolesOfUnnamed(columns, rows) : undefined;
  return {
    kind: "csv",
    delimiter,
    header: unicodeOf(header),
    columns,
    ...(fewest < names.length && { fewest }),
    ...(roles && { roles }),
    ...(others.length === 0 ? {} : { above: others }),
  };
}

/** Without names, only the values show which columns have the level and the message. */
function rolesOfUnnamed(columns: readonly RecordColumn[], rows: Rows): Roles | undefined {
  const keys = columns.map(({ path }) => JSON.stringify(path));
  const numbers = rows.map((_, number) => String(number));
  return inferRoles(
    columns,
    numbers,
    (number) => new Map(rows[Number(number)]?.map((cell, at) => [keys[at] ?? "", cell])),
  );
}

/** Returns the records as Latin-1. A sample can have ten thousand short lines, so those without quotes are decoded at once. */
function recordTexts(lines: readonly Uint8Array[], delimiter: string, { fewest, most }: Widths): readonly string[] {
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
  const csv = { delimiter: delimiter.charCodeAt(0), fewest, columns: most };
  return splitRecords({ csv }, joinLines(lines)).map(({ text }) => latin1Of(text));
}

const UPPERCASE_LEVEL = levelPattern("trace", "fatal", "notice", "warning");
const LOWERCASE_LEVEL = levelPattern("debug", "error", "notice", "warning").toLowerCase();
/** A level before two more words, or a time of day before four. A time zone such as `GMT+0100 (…)` is not a message. */
const LOG_TEXT = new RegExp(
  String.raw`(?:\b${UPPERCASE_LEVEL}\b|\[${LOWERCASE_LEVEL}\])\S* +\S+ +\S|\d:\d\d:\d\d\S* +(?!GMT)(?:\S+ +){3}\S`,
);

/** Whether most rows start with log text. Their delimiters are then a part of the message. */
function areLogLines(rows: Rows, logText = LOG_TEXT): boolean {
  const probes = rows.slice(0, 100);
  return probes.filter(([first]) => logText.test(first?.text.slice(0, 256) ?? "")).length * 2 > probes.length;
}

/** A pair, or a time of day before a word that is no part of a timestamp. */
const SHORT_LOG_TEXT = /^[\w.]+=[^=]|\d:\d\d:\d\d\S* +(?![AaPp]\.?[Mm]\b|[A-Z]{1,3}T\b|UTC|Z\b|[+-]?\d)\S/;

/** Without a header, less log text suffices to show that the lines are not rows. */
const hasMessagesOnly = ({ header, rows }: Table): boolean => header === "" && areLogLines(rows, SHORT_LOG_TEXT);

/** Whether a comma precedes the milliseconds of a timestamp. After a banner with a comma, such lines resemble rows. */
const splitsTimestamp = (line: Uint8Array): boolean => /^[^,]*:\d\d:\d\d,\d{3}[ \]]/.test(latin1Of(line));

/** Whether all periods in a column are thousands separators: `1.234` and `56.789`, but not `0.125` or `1.5`. */
function hasThousandsPoints(values: readonly string[]): boolean {
  const pointed = values.filter((value) => value.includes("."));
  return pointed.length > 0 && pointed.every((value) => /^-?[1-9]\d{0,2}(?:\.\d{3})+$/.test(value));
}

const MAX_NAME_WORDS = 5;
const isShort = (name: string): boolean => name.split(" ").length <= MAX_NAME_WORDS;

/**
 * Whether a line is the header of columns that are all strings. Sentences contain commas too, so the names must not occur as
 * values in their columns. They must also be single words or quoted, or else look unlike the values of a regular table.
 */
function isHeaderOfStrings(table: Table): boolean {
  const { header, names, rows, misfits, delimiter } = table;
  if (rows.some((row) => row.some(({ text }, index) => text !== "" && unicodeOf(text).trim() === names[index])))
    return false;
  const named = names.at(-1) === "" ? names.slice(0, -1) : names;
  if (header.startsWith('"') || named.every((name) => SINGLE_WORD.test(name))) return true;
  if (header.includes(`${delimiter} `) || !named.every(isShort) || rows.length < 2 + 10 * misfits) return false;
  const firstLine = firstLineOf(table);
  return firstLine.names > 0 && firstLine.values === 0;
}
