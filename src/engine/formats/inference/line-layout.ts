/** Divides the lines of an access log into columns and the literal text between them. */

import { mostCommon } from "../../../base/group-by.js";

export const CLF_TIME = String.raw`\d\d/[A-Z][a-z]{2}/\d{4}:\d\d:\d\d:\d\d [+-]\d{4}`;
export const ISO_TIME = String.raw`\d{4}-\d\d-\d\d[T ]\d\d:\d\d:\d\d(?:[.,]\d+)?(?:Z| ?[+-]\d\d:?\d\d)?`;
export const REQUEST = String.raw`[A-Z]{3,8} [^ "]+ HTTP/[\d.]+`;
const QUOTED = String.raw`"(?:[^"\\]|\\.)*"`;
/** The values of several upstream servers, as in `urt=0.004, 2.000`. */
const LABELED_LIST = String.raw`(?<==)[\d.:-]+(?:(?:, | : )[\d.:-]+(?=[ ,]|$))+`;
/** The values of a line. What is between them, such as spaces, brackets and labels, is literal text. */
const VALUE = new RegExp(
  String.raw`(?:(?<=^|[ \t|[])[A-Za-z_][\w.-]*=)?(${QUOTED}|${CLF_TIME}|${ISO_TIME}|${REQUEST}|${LABELED_LIST}|[^ \t|[\]"]+)`,
  "g",
);
const SEPARATORS = ["\t", " | ", "|", " - ", " ; ", "; ", ";", " :: ", ", "];
const MIN_CELLS = 5;
const BROWSER = /^Mozilla\/\d\S* /;

export interface Column {
  /** One for each line, without quotes. */
  readonly values: readonly string[];
  /** The position among the words of the first line, from 1. A separator such as `-` counts as a word. */
  readonly position: number;
}

export interface LineLayout {
  /** A line with a newline in place of each column. */
  readonly text: string;
  readonly columns: readonly Column[];
}

const shapeOf = (text: string): string =>
  text.replace(VALUE, (all, value: string) => all.slice(0, -value.length) + (value.startsWith('"') ? '"\n"' : "\n"));

function cellsOf(line: string, separator: string): readonly string[] {
  const masked = line.replace(new RegExp(QUOTED, "g"), (quoted) => "_".repeat(quoted.length));
  let end = -separator.length;
  return masked.split(separator).map(({ length }) => {
    end += separator.length + length;
    return line.slice(end - length, end);
  });
}

/** Returns undefined unless nearly all lines have equally many cells, of which most have one value. */
function rowsWith(separator: string, lines: readonly string[]): readonly (readonly string[])[] | undefined {
  const rows = mostCommon(
    lines.map((line) => cellsOf(line, separator)),
    ({ length }) => length,
  );
  const [first = []] = rows;
  const single = first.filter((cell) => (cell.match(VALUE)?.length ?? 0) <= 1);
  return rows.length >= 0.8 * lines.length && single.length >= Math.max(MIN_CELLS, 0.7 * first.length)
    ? rows
    : undefined;
}

/** Between separators such as ` - `, a value can contain spaces. Without any, the most common sequence of words is the layout. */
export function layoutOfLines(lines: readonly string[]): LineLayout {
  const separator = SEPARATORS.find((candidate) => rowsWith(candidate, lines)) ?? "\n";
  const rows = rowsWith(separator, lines) ?? mostCommon(lines, shapeOf).map((line) => [line]);
  const [first = []] = rows;
  const wordStarts = Array.from(first.join(separator).matchAll(VALUE), ({ index }) => index);
  const columns: Column[] = [];
  let offset = 0;
  const add = (values: readonly string[], start: number): void => {
    columns.push({ values, position: wordStarts.filter((word) => word <= offset + start).length });
  };
  const shapes = first.map((cell, at) => {
    const cells = rows.map((row) => row[at] ?? "");
    const isOneValue = cells.some(
      (other) => shapeOf(other) !== shapeOf(cell) || (first.length > 1 && BROWSER.test(other)),
    );
    const words = cells.map((other) => [...other.matchAll(VALUE)]);
    if (isOneValue) add(cells, 0);
    else
      for (const [word, { index }] of words[0]?.entries() ?? [])
        add(
          words.map((row) => row[word]?.[1]?.replace(/^"|"$/g, "") ?? ""),
          index,
        );
    offset += cell.length + separator.length;
    return isOneValue ? "\n" : shapeOf(cell);
  });
  return { text: shapes.join(separator), columns };
}
