/** The time that the logs cover, and the rule for when a pattern is new. */

import { firstWordOf } from "../../base/rotated-names.js";
import { DAY_MS } from "../../base/time-units.js";
import type { Value } from "../../job/result.js";
import type { AnalysisRequest, RunQuery } from "../run-query.js";
import type { LogSpan } from "../series/buckets.js";
import { withoutStrays } from "../strays.js";

/** A pattern that first appears after this share of the time is new. */
const RECENT_SHARE = 0.75;
/** So is one that appears after this share, if it is too frequent to have been absent by chance. */
const BASELINE_SHARE = 0.25;
const MAX_CHANCE = 0.001;
/** About 11 years. Only a log with arbitrary timestamps has more. */
const MAX_HOURS = 100_000;

export interface LogHistory {
  /** Excludes stray timestamps. Undefined if no record has a timestamp. */
  readonly span: LogSpan | undefined;
  /** The part of each clock hour that has records. Measuring time by these ignores gaps. */
  readonly hours: readonly LogSpan[];
  /** The first time of each log, by {@link logNameOf}. */
  readonly startsMs: ReadonlyMap<string, number>;
  readonly unparsed: number;
}

/** The files of one log differ only in the suffix of their rotation, or in directories that are named after dates. */
function logNameOf(node: Value | undefined, file: string): string {
  const nameStart = file.lastIndexOf("/") + 1;
  const directory = file.slice(0, nameStart).replace(/20\d\d[-/]?[01]\d.*/, "");
  return `${node}\0${directory}\0${firstWordOf(file.slice(nameStart))}`;
}

const spanOf = ([first, last]: readonly Value[]): LogSpan => ({ firstMs: Number(first), lastMs: Number(last) });

export async function readHistory(run: RunQuery, range: Omit<AnalysisRequest, "sql">): Promise<LogHistory> {
  const bounds = "epoch_ms(min(_time)), epoch_ms(max(_time))";
  const from = "FROM logs WHERE _time IS NOT NULL";
  const { table, also } = await run({
    ...range,
    sql: `SELECT ${bounds}, _node, _file ${from} GROUP BY _node, _file ORDER BY 1`,
    also: [
      `SELECT min(_time), count(*), ${bounds} ${from} GROUP BY date_trunc('hour', _time) ORDER BY 1 DESC LIMIT ${MAX_HOURS}`,
    ],
  });
  const hours = withoutStrays(also[0]?.table.rows ?? []).map((row) => spanOf(row.slice(2)));
  const startsMs = new Map(
    table.rows.toReversed().map(([first, , node, file]) => [logNameOf(node, String(file)), Number(first)]),
  );
  const [oldest, newest] = [hours.at(-1), hours[0]];
  const span = oldest && newest && { firstMs: oldest.firstMs, lastMs: newest.lastMs };
  return { span, hours, startsMs, unparsed: table.counters.unparsed };
}

export interface FirstOccurrence {
  readonly timeMs: number;
  readonly node: string | null;
  readonly file: string;
  readonly isProblem: boolean;
  /** The number of lines of the pattern. */
  readonly lines: number;
}

/** Tests whether a pattern is new in the period from `sinceMs` on, or without earlier records, at the end of the logs. */
export function isNew(
  { span, hours, startsMs }: LogHistory,
  first: FirstOccurrence,
  sinceMs: number | undefined,
): boolean {
  if (span === undefined) return false;
  // The patterns of a log that starts later than the others are not new, but an error log is empty until something fails.
  const startMs = (first.isProblem ? undefined : startsMs.get(logNameOf(first.node, first.file))) ?? span.firstMs;
  if (sinceMs !== undefined && startMs < sinceMs) return first.timeMs >= sinceMs;
  const coveredMs = (fromMs: number, untilMs: number): number =>
    hours.reduce(
      (sum, { firstMs, lastMs }) => sum + Math.max(0, Math.min(lastMs + 1, untilMs) - Math.max(firstMs, fromMs)),
      0,
    );
  const [beforeMs, afterMs] = [coveredMs(startMs, first.timeMs), coveredMs(first.timeMs, span.lastMs + 1)];
  const share = beforeMs / (beforeMs + afterMs);
  const isLate = share >= RECENT_SHARE || (share >= BASELINE_SHARE && (1 - share) ** first.lines < MAX_CHANCE);
  return isLate && afterMs <= DAY_MS;
}
