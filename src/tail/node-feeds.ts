/** The feeds that a node reads from its own directories and journals. Most run on the thread of its file table. */

import { MessageChannel } from "node:worker_threads";
import { masksOf, NO_PSEUDONYM_KEY, type PseudonymKeyOf, scanMaskOf, withMasks } from "../job/masks.js";
import { permittedGlobs } from "../job/source-rights.js";
import type { Sources } from "../job/submitter.js";
import type { NodeCatalog } from "../sources/catalog/node-catalog.js";
import { TableThread } from "../sources/catalog/table-thread.js";
import { JOURNAL } from "../sources/journal/journal-name.js";
import type { WatchedPods } from "../sources/model/pod-table.js";
import type { FeedRequest } from "./feed.js";
import type { TalliedBatch } from "./feed-tally.js";
import { FeedThread } from "./feed-thread.js";
import type { FeedOrder, FeedReply } from "./thread-feeds.js";

/** Each feed polls its directory and holds up to 128 open files. */
const MAX_FEEDS = 256;

/** A feed cannot be read at the moment. The message follows the node's name, as in "web-2 does not respond". */
export class FeedError extends Error {
  override readonly name = "FeedError";
}

type Catalog = Pick<NodeCatalog, "locationOf" | "scopeOf" | "formatFor" | "isShared" | "thread">;

export class NodeFeeds {
  readonly #catalog: Catalog;
  readonly #temporaryDirectory: string;
  readonly #zone: string;
  readonly #tableThread: FeedThread;
  /** A shared directory is usually on a network file system, where any call can block, so it stays away from the keepers. */
  readonly #sharedThread: FeedThread;
  readonly #keyOf: PseudonymKeyOf | undefined;
  #count = 0;

  /** `zone` is this node's, or empty. `pods` is undefined unless the node reads the Kubernetes API. */
  constructor(catalog: Catalog, temporaryDirectory: string, zone = "", pods?: WatchedPods, keyOf?: PseudonymKeyOf) {
    this.#keyOf = keyOf;
    this.#tableThread = new FeedThread(catalog.thread, pods);
    this.#sharedThread = new FeedThread(new TableThread(temporaryDirectory), pods);
    this.#zone = zone;
    this.#catalog = catalog;
    this.#temporaryDirectory = temporaryDirectory;
  }

  /** Like `followFeed`, for a caller who may read the `permitted` sources. Throws a {@link FeedError}. */
  async *follow(request: FeedRequest, permitted: Sources, signal: AbortSignal): AsyncGenerator<TalliedBatch, void> {
    const { source = "", query } = request;
    const currentScope = (): FeedOrder["scope"] | undefined =>
      this.#catalog.locationOf(source) ?? this.#catalog.scopeOf(source, permitted);
    const scope = currentScope();
    if (typeof scope === "string" && !scope.startsWith(JOURNAL)) {
      throw new FeedError(
        "cannot follow the source, which is neither a directory nor a journal; use logmr search --since",
      );
    }
    if (scope === undefined) throw new FeedError("does not offer the source");
    if (this.#count >= MAX_FEEDS && request.metrics === undefined)
      throw new FeedError(`is at its limit of ${MAX_FEEDS} followed sources`);
    const mask = scanMaskOf(query.format, this.#keyOf);
    if (mask === "no-key") throw new FeedError(NO_PSEUDONYM_KEY);
    const format = withMasks(this.#catalog.formatFor(source, query.format), {
      ...masksOf(query.format),
      key: mask?.key,
    });
    const { port1, port2 } = new MessageChannel();
    let onReply: (reply: FeedReply | undefined) => void = () => undefined;
    // The port also closes if the thread dies.
    const closed = new AbortController();
    port1.on("message", (reply: FeedReply) => onReply(reply));
    port1.on("close", () => {
      closed.abort();
      onReply(undefined);
    });
    const close = (): void => port1.close();
    signal.addEventListener("abort", close);
    const origin = request.node !== undefined && this.#zone !== "" && { zone: this.#zone };
    const zoned = { ...request, ...origin, query: { ...query, format } };
    const units = permittedGlobs(permitted, source);
    const order = { request: zoned, scope, units, temporaryDirectory: this.#temporaryDirectory, port: port2 };
    this.#count += 1;
    const thread = this.#catalog.isShared(source) ? this.#sharedThread : this.#tableThread;
    thread.follow(order, close);
    const { stops } = thread;
    try {
      while (!signal.aborted) {
        const reply = await new Promise<FeedReply | undefined>((resolve) => {
          onReply = resolve;
          if (closed.signal.aborted) resolve(undefined);
          else port1.postMessage(null);
        });
        if (signal.aborted) return;
        if (reply === undefined && thread.stops !== stops) throw new FeedError("has reloaded its sources");
        if (reply === undefined) throw new FeedError("failed: the thread that follows its logs has exited");
        if ("problem" in reply) throw new FeedError(`failed: ${reply.problem}`);
        if (JSON.stringify(currentScope()) !== JSON.stringify(scope)) throw new FeedError("has reloaded its sources");
        yield reply;
      }
    } finally {
      signal.removeEventListener("abort", close);
      close();
      this.#count -= 1;
      thread.release();
    }
  }
}
