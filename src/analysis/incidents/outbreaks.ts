/** Chooses the period at the beginning of an incident in which its chain is sought. */

import { MINUTE_MS } from "../../base/time-units.js";
import type { Outbreak } from "../chain/chain-model.js";
import { LEAD_MS } from "../chain/risen-kinds.js";
import { ASSUMED_SKEW_MS } from "../chain/trace-order.js";
import { countIn } from "../series/time-windows.js";
import { indexAt } from "../series/timeline.js";
import type { Survey } from "./detector.js";
import { comparedWindow, type Surge } from "./surges.js";

/** The period lasts for this time and this many errors, unless the incident ends or another begins. */
const SPREAD_MS = 5 * MINUTE_MS;
const MIN_ERRORS = 30;
/** Single records are read up to the bucket that has this error. */
const SAMPLED_ERRORS = 100;

/** `all` are the surges of the same kind. */
export function outbreakOf(
  { rise, matches, group, thresholdMs }: Surge,
  all: readonly Surge[],
  survey: Survey,
): Outbreak {
  const { measures, timeline, kinds } = survey;
  const { startMs, stepMs, skewMs = 0 } = timeline;
  const { fromMs } = rise;
  const timeOf = (errors: number): number => {
    let index = indexAt(timeline, fromMs);
    for (let count = 0; count < errors && index < matches.length; index++) count += matches[index] ?? 0;
    return startMs + index * stepMs;
  };
  const others = all.map((other) => other.rise);
  const untilMs = Math.min(
    Math.max(fromMs + SPREAD_MS, timeOf(MIN_ERRORS)),
    comparedWindow(rise).untilMs,
    ...others.map((other) => other.fromMs).filter((ms) => ms > fromMs),
  );
  const edgesMs = others.flatMap((other) => [other.fromMs, other.untilMs]).filter((ms) => ms < fromMs - stepMs);
  const sampledUntilMs = Math.min(untilMs, timeOf(SAMPLED_ERRORS));
  return {
    ...measures,
    where: group[0].where ? `(\n${measures.where ?? "true"}\n) AND ${group[0].where}` : measures.where,
    fromMs,
    untilMs,
    startMs,
    calmSinceMs: Math.max(startMs, ...edgesMs),
    sampledUntilMs,
    observedUntilMs: untilMs < rise.untilMs ? undefined : timeline.lastMs,
    stepMs,
    thresholdMs,
    lastMs: timeline.lastMs,
    sampledErrors: countIn(timeline.matches, timeline, { fromMs: fromMs - LEAD_MS, untilMs: sampledUntilMs }),
    kinds,
    undatedLines: survey.undatedLines,
    lost: group.find(({ lost }) => lost !== undefined)?.lost,
    skewMs: ASSUMED_SKEW_MS + skewMs,
  };
}
