/**
 * The one list of incidents that `logmr why`, reports, Explore and notifications show: rises of errors, slow requests
 * and silent machines, each with its onset, its end and the values that set it apart.
 */

import { groupsOf } from "../../base/group-by.js";
import { MINUTE_MS } from "../../base/time-units.js";
import { compareWindows, prefetchWindow, type WindowComparison } from "../causes/compare-window.js";
import { sampleWindows } from "../causes/sample-windows.js";
import { clockOf, withDates } from "../causes/summary.js";
import { DOMINANT, excessMatches, mostRelevant, type Rise } from "../series/find-onset.js";
import { type Logs, unionOf } from "../series/sample-values.js";
import { overlaps } from "../series/time-windows.js";
import type { Measures, Timeline } from "../series/timeline.js";
import type { Finding, Incident } from "../series/why-model.js";
import { weigh } from "./blips.js";
import { type MatchWords, silenceIncident, slowedSentence, surgeIncident } from "./describe-incident.js";
import { detectIncidents, surveyOf } from "./detect-incidents.js";
import type { DetectOptions, Outage, Survey } from "./detector.js";
import { examineValues, recentStrata } from "./examine-values.js";
import { instancesOf, silentInstance } from "./instances.js";
import { type Explained, isSameIncident, withoutMinorRises } from "./one-headline.js";
import type { Signal, SignalGroup } from "./signals.js";
import { splitSurge } from "./split-surge.js";
import { conditionOf, type Surge, surgesOf } from "./surges.js";
import { beforeOutage, preferPrefetched, targetOf, targetsToPrefetch } from "./targets.js";

/** Faster requests are slow only if a user asks about slowness. Logs round such durations too coarsely. */
export const MIN_SLOW_MS = 8;
/** The incidents of errors and of slow requests that are listed, each. */
const MAX_SURGES = 5;
/** A later incident repeats an earlier one if it has this many of its leading values, each in this share of its matches. */
const SAME_VALUES = 3;
const SAME_SHARE = 0.8;
/** A machine that fell silent within this time of a rise is a finding about that rise. */
const RELATED_MS = 10 * MINUTE_MS;

export interface IncidentOptions extends DetectOptions, MatchWords {
  /** Omits the incidents that ended by this time, in Unix milliseconds. */
  readonly endsAfterMs?: number;
  /** Whether each headline has a date, even on the day of the last record. */
  readonly showsDates?: boolean;
  /** The zone of the times in sentences. The default is UTC. */
  readonly timeZone?: string | undefined;
  /** Set to give the incidents no cause, which saves scans and quotes nothing from the logs. */
  readonly omitsCauses?: boolean;
}

/** An incident, with what it was derived from. */
export interface FoundIncident {
  readonly incident: Incident;
  readonly surge?: Surge;
  readonly outage?: Outage;
}

/**
 * Ongoing incidents come first, and errors precede silence and slowness. `blips` are the rises that are not incidents. If the
 * first scan shows the incidents, one more scan explains them and counts the single values. An incident that only those values
 * reveal or narrow takes a third.
 */
export async function findIncidents(logs: Logs, measures: Measures, timeline: Timeline, options: IncidentOptions) {
  const { endsAfterMs = Number.NEGATIVE_INFINITY } = options;
  const isListed = ({ isOngoing, untilMs }: Outage | Rise): boolean => isOngoing || untilMs > endsAfterMs;
  const survey = await secondScan(surveyOf(logs, measures, timeline, options), isListed);
  const { errors, slow, outages } = await detectIncidents(survey);
  const blips: Surge[] = [];
  // No incident outlasts its signals.
  if (![...outages, ...[...errors, ...slow].flat().map(({ rise }) => rise)].some(isListed)) return { found: [], blips };
  const explainKind = async (groups: readonly SignalGroup[]): Promise<readonly Explained[]> => {
    const surges = await lastingSurges(groups, survey, blips);
    const targets = surges.map((surge) => preferPrefetched(targetOf(surge, surges, survey), survey));
    const comparisons = await compareWindows(survey, options.omitsCauses ? [] : targets);
    return surges.map((surge, index) => ({ surge, comparison: comparisons[index] }));
  };
  const explain = async (groups: readonly SignalGroup[]): Promise<readonly Explained[]> =>
    (await Promise.all(groupsOf(groups, ([first]) => isSlow(first)).map(explainKind))).flat();
  const [first, justBefore] = await Promise.all([
    explain([...withoutMinorRises(errors, timeline), ...slow]),
    Promise.all(outages.map((outage) => (options.omitsCauses ? undefined : beforeOutage(outage, survey)))),
  ]);
  const merged = groupsOf(first, ({ surge }) => isSlow(surge)).flatMap(withoutRepeats);
  const joined = merged.length < first.length ? await explain(merged) : first;
  const split = (await Promise.all(joined.map((one) => splitSurge(one, survey)))).flat();
  const explained = split.length > joined.length ? await explain(split) : joined;
  const clock = clockOf(timeline.lastMs, options.timeZone);
  const context = { ...options, timeline, clock, headlineClock: options.showsDates ? withDates(clock) : clock };
  const silences = outages.map((outage, index) => ({
    outage,
    incident: silenceIncident(outage, justBefore[index], context.headlineClock),
  }));
  const restarts = explained.filter(({ comparison }) => comparison?.restarted !== undefined);
  blips.push(...restarts.map(({ surge, comparison }) => ({ ...surge, restarted: comparison?.restarted })));
  const listed = explained.filter(
    (one) => !restarts.includes(one) && !explained.some((other) => isSlowedBy(one, other)),
  );
  const surges = listed.map((own) => {
    const { comparison } = own;
    const surge = measures.matchesErrors && comparison ? countedOnce(own.surge, comparison) : own.surge;
    const related = silences.filter(
      ({ outage }) => outage.isMachine && Math.abs(outage.fromMs - surge.onsetMs) <= RELATED_MS,
    );
    // The first service to report a machine that has died is not the origin.
    const isOutage = related.some(({ outage }) => outage.fromMs <= surge.onsetMs + MINUTE_MS);
    const told =
      comparison && isOutage && comparison.evidence !== "calls" ? { ...comparison, evidence: null } : comparison;
    const incident = surgeIncident(withSilentInstance(surge, survey), conditionOf(surge, measures), told, context);
    const at = incident.evidence === null ? 0 : 1;
    const findings = incident.findings.toSpliced(at, 0, ...related.flatMap((one) => one.incident.findings));
    const slowed = explained.flatMap((other) => (isSlowedBy(other, own) ? slowedSentence(other.surge, context) : []));
    return { surge, incident: { ...incident, findings, summary: [...incident.summary, ...slowed] } };
  });
  const found: readonly FoundIncident[] = [...surges, ...silences]
    .filter(({ incident: { end } }) => end === null || Date.parse(end) > endsAfterMs)
    .sort((left, right) => rankOf(left) - rankOf(right));
  return { found, blips };
}

const isSlow = ({ thresholdMs }: Pick<Signal, "thresholdMs">): boolean => thresholdMs !== undefined;

const isSlowedBy = (slow: Explained, errors: Explained): boolean =>
  isSlow(slow.surge) &&
  !isSlow(errors.surge) &&
  // Traces locate a delay better than a few errors do, and a delay that outlasts the errors is more urgent.
  !(slow.comparison?.evidence && slow.comparison.isTraced) &&
  (errors.surge.rise.isOngoing || !slow.surge.rise.isOngoing) &&
  isSameIncident(slow, errors);

/** Samples and counts the single values. The same scan prefetches the comparisons of the incidents that the totals already show. */
async function secondScan(first: Survey, isListed: (rise: Rise) => boolean): Promise<Survey> {
  const { examinesValues, errorTotals, slowRises, timeline } = first;
  if (examinesValues === "never" || (examinesValues === "after-rise" && errorTotals.length + slowRises.length === 0))
    return first;
  const hasRise = errorTotals.some(({ rise }) => isListed(rise));
  const { errors, slow } = hasRise ? await detectIncidents(first) : { errors: [], slow: [] };
  const surges = await lastingSurges(withoutMinorRises(errors, timeline), first, []);
  const strata = recentStrata(first);
  const { targets, more } = await sampleWindows(first, targetsToPrefetch(surges, first), strata);
  const ofTotals = targets.filter((_, index) => surges[index]?.values.length === 0);
  const candidates = unionOf([...ofTotals, ...more].map((one) => one.candidates ?? []));
  const ofRequests = more.find((_, index) => strata[index]?.wanted === "rare")?.candidates ?? [];
  const [survey] = await Promise.all([
    examineValues(first, { candidates, ofRequests }),
    ...targets.map((target) => prefetchWindow(first, target)),
    // Prefetches the test for blips, unless traces need a scan of their own.
    first.spans.span === undefined && lastingSurges(slow, first, []),
  ]);
  return { ...survey, prefetched: targets };
}

/** Adds the other surges to `blips`. A blip must not narrow a concurrent surge, so the rest are then outlined again. */
async function lastingSurges(groups: readonly SignalGroup[], survey: Survey, blips: Surge[]): Promise<Surge[]> {
  const urgent = byUrgency(surgesOf(groups, survey.timeline)).slice(0, MAX_SURGES);
  const surges = await Promise.all(urgent.map((surge) => weigh(surge, survey)));
  blips.push(...surges.flatMap((surge) => (surge.blipMs === undefined ? [] : { ...surge, onsetMs: surge.blipMs })));
  const rest = groups.filter((group) => !blips.some((blip) => blip.group === group));
  return rest.length === groups.length ? surges : await lastingSurges(rest, survey, blips);
}

function countedOnce(surge: Surge, { distinct: [before, now] }: WindowComparison): Surge {
  const { matches, perMinute, usualPerMinute } = surge.rise;
  const figures = {
    matches: Math.round(matches * now),
    perMinute: perMinute * now,
    usualPerMinute: usualPerMinute * before,
  };
  return surge.thresholdMs === undefined ? { ...surge, rise: { ...surge.rise, ...figures } } : surge;
}

function withSilentInstance(surge: Surge, survey: Survey): Surge {
  const { fromMs, untilMs, isOngoing } = surge.rise;
  const instances = isOngoing ? [] : instancesOf(survey);
  const outage = { endMs: survey.timeline.lastMs, callee: undefined, hasAnnounced: false };
  const [silent] = instances
    .filter(({ lastMs }) => lastMs >= fromMs - MINUTE_MS && lastMs < untilMs)
    .flatMap(({ lastMs }) => silentInstance(instances, { ...outage, firstMs: lastMs }) ?? []);
  return { ...surge, silentInstance: silent?.instance };
}

function rankOf({ incident: { kind, end }, outage }: FoundIncident): number {
  const order = ["errors", "silent", "slow", "file"];
  return order.indexOf(outage?.isMachine === false ? "file" : kind) + (end === null ? 0 : order.length);
}

/** Takes the oldest first. Returns those that last, the newest first, and then the others. */
function byUrgency(surges: readonly Surge[]): readonly Surge[] {
  const past = surges.filter(({ rise }) => !rise.isOngoing);
  const leading = mostRelevant(past, ({ rise }) => rise);
  // A few more of a recurring error do not outrank a far larger incident.
  const isMinor = ({ rise: own }: Surge): boolean =>
    own.usualPerMinute > 0 &&
    surges.some(
      ({ rise }) =>
        rise.isOngoing && rise.perMinute > own.perMinute && excessMatches(rise) >= DOMINANT * excessMatches(own),
    );
  // A later fault that was split off may still be an effect of the earlier one.
  const isSplitOff = ({ group: [{ where, value }] }: Surge): boolean => where !== undefined && value !== undefined;
  const rank = (surge: Surge): number =>
    surge.rise.isOngoing ? Number(isMinor(surge) || isSplitOff(surge)) : surge === leading ? 2 : 3;
  return surges.toReversed().sort((left, right) => rank(left) - rank(right));
}

/** Merges each surge into a concurrent one with the same cause, as when a deployment reaches the next machine. */
function withoutRepeats(ofKind: readonly Explained[]): readonly SignalGroup[] {
  const kept: { readonly first: Explained; group: SignalGroup }[] = [];
  for (const next of ofKind.toSorted((left, right) => left.surge.onsetMs - right.surge.onsetMs)) {
    const same = kept.find(
      ({ first }) =>
        (overlaps(first.surge.rise, next.surge.rise) && repeats(next, first)) || isSameIncident(next, first),
    );
    if (same === undefined) kept.push({ first: next, group: next.surge.group });
    else same.group = [...same.group, ...next.surge.group];
  }
  return kept.map(({ group }) => group);
}

function repeats({ comparison: later }: Explained, { comparison: earlier }: Explained): boolean {
  if (later === undefined || earlier === undefined) return false;
  const isNew = ({ firstSeen, share }: WindowComparison["patterns"][number]): boolean =>
    firstSeen !== null && share >= 1 / SAME_VALUES && Date.parse(firstSeen) > (earlier.onsetMs + later.onsetMs) / 2;
  if (later.patterns.some(isNew)) return false;
  const has = ({ field, value }: Finding): boolean =>
    later.findings.some((other) => other.field === field && other.value === value && other.share >= SAME_SHARE);
  const causes = earlier.leading.filter((finding) => !isMachine(finding)).slice(0, SAME_VALUES);
  if (causes.length > 0 && causes.every(has)) return true;
  if (!later.leading.every(isMachine)) return false;
  // Once most machines have a new version, it no longer sets the next one apart. The message then links them.
  const [message] = earlier.patterns;
  const isChange = [...causes, ...(message ? [message] : [])].some(({ firstSeen }) => firstSeen !== null);
  const [before, after] = [message, later.patterns[0]].map((one) => one?.signature ?? one?.pattern);
  return (isChange && before === after) || earlier.leading.every(has);
}

const isMachine = ({ field }: Finding): boolean => /^(?:node|host(?:\.?name)?|pod|instance)$/.test(field);
