/** Runs an analysis on local files or a cluster's sources, and collects what its queries report about the input. */

import { withoutLostColumns } from "../analysis/lost-columns.js";
import type { RunQuery } from "../analysis/run-query.js";
import { withPredicate } from "../analysis/search/with-predicate.js";
import { definedOnly } from "../base/defined-only.js";
import { checkSearch, type Search } from "../engine/front/search.js";
import { distinctNotes } from "../job/note.js";
import { seekTo } from "../job/request.js";
import { COMPLETE, combinedStatus } from "./combined-status.js";
import type { ClientOptions, QueryResult, Snapshot, TimeRange } from "./query-client.js";
import { withReachableLogs } from "./search/search-logs.js";
import { rangeZoneNotes } from "./search/time-zone-notes.js";

export interface AnalysisOptions extends TimeRange {
  readonly search?: Search | undefined;
  /** See {@link seekTo}. */
  readonly seeks?: boolean | undefined;
}

/** `condition` is the SQL of the search. The analysis starts again if a name in the search turns out not to be a field. */
type Analyze<Value> = (
  run: RunQuery,
  context: { readonly condition: string | undefined; readonly snapshot: Snapshot },
) => Promise<Value>;

/** `status` names what any query lacked, and the byte counts are those of the query that read the most. */
export interface Analyzed<Value> extends Pick<QueryResult, "status" | "notes" | "leftOut" | "patterns"> {
  readonly value: Value;
  readonly bytes: number;
  readonly skippedBytes: number;
}

/** Unavailable nodes and unreadable files do not fail the analysis: `status` names them. Throws what a query throws. */
export function analyzeLogs<Value>(
  options: ClientOptions,
  { title, ...analysis }: AnalysisOptions & { readonly title: string },
  analyze: Analyze<Value>,
): Promise<Analyzed<Value>> {
  // Mistakes in the search are reported before any input is opened.
  if (analysis.search !== undefined) checkSearch(analysis.search);
  const extent = analysis.seeks === false ? undefined : options.extent;
  return withReachableLogs({ ...options, extent }, title, (snapshot) => analyzeSnapshot(snapshot, analysis, analyze));
}

/** @public Like {@link analyzeLogs}, for inputs that are already open. */
export async function analyzeSnapshot<Value>(
  snapshot: Snapshot,
  { search, seeks, ...range }: AnalysisOptions,
  analyze: Analyze<Value>,
): Promise<Analyzed<Value>> {
  const notes = [...(await rangeZoneNotes(snapshot, range))];
  let status = COMPLETE;
  let read: Omit<Analyzed<Value>, "value" | "status" | "notes"> = {
    leftOut: undefined,
    patterns: [],
    bytes: 0,
    skippedBytes: 0,
  };
  const absences = new Set<string>();
  const { query } = snapshot;
  const paths = new Set(snapshot.paths);
  const run: RunQuery = async ({ newestBytes, selectedFiles, needsNoRows, ...request }) => {
    const selected = needsNoRows === true ? new Set<string>() : selectedFiles;
    // The value of `_file` is not always the path, for example for an object.
    const readFiles =
      paths.size > 0 && selected && [...selected].every((file) => paths.has(file)) ? selected : undefined;
    // The notes of a part of the logs would be repeated, with other figures.
    if (newestBytes !== undefined) return await query({ ...request, seek: { newestBytes } });
    const result = await query({
      ...request,
      ...definedOnly({ seek: seekTo(request.sinceMs, seeks), readFiles }),
    });
    const { leftOut, patterns, table, stats } = result;
    notes.push(...result.notes);
    absences.add(JSON.stringify([...new Set(result.status.absentHolders)].sort()));
    if (result.status.state !== "COMPLETED") status = combinedStatus(status, result.status);
    const { bytes } = table.counters;
    if (bytes > read.bytes || read.bytes === 0) read = { leftOut, patterns, bytes, skippedBytes: stats.skippedBytes };
    return result;
  };
  const analyzeWith = async (condition?: string): Promise<Value> => {
    const attempt = (): Promise<Value> => withoutLostColumns(run, (own) => analyze(own, { condition, snapshot }));
    const first = await attempt();
    // Counts from before and after a node failed are not comparable. All later queries lack that node.
    return absences.size > 1 ? await attempt() : first;
  };
  const value = await (search === undefined
    ? analyzeWith()
    : withPredicate(search, snapshot, analyzeWith, (note) => notes.push(note)));
  return { value, status, notes: distinctNotes(notes), ...read };
}
