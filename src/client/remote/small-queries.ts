/** Runs queries without a job where a node agrees to, and as jobs otherwise. */

import { randomUUID } from "node:crypto";
import type { JobRequest } from "../../job/request.js";
import type { OpenedSnapshot } from "../../planner/snapshot-facts.js";
import type { ClientOptions } from "../query-client.js";
import { type JobQuery, jobRequestOf, runJob, runRequest } from "./jobs.js";
import { NodeClientError, type ResultOfJob, type SmallAnswer } from "./node-client.js";
import type { RoamingClient } from "./roaming-client.js";

/** Searches, console pages and MCP ask for an answer now, rather than for a job that someone can wait for or look up later. */
export const maySkipJobs = ({
  dropsHolders,
  clientKey,
  durability,
  priority,
  waitMs = 0,
  observer,
}: ClientOptions): boolean =>
  dropsHolders === true && (clientKey ?? durability ?? priority ?? observer?.onJob) === undefined && waitMs === 0;

export async function runSingleQuery(
  client: RoamingClient,
  options: ClientOptions,
  query: JobQuery,
): Promise<ResultOfJob> {
  if (!maySkipJobs(options) || query.code !== undefined) return await runJob(client, options, query);
  const [clientKey, request] = [randomUUID(), await jobRequestOf(client, options, query)];
  query.signal?.throwIfAborted();
  const answer = await client.query({ clientKey, request }, query);
  return typeof answer === "string" ? await runRequest(client, options, query, request, clientKey) : answer;
}

/** Runs the queries of a snapshot as jobs, each of which continues the previous one. */
export class JobSeries {
  readonly #client: RoamingClient;
  readonly #options: ClientOptions;
  #previous: Pick<JobRequest, "continues" | "series"> = {};

  constructor(client: RoamingClient, options: ClientOptions) {
    this.#client = client;
    this.#options = options;
  }

  get hasStarted(): boolean {
    return this.#previous.series !== undefined;
  }

  /** `small` is the query that the job takes over from, with the snapshot that the first job continues. */
  async run(
    query: JobQuery,
    small?: { readonly request: JobRequest; readonly clientKey: string },
  ): Promise<ResultOfJob> {
    const continued = { ...query, ...this.#previous };
    const job = await (small === undefined
      ? runJob(this.#client, this.#options, continued)
      : runRequest(this.#client, this.#options, { ...small.request, ...query }, small.request, small.clientKey));
    this.#previous = { continues: job.status.id, series: this.#previous.series ?? job.status.id };
    return job;
  }
}

/** The queries of a snapshot were written for facts that have turned out to be wrong. */
class WrongGuess extends Error {}

/** Only the choice between equivalent queries depends on the size of a snapshot, so a guess may be off by this factor. */
const SIZE_TOLERANCE = 2;

const isCloseEnough = ({ facts: guess }: OpenedSnapshot, { facts }: OpenedSnapshot): boolean =>
  JSON.stringify({ ...guess, bytes: 0, files: 0 }) === JSON.stringify({ ...facts, bytes: 0, files: 0 }) &&
  Math.max(guess.bytes, facts.bytes) <= SIZE_TOLERANCE * Math.min(guess.bytes, facts.bytes);

/** Runs the queries of a snapshot as small ones. Once one needs a job, the rest continue that job. */
export class SmallSeries {
  /** Undefined until {@link open} has succeeded. It is a guess while it has no `nowMs`. */
  opened: OpenedSnapshot | undefined;
  /** While it is set, every query throws {@link WrongGuess}. */
  isGuessWrong = false;
  readonly #client: RoamingClient;
  readonly #options: ClientOptions;
  readonly #jobs: JobSeries;
  readonly #key = randomUUID();
  readonly #listing: JobRequest;

  /** `listing` is the query for which the files are listed. */
  constructor(client: RoamingClient, options: ClientOptions, listing: JobRequest) {
    this.#client = client;
    this.#options = options;
    this.#jobs = new JobSeries(client, options);
    this.#listing = listing;
  }

  /** Returns undefined if the node runs no small queries. */
  async open(mayGuess: boolean): Promise<OpenedSnapshot | undefined> {
    const answer = await this.#call(randomUUID(), undefined, { mayGuess });
    this.isGuessWrong = false;
    return answer === "declined" ? undefined : this.opened;
  }

  async run(query: JobQuery, mayRetry = true): Promise<ResultOfJob> {
    if (this.isGuessWrong) throw new WrongGuess();
    if (this.#jobs.hasStarted) return await this.#jobs.run(query);
    const [clientKey, request] = [randomUUID(), await jobRequestOf(this.#client, this.#options, query)];
    query.signal?.throwIfAborted();
    const isForJob = this.opened?.runsJobs === true && mayRetry;
    const answer = isForJob ? "job" : await this.#call(clientKey, request, query).finally(() => this.#checkGuess());
    if (typeof answer !== "string") return answer;
    if (this.opened?.nowMs === undefined) throw new WrongGuess();
    const continued = answer === "job" ? { ...request, continues: this.opened.id } : request;
    return await this.#jobs.run(query, { request: continued, clientKey }).catch((error: unknown) => {
      // The node that had the snapshot may have failed. Another one opens it again.
      if (mayRetry && error instanceof NodeClientError && error.reason === "INVALID_ARGUMENT")
        return this.run(query, false);
      throw error;
    });
  }

  #checkGuess(): void {
    if (this.isGuessWrong) throw new WrongGuess();
  }

  #call(
    clientKey: string,
    request: JobRequest | undefined,
    { signal, mayGuess = false }: { readonly signal?: AbortSignal; readonly mayGuess?: boolean },
  ): Promise<SmallAnswer> {
    const snapshot = { key: this.#key, request: this.#listing, nowMs: this.opened?.nowMs, mayGuess };
    const onOpened = (opened: OpenedSnapshot): void => {
      const guess = this.opened?.nowMs === undefined ? this.opened : undefined;
      if (guess !== undefined) this.isGuessWrong = !isCloseEnough(guess, opened);
      this.opened = opened;
    };
    return this.#client.query({ clientKey, request, snapshot }, { signal, onOpened });
  }
}
