/** A small chart without axes. CSS sets its size. */

import type { JSX } from "preact";
import { extremesOf } from "../../../charts/time-chart.js";

interface SparklineProps {
  /** Null is a gap. */
  readonly values: readonly (number | null)[];
  /** A CSS color. */
  readonly color: string;
  /** Drawn as a dashed line. */
  readonly threshold?: number | undefined;
}

/** The scale includes 0. */
export function Sparkline({ values, color, threshold }: SparklineProps): JSX.Element {
  const { min, max } = extremesOf([0, threshold ?? 0, ...values]);
  const [low, high] = [min ?? 0, max ?? 0];
  const y = (value: number): number => 100 - (100 * (value - low)) / (high - low || 1);
  const runs: (readonly [x: number, y: number])[][] = [];
  for (const [index, value] of values.entries()) {
    if (value === null) continue;
    if ((values[index - 1] ?? null) === null) runs.push([]);
    runs.at(-1)?.push([(100 * index) / Math.max(1, values.length - 1), y(value)]);
  }
  return (
    <svg class="spark" viewBox="0 0 100 100" preserveAspectRatio="none" aria-hidden="true" style={{ color }}>
      <path d={runs.map((run) => `M${run[0]?.[0]},100L${run.join("L")}V100Z`).join("")} />
      <path d={runs.map((run) => `M${run.join("L")}h0`).join("")} />
      {threshold !== undefined && <path class="threshold" d={`M0 ${y(threshold)}H100`} />}
    </svg>
  );
}
