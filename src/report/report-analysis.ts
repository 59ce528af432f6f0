/** The additional scans with which a report finds its incidents and their causes. */

import type { RunQuery } from "../analysis/run-query.js";
import type { WhyRequest, WhyResult } from "../analysis/series/why-model.js";
import { explainWhy, listIncidents, within } from "../analysis/why/explain-why.js";
import { analyzeLogs, analyzeSnapshot } from "../client/analyze-logs.js";
import type { ClientOptions, QueryResult, Snapshot, TimeRange } from "../client/query-client.js";
import { extentOf } from "../job/extent.js";

export interface ReportAnalysis {
  /** Reads the report's logs. Unlike its other queries, these can seek to a time. */
  readonly run: RunQuery;
  /** Undefined if the report has only access logs to examine, whose counts its own scan can supply. */
  readonly incidents:
    | ((optionsOf: Parameters<typeof listIncidents>[2]) => ReturnType<typeof listIncidents>)
    | undefined;
  explain(request: WhyRequest): Promise<WhyResult>;
}

interface AnalyzedLogs {
  readonly isAccess: boolean;
  /** The user's condition. */
  readonly where: string | undefined;
  /** The same inputs with the logs that an access report skips. */
  readonly allLogs: ClientOptions | undefined;
}

export function reportAnalysis(
  snapshot: Snapshot,
  range: TimeRange,
  { isAccess, where, allLogs }: AnalyzedLogs,
  onStatus: (status: QueryResult["status"]) => void,
): ReportAnalysis {
  const analyze = async <Value>(
    logs: ClientOptions | undefined,
    analysis: (run: RunQuery) => Promise<Value>,
  ): Promise<Value> => {
    const running = logs ? analyzeLogs(logs, { title: "report" }, analysis) : analyzeSnapshot(snapshot, {}, analysis);
    const { value, status } = await running;
    onStatus(status);
    return value;
  };
  return {
    run: (request) => analyze(undefined, (run) => within(run, range)(request)),
    incidents:
      isAccess && (allLogs === undefined || where !== undefined)
        ? undefined
        : (optionsOf) => analyze(allLogs, (run) => listIncidents(run, { ...range, where }, optionsOf)),
    explain: (request) =>
      analyze(allLogs && { ...allLogs, extent: extentOf(request) }, (run) => explainWhy(within(run, range), request)),
  };
}
