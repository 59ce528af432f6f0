/** Finds the message templates of logs, with their counts over time, and determines which are new. See docs/investigate.md. */

import { compare } from "../../base/compare.js";
import { definedOnly } from "../../base/defined-only.js";
import { type Group, groupsOf } from "../../base/group-by.js";
import { DAY_MS } from "../../base/time-units.js";
import { microsOf } from "../../base/unix-time.js";
import { isoTimestamp } from "../../engine/front/time.js";
import { typeOfSignature } from "../../job/exception-columns.js";
import type { Value } from "../../job/result.js";
import type { RunQuery } from "../run-query.js";
import { thrownMessageSql } from "../series/identity.js";
import { sum } from "../series/statistics.js";
import { countPatterns, groupByPattern, MAX_GROUPS } from "./count-patterns.js";
import { isNew, type LogHistory, readHistory } from "./log-history.js";
import { ANY, mergePatterns } from "./merge-patterns.js";
import type { Pattern } from "./pattern-model.js";
import { type SearchedRow, searchesOf } from "./row-searches.js";
import { type ThrownError, thrownErrorsOf } from "./thrown-messages.js";

export interface PatternRequest {
  /** Inclusive, in milliseconds since 1970 UTC. */
  readonly sinceMs?: number | undefined;
  /** Exclusive. */
  readonly untilMs?: number | undefined;
  /** A SQL condition. Other records are ignored. */
  readonly where?: string | undefined;
  /** Gives the same exception with the same message one entry, instead of one for each template of its records. */
  readonly mergesExceptions?: boolean | undefined;
}

export interface Timeline {
  readonly startMs: number;
  readonly bucketMs: number;
  readonly buckets: number;
}

export interface PatternResult {
  /** New patterns first, then by level and by count. */
  readonly patterns: readonly Pattern[];
  /** The sum of their `lines`. */
  readonly lines: number;
  /** Whether there are records before `sinceMs` to compare with. */
  readonly hasBaseline: boolean;
  /** Undefined if no record in the period has a timestamp. */
  readonly timeline: Timeline | undefined;
  /** Whether lines that do not parse have patterns too. A time range excludes them. */
  readonly includesUnparsed: boolean;
}

/** How long before `sinceMs` a pattern must have been absent to be new. */
const LOOK_BACK_MS = DAY_MS;
const BUCKETS = 12;
const MAX_RAW_LENGTH = 1000;
const SEVERITIES: readonly (string | null)[] = ["fatal", "error", "warn"];

/** Takes two scans, and up to four more if masking leaves too many patterns. Throws what `run` throws. */
export async function findPatterns(run: RunQuery, request: PatternRequest): Promise<PatternResult> {
  const { sinceMs, untilMs, where, mergesExceptions = false } = request;
  const range = definedOnly({ sinceMs: sinceMs === undefined ? undefined : sinceMs - LOOK_BACK_MS, untilMs });
  const history = await readHistory(run, range);
  const timeline = timelineOf(history, request);
  const includesUnparsed = history.unparsed > 0 && sinceMs === undefined && untilMs === undefined;
  // `records()` also has the empty lines.
  const source = includesUnparsed ? "records() WHERE _raw <> ''" : "logs WHERE true";
  const from = `FROM ${source}${where === undefined ? "" : ` AND (\n${where}\n)`}`;
  const query = async (sql: string): Promise<readonly (readonly Value[])[]> =>
    (await run({ ...range, sql })).table.rows;
  const totals = totalsSql(timeline, sinceMs);
  const columns = [...totals, ...OCCURRENCE_SQL, thrownMessageSql(TIME_ORDER)].join(", ");
  const scan = (key: string, thrownKey: string) =>
    query(`SELECT ${key}, _level, ${thrownKey}, ${columns} ${from} ${groupByPattern(key)}`);
  const { result, folded } = await countPatterns(scan, (found) => found);

  const templates = mergePatterns(result.map(([pattern]) => String(pattern)));
  const errors = thrownErrorsOf(result.flatMap(([, , key]) => (key === null ? [] : String(key))));
  const rows = result.map((row) => rowOf(row, templates, errors));
  const searchOf = searchesOf(rows, folded);
  const keyOf = ({ level, error, template }: Row): string =>
    JSON.stringify([level, error?.keys[0], mergesExceptions && error !== undefined ? null : template]);
  const patterns = groupsOf(rows, keyOf)
    .map((group) => patternOf(group, timeline, searchOf(group), (first) => isNew(history, first, sinceMs)))
    .filter(({ lines }) => lines > 0)
    .sort(comparePatterns);
  if (rows.length >= MAX_GROUPS) {
    const [[lines, histogram] = []] = await query(`SELECT ${totals.join(", ")} ${from}`);
    patterns.push(...remainderOf(Number(lines), countsOf([histogram], timeline), patterns));
  }
  const hasBaseline = sinceMs !== undefined && history.span !== undefined && history.span.firstMs < sinceMs;
  return { patterns, lines: sum(patterns.map(({ lines }) => lines)), hasBaseline, timeline, includesUnparsed };
}

function timelineOf({ span }: LogHistory, { sinceMs, untilMs }: PatternRequest): Timeline | undefined {
  const startMs = Math.trunc(sinceMs ?? span?.firstMs ?? 0);
  if (span === undefined || span.lastMs < startMs) return undefined;
  return { startMs, bucketMs: Math.ceil(((untilMs ?? span.lastMs + 1) - startMs) / BUCKETS), buckets: BUCKETS };
}

/** Returns SQL for the number of records in the period, and for their histogram. */
function totalsSql(timeline: Timeline | undefined, sinceMs: number | undefined): readonly string[] {
  const filter = sinceMs === undefined ? "" : ` FILTER (WHERE _time >= TIMESTAMP '${isoTimestamp(microsOf(sinceMs))}')`;
  if (timeline === undefined) return [`count(*)${filter}`, "''"];
  // Integer division has no kernel, so a bucket is identified by its offset in microseconds.
  const offset = `(epoch_us(_time) - (${timeline.startMs}000))`;
  return [`count(*)${filter}`, `histogram(${offset} - ${offset} % ${timeline.bucketMs}000)${filter}`];
}

/** Records without a timestamp count as the latest. */
const TIME_ORDER = "coalesce(_time, TIMESTAMP '9999-01-01')";
const earliest = (column: string): string => `min_by(${column}, ${TIME_ORDER})`;
const OCCURRENCE_SQL = [
  ...["min(_time)", "max(_time)"],
  ...["_node", "_file", "_offset"].map(earliest),
  `left(${earliest("_raw")}, ${MAX_RAW_LENGTH})`,
];

/** The records of one value of `_pattern`, one level and one exception. Times are Unix microseconds. */
interface Row extends SearchedRow, Pick<Pattern, "exception" | "lines"> {
  readonly histogram: Value | undefined;
  readonly firstTime: bigint | null;
  readonly lastTime: bigint | null;
  readonly first: NonNullable<Pattern["first"]>;
}

function rowOf(
  row: readonly Value[],
  templates: ReadonlyMap<string, string>,
  errors: ReadonlyMap<string, ThrownError>,
): Row {
  const [key, level, thrownKey, lines, histogram, firstTime, lastTime, node, file, offset, raw, message] = row;
  const pattern = String(key);
  const error = thrownKey === null ? undefined : errors.get(String(thrownKey));
  return {
    pattern,
    template: templates.get(pattern) ?? pattern,
    error,
    ...(error && { exception: { type: typeOfSignature(error.signature), message: String(message) } }),
    lines: Number(lines),
    histogram,
    level: typeof level === "string" ? level : null,
    firstTime: typeof firstTime === "bigint" ? firstTime : null,
    lastTime: typeof lastTime === "bigint" ? lastTime : null,
    first: {
      node: typeof node === "string" ? node : null,
      file: String(file),
      offset: Number(offset),
      raw: String(raw),
    },
  };
}

/** Adds up results of `histogram()`. On a cluster, records written after the first scan fall into the last bucket. */
function countsOf(histograms: readonly (Value | undefined)[], timeline: Timeline | undefined): readonly number[] {
  const counts = new Array<number>(timeline?.buckets ?? 0).fill(0);
  for (const histogram of histograms) {
    if (typeof histogram !== "string" || timeline === undefined) continue;
    for (const [offset, count] of Object.entries<number>(JSON.parse(histogram))) {
      const index = Math.max(0, Math.min(counts.length - 1, Math.round(Number(offset) / 1000 / timeline.bucketMs)));
      counts[index] = (counts[index] ?? 0) + count;
    }
  }
  return counts;
}

function patternOf(
  group: Group<Row>,
  timeline: Timeline | undefined,
  search: string,
  isNewAt: (first: Parameters<typeof isNew>[1]) => boolean,
): Pattern {
  const [{ template, error, level }] = group;
  const lines = sum(group.map((row) => row.lines));
  const { first, firstTime, exception } = group.reduce((best, row) => {
    const byTime = compare(row.firstTime ?? 2n ** 63n, best.firstTime ?? 2n ** 63n);
    return (byTime || compare(row.first.file, best.first.file) || row.first.offset - best.first.offset) < 0
      ? row
      : best;
  });
  const lastTime = group
    .flatMap((row) => row.lastTime ?? [])
    .sort(compare)
    .at(-1);
  const occurrence = { node: first.node, file: first.file, isProblem: SEVERITIES.includes(level), lines };
  return {
    pattern: template,
    ...(error && exception && { signature: error.signature, exception }),
    level,
    lines,
    firstSeen: firstTime === null ? null : isoTimestamp(firstTime),
    lastSeen: lastTime === undefined ? null : isoTimestamp(lastTime),
    new: firstTime !== null && isNewAt({ ...occurrence, timeMs: Number(firstTime / 1000n) }),
    counts: countsOf(
      group.map(({ histogram }) => histogram),
      timeline,
    ),
    first,
    search,
  };
}

const severityOf = ({ level }: Pattern): number =>
  SEVERITIES.includes(level) ? SEVERITIES.indexOf(level) : SEVERITIES.length;

const tieBreakerOf = ({ firstSeen, pattern, level, signature = "" }: Pattern): string =>
  `${firstSeen} ${pattern} ${level} ${signature}`;

const comparePatterns = (left: Pattern, right: Pattern): number =>
  Number(right.new) - Number(left.new) ||
  severityOf(left) - severityOf(right) ||
  right.lines - left.lines ||
  compare(tieBreakerOf(left), tieBreakerOf(right));

/** `lines` and `counts` are those of all records. */
function remainderOf(lines: number, counts: readonly number[], listed: readonly Pattern[]): readonly Pattern[] {
  const remainder: Pattern = {
    pattern: ANY,
    level: null,
    lines: lines - sum(listed.map((pattern) => pattern.lines)),
    firstSeen: null,
    lastSeen: null,
    new: false,
    counts: counts.map((count, index) => count - sum(listed.map((pattern) => pattern.counts[index] ?? 0))),
    first: null,
    search: null,
    remainder: true,
  };
  return remainder.lines > 0 ? [remainder] : [];
}
