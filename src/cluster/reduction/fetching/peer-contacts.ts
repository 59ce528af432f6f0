/**
 * When each peer was last heard on any pull. A peer's replies share one connection, so a reply or a heartbeat may wait behind
 * the data of other pulls.
 */

import { BoundedMap } from "../../../base/bounded-map.js";
import type { NodeId } from "../../../base/ids.js";

/** A peer that is dropped is judged by the reports of each pull alone. */
const MAX_PEERS = 4096;

export class PeerContacts {
  readonly #heardAtMs = new BoundedMap<NodeId, number>(MAX_PEERS);
  readonly #receivedAtMs = new BoundedMap<NodeId, number>(MAX_PEERS);

  /** `hasData`: the message was a slice or a bucket, or a part of one. */
  record(peer: NodeId, nowMs: number, hasData: boolean): void {
    this.#heardAtMs.set(peer, nowMs);
    if (hasData) this.#receivedAtMs.set(peer, nowMs);
  }

  heardAtMs(peer: NodeId): number {
    return this.#heardAtMs.get(peer) ?? Number.NEGATIVE_INFINITY;
  }

  receivedAtMs(peer: NodeId): number {
    return this.#receivedAtMs.get(peer) ?? Number.NEGATIVE_INFINITY;
  }
}
