/** The message patterns of the matches, and the patterns that first appeared just before them. */

import { sqlString, sqlTime } from "../../base/sql-text.js";
import { MINUTE_MS, msOf } from "../../base/time-units.js";
import type { ResultTable } from "../../job/result.js";
import { mergePatterns } from "../patterns/merge-patterns.js";
import type { RunQuery } from "../run-query.js";
import { fraction, sum } from "../series/statistics.js";
import { windowSql } from "../series/time-windows.js";
import { isoOf, textOf } from "../series/timeline.js";
import type { FirstRecord, PatternFinding, TimeWindow } from "../series/why-model.js";
import type { Selection } from "./count-values.js";

const MAX_ROWS = 2000;
const MAX_PATTERNS = 5;
/** Bounds the length of a query. */
const MAX_LISTED = 100;
const MIN_SHARE = 0.05;
/** How many times its earlier rate a pattern needs. */
const MIN_GROWTH = 1.5;
const JUST_BEFORE_MS = 10 * MINUTE_MS;
/** What a failure logs besides its error may follow the first match. */
const JUST_AFTER_MS = 30_000;
const MAX_FIRST_RECORDS = 8;
const MAX_MESSAGE_LENGTH = 500;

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

/** Checks the patterns that seem new against the records before `earlierMs`, if that is given. Scans at most once. */
export async function withoutOldPatterns(
  run: RunQuery,
  windows: readonly { readonly risen: readonly RisenPattern[]; readonly earlierMs: number | undefined }[],
): Promise<readonly (readonly PatternFinding[])[]> {
  const listed = windows.flatMap(({ risen, earlierMs }) =>
    risen.flatMap(({ finding, members }) => (earlierMs === undefined || finding.firstSeen === null ? [] : members)),
  );
  const sql = `SELECT _pattern, min(_time) FROM logs WHERE _pattern IN (${listed.map(sqlString).join(", ")}) GROUP BY 1`;
  const untilMs = Math.max(...windows.map(({ earlierMs = 0 }) => earlierMs));
  const rows = listed.length === 0 ? [] : (await run({ sql, untilMs })).table.rows;
  const firstMs = new Map(rows.map(([pattern, first]) => [String(pattern), msOf(first)]));
  return windows.map(({ risen, earlierMs = 0 }) =>
    risen.map(({ finding, members }) => {
      const isOld = members.some((member) => (firstMs.get(member) ?? earlierMs) < earlierMs);
      return isOld ? { ...finding, firstSeen: null } : finding;
    }),
  );
}

/** Returns a query for the first records of the patterns that appeared around any of the times. */
export function firstRecordsSql(machine: string, timesMs: readonly number[]): string {
  const isNear = (time: string): string =>
    timesMs
      .map((ms) => `${time} BETWEEN ${sqlTime(ms - JUST_BEFORE_MS)} AND ${sqlTime(ms + JUST_BEFORE_MS)}`)
      .join(" OR ");
  const firsts = ["_level", "_message", "_file", "_offset"].map(
    (column) => `min_by(${column}, _time) FILTER (WHERE ${isNear("_time")})`,
  );
  const distances = timesMs.map((ms) => `abs(epoch_ms(min(_time)) - ${ms})`);
  return `SELECT ${machine}, _pattern, min(_time), ${firsts.join(", ")} FROM logs GROUP BY 1, 2
    HAVING ${isNear("min(_time)")} ORDER BY least(${distances.join(", ")}, ${JUST_BEFORE_MS}) LIMIT ${MAX_ROWS}`;
}

/**
 * Returns the first record of each pattern that is new on its machine, except for the patterns of the matches. With
 * `node`, only that machine counts.
 */
export function firstRecordsOf(
  { rows }: ResultTable,
  {
    timeMs,
    baselineMs,
    node,
  }: { readonly timeMs: number; readonly baselineMs: number; readonly node: string | undefined },
  matchPatterns: ReadonlySet<string> = new Set(),
): readonly FirstRecord[] {
  const earliestMs = Math.max(timeMs - JUST_BEFORE_MS, (baselineMs + timeMs) / 2);
  const near = rows
    .filter(([machine, pattern]) => (node ?? machine) === machine && !matchPatterns.has(String(pattern)))
    .filter(([, , time]) => msOf(time) >= earliestMs && msOf(time) <= timeMs + JUST_AFTER_MS)
    .sort((left, right) => msOf(left[2]) - msOf(right[2]));
  return near
    .filter((row) => near.find(([, pattern]) => pattern === row[1]) === row)
    .slice(-MAX_FIRST_RECORDS)
    .map(([machine, , time, level, message, file, offset]) => ({
      time: isoOf(msOf(time)),
      level: textOf(level),
      message: (String(message).split("\n", 1)[0] ?? "").slice(0, MAX_MESSAGE_LENGTH),
      node: textOf(machine),
      file: String(file),
      offset: Number(offset),
    }));
}
