import type { JSX } from "preact";
import { count } from "../format.js";
import { clock } from "../times.js";

export interface Point {
  readonly timeMs: number;
  readonly value: number;
  readonly isBad?: boolean;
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
