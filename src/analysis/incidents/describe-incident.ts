/** Turns what was detected and compared into the plain JSON of an incident, with its sentences. */

import type { WindowComparison } from "../causes/compare-window.js";
import type { JustBefore } from "../causes/just-before.js";
import { doubtSentence, storyClauses } from "../causes/story-text.js";
import { type Clock, causeSentence, riseSentence, silenceSentence } from "../causes/summary.js";
import { type FieldValue, PATTERN } from "../series/dimensions.js";
import type { Histogram } from "../series/find-onset.js";
import { sum } from "../series/statistics.js";
import { indexAt, isoOf, type Timeline } from "../series/timeline.js";
import type { Explanation, Incident, Series, TimeWindow } from "../series/why-model.js";
import { comparedWindow } from "./detect-incidents.js";
import type { Outage } from "./outages.js";
import type { Surge } from "./surges.js";
import type { Timing } from "./timing.js";

const MAX_BUCKETS = 60;
const MIN_CONVINCING = 5;
const FEW_ERRORS = "So few errors are weak evidence of an incident, but they are the first in these logs.";

/** How the matches and the slow requests are named and searched for. */
export interface MatchWords {
  /** In the plural, such as `errors`. */
  readonly noun: string;
  /** Search text for the matches, or null if no search selects them. */
  readonly search: string | null;
  readonly timing?: Timing | undefined;
}

interface Context extends MatchWords {
  readonly timeline: Timeline;
  readonly hasHealthyLogs: boolean;
  readonly clock: Clock;
  /** Formats the times of a headline. */
  readonly headlineClock: Clock;
}

export const UNEXPLAINED = { cause: null, window: null, findings: [], patterns: [], notDifferent: [], justBefore: [] };

export const slowNoun = (timing: Timing | undefined, thresholdMs: number): string =>
  timing === undefined ? "slow requests" : `slow requests (${timing.describe(thresholdMs)})`;

/** Returns text such as `errors with tenant acme`. */
export function withScope(noun: string, values: readonly FieldValue[]): string {
  const names = values.map(
    ({ dimension, value }) => `${dimension.field} ${dimension.field === PATTERN.field ? `"${value}"` : value}`,
  );
  return names.length === 0 ? noun : `${noun} with ${names.join(" or ")}`;
}

export function surgeIncident(
  { rise, values, excluded, thresholdMs, matches, ...surge }: Surge,
  condition: string,
  comparison: WindowComparison | undefined,
  { timeline, clock, headlineClock, timing, ...words }: Context,
): Incident {
  const onsetMs = comparison?.onsetMs ?? surge.onsetMs;
  const noun = thresholdMs === undefined ? words.noun : slowNoun(timing, thresholdMs);
  const kind = thresholdMs === undefined ? "errors" : "slow";
  const { chain = [], evidence = null, change = null } = comparison ?? {};
  const story = { chain, evidence, change };
  const clauses = storyClauses(story, kind, onsetMs);
  // The story quotes a message, which makes a list of patterns redundant.
  const named = values.filter(({ dimension }) => evidence === null || dimension.field !== PATTERN.field);
  const headline = riseSentence(withScope(noun, named), rise, onsetMs, headlineClock, clauses);
  const explanation = comparison && explanationOf(headline, comparison, comparedWindow(rise), clock);
  const isFew = rise.matches < MIN_CONVINCING && !words.hasHealthyLogs;
  const doubts = [doubtSentence(story, kind), isFew ? FEW_ERRORS : undefined].flatMap((sentence) => sentence ?? []);
  const search = thresholdMs === undefined ? words.search : (timing?.search(thresholdMs) ?? null);
  const [own = [], others = []] = [values, excluded].map((list) => list.map((one) => one.dimension.search(one.value)));
  const terms = [search, own.length > 1 ? `(${own.join(" OR ")})` : own[0], ...others.map((term) => `-(${term})`)];
  return {
    kind,
    onset: isoOf(onsetMs),
    end: rise.isOngoing ? null : isoOf(rise.untilMs),
    ...(explanation ?? UNEXPLAINED),
    summary: [...(explanation?.summary ?? [headline]), ...doubts],
    ...story,
    condition,
    perMinute: rise.perMinute,
    usualPerMinute: rise.usualPerMinute,
    scope: values.map(({ dimension, value }) => ({ field: dimension.field, value })),
    search: search === null ? null : terms.filter(Boolean).join(" "),
    timeline: seriesAround({ ...timeline, matches }, rise),
  };
}

export function silenceIncident(
  outage: Outage,
  { justBefore, change }: JustBefore,
  { headlineClock }: Context,
): Incident {
  const { field, value, share, search, condition } = outage;
  const [onset, end] = [isoOf(outage.fromMs), outage.isOngoing ? null : isoOf(outage.untilMs)];
  const shares = { share: 0, baselineShare: share, matches: 0, baseline: "before" } as const;
  return {
    kind: "silent",
    onset,
    end,
    ...UNEXPLAINED,
    justBefore,
    chain: [],
    evidence: null,
    change,
    condition,
    summary: [silenceSentence({ field, value, since: onset, usualShare: share }, end, headlineClock)],
    findings: [{ field, value, ...shares, firstSeen: null, firstMatch: null, search }],
    perMinute: 0,
    usualPerMinute: outage.expected.typical,
    scope: [{ field, value }],
    search,
    timeline: seriesAround(outage.histogram, outage),
  };
}

export function explanationOf(
  headline: string,
  comparison: WindowComparison,
  window: TimeWindow,
  clock: Clock,
): Omit<Explanation, "condition"> {
  const { matches, findings, patterns, notDifferent, justBefore } = comparison;
  const cause = causeSentence(comparison, clock);
  return {
    summary:
      matches === 0 || (cause === null && comparison.evidence !== null)
        ? [headline]
        : [headline, cause ?? "No field value sets most of them apart."],
    window: { from: isoOf(window.fromMs), until: isoOf(window.untilMs), matches },
    cause,
    findings,
    patterns,
    notDifferent,
    justBefore,
  };
}

/** Sums neighboring buckets, so that at most `maxBuckets` remain. */
export function seriesOf({ startMs, stepMs, matches }: Histogram, maxBuckets: number): Series {
  const width = Math.max(1, Math.ceil(matches.length / maxBuckets));
  const length = Math.ceil(matches.length / width);
  const sums = Array.from({ length }, (_, index) => sum(matches.slice(index * width, (index + 1) * width)));
  return { start: isoOf(startMs), stepMs: stepMs * width, matches: sums };
}

/** Returns whole buckets around a window. It omits the last bucket of the logs, which is incomplete. */
function seriesAround(histogram: Histogram, { fromMs, untilMs }: TimeWindow): Series {
  const { startMs, stepMs, matches } = histogram;
  const [from, until] = [indexAt(histogram, fromMs), indexAt(histogram, untilMs)];
  const margin = Math.max(until - from, MAX_BUCKETS / 2);
  const end = Math.min(matches.length - 1, until + margin);
  const length = end - Math.max(0, from - margin);
  const start = end - length + (length % Math.max(1, Math.ceil(length / MAX_BUCKETS)));
  return seriesOf({ startMs: startMs + start * stepMs, stepMs, matches: matches.slice(start, end) }, MAX_BUCKETS);
}
