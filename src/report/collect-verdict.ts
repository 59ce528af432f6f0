/** Computes the verdict on an access log, with its own queries for the compared periods. */

import { type Answers, type Queries, runNamed } from "../analysis/run-named.js";
import type { RunQuery } from "../analysis/run-query.js";
import { groupBy } from "../base/group-by.js";
import { sqlBucket } from "../base/sql-text.js";
import type { ReportOptions } from "./access-report.js";
import { type AnswerRow, rowsOf, totalOf } from "./answer-rows.js";
import { asScanned, MEMBERS, tablesFor } from "./cube/cube-queries.js";
import { localSpan } from "./local-time.js";
import type { ReportSummary } from "./report-model.js";
import { clock, type QueryParameters, select } from "./report-queries.js";
import { type SlotGrid, slotSecondsOf } from "./time-slots.js";
import { type FileEvidence, missingEvidence } from "./verdict/evidence.js";
import {
  areServerErrorsFrequent,
  CHANGING,
  type Change,
  changesOf,
  type FailingRoute,
  type Finding,
  findingsOf,
  MAX_SERVER_ERROR_SHARE,
  MIN_SERVER_ERRORS,
  type Totals,
  type Traffic,
  unparsedLines,
} from "./verdict/findings.js";
import {
  type IncidentQueries,
  type IncidentScope,
  incidentQueries,
  spanOf,
  withIncidents,
} from "./verdict/incident.js";
import { MIN_COMPARED_RECORDS, type Periods, periodsOf, type SlotRange } from "./verdict/periods.js";
import { type FileShare, fileRemarks } from "./verdict/single-files.js";
import { wallTimeText } from "./verdict/times.js";
import { conclude, type Verdict } from "./verdict/verdict.js";

const MICROS_PER_SECOND = 1_000_000;
/** The origin of SQL's `time_bucket`, a Monday. */
const FIRST_BUCKET = Date.UTC(2000, 0, 3) / 1000;
/** Number of members with the largest changes that are fetched per table and direction. */
const MAX_MOVES = 1000;
/** An endpoint with fewer errors is not a finding. */
const MIN_ERRORS = 20;
const MAX_ROUTES = 100;

/** `summary` belongs to the same report. Rethrows errors of the runner. */
export async function collectVerdict(
  run: RunQuery,
  parameters: ReportOptions,
  summary: ReportSummary,
): Promise<Verdict> {
  const { found, files, compared, changes } = await judgeTotals(run, parameters, summary);
  const ofTotals = found.some(isOnTimes)
    ? found
    : [...found, ...(await findingsOnOmittedTimes(run, parameters, summary))];
  const byFile = files.map((row) => evidenceOf(row, parameters));
  const status = Object.values(summary.statusClasses).reduce((sum, count) => sum + count, 0);
  const present = { time: summary.timed, status };
  const missing = [
    ...(parameters.missingInput?.() ?? []),
    ...missingEvidence({ ...summary, records: summary.requests, present, byFile }),
  ];
  const shares = files.flatMap((row) => highShare(row, parameters) ?? []);
  const { findings, notes } = fileRemarks({ ...LABELS.errors, noun: "requests" }, shares, { ofTotals, missing });
  return {
    ...conclude([...ofTotals, ...findings], missing, summary.requests === 0 ? "There are no requests." : undefined),
    notes,
    compared,
    changes,
  };
}

const isOnTimes = ({ panel }: Finding): boolean => panel === LABELS.latency.panel;

/** Judges the response times of the logs that the report omits. */
async function findingsOnOmittedTimes(
  run: RunQuery,
  parameters: ReportOptions,
  summary: ReportSummary,
): Promise<readonly Finding[]> {
  const { omittedTimes } = parameters;
  if (omittedTimes === undefined) return [];
  // A comparison with all requests would blame whatever sets a backend apart, such as the proxy's address.
  const { found } = await judgeTotals(run, { ...parameters, where: omittedTimes.where, analysis: undefined }, summary);
  return found.filter(isOnTimes);
}

interface JudgedTotals extends Pick<Verdict, "compared" | "changes"> {
  /** The findings about all files together. */
  readonly found: readonly Finding[];
  /** The rows of {@link filesQuery}, if there are several files. */
  readonly files: readonly AnswerRow[];
}

async function judgeTotals(run: RunQuery, parameters: ReportOptions, summary: ReportSummary): Promise<JudgedTotals> {
  const source = sourceOf(parameters, summary);
  if (source === undefined) return { found: unparsedLines(summary), files: [], compared: null, changes: [] };
  const answers = await runNamed(run, queriesOf(source));
  const traffic = trafficOf(answers, source);
  const [findings, scope, { incidents, files }] = [findingsOf(traffic), source.incidents, answers];
  return {
    found: scope && incidents ? await withIncidents(findings, run, parameters, scope, incidents) : findings,
    files: files !== undefined && files.groups > 1 ? rowsOf(files.table) : [],
    compared: source.periods?.text ?? null,
    changes: changesOf(movesOf(answers), { now: traffic.now.hits, before: traffic.before?.hits ?? 0 }),
  };
}

/** Returns the queries that {@link collectVerdict} runs. */
export function verdictQueries(parameters: VerdictParameters, summary: ReportSummary): Queries {
  const source = sourceOf(parameters, summary);
  return source && queriesOf(source);
}

/** Returns undefined for a log without timestamps. */
export function gridOf(
  summary: Pick<ReportSummary, "firstTime" | "lastTime">,
  { timeZone }: Pick<QueryParameters, "timeZone">,
): SlotGrid | undefined {
  const span = localSpan(summary, timeZone);
  if (span === undefined) return undefined;
  const [first, last] = span;
  const slotSeconds = slotSecondsOf(last - first);
  const start = FIRST_BUCKET + Math.floor((first - FIRST_BUCKET) / slotSeconds) * slotSeconds;
  return { start, slotSeconds, slotCount: 1 + Math.floor((last - start) / slotSeconds), lastTime: last };
}

/** Returns a SQL condition for a range of slots. */
export function isWithin(parameters: Pick<QueryParameters, "timeZone">, grid: SlotGrid, [from, to]: SlotRange): string {
  const [first, last] = [from, to].map((slot) => wallTimeText(grid.start + slot * grid.slotSeconds));
  return `${clock(parameters)} >= '${first}' AND ${clock(parameters)} < '${last}'`;
}

type VerdictParameters = QueryParameters & Pick<ReportOptions, "analysis">;

interface Source {
  readonly parameters: VerdictParameters;
  readonly summary: ReportSummary;
  readonly grid: SlotGrid;
  readonly periods: Periods | undefined;
  readonly incidents: IncidentScope | undefined;
}

const LABELS = {
  records: { subject: "Traffic", panel: "requests" },
  errors: { subject: "Server errors", panel: "errors" },
  latency: { subject: "The p95 response time", panel: "slowest" },
} as const;

/** Returns undefined for a log without timestamps. */
function sourceOf(parameters: VerdictParameters, summary: ReportSummary): Source | undefined {
  const grid = gridOf(summary, parameters);
  if (grid === undefined) return undefined;
  const periods = summary.requests < MIN_COMPARED_RECORDS ? undefined : periodsOf(grid);
  const { where, fields } = parameters;
  const span = summary.requests < MIN_COMPARED_RECORDS ? undefined : spanOf(summary, grid, periods);
  const incidents = span && {
    ...span,
    where,
    hasNodes: fields.has("_node"),
    isError: "status >= 500",
    duration: fields.has("request_time") ? "request_time * 1000" : undefined,
    // The analysis counts the errors of all logs, and not only the failed requests.
    labels: parameters.analysis?.incidents ? { ...LABELS, errors: { ...LABELS.errors, subject: "Errors" } } : LABELS,
    minBadExcess: Math.max(
      MIN_SERVER_ERRORS,
      MAX_SERVER_ERROR_SHARE *
        summary.requests *
        Math.min(1, (span.periodMs ?? Number.POSITIVE_INFINITY) / (span.lastMs - span.firstMs)),
    ),
  };
  return { parameters, summary, grid, periods, incidents };
}

type Changing = (typeof CHANGING)[number];

type VerdictQueries = {
  readonly totals: string;
  readonly errors: string;
  readonly failing: string;
  readonly moves: ReadonlyMap<Changing, readonly string[]>;
  readonly files: string | undefined;
  readonly incidents: IncidentQueries | undefined;
};

function queriesOf(source: Source): VerdictQueries {
  const { parameters, grid, periods } = source;
  const now = isWithin(parameters, grid, periods?.now ?? [0, grid.slotCount]);
  const before = periods === undefined ? "false" : isWithin(parameters, grid, periods.before);
  const tables = tablesFor(parameters, false);
  const compared = periods === undefined ? [] : CHANGING.filter(({ table }) => tables.includes(table));
  return {
    totals: totalsQuery(parameters, now, before),
    errors: errorsQuery(parameters, grid, now),
    failing: failingQuery(parameters, now),
    moves: new Map(compared.map((changing) => [changing, movesQueries(source, changing.table, now, before)])),
    files: mayHaveSeveralFiles(source) ? filesQuery(parameters, now) : undefined,
    incidents: source.incidents && incidentQueries(source.incidents, parameters),
  };
}

function trafficOf({ totals, errors, failing }: Answers<VerdictQueries>, { grid, periods, summary }: Source): Traffic {
  const totalsOf = (isNow: boolean): Totals => {
    const row = rowsOf(totals.table).find((found) => found.isTrue("is_now") === isNow);
    if (row === undefined) return { hits: 0, clientErrors: 0, serverErrors: 0 };
    const times = row.has("p95") ? { p95Seconds: row.number("p95") } : {};
    const [clientErrors, serverErrors] = [row.number("client_errors"), row.number("server_errors")];
    return { hits: row.number("hits"), clientErrors, serverErrors, ...times };
  };
  const routes = failingRoutes(rowsOf(failing.table), rowsOf(errors.table), grid);
  return {
    ...summary,
    grid,
    period: periods?.subject,
    now: totalsOf(true),
    before: periods && totalsOf(false),
    routes,
  };
}

function totalsQuery(parameters: QueryParameters, now: string, before: string): string {
  const columns = [
    `(${now}) AS is_now`,
    "count(*) AS hits",
    "count_if(status BETWEEN 400 AND 499) AS client_errors",
    "count_if(status >= 500) AS server_errors",
    ...(parameters.fields.has("request_time") ? ["approx_quantile(request_time, 0.95) AS p95"] : []),
  ];
  return select(parameters, columns, { where: `(${now}) OR (${before})`, tail: "GROUP BY 1" });
}

/** On a cluster, the summary has the requested globs instead of the files. */
const mayHaveSeveralFiles = ({ parameters, summary }: Source): boolean =>
  summary.files.length > 1 || parameters.fields.has("_node");

function filesQuery(parameters: QueryParameters, now: string): string {
  const whole = ["count(*) AS hits", "count_if(status >= 500) AS errors"];
  const recent = [`count_if(${now}) AS hits_now`, `count_if(status >= 500 AND ${now}) AS errors_now`];
  const present = ["count(_time) AS with_time", "count(status) AS with_status"];
  return select(parameters, ["_file AS label", ...whole, ...recent, ...present], { tail: "GROUP BY 1" });
}

const labelOf = (row: AnswerRow): string => row.text("label") ?? "";

/** Takes a row of {@link filesQuery}. */
function evidenceOf(row: AnswerRow, { nameOfFile = (path) => path }: ReportOptions): FileEvidence {
  const present = { time: row.number("with_time"), status: row.number("with_status") };
  return { name: nameOfFile(labelOf(row)), records: row.number("hits"), present };
}

/** Takes a row of {@link filesQuery}. Returns undefined unless the file has frequent server errors. */
function highShare(row: AnswerRow, { nameOfFile = (path) => path }: ReportOptions): FileShare | undefined {
  const name = nameOfFile(labelOf(row));
  return [
    { name, count: row.number("errors_now"), all: row.number("hits_now"), isCurrent: true },
    { name, count: row.number("errors"), all: row.number("hits"), isCurrent: false },
  ].find(({ count, all }) => areServerErrorsFrequent(count, all));
}

const route = (parameters: QueryParameters): string => MEMBERS.route.sql(parameters);

function errorsQuery(parameters: QueryParameters, { slotSeconds }: SlotGrid, now: string): string {
  const slot = `${sqlBucket(slotSeconds, clock(parameters))} AS slot`;
  return select(parameters, [`${route(parameters)} AS label`, slot, "count(*) AS hits"], {
    where: `status >= 500 AND ${now}`,
    tail: "GROUP BY 1, 2",
  });
}

function failingQuery(parameters: QueryParameters, now: string): string {
  const columns = [`${route(parameters)} AS label`, "count(*) AS hits", "count_if(status >= 500) AS errors"];
  const tail = `GROUP BY 1 HAVING errors >= ${MIN_ERRORS} ORDER BY errors DESC, 1 LIMIT ${MAX_ROUTES}`;
  return select(parameters, columns, { where: now, tail });
}

/**
 * Returns queries for the members that grew and shrank most. Their rows are `label, hits, moved`: the requests in both
 * periods, and the difference between the periods.
 */
function movesQueries(
  { parameters, summary }: Source,
  table: Changing["table"],
  now: string,
  before: string,
): readonly string[] {
  const { sql, cell, where } = MEMBERS[table];
  const scanParameters = asScanned(parameters);
  const moved = `sum(CASE WHEN ${now} THEN 1 ELSE -1 END) AS moved`;
  const columns = [`${cell ?? sql(scanParameters)} AS label`, "count(*) AS hits", moved];
  const conditions = [
    `((${now}) OR (${before}))`,
    ...(where === undefined ? [] : [where(scanParameters, summary.ownSites)]),
  ];
  // Cells must be summed by name first, so they cannot be limited here.
  const tails = cell === undefined ? ["DESC", "ASC"].map((order) => `ORDER BY 3 ${order}, 1 LIMIT ${MAX_MOVES}`) : [""];
  return tails.map((tail) =>
    select(parameters, columns, { where: conditions.join(" AND "), tail: `GROUP BY 1 ${tail}` }),
  );
}

/** Sums the rows of {@link movesQueries} by name. A member may appear in both the growing and the shrinking list. */
const movesOf = ({ moves }: Answers<VerdictQueries>): readonly Change[] =>
  [...moves].flatMap(([{ table, panel, what }, answers]) => {
    const { nameOf = (cell: string) => cell } = MEMBERS[table];
    const rows = new Map(answers.flatMap((answer) => rowsOf(answer.table)).map((row) => [labelOf(row), row]));
    rows.delete("");
    return [...groupBy(rows.values(), (row) => nameOf(labelOf(row)))].map(([name, own]) => {
      const [hits, moved] = [totalOf(own, "hits"), totalOf(own, "moved")];
      return { panel, what, name, now: (hits + moved) / 2, before: (hits - moved) / 2 };
    });
  });

/** `rows` are requests and errors by endpoint. `errors` are server errors by endpoint and slot. */
function failingRoutes(
  rows: readonly AnswerRow[],
  errors: readonly AnswerRow[],
  { start, slotSeconds }: SlotGrid,
): readonly FailingRoute[] {
  const slotsOf = new Map(rows.map((row) => [labelOf(row), new Map<number, number>()]));
  for (const row of errors) {
    const seconds = Number(row.time("slot") ?? 0n) / MICROS_PER_SECOND;
    slotsOf.get(labelOf(row))?.set(Math.round((seconds - start) / slotSeconds), row.number("hits"));
  }
  return [...slotsOf].map(([name, slots], index) => ({
    name,
    hits: rows[index]?.number("hits") ?? 0,
    serverErrors: rows[index]?.number("errors") ?? 0,
    errors: slots,
  }));
}
