/** Statistics of a load test: latencies, jobs per client, rejections and errors. */

import { type Percentiles, percentilesOf } from "../../bench/local/percentiles.js";

const SHOWN_ERRORS = 5;

export class Tally {
  refused = 0;
  /** Number of finished jobs per client. */
  readonly finished: number[];
  readonly #durations = new Map<string, number[]>();
  /** Latencies in the current interval, by kind of call. */
  #recent = new Map<string, number[]>();
  readonly #errors: string[] = [];
  #errorCount = 0;

  constructor(clients: number) {
    this.finished = Array.from({ length: clients }, () => 0);
  }

  recordLatency(name: string, durationMs: number): void {
    for (const durations of [this.#durations, this.#recent]) {
      const known = durations.get(name);
      if (known === undefined) durations.set(name, [durationMs]);
      else known.push(durationMs);
    }
  }

  /** Returns the latencies recorded since the previous call. */
  takeRecent(): Readonly<Record<string, Percentiles>> {
    const recent = this.#recent;
    this.#recent = new Map();
    return Object.fromEntries([...recent].map(([name, durations]) => [name, percentilesOf(durations)]));
  }

  failed(error: unknown): void {
    this.#errorCount += 1;
    if (this.#errors.length < SHOWN_ERRORS) this.#errors.push(error instanceof Error ? error.message : String(error));
  }

  get errorCount(): number {
    return this.#errorCount;
  }

  /** The first few error messages. */
  get errors(): readonly string[] {
    return this.#errors;
  }

  get jobs(): number {
    return this.finished.reduce((sum, count) => sum + count, 0);
  }

  /** By kind of call, in milliseconds. */
  latencies(): Readonly<Record<string, Percentiles>> {
    return Object.fromEntries([...this.#durations].map(([name, durations]) => [name, percentilesOf(durations)]));
  }
}

/**
 * Jain's fairness index (Jain, Chiu and Hawe, 1984): 1 if all counts are equal, and 1/n if one of n clients has
 * everything.
 */
export function fairnessOf(counts: readonly number[]): number {
  const sum = counts.reduce((total, count) => total + count, 0);
  const squares = counts.reduce((total, count) => total + count * count, 0);
  return squares === 0 ? Number.NaN : (sum * sum) / (counts.length * squares);
}
