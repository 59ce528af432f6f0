/** Builds the parts of the events that describe one panel. */

import { queryErrorOf } from "../../job/query-error-details.js";
import { failureOf } from "../../service/failure.js";
import type { PanelErrorEvent } from "./model.js";
import { MAX_ROWS } from "./shared-scan.js";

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
