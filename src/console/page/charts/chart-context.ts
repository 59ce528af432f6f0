/** What a chart needs from its page, and the links from a chart to its lines. */

import type { LineFilter, Span } from "../../../charts/chart-model.js";
import { type ChartOrigin, selectionOf } from "../../../charts/line-selection.js";
import { linkOf } from "../selection-links.js";

export const KIND_NAMES = { line: "Line", bars: "Stacked bars", bar: "Bar", stat: "Stat", table: "Table" } as const;

export interface ChartContext extends ChartOrigin {
  /** Whether the result may lack logs. Its rows then may too. */
  readonly allowsGaps: boolean;
  /** The time zone of the query, unless that is the viewer's. */
  readonly zone?: string | undefined;
  /** How much earlier the compared period is. */
  readonly shiftMs: number | undefined;
  readonly markers: readonly { readonly timeMs: number; readonly value: string }[];
}

/** Returns the link to the lines that match `filter` within `span`, or within the whole range. */
export function linesLink(context: ChartContext, filter: LineFilter, span?: Span | null): string {
  const selection = selectionOf(context, filter, span);
  if ("sql" in selection) return linkOf(selection, { gaps: context.allowsGaps ? "1" : undefined, zone: context.zone });
  // See useDatedLines.
  return linkOf(selection, { dated: selection.since && "1" });
}
