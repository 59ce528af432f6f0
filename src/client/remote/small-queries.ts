/** Runs queries without a job where a node agrees to, and as jobs otherwise. */

import { randomUUID } from "node:crypto";
import { nameList } from "../../base/name-list.js";
import { noteOf } from "../../job/note.js";
import type { JobRequest } from "../../job/request.js";
import type { SnapshotFacts } from "../../planner/snapshot-facts.js";
import { signalOf } from "../caller.js";
import { CommandError, EXIT } from "../exit-codes.js";
import type { ClientOptions } from "../query-client.js";
import { type JobQuery, jobRequestOf, runJob, runRequest } from "./jobs.js";
import {
  NodeClientError,
  type ResultOfJob,
  type SmallAnswer,
  type SmallCall,
  type SmallCallEvents,
} from "./node-client.js";
import type { RoamingClient } from "./roaming-client.js";
import { MAX_STEPS, SnapshotMachine, type SnapshotReply, type SnapshotStep } from "./snapshot-machine.js";

/** Searches, console pages and MCP ask for an answer now, rather than for a job that someone can wait for or look up later. */
const maySkipJobs = ({ dropsHolders, clientKey, durability, priority, waitMs = 0, observer }: ClientOptions): boolean =>
  dropsHolders === true && (clientKey ?? durability ?? priority ?? observer?.onJob) === undefined && waitMs === 0;

/** Such a client's job has no use once the client is gone. */
const ownJob = (options: ClientOptions, request: JobRequest): JobRequest =>
  maySkipJobs(options) ? { ...request, endsWithCaller: true } : request;

/** Calls `Jobs.Query` on behalf of the client's caller. */
async function callNode(
  client: RoamingClient,
  { caller, observer }: ClientOptions,
  call: SmallCall,
  { signal, onSnapshot }: Pick<SmallCallEvents, "signal" | "onSnapshot">,
): Promise<SmallAnswer> {
  const onBlocked = observer?.onBlocked;
  let shown = "";
  const onStalled = (nodes: readonly string[]): void => {
    const text = `The query is waiting for ${nameList(nodes)}; see logmr doctor.`;
    if (text !== shown) onBlocked?.(noteOf("waiting-for-nodes", text));
    shown = text;
  };
  let isGuess = false;
  const answer = await client.query(
    {
      ...call,
      isFollowUp: caller?.isAdmitted,
      omitsLateNodes: caller?.omitsLateNodes,
      isInSurge: caller?.isInSurge?.(),
    },
    {
      signal: signalOf(caller, signal),
      onReceived: caller?.onReceived,
      onStalled: onBlocked && onStalled,
      onSnapshot(part) {
        isGuess ||= "opened" in part && part.opened.isGuess;
        onSnapshot?.(part);
      },
    },
  );
  // A node returns a guess without admitting anything.
  if (caller !== undefined && !isGuess) caller.isAdmitted = true;
  return answer;
}

export async function runSingleQuery(
  client: RoamingClient,
  options: ClientOptions,
  query: JobQuery,
): Promise<ResultOfJob> {
  if (!maySkipJobs(options) || query.code !== undefined) return await runJob(client, options, query);
  const [clientKey, request] = [randomUUID(), await jobRequestOf(client, options, query)];
  query.signal?.throwIfAborted();
  const answer = await callNode(client, options, { clientKey, request }, query);
  return typeof answer === "string"
    ? await runRequest(client, options, query, ownJob(options, request), clientKey)
    : answer;
}

/** Ends the code that has written its queries for a wrong guess. */
class WrongGuess extends Error {}

/** Carries out the steps of a {@link SnapshotMachine}. */
export class SnapshotCalls {
  readonly machine: SnapshotMachine;
  readonly #client: RoamingClient;
  readonly #options: ClientOptions;
  readonly #snapshot: { readonly key: string; readonly request: JobRequest; readonly isForJobs: boolean };

  /** `listing` is the query for which the files are listed. */
  constructor(client: RoamingClient, options: ClientOptions, listing: JobRequest) {
    const { mayRepeatUse = false, waitMs = 0 } = options;
    this.#client = client;
    this.#options = options;
    this.#snapshot = { key: randomUUID(), request: listing, isForJobs: !maySkipJobs(options) };
    this.machine = new SnapshotMachine({
      mayGuess: mayRepeatUse && maySkipJobs(options),
      waits: waitMs > 0,
      hasStartTime: listing.seek !== undefined,
    });
  }

  async open(): Promise<SnapshotFacts> {
    for (let steps = 0; this.machine.facts === undefined; steps += 1) {
      const step = this.#next(steps);
      await (step.kind === "call" ? this.#call(step, { clientKey: randomUUID() }) : this.#wait());
    }
    return this.machine.facts;
  }

  async run(query: JobQuery): Promise<ResultOfJob> {
    let call = { clientKey: randomUUID(), request: await jobRequestOf(this.#client, this.#options, query) };
    for (let steps = 0; ; steps += 1) {
      query.signal?.throwIfAborted();
      const step = this.#next(steps);
      let result: ResultOfJob | undefined;
      if (step.kind === "rewrite") throw new WrongGuess();
      if (step.kind === "wait") await this.#wait(query.signal);
      if (step.kind === "call") result = await this.#call(step, call, query.signal);
      if (step.kind === "submit") result = await this.#submit(step, call, query, steps < MAX_STEPS / 2);
      if (result !== undefined && this.machine.state !== "refuted") return result;
      // A failed node may return with a job under the old key, whose files are not those that the next call lists.
      if (step.kind === "submit") call = { ...call, clientKey: randomUUID() };
    }
  }

  #next(steps: number): SnapshotStep {
    if (steps < MAX_STEPS) return this.machine.next();
    const problem = `the node at ${this.#client.address} keeps losing contact with the nodes that have these logs`;
    throw new CommandError(EXIT.failed, `${problem}; run logmr doctor, and try again`);
  }

  async #wait(signal?: AbortSignal): Promise<void> {
    const { request } = this.#snapshot;
    await runRequest(this.#client, this.#options, { sql: request.sql, ...(signal && { signal }) }, request);
    this.machine.waited();
  }

  async #call(
    { state, mayGuess }: Extract<SnapshotStep, { kind: "call" }>,
    call: SmallCall,
    signal?: AbortSignal,
  ): Promise<ResultOfJob | undefined> {
    let reply: SnapshotReply = { kind: "failed" };
    const onSnapshot = (part: Partial<SnapshotReply>): void => {
      reply = { ...reply, ...part };
    };
    try {
      const snapshot = { ...this.#snapshot, state, mayGuess };
      const answer = await callNode(this.#client, this.#options, { ...call, snapshot }, { signal, onSnapshot });
      onSnapshot({ kind: typeof answer === "string" ? answer : "result" });
      return typeof answer === "string" ? undefined : answer;
    } finally {
      this.machine.replied(reply);
    }
  }

  async #submit(
    { fields }: Extract<SnapshotStep, { kind: "submit" }>,
    { clientKey, request }: { readonly clientKey: string; readonly request: JobRequest },
    query: JobQuery,
    mayRetry: boolean,
  ): Promise<ResultOfJob | undefined> {
    try {
      const continued = ownJob(this.#options, { ...request, ...fields });
      const job = await runRequest(this.#client, this.#options, { ...query, ...fields }, continued, clientKey);
      this.machine.jobEnded(job.status.id);
      return job;
    } catch (error) {
      const isRefused = error instanceof NodeClientError && error.reason === "INVALID_ARGUMENT";
      if (!isRefused || !mayRetry || fields.series !== undefined) throw error;
      this.machine.handoverLost();
      return undefined;
    }
  }
}
