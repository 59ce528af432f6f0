/** The message patterns of the matches. */

import { groupsOf } from "../../base/group-by.js";
import { sqlTime } from "../../base/sql-text.js";
import { msOf } from "../../base/time-units.js";
import type { ResultTable } from "../../job/result.js";
import { patternsSql } from "../failures/error-kinds.js";
import { mergePatterns } from "../patterns/merge-patterns.js";
import { BY_EXCEPTION, BY_PATTERN, type Identity } from "../series/identity.js";
import { fraction, sum } from "../series/statistics.js";
import { windowSql } from "../series/time-windows.js";
import { isoOf, textOf } from "../series/timeline.js";
import type { PatternFinding, TimeWindow } from "../series/why-model.js";
import type { Selection } from "./count-values.js";
import { JUST_BEFORE_MS } from "./just-before.js";

const MAX_ROWS = 2000;
const MAX_PATTERNS = 5;
/** Bounds the length of a query. */
const MAX_LISTED = 100;
const MIN_SHARE = 0.05;
/** How many times its earlier rate a pattern needs. */
const MIN_GROWTH = 1.5;

/** A pattern is new only if no earlier record has it, whether that matches or not. */
export const matchPatternsSql = ({ condition, window, baselineMs }: Selection, { signature }: Identity): string =>
  `SELECT _pattern, count(*) FILTER (WHERE ${condition} AND _time >= ${sqlTime(window.fromMs)}),
    count(*) FILTER (WHERE ${condition}), min(_time), ${signature}
    FROM logs WHERE ${windowSql({ ...window, fromMs: baselineMs })}
    GROUP BY 1, 5 HAVING count(*) FILTER (WHERE ${condition}) > 0 ORDER BY 2 DESC, 3 DESC LIMIT ${MAX_ROWS}`;

/**
 * Returns the patterns that became more frequent. `rows` are those of {@link matchPatternsSql}, `firstMs` is the start of
 * the baseline, and the totals count matches.
 */
export function risenPatterns(
  rows: ResultTable["rows"],
  { fromMs, untilMs }: TimeWindow,
  firstMs: number,
  totals: { readonly now: number; readonly before: number },
): readonly (PatternFinding & { readonly condition: string })[] {
  const templates = mergePatterns(rows.map(([pattern]) => String(pattern)));
  const templateOf = ([pattern]: ResultTable["rows"][number]): string =>
    templates.get(String(pattern)) ?? String(pattern);
  const found = groupsOf(rows, (row) => row[4] ?? templateOf(row)).flatMap((group) => {
    const signature = textOf(group[0][4]);
    const matches = sum(group.map(([, count]) => Number(count)));
    const before = sum(group.map(([, , count]) => Number(count))) - matches;
    const seenMs = Math.min(...group.map(([, , , first]) => msOf(first)));
    const share = fraction(matches, totals.now);
    if (share < MIN_SHARE || matches / (untilMs - fromMs) < MIN_GROWTH * fraction(before, fromMs - firstMs)) return [];
    const firstSeen =
      firstMs < fromMs && seenMs > Math.max((firstMs + fromMs) / 2, fromMs - JUST_BEFORE_MS) ? isoOf(seenMs) : null;
    const members = group.slice(0, MAX_LISTED).map((row) => String(row[4] ?? row[0]));
    const condition = patternsSql(members, signature === null ? BY_PATTERN : BY_EXCEPTION);
    const identity = { pattern: templateOf(group[0]), ...(signature !== null && { signature }) };
    return { ...identity, share, baselineShare: fraction(before, totals.before), matches, firstSeen, condition };
  });
  return found.sort((left, right) => right.matches - left.matches).slice(0, MAX_PATTERNS);
}
