/**
 * Job outcomes that replaced an earlier outcome. They are announced repeatedly with backoff, because a node that was
 * unreachable still shows the old outcome and has no reason to ask.
 */

import type { JobId } from "../../base/ids.js";
import type { Protocol } from "../protocol.js";

/** Maximum backoff, which bounds how long a lost announcement goes unrepaired. */
const MAX_BACKOFF_MS = 600_000;

interface Correction {
  readonly backoffMs: number;
  readonly dueAtMs: number;
}

export class Corrections {
  readonly #protocol: Protocol;
  readonly #jobs = new Map<JobId, Correction>();

  constructor(protocol: Protocol) {
    this.#protocol = protocol;
  }

  add(id: JobId, nowMs: number): void {
    this.#jobs.set(id, { backoffMs: this.#protocol.antiEntropyMs, dueAtMs: nowMs });
  }

  delete(id: JobId): void {
    this.#jobs.delete(id);
  }

  /** Resets the backoff after a view change, since new members may have missed the announcements. */
  resetBackoff(nowMs: number): void {
    for (const id of this.#jobs.keys()) this.add(id, nowMs);
  }

  due(nowMs: number): readonly JobId[] {
    return [...this.#jobs].flatMap(([id, { dueAtMs }]) => (nowMs < dueAtMs ? [] : [id]));
  }

  announced(id: JobId, nowMs: number): void {
    const { backoffMs = this.#protocol.antiEntropyMs } = this.#jobs.get(id) ?? {};
    this.#jobs.set(id, { backoffMs: Math.min(MAX_BACKOFF_MS, 2 * backoffMs), dueAtMs: nowMs + backoffMs });
  }
}
