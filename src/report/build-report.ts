/** Chooses the report that suits the logs, requests or messages, and runs its queries over a snapshot. */

import type { RunQuery } from "../analysis/run-query.js";
import { durationsOf } from "../analysis/series/fields.js";
import { nameList } from "../base/name-list.js";
import { omitProxiedRequests, type ProxiedRequests } from "../client/proxied-requests.js";
import type { BufferedQuery, ClientOptions, QueryResult, Snapshot, TimeRange } from "../client/query-client.js";
import type { ReportOptions } from "./access-report.js";
import { collectPage } from "./collect-page.js";
import { collectReport } from "./collect-report.js";
import type { Cube } from "./cube/cube.js";
import type { CustomPanel } from "./custom-panels.js";
import { collectLogPage } from "./logs/collect-log-page.js";
import { collectLogReport } from "./logs/collect-log-report.js";
import type { LogCells } from "./logs/log-cells.js";
import { hasPodLogs } from "./logs/pod-logs.js";
import { hasEnoughRequests, IS_REQUEST, notingOtherRecords } from "./other-records.js";
import { reportAnalysis } from "./report-analysis.js";
import { ReportCoverage } from "./report-coverage.js";
import type { Report } from "./report-texts.js";
import { omissionNotes, rangeNotes, responseTimeNotes } from "./verdict/scope-notes.js";

/** Above this size, visitors are estimated, because counting them exactly takes too much memory. */
const MAX_BYTES_FOR_EXACT_VISITORS = 1024 ** 3;
/** Above this size, a live report omits causes and the lines around its examples, which take more scans. */
const MAX_LIVE_BYTES_FOR_CONTEXT = 8 * 1024 * 1024;

export interface ReportRequest extends Pick<ReportOptions, "top" | "where" | "isAnonymous"> {
  /** A page needs extra queries. Without a time zone, `data` is in UTC and the others use the log's own offset. */
  readonly kind: "page" | "text" | "data";
  readonly times: TimeRange;
  readonly isLive: boolean;
  readonly panels: readonly PanelQuery[] | undefined;
  /** The arguments for the commands that a page shows. `inputs` omits the flags that only `logmr query` accepts. */
  readonly command: Pick<Cube, "arguments" | "range"> & { readonly inputs: string };
  /** Reads the same inputs with the logs that an access report skips. The cause of an anomaly is often in those. */
  readonly allLogs?: ClientOptions | undefined;
  /** Lets a live report keep what it has found about proxies, which takes whole scans. */
  readonly reuse?: ((find: () => Promise<ProxiedRequests>) => Promise<ProxiedRequests>) | undefined;
  /** Receives the result of the first scan, whose notes apply to the whole report. */
  onFirstResult(result: QueryResult): void;
  /** Receives that result again, with a new status, whenever a later scan lacks another node. */
  readonly onNodeLost?: (result: QueryResult) => void;
}

/** A user-defined panel. */
export interface PanelQuery extends Omit<CustomPanel, "table"> {
  readonly sql: string;
  /** Adds the location of the panel's definition to an error in its query. */
  locate(error: unknown): unknown;
}

export interface BuiltReport {
  readonly report: Report;
  /** The data for the page of an access log. */
  readonly cube?: Cube | undefined;
  /** The data for the page of other logs. */
  readonly cells?: LogCells | undefined;
}

export async function buildReport(logs: Snapshot, request: ReportRequest): Promise<BuiltReport> {
  const coverage = new ReportCoverage(logs, request.onNodeLost);
  const { snapshot, lostNodes } = coverage;
  const { fields, bytes } = snapshot;
  const { kind, top, isAnonymous = false } = request;
  const { hasAccessLog, hasStructuredLog } = snapshot.traits;
  // A structured access log may also have records that are not requests.
  const isMixed = hasAccessLog && hasStructuredLog && (await hasEnoughRequests(snapshot));
  const isAccess = isMixed || (hasAccessLog && !hasStructuredLog);
  const { timeZone, ...range } = request.times;
  const { reuse = (find) => find() } = request;
  const proxied: ProxiedRequests = isAccess
    ? await reuse(() => omitProxiedRequests(snapshot, range, request.where))
    : { notes: [] };
  const { omittedTimes } = proxied;
  const requestsWith = (condition: string | undefined): string | undefined =>
    allOf([isMixed ? IS_REQUEST : undefined, condition, request.where]);
  const isCostly = request.isLive && bytes >= MAX_LIVE_BYTES_FOR_CONTEXT;
  let omissions: readonly string[] = [];
  const query = isMixed ? notingOtherRecords(snapshot.query, request.where) : snapshot.query;
  const allLogs = isAccess ? request.allLogs : undefined;
  const options: ReportOptions = {
    fields,
    top,
    where: requestsWith(proxied.condition),
    omittedTimes: omittedTimes && { where: requestsWith(omittedTimes.condition), areOnly: omittedTimes.areOnly },
    isAnonymous,
    files: snapshot.names,
    nameOfFile: snapshot.nameOfFile,
    timeZone,
    hasPods: !isAccess && (await hasPodLogs(snapshot)),
    areExamplesBare: isCostly,
    runAllTime: runnerOf(query, {}),
    // A cause may be a personal name or an address.
    analysis:
      isAnonymous || isCostly
        ? undefined
        : reportAnalysis(snapshot, range, { isAccess, where: request.where, allLogs }, coverage.add),
    duration: isAccess ? undefined : await durationOf(request.isLive ? snapshot.peek : snapshot.query),
    areVisitorsEstimated: bytes > MAX_BYTES_FOR_EXACT_VISITORS,
    missingInput: () => coverage.missing,
    areLevelsOptional: () => coverage.areLevelsOptional,
  };
  const run = runnerOf(query, range, (first) => {
    const result = {
      ...first,
      notes: [...first.notes, ...proxied.notes, ...(isAccess ? responseTimeNotes(fields) : [])],
    };
    coverage.start(result);
    omissions = omissionNotes(result.notes);
    request.onFirstResult(result);
  });
  let built: BuiltReport;
  if (isAccess) {
    const sampled = snapshot.sample();
    const sample = sampled && { run: runnerOf(sampled.query, range), share: sampled.share };
    const { inputs: _, ...command } = request.command;
    if (kind === "page") built = await collectPage(run, options, command, sample);
    else built = { report: await collectReport(run, options, sample) };
  } else {
    built =
      kind === "page"
        ? await collectLogPage(run, options, request.command)
        : { report: await collectLogReport(run, options) };
  }
  const { summary } = built.report;
  const isEmpty = ("requests" in summary ? summary.requests : summary.records) === 0;
  const ownPanels = request.panels && (await runPanels(run, request.panels));
  const losses = lostNodes.size === 0 ? [] : [`Parts of this report lack the logs on ${nameList([...lostNodes])}.`];
  built = withNotes(built, [...losses, ...(isEmpty ? rangeNotes(request.times) : []), ...omissions]);
  return ownPanels === undefined ? built : { ...built, report: { ...built.report, ownPanels } };
}

/** A condition may end in a comment. */
function allOf(conditions: readonly (string | undefined)[]): string | undefined {
  const given = conditions.flatMap((condition) => condition ?? []);
  return given.length < 2 ? given[0] : given.map((condition) => `(\n${condition}\n)`).join(" AND ");
}

function withNotes(built: BuiltReport, notes: readonly string[]): BuiltReport {
  const { report, cube } = built;
  const verdict = { ...report.verdict, notes: [...notes, ...report.verdict.notes] };
  return { ...built, report: { ...report, verdict }, cube: cube && { ...cube, verdict } };
}

/** Returns SQL for the numeric field that most likely holds a duration, in milliseconds. */
async function durationOf(query: BufferedQuery): Promise<string | undefined> {
  const { columns } = (await query({ sql: "SELECT * FROM logs LIMIT 0" })).table;
  return durationsOf(columns.filter(({ type }) => type !== "string"))[0]?.sql;
}

function runnerOf(query: BufferedQuery, range: TimeRange, onFirst?: (result: QueryResult) => void): RunQuery {
  let isFirst = true;
  return async ({ sql, also = [] }) => {
    const result = await query({ sql, also, ...range });
    if (isFirst) onFirst?.(result);
    isFirst = false;
    return result;
  };
}

/** Runs each panel in its own scan, so that an error can be attributed to it. */
async function runPanels(run: RunQuery, panels: readonly PanelQuery[]): Promise<readonly CustomPanel[]> {
  const results: CustomPanel[] = [];
  for (const { title, sql, chart, locate } of panels) {
    const { table } = await run({ sql }).catch((error: unknown) => Promise.reject(locate(error)));
    results.push({ title, chart, table });
  }
  return results;
}
