/**
 * `logmr why`: finds when the matching records began to rise, and what sets them apart. One scan counts them over time.
 * The others read only the hours around the onset. They sample the matches, count the sampled values in all records,
 * and count how the distinctive values occur together.
 */

import { definedOnly } from "../../base/defined-only.js";
import { sqlName } from "../../engine/front/search.js";
import type { ResultColumn } from "../../job/result.js";
import { originsQuery } from "../anomaly/silence.js";
import { IS_ERROR, IS_ERROR_BY_WORDS } from "../error-conditions.js";
import type { RunQuery } from "../run-query.js";
import { HOUR_MS } from "../time-units.js";
import { compareWindow, type Subject, type WindowComparison } from "./compare-window.js";
import { findOnset, type Rise } from "./find-onset.js";
import { findHiddenRise } from "./hidden-rise.js";
import { explainSilence, silentOrigins } from "./silent-origins.js";
import { chooseDurations, findSlowRequests, sizeClassesOf } from "./slow-requests.js";
import { sum } from "./statistics.js";
import {
  type Clock,
  calmSentences,
  capitalized,
  causeSentence,
  clockOf,
  countText,
  emptySentence,
  periodText,
  riseSentence,
  silenceSentence,
} from "./summary.js";
import { isoOf, readTimeline, type Timeline, textOf } from "./timeline.js";
import type { TimeWindow, WhyRequest, WhyResult } from "./why-model.js";

/** Of a longer rise, only the beginning is compared. */
const MAX_WINDOW_MS = 3 * HOUR_MS;
const MAX_TIMELINE_BUCKETS = 360;
/** If fewer than this share of the records have a level, errors are always recognized by their words too. */
const MIN_LEVEL_SHARE = 0.1;
const HOST_FIELDS = ["hostname", "host.name", "node", "host"];

/** The request cannot be answered for these logs. */
export class WhyError extends Error {}

const NOTHING = {
  onset: null,
  cause: null,
  end: null,
  window: null,
  findings: [],
  patterns: [],
  notDifferent: [],
  justBefore: [],
  silent: [],
};

/** Throws a {@link WhyError} if the logs have no timestamps, or no durations for `slow`. Rethrows errors of `run`. */
export async function explainWhy(unbounded: RunQuery, request: WhyRequest = {}): Promise<WhyResult> {
  const run = within(unbounded, request);
  const { columns } = (await unbounded({ sql: "SELECT * FROM logs LIMIT 0" })).table;
  const question = await askQuestion(run, columns, request);
  if (question === undefined || question.timeline.lastMs < (request.window?.fromMs ?? Number.NEGATIVE_INFINITY)) {
    return { ...NOTHING, summary: [emptySentence(request)], condition: request.condition ?? IS_ERROR, timeline: null };
  }
  const { timeline, noun, condition } = question;
  const files = (timeline.origins?.rows ?? []).map(([path, node]) => ({ path: String(path), node: textOf(node) }));
  const subject = { run, condition, columns, files, baseline: request.baseline, skipFields: request.skipFields };
  const clock = clockOf(timeline.lastMs, request.timeZone);
  const base = { ...NOTHING, condition, timeline: timelineOf(timeline) };
  if (request.window !== undefined) {
    const { fromMs, untilMs } = request.window;
    const window = { fromMs, untilMs: Math.min(untilMs, timeline.lastMs + 1) };
    const comparison = await compareWindow(subject, window);
    const count = `${countText(comparison.matches)} ${noun} ${periodText(clock, window.fromMs, window.untilMs)}.`;
    return { ...base, ...explanationOf(count, comparison, window, clock) };
  }
  const silent = await silentOrigins(subject, timeline, hostOf(columns));
  const found = await explainRise(subject, question, clock);
  const silences = silent.map((silence) => silenceSentence(silence, clock));
  const result = {
    ...base,
    ...found,
    silent,
    summary: [...(found?.summary ?? calmSentences(noun, timeline, clock, request.searchText)), ...silences],
  };
  const isDefault = request.condition === undefined && !request.slow;
  const final = await explainSilence(subject, timeline, result, isDefault);
  const undated = `${capitalized(noun)} without a timestamp were ignored: ${countText(timeline.undated)}.`;
  return timeline.undated === 0 ? final : { ...final, summary: [...final.summary, undated] };
}

/** Keeps every query within the time range of the request. */
const within =
  (run: RunQuery, range: WhyRequest): RunQuery =>
  ({ sinceMs, untilMs, ...query }) => {
    const pick = (choose: typeof Math.max, one?: number, other?: number): number | undefined =>
      one === undefined || other === undefined ? (one ?? other) : choose(one, other);
    const bounds = { sinceMs: pick(Math.max, sinceMs, range.sinceMs), untilMs: pick(Math.min, untilMs, range.untilMs) };
    return run({ ...query, ...definedOnly(bounds) });
  };

/** The column that names the machine. In an access log, `host` is the site instead. */
function hostOf(columns: readonly ResultColumn[]): string | undefined {
  const has = (field: string): boolean => columns.some(({ name }) => name === field);
  const field = HOST_FIELDS.find((name) => has(name) && !(name === "host" && has("url")));
  return field && sqlName(field);
}

/** The matches, and how they developed. */
interface Question {
  readonly condition: string;
  readonly noun: string;
  readonly timeline: Timeline;
  readonly rise: Rise | undefined;
  readonly isSlow: boolean;
}

async function askQuestion(
  run: RunQuery,
  columns: readonly ResultColumn[],
  request: WhyRequest,
): Promise<Question | undefined> {
  const origins = originsQuery({ firstMs: 0, lastMs: 0, hasNodes: true, host: hostOf(columns) });
  const given = request.condition === undefined ? undefined : `(${request.condition})`;
  const count = async (condition: string, noun: string): Promise<Question | undefined> => {
    const timeline = await readTimeline(run, condition, origins);
    return timeline && { condition, noun: request.noun ?? noun, timeline, rise: findOnset(timeline), isSlow: false };
  };
  if (request.slow) {
    const [scope, durations] = [given ?? "true", chooseDurations(columns, request.slow)];
    const all = await readTimeline(
      run,
      "false",
      origins,
      durations.map((one) => sizeClassesOf(one, scope)),
    );
    if (all === undefined) return undefined;
    const slow = findSlowRequests(all, durations, request.window);
    if (slow === undefined)
      throw new WhyError(
        "no record has a duration; name its field with --duration, define the field with --format, or search for a threshold such as took:>1000",
      );
    const noun = request.noun ?? `slow requests (${slow.description})`;
    const timeline = { ...all, matches: slow.matches };
    return { condition: `(${scope} AND ${slow.condition})`, noun, timeline, rise: slow.rise, isSlow: true };
  }
  if (given !== undefined) return await count(given, "matches");
  const errors = await count(IS_ERROR, "errors");
  if (errors === undefined) return undefined;
  const { records, recordsWithLevel } = errors.timeline;
  const hasLevels = recordsWithLevel >= MIN_LEVEL_SHARE * records;
  if (recordsWithLevel === records || (hasLevels && (errors.rise !== undefined || request.window !== undefined)))
    return errors;
  // Among logs with levels, one without them may still have the only rise.
  const byWords = await count(IS_ERROR_BY_WORDS, 'messages with a word like "error" or "failed"');
  return hasLevels && byWords?.rise === undefined ? errors : byWords;
}

type Explanation = Partial<WhyResult> & Pick<WhyResult, "summary">;

async function explainRise(subject: Subject, question: Question, clock: Clock): Promise<Explanation | undefined> {
  const { timeline, rise, noun } = question;
  // A rise that is over must not hide a smaller one that continues.
  const hidden = rise?.isOngoing === true || question.isSlow ? undefined : await findHiddenRise(subject, timeline);
  if (hidden !== undefined) {
    // The whole timeline may show that these matches rise every day.
    const condition = `(${subject.condition} AND ${hidden.condition})`;
    const narrowed = await readTimeline(subject.run, condition, "SELECT count(*) FROM logs");
    const narrowRise = narrowed && findOnset(narrowed);
    if (narrowed !== undefined && narrowRise?.isOngoing === true) {
      const values = hidden.values.map(({ field, value }) =>
        field === "pattern" ? `pattern "${value}"` : `${field} ${value}`,
      );
      const narrowedTo = hidden.values.map(({ value }) => value);
      const described = `${noun} with ${values.join(" or ")}`;
      return await describeRise({ ...subject, condition, narrowedTo }, narrowed, narrowRise, described, clock);
    }
  }
  return rise && (await describeRise(subject, timeline, rise, noun, clock));
}

async function describeRise(
  subject: Subject,
  timeline: Timeline,
  rise: Rise,
  noun: string,
  clock: Clock,
): Promise<Explanation> {
  const window = { fromMs: rise.fromMs, untilMs: Math.min(rise.untilMs, rise.fromMs + MAX_WINDOW_MS) };
  const comparison = await compareWindow(subject, window, timeline);
  return {
    ...explanationOf(riseSentence(noun, rise, comparison.onsetMs, clock), comparison, window, clock),
    ...{ onset: isoOf(comparison.onsetMs), end: rise.isOngoing ? null : isoOf(rise.untilMs) },
    ...{ condition: subject.condition, timeline: timelineOf(timeline) },
  };
}

function explanationOf(headline: string, comparison: WindowComparison, window: TimeWindow, clock: Clock): Explanation {
  const { matches, findings, patterns, notDifferent, justBefore } = comparison;
  const cause = causeSentence(comparison, clock);
  return {
    summary: matches === 0 ? [headline] : [headline, cause ?? "No field value sets most of them apart."],
    window: { from: isoOf(window.fromMs), until: isoOf(window.untilMs), matches },
    ...{ cause, findings, patterns, notDifferent, justBefore },
  };
}

function timelineOf({ startMs, stepMs, matches }: Timeline): WhyResult["timeline"] {
  const width = Math.ceil(matches.length / MAX_TIMELINE_BUCKETS);
  const length = Math.ceil(matches.length / width);
  const sums = Array.from({ length }, (_, index) => sum(matches.slice(index * width, (index + 1) * width)));
  return { start: isoOf(startMs), stepMs: stepMs * width, matches: sums };
}
