/** The message patterns of the matches. */

import { sqlString, sqlTime } from "../../base/sql-text.js";
import { msOf } from "../../base/time-units.js";
import type { ResultTable } from "../../job/result.js";
import type { ErrorKind } from "../failures/error-kinds.js";
import { mergePatterns } from "../patterns/merge-patterns.js";
import type { RunQuery } from "../run-query.js";
import { fraction, sum } from "../series/statistics.js";
import { windowSql } from "../series/time-windows.js";
import { isoOf } from "../series/timeline.js";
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
export const matchPatternsSql = ({ condition, window, baselineMs }: Selection): string =>
  `SELECT _pattern, count(*) FILTER (WHERE ${condition} AND _time >= ${sqlTime(window.fromMs)}),
    count(*) FILTER (WHERE ${condition}), min(_time) FROM logs WHERE ${windowSql({ ...window, fromMs: baselineMs })}
    GROUP BY 1 HAVING count(*) FILTER (WHERE ${condition}) > 0 ORDER BY 2 DESC, 3 DESC LIMIT ${MAX_ROWS}`;

export interface RisenPattern {
  readonly finding: PatternFinding;
  /** The values of `_pattern` that were merged into it. */
  readonly members: readonly string[];
}

/**
 * Returns the patterns that became more frequent. `rows` are those of {@link matchPatternsSql}, `firstMs` is the start of
 * the baseline, and the totals count matches.
 */
export function risenPatterns(
  rows: ResultTable["rows"],
  { fromMs, untilMs }: TimeWindow,
  firstMs: number,
  totals: { readonly now: number; readonly before: number },
): readonly RisenPattern[] {
  const templates = mergePatterns(rows.map(([pattern]) => String(pattern)));
  const groups = new Map<string, (typeof rows)[number][]>();
  for (const row of rows) {
    const template = templates.get(String(row[0])) ?? String(row[0]);
    if (groups.get(template)?.push(row) === undefined) groups.set(template, [row]);
  }
  const found = [...groups].flatMap(([pattern, group]) => {
    const matches = sum(group.map(([, count]) => Number(count)));
    const before = sum(group.map(([, , count]) => Number(count))) - matches;
    const seenMs = Math.min(...group.map(([, , , first]) => msOf(first)));
    const share = fraction(matches, totals.now);
    if (share < MIN_SHARE || matches / (untilMs - fromMs) < MIN_GROWTH * fraction(before, fromMs - firstMs)) return [];
    const firstSeen =
      firstMs < fromMs && seenMs > Math.max((firstMs + fromMs) / 2, fromMs - JUST_BEFORE_MS) ? isoOf(seenMs) : null;
    const finding = { pattern, share, baselineShare: fraction(before, totals.before), matches, firstSeen };
    return { finding, members: group.slice(0, MAX_LISTED).map(([member]) => String(member)) };
  });
  return found.sort((left, right) => right.finding.matches - left.finding.matches).slice(0, MAX_PATTERNS);
}

interface RisenPatterns {
  readonly risen: readonly RisenPattern[];
  readonly earlierMs: number | undefined;
  /** The kinds of the matches in the whole logs, if they are known. */
  readonly kinds?: readonly ErrorKind[] | undefined;
}

/** Checks the patterns that seem new against the records before `earlierMs`, if that is given. Scans at most once. */
export async function withoutOldPatterns(
  run: RunQuery,
  windows: readonly RisenPatterns[],
): Promise<readonly (readonly PatternFinding[])[]> {
  const known = new Map(
    windows.flatMap(({ kinds = [] }) => kinds.toReversed().map((one) => [one.pattern, one.firstMs])),
  );
  const listed = windows
    .flatMap(({ risen, earlierMs }) =>
      risen.flatMap(({ finding, members }) => (earlierMs === undefined || finding.firstSeen === null ? [] : members)),
    )
    .filter((member) => !known.has(member));
  const sql = `SELECT _pattern, min(_time) FROM logs WHERE _pattern IN (${listed.map(sqlString).join(", ")}) GROUP BY 1`;
  const untilMs = Math.max(...windows.map(({ earlierMs = 0 }) => earlierMs));
  const rows = listed.length === 0 ? [] : (await run({ sql, untilMs })).table.rows;
  const firstMs = new Map(rows.map(([pattern, first]) => [String(pattern), msOf(first)]));
  return windows.map(({ risen, earlierMs = 0 }) =>
    risen.map(({ finding, members }) => {
      const isOld = members.some((member) => (firstMs.get(member) ?? known.get(member) ?? earlierMs) < earlierMs);
      return isOld ? { ...finding, firstSeen: null } : finding;
    }),
  );
}
