/**
 * The handshake that opens every connection. Both nodes decide from the same two messages whether they belong to the
 * same cluster, before they exchange any member records.
 */

import { decodeValidJson } from "../../base/json-bytes.js";
import { isFlag, oneOf, unionOf } from "../../base/json-shape.js";

export interface Hello {
  readonly kind: "hello";
  /** The sender's cluster ID: 20 hex digits. */
  readonly cluster: string;
  /** The sender has always been alone, or joined other such nodes within the last minute. */
  readonly isFresh: boolean;
  /** `join` if the sender reached the receiver through one of its seed addresses. */
  readonly sought: "join" | "member";
  /** The sender has at least one seed. */
  readonly isSeeking: boolean;
  /** The receiver is in the sender's member table. */
  readonly isKnown: boolean;
  /** The sender has received the receiver's hello. */
  readonly isHeard: boolean;
}

/** Decides whether two nodes belong to the same cluster. */
export function belongToSameCluster(left: Hello, right: Hello): boolean {
  if (left.cluster === right.cluster || left.isKnown || right.isKnown) return true;
  return mayJoin(left, right) || mayJoin(right, left);
}

/**
 * `--join` never moves a node out of an established cluster. A new node without seeds is adopted by any node that joins
 * it.
 */
const mayJoin = (joiner: Hello, host: Hello): boolean =>
  joiner.sought === "join" && (joiner.isFresh || (host.isFresh && !host.isSeeking));

export type ClusterClaim = Pick<Hello, "cluster" | "isFresh">;

/** Returns the ID that both nodes adopt: that of the established cluster, or else the lower one. */
export function sharedCluster(left: ClusterClaim, right: ClusterClaim): string {
  if (left.isFresh !== right.isFresh) return left.isFresh ? right.cluster : left.cluster;
  return [left.cluster, right.cluster].sort()[0] ?? left.cluster;
}

const DIGITS = /^[0-9a-f]{20}$/;

export const isClusterName = (value: unknown): value is string => typeof value === "string" && DIGITS.test(value);

const MAX_BYTES = 1024;

const isHello = unionOf<Hello>({
  hello: {
    cluster: isClusterName,
    sought: oneOf(["join", "member"]),
    isFresh: isFlag,
    isSeeking: isFlag,
    isKnown: isFlag,
    isHeard: isFlag,
  },
});

/** Returns undefined if the bytes are not a valid hello. */
export function decodeHello(bytes: Uint8Array): Hello | undefined {
  if (bytes.length > MAX_BYTES) return undefined;
  return decodeValidJson(bytes, isHello);
}
