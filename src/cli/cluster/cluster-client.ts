/**
 * Commands that ask a cluster: finding the node, running a query through it, and the exit code of each way it can fail.
 */

import { randomUUID } from "node:crypto";
import { setTimeout } from "node:timers/promises";
import { isHostPort } from "../../base/host-port.js";
import type { JobId } from "../../base/ids.js";
import { safeText } from "../../base/safe-text.js";
import { CommandError, EXIT, type ExitCode } from "../../client/exit-codes.js";
import { defaultNode } from "../../client/remote/default-node.js";
import { noNodeAnswers } from "../../client/remote/find-node.js";
import { lookupsOf } from "../../client/remote/joined-files.js";
import { SignedAccess } from "../../client/remote/node-access.js";
import { NodeClientError, type NodeRefusal, type SubmittedJob } from "../../client/remote/node-client.js";
import { RoamingClient } from "../../client/remote/roaming-client.js";
import {
  DEFAULT_DEADLINE_MS,
  DEFAULT_MAX_RESULT_BYTES,
  type JobPriority,
  type JobRequest,
  jobIdOf,
} from "../../job/request.js";
import type { ResultTable } from "../../job/result.js";
import { isTerminal, type JobStatus } from "../../job/status.js";
import { isSocketAddress } from "../../node/adapters/grpc/node-address.js";
import type { AbsentMember } from "../../node/node-service.js";
import { ProgressBar } from "../output/progress-bar.js";
import { standardError } from "../output/standard-streams.js";
import { WaitingNote } from "./waiting-note.js";

export interface ClusterQuery {
  /** `HOST:PORT` of the gRPC listener of any node; of several with commas between them. */
  readonly node: string;
  readonly sql: string;
  /** More queries over the same files, which the same scan answers. */
  readonly also?: readonly string[];
  /** What `logmr jobs` calls the job; its query when absent. */
  readonly title?: string;
  /** Id of a job over the same files, which are read as that one found them. */
  readonly continues?: JobId;
  readonly format?: string;
  readonly sinceMs?: number;
  readonly untilMs?: number;
  readonly timeZone?: string;
  /** Client key: the same key with the same request is the same job. */
  readonly id?: string;
  readonly allowIncomplete: boolean;
  readonly deadlineMs?: number;
  readonly durability?: number;
  readonly expectHolders?: number;
  /** How long to wait for any node that is missing; by default only for those that restart. */
  readonly waitMs?: number;
  readonly priority?: JobPriority;
  readonly maxResultBytes?: number;
  readonly quiet: boolean;
  /** Ask how many threads the job had. */
  readonly countsThreads?: boolean;
}

export interface ClusterAnswer {
  readonly table: ResultTable;
  readonly status: JobStatus;
  /** Scanning threads of the members that the job ran on; 0 if that was not asked. */
  readonly threads: number;
}

const SUBMIT_RETRIES = 3;
const RETRY_AFTER_MS = 500;
/** A node's reason (proto/logmr/v1/jobs.proto). */
const TOO_FEW_COPIES = "TOO_FEW_COPIES";

/** As a shell shows a process that Ctrl-C ended. */
const EXIT_AFTER_INTERRUPT = 130;

const EXIT_OF: Readonly<Record<NodeRefusal, ExitCode>> = {
  unreachable: EXIT.unreachable,
  unavailable: EXIT.unreachable,
  invalid: EXIT.usage,
  conflict: EXIT.usage,
  limit: EXIT.usage,
  forbidden: EXIT.usage,
  unknown: EXIT.input,
  precondition: EXIT.failed,
  internal: EXIT.internal,
};

/** Runs `use` with a client of the node; closes it. What the node refuses becomes a {@link CommandError}. */
export async function withNode<Result>(
  node: string | undefined,
  use: (client: RoamingClient) => Promise<Result>,
): Promise<Result> {
  const client = await openClient(node);
  try {
    return await use(client);
  } catch (error) {
    if (error instanceof NodeClientError) throw new CommandError(EXIT_OF[error.code], error.message, error);
    throw error;
  } finally {
    client.close();
  }
}

/** Says of which sources a listing may lack files. */
export function noteUnreachable(sources: readonly string[]): void {
  for (const name of sources) {
    standardError().write(
      `logmr: not all holders of ${safeText(name)} answered: files may be missing here; logmr members says who is dead\n`,
    );
  }
}

/** A client of the first node that answers. */
async function openClient(node: string | undefined): Promise<RoamingClient> {
  const addresses = (node ?? defaultNode() ?? "").split(",").flatMap((text) => text.trim() || []);
  if (addresses.length === 0) {
    throw new CommandError(
      EXIT.usage,
      "which node? Give --node HOST:PORT (its gRPC address), or set LOGMR_NODE; none runs on this machine as this user",
    );
  }
  for (const address of addresses) {
    if (isHostPort(address) || isSocketAddress(address)) continue;
    const problem = `the node ${JSON.stringify(address)} is not HOST:PORT, such as 10.0.0.5:7401 (its gRPC address)`;
    throw new CommandError(EXIT.usage, problem);
  }
  const access = new SignedAccess();
  const found = await access.find(addresses);
  if (typeof found !== "string") throw new CommandError(EXIT.unreachable, noNodeAnswers(found));
  return new RoamingClient(
    found,
    addresses.filter((address) => address !== found),
    access,
  );
}

/**
 * The job that the query became. A node whose disk is too busy to acknowledge in time is asked again with the
 * same key, which tops the copies up; copies that were asked for by number are not haggled over.
 */
export async function submitQuery(client: RoamingClient, query: ClusterQuery): Promise<SubmittedJob> {
  const id = query.id ?? randomUUID();
  const request = { ...requestOf(query), ...(await lookupsOf([query.sql, ...(query.also ?? [])])) };
  const note = new WaitingNote(standardError(), query.quiet, query.waitMs);
  const options = {
    ...(query.waitMs === undefined ? {} : { waitMs: query.waitMs }),
    onWaiting: (members: readonly AbsentMember[]) => note.show(members),
  };
  for (let retries = 0; ; retries += 1) {
    try {
      return await client.submit(id, request, options).finally(() => note.clear());
    } catch (error) {
      if (!(error instanceof NodeClientError) || error.code !== "unavailable") throw error;
      if (query.durability !== undefined) throw error.reason === TOO_FEW_COPIES ? tooFewCopies(error, id) : error;
      if (retries === SUBMIT_RETRIES) throw error;
      await setTimeout(RETRY_AFTER_MS);
    }
  }
}

/** The job stays and runs: who wants its other copies submits it again, under a key that may be ours. */
const tooFewCopies = (error: NodeClientError, id: string): CommandError =>
  new CommandError(EXIT.failed, `${error.message}: --id ${id}`, error);

function requestOf(query: ClusterQuery): JobRequest {
  return {
    sql: query.sql,
    ...(query.also === undefined ? {} : { also: query.also }),
    ...(query.title === undefined ? {} : { title: query.title }),
    ...(query.continues === undefined ? {} : { continues: query.continues }),
    ...(query.format === undefined ? {} : { format: query.format }),
    ...(query.sinceMs === undefined ? {} : { sinceMs: query.sinceMs }),
    ...(query.untilMs === undefined ? {} : { untilMs: query.untilMs }),
    ...(query.timeZone === undefined ? {} : { timeZone: query.timeZone }),
    allowIncomplete: query.allowIncomplete,
    deadlineMs: query.deadlineMs ?? DEFAULT_DEADLINE_MS,
    maxResultBytes: query.maxResultBytes ?? DEFAULT_MAX_RESULT_BYTES,
    ...(query.durability === undefined ? {} : { durability: query.durability }),
    ...(query.expectHolders === undefined ? {} : { expectHolders: query.expectHolders }),
    ...(query.priority === undefined ? {} : { priority: query.priority }),
  };
}

/** Waits for a job's result, with its progress on a terminal. */
export async function awaitResult(
  client: RoamingClient,
  jobId: string,
  quiet: boolean,
): Promise<{ readonly table: ResultTable; readonly status: JobStatus }> {
  const progress = new ProgressBar(standardError(), quiet);
  const show = (status: JobStatus): void => {
    if (!isTerminal(status.state)) progress.update(status.bytesDone, status.bytesTotal);
  };
  try {
    // Progress is a courtesy: a watch that breaks must not cost the result.
    if (standardError().isTTY && !quiet) await client.watch(jobId, show).catch(() => undefined);
    return await client.result(jobId);
  } finally {
    progress.clear();
  }
}

/** Submits a query through a node and waits for its answer. Throws a {@link CommandError}. */
export async function runOnCluster(query: ClusterQuery): Promise<ClusterAnswer> {
  return await withNode(query.node, async (client) => {
    if (query.id !== undefined) return await answerOf(client, submitQuery(client, query), query);
    const id = randomUUID();
    const submission = submitQuery(client, { ...query, id });
    const stop = onInterrupt(() => withdraw(client, submission, jobIdOf(id)));
    try {
      return await answerOf(client, submission, query);
    } finally {
      stop();
    }
  });
}

async function answerOf(
  client: RoamingClient,
  submission: Promise<SubmittedJob>,
  query: ClusterQuery,
): Promise<ClusterAnswer> {
  const { jobId } = await submission;
  const { table, status } = await awaitResult(client, jobId, query.quiet);
  // Two requests under one key may both be acknowledged where their nodes have not heard of each other: one of them stays.
  if (status.sql !== query.sql) {
    const problem = `the key ${JSON.stringify(query.id)} was taken for another query at the same time: ${status.sql}`;
    throw new CommandError(EXIT_OF.conflict, `${problem}; give this one another --id`);
  }
  if (query.countsThreads !== true) return { table, status, threads: 0 };
  const workers = (await client.members()).filter((member) => status.nodes.includes(member.name));
  return { table, status, threads: workers.reduce((sum, member) => sum + member.threads, 0) };
}

/**
 * Cancels a job that nobody else can ask for. While it is planned no node knows it yet, so its submission is awaited. `jobId`: of
 * a job whose node has not said it; that of a signed-in person has another one.
 */
export async function withdraw(
  client: Pick<RoamingClient, "cancel">,
  submission: Promise<SubmittedJob>,
  jobId: string,
): Promise<void> {
  const submitted = await submission.catch(() => undefined);
  await client.cancel(submitted?.jobId ?? jobId).catch(() => undefined);
}

/** What the first Ctrl-C does before the process ends; a second one ends it at once. Returns what undoes it. */
function onInterrupt(act: () => Promise<void>): () => void {
  const onSignal = (): void => {
    void act().finally(() => process.exit(EXIT_AFTER_INTERRUPT));
  };
  process.once("SIGINT", onSignal);
  return () => process.removeListener("SIGINT", onSignal);
}
