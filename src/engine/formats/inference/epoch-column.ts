/** Finds a Unix time among the delimited values of lines that have no header. */

import { DAY_MS } from "../../../base/time-units.js";
import { timeOfText } from "../canonical/times.js";
import type { PlainSpec } from "../model/format-spec.js";

const EPOCH = /^\d{10}(?:\.\d+|\d{3}|\d{6})?$/;
const MAX_COLUMNS = 16;
const MIN_SHARE = 0.9;
const MAX_SPAN_MS = 31 * DAY_MS;
const MAX_AGE_MS = 10 * 365 * DAY_MS;

/** Unlike most IDs and sizes, times vary, are close together, and precede `referenceMs`, when the file was modified. */
export function epochColumnOf(lines: readonly string[], referenceMs: number): PlainSpec | undefined {
  for (const delimiter of "|\t;,") {
    const rows = lines.map((line) => line.split(delimiter, MAX_COLUMNS));
    for (let column = 1; rows.some(({ length }) => length > column); column += 1) {
      const values = rows.map((row) => row[column] ?? "").filter((value) => EPOCH.test(value));
      if (values.length < lines.length * MIN_SHARE) continue;
      const agesMs = values.map((value) => referenceMs - Number(timeOfText(value) ?? 0n) / 1000);
      const [least, most] = [Math.min(...agesMs), Math.max(...agesMs)];
      const areTimes = least < most && most - least < MAX_SPAN_MS && least > -DAY_MS && most < MAX_AGE_MS;
      if (areTimes) return { epochColumn: delimiter.repeat(column) };
    }
  }
  return undefined;
}
