/**
 * Cancels the jobs of searches and pages whose clients are gone. A client may move to another node, so the nodes at which clients
 * wait announce that, and the root decides.
 */

import type { JobId } from "../../base/ids.js";
import type { Protocol } from "../protocol.js";
import { isRunning, type JobEntry } from "./job-entry.js";
import { MAX_BEACON_JOBS } from "./job-messages.js";
import { failedRecord } from "./job-record.js";
import type { JobTable } from "./job-table.js";

/** A longer pause between two ticks was a stall of this node, during which it could not hear from others. */
const MAX_TICK_MS = 1_000;

const ABANDONED = { code: "CANCELLED", message: "the job was cancelled, because its client is gone" } as const;

export class CallerWatch {
  readonly #table: JobTable;
  readonly #protocol: Protocol;
  /** How long each job has had no known client. */
  readonly #aloneMs = new WeakMap<JobEntry, number>();
  #tickedAtMs = 0;
  #announceAtMs: number | undefined;

  constructor(table: JobTable, protocol: Protocol) {
    this.#table = table;
    this.#protocol = protocol;
  }

  /** Clients wait for these jobs at another node. */
  onAwaited(ids: readonly JobId[]): void {
    for (const entry of ids.flatMap((id) => this.#table.get(id) ?? [])) this.#aloneMs.delete(entry);
  }

  tick(nowMs: number): void {
    const elapsedMs = Math.min(MAX_TICK_MS, nowMs - this.#tickedAtMs);
    this.#tickedAtMs = nowMs;
    const awaited: JobId[] = [];
    for (const entry of this.#table.active()) {
      if (!isRunning(entry) || entry.record.manifest.endsWithCaller !== true) continue;
      const isAwaited = entry.clients.length + entry.submits.length > 0;
      const aloneMs = isAwaited ? 0 : (this.#aloneMs.get(entry) ?? 0) + elapsedMs;
      this.#aloneMs.set(entry, aloneMs);
      if (isAwaited) awaited.push(entry.id);
      else if (entry.rootHere && aloneMs > this.#protocol.abandonedMs)
        this.#table.originate(nowMs, entry, failedRecord(entry.record, ABANDONED));
    }
    this.#announce(nowMs, awaited);
  }

  /** Most jobs end before the first announcement. */
  #announce(nowMs: number, ids: readonly JobId[]): void {
    const nextMs = nowMs + this.#protocol.awaitedMs;
    this.#announceAtMs = ids.length === 0 ? undefined : (this.#announceAtMs ?? nextMs);
    if (this.#announceAtMs === undefined || nowMs < this.#announceAtMs) return;
    this.#announceAtMs = nextMs;
    for (let first = 0; first < ids.length; first += MAX_BEACON_JOBS) {
      const message = { kind: "awaited", jobIds: ids.slice(first, first + MAX_BEACON_JOBS) } as const;
      this.#table.effects.push({ kind: "publish", message });
    }
  }
}
