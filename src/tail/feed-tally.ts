/** What a feed has counted since its last batch. The counts travel with the positions that they lead to, so each line counts once. */

import { getOrCreate } from "../base/get-or-create.js";
import type { FeedBatch } from "../generated/logmr/v1/tail.js";
import type { ResultTable } from "../job/result.js";
import { ChunkCounter, type CountSink } from "./chunk-counter.js";
import { addTo, labelKeyOf, type MetricCounts, type MetricQuery } from "./metric-query.js";

export interface FeedMetrics {
  /** These count from the feed's cursor. */
  readonly resumed: readonly MetricQuery[];
  /** These count once the feed has reached the end of the files. */
  readonly joining: readonly MetricQuery[];
}

export interface Tally {
  /** By the name of the metric. */
  readonly counts: Map<string, MetricCounts>;
  readonly warnings: Readonly<Record<"metric" | "file" | "reason", string>>[];
  /** Set if the feed has read everything that was written before this time, in Unix milliseconds. */
  caughtUpMs?: number;
}

/** A feed with metrics has a tally in place of records. */
export type TalliedBatch = FeedBatch & { readonly tally?: Tally };

/** A batch is due once it has this many label sets. */
const MAX_BATCH_SERIES = 2_000;

export class FeedTally implements CountSink {
  metrics: readonly MetricQuery[];
  readonly #all: readonly MetricQuery[];
  #tally: Tally = { counts: new Map(), warnings: [] };

  constructor({ resumed, joining }: FeedMetrics) {
    this.metrics = resumed;
    this.#all = joining.length === 0 ? resumed : [...resumed, ...joining];
  }

  get isFull(): boolean {
    return [...this.#tally.counts.values()].reduce((sum, { series }) => sum + series.size, 0) >= MAX_BATCH_SERIES;
  }

  /** Returns the scanner for one log. `format` is that of the feed's query. */
  newCounter(format: string | undefined): ChunkCounter {
    return new ChunkCounter(this, format);
  }

  /** `timeMs` is the Unix time of the poll whose lines have all been read. */
  markCaughtUp(timeMs: number): void {
    this.#tally.caughtUpMs = timeMs;
    this.metrics = this.#all;
  }

  take(): Tally {
    const tally = this.#tally;
    this.#tally = { counts: new Map(), warnings: [] };
    return tally;
  }

  add(metric: MetricQuery, { rows, counters }: ResultTable): void {
    const counts = this.#countsOf(metric);
    const { length } = metric.labels;
    counts.unparsed += counters.unparsed;
    for (const row of rows) {
      const [matches = 0, sum = matches, count = matches, ...buckets] = row.slice(length).map(Number);
      counts.skipped += matches - count;
      if (count === 0) continue;
      const key = labelKeyOf(
        metric,
        row.slice(0, length).map((value) => String(value ?? "")),
      );
      addTo(
        getOrCreate(counts.series, key, () => []),
        metric.buckets === undefined ? [sum] : [sum, count, ...buckets],
      );
    }
  }

  fail(metric: MetricQuery, file: string, problem: string): void {
    this.#countsOf(metric).gaps += 1;
    this.warn(metric, file, `lines are not counted: ${problem.split("\n")[0]}`);
  }

  warn({ name }: MetricQuery, file: string, reason: string): void {
    this.#tally.warnings.push({ metric: name, file, reason });
  }

  #countsOf({ name }: MetricQuery): MetricCounts {
    return getOrCreate(this.#tally.counts, name, () => ({ series: new Map(), skipped: 0, unparsed: 0, gaps: 0 }));
  }
}
