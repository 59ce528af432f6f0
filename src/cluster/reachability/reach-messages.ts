/** Messages about unreachable ports, encoded as JSON. Invalid messages are ignored. */

import type { NodeId } from "../../base/ids.js";
import { decodeValidJson, encodeJson, isObject } from "../../base/json-bytes.js";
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
const MAX_TEXT = 256;
const PORTS: readonly PortKind[] = ["peer-to-peer", "gRPC"];

type Fields = { readonly [name: string]: unknown };

const isText = (value: unknown): boolean => typeof value === "string" && value.length <= MAX_TEXT;

const isProblem = ({ port, address, why, cameFrom }: Fields): boolean =>
  PORTS.some((known) => known === port) &&
  isText(address) &&
  isText(why) &&
  (cameFrom === undefined || isText(cameFrom));

/** The mapped type forces a validator for every kind. */
const CHECKS: { readonly [kind in ReachMessage["kind"]]: (message: Fields) => boolean } = {
  try: ({ target }) => isText(target),
  reaches: ({ target }) => isText(target),
  unreached: isProblem,
  reached: () => true,
};

const isReachMessage = (message: unknown): message is ReachMessage =>
  isObject(message) && typeof message.kind === "string" && Object.hasOwn(CHECKS, message.kind)
    ? CHECKS[message.kind as ReachMessage["kind"]](message)
    : false;

export const encodeReachMessage = (message: ReachMessage): Uint8Array => encodeJson(message);

export function decodeReachMessage(bytes: Uint8Array): ReachMessage | undefined {
  if (bytes.length > MAX_BYTES) return undefined;
  return decodeValidJson(bytes, isReachMessage);
}

const MAX_PORTS = 64;
const MAX_REPORTERS = 4096;

/** Validates the `blocked` field of a member record. */
export const areBlockedPorts = (value: unknown): boolean =>
  Array.isArray(value) &&
  value.length <= MAX_PORTS &&
  value.every(
    (port) =>
      isObject(port) &&
      isProblem(port) &&
      Array.isArray(port.from) &&
      port.from.length <= MAX_REPORTERS &&
      port.from.every(isText),
  );
