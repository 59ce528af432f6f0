/**
 * Samples the private memory of processes. File-backed pages, such as a node's memory-mapped store, are tracked
 * separately because the kernel can reclaim them.
 */

import { readFileSync } from "node:fs";
import { median } from "../../bench/local/measure.js";

const EVERY_MS = 2_000;
/**
 * Growth compares medians over windows of this length. V8 releases empty pages in batches every one to three minutes,
 * so a shorter window would be noisy.
 */
const WINDOW_MS = 120_000;

interface Sample {
  readonly atMs: number;
  readonly bytes: number;
  /** Includes file-backed pages. */
  readonly residentBytes: number;
}

export class MemoryWatch {
  readonly #samples: ReadonlyMap<number, Sample[]>;
  readonly #timer: NodeJS.Timeout;

  constructor(pids: readonly number[]) {
    this.#samples = new Map(pids.map((pid) => [pid, []]));
    this.#timer = setInterval(() => this.#sample(), EVERY_MS);
    this.#sample();
  }

  stop(): void {
    clearInterval(this.#timer);
  }

  get peakBytes(): number {
    return Math.max(...[...this.#samples.values()].flat().map(({ bytes }) => bytes));
  }

  get peakResidentBytes(): number {
    return Math.max(...[...this.#samples.values()].flat().map(({ residentBytes }) => residentBytes));
  }

  /**
   * Returns the largest ratio of a process's final memory to its memory after `warmUpMs`. NaN if the two windows
   * overlap.
   */
  growthSince(warmUpMs: number): number {
    return Math.max(...[...this.#samples.values()].map((samples) => growthOf(samples, warmUpMs)));
  }

  /** Like `growthSince`, but includes file-backed pages. */
  residentGrowthSince(warmUpMs: number): number {
    const resident = (samples: readonly Sample[]) => samples.map(({ atMs, residentBytes: bytes }) => ({ atMs, bytes }));
    return Math.max(...[...this.#samples.values()].map((samples) => growthOf(resident(samples), warmUpMs)));
  }

  /** Returns the total memory of all processes at each sample, in MiB. */
  series(): readonly number[] {
    const all = [...this.#samples.values()];
    const sampleCount = Math.min(...all.map((samples) => samples.length));
    return Array.from({ length: sampleCount }, (_, sample) => {
      const bytes = all.reduce((sum, samples) => sum + (samples[sample]?.bytes ?? 0), 0);
      return Math.round(bytes / 1024 ** 2);
    });
  }

  #sample(): void {
    const atMs = performance.now();
    for (const [pid, samples] of this.#samples) {
      const memory = memoryOf(pid);
      if (memory !== undefined) samples.push({ atMs, ...memory });
    }
  }
}

export function growthOf(samples: readonly Pick<Sample, "atMs" | "bytes">[], warmUpMs: number): number {
  const [startMs = 0, endMs = 0] = [samples[0]?.atMs, samples.at(-1)?.atMs];
  const between = (fromMs: number, toMs: number): number =>
    median(samples.filter(({ atMs }) => atMs >= fromMs && atMs <= toMs).map(({ bytes }) => bytes));
  const firstMs = startMs + warmUpMs;
  if (endMs - WINDOW_MS < firstMs + WINDOW_MS) return Number.NaN;
  return between(endMs - WINDOW_MS, endMs) / between(firstMs, firstMs + WINDOW_MS);
}

/** Returns undefined if the process has exited. */
function memoryOf(pid: number): Omit<Sample, "atMs"> | undefined {
  try {
    const status = readFileSync(`/proc/${pid}/status`, "utf8");
    const bytesOf = (name: string): number =>
      Number(new RegExp(`^${name}:\\s+(\\d+) kB$`, "m").exec(status)?.[1] ?? Number.NaN) * 1024;
    const residentBytes = bytesOf("VmRSS");
    return Number.isNaN(residentBytes) ? undefined : { bytes: residentBytes - bytesOf("RssFile"), residentBytes };
  } catch {
    return undefined;
  }
}
