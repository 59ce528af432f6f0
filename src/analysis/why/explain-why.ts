/** `logmr why`: lists the incidents in some logs, or compares the matches in a given window with the other records. */

import { assert } from "../../base/assert.js";
import { definedOnly } from "../../base/defined-only.js";
import { sqlName } from "../../base/sql-text.js";
import { DAY_MS } from "../../base/time-units.js";
import { containerIdOf, NAMES_SQL, namesOfRow } from "../../job/containers.js";
import type { ResultColumn } from "../../job/result.js";
import { compareWindows, LOOK_BACK_MS } from "../causes/compare-window.js";
import {
  type Clock,
  calmSentences,
  capitalized,
  clockOf,
  emptySentence,
  periodText,
  splitSentence,
  truncationSentence,
  withDates,
} from "../causes/summary.js";
import { readerOf } from "../chain/spans.js";
import { FAILURE_SEARCH, IS_ERROR, IS_ERROR_BY_WORDS, IS_FAILURE, IS_FAILURE_BY_WORDS } from "../error-conditions.js";
import { countFailures } from "../failures/count-failures.js";
import { explanationOf, type MatchWords, seriesOf, slowNoun, UNEXPLAINED } from "../incidents/describe-incident.js";
import type { DetectOptions } from "../incidents/detector.js";
import { type FoundIncident, findIncidents, type IncidentOptions, MIN_SLOW_MS } from "../incidents/find-incidents.js";
import { findSlowRises, slowestRequests } from "../incidents/slow-rises.js";
import { slowCondition } from "../incidents/surges.js";
import type { RunQuery } from "../run-query.js";
import type { LogFile } from "../series/dimensions.js";
import { columnsOf, serviceFieldOf } from "../series/fields.js";
import { findOnset } from "../series/find-onset.js";
import { type Part, silenceLimitSentences } from "../series/origins-query.js";
import { countText } from "../series/phrases.js";
import type { Logs } from "../series/sample-values.js";
import { sum } from "../series/statistics.js";
import { countIn } from "../series/time-windows.js";
import { type Measures, type Timeline, withWords } from "../series/timeline.js";
import type { Incident, TimeWindow, WhyRequest, WhyResult } from "../series/why-model.js";
import { blipSentences, kindLimitSentences, lowerLevelSentences, undecidedSentences } from "./caveats.js";
import { type Glimpse, glimpseOf, readOverview } from "./overview.js";

const MAX_TIMELINE_BUCKETS = 360;
/** If fewer than this share of the records have a level, errors are always recognized by their words too. */
const MIN_LEVEL_SHARE = 0.1;
const HOST_FIELDS = ["hostname", "host.name", "node", "host"];
/** A request that failed after a timeout belongs to the errors, not to the slow requests. */
const HAS_SUCCEEDED = `(${IS_ERROR}) IS NOT TRUE`;

/** The request cannot be answered for these logs. */
export class WhyError extends Error {}

const NOTHING = { ...UNEXPLAINED, onset: null, end: null, incidents: [], silent: [], unchecked: [] };

type Request = WhyRequest & Pick<DetectOptions, "healthy"> & Pick<Measures, "where">;

/** What is counted, and how it developed. */
interface Question extends MatchWords {
  readonly measures: Measures;
  readonly timeline: Timeline;
  /** The records that the result is about if there is no incident, and how it names them. */
  readonly subject: { readonly condition: string; readonly noun: string; readonly matches: readonly number[] };
}

/** Throws a {@link WhyError} if the logs have no timestamps, or no durations for `slow`. Rethrows errors of `run`. */
export const explainWhy = (unbounded: RunQuery, request: Request): Promise<WhyResult> =>
  explainPeriod(unbounded, request, false);

/** Runs the first scan. Returns undefined if no record has a timestamp. */
async function countLogs(unbounded: RunQuery, request: Request): Promise<(Question & { logs: Logs }) | undefined> {
  const run = within(unbounded, request);
  const columns = await columnsOf(unbounded, "logs", request.slow);
  const isTimed = request.slow || (request.condition === undefined && request.window === undefined);
  const field = typeof request.slow === "string" ? request.slow : undefined;
  const glimpse = await glimpseOf(unbounded, isTimed ? columns : undefined, field);
  const { skipFields, sinceMs = 0, untilMs = Number.POSITIVE_INFINITY } = request;
  const start = { ...glimpse, timeMs: Math.min(untilMs, Math.max(sinceMs, glimpse.timeMs ?? 0)) };
  const question = await (request.slow ? askAboutSlowness : askAboutMatches)(run, columns, start, request);
  if (question === undefined) return undefined;
  return { ...question, logs: { run, columns, skipFields, files: await filesOf(question.timeline.origins, run) } };
}

/** Returns the incidents that {@link explainWhy} lists, for a report or an alert. `optionsOf` may limit the effort. */
export async function listIncidents(
  run: RunQuery,
  request: Request,
  optionsOf: (timeline: Timeline) => IncidentOptions,
) {
  const question = await countLogs(run, request);
  if (question === undefined) return undefined;
  const { logs, measures, timeline } = question;
  return { timeline, ...(await findIncidents(logs, measures, timeline, optionsOf(timeline))) };
}

/** `isEarlier` is true if a later period has already been analyzed. */
async function explainPeriod(unbounded: RunQuery, request: Request, isEarlier: boolean): Promise<WhyResult> {
  const question = await countLogs(unbounded, request);
  if (question === undefined || question.timeline.lastMs < (request.window?.fromMs ?? Number.NEGATIVE_INFINITY)) {
    return { ...NOTHING, summary: [emptySentence(request)], condition: request.condition ?? IS_ERROR, timeline: null };
  }
  const { logs, measures, timeline } = question;
  if (request.window !== undefined) return await explainWindow(logs, question, request, request.window);
  const showsDates = isEarlier || timeline.isTruncated === true || timeline.lastMs - timeline.startMs > DAY_MS;
  const options = { ...request, ...question, showsDates, minSlowMs: request.slow ? 0 : MIN_SLOW_MS };
  const { found, blips } = await findIncidents(logs, measures, timeline, { ...options, examinesValues: "always" });
  const clock = clockOf(timeline.lastMs, request.timeZone);
  const hasNoErrors = measures.condition === IS_ERROR && sum(timeline.matches) === 0 && !request.healthy;
  // An incident of warnings is already described, and the first of all warnings may be unrelated to it.
  const listsWarnings = hasNoErrors && !found.some(({ incident }) => incident.kind === "errors");
  const remarks = [
    ...(listsWarnings ? await lowerLevelSentences(logs.run) : []),
    ...blipSentences(blips, question, clock),
  ];
  const result = resultOf(
    found,
    { ...question, files: logs.files },
    request,
    showsDates ? withDates(clock) : clock,
    remarks,
  );
  const isRequested = request.sinceMs !== undefined;
  // Unless a longer period was requested, a recent incident is a complete answer.
  if (!timeline.isTruncated || (result.onset !== null && !isRequested)) return result;
  const searchesEarlier = request.searchesEarlier && isRequested && result.incidents.length === 0;
  const earlier = searchesEarlier ? await explainBefore(unbounded, request, timeline.startMs) : undefined;
  if (earlier === undefined) return { ...result, summary: [...result.summary, truncationSentence(timeline, clock)] };
  if (earlier.timeline === null) return result;
  if (earlier.onset === null) return { ...result, summary: [...result.summary, ...earlier.summary] };
  // A machine that was silent at the end of the earlier period may have resumed.
  return { ...earlier, silent: [], summary: [...earlier.summary, splitSentence(timeline, clock), ...result.summary] };
}

/** Returns undefined if the request cannot be answered for the earlier records. */
const explainBefore = (run: RunQuery, request: Request, untilMs: number): Promise<WhyResult | undefined> =>
  explainPeriod(run, { ...request, untilMs }, true).catch((error: unknown) => {
    if (error instanceof WhyError) return undefined;
    throw error;
  });

/** Docker's logs need a query for the names of their containers. */
export async function filesOf(parts: readonly Part[], run: RunQuery): Promise<Logs["files"]> {
  const files = parts.map((part) => ({ ...part, path: part.file }));
  if (!files.some(({ path }) => containerIdOf(path))) return files;
  const { table } = await run({ sql: `SELECT DISTINCT _file, ${NAMES_SQL} FROM records()` });
  const names = new Map(table.rows.map(([path, ...rest]) => [path, namesOfRow(rest)]));
  return files.map((file) => ({ ...file, container: names.get(file.path) }));
}

/** Keeps every query within a time range. */
export const within =
  (run: RunQuery, range: Pick<WhyRequest, "sinceMs" | "untilMs">): RunQuery =>
  ({ sinceMs, untilMs, ...query }) => {
    const pick = (choose: typeof Math.max, one?: number, other?: number): number | undefined =>
      one === undefined || other === undefined ? (one ?? other) : choose(one, other);
    const bounds = { sinceMs: pick(Math.max, sinceMs, range.sinceMs), untilMs: pick(Math.min, untilMs, range.untilMs) };
    return run({ ...query, ...definedOnly(bounds) });
  };

/** In an access log, `host` is the site instead of the machine. */
function machinesOf(columns: readonly ResultColumn[]): Pick<Measures, "hasNodes" | "host"> {
  const has = (field: string): boolean => columns.some(({ name }) => name === field);
  const field = HOST_FIELDS.find((name) => has(name) && !(name === "host" && has("url")));
  return { hasNodes: true, host: field && sqlName(field) };
}

/** Without a search, the matches are the errors, and the durations are examined too. */
async function askAboutMatches(
  run: RunQuery,
  columns: readonly ResultColumn[],
  glimpse: Glimpse,
  request: Request,
): Promise<Question | undefined> {
  const isDefault = request.condition === undefined;
  const condition = isDefault ? IS_FAILURE : `(${request.condition})`;
  const { healthy } = request;
  const wanted = {
    ...machinesOf(columns),
    where: request.where,
    condition,
    countsWords: isDefault,
    matchesErrors: isDefault || healthy !== undefined,
    listsKinds: isDefault || healthy !== undefined,
    serviceField: serviceFieldOf(columns.map(({ name }) => name)),
  };
  const overview = await readOverview(run, wanted, glimpse, HAS_SUCCEEDED);
  if (overview === undefined) return undefined;
  const { measures, timeline: counted, timing } = overview;
  const questionOf = async (rows: Timeline, own: string, name: string, search: string | null): Promise<Question> => {
    const chosen = { ...measures, condition: own, countsWords: false };
    const failures = await countFailures(run, { measures: chosen, timeline: rows }, healthy);
    const noun = healthy === undefined ? name : `${name} beyond the baseline`;
    const subject = { condition: failures.measures.condition, noun, matches: failures.timeline.matches };
    return { ...failures, noun, search, timing, subject };
  };
  if (!isDefault) return questionOf(counted, condition, "matches", "");
  // Among logs with levels, one without them may still have the only rise.
  const hasOnlyRise = (): boolean =>
    request.window === undefined &&
    sum(counted.byWords.matches) > 0 &&
    findOnset(counted) === undefined &&
    findOnset(withWords(counted)) !== undefined;
  // Unless a request has failed at a lower level, the later scans need not search the text for a status.
  const [byLevel, byWords, search] =
    sum(counted.matches) > counted.recordsWithErrorLevel
      ? [IS_FAILURE, IS_FAILURE_BY_WORDS, FAILURE_SEARCH]
      : [IS_ERROR, IS_ERROR_BY_WORDS, "level:>=error"];
  return counted.recordsWithLevel < MIN_LEVEL_SHARE * sum(counted.records) || hasOnlyRise()
    ? questionOf(withWords(counted), byWords, 'messages with a word like "error" or "failed"', null)
    : questionOf(counted, byLevel, "errors", search);
}

/** Failed requests count only if the others did not slow down, or if a window is given. */
async function askAboutSlowness(
  run: RunQuery,
  columns: readonly ResultColumn[],
  glimpse: Glimpse,
  request: Request,
  countsFailures = request.window !== undefined,
): Promise<Question | undefined> {
  const conditions = [request.condition && `(${request.condition})`, !countsFailures && HAS_SUCCEEDED].filter(Boolean);
  const wanted = { ...machinesOf(columns), condition: "false" };
  const overview = await readOverview(run, wanted, glimpse, conditions.join(" AND ") || undefined);
  if (overview === undefined) return undefined;
  const { measures, timeline, timing } = overview;
  const risesIn = (one: Timeline): number => findSlowRises(one, one.durations, 0).length;
  const slowest = slowestRequests(timeline.durations);
  if (!countsFailures && risesIn(timeline) === 0) {
    const withFailures = await askAboutSlowness(run, columns, glimpse, request, true);
    if (slowest === undefined || (withFailures !== undefined && risesIn(withFailures.timeline) > 0))
      return withFailures;
  }
  if (slowest === undefined) {
    throw new WhyError(
      "no record has a duration; name its field with --duration, define the field with --format, or search for a threshold such as took:>1s",
    );
  }
  const noun = slowNoun(timing, slowest.thresholdMs);
  const subject = { condition: slowCondition(measures, slowest.thresholdMs), noun, matches: slowest.matches };
  return { measures, timeline, timing, noun, search: null, subject };
}

async function explainWindow(
  logs: Logs,
  { timeline, subject: { condition, noun, matches } }: Question,
  { baseline, timeZone }: WhyRequest,
  { fromMs, untilMs }: TimeWindow,
): Promise<WhyResult> {
  const window = { fromMs, untilMs: Math.min(untilMs, timeline.lastMs + 1) };
  const baselineMs = fromMs - Math.max(LOOK_BACK_MS, window.untilMs - fromMs);
  // The buckets at the ends of the window may also count matches outside it.
  const inner = { fromMs: fromMs + timeline.stepMs - 1, untilMs: window.untilMs - timeline.stepMs + 1 };
  const target = { condition, window, baselineMs, baseline, matches: countIn(matches, timeline, inner) };
  const records = countIn(timeline.records, timeline, inner);
  const [comparison] = await compareWindows(readerOf(logs), [{ ...target, records, startMs: timeline.startMs }]);
  assert(comparison !== undefined, "each target has a comparison");
  const clock = clockOf(timeline.lastMs, timeZone);
  const counted = comparison.matches === 1 ? noun.replace(/^(error|match|message|slow request)e?s\b/, "$1") : noun;
  const count = `${countText(comparison.matches)} ${counted} ${periodText(clock, window.fromMs, window.untilMs)}.`;
  const series = seriesOf({ ...timeline, matches }, MAX_TIMELINE_BUCKETS);
  return { ...NOTHING, ...explanationOf([count], comparison, clock), condition, timeline: series };
}

/** Returns the keys that a result takes from its first incident. */
export function leadOf(incident: Incident<null> | undefined) {
  const { onset, end, cause, window, findings, patterns, notDifferent, justBefore } = incident ?? NOTHING;
  return { onset, end, cause, window, findings, patterns, notDifferent, justBefore };
}

function resultOf(
  found: readonly FoundIncident[],
  { measures, timeline, subject, files }: Question & { readonly files: readonly LogFile[] },
  request: Request,
  clock: Clock,
  remarks: readonly string[],
): WhyResult {
  const isDefault = request.condition === undefined && !request.slow;
  // A silent machine is not the answer to a question about particular records.
  const first = found.find(({ outage }) => outage === undefined || (isDefault && outage.isMachine));
  const incidents = [...(first ? [first] : []), ...found.filter((one) => one !== first)].map(
    ({ incident }) => incident,
  );
  const own = { ...timeline, matches: subject.matches };
  const hasRise = incidents.some(({ kind }) => kind === (request.slow ? "slow" : "errors"));
  const calm = hasRise
    ? []
    : [
        ...calmSentences(subject.noun, own, clock, request.searchText),
        ...undecidedSentences({ measures, timeline }, files, clock),
      ];
  const sentences = incidents.flatMap(({ summary }) => summary);
  const unchecked = [...kindLimitSentences(timeline), ...silenceLimitSentences(timeline.origins)];
  const undated = `${capitalized(subject.noun)} without a timestamp were ignored: ${countText(timeline.undated)}.`;
  return {
    ...leadOf(first?.incident),
    summary: [
      ...(first ? [...sentences, ...calm] : [...calm, ...sentences]),
      ...remarks,
      ...(timeline.undated > 0 && !request.healthy ? [undated] : []),
      ...unchecked,
    ],
    unchecked,
    condition: first?.surge === undefined ? subject.condition : first.incident.condition,
    incidents,
    silent: found.flatMap(({ outage, incident }) =>
      outage?.isOngoing
        ? { field: outage.field, value: outage.value, since: incident.onset, usualShare: outage.share }
        : [],
    ),
    timeline: seriesOf({ ...timeline, matches: first?.surge?.matches ?? subject.matches }, MAX_TIMELINE_BUCKETS),
  };
}
