/** The identity of this node's cluster, as persisted in the data directory. */

import { digestOf } from "../../base/digest.js";
import type { NodeId } from "../../base/ids.js";
import { decodeFields, encodeJson } from "../../base/json-bytes.js";
import {
  belongToSameCluster,
  type ClusterClaim,
  type Hello,
  isClusterName,
  sharedCluster,
} from "../membership/hello.js";
import type { Protocol } from "../protocol.js";

/** Key in the store. */
export const CLUSTER_STATE_KEY = "cluster";

const CLUSTER_DIGITS = 20;

/** Interval at which `metForMs` is persisted while the cluster is new. */
const WRITE_MS = 10_000;
/** Maximum time credited to one tick. */
const MAX_TICK_MS = 1_000;

interface StoredCluster {
  readonly cluster: string;
  /** Total time with other members, across restarts. Undefined if the node has always been alone. */
  readonly metForMs?: number;
  /** The cluster is established: `metForMs` reached a minute, or the node joined an established cluster. */
  readonly isGrown: boolean;
}

/** Methods that return a boolean return true if the state must be persisted. */
export class OwnCluster {
  readonly #protocol: Protocol;
  #stored: StoredCluster;
  /** Whether the state is in the data directory. */
  #isWritten: boolean;
  #tickedAtMs: number | undefined;

  /**
   * Without `kept`, starts a single-node cluster with an ID derived from the node ID. `certified` is the cluster ID in
   * the node's credentials.
   */
  constructor(self: NodeId, stored: Uint8Array | undefined, protocol: Protocol, certified?: string) {
    this.#protocol = protocol;
    const known = certified === undefined ? stored && decodeStored(stored) : { cluster: certified, isGrown: true };
    this.#isWritten = known !== undefined;
    this.#stored = known ?? { cluster: digestOf("cluster\n", self).slice(0, CLUSTER_DIGITS), isGrown: false };
  }

  get claim(): ClusterClaim {
    return { cluster: this.#stored.cluster, isFresh: !this.#stored.isGrown };
  }

  encode(): Uint8Array {
    this.#isWritten = true;
    return encodeJson(this.#stored);
  }

  /** Decides from the two hellos whether the peer belongs to this cluster. */
  isSameCluster(mine: Hello, theirs: Hello): boolean {
    return belongToSameCluster(mine, theirs);
  }

  /** Adopts the cluster ID shared with an admitted peer. */
  unite(other: ClusterClaim): boolean {
    const { cluster, isGrown, metForMs = 0 } = this.#stored;
    this.#stored = { cluster: sharedCluster(this.claim, other), isGrown: isGrown || !other.isFresh, metForMs };
    return !this.#isWritten || this.#stored.cluster !== cluster || this.#stored.isGrown !== isGrown;
  }

  /**
   * Call when members were restored from disk. Legacy versions stored no cluster ID, so their clusters count as
   * established.
   */
  hasHistory(): boolean {
    return this.#isWritten ? false : this.#establish();
  }

  tick(nowMs: number): boolean {
    const elapsedMs = Math.min(MAX_TICK_MS, nowMs - (this.#tickedAtMs ?? nowMs));
    this.#tickedAtMs = nowMs;
    const { metForMs, isGrown } = this.#stored;
    if (metForMs === undefined || isGrown) return false;
    this.#stored = { ...this.#stored, metForMs: metForMs + elapsedMs };
    if (metForMs + elapsedMs >= this.#protocol.freshMs) return this.#establish();
    return Math.floor(metForMs / WRITE_MS) !== Math.floor((metForMs + elapsedMs) / WRITE_MS);
  }

  #establish(): boolean {
    if (this.#stored.isGrown) return false;
    this.#stored = { ...this.#stored, isGrown: true };
    return true;
  }
}

function decodeStored(bytes: Uint8Array): StoredCluster | undefined {
  const { cluster, isGrown, metForMs } = decodeFields(bytes);
  if (!isClusterName(cluster) || typeof isGrown !== "boolean") return undefined;
  return { cluster, isGrown, ...(typeof metForMs === "number" ? { metForMs } : {}) };
}
