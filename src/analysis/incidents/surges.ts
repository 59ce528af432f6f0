/** Decides which records and which period make up the incident that a group of signals shows. */

import { HOUR_MS, MINUTE_MS } from "../../base/time-units.js";
import type { Counted } from "../failures/count-failures.js";
import { type FieldValue, valueSql } from "../series/dimensions.js";
import { DOMINANT, excessMatches, type Rise } from "../series/find-onset.js";
import { isIdentity } from "../series/identity.js";
import { sum } from "../series/statistics.js";
import { countIn, hullOf, overlaps, ratesIn } from "../series/time-windows.js";
import { type Grid, indexAt, MAX_KINDS, type Measures } from "../series/timeline.js";
import type { TimeWindow } from "../series/why-model.js";
import { CALLEE_FIELD, haveSameOnset, type Signal, type SignalGroup } from "./signals.js";

/** A signal describes its incident only if it has this fraction of the matches of the largest. */
const MIN_SHARE = 0.25;
const MAX_VALUES = 4;
/** Of a longer rise, only the beginning is sampled and compared. */
const MAX_WINDOW_MS = 3 * HOUR_MS;
/** The pattern of a request says less than a message. */
const REQUEST_WEIGHT = 0.5;

/** An incident of errors or of slow requests. */
export interface Surge {
  readonly group: SignalGroup;
  /** Its records have one of these values. If there are none, it has all records except those with an `excluded` one. */
  readonly values: readonly FieldValue[];
  /** The values of concurrent incidents. */
  readonly excluded: readonly FieldValue[];
  readonly rise: Rise;
  /** The start of the rise, or its first match. */
  readonly onsetMs: number;
  readonly matches: readonly number[];
  readonly thresholdMs: number | undefined;
  /** The service whose restart makes it a blip. */
  readonly restarted?: string | undefined;
  /** An instance that has logged nothing since the rise, although the rise is over. */
  readonly silentInstance?: string | undefined;
}

/** Takes the groups of one kind, and returns their surges, oldest first. */
export function surgesOf(groups: readonly SignalGroup[], grid: Grid): readonly Surge[] {
  const all = groups.map((group) => ({ group, ...outlineOf(group, grid) }));
  const surges = all.map((own): Surge => {
    const { group, total, leads, start, window } = own;
    const others = all.filter((other) => other !== own && overlaps(window, other.window));
    const isAlone = others.length === 0;
    // A far smaller incident hardly changes the onset of the total.
    const rivals = others.filter((one) => excessMatches(start.rise) < DOMINANT * excessMatches(one.start.rise));
    const isBroad =
      leads.length === 0 || (total !== undefined && rivals.every((one) => one.start.rise.fromMs > start.rise.fromMs));
    const sources = isBroad ? [total ?? start] : leads;
    const excluded = isBroad ? others.flatMap((other) => other.leads) : [];
    const countAt = (signals: readonly Signal[], index: number): number =>
      sum(signals.map((one) => one.matches[index] ?? 0));
    // Slow requests are counted at different thresholds, which cannot be subtracted.
    const subtracted = excluded.filter(({ thresholdMs }) => thresholdMs === sources[0]?.thresholdMs);
    const matches = start.matches.map((_, index) => Math.max(0, countAt(sources, index) - countAt(subtracted, index)));
    // The total and the common values also count the matches of concurrent incidents, and end with those.
    const lasting = isAlone ? group.filter(({ isStrong, rise }) => isStrong && rise.isOngoing) : [];
    const ends = [...(isAlone || leads.length === 0 ? sources : leads), ...lasting].map(({ rise }) => rise);
    const period = { fromMs: start.rise.fromMs, untilMs: hullOf(ends).untilMs };
    // A quiet baseline does not mean that the matches never occurred. Those of the last minute may be the onset.
    const past = (!isBroad && group[0].history) || matches;
    const hasPast = countIn(past, grid, { fromMs: grid.startMs, untilMs: period.fromMs - MINUTE_MS }) > 0;
    const usual = sum(sources.map((one) => one.rise.usualPerMinute));
    const rise = {
      ...period,
      isOngoing: ends.some(({ isOngoing }) => isOngoing),
      ...ratesIn(matches, grid, period),
      score: group[0].rise.score,
      usualPerMinute: usual === 0 && hasPast ? ratesIn(past, grid, period).usualPerMinute : usual,
    };
    const [values, thresholdMs] = [isBroad ? [] : valuesOf(leads), sources[0]?.thresholdMs];
    return { group, values, excluded: valuesOf(excluded), rise, onsetMs: onsetOf(start, grid), matches, thresholdMs };
  });
  return surges.sort((left, right) => left.onsetMs - right.onsetMs);
}

const valuesOf = (signals: readonly Signal[]): readonly FieldValue[] => signals.flatMap(({ value }) => value ?? []);

/** `leads` are the values of one field that select the incident best, and `start` shows its onset best. */
function outlineOf(group: SignalGroup, grid: Grid) {
  const total = group.find(({ value }) => value === undefined);
  const ofValues = group.filter(({ value, isStrong }) => value !== undefined && isStrong);
  const largest = Math.max(...ofValues.map(({ rise }) => excessMatches(rise)));
  const large = ofValues.filter(({ rise }) => excessMatches(rise) >= MIN_SHARE * largest);
  const [lead] = large.toSorted((left, right) => purityOf(right) - purityOf(left));
  const isSibling = (other: Signal): boolean =>
    other.value?.dimension.sql === lead?.value?.dimension.sql &&
    other.thresholdMs === lead?.thresholdMs &&
    other ===
      ofValues.find(({ value }) => value?.dimension === other.value?.dimension && value?.value === other.value?.value);
  const leads = lead === undefined ? [] : large.filter(isSibling).slice(0, MAX_VALUES);
  // The matches with a distinctive value have less background noise, so they show the onset more precisely.
  const clearest = large.find(
    ({ rise }) => total === undefined || excessMatches(rise) >= MIN_SHARE * excessMatches(total.rise),
  );
  const best = clearest ?? group[0];
  // Groups that were merged have several onsets.
  const earlier = group.filter(
    ({ rise, isStrong }) => isStrong && rise.fromMs < best.rise.fromMs && !haveSameOnset(rise, best.rise, grid),
  );
  const start =
    earlier.toSorted((left, right) => left.rise.fromMs - right.rise.fromMs).find(({ value }) => value !== undefined) ??
    best;
  return { total, leads, start, window: hullOf((leads.length === 0 ? group : leads).map(({ rise }) => rise)) };
}

/** The evidence per match, which is highest for a value without background. */
function purityOf({ value, rise }: Signal): number {
  const isRequest = isIdentity(value?.dimension) && value?.value.includes("<path>");
  return (rise.score / rise.matches) * (isRequest ? REQUEST_WEIGHT : 1);
}

/** The first match in a bucket marks the onset only if the background is unlikely to have caused it. */
function onsetOf({ rise: { fromMs, perMinute, usualPerMinute }, firstMatchMs }: Signal, grid: Grid): number {
  const firstMs = firstMatchMs?.[indexAt(grid, fromMs)] ?? Number.POSITIVE_INFINITY;
  return usualPerMinute < Math.min(1, perMinute / 10) && Number.isFinite(firstMs) ? firstMs : fromMs;
}

export const anyValueSql = (values: readonly FieldValue[]): string => `(${values.map(valueSql).join(" OR ")})`;

export const comparedWindow = ({ fromMs, untilMs }: TimeWindow): TimeWindow => ({
  fromMs,
  untilMs: Math.min(untilMs, fromMs + MAX_WINDOW_MS),
});

export const slowCondition = ({ durationSql }: Measures, thresholdMs: number): string =>
  `${durationSql} >= ${thresholdMs}`;

/** Whether the records of a surge are the calls to a callee that went down, whatever their level. */
export const isOfLostCallee = ({ group, values }: Pick<Surge, "group" | "values">): boolean =>
  group[0].lost !== undefined && values[0]?.dimension.field === CALLEE_FIELD;

/** Whether the values of a surge select its records, whatever their level. */
export const hasAnyLevel = (surge: Pick<Surge, "group" | "values">): boolean =>
  isOfLostCallee(surge) || surge.group.some((one) => one.hasAnyLevel && one.value && surge.values.includes(one.value));

/** Returns the only files that can have the records of a surge, if the first scan has shown them. */
export function filesOfSurge(surge: Surge, { measures, timeline: { kinds } }: Counted): readonly string[] | undefined {
  if (surge.thresholdMs !== undefined) return measures.durationFiles;
  if (kinds === undefined || kinds.length >= MAX_KINDS || hasAnyLevel(surge)) return undefined;
  const identities = surge.values.flatMap(({ dimension, value }) => (isIdentity(dimension) ? value : []));
  const own = identities.length === 0 ? kinds : kinds.filter((row) => identities.includes(String(row[3])));
  return own.length === 0 ? undefined : [...new Set(own.map(([file]) => String(file)))];
}

/** Returns the SQL that selects the records of a surge. */
export function conditionOf(surge: Surge, measures: Measures): string {
  const { thresholdMs, values, excluded } = surge;
  const conditions = [
    ...(measures.where === undefined ? [] : [`(\n${measures.where}\n)`]),
    ...(hasAnyLevel(surge)
      ? []
      : [thresholdMs === undefined ? measures.condition : slowCondition(measures, thresholdMs)]),
    ...(values.length === 0 ? [] : [anyValueSql(values)]),
    ...(excluded.length === 0 ? [] : [`${anyValueSql(excluded)} IS NOT TRUE`]),
  ];
  return conditions.length === 1 ? conditions.join() : `(${conditions.join(" AND ")})`;
}
