/**
 * Adds the notes to a user's query that explain why its result may not be what it seems. The command, the library, the console and
 * MCP all run SQL through {@link explainedQuery}. A search has the same notes; see search/search-logs.ts.
 */

import { statSync } from "node:fs";
import { formatByteSize } from "../base/byte-size.js";
import { orElse } from "../base/or-else.js";
import { extentOf } from "../job/extent.js";
import { type Note, noteOf } from "../job/note.js";
import type { LazyResultTable } from "../job/result.js";
import { EXIT, exitCodeOf } from "./exit-codes.js";
import { openClient } from "./open-client.js";
import {
  type ClientOptions,
  MAX_REREAD_BYTES,
  type QueryClient,
  type QueryRequest,
  type QueryResult,
  type Snapshot,
  type TimeRange,
} from "./query-client.js";

/** Like `client.query`. `options` are those with which the client was opened. See `SearchRequest` for `explainsRange`. */
export async function explainedQuery<Output>(
  client: QueryClient,
  options: ClientOptions,
  { explainsRange = true, ...request }: QueryRequest & { readonly explainsRange?: boolean },
  consume: (result: QueryResult) => Promise<Output>,
): Promise<Output> {
  // A key must identify the same job as it does for `logmr submit`, and for a client of any release.
  const countsNearMisses = options.clientKey === undefined;
  return await client.query({ ...request, countsNearMisses }, async (result) => {
    const isEmpty = !result.isWritten && looksEmpty(result.table);
    const notes = [
      ...result.notes,
      ...(request.seek?.bisects === true ? seekNotes(result.stats.skippedBytes) : []),
      ...(await networkNotes(request.sql)),
      ...(isEmpty ? await conditionNotes(request.sql, result) : []),
      ...(isEmpty && explainsRange ? await rangeNotes({ ...options, node: client.node }, request, result) : []),
    ];
    return await consume({ ...result, notes });
  });
}

/** Whether a result has no rows, or one row of zeros and NULLs. */
function looksEmpty({ rows }: LazyResultTable): boolean {
  if (rows.length > 1) return false;
  const [first = []] = rows;
  return first.every((value) => value === null || value === 0n);
}

/** Says what `--seek` skipped, because a log that is out of order may have records there. */
export function seekNotes(skippedBytes: number): readonly Note[] {
  const text = `skipped ${formatByteSize(skippedBytes)}, assuming that the logs are in time order; omit --seek for an exact answer`;
  return skippedBytes > 0 ? [noteOf("seek-skipped", text)] : [];
}

/** Points out conditions that compare an address range as text. */
export async function networkNotes(sql: string): Promise<readonly Note[]> {
  // Most queries have no address, and need not load the parser.
  if (!/'\d+\.\d+\.\d+\.|:[\da-f]*\/\d/i.test(sql)) return [];
  const { hintsOnNetworks } = await import("../engine/front/sql.js");
  return hintsOnNetworks(sql).map((hint) => noteOf("suspect-condition", hint));
}

/** Points out conditions that may be mistakes, unless the scan has found the values that were meant. */
async function conditionNotes(sql: string, { notes }: QueryResult): Promise<readonly Note[]> {
  if (notes.some(({ code }) => code === "other-case")) return [];
  const { hintsOnConditions } = await import("../engine/front/sql.js");
  return hintsOnConditions(sql).map((hint) => noteOf("suspect-condition", `nothing found: ${hint}`));
}

/** Whether a path can be read again cheaply. That excludes objects, pipes and the members of archives. */
export const isPlainFile = (path: string): boolean => orElse(() => statSync(path).isFile(), false);

async function rangeNotes(
  options: ClientOptions,
  request: QueryRequest,
  { paths, status, table }: QueryResult,
): Promise<readonly Note[]> {
  const { sql, sinceMs = Number.NEGATIVE_INFINITY, untilMs = Number.POSITIVE_INFINITY } = request;
  const hasRange = (request.sinceMs ?? request.untilMs) !== undefined && sinceMs < untilMs;
  if (!hasRange || status.state !== "COMPLETED") return [];
  if (table.counters.bytes > MAX_REREAD_BYTES && !paths.every(isPlainFile)) return [];
  const { sourcesOfQuery } = await import("../engine/front/sql.js");
  const inputs = [...new Set(sourcesOfQuery(sql).flatMap((from) => from ?? options.inputs))];
  const { bytes } = table.counters;
  const isCheap = (snapshot: Snapshot): boolean => bytes <= MAX_REREAD_BYTES || bytes <= 2 * snapshot.bytes;
  return await rangeNotesOf({ ...options, inputs, extent: extentOf(request) }, request, isCheap);
}

/** Opens the inputs again, and returns a note if `range` has none of their records. */
export async function rangeNotesOf(
  options: ClientOptions,
  range: TimeRange,
  isCheap: (snapshot: Snapshot) => boolean = () => true,
): Promise<readonly Note[]> {
  const { emptyRangeNotes } = await import("./search/empty-range.js");
  try {
    const client = await openClient({ ...options, clientKey: undefined, observer: undefined });
    return await client.snapshot("time range", async (snapshot) =>
      isCheap(snapshot) ? await emptyRangeNotes(snapshot, range) : [],
    );
  } catch (error) {
    // The result is complete, even if a file has since been rotated or a node has stopped.
    if (exitCodeOf(error) === EXIT.internal) throw error;
    return [];
  }
}
