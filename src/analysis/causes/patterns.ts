/** The message patterns of the matches. */

import { definedOnly } from "../../base/defined-only.js";
import { groupsOf } from "../../base/group-by.js";
import { sqlTime } from "../../base/sql-text.js";
import { msOf } from "../../base/time-units.js";
import type { ResultTable } from "../../job/result.js";
import { patternsSql } from "../failures/error-kinds.js";
import { mergePatterns } from "../patterns/merge-patterns.js";
import { thrownErrorsOf } from "../patterns/thrown-messages.js";
import { SIGNATURE } from "../series/identity.js";
import { fraction, sum } from "../series/statistics.js";
import { THROWN_KEY_SQL } from "../series/thrown-key.js";
import { windowSql } from "../series/time-windows.js";
import { isoOf, textOf } from "../series/timeline.js";
import type { PatternFinding, TimeWindow } from "../series/why-model.js";
import { JUST_BEFORE_MS } from "./just-before.js";
import type { Selection } from "./target.js";

const MAX_ROWS = 2000;
const MAX_PATTERNS = 5;
/** Bounds the length of a query. */
const MAX_LISTED = 100;
const MIN_SHARE = 0.05;
/** How many times its earlier rate a pattern needs. */
const MIN_GROWTH = 1.5;

/** A pattern is new only if no earlier record has it, whether that matches or not. */
export const matchPatternsSql = ({ condition, window, baselineMs }: Selection): string =>
  `SELECT _pattern, count(*) FILTER (WHERE ${condition} AND _time >= ${sqlTime(window.fromMs)}),
    count(*) FILTER (WHERE ${condition}), min(_time), ${THROWN_KEY_SQL}
    FROM records() WHERE ${windowSql({ ...window, fromMs: baselineMs })}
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
  const errors = thrownErrorsOf(rows.flatMap((row) => textOf(row[4]) ?? []));
  const errorOf = (row: ResultTable["rows"][number]) => errors.get(textOf(row[4]) ?? "");
  const found = groupsOf(rows, (row) => errorOf(row) ?? templateOf(row)).flatMap((group) => {
    const error = errorOf(group[0]);
    const matches = sum(group.map(([, count]) => Number(count)));
    const before = sum(group.map(([, , count]) => Number(count))) - matches;
    const seenMs = Math.min(...group.map(([, , , first]) => msOf(first)));
    const share = fraction(matches, totals.now);
    if (share < MIN_SHARE || matches / (untilMs - fromMs) < MIN_GROWTH * fraction(before, fromMs - firstMs)) return [];
    const firstSeen =
      firstMs < fromMs && seenMs > Math.max((firstMs + fromMs) / 2, fromMs - JUST_BEFORE_MS) ? isoOf(seenMs) : null;
    const members = group.slice(0, MAX_LISTED).map((row) => String(row[4] ?? row[0]));
    const condition =
      error !== undefined && error.template === undefined
        ? patternsSql([error.signature], SIGNATURE)
        : patternsSql(members, error === undefined ? { sql: "_pattern" } : { sql: THROWN_KEY_SQL });
    const identity = {
      pattern: templateOf(group[0]),
      ...definedOnly({ signature: error?.signature, exceptionTemplate: error?.template }),
    };
    return { ...identity, share, baselineShare: fraction(before, totals.before), matches, firstSeen, condition };
  });
  return found.sort((left, right) => right.matches - left.matches).slice(0, MAX_PATTERNS);
}
