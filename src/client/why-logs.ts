/** Runs `logmr why` for the command, the library and the console. */

import { LOOK_BACK_MS } from "../analysis/causes/compare-window.js";
import { type HealthyLogs, readHealthyLogs } from "../analysis/failures/healthy-logs.js";
import { MAX_RUN_PATTERNS } from "../analysis/failures/run-lines.js";
import type { WhyRequest, WhyResult } from "../analysis/series/why-model.js";
import { explainRun } from "../analysis/why/explain-run.js";
import { explainWhy, WhyError, within } from "../analysis/why/explain-why.js";
import { definedOnly } from "../base/defined-only.js";
import { nameList } from "../base/name-list.js";
import { HOUR_MS } from "../base/time-units.js";
import { fieldTestsOf, type Search } from "../engine/front/search.js";
import { extentOf } from "../job/extent.js";
import { excludesByTime, type Note, type NoteCode } from "../job/note.js";
import { type AnalysisOptions, type Analyzed, analyzeLogs } from "./analyze-logs.js";
import { CommandError, usageError } from "./exit-codes.js";
import type { MissingLogs } from "./missing-text.js";
import { missingLogsOf } from "./missing-text.js";
import type { ClientOptions, Snapshot } from "./query-client.js";
import { parseTime, zoneNameOf, zoneOfTime } from "./time-range.js";

export type WhyLogsRequest = Omit<WhyRequest, "condition" | "searchText" | "skipFields"> &
  AnalysisOptions & {
    /** Healthy logs, which are read whole. Matches that they have about as often are normal, and all others are an incident. */
    readonly baselineLogs?: ClientOptions | undefined;
  };

/** The analysis finds the keys that `SELECT *` omits, folds the rows of one failure, and compares records of any format. */
const HANDLED_NOTES: readonly NoteCode[] = ["sampled-columns", "repeated-header", "lines-split", "mixed-formats"];
/** A comparison with a good run reads every line, with or without a time or a level. */
const PLAIN_TEXT_NOTES: readonly NoteCode[] = ["no-time", "partial-time", "no-level", "read-as-plain", "lines-joined"];

/** Larger inputs are read only from a start time, which is found in the last `END_BYTES` of each file. */
const MAX_UNBOUNDED_BYTES = 1024 ** 3;
const END_BYTES = 64 * 1024;
/** Two days show a daily cycle. */
const LARGE_SPAN_MS = 48 * HOUR_MS;

/** Only with `baselineLogs` can an incident lack times. */
export function whyLogs(
  options: ClientOptions,
  request: WhyLogsRequest & { readonly baselineLogs?: undefined },
): Promise<Analyzed<WhyResult>>;
export function whyLogs(options: ClientOptions, request: WhyLogsRequest): Promise<Analyzed<WhyResult<null>>>;
export async function whyLogs(options: ClientOptions, request: WhyLogsRequest): Promise<Analyzed<WhyResult<null>>> {
  const { window, untilMs, sinceMs = window && window.fromMs - LOOK_BACK_MS } = request;
  const extent = extentOf({ sinceMs, untilMs });
  const healthy = request.baselineLogs && (await healthyLogsOf(request.baselineLogs, request));
  const analysis = whyAnalysis(request, healthy);
  const analyzed = await analyzeLogs(
    { ...options, extent },
    { ...request, ...definedOnly({ sinceMs }), title: "why" },
    analysis,
  );
  const comparesLines = healthy !== undefined && (sinceMs ?? untilMs) === undefined;
  const handled = comparesLines ? [...HANDLED_NOTES, ...PLAIN_TEXT_NOTES] : HANDLED_NOTES;
  // Without a search, every value in its queries was copied from the masked logs.
  const isOwnValue = ({ code }: Note): boolean => code === "masked-literal" && request.search === undefined;
  const notes = analyzed.notes.filter((note) => !handled.includes(note.code) && !isOwnValue(note));
  // Its later queries have time ranges of their own, which repeat a note as if the user had passed --since.
  const unranged = new Set(notes.flatMap((note) => (excludesByTime(note) ? [] : note.code)));
  const isRepeated = (note: Note): boolean =>
    (request.sinceMs ?? untilMs) === undefined && excludesByTime(note) && unranged.has(note.code);
  // The analysis also reads the lines that do not parse. They are worth a note only as a sign of the wrong format.
  const { unparsed = 0, lines = 0 } = analyzed.leftOut ?? {};
  const leftOut = 2 * unparsed > lines ? analyzed.leftOut : undefined;
  return { ...analyzed, leftOut, notes: notes.filter((note) => !isRepeated(note)) };
}

async function healthyLogsOf(options: ClientOptions, { search, slow, window }: WhyLogsRequest): Promise<HealthyLogs> {
  if (slow || window !== undefined) {
    throw usageError(
      "a baseline input shows which errors are normal, so it cannot be combined with --slow, --duration or --from",
    );
  }
  const { value, status } = await analyzeLogs(options, { search, title: "why" }, (run, { condition }) =>
    readHealthyLogs(run, condition),
  );
  // With a part of the baseline, normal errors would look new.
  if (status.missing.length > 0) {
    throw usageError(`the baseline input lacks ${nameList(status.missing)}; name only healthy logs that can be read`);
  }
  if (value === undefined)
    throw usageError(`the baseline input has over ${MAX_RUN_PATTERNS} patterns; name fewer logs`);
  if (value.records === 0) throw usageError("the baseline input has no records; name the logs of a healthy run");
  return value;
}

/** The result as `--output json` and the library show it. */
export const whyJson = ({ value, status }: Analyzed<WhyResult<null>>): WhyResult<null> & MissingLogs => ({
  ...value,
  ...missingLogsOf(status),
});

/** Throws a {@link CommandError} if the logs lack what the request needs. */
function whyAnalysis(
  request: WhyLogsRequest,
  healthy?: HealthyLogs,
): Parameters<typeof analyzeLogs<WhyResult<null>>>[2] {
  const { search } = request;
  return async (run, { condition, snapshot }) => {
    if (healthy === undefined && snapshot.bytes > 0 && !snapshot.fields.has("_time")) {
      throw usageError(
        "these logs have no timestamps, so no onset can be found; define them with --format 're:(?<time>…)', or name a good run with --baseline-input",
      );
    }
    const sinceMs = request.sinceMs ?? (await defaultStartMs(snapshot, request));
    const ranged = within(run, { ...request, sinceMs });
    // Queries of `records()` have no notes on how these columns were guessed.
    await ranged({ sql: "SELECT _time, _level, _message FROM logs LIMIT 0", needsNoRows: true });
    try {
      const matches = { condition, searchText: search?.text, skipFields: skippedFields(search) };
      const timed = await explainWhy(run, { ...request, ...matches, sinceMs, healthy });
      return healthy ? await explainRun(ranged, healthy, timed, condition) : timed;
    } catch (error) {
      throw error instanceof WhyError ? usageError(error.message) : error;
    }
  };
}

/** Parses `--from` and `--to`. `prefix` precedes their names in errors. Throws a {@link CommandError}. */
export function windowOf(
  flags: Partial<Record<"from" | "to" | "tz" | "logTz" | "machineTz", string | undefined>>,
  prefix = "--",
): WhyRequest["window"] {
  const { from, to, tz, machineTz } = flags;
  if (from === undefined && to !== undefined)
    throw usageError(`${prefix}to needs ${prefix}from, the start of the window`);
  if (from === undefined) return undefined;
  const [nowMs, zone] = [Date.now(), zoneNameOf(tz, `${prefix}tz`) ?? machineTz ?? "UTC"];
  const fromMs = Math.floor(parseTime(from, nowMs, `${prefix}from`, zoneOfTime(from, zone, flags)));
  const untilMs =
    to === undefined
      ? Number.POSITIVE_INFINITY
      : Math.ceil(parseTime(to, nowMs, `${prefix}to`, zoneOfTime(to, zone, flags), fromMs));
  if (untilMs <= fromMs) throw usageError(`${prefix}to must be later than ${prefix}from`);
  return { fromMs, untilMs };
}

/** A wildcard or a regular expression still leaves values to compare. */
const skippedFields = (search: Search | undefined): readonly string[] =>
  (search === undefined ? [] : fieldTestsOf(search.root))
    .filter(({ value }) => value.kind !== "regex" && !value.text.includes("*"))
    .map(({ name }) => name);

async function defaultStartMs(snapshot: Snapshot, { untilMs, window }: WhyRequest): Promise<number | undefined> {
  if (window !== undefined) return window.fromMs - LOOK_BACK_MS;
  if (snapshot.bytes <= MAX_UNBOUNDED_BYTES) return undefined;
  // The median ignores a record with a wrong timestamp.
  const sql =
    "SELECT max(middle) FROM (SELECT median(epoch_ms(_time)) AS middle FROM logs GROUP BY _node, _file) AS ends";
  const [[endMs = null] = []] = (await snapshot.query({ sql, seek: { newestBytes: END_BYTES } })).table.rows;
  return endMs === null
    ? undefined
    : Math.min(Math.floor(Number(endMs)), untilMs ?? Number.POSITIVE_INFINITY) - LARGE_SPAN_MS;
}
