/**
 * Finds connections that deliver nothing although new ones work, as after a firewall has lost its state. TCP would
 * retransmit on them for 15 minutes.
 */

import type { Connection } from "@libp2p/interface";
import { type NodeId, nodeId } from "../../../base/ids.js";
import type { PeerAddress } from "../../../ports/peer-network.js";
import { monotonicMs } from "../../../runtime/clock.js";
import { isOvertaken, peerPortResponds } from "../../../transport/libp2p/probe-peer-port.js";
import { CONTROL_PROTOCOL } from "./control-streams.js";

const ROUND_TRIP_TIMEOUT_MS = 10_000;
/** Minimum time between checks of all connections. */
const SWEEP_INTERVAL_MS = 30_000;

/** Opening a stream takes one round trip, with a peer of any version. */
async function responds(connection: Connection): Promise<boolean> {
  try {
    const stream = await connection.newStream(CONTROL_PROTOCOL, { signal: AbortSignal.timeout(ROUND_TRIP_TIMEOUT_MS) });
    stream.close().catch(() => undefined);
    return true;
  } catch {
    return false;
  }
}

export class StaleConnections {
  readonly #connectionTo: (peer: NodeId) => Connection | undefined;
  readonly #hangUp: (peer: NodeId) => void;
  readonly #inProgress = new Set<Connection>();
  #sweptAtMs = Number.NEGATIVE_INFINITY;

  /** `hangUp` must close all connections to the peer, because gossipsub does not move its stream to another one. */
  constructor(connectionTo: (peer: NodeId) => Connection | undefined, hangUp: (peer: NodeId) => void) {
    this.#connectionTo = connectionTo;
    this.#hangUp = hangUp;
  }

  /** A firewall loses many connections at once, and probes would find only one per second. */
  async check(peer: NodeId, members: readonly PeerAddress[]): Promise<void> {
    const member = members.find(({ id }) => id === peer);
    if (member === undefined || !(await this.#compareWithPort(member))) return;
    if (monotonicMs() - this.#sweptAtMs < SWEEP_INTERVAL_MS) return;
    this.#sweptAtMs = monotonicMs();
    await Promise.all(members.map((other) => this.#compareWithPort(other)));
  }

  /** A peer that connects again may have abandoned its older connection, on which this node still sends. */
  async compare(older: Connection, newer: Connection): Promise<void> {
    await this.#closeIfStale(older, () => responds(newer));
  }

  async #compareWithPort({ id, listen }: PeerAddress): Promise<boolean> {
    const connection = this.#connectionTo(id);
    if (connection === undefined || this.#inProgress.has(connection)) return false;
    this.#inProgress.add(connection);
    const isStale = await this.#closeIfStale(connection, () => peerPortResponds(listen).catch(() => false));
    this.#inProgress.delete(connection);
    return isStale;
  }

  async #closeIfStale(connection: Connection, control: () => Promise<boolean>): Promise<boolean> {
    const isStale = (await isOvertaken(responds(connection), control)) && connection.status === "open";
    if (isStale) this.#hangUp(nodeId(connection.remotePeer.toString()));
    return isStale;
  }
}
