/** Computes a node's metrics from its own logs. The metrics with the same input share a feed. */

import { existsSync, rmSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { groupBy } from "../../base/group-by.js";
import { messageOf } from "../../base/message-of.js";
import { MINUTE_MS } from "../../base/time-units.js";
import { includesSource, type Sources } from "../../job/submitter.js";
import type { Log } from "../../ports/log.js";
import { readPrivateText, writePrivateText } from "../../runtime/private-file.js";
import { type FeedContext, MetricFeed, type SavedFeed } from "./metric-feed.js";
import type { MetricDefinition } from "./metrics-file.js";
import { type MetricValues, type SavedValues, SeriesTable } from "./series-table.js";

const STATE_FILE = "metrics.json";
/** How long a starting node waits for the feeds to find the ends of their files. */
const START_MS = 10_000;

interface SavedState {
  readonly values: readonly SavedValues[];
  readonly feeds: readonly SavedFeed[];
}

export interface ScrapedMetric extends MetricValues {
  /** How long ago all of its logs were last read to their ends. */
  readonly lagMs: number;
}

export class LogMetrics {
  readonly #context: FeedContext;
  readonly #path: string;
  readonly #expiry: NodeJS.Timeout;
  /** By their input, as JSON. */
  #feeds: ReadonlyMap<string, MetricFeed>;
  #isStopped = false;

  /** Takes over the state of a graceful shutdown. `name` is the node's. */
  constructor(
    feeds: FeedContext["feeds"],
    dataDir: string,
    { name, log }: { readonly name: string; readonly log: Log },
  ) {
    this.#path = join(dataDir, STATE_FILE);
    const saved = takeState(this.#path, log);
    const table = new SeriesTable(saved?.values);
    this.#context = { feeds, node: name, log, table };
    this.#feeds = new Map(saved?.feeds.map((one) => [JSON.stringify(one.input), new MetricFeed(this.#context, one)]));
    this.#expiry = setInterval(() => table.expire(Date.now()), MINUTE_MS).unref();
  }

  /** Replaces the definitions at once. Resolves when all of them count new lines, or after a timeout. */
  async define(definitions: readonly MetricDefinition[]): Promise<void> {
    if (this.#isStopped) return;
    this.#context.table.define(definitions);
    const uses = definitions.flatMap((metric) => metric.inputs.map((input) => ({ metric, input })));
    const feeds = new Map<string, MetricFeed>();
    const started = Array.from(
      groupBy(uses, ({ input }) => JSON.stringify(input)),
      ([key, group]) => {
        const feed = this.#feeds.get(key) ?? new MetricFeed(this.#context, { input: group[0].input });
        feeds.set(key, feed);
        return feed.count(group.map(({ metric }) => metric));
      },
    );
    for (const [key, feed] of this.#feeds) if (!feeds.has(key)) feed.stop();
    this.#feeds = feeds;
    if (definitions.length === 0) return;
    const names = definitions.map(({ name }) => name);
    const counting = Promise.all(started).then(() => this.#context.log.info({ names }, "Computing metrics from logs"));
    await Promise.race([counting, sleep(START_MS, undefined, { ref: false })]);
  }

  /** Labels are log text, so a caller gets only the metrics whose sources it may read in full. */
  scrape(permitted: Sources): readonly ScrapedMetric[] {
    return this.#context.table.metrics.flatMap((values) => {
      const { inputs } = values.definition;
      if (!inputs.every(({ source }) => includesSource(permitted, source))) return [];
      return {
        ...values,
        lagMs: Math.max(0, ...inputs.map((one) => this.#feeds.get(JSON.stringify(one))?.lagMs ?? 0)),
      };
    });
  }

  /** Stops counting, and saves the values with the positions that they belong to. */
  stop(): void {
    this.#isStopped = true;
    clearInterval(this.#expiry);
    for (const feed of this.#feeds.values()) feed.stop();
    if (this.#feeds.size === 0) return;
    const state: SavedState = {
      values: this.#context.table.saved,
      feeds: Array.from(this.#feeds.values(), ({ saved }) => saved),
    };
    try {
      writePrivateText(this.#path, JSON.stringify(state));
    } catch (error) {
      this.#context.log.warn(
        { reason: messageOf(error) },
        "Cannot save the metrics from logs; they will restart at zero",
      );
    }
  }
}

/** Deletes the file. After a crash, its older values would look like a reset followed by a spike. */
function takeState(path: string, log: Log): SavedState | undefined {
  if (!existsSync(path)) return undefined;
  try {
    const { values, feeds }: SavedState = JSON.parse(readPrivateText(path));
    return { values: [...values], feeds: [...feeds] };
  } catch (error) {
    log.warn({ reason: messageOf(error) }, "Cannot read the saved metrics from logs; they restart at zero");
    return undefined;
  } finally {
    rmSync(path, { force: true });
  }
}
