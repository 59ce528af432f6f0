/** What a chart needs from its page, and the links from a chart to Explore. */

import type { LineFilter, Span } from "../../../charts/chart-model.js";
import { parseSearch, withTerm } from "../../../engine/front/search.js";
import { href, type Params } from "../location.js";
import { rangeParams } from "../time-range.js";

export const KIND_NAMES = { line: "Line", bars: "Stacked bars", bar: "Bar", stat: "Stat", table: "Table" } as const;

export interface ChartContext {
  /** The logs that were read. Empty for all. */
  readonly inputs: readonly string[];
  /** A search that applies in addition to the filter of a series. */
  readonly search: string;
  /** The time range that was read. Undefined for all time. */
  readonly range: Span | undefined;
  /** How much earlier the compared period is. */
  readonly shiftMs: number | undefined;
  readonly markers: readonly { readonly timeMs: number; readonly value: string }[];
}

function searchOf(search: string, { terms }: LineFilter): string {
  try {
    return terms.reduce((text, term) => withTerm(parseSearch(text), term), search);
  } catch {
    // Explore shows the mistake, such as a search that is too long.
    return [search, ...terms].join(" ");
  }
}

/** Returns the link to the lines that match `filter` within `span`, or within the whole range. */
export function linesLink(context: ChartContext, filter: LineFilter, span?: Span | null, more: Params = {}): string {
  const range = span ?? context.range;
  const times = range === undefined ? { since: "all" } : rangeParams(range);
  return href("explore", { q: searchOf(context.search, filter), in: context.inputs, ...times, ...more });
}
