/** Handles replicas received from peers, and the outcomes of this node's own writes and replications. */

import type { NodeId } from "../../base/ids.js";
import { isTerminal } from "../../job/status.js";
import { announcementOf, type JobEntry, type Replica } from "./job-entry.js";
import type { Input } from "./job-events.js";
import { type JobRecord, recordVersion } from "./job-record.js";
import type { JobTable } from "./job-table.js";

export class ReplicaHandler {
  readonly #table: JobTable;

  constructor(table: JobTable) {
    this.#table = table;
  }

  /** Stores a replica for a peer. */
  replicate(nowMs: number, { caller, record }: Input<"replicate">): void {
    if (this.#table.refusesRetired(caller, record)) return;
    const entry = this.#table.adopt(nowMs, record);
    entry.kept = true;
    if (!isTerminal(record.state)) this.#table.flowControl.pace.noteWork(nowMs);
    if (!isSubsumedBy(entry.record, record)) {
      // The local record has a different plan or outcome and wins the merge. Notify the sender before it counts its
      // replicas.
      const message = announcementOf(entry, this.#table.view);
      this.#table.effects.push({ kind: "confirm", caller, durable: "declined" }, { kind: "publish", message });
      this.#table.settle(nowMs, entry);
      return;
    }
    const version = recordVersion(entry.record);
    if (entry.copies.get(this.#table.view.self)?.version === version) {
      this.#table.effects.push({ kind: "confirm", caller, durable: true });
    } else {
      entry.confirmations.push({ caller, version });
    }
    this.#table.settle(nowMs, entry);
    this.#table.scheduleWork(nowMs, entry);
  }

  /** Handles the outcome of a local write. */
  stored(nowMs: number, { jobId, version, durable }: Input<"stored">): void {
    const entry = this.#table.get(jobId);
    if (entry === undefined) return;
    if (recordVersion(entry.record) === version) {
      if (durable) this.#recordReplica(entry, this.#table.view.self, { version, incarnation: 0 });
      else entry.refusals.add(this.#table.view.self);
    }
    const waiting = entry.confirmations.splice(0);
    for (const confirmation of waiting) {
      if (confirmation.version !== version) entry.confirmations.push(confirmation);
      else this.#table.effects.push({ kind: "confirm", caller: confirmation.caller, durable });
    }
    this.#table.settle(nowMs, entry);
  }

  /** Handles a peer's reply to a replica. */
  replicated(nowMs: number, { jobId, version, to, incarnation, durable }: Input<"replicated">): void {
    const entry = this.#table.get(jobId);
    if (entry !== undefined && typeof durable === "boolean" && version === recordVersion(entry.record)) {
      if (durable) this.#recordReplica(entry, to, { version, incarnation });
      else entry.refusals.add(to);
      this.#table.settle(nowMs, entry);
    }
    this.#table.answered(nowMs, to, { id: jobId, version }, durable === true || durable === "declined");
  }

  #recordReplica(entry: JobEntry, by: NodeId, copy: Replica): void {
    entry.copies.set(by, copy);
    entry.refusals.delete(by);
  }
}

/**
 * Tests whether storing `record` also makes `incoming` durable: the same manifest, or for a finished job the same
 * outcome.
 */
const isSubsumedBy = (record: JobRecord, incoming: JobRecord): boolean =>
  isTerminal(incoming.state)
    ? recordVersion(record) === recordVersion(incoming)
    : record.manifestDigest === incoming.manifestDigest;
