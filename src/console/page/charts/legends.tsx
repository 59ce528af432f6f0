/** The two legends of a time chart: a row of keys, and a table with statistics. A click hides or shows a series. */

import type { ComponentChildren, JSX } from "preact";
import { useState } from "preact/hooks";
import type { Series, TimeChart } from "../../../charts/chart-model.js";
import { extremesOf } from "../../../charts/time-chart.js";
import { lastComplete } from "../../../charts/time-intervals.js";
import { valueText } from "../../../charts/units.js";
import { count, visible } from "../format.js";
import { Key } from "./colors.js";
import { Change } from "./figures.js";
import { Value } from "./readings.js";
import { shiftText } from "./time-controls.js";
import { cursorPlace } from "./use-cursor.js";

const MAX_KEYS_WITH_VALUES = 4;

interface Hiding {
  readonly hidden: ReadonlySet<string>;
  toggle(name: string): void;
}

export function useHiding(): Hiding {
  const [hidden, setHidden] = useState<ReadonlySet<string>>(new Set());
  const toggle = (name: string): void =>
    setHidden(new Set(hidden.has(name) ? [...hidden].filter((other) => other !== name) : [...hidden, name]));
  return { hidden, toggle };
}

interface LegendProps {
  readonly chart: TimeChart;
  readonly hiding: Hiding;
}

const Toggle = ({ chart, hiding, series, children }: LegendProps & { series: Series; children: ComponentChildren }) => (
  <button
    type="button"
    class="series-toggle"
    title={series.name}
    aria-pressed={!hiding.hidden.has(series.name)}
    onClick={() => hiding.toggle(series.name)}
  >
    <Key chart={chart} series={series} />
    {children}
  </button>
);

/** Returns the length of the directories that all names start with, such as `/api/v1`. */
function sharedPathLength(names: readonly string[]): number {
  const [first = ""] = names;
  let end = names.length < 2 ? 0 : first.lastIndexOf("/");
  while (end > 0 && !names.every((name) => name.startsWith(first.slice(0, end + 1))))
    end = first.lastIndexOf("/", end - 1);
  return Math.max(0, end);
}

/** While the cursor is over any chart, each key shows its value at that time. */
export function KeysRow({ children, ...legend }: LegendProps & { readonly children?: ComponentChildren }): JSX.Element {
  const { series: all, unit } = legend.chart;
  // Many keys wrap, and their values would move the chart under the pointer.
  const isLong = all.length > MAX_KEYS_WITH_VALUES;
  const place = isLong ? -1 : cursorPlace(legend.chart);
  const shared = sharedPathLength(all.flatMap(({ name, color }) => (color === "rest" ? [] : name)));
  return (
    <div class={`keys-row inline caption${isLong ? " is-long" : ""}`}>
      {all.map((series) => (
        <Toggle key={series.name} {...legend} series={series}>
          <span class="clip">
            {visible(shared > 0 && series.color !== "rest" ? `…${series.name.slice(shared)}` : series.name)}
          </span>
          {place >= 0 && <b>{valueText(series.values[place] ?? null, unit)}</b>}
        </Toggle>
      ))}
      {children}
    </div>
  );
}

/** "Last" is the last complete interval. */
export function SeriesTable({
  shiftMs,
  ...legend
}: LegendProps & { readonly shiftMs: number | undefined }): JSX.Element {
  const { series: all, unit, intervals, labelNames } = legend.chart;
  const last = lastComplete(intervals);
  const isCompared = all.some(({ earlier }) => earlier !== null);
  const heads = ["Min", "Max", "Last", ...(isCompared ? [shiftText(shiftMs).replace("a", "A"), "Change"] : [])];
  const cellClass = (column: number): string => (column === 2 || column === 4 ? "right" : "right wide-only");
  const rows = all.map((series) => {
    const { min, max } = extremesOf(series.values);
    const [value, earlier] = [series.values[last] ?? null, series.earlier?.[last] ?? null];
    const gaps = series.values.filter((one) => one === null).length;
    const cells = [
      <Value key="min" value={min} unit={unit} />,
      <Value key="max" value={max} unit={unit} />,
      <b key="last">
        <Value value={value} unit={unit} />
      </b>,
      <span key="earlier" class="muted">
        {valueText(earlier, unit)}
      </span>,
      <Change key="change" value={value} earlier={earlier} />,
    ];
    return (
      <tr key={series.name}>
        <th scope="row">
          <div class="inline">
            <Toggle {...legend} series={series}>
              <span class="clip">{visible(series.name)}</span>
            </Toggle>
            {gaps > 0 && (
              <small class="wide-only">
                no value in {count(gaps)} of {count(intervals.length)} intervals
              </small>
            )}
          </div>
        </th>
        {heads.map((head, column) => (
          <td key={head} class={cellClass(column)}>
            {cells[column]}
          </td>
        ))}
      </tr>
    );
  });
  return (
    <table class="grid series-table">
      <thead>
        <tr>
          <th scope="col">{visible(labelNames) || "Series"}</th>
          {heads.map((head, column) => (
            <th key={head} scope="col" class={cellClass(column)}>
              {head}
            </th>
          ))}
        </tr>
      </thead>
      <tbody>{rows}</tbody>
    </table>
  );
}
