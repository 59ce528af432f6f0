/** Turns what was detected and compared into the plain JSON of an incident, with its sentences. */

import { definedOnly } from "../../base/defined-only.js";
import type { WindowComparison } from "../causes/compare-window.js";
import type { JustBefore } from "../causes/just-before.js";
import { isOfVictim, originSentence, storySentences } from "../causes/story-text.js";
import { type Clock, causeSentence, riseSentence, silenceSentence } from "../causes/summary.js";
import type { FieldValue } from "../series/dimensions.js";
import type { Histogram } from "../series/find-onset.js";
import { isIdentityField } from "../series/identity.js";
import { quoted } from "../series/phrases.js";
import { sum } from "../series/statistics.js";
import { indexAt, isoOf, type Timeline } from "../series/timeline.js";
import type { Timing } from "../series/timing.js";
import type { Explanation, Incident, Series, Story, TimeWindow } from "../series/why-model.js";
import type { DetectOptions, Outage } from "./detector.js";
import { hasAnyLevel, isOfLostCallee, type Surge } from "./surges.js";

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

interface Context extends MatchWords, Pick<DetectOptions, "healthy"> {
  readonly timeline: Timeline;
  readonly clock: Clock;
  /** Formats the times of a headline. */
  readonly headlineClock: Clock;
}

export const UNEXPLAINED = { cause: null, window: null, findings: [], patterns: [], notDifferent: [], justBefore: [] };
export const NO_STORY = { chain: [], evidence: null, change: null };

export const slowNoun = (timing: Timing | undefined, thresholdMs: number): string =>
  timing === undefined ? "slow requests" : `slow requests (${timing.describe(thresholdMs)})`;

/** Returns text such as `errors with tenant acme`. */
export function withScope(noun: string, values: readonly FieldValue[]): string {
  const [field, texts] = [values[0]?.dimension.field, values.map(({ value }) => value)];
  if (field === undefined) return noun;
  if (!isIdentityField(field)) return `${noun} with ${field} ${texts.join(` or ${field} `)}`;
  return `${noun} with ${texts.length === 1 ? `pattern ${quoted(texts.join())}` : `one of ${texts.length} patterns`}`;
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
  const { chain, evidence, change, topError, doubt }: Story = comparison ?? NO_STORY;
  const story = { chain, evidence, change, ...definedOnly({ topError, doubt }) };
  const isLost = isOfLostCallee({ ...surge, values });
  // The origin's message makes a pattern redundant, and the chain names the affected services.
  const named = values.filter(
    (one) => evidence === null || (!isIdentityField(one.dimension.field) && !isOfVictim(one, story)),
  );
  const headline = riseSentence(
    isLost ? `failed calls to ${values[0]?.value}` : withScope(noun, named),
    rise,
    onsetMs,
    headlineClock,
    surge.silentInstance,
  );
  const opening = [...originSentence(story, kind), headline, ...storySentences(story, kind, onsetMs)];
  const explanation = comparison && explanationOf(opening, comparison, clock);
  const isFew = rise.matches < MIN_CONVINCING && words.healthy === undefined && !isLost;
  const search =
    thresholdMs === undefined
      ? hasAnyLevel({ ...surge, values })
        ? ""
        : words.search
      : (timing?.search(thresholdMs) ?? null);
  const [own = [], others = []] = [values, excluded].map((list) => list.map((one) => one.dimension.search(one.value)));
  const terms = [search, own.length > 1 ? `(${own.join(" OR ")})` : own[0], ...others.map((term) => `-(${term})`)];
  return {
    kind,
    onset: isoOf(onsetMs),
    end: rise.isOngoing ? null : isoOf(rise.untilMs),
    ...(explanation ?? UNEXPLAINED),
    summary: [...(explanation?.summary ?? opening), ...(isFew ? [FEW_ERRORS] : [])],
    ...story,
    condition,
    perMinute: rise.perMinute,
    usualPerMinute: rise.usualPerMinute,
    scope: values.map(({ dimension, value }) => ({ field: dimension.field, value })),
    search: search === null ? null : terms.filter(Boolean).join(" "),
    timeline: seriesAround({ ...timeline, matches }, rise),
  };
}

/** Describes the slow requests that are part of an incident of errors. */
export const slowedSentence = ({ thresholdMs = 0, rise, onsetMs }: Surge, { timing, headlineClock }: Context): string =>
  riseSentence(slowNoun(timing, thresholdMs), rise, onsetMs, headlineClock);

export function silenceIncident(outage: Outage, preceding: JustBefore | undefined, clock: Clock): Incident {
  const { field, value, share, search, condition } = outage;
  const [onset, end] = [isoOf(outage.fromMs), outage.isOngoing ? null : isoOf(outage.untilMs)];
  const shares = { share: 0, baselineShare: share, matches: 0, baseline: "before" } as const;
  return {
    kind: "silent",
    onset,
    end,
    ...UNEXPLAINED,
    ...NO_STORY,
    ...preceding,
    condition,
    summary: [silenceSentence({ field, value, since: onset, usualShare: share }, end, clock)],
    findings: [{ field, value, ...shares, firstSeen: null, firstMatch: null, search }],
    perMinute: 0,
    usualPerMinute: outage.expected.typical,
    scope: [{ field, value }],
    search,
    timeline: seriesAround(outage.histogram, outage),
  };
}

export function explanationOf(
  opening: readonly string[],
  comparison: WindowComparison,
  clock: Clock,
): Omit<Explanation, "condition"> {
  const { window, matches, findings, patterns, notDifferent, justBefore } = comparison;
  const cause = causeSentence(comparison, clock);
  const isComplete = matches === 0 || (cause === null && comparison.evidence !== null);
  return {
    summary: isComplete ? opening : [...opening, cause ?? "No field value sets most of them apart."],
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
