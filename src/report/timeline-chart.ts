/** Draws the timeline of a page without a cube, and the small trend of a table row. */

import { formatCount } from "./figures.js";
import { html, type Markup } from "./markup.js";
import type { PanelRow } from "./report-model.js";

/** `errors` and `warnings` are part of `hits`. They are absent for requests. */
export interface ChartColumn extends Pick<PanelRow, "hits" | "errors" | "warnings"> {
  readonly name: string;
}

const COLUMN_WIDTH = 10;
const LANE_HEIGHT = 100;
/** Leaves space for a lane's caption. */
const CAPTION_HEIGHT = 24;
const AXIS_LABELS = 4;

/** Errors and warnings have lanes and scales of their own, because they are usually a tiny part of all lines. */
export function timelineChart(columns: readonly ChartColumn[]): Markup {
  const lanes = [
    { style: "errors", title: "Errors", height: 0.7, values: columns.map(({ errors = 0 }) => errors) },
    { style: "warnings", title: "Warnings", height: 0.3, values: columns.map(({ warnings = 0 }) => warnings) },
  ].filter(({ values }) => values.some((value) => value > 0));
  const all = { style: "all", title: "All lines", height: lanes.length === 0 ? 1 : 0.6 };
  let bottom = 0;
  const drawn = [...lanes, { ...all, values: columns.map(({ hits }) => hits) }].map(
    ({ style, title, values, height }) => {
      const [top, highest] = [bottom, Math.max(...values)];
      bottom += CAPTION_HEIGHT + height * LANE_HEIGHT;
      const bars = values.map((value, index) => {
        const size = heightOf(value, highest, height * LANE_HEIGHT);
        const position = html`x="${index * COLUMN_WIDTH + 1}" y="${bottom - size}" width="${COLUMN_WIDTH - 2}"`;
        const tip = `${columns[index]?.name}${style === "all" ? "" : `, ${style}`}: ${formatCount(value)}`;
        return html`<rect ${position} height="${size}" class="${style}"><title>${tip}</title></rect>`;
      });
      const base = html`<path d="M0 ${bottom}H${values.length * COLUMN_WIDTH}"></path>`;
      return {
        bars: html`${base}${bars}`,
        caption: html`<span class="lane" style="top:${top + 6}px">${title}, up to ${formatCount(highest)} per bar</span>`,
      };
    },
  );
  return html`<figure>${drawn.map(({ caption }) => caption)}
<svg viewBox="0 0 ${columns.length * COLUMN_WIDTH} ${bottom}" height="${bottom}" preserveAspectRatio="none" role="img" aria-label="Lines over time">${drawn.map(({ bars }) => bars)}</svg>
<figcaption>${axisLabels(columns)}</figcaption>
</figure>`;
}

/** Each label starts at the left edge of its bar. */
function axisLabels(columns: readonly ChartColumn[]): readonly Markup[] {
  const step = Math.ceil(columns.length / AXIS_LABELS);
  return columns.flatMap(({ name }, index) =>
    index % step === 0 ? html`<span style="flex:${Math.min(step, columns.length - index)}">${name}</span>` : [],
  );
}

/** Any nonzero value is visible. */
const heightOf = (value: number, highest: number, full: number): number =>
  value <= 0 ? 0 : Math.max(1, Math.round((value / highest) * full));

const TREND_HEIGHT = 16;

export function trendChart(values: readonly number[]): Markup {
  const highest = Math.max(...values);
  const bars = values.map((value, index) =>
    value > 0 ? `M${index} ${TREND_HEIGHT}v-${heightOf(value, highest, TREND_HEIGHT)}h1V${TREND_HEIGHT}z` : "",
  );
  return html`<svg viewBox="0 0 ${values.length} ${TREND_HEIGHT}" preserveAspectRatio="none" aria-hidden="true"><path d="${bars}"></path></svg>`;
}
