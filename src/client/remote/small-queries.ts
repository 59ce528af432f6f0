/** Runs queries without a job where a node agrees to, and as jobs otherwise. */

import { randomUUID } from "node:crypto";
import type { JobRequest } from "../../job/request.js";
import type { OpenedSnapshot, SnapshotFacts } from "../../planner/snapshot-facts.js";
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

const haveSameLogs = (guess: SnapshotFacts, facts: SnapshotFacts): boolean =>
  JSON.stringify({ ...guess, bytes: 0, files: 0 }) === JSON.stringify({ ...facts, bytes: 0, files: 0 }) &&
  guess.bytes > 0 === facts.bytes > 0;

const haveSimilarSizes = (guess: SnapshotFacts, facts: SnapshotFacts): boolean =>
  Math.max(guess.bytes, facts.bytes) <= SIZE_TOLERANCE * Math.min(guess.bytes, facts.bytes);

/** Runs the queries of a snapshot as small ones. Once one needs a job, the rest continue that job. */
export class SmallSeries {
  /** Undefined until {@link open} has succeeded. */
  opened: OpenedSnapshot | undefined;
  /** While it is set, every query throws {@link WrongGuess}. */
  isGuessWrong = false;
  readonly #client: RoamingClient;
  readonly #options: ClientOptions;
  readonly #jobs: JobSeries;
  readonly #key = randomUUID();
  readonly #listing: JobRequest;
  #state: Buffer | undefined;

  /** `listing` is the query for which the files are listed. */
  constructor(client: RoamingClient, options: ClientOptions, listing: JobRequest) {
    this.#client = client;
    this.#options = options;
    this.#jobs = new JobSeries(client, options);
    this.#listing = listing;
  }

  /** Returns undefined if the node runs no small queries. After a wrong guess, it returns the snapshot that has shown that. */
  async open(mayGuess: boolean): Promise<OpenedSnapshot | undefined> {
    const answer = this.opened?.isGuess === false ? "opened" : await this.#call(randomUUID(), undefined, { mayGuess });
    this.isGuessWrong = false;
    return answer === "declined" ? undefined : this.opened;
  }

  async run(query: JobQuery, mayRetry = true): Promise<ResultOfJob> {
    if (this.isGuessWrong) throw new WrongGuess();
    if (this.#jobs.hasStarted) return await this.#jobs.run(query);
    const [clientKey, request] = [randomUUID(), await jobRequestOf(this.#client, this.#options, query)];
    query.signal?.throwIfAborted();
    const isForJob = this.opened?.runsJobs === true && mayRetry;
    const answer = isForJob ? "job" : await this.#callAndCheck(clientKey, request, query);
    if (typeof answer !== "string") return answer;
    if (this.opened?.isGuess !== false) throw new WrongGuess();
    const continued = answer === "job" ? { ...request, continues: this.opened.id } : request;
    return await this.#jobs.run(query, { request: continued, clientKey }).catch((error: unknown) => {
      // The node that had the snapshot may have failed. Another one takes it over.
      if (mayRetry && error instanceof NodeClientError && error.reason === "INVALID_ARGUMENT")
        return this.run(query, false);
      throw error;
    });
  }

  /** Throws {@link WrongGuess} if the call has listed other logs than were guessed, whether or not its query failed. */
  async #callAndCheck(clientKey: string, request: JobRequest, query: JobQuery): Promise<SmallAnswer> {
    const guess = this.opened?.isGuess === true ? this.opened.facts : undefined;
    const calling = this.#call(clientKey, request, query);
    const answer = await calling.catch(() => "failed");
    if (guess !== undefined && this.opened?.isGuess === false) {
      const { facts } = this.opened;
      // The size of kept logs depends on the time range. With a start time, it decides nothing once the first query is answered.
      const isSizeNeeded = typeof answer === "string" || this.#listing.seek === undefined;
      this.isGuessWrong = !haveSameLogs(guess, facts) || (isSizeNeeded && !haveSimilarSizes(guess, facts));
    }
    if (this.isGuessWrong) throw new WrongGuess();
    return await calling;
  }

  #call(
    clientKey: string,
    request: JobRequest | undefined,
    { signal, mayGuess = false }: { readonly signal?: AbortSignal; readonly mayGuess?: boolean },
  ): Promise<SmallAnswer> {
    const snapshot = { key: this.#key, request: this.#listing, state: this.#state, mayGuess };
    const onOpened = (opened: OpenedSnapshot): void => {
      this.opened = opened;
    };
    const onState = (state: Buffer): void => {
      this.#state = state;
    };
    return this.#client.query({ clientKey, request, snapshot }, { signal, onOpened, onState });
  }
}
