/** Follows a node's feeds, on the thread of its file table. */

import type { MessagePort } from "node:worker_threads";
import { messageOf } from "../base/message-of.js";
import type { FeedBatch } from "../generated/logmr/v1/tail.js";
import type { SourceScope } from "../sources/files/confined-directory.js";
import { sourcePlace } from "../sources/follow/log-place.js";
import { logName, parseJournalName, permittedUnits, selectUnits } from "../sources/journal/journal-name.js";
import { type PodEntry, PodTable } from "../sources/model/pod-table.js";
import { releaseKernels } from "./chunk-scanner.js";
import { type FeedRequest, followFeed } from "./feed.js";
import { FeedTally, type TalliedBatch } from "./feed-tally.js";
import { followJournal } from "./journal-feed.js";

/** Starts a feed. Each message on `port` requests one {@link FeedReply}, and closing the port ends the feed. */
export interface FeedOrder {
  readonly request: FeedRequest;
  /** A directory, or the location of a journal. */
  readonly scope: SourceScope | string;
  /** The globs of the units of a journal that the caller may read. Undefined for all units. */
  readonly units: readonly string[] | undefined;
  readonly temporaryDirectory: string;
  readonly port: MessagePort;
}

export interface FeedOperations {
  follow(order: FeedOrder): Promise<void>;
  /** Adds or replaces entries in the thread's table of pods. */
  addPods(entries: readonly PodEntry[]): Promise<void>;
}

export type FeedReply = TalliedBatch | { readonly problem: string };

let feedCount = 0;
/** Undefined unless the node reads the Kubernetes API. */
let pods: PodTable | undefined;

async function* follow(
  { request, scope, units, temporaryDirectory }: FeedOrder,
  signal: AbortSignal,
): AsyncGenerator<FeedBatch, void> {
  const { query, source = "" } = request;
  if (typeof scope !== "string")
    return yield* followFeed(sourcePlace(scope, query.inputs), { ...request, pods }, temporaryDirectory, signal);
  const selection = selectUnits(permittedUnits(parseJournalName(scope), units, source), query.inputs, source);
  yield* followJournal(selection, logName(selection.units), request, signal);
}

export const feedOperations: FeedOperations = {
  async addPods(entries) {
    pods ??= new PodTable();
    for (const entry of entries) pods.set(entry);
  },
  async follow(order) {
    const { port, request } = order;
    const tally = request.metrics && new FeedTally(request.metrics);
    const closed = new AbortController();
    const batches = follow({ ...order, request: { ...request, tally } }, closed.signal);
    const reply = (message: FeedReply): void => port.postMessage(message);
    feedCount += 1;
    port.on("message", () => {
      batches.next().then(
        (next) => next.done === true || reply(tally ? { ...next.value, tally: tally.take() } : next.value),
        (error: unknown) => reply({ problem: messageOf(error) }),
      );
    });
    port.on("close", async () => {
      closed.abort();
      // A feed that fails to close must not end the keeper's thread.
      await batches.return().catch(() => undefined);
      feedCount -= 1;
      if (feedCount === 0) releaseKernels();
    });
  },
};
