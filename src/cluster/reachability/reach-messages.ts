/** Messages about unreachable ports, encoded as JSON. Invalid messages are ignored. */

import type { NodeId } from "../../base/ids.js";
import { decodeValidJson } from "../../base/json-bytes.js";
import { type Check, isShortText, listOf, objectWith, oneOf, optional, unionOf } from "../../base/json-shape.js";
import type { PortKind, PortProblem } from "./blocked-port.js";

export type ReachMessage =
  /** The sender cannot reach `target` and asks the receiver to try. */
  | { readonly kind: "try"; readonly target: NodeId }
  /** Reply to `try`: the sender can reach `target`. */
  | { readonly kind: "reaches"; readonly target: NodeId }
  /** The sender cannot connect to the receiver. Repeated while the problem lasts. */
  | ({ readonly kind: "unreached" } & PortProblem)
  /** The sender can connect to the receiver again. */
  | { readonly kind: "reached" };

const MAX_BYTES = 4096;
const PORTS: readonly PortKind[] = ["peer-to-peer", "gRPC"];

const PROBLEM = { port: oneOf(PORTS), address: isShortText, why: isShortText, cameFrom: optional(isShortText) };

const isReachMessage = unionOf<ReachMessage>({
  try: { target: isShortText },
  reaches: { target: isShortText },
  unreached: PROBLEM,
  reached: {},
});

export function decodeReachMessage(bytes: Uint8Array): ReachMessage | undefined {
  if (bytes.length > MAX_BYTES) return undefined;
  return decodeValidJson(bytes, isReachMessage);
}

const MAX_PORTS = 64;
const MAX_REPORTERS = 4096;

/** Validates the `blocked` field of a member record. */
export const areBlockedPorts: Check = listOf(
  objectWith({ ...PROBLEM, from: listOf(isShortText, MAX_REPORTERS) }),
  MAX_PORTS,
);
