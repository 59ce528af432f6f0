/** Converts what a node reports about a job to the result that a local query has too. */

import type { ResultTable } from "../../job/result.js";
import type { JobStatus } from "../../job/status.js";
import type { QueryResult, UnparsedLines } from "../query-client.js";
import type { ResultOfJob } from "./node-client.js";

export async function queryResultOf(
  { table, status }: ResultOfJob,
  inputs: readonly string[] = [],
): Promise<QueryResult<ResultTable>> {
  return {
    ...(await warningsOf(status, table.counters)),
    ...(inputs.length === 0 ? {} : { patterns: inputs }),
    table,
    also: (table.also ?? []).map((other) => ({ table: other, groups: other.groups ?? 0 })),
    status,
    stats: {
      threads: 0,
      groups: table.groups ?? table.rows.length,
      spilledBytes: 0,
      skippedBytes: status.bytesSkipped ?? 0,
      ...(status.bytesRuledOut !== undefined && { ruledOutBytes: status.bytesRuledOut }),
    },
    paths: [],
    isWritten: false,
  };
}

export async function warningsOf(
  status: JobStatus,
  { lines, unparsed }: Omit<UnparsedLines, "first"> = status,
): Promise<Pick<QueryResult, "notes" | "leftOut" | "patterns">> {
  const notes = status.typedNotes;
  if (unparsed === 0) return { notes, leftOut: undefined, patterns: [] };
  // Most jobs have no unparsed lines, so the parser is loaded only here.
  const { readsUnparsed: isOfUnparsed, sourcesOfQuery } = await import("../../engine/front/sql.js");
  const leftOut = { unparsed, ...(lines === undefined ? {} : { lines }), first: undefined };
  const patterns = sourcesOfQuery(status.sql).flatMap((from) => from ?? status.sources.map((name) => `${name}:`));
  return { notes, leftOut: isOfUnparsed(status.sql) ? undefined : leftOut, patterns };
}
