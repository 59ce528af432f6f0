/** The response time lane of the histogram. */

import type { JSX } from "preact";
import type { Percentiles } from "../../explore/model.js";
import { visible } from "../format.js";
import type { Durations } from "./use-durations.js";
import { gapOf } from "./verdict.js";

const MAX_ROUTE_CHARACTERS = 40;

/** For example, `168 ms` or `1.75 s`. */
export const durationText = (ms: number): string =>
  ms < 1000 ? `${Number(ms.toPrecision(3))} ms` : `${Number((ms / 1000).toPrecision(3))} s`;

interface LaneProps {
  readonly durations: Durations;
  /** In pixels. */
  readonly bottom: number;
  readonly height: number;
  readonly isNarrow: boolean;
  xOf(ms: number): number;
}

export function DurationLane({ durations, bottom, height, isNarrow, xOf }: LaneProps): JSX.Element {
  const { event, route, error, withoutErrors } = durations;
  const name = `${isNarrow ? "p95" : "Response time, p95"}${withoutErrors ? " without errors" : ""}`;
  if (event === undefined) return <text y={bottom - height - 4}>{`${name}: ${error ?? "reading…"}`}</text>;
  const gap = gapOf(event.coverage);
  const highest = Math.max(...[...event.all, ...(route?.percentiles ?? [])].map((ms) => ms ?? 0));
  // A line is broken where a bucket has no request. `h0` draws a lone point.
  const pathOf = (values: Percentiles): string =>
    values
      .map((ms, index) => {
        const command = (values[index - 1] ?? null) === null ? "M" : "L";
        const x = xOf(event.startMs + (index + 0.5) * event.stepMs);
        return ms === null ? "" : `${command}${x} ${bottom - 1 - (ms / (highest || 1)) * (height - 2)}h0`;
      })
      .join("");
  return (
    <g class="durations">
      <path class={route === undefined ? "is-leading" : ""} d={pathOf(event.all)} />
      {route !== undefined && <path class="is-leading" d={pathOf(route.percentiles)} />}
      <text y={bottom - height - 4}>
        {`${name}: up to ${durationText(highest)}${gap && `. ${visible(gap)}`}`}
        {route !== undefined && (
          <>
            <tspan class="is-leading" dx={14}>
              ━
            </tspan>
            <tspan dx={4}>{visible(route.value).slice(-MAX_ROUTE_CHARACTERS)}</tspan>
            <tspan dx={14}>━ all routes</tspan>
          </>
        )}
      </text>
    </g>
  );
}
