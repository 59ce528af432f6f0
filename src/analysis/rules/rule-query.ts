/** What the evaluation of every kind of rule shares. */

import { digestOf } from "../../base/digest.js";
import { messageOf } from "../../base/message-of.js";
import { nameList } from "../../base/name-list.js";
import { sqlBucket } from "../../base/sql-text.js";
import { PREFER_CANONICAL } from "../../engine/front/formats.js";
import { fieldTestsOf, parseSearch, SearchCompiler, type SearchScope } from "../../engine/front/search.js";
import type { AlertRule, Bounds } from "../../job/alert-rule.js";
import type { Observation } from "../../job/alert-status.js";
import type { ArrivalRequest } from "../../job/arrivals.js";
import { type Note, type NoteCode, noteFileList, noteTexts } from "../../job/note.js";
import { queryErrorOf } from "../../job/query-error-details.js";
import type { JobRequest, Seek } from "../../job/request.js";
import type { JobStatus } from "../../job/status.js";
import { FAILURE_SEARCH } from "../error-conditions.js";
import type { AnalysisRequest, AnalysisResult } from "../run-query.js";
import { absenceReason, shortfallOf } from "../shortfall.js";

export interface RuleRequest extends AnalysisRequest, Pick<JobRequest, "dropsHolders" | "timeZone" | "returnsUtc"> {
  /** What `FROM logs` reads. Empty if the SQL names its sources. */
  readonly inputs: readonly string[];
  /** See `AlertRule.format`. */
  readonly format?: string;
  /** Set only for the evidence in a notification. An evaluation must see every record. */
  readonly seek?: Seek;
  /** See `JobRequest.arrivals`. A backtest has none. */
  readonly arrivals?: Omit<ArrivalRequest, "tickMs">;
}

/** A rule to evaluate. `appliedMs` is the Unix time from which it counts undated records, and is absent in a backtest. */
export type EvaluatedRule = AlertRule & { readonly appliedMs?: number | undefined };

export interface RuleResult extends AnalysisResult {
  readonly status: Pick<JobStatus, "state" | "missing"> &
    Partial<Pick<JobStatus, "absentHolders" | "holdersTotal" | "hasUnreadableInput" | "typedNotes">>;
  /** Set if one of the absent holders is running, but did not answer in time. */
  readonly isLate?: true;
  /** Set if the records without a timestamp were dated by their arrival. */
  readonly hasArrivals?: true;
}

/** A query was refused because the cluster has too many. */
export class OverloadError extends Error {}

export interface RunRuleQuery {
  /** Runs a query, allowing an incomplete result. `signal` may cancel it. */
  (request: RuleRequest, signal?: AbortSignal): Promise<RuleResult>;
  /** Describes the logs that the queries read. The default is a cluster. */
  readonly scope?: SearchScope | undefined;
}

/** Returns a function like `run`, which reads the logs in a rule's formats. */
export const inFormat = (run: RunRuleQuery, format: string | undefined): RunRuleQuery =>
  format === undefined
    ? run
    : Object.assign((request: RuleRequest) => run({ ...request, format }), { scope: run.scope });

export const scopeOf = (run: RunRuleQuery): SearchScope => run.scope ?? { hasNodes: true };

/** The first and the last tick to observe. They are equal in a live evaluation. */
export interface TickSpan {
  readonly firstMs: number;
  readonly lastMs: number;
  /** Whether the span ends near the present, so that a query need not exclude later records. */
  readonly isRecent?: boolean;
  /** If set, the observation of the last tick has the `counts` from this tick on. */
  readonly countsFromMs?: number | undefined;
  /** Called before each query that observes only one tick. The observer must not be called for a tick that was skipped. */
  readonly skips?: (tickMs: number) => boolean;
}

/** Returns a rule's observation at a tick of the span that was queried. */
export type Observer = (tickMs: number) => Observation;

export const floorTo = (ms: number, stepMs: number): number => Math.floor(ms / stepMs) * stepMs;

/** Returns the rule's zone if its query can depend on one. Other searches share their scans, whatever their zones. */
export const zoneOf = ({ timeZone, condition }: AlertRule): Pick<RuleRequest, "timeZone" | "returnsUtc"> =>
  timeZone !== undefined && timeZone !== "UTC" && (condition.kind === "sql" || /\d{4}-\d\d-\d\d/.test(condition.search))
    ? { timeZone, returnsUtc: true }
    : {};

/** Returns SQL for the start of a record's bucket, in Unix microseconds or as a timestamp. Ticks do not follow the rule's zone. */
export const bucketSql = (rule: AlertRule, stepMs: number): string =>
  zoneOf(rule).timeZone === undefined
    ? sqlBucket(stepMs / 1000)
    : `epoch_ms(date_trunc('second', _time)) // ${stepMs} * ${stepMs * 1000}`;

export const gcd = (left: number, right: number): number => (right === 0 ? left : gcd(right, left % right));

export const exceeds = (value: number, { above, below }: Bounds): boolean =>
  (above !== undefined && value > above) || (below !== undefined && value < below);

/** Alerts are replicated, so their text is limited. */
const MAX_LABEL_CHARACTERS = 200;

/** Shortens a long value. A digest keeps different values distinct. */
export const labelValue = (text: string): string =>
  text.length <= MAX_LABEL_CHARACTERS
    ? text
    : `${[...text.slice(0, MAX_LABEL_CHARACTERS)].slice(0, -10).join("")}…${digestOf(text).slice(0, 8)}`;

export type Caveats = Pick<Observation, "unknown" | "isLate" | "note">;

/** Explains what an incomplete result lacks, and repeats the planner's warnings that concern a rule's search or SQL. */
export function caveatsOf({ status, isLate, hasArrivals }: RuleResult, text: string): Caveats {
  const { state, absentHolders = [], missing, typedNotes = [] } = status;
  const find = (...codes: NoteCode[]): Note | undefined => typedNotes.find(({ code }) => codes.includes(code));
  const zoned = find("zone-unknown");
  const undated = hasArrivals ? undefined : find("no-time", "partial-time");
  const unleveled = /level/i.test(text) ? find("no-level") : undefined;
  const missed = find("missed-column");
  const isMissed = missed?.parameters.columns
    ?.split(", ")
    .some((name) => text.toLowerCase().includes(name.replace("_level", "level")));
  const unlabeled = find("pod-labels-unknown");
  const absentLabel = find("no-such-label")?.parameters.name;
  const note = [
    unlabeled === undefined ? [] : `the labels of ${unlabeled.parameters.pods} are unknown`,
    absentLabel === undefined ? [] : `no pod has the label "${absentLabel}"`,
    undated === undefined ? [] : `records in ${noteFileList(undated)} have no timestamp, so a replay ignores them`,
    unleveled === undefined ? [] : `records in ${noteFileList(unleveled)} have no level`,
    missed === undefined || !isMissed
      ? []
      : `records in ${noteFileList(missed)} have no ${missed.parameters.columns}; define it with alerts apply --formats`,
    zoned === undefined
      ? []
      : `the timestamps in ${noteFileList(zoned)} have no time zone and are read as UTC; for another zone, set the node setting log-tz`,
  ].flat();
  const unknown =
    absentHolders.length > 0 ? absenceReason(shortfallOf(status, typedNotes)) : `cannot read ${nameList(missing)}`;
  return {
    ...(state !== "COMPLETED" && { unknown }),
    ...(isLate && { isLate }),
    ...(note.length > 0 && { note: note.join("; ") }),
  };
}

/** Returns the search that a rule counts. For an anomaly rule, the errors include the failed requests of any level. */
export function countedSearch({ kind, search }: Exclude<AlertRule["condition"], { kind: "sql" }>): string {
  const terms = kind === "anomaly" ? parseSearch(search).terms.map(({ text }) => text) : [];
  const at = terms.findIndex((term) => /^_?level:?(?:>=)?error$/i.test(term));
  return at < 0 ? search : terms.with(at, FAILURE_SEARCH.replace("level:>=error", terms[at] ?? "")).join(" ");
}

export const testsLevel = (search: string): boolean =>
  fieldTestsOf(parseSearch(search).root).some(({ name }) => /^_?level$/i.test(name));

/** The planner reports missing levels only for `FROM logs`, so a search that tests the level also selects this count. */
export const UNLEVELED = "count(*) FILTER (WHERE _level IS NULL)";
const MAX_UNLEVELED_SHARE = 0.1;

/** Adds a note if many of the records have no level. */
export function withLevelNote(caveats: Caveats, unleveled: number, total: number): Caveats {
  if (!(unleveled > total * MAX_UNLEVELED_SHARE)) return caveats;
  return { ...caveats, note: [caveats.note ?? [], `${unleveled} of ${total} records have no level`].flat().join("; ") };
}

const lacksTime = (error: unknown): boolean => queryErrorOf(error)?.lacksTime === true;

/** Whether a search or query does not fit the logs. */
export const isQueryError = (error: unknown): boolean => queryErrorOf(error) !== undefined && !lacksTime(error);

/** Explains a failure in one line, without quoting the generated SQL. */
export const reasonOf = (error: unknown): string =>
  lacksTime(error)
    ? "the logs have no recognized timestamps; check their format with logmr detect"
    : labelValue(messageOf(error).split("\n")[0] ?? "");

/** The result of a query that was built from searches. */
export interface SearchResult extends RuleResult {
  /** For each search, a warning if a term may not mean what the user expects. */
  readonly warnings: readonly Pick<Observation, "note">[];
}

/**
 * Runs the query that `requestOf` builds from the SQL conditions of the searches. As in `logmr search`, `name:value` is
 * text if the logs have no such field. A comparison with an unknown field rejects, because it could never match.
 */
export async function runSearches(
  run: RunRuleQuery,
  texts: readonly string[],
  requestOf: (predicates: readonly string[]) => RuleRequest,
): Promise<SearchResult> {
  const searches = texts.map(parseSearch);
  const compiler = new SearchCompiler(searches, scopeOf(run));
  const compared = searches.flatMap(({ root }) => fieldTestsOf(root)).filter((test) => test.operator !== ":");
  const result = await compiler.run(
    () => {
      const request = requestOf(searches.map((search) => compiler.predicate(search)));
      return run({ ...request, sql: request.sql + PREFER_CANONICAL });
    },
    compared.map(({ name }) => name),
  );
  const notes = searches.map((search) => noteTexts(compiler.notes(search)).join("; "));
  return { ...result, warnings: notes.map((note) => (note === "" ? {} : { note })) };
}
