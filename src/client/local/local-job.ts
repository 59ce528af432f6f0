/** Runs one scan of a local query as a job on a single-member cluster, with in-memory adapters and the production driver. */

import { definedOnly } from "../../base/defined-only.js";
import { nodeId } from "../../base/ids.js";
import { lazy } from "../../base/lazy.js";
import type { NodeDescription } from "../../cluster/member.js";
import { protocolWith } from "../../cluster/protocol.js";
import type { LocalPool, LocalRunResult } from "../../executor/local-pool.js";
import { SEMANTICS_VERSION } from "../../job/manifest.js";
import { DEFAULT_DEADLINE_MS, type JobRequest, jobIdOf } from "../../job/request.js";
import { boundsOf } from "../../job/time-bounds.js";
import { NO_PEERS } from "../../node/adapters/memory/exchange.js";
import { MemoryStore } from "../../node/adapters/memory/store.js";
import { NodeDriver } from "../../node/driver/node-driver.js";
import { TimeSummaries } from "../../node/driver/times/time-summaries.js";
import type { FinishedJob } from "../../node/node-service.js";
import { GIVEN_FILES } from "../../planner/local/given-files.js";
import type { LocalPlanner } from "../../planner/local/local-planner.js";
import { processClock, processRandom } from "../../runtime/clock.js";
import type { InputFile } from "../../sources/local/inputs.js";
import { ownPseudonymKey } from "../pseudonym-key.js";
import type { QueryResult } from "../query-client.js";
import type { LocalQueryOptions } from "./local-options.js";
import { LOCAL_SUMMARY_STORE } from "./local-summaries.js";

export const SELF: NodeDescription = {
  id: nodeId("embedded"),
  name: "embedded",
  incarnation: 1,
  listen: "",
  grpc: "embedded",
  http: "",
  threads: 1,
  zone: "",
  sources: [],
  protocolVersion: 1,
  semanticsVersion: SEMANTICS_VERSION,
};

/** Rows are streamed rather than stored, so the result needs no size limit. */
const PROTOCOL = protocolWith({ maxResultBytes: Number.MAX_SAFE_INTEGER });
/** The member runs only one job, so a constant key is enough. */
const CLIENT_KEY = "local";

/** The later queries of this thread share them, even if the cache is not writable. */
const localSummaries = lazy(() => new TimeSummaries(LOCAL_SUMMARY_STORE));

export interface LocalJobResult extends Pick<QueryResult, "table" | "also" | "status"> {
  readonly stats: Omit<LocalRunResult["stats"], "oldBytes"> & {
    readonly coverage: number;
    readonly skippedBytes: number;
  };
}

/** A valid query over readable input produced no result. */
class FailedJobError extends Error {
  override readonly name = "FailedJobError";
  readonly code = "job-failed";
}

/** The rows of the result are valid until `pool` is closed. */
export async function runLocalJob(
  options: LocalQueryOptions,
  inputs: readonly InputFile[],
  planner: LocalPlanner,
  pool: LocalPool,
): Promise<LocalJobResult> {
  let failure: Error | undefined;
  let result: LocalRunResult | undefined;
  const totalBytes = inputs.some((input) => input.size === undefined)
    ? undefined
    : inputs.reduce((sum, input, index) => sum + (planner.ruledOut.has(index) ? 0 : (input.size ?? 0)), 0);
  pool.observe({
    onProgress: (doneBytes) => options.onProgress?.(doneBytes, totalBytes),
    onFinished: (finished) => {
      result = finished;
    },
    onFailed: (error) => {
      failure = error;
    },
  });
  const pseudonymKey = ownPseudonymKey(options.format);
  const driver = new NodeDriver(
    {
      clock: processClock,
      random: processRandom,
      peerNetwork: null,
      exchange: NO_PEERS,
      store: new MemoryStore(),
      executor: pool,
      catalog: GIVEN_FILES,
      pseudonymKeyOf: () => pseudonymKey,
      planner,
      // Cached groups can grow only by whole ranges, whereas a scan that counts what it skips divides them.
      summaries: options.kept === undefined || options.seek?.sinceMs !== undefined ? localSummaries() : undefined,
    },
    { self: SELF, seeds: [], protocol: PROTOCOL, scanSlots: 1, isDurable: false },
  );
  const { signal } = options;
  signal?.throwIfAborted();
  const cancel = (): void => driver.cancel(jobIdOf(CLIENT_KEY), () => undefined);
  signal?.addEventListener("abort", cancel);
  driver.start();
  try {
    const { status, table } = await submitAndWait(driver, options);
    signal?.throwIfAborted();
    if (failure !== undefined) throw failure;
    if (table === undefined || result === undefined) {
      throw new FailedJobError(status.error ?? "the job ended without a result");
    }
    const { coverage, bytesSkipped = 0 } = status;
    const { oldBytes, ...stats } = result.stats;
    return { table, also: result.also, status, stats: { ...stats, coverage, skippedBytes: bytesSkipped + oldBytes } };
  } finally {
    signal?.removeEventListener("abort", cancel);
    driver.stop(() => undefined);
  }
}

function submitAndWait(driver: NodeDriver, options: LocalQueryOptions): Promise<FinishedJob> {
  const { sql, format, timeZone, seek, allowIncomplete = false } = options;
  const limits = { deadlineMs: DEFAULT_DEADLINE_MS, maxResultBytes: PROTOCOL.maxResultBytes };
  const request: JobRequest = {
    sql,
    allowIncomplete,
    ...limits,
    ...definedOnly({ format, timeZone, seek }),
    ...(options.returnsUtc === true && { returnsUtc: true }),
    ...(options.rangeLacksZone === true && { rangeLacksZone: true }),
    ...boundsOf(options),
  };
  return new Promise((resolve, reject) => {
    driver.submit(CLIENT_KEY, request, (outcome) => {
      if ("code" in outcome) {
        reject(new Error(outcome.message));
        return;
      }
      driver.result(outcome.jobId, (job) => {
        if (job === undefined) reject(new Error("the local job disappeared"));
        else resolve(job);
      });
    });
  });
}
