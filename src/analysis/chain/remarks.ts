/** The records around an onset that are not counted as failures, but may show one. */

import type { Topology } from "../calls/topology.js";
import { ERROR_WORDS, isErrorLevel, THROWN_MESSAGE } from "../error-conditions.js";
import { DETAIL } from "../failures/fold-lines.js";
import { totalCount } from "../series/statistics.js";
import { eventOf, withCallee } from "./failure-events.js";
import type { Remark } from "./follow-calls.js";
import type { Kind } from "./risen-kinds.js";

const MIN_HIDDEN_COUNT = 5;
const FAILURE_WORDS = new RegExp(ERROR_WORDS.replace("(?i)", ""), "i");

/** Whether a rise below the level of errors is one of failed calls to a known callee, of exceptions, or of errors in a log without levels. */
export function isHiddenFailure({ tallies, hasRisen }: Kind, topology: Topology): boolean {
  const [first] = tallies;
  if (!hasRisen || totalCount(tallies) < MIN_HIDDEN_COUNT) return false;
  // A server's warnings about connections concern its clients.
  if (DETAIL.test(first.message) || topology.isServer(first.service)) return false;
  const { call, isRequest, exception } = withCallee(eventOf([first]), topology);
  // A routine record may mention an address too.
  const isReported = call !== undefined && (call.outcome !== "failed" || first.level === "warn");
  const isKnownCall = isReported && (call.isUpstream || (call.server ?? call.address) !== undefined);
  const isUnlabeled = first.level === null && FAILURE_WORDS.test(first.pattern);
  const isThrown = exception !== undefined || (first.level === "warn" && THROWN_MESSAGE.test(first.message));
  return !isRequest && (isKnownCall || isUnlabeled || isThrown);
}

/** Returns the first record of each kind that is new around the onset or has risen, the oldest first. */
export function remarksOf(kinds: readonly Kind[]): readonly Remark[] {
  const remarks = kinds.flatMap(({ tallies, hasBackground, hasRisen }): Remark | [] => {
    const [first] = tallies;
    if ((hasBackground && !hasRisen) || DETAIL.test(first.message) || first.pattern.includes("<path>")) return [];
    const { level, pattern } = first;
    const isTrouble = level === "warn" || isErrorLevel(level) || (level === null && FAILURE_WORDS.test(pattern));
    return { ...first, isTrouble, hasRisen, count: totalCount(tallies) };
  });
  return remarks.sort((left, right) => left.timeMs - right.timeMs);
}
