/** The colors of series, as CSS values, and the key that shows one in a legend. */

import type { JSX } from "preact";
import type { Series, SeriesColor, TimeChart } from "../../../charts/chart-model.js";

const PALETTE_SIZE = 6;
const TONES = { error: "var(--bad-fill)", warn: "var(--warn-fill)", rest: "var(--c0)" } as const;

/** After the palette, its colors return in a darker and then a lighter shade. */
export function cssColor(color: SeriesColor): string {
  if (typeof color !== "number") return TONES[color];
  const hue = `var(--c${(color % PALETTE_SIZE) + 1})`;
  const round = Math.floor(color / PALETTE_SIZE);
  return round === 0 ? hue : `color-mix(in srgb, ${hue} 55%, var(${round % 2 ? "--text" : "--surface"}))`;
}

/** Stacked bars cover large areas, so they are paler than lines. */
export function seriesColor({ kind, series }: TimeChart, { color }: Series): string {
  const isPale = kind === "bars" && series.length > 1 && typeof color === "number";
  return isPale ? `color-mix(in srgb, ${cssColor(color)} 72%, var(--surface))` : cssColor(color);
}

export const Key = ({ chart, series }: { readonly chart: TimeChart; readonly series: Series }): JSX.Element => (
  <i class={`series-key is-${chart.kind}`} style={{ background: seriesColor(chart, series) }} />
);
