/** The logs of a healthy run, as a baseline for logs that are too short to have their own. */

import { groupBy } from "../../base/group-by.js";
import { withoutColors } from "../../engine/front/formats.js";
import { IS_FAILURE_BY_WORDS } from "../error-conditions.js";
import { partsOfKey, thrownErrorsOf } from "../patterns/thrown-messages.js";
import type { RunQuery } from "../run-query.js";
import { binomialEvidence, sum } from "../series/statistics.js";
import { THROWN_KEY_SQL } from "../series/thrown-key.js";
import { type Timeline, textOf } from "../series/timeline.js";
import { MAX_RUN_PATTERNS, readRunLines } from "./run-lines.js";

/** An error that healthy logs have too must be this many times as frequent, with this much evidence. */
const TOLERANCE = 2;
const MIN_EVIDENCE = 5;
/** A test that starts or passes, or an echoed command. It is case-sensitive, because "the deadline has passed" is an error. */
const HARMLESS =
  /^\s*(?:\++|[\u2713\u2714\u221a]|ok \d+|# Subtest:|=== RUN|--- PASS:|PASS) |^(?:\S+::.* )?PASSED\b|\.\.\. ok$/;

export interface HealthyLogs {
  readonly records: number;
  /** False if the matches are those of a search. */
  readonly countsErrors: boolean;
  /** Every pattern and every signature of an exception, with the number of its records that match. */
  readonly patterns: ReadonlyMap<string, number>;
  /** The values of `THROWN_KEY_SQL`. */
  readonly thrownKeys: ReadonlySet<string>;
  /** The keys of all lines, including those that continue a record. */
  readonly lines: ReadonlySet<string>;
}

/** `condition` selects the matches. Scans twice, and returns undefined if there are too many patterns. */
export async function readHealthyLogs(
  run: RunQuery,
  condition = IS_FAILURE_BY_WORDS,
): Promise<HealthyLogs | undefined> {
  const sql = `SELECT _pattern, count(*) FILTER (WHERE ${condition}), count(*), ${THROWN_KEY_SQL}
    FROM logs GROUP BY 1, 4 LIMIT ${MAX_RUN_PATTERNS + 1}`;
  const { rows } = (await run({ sql })).table;
  if (rows.length > MAX_RUN_PATTERNS) return undefined;
  const patterns = new Map<string, number>();
  for (const [pattern, matches, , thrownKey] of rows) {
    const signature = thrownKey === null ? null : partsOfKey(String(thrownKey)).signature;
    for (const key of new Set([String(pattern), String(signature ?? pattern)]))
      patterns.set(key, (patterns.get(key) ?? 0) + Number(matches));
  }
  return {
    records: sum(rows.map(([, , count]) => Number(count))),
    countsErrors: condition === IS_FAILURE_BY_WORDS,
    lines: new Set((await readRunLines(run)).map(({ key }) => key)),
    patterns,
    thrownKeys: new Set(rows.flatMap((row) => textOf(row[3]) ?? [])),
  };
}

/** Returns the patterns of the matches that the healthy logs have about as often, or that only mention an error. */
export function usualPatterns({ kinds = [], records }: Timeline, healthy: HealthyLogs): readonly string[] {
  const odds = (TOLERANCE * sum(records)) / healthy.records;
  const errors = thrownErrorsOf([...healthy.thrownKeys, ...kinds.flatMap((row) => textOf(row[9]) ?? [])]);
  const known = new Set([...healthy.thrownKeys].map((key) => errors.get(key)));
  return [...groupBy(kinds, (row) => String(row[3]))].flatMap(([pattern, rows]) => {
    if (healthy.countsErrors && rows.every((row) => HARMLESS.test(withoutColors(String(row[7]))))) return pattern;
    if (rows.some((row) => row[9] !== null && !known.has(errors.get(String(row[9]))))) return [];
    const [count, usual] = [sum(rows.map((row) => Number(row[4]))), healthy.patterns.get(pattern) ?? 0];
    // A run that was cut short has the same start-up errors in far fewer records.
    const isMore = count > usual && binomialEvidence(count, count + usual, odds / (1 + odds)) >= MIN_EVIDENCE;
    return usual > 0 && !isMore ? pattern : [];
  });
}
