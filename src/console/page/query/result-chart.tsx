/** Draws one small chart per numeric column: over time if the first column is a time, and otherwise one bar per row. */

import type { JSX } from "preact";
import type { ShownTable } from "../../routes/tables.js";
import { count, visible } from "../format.js";
import { clock } from "../times.js";
import { isNumber } from "./result-table.js";

const MAX_NAMED_BARS = 30;

export interface Point {
  readonly timeMs: number;
  readonly value: number;
  readonly isBad?: boolean;
}

export const canChart = ({ columns, rows }: ShownTable): boolean => rows.length > 1 && columns.slice(1).some(isNumber);

export function ResultChart({ table: { columns, rows, totalRows } }: { readonly table: ShownTable }): JSX.Element {
  const isOverTime = columns[0]?.type === "timestamp";
  const shown = isOverTime ? rows : rows.slice(0, MAX_NAMED_BARS);
  const charts = columns.map((column, index) => {
    if (index === 0 || !isNumber(column)) return null;
    const values = shown.map((row) => Number(row[index] ?? Number.NaN));
    const max = Math.max(0, ...values.filter(Number.isFinite));
    const points = shown.map(([time], row) => ({ timeMs: Date.parse(time ?? ""), value: values[row] ?? 0 }));
    return (
      <figure key={column.name}>
        <figcaption>
          <b>{column.name}</b> <span class="muted">up to {count(max)}</span>
        </figcaption>
        {isOverTime ? (
          <TimeBars points={points} label={`${column.name} over time`} />
        ) : (
          shown.map((row, place) => (
            <p key={row} class="chart-bar">
              <span style={{ backgroundSize: `${Math.max(0, (100 * (values[place] || 0)) / max)}% 100%` }}>
                {visible(row[0] ?? "NULL")}
              </span>
              {row[index] ?? "NULL"}
            </p>
          ))
        )}
      </figure>
    );
  });
  return (
    <div class="chart">
      {charts}
      {shown.length < totalRows && (
        <p class="muted">
          The chart has the first {count(shown.length)} of {count(totalRows)} rows.
        </p>
      )}
    </div>
  );
}

interface TimeBarsProps {
  readonly points: readonly Point[];
  readonly label: string;
  /** Drawn as a dashed line. */
  readonly threshold?: number | undefined;
}

/** Each bar is placed at its time, so a period without rows appears as a gap. */
export function TimeBars({ points: all, label, threshold }: TimeBarsProps): JSX.Element | null {
  const points = all.filter(({ timeMs, value }) => Number.isFinite(timeMs + value));
  const times = [...new Set(points.map(({ timeMs }) => timeMs))].sort((left, right) => left - right);
  const [first, last] = [times[0], times.at(-1)];
  if (first === undefined || last === undefined) return null;
  const stepMs = times.length === 1 ? 1 : Math.min(...times.slice(1).map((time, index) => time - (times[index] ?? 0)));
  const values = [0, threshold ?? 0, ...points.map(({ value }) => value)];
  const [min, max] = [Math.min(...values), Math.max(...values)];
  const x = (ms: number): number => (100 * ms) / (last - first + stepMs);
  const y = (value: number): number => (100 * (max - value)) / (max - min || 1);
  return (
    <div class="time-bars">
      <svg viewBox="0 0 100 100" preserveAspectRatio="none" role="img" aria-label={label}>
        {points.map((point) => (
          <rect
            key={point}
            class={point.isBad ? "bad" : ""}
            x={x(point.timeMs - first)}
            y={y(Math.max(0, point.value))}
            width={Math.max(0.15, 0.85 * x(stepMs))}
            height={Math.abs(y(0) - y(point.value))}
          >
            <title>{`${clock(point.timeMs)}: ${count(point.value)}`}</title>
          </rect>
        ))}
        {threshold !== undefined && <path d={`M0 ${y(threshold)}H100`} />}
      </svg>
      <p class="muted">
        <span>{clock(first)}</span> <span>{clock(last)}</span>
      </p>
    </div>
  );
}
