/** The messages that first appeared just before an incident, and the one among them that looks most like a change. */

import { groupsOf } from "../../base/group-by.js";
import { sqlTime } from "../../base/sql-text.js";
import { MINUTE_MS, msOf } from "../../base/time-units.js";
import type { ResultTable } from "../../job/result.js";
import { ASSUMED_SKEW_MS } from "../chain/trace-order.js";
import { isErrorLevel } from "../error-conditions.js";
import { isRequestPattern } from "../failures/error-kinds.js";
import { DETAIL, MAX_MESSAGE_LENGTH } from "../failures/fold-lines.js";
import type { HealthyLogs } from "../failures/healthy-logs.js";
import { type LogFile, machineOf } from "../series/dimensions.js";
import { isoOf, textOf } from "../series/timeline.js";
import type { FirstRecord } from "../series/why-model.js";

export const JUST_BEFORE_MS = 10 * MINUTE_MS;
const MAX_ROWS = 2000;
const MAX_FIRST_RECORDS = 6;
/** Where more messages than this are new, as in a program that has just started, none stands out as a change. */
const MAX_NEW_PATTERNS = 40;
/** The points for what a message says: that someone changed something, or that a process stopped or started. */
const CHANGES: readonly (readonly [RegExp, number])[] = [
  [
    /\b(?:deploy|roll(?:ing|ed)? ?(?:out|back)|upgrad|install|migrat|reload|reconfigur|revok|grant\b|fail(?:ing|ed)? ?over|feature flag|(?:alter|drop|lock|truncate|create) (?:table|index|column|role|user|system)|(?:config\w*|setting|flag)\b.*\b(?:chang|updat|appli|set\b|enabl|disabl|ignor))/i,
    4,
  ],
  [/\b(?:shut(?:ting)? ?down|stopp(?:ing|ed)|restart|sigterm|sigkill|killed|exiting|out of memory|no space)/i, 3],
  [/\b(?:start(?:ing|ed)|listening)\b/i, 1],
];
const LEVEL_POINTS: Readonly<Record<string, number>> = { fatal: 3, error: 2, warn: 2, debug: -4, trace: -4 };
/** A message loses a point each time that its distance from the onset doubles, in units of this. */
const NEAR_MS = 30_000;
const MIN_CHANGE_POINTS = 1;
/** Messages that trail the best by more points are not listed. */
const MAX_DEFICIT = 6;

/** Returns a query for the first records of the patterns that appeared around a time. */
export function firstRecordsSql(files: readonly LogFile[], timeMs: number): string {
  const near = `BETWEEN ${sqlTime(timeMs - JUST_BEFORE_MS)} AND ${sqlTime(timeMs + JUST_BEFORE_MS)}`;
  const firsts = ["_level", "_message", "_file", "_offset"].map(
    (column) => `min_by(${column}, _time) FILTER (WHERE _time ${near})`,
  );
  return `SELECT ${machineOf(files)?.sql ?? "NULL"}, _pattern, min(_time), ${firsts.join(", ")} FROM records() GROUP BY 1, 2
    HAVING min(_time) ${near} ORDER BY abs(epoch_ms(min(_time)) - ${timeMs}) LIMIT ${MAX_ROWS}`;
}

export interface Onset {
  readonly timeMs: number;
  /** The start of the records that were read. */
  readonly baselineMs: number;
  /** The failing machine, if there is one. */
  readonly node: string | undefined;
  /** The file of the first error. Other files may have another clock. */
  readonly file?: string | undefined;
  /** Whether the records of another machine may concern the failing one. By default, they do not. */
  readonly mayAffect?: (machine: string | null) => boolean;
  /** The patterns of the matches, which are not listed. */
  readonly matchPatterns?: ReadonlySet<string>;
  readonly healthy?: HealthyLogs | undefined;
}

export interface JustBefore {
  /** Oldest first. */
  readonly justBefore: readonly FirstRecord[];
  readonly change: FirstRecord | null;
}

/** Takes the result of {@link firstRecordsSql}. Ranks by level, by nearness and by the kind of change. */
export function firstRecordsOf({ rows }: Pick<ResultTable, "rows">, onset: Onset): JustBefore {
  const { timeMs, baselineMs, node, mayAffect, matchPatterns, healthy } = onset;
  const earliestMs = Math.max(timeMs - JUST_BEFORE_MS, healthy ? baselineMs : (baselineMs + timeMs) / 2);
  const near = rows.flatMap(([machine, template, time, level, text, file, offset]) => {
    const [pattern, ownMs] = [String(template), msOf(time)];
    const isRelated = (node ?? machine) === machine || mayAffect?.(textOf(machine));
    const isKnown = matchPatterns?.has(pattern) || healthy?.patterns.has(pattern) || DETAIL.test(pattern);
    // Such errors are part of the incident, like the lines of its stack traces.
    const isSymptom = matchPatterns !== undefined && isErrorLevel(level) && ownMs >= timeMs;
    const latestMs = timeMs + (file === onset.file ? 0 : ASSUMED_SKEW_MS);
    if (!isRelated || isKnown || isSymptom || ownMs < earliestMs || ownMs > latestMs) return [];
    const record: FirstRecord = {
      time: isoOf(ownMs),
      level: textOf(level),
      message: (String(text).split("\n", 1)[0] ?? "").slice(0, MAX_MESSAGE_LENGTH),
      node: textOf(machine),
      file: String(file),
      offset: Number(offset),
    };
    // A keyword in a setting, or among the first messages of a run, does not report a change.
    const isSetup = /^\W*[\w-]+ ?[:=] ?(?!\w+(?:ed|ing)$)\w+$/.test(pattern) || ownMs < (baselineMs + timeMs) / 2;
    const forWords = isSetup ? 0 : (CHANGES.find(([words]) => words.test(pattern))?.[1] ?? 0);
    const own = isRequestPattern(pattern) ? 0 : forWords + (LEVEL_POINTS[String(level)] ?? 0);
    const points = own - Math.log2(1 + Math.abs(ownMs - timeMs) / NEAR_MS);
    // The chain decides whether an earlier error is related.
    const isCause = forWords > 1 ? ownMs < timeMs + ASSUMED_SKEW_MS : ownMs < timeMs && level !== "error";
    return { record, pattern, ownMs, points, isCause };
  });
  const byTime = (left: (typeof near)[number], right: (typeof near)[number]): number =>
    left.ownMs - right.ownMs || left.record.offset - right.record.offset;
  const ranked = groupsOf(near.sort(byTime), ({ pattern }) => pattern)
    .map(([first]) => first)
    .sort((left, right) => right.points - left.points);
  const listed = ranked
    .filter(({ points }) => points >= (ranked[0]?.points ?? 0) - MAX_DEFICIT)
    .slice(0, MAX_FIRST_RECORDS);
  const change = listed.find(({ points, isCause }) => isCause && points > MIN_CHANGE_POINTS);
  return {
    justBefore: listed.sort(byTime).map(({ record }) => record),
    change: ranked.length > MAX_NEW_PATTERNS ? null : (change?.record ?? null),
  };
}
