/** Builds the parts of the events that describe one panel. */

import { queryErrorOf } from "../../job/query-error-details.js";
import type { ResultColumn, ResultTable, Value } from "../../job/result.js";
import { failureOf } from "../failure.js";
import type { PanelErrorEvent, PanelTable } from "./model.js";
import { MAX_ROWS } from "./shared-scan.js";

function cellOf(value: Value, type: ResultColumn["type"] | undefined): PanelTable["rows"][number][number] {
  if (typeof value !== "bigint") return typeof value === "number" && !Number.isFinite(value) ? String(value) : value;
  if (type === "timestamp") return Number(value) / 1000;
  return Number.isSafeInteger(Number(value)) ? Number(value) : String(value);
}

export const panelTable = ({ columns, rows }: ResultTable): PanelTable => ({
  columns,
  rows: rows.map((row) => row.map((value, index) => cellOf(value, columns[index]?.type))),
});

export function panelErrorEvent(index: number, error: unknown): PanelErrorEvent {
  const { code, message } = failureOf(error);
  return { type: "panel-error", index, code: queryErrorOf(error)?.code ?? code, message };
}

export const tooManyRows = (index: number): PanelErrorEvent => ({
  type: "panel-error",
  index,
  code: "too-many-rows",
  message: `the result has more than ${MAX_ROWS.toLocaleString("en-US")} rows; group by fewer values or a wider interval, or add a filter`,
});
