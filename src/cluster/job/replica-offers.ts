/**
 * Asks peers which finished jobs they still store, so that a restart resends only the missing records. A peer answers from
 * the records that it has written or verified in its current run, so a lost or damaged one counts as missing.
 */

import { getOrCreate } from "../../base/get-or-create.js";
import type { NodeId } from "../../base/ids.js";
import { generationOf, type Member } from "../member.js";
import { isRunning, type JobEntry } from "./job-entry.js";
import type { JobEffect } from "./job-events.js";
import { MAX_OFFERED_RECORDS, type OfferedRecord } from "./job-messages.js";

/** After this many offers without a reply, the record itself is sent. Calls may still work where messages get lost. */
const MAX_ATTEMPTS = 3;

export class ReplicaOffers {
  readonly #queued = new Map<NodeId, { readonly incarnation: number; readonly records: OfferedRecord[] }>();

  /** Queues an offer of this version of a record. Returns false if the record must be sent instead. */
  add(entry: JobEntry, version: string, { id, incarnation }: Member): boolean {
    if (!isWorthAsking(entry, id)) return false;
    const generation = generationOf(incarnation);
    const known = entry.offers?.get(id);
    const offer = known?.generation === generation ? known : { generation, attempts: 0, isMissing: false };
    if (offer.isMissing || offer.attempts >= MAX_ATTEMPTS) return false;
    offer.attempts += 1;
    entry.offers = (entry.offers ?? new Map()).set(id, offer);
    getOrCreate(this.#queued, id, () => ({ incarnation, records: [] })).records.push({ jobId: entry.id, version });
    return true;
  }

  /** Appends the queued offers to `effects`, in as few messages as possible. */
  flush(effects: JobEffect[]): void {
    for (const [to, { incarnation, records }] of this.#queued) {
      while (records.length > 0) {
        const message = { kind: "offer", incarnation, records: records.splice(0, MAX_OFFERED_RECORDS) } as const;
        effects.push({ kind: "send", to, message });
      }
      this.#queued.delete(to);
    }
  }
}

/** Whether the peer may already store the record, and no client would wait for its answer. */
function isWorthAsking(entry: JobEntry, peer: NodeId): boolean {
  if (isRunning(entry) || entry.submits.length > 0 || entry.clients.length > 0) return false;
  // The receiver of a new version first waits for the originator's announcement.
  if (entry.settledIn === undefined) return !entry.isOriginator && entry.sentAtMs.has(peer);
  // An originator has seen every confirmation, so it knows that a new successor lacks the record.
  return !entry.isOriginator || entry.copies.has(peer);
}
