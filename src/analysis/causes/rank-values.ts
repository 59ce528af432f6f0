/** Decides which values set the matches in a window apart, and orders them. */

import { MINUTE_MS } from "../../base/time-units.js";
import { ADDRESS_FIELD, CLIENT, LOG_KIND } from "../series/dimensions.js";
import { fraction, type Proportion, proportionEvidence, sum } from "../series/statistics.js";
import type { Baseline, Finding } from "../series/why-model.js";
import type { Counts, ValueCounts } from "./count-values.js";

/** Half of the G statistic, which corresponds to about p = 0.0002. */
const MIN_EVIDENCE = 7;
export const MIN_MATCHES = 4;
/** The smallest difference between the share and the baseline's share. */
export const MIN_GAP = 0.1;
const MIN_ODDS_RATIO = 2.5;
/** With fewer other records, or if this share of them has the value, the same time shows no contrast. */
export const MIN_OTHERS = 10;
export const SATURATED = 0.9;
/** A value that nearly all records have counts only if it appeared at most this long before the window. */
const RECENT_MS = 15 * MINUTE_MS;
/** The weight of a value that only restates the failure, or that the matches have always had. */
const MINOR_WEIGHT = 0.35;
/** Of values that select the same records, the machine and a new value say the most. */
const PREFERRED_WEIGHT = 1.1;
/** If nearly all matches come from one client, it says more than the user or the path that it asked for. */
const CLIENT_WEIGHT = 1.5;
export const isDominantClient = (field: string, share: number): boolean => CLIENT.test(field) && share >= SATURATED;
/** A value that only failures have usually describes the failure, unless it names a release or an exception. */
const INFORMATIVE = /version|release|build|commit|revision|image|^exception$/i;
const OF_ERROR = /err|code|reason|cause/i;
/** The number of a process or a connection explains little. */
const PROCESS = /(?:^|[._])(?:pid|tid|thread(?:[._]?id)?|connection|session)$/i;
const CODE_LOCATION = /(?:^|[._])(?:module|line(?:no)?)$/i;
const SOURCE_FILE = /\.(?:php|py|rb|[cm]?js|ts|go|java|rs|cs|c|cc|cpp)(?::\d+)?$/;
const MAX_PER_FIELD = 3;
const MAX_FINDINGS = 12;

export interface RankedValue extends Pick<Finding, "share" | "baselineShare" | "baseline" | "matches"> {
  readonly counts: ValueCounts;
  /** Whether the value is absent from the first half of the baseline period. */
  readonly isNew: boolean;
  /** True unless the value has the minor weight. */
  readonly isMajor: boolean;
  readonly score: number;
}

export interface Comparison {
  /** The start of the window. */
  readonly fromMs: number;
  /** The time of the first record that was counted. */
  readonly firstMs: number;
  /** The number of matches in the window. */
  readonly matches: number;
  readonly baseline: Baseline | undefined;
  /** Values by which the matches were narrowed, so that all earlier matches have them too. */
  readonly narrowedTo: readonly string[];
}

export function rankValues(all: readonly ValueCounts[], comparison: Comparison): readonly RankedValue[] {
  const ranked: RankedValue[] = [];
  const logs = all.filter(({ dimension }) => dimension.field === "file");
  const found = all.flatMap((counts) => (marksLog(counts, logs) ? [] : (compare(counts, comparison) ?? [])));
  for (const next of found.sort((left, right) => right.score - left.score)) {
    const { dimension, value } = next.counts;
    const ofField = ranked.filter(({ counts }) => counts.dimension.field === dimension.field);
    // A route or a network adds nothing to the one path or address that accounts for it.
    const isRepeated = ofField.some(
      ({ counts, matches }) =>
        counts.value === value || (counts.dimension !== dimension && next.matches < 1.2 * matches),
    );
    if (!isRepeated && !ranked.some((one) => restates(next, one)) && ofField.length < MAX_PER_FIELD) ranked.push(next);
  }
  return ranked.slice(0, MAX_FINDINGS);
}

/** Whether a value only says which process, which part of the code or which kind of log wrote a record. */
export const isOfWriter = ({ counts: { dimension, value } }: RankedValue): boolean =>
  PROCESS.test(dimension.field) ||
  CODE_LOCATION.test(dimension.field) ||
  (/(?:^|[._])file(?:name)?$/i.test(dimension.field) && (SOURCE_FILE.test(value) || LOG_KIND.test(value)));

/**
 * Whether a value is in every record of one log and nowhere else, like the application's address in the slow log of a database. Its
 * contrast with the field's other values is then only that between two logs.
 */
function marksLog(counts: ValueCounts, logs: readonly ValueCounts[]): boolean {
  const { dimension, withField } = counts;
  const totals = ({ matches, others }: Counts): string => [matches, others].join();
  if (/^(?:node|file)$/.test(dimension.field) || INFORMATIVE.test(dimension.field)) return false;
  return (
    totals(counts) !== totals(withField) &&
    logs.some((log) => totals(log) === totals(counts) && log.firstMs === counts.firstMs)
  );
}

/** Whether a value selects the same records as a better one. The same value in two fields is how two logs name one thing. */
function restates({ counts }: RankedValue, { counts: better }: RankedValue): boolean {
  const { field } = counts.dimension;
  if (field === "node" || INFORMATIVE.test(field) || counts.value === better.value) return false;
  const outline = ({ matches, others, firstMs, firstMatchMs }: ValueCounts): string =>
    [matches, firstMatchMs, ...(PROCESS.test(field) ? [] : [others, firstMs])].join();
  return outline(counts) === outline(better);
}

export const shareOf = ([count, total]: Proportion): number => fraction(count, total);

/** Whether the first proportion exceeds the second significantly, and by enough to matter. */
export function isEnriched(proportion: Proportion, baseline: Proportion): boolean {
  const [share, other] = [shareOf(proportion), shareOf(baseline)];
  const hasHighOdds = share * (1 - other) >= MIN_ODDS_RATIO * other * (1 - share);
  return hasHighOdds && share - other >= MIN_GAP && proportionEvidence(proportion, baseline) >= MIN_EVIDENCE;
}

export function compare(counts: ValueCounts, comparison: Comparison): RankedValue | undefined {
  const { fromMs, firstMs } = comparison;
  const proportion = (kinds: readonly (keyof Counts)[], period: 0 | 1): Proportion => {
    const total = (source: Counts): number => sum(kinds.map((kind) => source[kind][period]));
    return [total(counts), total(counts.withField)];
  };
  const [now, sameTime] = [proportion(["matches"], 1), proportion(["others"], 1)];
  const [before, matchesBefore] = [proportion(["matches", "others"], 0), proportion(["matches"], 0)];
  const [[matches, withField], share] = [now, shareOf(now)];
  if (matches < MIN_MATCHES || matches < (MIN_GAP / 2) * comparison.matches) return undefined;
  const isSaturated = sameTime[1] >= MIN_OTHERS && shareOf(sameTime) >= SATURATED;
  // Nothing is new in a window that starts with the logs.
  const hasPast = firstMs < fromMs;
  const isRecent = hasPast && counts.firstMs >= fromMs - RECENT_MS && share >= shareOf(sameTime) - MIN_GAP / 2;
  const baseline =
    comparison.baseline ?? (sameTime[1] < MIN_OTHERS || (isSaturated && isRecent) ? "before" : "same-time");
  const other = baseline === "before" ? before : sameTime;
  const baselineShare = shareOf(other);
  const isNew =
    (hasPast && counts.firstMs > (firstMs + fromMs) / 2) || (isRecent && counts.firstMs > firstMs + RECENT_MS);
  // A field that is itself new has no baseline to test against.
  if (other[1] === 0 ? !isNew || share < 0.5 : !isEnriched(now, other)) return undefined;
  const { field } = counts.dimension;
  // Every line of an error log may have the same value, such as the name of the server.
  const isConstant = other[1] === 0 && share === 1 && sameTime[0] === sameTime[1] && sameTime[0] <= 2 * matches;
  const isTelling = [INFORMATIVE, ADDRESS_FIELD, ...(sameTime[1] === 0 ? [CLIENT, OF_ERROR] : [])].some((kind) =>
    kind.test(field),
  );
  if (isConstant && !isTelling) return undefined;
  const isSymptom =
    !ADDRESS_FIELD.test(field) &&
    !CLIENT.test(field) &&
    !INFORMATIVE.test(counts.dimension.field) &&
    sum(counts.others) === 0 &&
    (sum(counts.withField.others) > 0 || other[1] === 0);
  const isHabitual =
    matchesBefore[1] >= MIN_OTHERS &&
    shareOf(matchesBefore) > share - MIN_GAP &&
    !comparison.narrowedTo.includes(counts.value);
  // Such a word is a part of the usual message.
  if (isHabitual && field === "text") return undefined;
  const isMajor =
    !isSymptom && !isHabitual && !PROCESS.test(field) && !(field === "file" && LOG_KIND.test(counts.value));
  const usualWeight = (isNew && field !== "file") || field === "node" ? PREFERRED_WEIGHT : 1;
  const weight = !isMajor ? MINOR_WEIGHT : isDominantClient(field, share) ? CLIENT_WEIGHT : usualWeight;
  // Of a method and a path that select the same records, the path says more.
  const tieBreak = /method$/i.test(field) ? 0.999 : 1;
  const score =
    tieBreak * (share - baselineShare) * Math.sqrt(Math.min(1, (2 * withField) / comparison.matches)) * weight;
  return { counts, share, baselineShare, baseline, matches, isNew, isMajor, score };
}
