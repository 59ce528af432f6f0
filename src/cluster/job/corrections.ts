/**
 * Job outcomes that replaced an earlier outcome. They are announced repeatedly with backoff, because a node that was
 * unreachable still shows the old outcome and has no reason to ask.
 */

import type { JobId } from "../../base/ids.js";
import type { Protocol } from "../protocol.js";

/** Maximum backoff, which bounds how long a lost announcement goes unrepaired. */
const MAX_PAUSE_MS = 600_000;

interface Correction {
  readonly pauseMs: number;
  readonly dueAtMs: number;
}

export class Corrections {
  readonly #protocol: Protocol;
  readonly #jobs = new Map<JobId, Correction>();

  constructor(protocol: Protocol) {
    this.#protocol = protocol;
  }

  add(id: JobId, nowMs: number): void {
    this.#jobs.set(id, { pauseMs: this.#protocol.antiEntropyMs, dueAtMs: nowMs });
  }

  delete(id: JobId): void {
    this.#jobs.delete(id);
  }

  /** Resets the backoff after a view change, since new members may have missed the announcements. */
  hurry(nowMs: number): void {
    for (const id of this.#jobs.keys()) this.add(id, nowMs);
  }

  due(nowMs: number): readonly JobId[] {
    return [...this.#jobs].flatMap(([id, { dueAtMs }]) => (nowMs < dueAtMs ? [] : [id]));
  }

  told(id: JobId, nowMs: number): void {
    const { pauseMs = this.#protocol.antiEntropyMs } = this.#jobs.get(id) ?? {};
    this.#jobs.set(id, { pauseMs: Math.min(MAX_PAUSE_MS, 2 * pauseMs), dueAtMs: nowMs + pauseMs });
  }
}
