/** Queries a cluster's sources through any of its nodes. Each operation opens its own connection, unless its caller shares one. */

import type { ResultTable } from "../../job/result.js";
import { CommandError, EXIT } from "../exit-codes.js";
import type {
  ClientOptions,
  DetectedFile,
  FollowEvents,
  FollowRequest,
  QueryClient,
  QueryRequest,
  QueryResult,
  Snapshot,
} from "../query-client.js";
import { withClockNote } from "./client-clock.js";
import { unreachableNote, withNode } from "./connect.js";
import { queryResultOf } from "./job-result.js";
import { jobRequestOf } from "./jobs.js";
import type { RoamingClient } from "./roaming-client.js";
import { runSingleQuery } from "./small-queries.js";

/** A cluster does not announce changes to its files, so they are assumed to change this often. */
const POLL_INTERVAL_MS = 5000;

export class RemoteQueryClient implements QueryClient {
  readonly node: string;
  readonly #options: ClientOptions;

  constructor(options: ClientOptions & { readonly node: string }) {
    this.node = options.node;
    this.#options = options;
  }

  async query<Output>(request: QueryRequest, consume: (result: QueryResult) => Promise<Output>): Promise<Output> {
    const result = await this.#withNode(async (client) => {
      const job = withClockNote(await runSingleQuery(client, this.#options, request), client.clockSkewMs);
      const members = this.#options.countsThreads === true ? await client.members() : [];
      const workers = members.filter(({ name }) => job.status.nodes.includes(name));
      const { stats, ...rest } = await queryResultOf(job, this.#options.inputs);
      return { ...rest, stats: { ...stats, threads: workers.reduce((sum, { threads }) => sum + threads, 0) } };
    });
    return await consume(result);
  }

  /** Plans the query from one node's file listing, without creating a job. */
  async explain(request: QueryRequest): Promise<ResultTable> {
    const { explainSources } = await import("../../planner/explain-sources.js");
    const [{ files, unreachable }, members, job] = await withNode(this.node, (client) =>
      Promise.all([
        client.sources(this.#options.format),
        client.members(),
        jobRequestOf(client, this.#options, request),
      ]),
    );
    for (const source of unreachable) this.#options.observer?.onNote?.(unreachableNote(source));
    const explained = explainSources(job, { files, members }, Date.now());
    if (!("code" in explained)) return explained;
    throw new CommandError(explained.code === "invalid-argument" ? EXIT.usage : EXIT.input, explained.message);
  }

  async detect(): Promise<readonly DetectedFile[]> {
    const { detectSources } = await import("./detect-sources.js");
    return await withNode(this.node, (client) => detectSources(client, this.#options));
  }

  async snapshot<Output>(
    title: string,
    use: (snapshot: Snapshot) => Promise<Output>,
    extent = this.#options.extent,
  ): Promise<Output> {
    const { withRemoteSnapshot } = await import("./remote-snapshot.js");
    const options = { ...this.#options, extent };
    return await this.#withNode((client) => withRemoteSnapshot(client, options, title, use));
  }

  async follow({ search, before, after, columns }: FollowRequest, events: FollowEvents): Promise<void> {
    const { inputs, format } = this.#options;
    const { tailCluster } = await import("./remote-tail.js");
    await tailCluster(this.node, { search, before, after, columns, inputs: [...inputs], format }, events);
  }

  async poll(): Promise<string> {
    return String(Math.floor(Date.now() / POLL_INTERVAL_MS));
  }

  #withNode<Result>(use: (client: RoamingClient) => Promise<Result>): Promise<Result> {
    return withNode(this.node, use, this.#options.caller?.connections);
  }
}
