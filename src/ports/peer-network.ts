/**
 * The control plane between nodes, using libp2p in production. Delivery is best effort: messages may be lost, delayed
 * or duplicated.
 */

import type { NodeId } from "../base/ids.js";

/** The reason for a failed dial if the address leads only to this node. */
export const DIALED_SELF = "the address leads to this node";

export interface PeerNetworkHandlers {
  /**
   * `address` is the argument of the {@link PeerNetwork.dial} that opened the connection, if known. A peer may be
   * reported first without it and then with it.
   */
  onConnected(peer: NodeId, address?: string): void;
  onDisconnected(peer: NodeId): void;
  /** A {@link PeerNetwork.dial} ended without a connection. */
  onDialFailed(address: string, reason: string): void;
  onMessage(from: NodeId, message: Uint8Array): void;
  /** Receives a published message. `from` is the signer, not the relay. */
  onGossip(from: NodeId, message: Uint8Array): void;
}

export interface PeerAddress {
  readonly id: NodeId;
  /** `HOST:PORT`. */
  readonly listen: string;
}

export interface PeerNetwork {
  readonly self: NodeId;
  start(handlers: PeerNetworkHandlers): void;
  /** Connects to `HOST:PORT`. A name is dialed at each of its addresses. */
  dial(address: string): void;
  /** Closes the connection to a peer, if there is one. Both sides get `onDisconnected`. */
  hangUp(peer: NodeId): void;
  /** Hangs up if the connection to a peer is silent although its port responds, and then checks the other `members`. */
  checkConnection?(peer: NodeId, members: readonly PeerAddress[]): void;
  /** Returns the remote host of the connection to a peer, if the adapter supports that. */
  hostOf?(peer: NodeId): string | undefined;
  /** Sends a message to a peer. It is silently dropped if the peer is not connected. */
  send(to: NodeId, message: Uint8Array): void;
  /** Gossips a message to every node. */
  publish(message: Uint8Array): void;
}
