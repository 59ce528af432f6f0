/**
 * Keeps control messages within one semantics version. Only the protocols in {@link CROSSES_VERSIONS} travel bare, and their messages
 * only gain optional fields. Every other message has this envelope, and a node of another version drops it:
 *
 *   0  1  the tag `envelope`
 *   1  2  the sender's semantics version, little-endian
 *   3     the message, which starts with its own tag
 */

import type { NodeId } from "../base/ids.js";
import type { PeerNetwork, PeerNetworkHandlers } from "../ports/peer-network.js";
import { CONTROL_TAGS } from "./control-tags.js";
import { withHandlers } from "./side-channel.js";

const { membership, reach, hello, revocations, clock, tokens, sso, envelope } = CONTROL_TAGS;

/** What keeps a cluster together, and its users signed in, while its nodes are upgraded. */
const CROSSES_VERSIONS: ReadonlySet<number | undefined> = new Set([
  membership,
  reach,
  hello,
  revocations,
  clock,
  tokens,
  sso,
]);

/** Wraps the network of a node with this semantics version. */
export function withVersionEnvelope(network: PeerNetwork, semanticsVersion: number): PeerNetwork {
  const header = Buffer.of(envelope, 0, 0);
  header.writeUInt16LE(semanticsVersion, 1);
  const seal = (message: Uint8Array): Uint8Array =>
    CROSSES_VERSIONS.has(message[0]) ? message : Buffer.concat([header, message]);
  const opening =
    (receive: PeerNetworkHandlers["onMessage"]) =>
    (from: NodeId, bytes: Uint8Array): void => {
      if (CROSSES_VERSIONS.has(bytes[0])) receive(from, bytes);
      else if (header.equals(bytes.subarray(0, header.length))) receive(from, bytes.subarray(header.length));
    };
  return {
    ...withHandlers(network, ({ onMessage, onGossip }) => ({
      onMessage: opening(onMessage),
      onGossip: opening(onGossip),
    })),
    send: (to, message) => network.send(to, seal(message)),
    publish: (message) => network.publish(seal(message)),
  };
}
