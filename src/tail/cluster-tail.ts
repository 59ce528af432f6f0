/**
 * Serves one client's tail: reads every feed of its inputs from the node that holds it, and forwards the batches. A feed that
 * fails is resumed from the last batch that was forwarded, on another holder if its source is shared.
 */

import { setTimeout } from "node:timers/promises";
import { messageOf } from "../base/message-of.js";
import { isFull, type Member, type View } from "../cluster/member.js";
import { otherVersionText } from "../cluster/work-view.js";
import type { Feed, FeedBatch, FollowResponse, TailQuery } from "../generated/logmr/v1/tail.js";
import { firstHolders } from "../planner/finding/ask-holders.js";
import { offersOf, sourceNames } from "../planner/finding/source-files.js";
import type { Cursors } from "./cursors.js";
import type { FeedRequest } from "./feed.js";

export interface ClusterTailPorts {
  view(): View;
  allowsSource(source: string): boolean;
  /** Reads a feed until `signal` is aborted. The message of an error describes the holder. */
  follow(holder: Member, request: FeedRequest, signal: AbortSignal): AsyncIterable<FeedBatch>;
  /** Resolves when the client can take more. */
  send(response: FollowResponse): Promise<void>;
}

export interface ClusterTailRequest {
  readonly query: TailQuery;
  /** Undefined unless the client is resuming. */
  readonly ageMs: number | undefined;
  readonly cursors: Cursors;
}

/** How often the membership is checked for new nodes. */
const REFRESH_MS = 100;
/** How long the other feeds wait for a slow one at the start. */
const START_TIMEOUT_MS = 5_000;
/** If more live nodes than this are late, the cluster is busy rather than broken, and the start waits longer. */
const BUSY = { nodes: 8, timeoutMs: 45_000 };
const MIN_RETRY_MS = 200;
const MAX_RETRY_MS = 5_000;

export const NO_RESPONSE = "does not respond";

interface WantedFeed extends Pick<Feed, "id" | "source" | "node"> {
  readonly globs: string[];
  /** The nodes that can read the feed. */
  readonly holders: readonly Member[];
}

interface RunningFeed {
  wanted: WantedFeed;
  readonly stop: AbortController;
  /** The number that were forwarded. */
  batches: number;
  state: "connecting" | "following" | { readonly problem: string };
}

const isLate = ({ state, wanted }: RunningFeed): boolean =>
  (typeof state === "string" ? state === "connecting" : state.problem === NO_RESPONSE) &&
  wanted.holders.some((holder) => holder.state === "alive");

export class ClusterTail {
  readonly #request: ClusterTailRequest;
  readonly #ports: ClusterTailPorts;
  readonly #feeds = new Map<string, RunningFeed>();
  readonly #beganAtMs = performance.now();
  #busyAtMs = this.#beganAtMs;
  /** The feeds as they were last sent to the client. Undefined at the start. */
  #listed: string | undefined;

  constructor(request: ClusterTailRequest, ports: ClusterTailPorts) {
    this.#request = request;
    this.#ports = ports;
  }

  /** Runs until `signal` is aborted. */
  async run(signal: AbortSignal): Promise<void> {
    try {
      while (!signal.aborted) {
        this.#refresh();
        this.#sendList();
        await setTimeout(REFRESH_MS);
      }
    } finally {
      for (const { stop } of this.#feeds.values()) stop.abort();
    }
  }

  #refresh(): void {
    const wanted = new Map(this.#wantedFeeds().map((feed) => [feed.id, feed]));
    for (const [id, feed] of this.#feeds) {
      if (wanted.has(id)) continue;
      feed.stop.abort();
      this.#feeds.delete(id);
    }
    for (const [id, feed] of wanted) {
      const running = this.#feeds.get(id);
      if (running !== undefined) running.wanted = feed;
      else void this.#follow({ wanted: feed, stop: new AbortController(), batches: 0, state: "connecting" });
    }
  }

  #wantedFeeds(): readonly WantedFeed[] {
    const view = this.#ports.view();
    const { inputs } = this.#request.query;
    return sourceNames(view).flatMap((source) => {
      const named = inputs.filter((input) => input.startsWith(`${source}:`));
      const globs = inputs.length === 0 ? ["**"] : named.map((input) => input.slice(source.length + 1) || "**");
      if (globs.length === 0 || !this.#ports.allowsSource(source)) return [];
      const offers = offersOf(view, source);
      const shared = offers.shared.length === 0 ? [] : [{ id: source, source, globs, holders: offers.shared }];
      const ofHolder = (holder: Member): WantedFeed => {
        return { id: `${source}:${holder.id}`, source, node: holder.name, globs, holders: [holder] };
      };
      return [...shared, ...offers.private.map(ofHolder)];
    });
  }

  /** Sends the feeds if they have changed. A client that has stopped reading gets one message per change. */
  #sendList(): void {
    const running = [...this.#feeds.values()];
    const isStarting = this.#listed === undefined;
    if (isStarting && this.#awaitsFeeds(running)) return;
    for (const feed of running) if (isStarting && feed.state === "connecting") feed.state = { problem: NO_RESPONSE };
    const feeds = running.flatMap(({ wanted: { id, source, node }, state }) => {
      return state === "connecting" ? [] : [{ id, source, node, ...(state !== "following" && state) }];
    });
    if (JSON.stringify(feeds) === this.#listed) return;
    this.#listed = JSON.stringify(feeds);
    void this.#ports.send({ part: { $case: "feeds", value: { feeds } } });
  }

  #awaitsFeeds(running: readonly RunningFeed[]): boolean {
    const nowMs = performance.now();
    const isBusy = new Set(running.filter(isLate).map(({ wanted }) => wanted.node)).size > BUSY.nodes;
    if (isBusy && nowMs - this.#beganAtMs < BUSY.timeoutMs) this.#busyAtMs = nowMs;
    return nowMs - this.#busyAtMs < START_TIMEOUT_MS && (isBusy || running.some(({ state }) => state === "connecting"));
  }

  /** Never rejects. */
  async #follow(feed: RunningFeed): Promise<void> {
    this.#feeds.set(feed.wanted.id, feed);
    const { signal } = feed.stop;
    let retryMs = MIN_RETRY_MS;
    // The holders that have failed since the last pause.
    const failed = new Set<string>();
    let problem = NO_RESPONSE;
    while (!signal.aborted) {
      const holder = this.#holderOf(feed.wanted, failed);
      if (holder === undefined) {
        const other = feed.wanted.holders.find(({ id }) => this.#ports.view().otherVersions?.has(id));
        feed.state = { problem: other === undefined ? problem : otherVersionText(other) };
        await setTimeout(retryMs);
        retryMs = problem === NO_RESPONSE ? MIN_RETRY_MS : Math.min(2 * retryMs, MAX_RETRY_MS);
        failed.clear();
        continue;
      }
      const { batches } = feed;
      try {
        await this.#forward(feed, holder);
      } catch (error) {
        problem = messageOf(error);
      }
      // Only a gateway may have failed, so a restricted node is tried again before it is reported.
      if (!isFull(holder) && problem === NO_RESPONSE && feed.batches > batches) await setTimeout(MIN_RETRY_MS);
      else failed.add(holder.id);
    }
  }

  /** Prefers the holders that queries use, and avoids one whose mount has other files than theirs. */
  #holderOf({ source, holders }: WantedFeed, failed: ReadonlySet<string>): Member | undefined {
    const running = holders.filter((holder) => holder.state !== "dead" && !failed.has(holder.id));
    const alike = running.filter(({ sources }) => !sources.some(({ name, isUnlike }) => name === source && isUnlike));
    return firstHolders(this.#ports.view(), alike, source)[0] ?? running[0];
  }

  async #forward(feed: RunningFeed, holder: Member): Promise<void> {
    const { id, source, node, globs } = feed.wanted;
    const { query, cursors, ageMs } = this.#request;
    const { signal } = feed.stop;
    const isAtStart = ageMs === undefined && this.#listed === undefined && cursors.of(id) === undefined;
    const request = {
      query: { ...query, inputs: globs },
      source,
      node,
      cursor: cursors.of(id),
      ageMs: isAtStart ? undefined : (ageMs ?? 0) + performance.now() - this.#beganAtMs,
    };
    for await (const read of this.#ports.follow(holder, request, signal)) {
      if (signal.aborted) return;
      // The tail has started without this feed, whose starting positions would skip the lines written since then.
      if (isAtStart && this.#listed !== undefined && cursors.of(id) === undefined) return;
      const batch = { ...read, feed: id };
      cursors.apply(batch);
      feed.batches += 1;
      // At the start, the list follows the starting positions. Later, it announces a feed before its batches.
      const isNew = feed.state !== "following";
      feed.state = "following";
      if (isNew && this.#listed !== undefined) this.#sendList();
      const sent = this.#ports.send({ part: { $case: "batch", value: batch } });
      if (this.#listed === undefined) this.#sendList();
      await sent;
      while (this.#listed === undefined && !signal.aborted) await setTimeout(REFRESH_MS / 10);
    }
  }
}
