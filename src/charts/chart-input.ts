/** Prepares the whole result of a query for its charts. */

import { inMemory, type LazyResultTable } from "../job/result.js";
import { chartProblem } from "./build-charts.js";
import type { ChartInput, Span } from "./chart-model.js";
import { chartShape, chartTable } from "./chart-shape.js";
import { withoutZonedText } from "./zoned-text.js";

const MAX_CHARACTERS = 16_000_000;

/** `table` is the result of `sql` for these times. Returns why it has no chart, if that is clear without building one. */
export function chartInput(
  sql: string,
  table: LazyResultTable,
  { sinceMs, untilMs = Number.POSITIVE_INFINITY, timeZone }: Partial<Span> & { readonly timeZone?: string },
  nowMs: number,
): ChartInput | { readonly problem: string } {
  const problem = chartProblem(chartShape(sql, table), table.rows.length);
  if (problem !== undefined) return { problem };
  const whole = chartTable(timeZone === undefined ? table : withoutZonedText(inMemory(table)));
  let characters = 0;
  for (const row of whole.rows) for (const cell of row) characters += typeof cell === "string" ? cell.length : 0;
  if (characters > MAX_CHARACTERS) return { problem: "the labels are too long for a chart; shorten them with left()" };
  const range = { ...(sinceMs !== undefined && { sinceMs }), untilMs: Math.min(untilMs, nowMs) };
  return { shape: chartShape(sql, whole), table: whole, range };
}
