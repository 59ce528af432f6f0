/** Submits queries as jobs, waits for their results and cancels them. */

import { randomUUID } from "node:crypto";
import { setTimeout } from "node:timers/promises";
import { definedOnly } from "../../base/defined-only.js";
import type { AbsentMember } from "../../job/absent-member.js";
import { onlyMasks } from "../../job/masks.js";
import { DEFAULT_DEADLINE_MS, DEFAULT_MAX_RESULT_BYTES, type JobRequest, jobIdOf } from "../../job/request.js";
import type { ResultTable } from "../../job/result.js";
import { isTerminal } from "../../job/status.js";
import { boundsOf } from "../../job/time-bounds.js";
import { checkSources, confinedInput, confinement } from "../../sources/model/confinement.js";
import { signalOf } from "../caller.js";
import { CommandError, EXIT, usageError } from "../exit-codes.js";
import type { ClientOptions, QueryObserver, QueryRequest } from "../query-client.js";
import { bindInputs, confinedQueries } from "./bind-inputs.js";
import { clusterFormat } from "./cluster-format.js";
import { lookupsOf } from "./joined-files.js";
import { NodeClientError, type ResultEvents, type ResultOfJob, type SubmittedJob } from "./node-client.js";
import { watchForBlock, watchPreviews } from "./poll-job.js";
import type { RoamingClient } from "./roaming-client.js";

export type JobQuery = QueryRequest & Pick<JobRequest, "title" | "continues" | "series">;

const SUBMIT_RETRIES = 3;
const CHANGED_INPUT_RETRIES = 2;
const LOST_JOB_RETRIES = 3;
const RETRY_AFTER_MS = 500;
/** An error reason from proto/logmr/v1/jobs.proto. */
const TOO_FEW_COPIES = "TOO_FEW_COPIES";
/** The exit code that a shell reports after Ctrl-C. */
const EXIT_AFTER_INTERRUPT = 130;

export async function jobRequestOf(
  client: RoamingClient,
  options: ClientOptions,
  query: JobQuery,
): Promise<JobRequest> {
  const { durability, expectHolders, priority, extent } = options;
  const { title, continues, series, timeZone } = query;
  const [sql = "", ...also] = await confinedQueries([query.sql, ...(query.also ?? [])]);
  const inputs = options.inputs.map(confinedInput);
  const bound = await bindInputs(sql, inputs);
  const format = await clusterFormat(options.format);
  if (confinement() !== undefined) {
    const { sourcesOfQuery, tablesOfQuery } = await import("../../engine/front/sql.js");
    const joined = tablesOfQuery(bound.sql).filter((from) => from.includes(":"));
    checkSources(
      [bound.sql, ...also]
        .flatMap(sourcesOfQuery)
        .flatMap((from) => from ?? inputs)
        .concat(joined),
    );
  }
  // A job can scan a joined source itself, unless it has several queries, or several inputs for FROM logs.
  const readTable = also.length > 0 || "inputs" in bound ? tableReader(client, options) : undefined;
  // A computed field may need the country database.
  const queries =
    format !== undefined && /country/i.test(format)
      ? (await import("../../planner/columns/computed-fields.js")).queriesOf({ sql: bound.sql, also, format })
      : [bound.sql, ...also];
  return {
    ...bound,
    ...definedOnly({ format, durability, expectHolders, priority, title, continues, series, timeZone }),
    ...boundsOf(query),
    ...(extent && { extent }),
    ...(query.code && { code: query.code }),
    ...(query.seek && { seek: query.seek }),
    ...(query.countsNearMisses === true ? { countsNearMisses: true } : {}),
    ...(also.length === 0 ? {} : { also }),
    ...(options.usesIndexes === false ? { ignoresIndexes: true } : {}),
    ...(options.dropsHolders === true ? { dropsHolders: true } : {}),
    ...(options.repeats === true ? { repeats: true } : {}),
    ...(query.returnsUtc === true ? { returnsUtc: true } : {}),
    ...(query.rangeLacksZone === true ? { rangeLacksZone: true } : {}),
    ...(options.accessLogsOnly === true ? { accessLogsOnly: true } : {}),
    ...(await lookupsOf(queries, readTable)),
    allowIncomplete: options.allowIncomplete ?? false,
    deadlineMs: options.deadlineMs ?? DEFAULT_DEADLINE_MS,
    maxResultBytes: options.maxResultBytes ?? DEFAULT_MAX_RESULT_BYTES,
  };
}

const tableReader =
  (client: RoamingClient, { waitMs, format, caller }: ClientOptions) =>
  async (sql: string): Promise<ResultTable> =>
    (await runJob(client, { inputs: [], caller, ...definedOnly({ waitMs, format: onlyMasks(format) }) }, { sql }))
      .table;

/**
 * Submits a job. If a busy disk delays the acknowledgment, the job is submitted again with the same key, which adds the
 * missing replicas. A request with an explicit durability is not retried.
 */
export async function submitJob(
  client: RoamingClient,
  request: JobRequest,
  { clientKey = randomUUID(), waitMs, observer }: Pick<ClientOptions, "clientKey" | "waitMs" | "observer">,
): Promise<SubmittedJob> {
  const onWaiting = (members: readonly AbsentMember[]): void => observer?.onWaiting?.(members);
  for (let retries = 0; ; retries += 1) {
    try {
      return await client.submit(clientKey, request, { ...definedOnly({ waitMs }), onWaiting });
    } catch (error) {
      if (!(error instanceof NodeClientError) || error.code !== "unavailable") throw error;
      if (request.durability !== undefined && error.reason === TOO_FEW_COPIES) {
        // The job keeps running. The user needs its key, which may be a generated one, to submit it again.
        throw new CommandError(EXIT.failed, `${error.message}: --id ${clientKey}`, error);
      }
      if (request.durability !== undefined || retries === SUBMIT_RETRIES) throw error;
    } finally {
      observer?.onIdle?.();
    }
    await setTimeout(RETRY_AFTER_MS);
  }
}

export async function awaitResult(
  client: RoamingClient,
  jobId: string,
  observer?: QueryObserver,
  { onPreview, ...events }: ResultEvents & Pick<JobQuery, "onPreview"> = {},
): Promise<ResultOfJob> {
  const stopPreviews = onPreview && watchPreviews(client, jobId, onPreview);
  const onProgress = observer?.onProgress;
  observer?.onJob?.(jobId);
  const stopWatching = observer?.onBlocked && watchForBlock(client, jobId, observer.onBlocked);
  try {
    if (onProgress !== undefined) {
      const watching = client.watch(jobId, (status) => {
        if (!isTerminal(status.state)) onProgress(status.bytesDone, status.bytesTotal, status);
      });
      // A failure to report progress must not fail the query.
      await watching.catch(() => undefined);
    }
    return await client.result(jobId, false, events);
  } finally {
    stopWatching?.();
    stopPreviews?.();
    observer?.onIdle?.();
  }
}

/**
 * Submits a job and waits for its result. If a file changes or disappears, as the log of a deleted pod does, the query starts
 * over as a new job, unless it is tied to a key or to the files of an earlier job. A job of a series also starts over if it was lost
 * with its node.
 */
export async function runJob(client: RoamingClient, options: ClientOptions, query: JobQuery): Promise<ResultOfJob> {
  return await runRequest(client, options, query, await jobRequestOf(client, options, query));
}

/** Like {@link runJob}. `firstKey` is the key of the small query that the job continues, so that it keeps its ID. */
export async function runRequest(
  client: RoamingClient,
  options: ClientOptions,
  query: JobQuery,
  request: JobRequest,
  firstKey?: string,
): Promise<ResultOfJob> {
  const maxRetries = options.clientKey === undefined && query.continues === undefined ? CHANGED_INPUT_RETRIES : 0;
  for (let retries = 0; ; retries += 1) {
    try {
      return await runOnce(client, options, query, request, retries === 0 ? firstKey : undefined);
    } catch (error) {
      if (query.series !== undefined && isLost(error) && retries < LOST_JOB_RETRIES) continue;
      const hasFailed = error instanceof NodeClientError && error.reason === "NO_RESULT";
      if (!hasFailed || error.causeCode !== "INPUT_CHANGED" || retries >= maxRetries) throw error;
    }
  }
}

const isLost = (error: unknown): boolean =>
  error instanceof NodeClientError && (error.reason === "JOB_UNKNOWN" || error.reason === "JOB_UNANSWERED");

let pendingCancellations = 0;

/** A process can run several jobs at once, so it exits only when all of them are canceled. */
function exitAfter(cancellation: Promise<void>): void {
  pendingCancellations += 1;
  void cancellation.finally(() => {
    pendingCancellations -= 1;
    if (pendingCancellations === 0) process.exit(EXIT_AFTER_INTERRUPT);
  });
}

/** A job with a key from the user is never canceled: others may be waiting for it. */
async function runOnce(
  client: RoamingClient,
  options: ClientOptions,
  query: JobQuery,
  request: JobRequest,
  privateKey: string = randomUUID(),
): Promise<ResultOfJob> {
  const signal = signalOf(options.caller, query.signal);
  signal?.throwIfAborted();
  const isPrivate = options.clientKey === undefined;
  const { clientKey = privateKey } = options;
  const submission = submitJob(client, request, { ...options, clientKey });
  const cancel = async (): Promise<void> => (isPrivate ? withdraw(client, submission, jobIdOf(clientKey)) : undefined);
  // The listener runs once, so a second Ctrl-C ends the process immediately.
  const onInterrupt = (): void => exitAfter(cancel());
  if (isPrivate && options.cancelsOnInterrupt === true) process.once("SIGINT", onInterrupt);
  let onAbort = (): void => undefined;
  const aborted = new Promise<never>((_, reject) => {
    onAbort = () => void cancel().finally(() => reject(signal?.reason));
  });
  signal?.addEventListener("abort", onAbort);
  try {
    const events = { signal, onReceived: options.caller?.onReceived, onPreview: query.onPreview };
    const running = submission.then(({ jobId }) => awaitResult(client, jobId, options.observer, events));
    const result = await Promise.race([running, aborted]).finally(() => (signal?.aborted ? aborted : undefined));
    if (result.status.sql === request.sql) return result;
    // Nodes that are partitioned from each other may each accept a request with the same key. Only one job survives.
    const problem = `the key ${JSON.stringify(clientKey)} was used concurrently for another query: ${result.status.sql}`;
    throw usageError(`${problem}; use a different --id`);
  } finally {
    process.removeListener("SIGINT", onInterrupt);
    signal?.removeEventListener("abort", onAbort);
  }
}

/**
 * Cancels a job. It cannot be canceled while it is being planned, so this waits for the submission first. `jobId` is the
 * fallback if the submission fails; the jobs of a signed-in user have different IDs.
 */
export async function withdraw(
  client: Pick<RoamingClient, "cancel">,
  submission: Promise<SubmittedJob>,
  jobId: string,
): Promise<void> {
  const submitted = await submission.catch(() => undefined);
  await client.cancel(submitted?.jobId ?? jobId).catch(() => undefined);
}
