/** Renders a user-defined panel, with right-aligned numbers and an optional bar. */

import { sum } from "../../analysis/series/statistics.js";
import { displayWidth, safeText } from "../../base/safe-text.js";
import { isNumeric } from "../../engine/front/display.js";
import { type CustomPanel, customRows } from "../custom-panels.js";
import { type Paint, rule } from "./terminal-style.js";
import { bar, leftAligned } from "./terminal-text.js";

const BAR_WIDTH = 10;
const NARROWEST_TEXT = 8;

export function customPanelLines(panel: CustomPanel, width: number, paint: Paint): readonly string[] {
  const { columns } = panel.table;
  const rows = customRows(panel).map(({ cells, share }) => ({ cells: cells.map(safeText), share }));
  const widths = columns.map(({ name }, place) =>
    Math.max(displayWidth(safeText(name)), ...rows.map(({ cells }) => displayWidth(cells[place] ?? ""))),
  );
  const available =
    width - (rows.some(({ share }) => share !== undefined) ? BAR_WIDTH + 2 : 0) - 2 * (columns.length - 1);
  // Shrink text columns to fit, widest first.
  for (let excess = sum(widths) - available; excess > 0; ) {
    const longest = widths.reduce((found, cells, place) => {
      return !isNumeric(columns[place]?.type ?? "i64") && cells > (widths[found] ?? 0) ? place : found;
    }, -1);
    const cut = Math.min(excess, (widths[longest] ?? 0) - NARROWEST_TEXT);
    if (cut <= 0) break;
    widths[longest] = (widths[longest] ?? 0) - cut;
    excess -= cut;
  }
  const line = (cells: readonly string[]): string =>
    cells
      .map((cell, place) =>
        isNumeric(columns[place]?.type ?? "string")
          ? cell.padStart(widths[place] ?? 0)
          : leftAligned(cell, widths[place] ?? 0),
      )
      .join("  ");
  return [
    rule(safeText(panel.title), "", width, paint),
    paint("dim", line(columns.map(({ name }) => safeText(name)))),
    ...rows.map(({ cells, share }) =>
      share === undefined ? line(cells) : `${line(cells)}  ${paint("bar", bar(share, BAR_WIDTH))}`,
    ),
  ];
}
