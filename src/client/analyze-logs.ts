/** Runs an analysis of `src/analysis` over local files or a cluster's sources, and keeps track of what it could not read. */

import type { RunQuery } from "../analysis/run-query.js";
import { type Search, searchPredicate } from "../engine/front/search.js";
import type { ClientOptions, QueryResult, Snapshot } from "./query-client.js";
import { withPredicate } from "./search/resolve-fields.js";
import { withSearchSnapshot } from "./search/search-logs.js";

export interface AnalysisSettings {
  /** Selects the records that the analysis is about. */
  readonly search?: Search | undefined;
  /** Whether a query with a start time may skip the older parts of the files. The default is true. */
  readonly seeks?: boolean | undefined;
}

export interface AnalysisContext {
  /** The search as a SQL condition, if there is one. */
  readonly condition: string | undefined;
  readonly snapshot: Snapshot;
}

export type Analysis<Value> = (run: RunQuery, context: AnalysisContext) => Promise<Value>;

/** `status` is that of the least complete query. The other statistics are those of the query that read the most. */
export interface Analyzed<Value> extends Pick<QueryResult, "status" | "notes" | "leftOut" | "patterns"> {
  readonly value: Value;
  readonly bytes: number;
  readonly skippedBytes: number;
}

/** Without inputs, reads all sources. Unavailable nodes do not fail the analysis: `status` names them. */
export async function analyzeLogs<Value>(
  options: ClientOptions,
  settings: AnalysisSettings & { readonly title: string },
  analysis: Analysis<Value>,
): Promise<Analyzed<Value>> {
  // Mistakes in the search are reported before any input is opened.
  if (settings.search !== undefined) searchPredicate(settings.search);
  return await withSearchSnapshot(options, settings.title, (snapshot) => analyzeSnapshot(snapshot, settings, analysis));
}

/** `analysis` starts again if a name in the search turns out not to be a field. */
export async function analyzeSnapshot<Value>(
  snapshot: Snapshot,
  { search, seeks = true }: AnalysisSettings,
  analysis: Analysis<Value>,
): Promise<Analyzed<Value>> {
  const notes = new Set<string>();
  let status: QueryResult["status"] = { state: "COMPLETED", coverage: 1, missing: [] };
  let largest: Pick<Analyzed<Value>, "leftOut" | "bytes" | "skippedBytes"> = {
    leftOut: undefined,
    bytes: 0,
    skippedBytes: 0,
  };
  const run: RunQuery = async (request) => {
    const { sinceMs } = request;
    const result = await snapshot.query({ ...request, ...(seeks && sinceMs !== undefined && { seek: { sinceMs } }) });
    const { bytes } = result.table.counters;
    // A query for the columns alone has only a note about how they were sampled.
    if (!request.sql.endsWith("LIMIT 0")) for (const note of result.notes) notes.add(note);
    if (result.status.state === "INCOMPLETE" && result.status.coverage <= status.coverage) status = result.status;
    if (bytes > largest.bytes) largest = { leftOut: result.leftOut, bytes, skippedBytes: result.stats.skippedBytes };
    return result;
  };
  const analyze = (condition?: string): Promise<Value> => analysis(run, { condition, snapshot });
  const value = await (search === undefined
    ? analyze()
    : withPredicate(search, snapshot, analyze, (note) => notes.add(note)));
  return { value, status, notes: [...notes], patterns: snapshot.names, ...largest };
}
