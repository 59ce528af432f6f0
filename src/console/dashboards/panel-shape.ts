/** Finds the roles of a panel's columns in a chart. */

import { expandPanelSql } from "../../analysis/dashboards/panel-sql.js";
import { allOf, type ChartShape } from "../../charts/chart-model.js";
import { chartShape } from "../../charts/chart-shape.js";
import type { Search } from "../../engine/front/search.js";
import type { Panel } from "../../job/dashboard.js";
import type { Answer } from "./shared-scan.js";

const ERROR_TERM = /^(?:_?level:(?:>=)?(?:error|fatal)|[\w.]*status(?:_?code)?:?(?:>=)?5(?:\d\d|xx))$/i;

/**
 * The SQL that ran includes the search, the filter and the variables. A link to Explore has those as they were typed, so the
 * shape leaves them out. `byColumn` is the column that a search is grouped by.
 */
export function panelShape(
  { panel, search }: { readonly panel: Panel; readonly search: Search },
  { sql, table }: Answer,
  stepMs: number,
  byColumn: string,
): ChartShape {
  const shape = chartShape(sql, table);
  if (panel.sql !== undefined) return { ...chartShape(expandPanelSql(panel.sql, stepMs), table), rows: shape.rows };
  const selectsErrors = search.terms.some(({ text }) => ERROR_TERM.test(text));
  return {
    ...shape,
    filter: allOf(),
    labels: shape.labels.map((label) => ({ ...label, field: byColumn })),
    measurements: shape.measurements.map((measurement) => ({ ...measurement, selectsErrors })),
  };
}
