/** Finds a failure that began on other machines than the earlier ones, if nothing but the clock links it to them. */

import type { Chain, Failure, FailureEvent } from "./chain-model.js";
import { calleeOf, type Scene } from "./follow-calls.js";
import { MIN_SOLE_COUNT } from "./group-failures.js";
import { hasHitLimit, hasWaited } from "./quiet-origins.js";
import { mentions, sharesPhrase } from "./quotations.js";
import type { Tally } from "./risen-kinds.js";

/** A failure reaches another machine within this time, plus this many intervals between the errors there. */
const SPREAD = { ms: 10_000, intervals: 4 };

/** `risen` has the records of the failures, and `events` the first of them. */
export function unrelatedFault(
  scene: Scene,
  risen: readonly Tally[],
  events: readonly FailureEvent[],
): Chain["unrelated"] {
  const { services, topology } = scene;
  const failures = scene.failures.filter(({ isRequest }) => !isRequest).sort((one, other) => one.timeMs - other.timeMs);
  const talliesOf = ({ service, pattern }: Failure): readonly Tally[] =>
    risen.filter((one) => one.service === service && one.pattern === pattern);
  const isLinked = (later: Failure, earlier: Failure): boolean => {
    const traces = new Set(events.flatMap(({ service, trace }) => (service === earlier.service && trace) || []));
    const { call } = later;
    // Unless the callee is known, it may be the service that failed earlier.
    const mayCall = call
      ? !call.server || call.server === earlier.call?.server
      : hasWaited(later) || hasHitLimit(later);
    return (
      mayCall ||
      calleeOf(later, topology)?.service === earlier.service ||
      calleeOf(earlier, topology)?.service === later.service ||
      (later.service !== earlier.service && mentions(later, earlier.service)) ||
      sharesPhrase(later, earlier) ||
      events.some(
        ({ pattern, trace }) =>
          pattern === later.pattern && traces.has(trace ?? "") && later.service !== earlier.service,
      ) ||
      talliesOf(later).some((one) => talliesOf(earlier).some((other) => !services.areApart(one, other)))
    );
  };
  const found = failures.find((later, index) => {
    const { timeMs, lastMs, count, hasBackground } = later;
    const earlier = failures.slice(0, index);
    const latestMs = timeMs - SPREAD.ms - (SPREAD.intervals * (lastMs - timeMs)) / count;
    const isLate = earlier.some((one) => one.count >= MIN_SOLE_COUNT && !one.hasBackground && one.timeMs < latestMs);
    return isLate && count >= MIN_SOLE_COUNT && !hasBackground && !earlier.some((one) => isLinked(later, one));
  });
  return (
    found && { machines: [...new Set(talliesOf(found).flatMap(({ machine }) => machine ?? []))], timeMs: found.timeMs }
  );
}
