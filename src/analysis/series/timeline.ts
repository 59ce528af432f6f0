/** The first scan: counts the matches, the other records and the durations over time, and lists the files. */

import { sqlBucket, sqlName, sqlString } from "../../base/sql-text.js";
import { HOUR_MS, MINUTE_MS, msOf } from "../../base/time-units.js";
import { gapsOfNotes, type LogGap } from "../../job/gaps.js";
import type { ResultTable, Value } from "../../job/result.js";
import { FRAME_MESSAGE, IS_ERROR, IS_ERROR_BY_WORDS, THROWN_MESSAGE } from "../error-conditions.js";
import { type Answers, runNamed } from "../run-named.js";
import type { QueryAnswer, RunQuery } from "../run-query.js";
import { withoutStrays } from "../strays.js";
import { whereClause } from "./buckets.js";
import { coarsened, DETAILED_MS, detailedBucketSql, MERGES, type Merge } from "./detailed-buckets.js";
import type { Histogram } from "./find-onset.js";
import { IDENTITY_SQL, SIGNATURE, thrownMessageSql } from "./identity.js";
import { originsQuery, type Part, partsOf, type RecordScope } from "./origins-query.js";
import { sum } from "./statistics.js";
import { THROWN_KEY_SQL } from "./thrown-key.js";
import { undatedLinesSql } from "./undated-query.js";
import { MAX_SPAN_DAYS } from "./why-model.js";

export const MAX_SPAN_MS = MAX_SPAN_DAYS * 24 * HOUR_MS;
const MAX_BUCKETS = MAX_SPAN_MS / MINUTE_MS;
export const MAX_KINDS = 20_000;
/** A log with fewer minutes is counted again in shorter buckets. */
const MIN_BUCKETS = 20;
const SHORT_STEPS_MS = [1000, 5000, 10_000];
/** The number of size classes from one duration to twice that duration. */
export const CLASSES_PER_DOUBLING = 2;

/** Warnings and errors often rise together, so only the other records measure the traffic. */
const TROUBLE = "_level IN ('warn', 'error', 'fatal')";

/** What the first scan counts. */
export interface Measures extends RecordScope {
  /** The first scan counts by the second around this time, so that a short log needs no other. */
  readonly detailedMs?: number | undefined;
  /** Selects the matches. */
  readonly condition: string;
  /** Whether those are the errors. Failures at other levels then help to explain them. */
  readonly matchesErrors?: boolean | undefined;
  /** Also selects the rows that continue a match, if `condition` omits them. */
  readonly rowCondition?: string | undefined;
  /** Whether to list the identities of the matches, and the field that names their service. */
  readonly listsKinds?: boolean | undefined;
  readonly serviceField?: string | undefined;
  /** Whether to count the records without a level whose words suggest an error, too. */
  readonly countsWords?: boolean | undefined;
  /** SQL for a duration in milliseconds, or NULL for a record that is not a timed request. */
  readonly durationSql?: string | undefined;
  /** The number of durations in each file, once per field. The first scan supplies it. */
  readonly timedFiles?:
    | readonly { readonly file: string; readonly node: string | null; readonly count: number }[]
    | undefined;
  /** The only values of `_file` that have durations, if the first scan has shown them. */
  readonly durationFiles?: readonly string[] | undefined;
}

export interface Grid extends Pick<Histogram, "startMs" | "stepMs" | "gaps"> {
  readonly length: number;
}

export interface MatchSeries {
  readonly matches: readonly number[];
  /** The time of the first match in each bucket, or infinity. */
  readonly firstMatchMs: readonly number[];
}

/** The number of requests by size class. Class `k` starts at 2^(k / {@link CLASSES_PER_DOUBLING}) milliseconds. */
export type SizeClasses = Readonly<Record<string, number>>;

export interface Timeline extends Grid, MatchSeries {
  readonly gaps?: readonly LogGap[] | undefined;
  readonly traffic: readonly number[];
  readonly records: readonly number[];
  readonly durations: readonly SizeClasses[];
  /** See {@link Measures.countsWords}. */
  readonly byWords: MatchSeries & { readonly kinds: ResultTable["rows"] };
  /** The time of the last record. */
  readonly lastMs: number;
  /** Whether the logs go back further than {@link MAX_SPAN_MS}. */
  readonly isTruncated?: boolean;
  /** The number of matches that have no timestamp, including those by {@link Measures.countsWords}. */
  readonly undated: number;
  readonly recordsWithLevel: number;
  readonly recordsWithErrorLevel: number;
  readonly origins: readonly Part[];
  /**
   * Up to {@link MAX_KINDS} rows, oldest first: file, node, service, identity, count, first and last time, a message, that of
   * its exception, and the key of that exception. An identity has a row for each key.
   */
  readonly kinds?: ResultTable["rows"] | undefined;
  /** Like `kinds`, for the records below the level of errors that have a stack trace, or are a warning with an exception or its frames. */
  readonly tracedKinds?: ResultTable["rows"] | undefined;
  /** The result of `undatedLinesSql`, if the scan has read `records()`. */
  readonly undatedLines?: ResultTable | undefined;
  /** The difference between the clocks of a cluster, if that is large enough for a note. */
  readonly skewMs?: number;
}

export type TimelineQueries = Readonly<{
  buckets: string;
  words: string | undefined;
  wordKinds: string | undefined;
  origins: string;
  kinds: string | undefined;
  tracedKinds: string | undefined;
  undatedLines: string | undefined;
}>;

/** Returns the queries of {@link readTimeline}, for callers that add them to a scan of their own. */
export function timelineQueries(measures: Measures, stepMs = MINUTE_MS): TimelineQueries {
  const { where, condition, countsWords, durationSql, table = "logs", detailedMs } = measures;
  const aggregates = [
    ...["count(*)", "max(_time)", ...matchAggregates(condition)],
    ...[`count(*) FILTER (WHERE (${condition} OR ${TROUBLE}) IS NOT TRUE)`, "count(_level)", `count_if(${IS_ERROR})`],
    ...(durationSql === undefined ? [] : [sizeClassesSql(durationSql)]),
  ];
  const isDetailed = stepMs === MINUTE_MS && detailedMs !== undefined;
  const bucket = isDetailed ? detailedBucketSql(detailedMs) : bucketSql(stepMs);
  const query = (columns: readonly string[], test?: string): string =>
    `SELECT ${bucket}, ${columns.join(", ")} FROM ${table} ${whereClause(where, test)}
    GROUP BY 1 ORDER BY 1 DESC NULLS FIRST LIMIT ${MAX_BUCKETS + (2 * DETAILED_MS) / 1000}`;
  // Only an argument that is NULL saves the search.
  const isThrown = `(CASE WHEN _level = 'warn' THEN _message END) ~ ${sqlString(`${THROWN_MESSAGE.source}|${FRAME_MESSAGE.source}`)}`;
  const isTraced = `(${SIGNATURE.sql} IS NOT NULL OR ${isThrown}) AND _level IN ('info', 'warn')`;
  const lacksLevel = `_level IS NULL AND ${condition} IS NOT TRUE`;
  return {
    buckets: query(aggregates),
    words: countsWords ? query(matchAggregates(IS_ERROR_BY_WORDS), lacksLevel) : undefined,
    wordKinds: countsWords
      ? kindsQuery({ ...measures, condition: `${lacksLevel} AND ${IS_ERROR_BY_WORDS}` })
      : undefined,
    tracedKinds: countsWords ? kindsQuery({ ...measures, condition: isTraced }) : undefined,
    undatedLines: table === "logs" ? undefined : undatedLinesSql(where),
    origins: originsQuery(measures),
    kinds: measures.listsKinds ? kindsQuery(measures) : undefined,
  };
}

/** Returns the query for {@link Timeline.kinds}. */
function kindsQuery({ where, condition, hasNodes, serviceField, table = "logs" }: Measures): string {
  const service = serviceField === undefined ? "''" : `CAST(${sqlName(serviceField)} AS VARCHAR)`;
  return `SELECT _file, ${hasNodes ? "_node" : "''"}, ${service}, ${IDENTITY_SQL}, count(*), min(_time), max(_time),
    left(min_by(_message, _time), 300), ${thrownMessageSql("_time")}, ${THROWN_KEY_SQL}
    FROM ${table} ${whereClause(where, condition, "_time IS NOT NULL")}
    GROUP BY 1, 2, 3, 4, 10 ORDER BY 6, 1, 4, 10 LIMIT ${MAX_KINDS}`;
}

/** Returns undefined if no record has a timestamp. `given` has the results of {@link timelineQueries}. */
export async function readTimeline(
  run: RunQuery,
  measures: Measures,
  given?: Answers<TimelineQueries>,
  stepMs = MINUTE_MS,
): Promise<Timeline | undefined> {
  const { detailedMs } = measures;
  const answers = given ?? (await runNamed(run, timelineQueries(measures, stepMs)));
  const { buckets, words, origins, kinds } = answers;
  const { grid, kept, isTruncated } = gridOf(coarsened(buckets.table.rows, stepMs, BUCKET_MERGES), stepMs);
  if (grid === undefined) return undefined;
  if (stepMs === MINUTE_MS && grid.length < MIN_BUCKETS) {
    const isNear = (timeMs: number): boolean =>
      Math.abs(timeMs - (detailedMs ?? Number.NaN)) <= DETAILED_MS - MINUTE_MS;
    const detailed = isNear(grid.startMs) && isNear(endOf(grid)) ? answers : undefined;
    return await readTimeline(run, measures, detailed, SHORT_STEPS_MS[Math.min(2, Math.floor(grid.length / 3))]);
  }
  const rows = rowsByBucket(kept, grid);
  const skew = buckets.notes?.find(({ code }) => code === "clock-skew");
  return {
    ...grid,
    ...matchSeriesOf(rows, 3),
    records: countsOf(rows, 1),
    traffic: countsOf(rows, 5),
    lastMs: msOf(kept[0]?.[2]),
    isTruncated,
    recordsWithLevel: sum(countsOf(rows, 6)),
    recordsWithErrorLevel: sum(countsOf(rows, 7)),
    durations: sizeClassesOf(rows, 8),
    byWords: {
      ...matchSeriesOf(rowsByBucket(coarsened(words?.table.rows ?? [], stepMs, MATCH_MERGES), grid), 1),
      kinds: answers.wordKinds?.table.rows ?? [],
    },
    undated: undatedIn(buckets, 3) + undatedIn(words, 1),
    origins: partsOf(origins.table),
    kinds: kinds?.table.rows,
    tracedKinds: answers.tracedKinds?.table.rows,
    undatedLines: answers.undatedLines?.table,
    skewMs: skew === undefined ? 0 : Number(skew.parameters.spreadMs),
    gaps: gapsOfNotes(buckets.notes),
  };
}

/** Returns the timeline in which the records with words such as "failed" are matches too. See {@link Measures.countsWords}. */
export function withWords(timeline: Timeline): Timeline {
  const { matches, firstMatchMs, kinds } = timeline.byWords;
  return {
    ...timeline,
    matches: timeline.matches.map((count, index) => count + (matches[index] ?? 0)),
    traffic: timeline.traffic.map((count, index) => count - (matches[index] ?? 0)),
    firstMatchMs: timeline.firstMatchMs.map((ms, index) => Math.min(ms, firstMatchMs[index] ?? ms)),
    kinds: [...(timeline.kinds ?? []), ...kinds]
      .sort((left, right) => msOf(left[5]) - msOf(right[5]))
      .slice(0, MAX_KINDS),
  };
}

type Row = readonly Value[];

/** How the aggregates of {@link timelineQueries} combine. */
const MATCH_MERGES: readonly Merge[] = [MERGES.sum, MERGES.min];
const BUCKET_MERGES = [MERGES.sum, MERGES.max, ...MATCH_MERGES, MERGES.sum, MERGES.sum, MERGES.sum, MERGES.histogram];

const undatedIn = (answer: QueryAnswer | undefined, column: number): number =>
  Number(answer?.table.rows.find(([time]) => time === null)?.[column] ?? 0);

/** Takes the newest bucket first. The grid is undefined if no bucket has a time. */
function gridOf(rows: readonly Row[], stepMs: number) {
  const dated = withoutStrays(rows.filter(([time]) => time !== null));
  const kept = dated.filter(([time]) => msOf(dated[0]?.[0]) - msOf(time) < MAX_SPAN_MS);
  const [newest, oldest] = [kept[0], kept.at(-1)];
  const startMs = oldest === undefined ? 0 : msOf(oldest[0]);
  const grid: Grid | undefined = newest && { startMs, stepMs, length: (msOf(newest[0]) - startMs) / stepMs + 1 };
  return { grid, kept, isTruncated: kept.length < dated.length };
}

/** Returns a query with one row for each of the newest buckets: its start, and then the aggregates. */
export const bucketQuery = (
  stepMs: number,
  aggregates: readonly string[],
  ...conditions: readonly (string | undefined)[]
): string =>
  `SELECT ${bucketSql(stepMs)}, ${aggregates.join(", ")} FROM records() ${whereClause(...conditions)}
    GROUP BY 1 ORDER BY 1 DESC NULLS FIRST LIMIT ${MAX_BUCKETS}`;

/** Returns the row of each bucket, or an empty one. Rows start with the time of their bucket. */
export function rowsByBucket(rows: readonly Row[], grid: Grid): readonly Row[] {
  const ordered = new Array<Row>(grid.length).fill([]);
  for (const row of rows) {
    const index = indexAt(grid, msOf(row[0]));
    if (row[0] !== null && index >= 0 && index < grid.length) ordered[index] = row;
  }
  return ordered;
}

export const countsOf = (rows: readonly Row[], column: number): number[] => rows.map((row) => Number(row[column] ?? 0));

/** The two aggregates that {@link matchSeriesOf} reads. */
export const matchAggregates = (condition: string): readonly string[] =>
  ["count(*)", "min(_time)"].map((aggregate) => `${aggregate} FILTER (WHERE ${condition})`);

const matchSeriesOf = (rows: readonly Row[], column: number): MatchSeries => ({
  matches: countsOf(rows, column),
  firstMatchMs: rows.map((row) => (row[column + 1] == null ? Number.POSITIVE_INFINITY : msOf(row[column + 1]))),
});

/** SQL for the size class of a duration. A duration of 0 counts as a nanosecond. */
export const sizeClassSql = (durationSql: string): string =>
  `CAST(floor(${CLASSES_PER_DOUBLING} * log2(abs(${durationSql}) + 1e-6)) AS BIGINT)`;

/** The aggregate that {@link sizeClassesOf} reads. */
export const sizeClassesSql = (durationSql: string): string =>
  `histogram(${sizeClassSql(durationSql)}) FILTER (WHERE ${durationSql} IS NOT NULL)`;

export const sizeClassesOf = (rows: readonly Row[], column: number): readonly SizeClasses[] =>
  rows.map((row): SizeClasses => JSON.parse(String(row[column] ?? "{}")));

/** Returns the index of the bucket that contains a time. It may be outside the grid. */
export const indexAt = ({ startMs, stepMs }: Omit<Grid, "length">, timeMs: number): number =>
  Math.floor((timeMs - startMs) / stepMs);
export const endOf = ({ startMs, stepMs, length }: Grid): number => startMs + length * stepMs;

export const bucketSql = (stepMs: number): string => sqlBucket(stepMs / 1000);
export const textOf = (value: Value | undefined): string | null => (value == null ? null : String(value));
export const isoOf = (ms: number): string => new Date(ms).toISOString();
