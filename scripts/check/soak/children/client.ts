/** The process that sends searches and takes their times. It keeps no state, so the load generator's ledgers cannot slow it down. */

import type { TimeRange } from "../../../../src/client/query-client.js";
import { type SearchSummary, searchLogs } from "../../../../src/client/search/search-logs.js";
import { type LogRecord, parseSearch } from "../../../../src/engine/front/search.js";
import { searchConsole } from "../console-search.js";
import { watchEventLoop } from "../event-loop.js";
import { MAX_REQUEST_MS } from "../ledger.js";
import { type Child, serve } from "./calls.js";

interface SearchOrder extends Pick<TimeRange, "sinceMs" | "untilMs"> {
  readonly input: string;
  /** The value of `--node`. */
  readonly node: string;
  readonly text: string;
  readonly limit: number | undefined;
}

interface TimedSearch extends Pick<SearchSummary, "status" | "notes"> {
  readonly records: readonly Pick<LogRecord, "node" | "file" | "time" | "raw">[];
  readonly elapsedMs: number;
}

async function search({ input, node, text, ...request }: SearchOrder): Promise<TimedSearch> {
  const records: TimedSearch["records"][number][] = [];
  const onRecords = (batch: readonly LogRecord[]): void => {
    for (const record of batch)
      records.push({ node: record.node, file: record.file, time: record.time, raw: record.raw });
  };
  const startMs = performance.now();
  // The generator gives up after this time. A user would then press Ctrl-C, which ends the search on all nodes.
  const caller = { isAdmitted: false, signal: AbortSignal.timeout(MAX_REQUEST_MS) };
  // An observer of jobs would force a job for each query, which `logmr search` does not.
  const { status, notes } = await searchLogs(
    { inputs: [input], node, caller },
    { search: parseSearch(text), ...request },
    { onRecords },
  );
  return { records, status, notes, elapsedMs: Math.round(performance.now() - startMs) };
}

const operations = { search, searchConsole, eventLoop: watchEventLoop() };
export type Client = Child<typeof operations>;

serve(operations);
