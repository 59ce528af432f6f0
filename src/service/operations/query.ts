/** The routes that run SQL. */

import { sourceOfPanelSql, usesTimeBucket, withTimeBucket } from "../../analysis/dashboards/panel-sql.js";
import { sqlString } from "../../base/sql-text.js";
import { msOf } from "../../base/time-units.js";
import { exactIsoOf } from "../../base/unix-time.js";
import { chartInput } from "../../charts/chart-input.js";
import type { ChartInput } from "../../charts/chart-model.js";
import { bucketMsOf } from "../../charts/time-step.js";
import { explainedQuery } from "../../client/explain-result.js";
import { openClient } from "../../client/open-client.js";
import type { ClientOptions, QueryObserver, QueryResult } from "../../client/query-client.js";
import { timesOf } from "../../client/time-range.js";
import { AGGREGATE_NAMES, SCALAR_NAMES, sourcesOfQuery } from "../../engine/front/sql.js";
import { type BodyOf, flag, required, SELECTION, text } from "../parameters.js";
import { type Emit, eventRoute, LIGHT_PAGE, route } from "../route.js";
import { optionsOf } from "../scope.js";
import type { Caveats } from "./tables.js";
import { caveatsOfResult, OUTPUT, OUTPUTS, type ShownTable, sendTable, shownTable } from "./tables.js";

const QUERY = {
  sql: required(text("A SELECT statement. Without FROM, it reads the inputs. $time is a bucket that fits the range.")),
  ...SELECTION,
  allowIncomplete: flag("Return a partial result if some input is unavailable."),
  accessLogs: flag("Read only the access logs among the inputs, as a report does."),
};

const PROGRESS_INTERVAL_MS = 200;

export async function runQuery<Output>(
  body: Omit<BodyOf<typeof QUERY>, "accessLogs"> & { readonly accessLogs?: boolean | undefined },
  options: ClientOptions,
  consume: (result: QueryResult) => Promise<Output>,
): Promise<Output> {
  const { sql, allowIncomplete, accessLogs } = body;
  const hasFrom = sourcesOfQuery(sql).some((from) => from !== null);
  const own = {
    ...options,
    allowIncomplete,
    ...(accessLogs && { accessLogsOnly: true }),
    ...(hasFrom && { inputs: body.inputs ?? [] }),
  };
  return await explainedQuery(await openClient(own), own, { sql, ...timesOf(body, undefined, "") }, consume);
}

/** Replaces `$time`. A range without a start takes another scan, which finds the span of the logs. */
async function expandedSql(body: BodyOf<typeof QUERY>, options: ClientOptions): Promise<string> {
  if (!usesTimeBucket(body.sql)) return body.sql;
  const { sinceMs, untilMs = Date.now() } = timesOf(body, undefined, "");
  if (sinceMs !== undefined) return withTimeBucket(body.sql, bucketMsOf(untilMs - sinceMs));
  const source = sourceOfPanelSql(body.sql);
  const sql = `SELECT min(_time), max(_time) FROM ${source === undefined ? "logs" : sqlString(source)}`;
  const [[first, last] = []] = await runQuery({ ...body, sql }, options, async ({ table }) => [...table.rows]);
  const spanMs = typeof first === "bigint" && typeof last === "bigint" ? msOf(last - first) : 0;
  return withTimeBucket(body.sql, bucketMsOf(spanMs));
}

export const queryRoute = route({
  name: "query",
  summary: "Run SQL and stream the rows. The headers Logmr-Missing, Logmr-Unparsed and Logmr-Notes hold any caveats.",
  body: { ...QUERY, output: OUTPUT },
  outputs: OUTPUTS,
  async run(body, scope, reply) {
    // A program cannot choose to go on without a restarting node, as a person at a page can, so it waits like a command.
    const options = { ...(await optionsOf(scope, body.inputs)), ...(!body.allowIncomplete && { waitMs: undefined }) };
    const sql = await expandedSql(body, options);
    await runQuery({ ...body, sql }, options, (result) => sendTable(reply, body.output ?? "json", result));
  },
});

export interface QueryProgress {
  readonly type: "progress";
  readonly doneBytes: number;
  readonly totalBytes: number;
}

export interface QueryOutcome extends ShownTable, Caveats {
  readonly type: "result";
  /** The query that ran, if the request has `$time`. */
  readonly sql?: string;
  readonly bytes: number;
  readonly unparsed: number;
  /** Whether some values did not fit their column's type, and became NULL. */
  readonly dropsValues: boolean;
  /** The inputs to name in a command. Empty if the SQL names them. */
  readonly inputs: readonly string[];
  /** The time range that was read, in ISO 8601. */
  readonly since: string | undefined;
  readonly until: string | undefined;
  /** Present if the request sets `chart`. */
  readonly chart?: ChartInput | { readonly problem: string };
}

export type QueryEvent = QueryProgress | QueryOutcome | { readonly type: "job"; readonly id: string };

/** Emits the progress a few times per second. */
export function progressObserver(emit: Emit<QueryProgress>, intervalMs = PROGRESS_INTERVAL_MS): QueryObserver {
  let lastMs = performance.now();
  return {
    onProgress(doneBytes, totalBytes = 0) {
      if (performance.now() - lastMs < intervalMs) return;
      lastMs = performance.now();
      void emit({ type: "progress", doneBytes, totalBytes });
    },
  };
}

export const queryEventsRoute = eventRoute({
  name: "query/events",
  summary: "Run SQL and stream the events job and progress, then a result with the first 1,000 rows as text.",
  body: { ...QUERY, chart: flag("Add all rows to the result, up to 50,000, with the role of each column in a chart.") },
  async run(body, { options }, emit: Emit<QueryEvent>) {
    const observer = { ...progressObserver(emit), onJob: (id: string) => void emit({ type: "job", id }) };
    const nowMs = Date.now();
    const times = timesOf({ ...body, nowMs }, undefined, "");
    const { sinceMs, untilMs } = times;
    const [since, until] = [sinceMs, untilMs].map((ms) => (ms === undefined ? undefined : exactIsoOf(ms)));
    const sql = await expandedSql(body, options);
    const inputs = sourcesOfQuery(sql).includes(null) ? options.inputs : [];
    await runQuery({ ...body, sql, since, until }, { ...options, observer }, ({ table, status, notes, leftOut }) => {
      return emit({
        type: "result",
        ...(sql !== body.sql && { sql }),
        ...shownTable(table),
        bytes: table.counters.bytes,
        dropsValues: table.counters.malformedFields > 0,
        unparsed: leftOut?.unparsed ?? 0,
        ...caveatsOfResult({ status, notes }),
        inputs,
        since,
        until,
        ...(body.chart === true && { chart: chartInput(sql, table, times, nowMs) }),
      });
    });
  },
});

export interface FieldsEvent {
  readonly type: "fields";
  readonly fields: readonly string[];
  /** The first row of the logs, which has the types and examples of most fields. */
  readonly sample: ShownTable;
  readonly functions: readonly string[];
}

export const fieldsRoute = eventRoute({
  name: "fields",
  isLight: LIGHT_PAGE.isLight,
  summary: "List the fields of the logs and the SQL functions, as one fields event.",
  body: { inputs: SELECTION.inputs },
  async run(_body, { options }, emit: Emit<FieldsEvent>) {
    const client = await openClient({ ...options, allowIncomplete: true });
    await client.snapshot("fields", async ({ fields, query }) => {
      const sample = shownTable((await query({ sql: "SELECT * FROM logs LIMIT 1" })).table);
      await emit({ type: "fields", fields: [...fields], sample, functions: [...AGGREGATE_NAMES, ...SCALAR_NAMES] });
    });
  },
});
