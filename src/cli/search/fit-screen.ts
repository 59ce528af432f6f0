/** Fits a screenful of matches to the terminal, where a long record takes several rows. */

import { rowsOf } from "../../base/wrap-words.js";
import type { LogRecord } from "../../engine/front/search.js";
import { type PrinterOptions, RecordPrinter } from "./record-printer.js";

/** Returns the newest records that fit in `rows`, and at least one. The first has a timestamp, which a cursor needs. */
export function newestThatFit(
  records: readonly LogRecord[],
  options: PrinterOptions,
  rows: number,
): readonly LogRecord[] {
  const printer = new RecordPrinter(options);
  printer.align(records);
  const heights = records.map((record) => rowsOf(printer.format(record), options.width));
  // The line with the date is not counted.
  let excess = heights.reduce((sum, height) => sum + height, -1) - rows;
  let first = 0;
  for (; excess > 0 && first < records.length - 1; first += 1) excess -= (heights[first] ?? 0) - Number(first === 0);
  while (first > 0 && records[first]?.time === null) first -= 1;
  return records.slice(first);
}
