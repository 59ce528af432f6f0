/**
 * The access report. Every panel is a SQL query. This directory defines the queries, shapes their results into one
 * model, and renders the model for a terminal, as HTML or as JSON. The caller supplies a {@link RunQuery} that
 * executes them.
 */

import { runNamed } from "../analysis/run-named.js";
import type { QueryAnswer, RunQuery } from "../analysis/run-query.js";
import { assert } from "../base/assert.js";
import { type AnswerRow, rowsOf, totalOf } from "./answer-rows.js";
import type { ReportAnalysis } from "./report-analysis.js";
import type { AccessReport, Panel, PanelRow } from "./report-model.js";
import { type QueryName, type QueryParameters, reportQueries } from "./report-queries.js";
import { statusName } from "./status-names.js";
import { type HourOfTraffic, hoursOfDayPanel, timelinePanel } from "./timeline.js";
import type { MissingEvidence } from "./verdict/evidence.js";
import { visitorFigures } from "./visitor-panels.js";

export interface ReportOptions extends QueryParameters {
  /** Display names of the files. */
  readonly files: readonly string[];
  /** Whether the logs have the columns of Kubernetes pods. */
  readonly hasPods?: boolean;
  /** Omits the context lines of examples, which take another scan to find. */
  readonly areExamplesBare?: boolean;
  /** Returns the display name of a file. Defaults to its path. */
  readonly nameOfFile?: (path: string) => string;
  /** Ignores the report's time range. By default, the report's own runner is used. */
  readonly runAllTime?: RunQuery;
  /** Without it, only totals are examined, and findings name no cause. */
  readonly analysis?: ReportAnalysis | undefined;
  /** SQL for a message log's duration field, in milliseconds. */
  readonly duration?: string | undefined;
  /** Returns what the first scan did not read. */
  readonly missingInput?: () => readonly MissingEvidence[];
  /** Whether the first scan found that the format does not record levels. */
  readonly areLevelsOptional?: () => boolean;
}

/** Collects the report without its verdict, and runs additional queries in the same scan. */
export async function collectWith<Name>(
  run: RunQuery,
  options: ReportOptions,
  more: ReadonlyMap<Name, string>,
): Promise<{ readonly report: Omit<AccessReport, "verdict">; readonly more: ReadonlyMap<Name, QueryAnswer> }> {
  const answers = await runNamed(run, { panels: reportQueries(options), more });
  return { report: shapeReport(answers.panels, options), more: answers.more };
}

type Answers = ReadonlyMap<QueryName, QueryAnswer>;

function answerOf(answers: Answers, name: QueryName): QueryAnswer {
  const answer = answers.get(name);
  assert(answer !== undefined, `the runner returns a result for the query ${name}`);
  return answer;
}

function shapeReport(answers: Answers, options: ReportOptions): Omit<AccessReport, "verdict"> {
  const { table } = answerOf(answers, "hours");
  const rows = rowsOf(table);
  const hours = rows.flatMap((row) => hourOf(row) ?? []);
  const requests = totalOf(rows, "hits");
  /** Counts distinct values, excluding the NULL group. */
  const distinct = (name: QueryName, present: number): number =>
    answerOf(answers, name).groups - (present < requests ? 1 : 0);
  const hosts = distinct("hosts", totalOf(rows, "with_host"));
  const urls = distinct("urls", totalOf(rows, "with_url"));
  const { isAnonymous = false } = options;
  const statuses = rowsOf(answerOf(answers, "status").table).map((row) => panelRow(row, requests));
  const hasAgents = options.fields.has("user_agent");
  const sites = referrers(answers, { top: options.top, requests, parts: totalOf(rows, "parts") });
  const visitorRows = rowsOf(answerOf(answers, "visitors").table);
  const visitors = visitorFigures(visitorRows, { top: options.top, requests, hasAgents });
  const ranking = (name: QueryName, id: Panel["id"], title: string, count?: number): readonly Panel[] => {
    const answer = answers.get(name);
    if (answer === undefined) return [];
    const found = rowsOf(answer.table).map((row) => panelRow(row, requests));
    // A format may define a field that this log never fills.
    if ((name === "virtualHosts" || name === "nodes") && found.every(({ label }) => label === null)) return [];
    return [{ id, title, kind: "ranking", rows: found, distinct: count ?? answer.groups }];
  };
  return {
    summary: {
      files: options.files,
      logBytes: table.counters.bytes,
      lines: table.counters.lines,
      unparsed: table.counters.unparsed,
      requests,
      timed: hours.reduce((sum, { hits }) => sum + hits, 0),
      statusClasses: classesOf(statuses),
      transferred: rows.reduce((sum, row) => sum + (row.integer("bytes") ?? 0n), 0n),
      hosts: isAnonymous ? distinct("allHosts", totalOf(rows, "with_host")) : hosts,
      urls: isAnonymous ? distinct("allUrls", totalOf(rows, "with_url")) : urls,
      firstTime: hours[0]?.firstTime ?? null,
      lastTime: hours.at(-1)?.lastTime ?? null,
      ...(options.timeZone === undefined ? {} : { timeZone: options.timeZone }),
      visitors: visitors.visitors,
      ...(hasAgents ? { bots: visitors.bots } : {}),
      areVisitorsEstimated: options.areVisitorsEstimated,
      ownSites: sites.own,
    },
    panels: [
      timelinePanel(hours, requests),
      statusPanel(statuses),
      ...ranking("urls", "urls", "Most requested URLs", urls),
      ...ranking("hosts", "hosts", "Busiest hosts", hosts),
      ...ranking("notFound", "not-found", "Not found (404)"),
      ...ranking("errors", "errors", "URLs with errors"),
      ...ranking("slowest", "slowest", "Slowest URLs"),
      ...visitors.panels,
      ...sites.panels,
      ...ranking("methods", "methods", "Methods"),
      ...ranking("nodes", "nodes", "Nodes"),
      ...ranking("virtualHosts", "virtual-hosts", "Virtual hosts"),
      hoursOfDayPanel(hours, requests),
    ],
  };
}

function classesOf(statuses: readonly PanelRow[]): Readonly<Record<string, number>> {
  const classes: Record<string, number> = {};
  for (const { label, hits } of statuses) {
    if (label === null) continue;
    const name = `${label.charAt(0)}xx`;
    classes[name] = (classes[name] ?? 0) + hits;
  }
  return classes;
}

function statusPanel(statuses: readonly PanelRow[]): Panel {
  const rows = statuses.map((row) => ({ ...row, note: statusName(row.label ?? "") }));
  return { id: "status", title: "Status codes", kind: "table", rows, distinct: rows.length };
}

/** A referrer of more than this fraction of the stylesheet and script requests is treated as the log's own site. */
const OWN_SHARE = 0.25;
/** Maximum length of a DNS name (RFC 1035). It bounds the queries that list the own sites. */
const LONGEST_HOST = 255;

function referrers(
  answers: Answers,
  { top, requests, parts }: { readonly top: number; readonly requests: number; readonly parts: number },
): { readonly own: readonly string[]; readonly panels: readonly Panel[] } {
  const answer = answers.get("referrers");
  if (answer === undefined) return { own: [], panels: [] };
  const sites = rowsOf(answer.table).filter((row) => row.text("label") !== null);
  const isOwn = (row: AnswerRow): boolean =>
    row.number("parts") > parts * OWN_SHARE && (row.text("label") ?? "").length <= LONGEST_HOST;
  const others = sites.filter((row) => !isOwn(row));
  const rows = others.slice(0, top).map((row) => panelRow(row, requests));
  const distinct = answer.groups - (answer.table.rows.length - others.length);
  const own = sites.filter(isOwn).flatMap((row) => row.text("label") ?? []);
  return { own, panels: [{ id: "referrers", title: "Referring sites", kind: "ranking", rows, distinct }] };
}

/** Optional result columns, mapped to their {@link PanelRow} fields. */
const MORE_FIGURES = {
  client_errors: "clientErrors",
  server_errors: "serverErrors",
  average: "averageSeconds",
  p95: "p95Seconds",
  longest: "longestSeconds",
} as const;

function panelRow(row: AnswerRow, requests: number): PanelRow {
  const hits = row.number("hits");
  const more = Object.entries(MORE_FIGURES).flatMap(([column, name]) =>
    row.has(column) ? [[name, row.number(column)] as const] : [],
  );
  return {
    label: row.text("label"),
    hits,
    share: requests === 0 ? 0 : hits / requests,
    bytes: row.integer("bytes") ?? 0n,
    ...Object.fromEntries(more),
  };
}

/** Returns undefined for the group of requests without a timestamp, which JSON logs can have. */
function hourOf(row: AnswerRow): HourOfTraffic | undefined {
  const start = row.time("hour");
  if (start === null) return undefined;
  return {
    startMs: Number(start / 1000n),
    hits: row.number("hits"),
    bytes: row.integer("bytes") ?? 0n,
    firstTime: row.integer("first_time") ?? start,
    lastTime: row.integer("last_time") ?? start,
  };
}
