/** Formats a result as aligned columns that fit the terminal. */

import { displayWidth, fitWidth, safeText } from "../../base/safe-text.js";
import { wrapWords } from "../../base/wrap-words.js";
import { isNumeric, plainText } from "../../engine/front/display.js";
import { delimited, measureRows, type RowLayout, type TextBlock, writeRows } from "../../engine/front/output.js";
import type { LazyResultTable, ResultColumn, Value } from "../../job/result.js";

export interface TableColumn extends ResultColumn {
  /** Never truncated, because users pass its values to other commands. */
  readonly isKey?: boolean;
}

const GAP = "  ";
/** Minimum width of a string column. Rather than go below it, each row is printed as a list. */
const NARROWEST_COLUMNS = 8;
/** Enough for a job ID or a timestamp. */
const READABLE_COLUMNS = 23;
const NULL_TEXT = "NULL";

/**
 * Yields lines at most `columns` wide where possible, truncating the widest string columns first. Strings are escaped,
 * and NULL is spelled out. The rows are iterated twice, so that none has to be buffered.
 */
export function* tableFormat(table: LazyResultTable, columns: number): Iterable<TextBlock> {
  const names = namesOf(table);
  const widths = fittedWidths(table, columns);
  if (totalOf(widths) > columns) return yield* listFormat(table, columns);
  const render = (texts: readonly string[]): string => {
    const padded = texts.map((text, index) => {
      const width = widths[index] ?? 0;
      const fitted = fitWidth(text, width);
      const padding = " ".repeat(width - displayWidth(fitted));
      return isNumeric(table.columns[index]?.type ?? "string") ? padding + fitted : fitted + padding;
    });
    return `${padded.join(GAP).trimEnd()}\n`;
  };
  yield* writeRows(table.rows, {
    ...tableLayout(table, (row) => render(cellsOf(table, row))),
    widths: table.columns.map(({ type }, index) => (isNumeric(type) ? -1 : 1) * (widths[index] ?? 0)),
    header: render(names) + render(widths.map((width) => "─".repeat(width))),
  });
}

const tableLayout = ({ columns }: LazyResultTable, line: RowLayout["line"]): RowLayout => ({
  style: "table",
  labels: delimited(columns, "", GAP, "\n"),
  line,
});

/** Prints one line per value, like the expanded display of psql. */
function* listFormat(table: LazyResultTable, columns: number): Iterable<string> {
  const names = namesOf(table).map((name) => fitWidth(name, Math.floor(columns / 2)));
  const indent = Math.max(...names.map(displayWidth)) + GAP.length;
  const labels = names.map((name) => name + " ".repeat(indent - displayWidth(name)));
  let count = 0;
  for (const row of table.rows) {
    count += 1;
    yield `${`── row ${count} `.padEnd(columns, "─")}\n`;
    yield wrapWords(
      cellsOf(table, row)
        .map((cell, index) => `${`${labels[index]}${cell}`.trimEnd()}\n`)
        .join(""),
      columns,
      indent,
    );
  }
  if (count === 0) yield wrapWords(`${names.join(GAP)}\n${"─".repeat(columns)}\n`, columns);
}

/** Returns the width that a table needs if only long strings are truncated. */
export const readableWidth = (table: LazyResultTable): number =>
  totalOf(fullWidths(table).map((width) => Math.min(width, READABLE_COLUMNS)));

const totalOf = (widths: readonly number[]): number =>
  widths.reduce((sum, width) => sum + width + GAP.length, -GAP.length);

const namesOf = ({ columns }: LazyResultTable): readonly string[] => columns.map(({ name }) => safeText(name));

const cellsOf = ({ columns }: LazyResultTable, row: readonly Value[]): readonly string[] =>
  columns.map(({ type }, index) => {
    const value: Value = row[index] ?? null;
    return value === null ? NULL_TEXT : safeText(plainText(value, type));
  });

function fullWidths(table: LazyResultTable): number[] {
  const widths = namesOf(table).map((name) => displayWidth(name));
  const measure = (row: readonly Value[]): string => {
    cellsOf(table, row).forEach((cell, index) => {
      widths[index] = Math.max(widths[index] ?? 0, displayWidth(cell));
    });
    return "";
  };
  const others = measureRows(table.rows, tableLayout(table, measure));
  return widths.map((width, index) => Math.max(width, others[index] ?? 0));
}

function fittedWidths(
  table: Omit<LazyResultTable, "columns"> & { readonly columns: readonly TableColumn[] },
  columns: number,
): readonly number[] {
  const widths = fullWidths(table);
  const canShrink = (index: number): boolean =>
    table.columns[index]?.type === "string" && table.columns[index].isKey !== true;
  let excess = totalOf(widths) - columns;
  while (excess > 0) {
    let widest = -1;
    let next = NARROWEST_COLUMNS;
    widths.forEach((width, index) => {
      if (canShrink(index) && width > (widths[widest] ?? NARROWEST_COLUMNS)) {
        next = widths[widest] ?? NARROWEST_COLUMNS;
        widest = index;
      } else if (canShrink(index) && index !== widest) {
        next = Math.max(next, width);
      }
    });
    const width = widths[widest];
    if (width === undefined) break;
    const cut = Math.min(excess, Math.max(1, width - next));
    widths[widest] = width - cut;
    excess -= cut;
  }
  return widths;
}
