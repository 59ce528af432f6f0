/**
 * The one list of incidents that `logmr why`, reports, Explore and notifications show: rises of errors, slow requests
 * and silent machines, each with its onset, its end and the values that set it apart.
 */

import { MINUTE_MS } from "../../base/time-units.js";
import {
  type Comparisons,
  compareWindows,
  LOOK_BACK_MS,
  type Moment,
  type Target,
  type WindowComparison,
} from "../causes/compare-window.js";
import { clockOf, withDates } from "../causes/summary.js";
import { mostRelevant } from "../series/find-onset.js";
import type { Logs } from "../series/sample-values.js";
import { countIn, overlaps } from "../series/time-windows.js";
import type { Measures, Timeline } from "../series/timeline.js";
import type { Baseline, Finding, Incident } from "../series/why-model.js";
import { type MatchWords, silenceIncident, surgeIncident } from "./describe-incident.js";
import {
  comparedWindow,
  type Detection,
  type DetectOptions,
  detectIncidents,
  slowCondition,
} from "./detect-incidents.js";
import { withoutGaps } from "./missing-lines.js";
import { type Outage, outagesOf } from "./outages.js";
import { outbreakOf } from "./outbreaks.js";
import type { SignalGroup } from "./signals.js";
import { anyValueSql, type Surge, surgesOf } from "./surges.js";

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
  readonly baseline?: Baseline | undefined;
  /** Omits the incidents that ended by this time, in Unix milliseconds. */
  readonly endsAfterMs?: number;
  /** Whether each headline has a date, even on the day of the last record. */
  readonly showsDates?: boolean;
  /** The zone of the times in sentences. The default is UTC. */
  readonly timeZone?: string | undefined;
  /** Replaces {@link compareWindows} over the same logs. If it returns no comparisons, incidents have no cause. */
  readonly compare?: ((targets: readonly Target[], moments: readonly Moment[]) => Promise<Comparisons>) | undefined;
}

/** An incident, with what it was derived from. */
export interface FoundIncident {
  readonly incident: Incident;
  readonly surge?: Surge;
  readonly outage?: Outage;
}

/** Returns the incidents that last before those that are over, and errors before silence before slowness. */
export async function findIncidents(
  logs: Logs,
  measures: Measures,
  timeline: Timeline,
  options: IncidentOptions,
): Promise<readonly FoundIncident[]> {
  const detection = await detectIncidents(logs, measures, timeline, options);
  const outages = outagesOf(detection, logs.files, timeline).flatMap(
    (one) => withoutGaps(one, timeline.gaps ?? []) ?? [],
  );
  const { endsAfterMs = Number.NEGATIVE_INFINITY } = options;
  const periods = [...outages, ...[...detection.errors, ...detection.slow].flat().map(({ rise }) => rise)];
  // No incident outlasts its signals, and explaining one takes several scans.
  if (periods.every(({ isOngoing, untilMs }) => !isOngoing && untilMs <= endsAfterMs)) return [];
  const baselineOf = (timeMs: number): number => Math.max(timeline.startMs, timeMs - LOOK_BACK_MS);
  const moments = outages.map(({ fromMs, node }) => ({ timeMs: fromMs, baselineMs: baselineOf(fromMs), node }));
  const explain = async (kinds: readonly (readonly SignalGroup[])[]) => {
    const surges = kinds.flatMap((groups) => byUrgency(surgesOf(groups, timeline)).slice(0, MAX_SURGES));
    const targets = surges.map((surge): Target => {
      const window = comparedWindow(surge.rise);
      const [baselineMs, matches] = [baselineOf(window.fromMs), countIn(surge.matches, timeline, window)];
      return {
        condition: conditionOf(surge, measures),
        window,
        baselineMs,
        matches,
        onsetMs: surge.onsetMs,
        hasEarlier: timeline.startMs < baselineMs,
        baseline: options.baseline,
        candidates: sampleOf(surge, detection),
        narrowedTo: surge.values.map(({ value }) => value),
        outbreak:
          surge.thresholdMs === undefined ? outbreakOf(surge, surges, measures, timeline, detection.kinds) : "slow",
        healthy: options.healthy,
      };
    });
    const compared = await (options.compare?.(targets, moments) ?? compareWindows(logs, targets, moments));
    const explained = surges.map((surge, index) => ({
      surge,
      target: targets[index],
      comparison: compared.windows[index],
    }));
    return { explained, justBefore: compared.moments };
  };
  const first = await explain([detection.errors, detection.slow]);
  const merged = withoutRepeats(first.explained);
  const { explained, justBefore } = merged.flat().length < first.explained.length ? await explain(merged) : first;
  const clock = clockOf(timeline.lastMs, options.timeZone);
  const context = {
    ...options,
    timeline,
    clock,
    hasHealthyLogs: options.healthy !== undefined,
    headlineClock: options.showsDates ? withDates(clock) : clock,
  };
  const silences = outages.map((outage, index) => ({
    outage,
    incident: silenceIncident(outage, justBefore[index] ?? { justBefore: [], change: null }, context),
  }));
  const surges = explained.map(({ surge, comparison }) => {
    const related = silences.filter(
      ({ outage }) => outage.isMachine && Math.abs(outage.fromMs - surge.onsetMs) <= RELATED_MS,
    );
    // The first service to report a machine that has died is not the origin.
    const isOutage = related.some(({ outage }) => outage.fromMs <= surge.onsetMs + MINUTE_MS);
    const told = comparison && isOutage ? { ...comparison, evidence: null } : comparison;
    const incident = surgeIncident(surge, conditionOf(surge, measures), told, context);
    const at = incident.evidence === null ? 0 : 1;
    const findings = incident.findings.toSpliced(at, 0, ...related.flatMap((one) => one.incident.findings));
    return { surge, incident: { ...incident, findings } };
  });
  return [...surges, ...silences]
    .filter(({ incident: { end } }) => end === null || Date.parse(end) > endsAfterMs)
    .sort((left, right) => rankOf(left) - rankOf(right));
}

function rankOf({ incident: { kind, end }, outage }: FoundIncident): number {
  const order = ["errors", "silent", "slow", "file"];
  return order.indexOf(outage?.isMachine === false ? "file" : kind) + (end === null ? 0 : order.length);
}

/** Takes the oldest first. Returns those that last, the newest first, and then the others. */
function byUrgency(surges: readonly Surge[]): readonly Surge[] {
  const past = surges.filter(({ rise }) => !rise.isOngoing);
  const leading = mostRelevant(past, ({ rise }) => rise);
  const rank = (surge: Surge): number => (surge.rise.isOngoing ? 0 : surge === leading ? 1 : 2);
  return surges.toReversed().sort((left, right) => rank(left) - rank(right));
}

function conditionOf({ thresholdMs, values, excluded }: Surge, measures: Measures): string {
  const conditions = [
    ...(measures.where === undefined ? [] : [`(\n${measures.where}\n)`]),
    thresholdMs === undefined ? measures.condition : slowCondition(measures, thresholdMs),
    ...(values.length === 0 ? [] : [anyValueSql(values)]),
    ...(excluded.length === 0 ? [] : [`${anyValueSql(excluded)} IS NOT TRUE`]),
  ];
  return conditions.length === 1 ? conditions.join() : `(${conditions.join(" AND ")})`;
}

/** The sample of a total's rise serves the incident that has that total to itself. */
function sampleOf({ group, values, excluded }: Surge, { samples }: Detection): Target["candidates"] {
  const total = group.find(({ value }) => value === undefined);
  return total !== undefined && values.length + excluded.length === 0 ? samples.get(total) : undefined;
}

interface Explained {
  readonly surge: Surge;
  readonly comparison: WindowComparison | undefined;
}

/** Merges each surge into a concurrent one with the same cause, as when a deployment reaches the next machine. */
function withoutRepeats(all: readonly Explained[]): readonly (readonly SignalGroup[])[] {
  return [false, true].map((isSlow) => {
    const kept: { readonly first: Explained; group: SignalGroup }[] = [];
    const ofKind = all.filter(({ surge }) => (surge.thresholdMs !== undefined) === isSlow);
    for (const next of ofKind.sort((left, right) => left.surge.onsetMs - right.surge.onsetMs)) {
      const same = kept.find(({ first }) => overlaps(first.surge.rise, next.surge.rise) && repeats(next, first));
      if (same === undefined) kept.push({ first: next, group: next.surge.group });
      else same.group = [...same.group, ...next.surge.group];
    }
    return kept.map(({ group }) => group);
  });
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
  return (isChange && message?.pattern === later.patterns[0]?.pattern) || earlier.leading.every(has);
}

const isMachine = ({ field }: Finding): boolean => /^(?:node|host(?:\.?name)?|pod|instance)$/.test(field);
