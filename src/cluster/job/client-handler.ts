/** Handles status, watch, result and cancel requests, looking up jobs that this node does not have. */

import type { JobId, NodeId } from "../../base/ids.js";
import { take } from "../../base/take.js";
import { isRunning, type JobEntry } from "./job-entry.js";
import type { Caller, ClientAction } from "./job-events.js";
import { failedRecord } from "./job-record.js";
import type { JobTable } from "./job-table.js";
import type { Lookups } from "./lookups.js";

export interface ClientRequest {
  readonly caller: Caller;
  readonly action: ClientAction;
}

export class ClientHandler {
  readonly #table: JobTable;
  readonly #lookups: Lookups;
  /** Requests waiting for a lookup. */
  readonly #waiting = new Map<JobId, readonly ClientRequest[]>();

  constructor(table: JobTable, lookups: Lookups) {
    this.#table = table;
    this.#lookups = lookups;
  }

  get isBusy(): boolean {
    return this.#waiting.size > 0;
  }

  handle(nowMs: number, id: JobId, request: ClientRequest): void {
    const entry = this.#table.get(id);
    if (entry !== undefined) {
      this.#answer(nowMs, entry, request);
      return;
    }
    this.#waiting.set(id, [...(this.#waiting.get(id) ?? []), request]);
    this.#table.effects.push(
      ...this.#lookups.start(id, "everyone", this.#table.view, nowMs, this.#table.announced.get(id)?.node),
    );
  }

  /** Answers the waiting requests after a successful lookup. */
  found(nowMs: number, entry: JobEntry): void {
    for (const request of take(this.#waiting, entry.id) ?? []) this.#answer(nowMs, entry, request);
  }

  /** Fails the waiting requests. The members in `silent` did not answer and might have the job. */
  notFound(id: JobId, silent: readonly NodeId[]): void {
    for (const { caller, action } of take(this.#waiting, id) ?? []) {
      const nothing = { caller, status: undefined, silent };
      this.#table.effects.push(
        action === "result" ? { kind: "ended", record: undefined, ...nothing } : { kind: "status", ...nothing },
      );
    }
  }

  forget(caller: Caller): void {
    for (const entry of this.#table.active()) {
      const at = entry.clients.findIndex((client) => client.caller === caller);
      if (at >= 0) entry.clients.splice(at, 1);
    }
    for (const [id, requests] of this.#waiting) {
      const rest = requests.filter((request) => request.caller !== caller);
      if (rest.length > 0) this.#waiting.set(id, rest);
      else this.#waiting.delete(id);
    }
  }

  #answer(nowMs: number, entry: JobEntry, { caller, action }: ClientRequest): void {
    if (action === "status") {
      this.#table.effects.push({ kind: "status", caller, status: this.#table.statusOf(entry) });
      return;
    }
    entry.clients.push({ caller, action, lastSent: "" });
    if (action === "cancel" && isRunning(entry)) {
      const failure = { code: "CANCELLED" as const, message: "the job was cancelled" };
      this.#table.originate(nowMs, entry, failedRecord(entry.record, failure));
      return;
    }
    this.#table.settle(nowMs, entry);
    this.#table.scheduleWork(nowMs, entry);
  }
}
