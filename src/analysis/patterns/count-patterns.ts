/** Counts the values of `_pattern` with bounded memory, even if masking leaves millions of them. */

import { sqlString } from "../../engine/front/search.js";
import type { Value } from "../../job/result.js";
import { groupBy } from "./group-by.js";
import { mergePatterns } from "./merge-patterns.js";
import { countWords, type Wildcard, wildcardRegex } from "./pattern-search.js";

/** The number of groups that a scan returns. Most logs have a few hundred. */
export const MAX_GROUPS = 10_000;
/** If there are more, templates with at least this many values become one group each in the next scan. */
const MIN_FOLDED_VALUES = 100;
const MAX_FOLDED_PER_SCAN = 16;
const MAX_SCANS = 4;

export interface CountedPatterns {
  /** Each row has a pattern, a level, and the requested aggregates. */
  readonly rows: readonly (readonly Value[])[];
  /** Whether the rarest groups are missing. */
  readonly isTruncated: boolean;
  /** Maps the pattern of a row to its template. */
  readonly templates: ReadonlyMap<string, string>;
  /** The patterns of the rows that stand for many values. */
  readonly folded: ReadonlyMap<string, Wildcard>;
}

/** `from` is the FROM and WHERE of the query. The result depends only on the records. */
export async function countPatterns(
  query: (sql: string) => Promise<readonly (readonly Value[])[]>,
  aggregates: readonly string[],
  from: string,
): Promise<CountedPatterns> {
  const folded = new Map<string, Wildcard>();
  for (let scans = 1; ; scans += 1) {
    const cases = [...folded.values()].map(
      (wildcard) => `WHEN _pattern ~ ${sqlString(wildcardRegex(wildcard))} THEN ${sqlString(wildcard.template)}`,
    );
    const key = cases.length === 0 ? "_pattern" : `CASE ${cases.join(" ")} ELSE _pattern END`;
    // The hash makes the rarest groups a fair sample, from which the templates of the others can be learned.
    const order = `count(*) DESC, _level IN ('error', 'fatal') DESC, hash(${key}), 1, 2`;
    const found = await query(
      `SELECT ${key}, _level, ${aggregates.join(", ")} ${from} GROUP BY 1, 2 ORDER BY ${order} LIMIT ${MAX_GROUPS + 1}`,
    );
    const rows = found.slice(0, MAX_GROUPS);
    const templates = mergePatterns(rows.map(([pattern]) => String(pattern)));
    const isTruncated = found.length > MAX_GROUPS;
    const large = isTruncated && scans < MAX_SCANS ? largestTemplates(templates, folded) : [];
    if (large.length === 0) return { rows, isTruncated, templates, folded };
    for (const wildcard of large) folded.set(wildcard.template, wildcard);
  }
}

export function wildcardOf(template: string, patterns: readonly string[], folded: CountedPatterns["folded"]): Wildcard {
  const words = [template, ...patterns].map((pattern) => folded.get(pattern)?.maxWords ?? countWords(pattern));
  return { template, maxWords: Math.max(...words) };
}

const largestTemplates = (
  templates: CountedPatterns["templates"],
  folded: CountedPatterns["folded"],
): readonly Wildcard[] =>
  groupBy([...templates], ([, template]) => template)
    .filter(({ length }) => length >= MIN_FOLDED_VALUES)
    .sort((left, right) => right.length - left.length)
    .slice(0, MAX_FOLDED_PER_SCAN)
    .map((members) =>
      wildcardOf(
        members[0][1],
        members.map(([pattern]) => pattern),
        folded,
      ),
    );
