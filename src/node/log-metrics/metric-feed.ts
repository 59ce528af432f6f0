/** Follows one input for its metrics. After a failure, a reload or a restart, it resumes from the last batch that it has added. */

import { setTimeout as sleep } from "node:timers/promises";
import { isDeepStrictEqual } from "node:util";
import { messageOf } from "../../base/message-of.js";
import { FeedCursor } from "../../generated/logmr/v1/tail.js";
import type { Log } from "../../ports/log.js";
import { Cursors } from "../../tail/cursors.js";
import type { FeedRequest } from "../../tail/feed.js";
import type { TalliedBatch } from "../../tail/feed-tally.js";
import type { NodeFeeds } from "../../tail/node-feeds.js";
import type { MetricDefinition, MetricInput } from "./metrics-file.js";
import { identityOf, type SeriesTable } from "./series-table.js";

export interface FeedContext {
  readonly feeds: Pick<NodeFeeds, "follow">;
  readonly table: SeriesTable;
  /** The value of `_node`. */
  readonly node: string;
  readonly log: Log;
}

/** Can be stored as JSON. */
export interface SavedFeed {
  readonly input: MetricInput;
  /** A `FeedCursor` in Base64. */
  readonly cursor?: string | undefined;
  /** The identities of the metrics that have counted up to the cursor. */
  readonly counted?: readonly string[];
  /** When following began, in Unix milliseconds. */
  readonly startedMs?: number;
}

const RETRY_MS = 1_000;
/** A feed logs each warning once, and at most this many until its metrics change. */
const MAX_WARNINGS = 200;

export class MetricFeed {
  readonly #context: FeedContext;
  readonly #input: MetricInput;
  readonly #warned = new Set<string>();
  #cursors = new Cursors();
  #metrics: readonly MetricDefinition[] = [];
  #counted: readonly string[];
  #startedMs: number;
  #caughtUpMs = Date.now();
  #running = new AbortController();

  constructor(context: FeedContext, { input, cursor, counted = [], startedMs = 0 }: SavedFeed) {
    this.#context = context;
    this.#input = input;
    this.#counted = counted;
    this.#startedMs = startedMs;
    if (cursor !== undefined) this.#cursors.apply(FeedCursor.decode(Buffer.from(cursor, "base64")));
  }

  get lagMs(): number {
    return Date.now() - this.#caughtUpMs;
  }

  get saved(): SavedFeed {
    const [known] = this.#cursors.all;
    const cursor = known && Buffer.from(FeedCursor.encode(known).finish()).toString("base64");
    return { input: this.#input, cursor, counted: this.#counted, startedMs: this.#startedMs };
  }

  /** Replaces the metrics. Resolves once the new ones have reached the end of the files, unless the feed stops first. */
  async count(metrics: readonly MetricDefinition[]): Promise<void> {
    const identities = metrics.map(identityOf);
    if (isDeepStrictEqual(identities, this.#metrics.map(identityOf))) return;
    this.stop();
    this.#running = new AbortController();
    this.#metrics = metrics;
    this.#warned.clear();
    this.#counted = identities.filter((identity) => this.#counted.includes(identity));
    if (this.#counted.length === 0) this.#cursors = new Cursors();
    await new Promise<void>((resolve) => void this.#run(this.#running.signal, resolve));
  }

  stop(): void {
    this.#running.abort();
  }

  async #run(signal: AbortSignal, onCounting: () => void): Promise<void> {
    const { source } = this.#input;
    for (let failures = 0; !signal.aborted; await sleep(RETRY_MS, undefined, { ref: false })) {
      try {
        // A link into another source must not show its text to a scraper who may read only this one.
        for await (const batch of this.#context.feeds.follow(this.#request(), [source], signal)) {
          if (signal.aborted) return;
          this.#add(batch);
          if (batch.tally?.caughtUpMs !== undefined) failures = 0;
          if (this.#counted.length === this.#metrics.length) onCounting();
        }
      } catch (error) {
        // A reload of the sources also interrupts a feed.
        failures += 1;
        if (failures === 2)
          this.#context.log.warn(
            { source, reason: messageOf(error) },
            "Cannot follow a source for its metrics; retrying",
          );
      }
    }
  }

  #request(): FeedRequest {
    const [{ source, glob }, [cursor]] = [this.#input, this.#cursors.all];
    if (cursor === undefined) [this.#startedMs, this.#counted] = [Date.now(), this.#metrics.map(identityOf)];
    const resumed = this.#metrics.filter((metric) => this.#counted.includes(identityOf(metric)));
    return {
      ...{ source, cursor, node: this.#context.node },
      query: { search: "", inputs: [glob], before: 0, after: 0 },
      ageMs: cursor && Math.max(0, Date.now() - this.#startedMs),
      metrics: { resumed, joining: this.#metrics.filter((metric) => !resumed.includes(metric)) },
    };
  }

  #add({ tally, gaps, ...positions }: TalliedBatch): void {
    const [{ table }, nowMs] = [this.#context, Date.now()];
    this.#cursors.apply(positions);
    for (const [name, counts] of tally?.counts ?? []) table.add(name, counts, nowMs);
    for (const warning of tally?.warnings ?? []) this.#warn(`${warning.metric} ${warning.reason}`, warning);
    for (const { message } of gaps) this.#warn(message, { reason: message });
    if (gaps.length > 0) for (const { name } of this.#metrics) table.add(name, { gaps: gaps.length }, nowMs);
    if (tally?.caughtUpMs === undefined) return;
    this.#caughtUpMs = tally.caughtUpMs;
    if (this.#counted.length < this.#metrics.length) this.#counted = this.#metrics.map(identityOf);
  }

  #warn(key: string, fields: Readonly<Record<string, string>>): void {
    if (this.#warned.has(key) || this.#warned.size >= MAX_WARNINGS) return;
    this.#warned.add(key);
    this.#context.log.warn({ source: this.#input.source, ...fields }, "A metric from logs may be incomplete");
  }
}
