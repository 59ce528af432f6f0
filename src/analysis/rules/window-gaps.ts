/** Marks the observations whose window has a gap, so that an alert does not resolve because its records have vanished. */

import type { AlertRule } from "../../job/alert-rule.js";
import { gapsOfNotes, type LogGap } from "../../job/gaps.js";
import type { Observer, RunRuleQuery } from "./rule-query.js";

/** Returns a runner that adds the gaps of its results to `gaps`. */
export function collectingGaps(run: RunRuleQuery, gaps: LogGap[]): RunRuleQuery {
  const collecting: RunRuleQuery = async (request) => {
    const result = await run(request);
    gaps.push(...gapsOfNotes(result.status.typedNotes));
    return result;
  };
  return Object.assign(collecting, { scope: run.scope });
}

export function withGaps({ windowMs, condition }: AlertRule, observer: Observer, gaps: readonly LogGap[]): Observer {
  if (gaps.length === 0) return observer;
  return (tickMs) => {
    const observation = observer(tickMs);
    const inWindow = gaps.filter(({ fromMs, toMs }) => fromMs < tickMs && toMs >= tickMs - windowMs);
    if (inWindow.length === 0) return observation;
    const noted = { note: "the logs have a gap in the window, so lines may be missing", ...observation };
    // Missing records cannot make a count that is high enough too low.
    const isSettled =
      condition.kind === "threshold" &&
      condition.above === undefined &&
      (observation.value ?? 0) >= (condition.below ?? 0);
    return isSettled
      ? noted
      : { ...noted, gapFromMs: inWindow.reduce((min, gap) => Math.min(min, gap.fromMs), tickMs) };
  };
}
