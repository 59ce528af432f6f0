/** Samples the matches of some windows for candidate values, and the other records for the fields that need no count. */

import {
  type Candidates,
  type Logs,
  SAMPLE_SIZE,
  type Sample,
  sampleValues,
  type ValueStratum,
} from "../series/sample-values.js";
import { fraction } from "../series/statistics.js";
import { MIN_GAP, SATURATED } from "./rank-values.js";
import type { Target } from "./target.js";

const OTHERS_SAMPLE_SIZE = 900;
/** A field that fewer records of a sample have is always counted. */
const MIN_RECORDS = 90;
/** The margin of the tests, in standard errors. */
const SIGMAS = 2;

/** Returns the targets with their candidates, and the samples of `more` strata, which share the reads. */
export async function sampleWindows(
  logs: Logs,
  targets: readonly Target[],
  more: readonly ValueStratum[] = [],
): Promise<{ readonly targets: readonly Target[]; readonly more: readonly Sample[] }> {
  const unsampled = targets.filter(({ candidates }) => candidates === undefined);
  const strata = unsampled.flatMap(({ condition, window, matches, records, files }): ValueStratum[] => [
    { condition, window, files, records: matches, size: SAMPLE_SIZE },
    {
      condition: `(${condition}) IS NOT TRUE`,
      window,
      records: Math.max(1, records - matches),
      size: OTHERS_SAMPLE_SIZE,
      mayBeShort: true,
      wanted: "none",
    },
  ]);
  const samples = await sampleValues(logs, [...strata, ...more]);
  return {
    targets: targets.map((target) => {
      const [matches, others] = unsampled.includes(target) ? samples.slice(2 * unsampled.indexOf(target)) : [];
      if (matches === undefined || others === undefined) return target;
      const candidates = matches.candidates.map((one) => ({
        ...one,
        isAlike: target.baseline === undefined && isAlike(one, matches, others, target.matches <= SAMPLE_SIZE),
      }));
      return { ...target, candidates };
    }),
    more: samples.slice(strata.length),
  };
}

/** Whether no value is more frequent among the matches than among the other records. */
function isAlike({ dimension, values }: Candidates, matches: Sample, others: Sample, hasAllMatches: boolean): boolean {
  const shareIn = ({ columns }: Sample, value: string) => {
    const all = columns.get(dimension.sql) ?? [];
    const share = fraction(all.filter((one) => one.value === value).length, all.length);
    return { share, variance: fraction(share * (1 - share), all.length), size: all.length };
  };
  return values.every((value) => {
    const [own, other] = [shareIn(matches, value), shareIn(others, value)];
    const margin = SIGMAS * Math.sqrt(own.variance + other.variance);
    if (other.size < MIN_RECORDS || (own.size < MIN_RECORDS && !hasAllMatches)) return false;
    // A value that nearly all records have may be new, and is then compared with the past.
    return other.share + margin < SATURATED && own.share - other.share + margin < MIN_GAP;
  });
}
