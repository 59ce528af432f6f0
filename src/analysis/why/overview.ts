/** The first scan of `logmr why`. A look at the end of each file comes first, so that the scan rarely has to be repeated. */

import { sqlName } from "../../base/sql-text.js";
import { runNamed } from "../run-named.js";
import type { RunQuery } from "../run-query.js";
import type { Field } from "../series/fields.js";
import { type Measures, readTimeline, type Timeline, timelineQueries } from "../series/timeline.js";
import {
  AFTER_BYTES,
  durationFieldsOf,
  IN_MESSAGE,
  magnitudesSql,
  type TextDurations,
  type TimedField,
  type Timing,
  timedFieldsOf,
  timingOf,
} from "../series/timing.js";

const END_BYTES = 32 * 1024;
/** Durations are also read from messages if this many of the records at the ends have one. */
const MIN_TIMED_MESSAGES = 20;

/** What the ends of the files show. */
export interface Glimpse {
  /** The time of some record. */
  readonly timeMs: number | undefined;
  /** Undefined if durations are not examined. */
  readonly durations: readonly TimedField[] | undefined;
  /** The durations that some log has only in its text, unless an access log times the same requests. */
  readonly inText: TextDurations;
}

export interface Overview {
  readonly measures: Measures;
  readonly timeline: Timeline;
  readonly timing: Timing | undefined;
}

/** Without `columns`, durations are not examined. `named` is the duration field, if the user has named it. */
export async function glimpseOf(
  all: RunQuery,
  columns: readonly Field[] | undefined,
  named?: string,
): Promise<Glimpse> {
  const run: RunQuery = (request) => all({ ...request, newestBytes: END_BYTES });
  const fields = columns && (await durationFieldsOf(run, columns, named));
  const isUntimed = [...(fields ?? []).map(({ name }) => `${sqlName(name)} IS NULL`), "true"].join(" AND ");
  const counts = [IN_MESSAGE, AFTER_BYTES].map((sql) => `count(${sql}) FILTER (WHERE ${isUntimed})`);
  const readsText = named === undefined && fields !== undefined && !fields.some(({ name }) => name === "request_time");
  const queries = {
    time: `SELECT ${["median(epoch_ms(_time))", ...(readsText ? counts : [])].join(", ")} FROM records()`,
    magnitudes: magnitudesSql(fields ?? []),
  };
  const { time, magnitudes } = await runNamed(run, queries);
  const [[middle = null, ...timed] = []] = time.table.rows;
  const [inMessage = false, afterBytes = false] = timed.map((count) => Number(count) >= MIN_TIMED_MESSAGES);
  return {
    timeMs: middle === null ? undefined : Number(middle),
    inText: { inMessage, afterBytes },
    durations: fields && timedFieldsOf(fields, magnitudes?.table ?? { rows: [] }),
  };
}

/** `requests` selects the records whose durations count. Returns undefined if no record has a timestamp. */
export async function readOverview(
  run: RunQuery,
  given: Measures,
  { timeMs, durations, inText }: Glimpse,
  requests?: string,
): Promise<Overview | undefined> {
  const fields = durations?.map(({ field }) => field) ?? [];
  const guess = durations && timingOf(durations, requests, inText);
  const guessed = { ...given, table: "records()", detailedMs: timeMs, durationSql: guess?.sql } as const;
  const queries = { timeline: timelineQueries(guessed), magnitudes: magnitudesSql(fields) };
  const answers = await runNamed(run, queries);
  // During an incident, the durations at the end of a log can suggest another unit.
  const timed = answers.magnitudes && timedFieldsOf(fields, answers.magnitudes.table);
  const timing = timed ? timingOf(timed, requests, inText) : guess;
  const timedFiles = timed?.flatMap(({ files }) => files);
  const measures = { ...guessed, durationSql: timing?.sql, timedFiles, durationFiles: timed && timing?.files };
  const timeline = await readTimeline(run, measures, timing?.sql === guess?.sql ? answers.timeline : undefined);
  return timeline && { measures, timeline, timing };
}
