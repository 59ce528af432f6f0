/** Lets a small protocol outside the driver share the peer network. Its messages are a tag byte followed by JSON. */

import type { NodeId } from "../base/ids.js";
import { decodeFields, encodeJson } from "../base/json-bytes.js";
import type { PeerNetwork, PeerNetworkHandlers } from "../ports/peer-network.js";

interface Listener<Message> {
  /** Called once for each new connection. */
  onConnected(peer: NodeId): void;
  /** The fields come from the network and have not been validated. */
  onMessage(from: NodeId, message: Partial<Record<keyof Message, unknown>>): void;
}

export class SideChannel<Message> {
  /** The peers that are connected. */
  readonly peers = new Set<NodeId>();
  /** The network for all other users. It does not deliver this channel's messages. */
  readonly network: PeerNetwork;
  readonly #tag: number;

  constructor(network: PeerNetwork, tag: number, listener: Listener<Message>) {
    this.#tag = tag;
    this.network = withHandlers(network, (handlers) => {
      const route =
        (otherwise: PeerNetworkHandlers["onMessage"]) =>
        (from: NodeId, bytes: Uint8Array): void => {
          if (bytes[0] === tag) listener.onMessage(from, decodeFields(bytes.subarray(1)) as object);
          else otherwise(from, bytes);
        };
      return {
        onConnected: (peer, address) => {
          if (!this.peers.has(peer)) listener.onConnected(peer);
          this.peers.add(peer);
          handlers.onConnected(peer, address);
        },
        onDisconnected: (peer) => {
          this.peers.delete(peer);
          handlers.onDisconnected(peer);
        },
        onMessage: route(handlers.onMessage),
        onGossip: route(handlers.onGossip),
      };
    });
  }

  send(to: NodeId, message: Message): void {
    this.network.send(to, this.#encode(message));
  }

  publish(message: Message): void {
    this.network.publish(this.#encode(message));
  }

  #encode(message: Message): Uint8Array {
    return Buffer.concat([Buffer.from([this.#tag]), encodeJson(message)]);
  }
}

/** Wraps a network so that `override` can replace some of the handlers passed to `start`. */
export const withHandlers = (
  network: PeerNetwork,
  override: (handlers: PeerNetworkHandlers) => Partial<PeerNetworkHandlers>,
): PeerNetwork => ({
  self: network.self,
  start: (handlers) => network.start({ ...handlers, ...override(handlers) }),
  dial: (address) => network.dial(address),
  hangUp: (peer) => network.hangUp(peer),
  checkConnection: (peer, members) => network.checkConnection?.(peer, members),
  hostOf: (peer) => network.hostOf?.(peer),
  send: (to, message) => network.send(to, message),
  publish: (message) => network.publish(message),
});
