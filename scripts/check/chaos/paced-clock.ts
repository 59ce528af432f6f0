/**
 * A clock for deadlines on a shared machine. It stops while a node's event loop is waiting for a CPU, so that machine
 * load does not cause false timeouts.
 */

import { readFileSync } from "node:fs";
import { setTimeout as pause } from "node:timers/promises";

const TICK_MS = 100;
/** Minimum fraction of elapsed time that counts, so that every wait ends. */
const MIN_SHARE = 1 / 20;
const POLL_MS = 100;

/** Returns how long a process's main thread has waited for a CPU, or 0 if unknown. */
function waitedMsOf(pid: number): number {
  try {
    return Number(readFileSync(`/proc/${pid}/schedstat`, "utf8").split(" ")[1]) / 1e6;
  } catch {
    return 0;
  }
}

/** Returns how much of `elapsedMs` counts, given each process's wait time during it. */
export function countedMs(elapsedMs: number, waitedMs: readonly number[]): number {
  return Math.max(elapsedMs * MIN_SHARE, elapsedMs - Math.max(0, ...waitedMs));
}

export class PacedClock {
  readonly #pids: () => readonly number[];
  readonly #waitedMs = new Map<number, number>();
  #timer: NodeJS.Timeout | undefined;
  #tickedAtMs = performance.now();
  #nowMs = 0;

  /** `pids` returns the processes whose wait time stops the clock. */
  constructor(pids: () => readonly number[]) {
    this.#pids = pids;
  }

  start(): void {
    this.#tickedAtMs = performance.now();
    this.#timer = setInterval(() => this.#tick(), TICK_MS);
  }

  stop(): void {
    clearInterval(this.#timer);
  }

  /** Monotonic time since the clock was started. */
  nowMs(): number {
    return this.#nowMs;
  }

  async sleep(durationMs: number): Promise<void> {
    const endMs = this.#nowMs + durationMs;
    while (this.#nowMs < endMs) await pause(Math.min(TICK_MS, endMs - this.#nowMs));
  }

  /** Polls until `poll` returns a value. Returns undefined after `timeoutMs`. */
  async until<Found>(poll: () => Promise<Found | undefined>, timeoutMs: number): Promise<Found | undefined> {
    const endMs = this.#nowMs + timeoutMs;
    for (;;) {
      const found = await poll();
      if (found !== undefined) return found;
      if (this.#nowMs > endMs) return undefined;
      await pause(POLL_MS);
    }
  }

  #tick(): void {
    const nowMs = performance.now();
    const waits = this.#pids().map((pid) => {
      const waitedMs = waitedMsOf(pid);
      const sinceMs = waitedMs - (this.#waitedMs.get(pid) ?? waitedMs);
      this.#waitedMs.set(pid, waitedMs);
      return sinceMs;
    });
    this.#nowMs += countedMs(nowMs - this.#tickedAtMs, waits);
    this.#tickedAtMs = nowMs;
  }
}
