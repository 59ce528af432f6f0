/**
 * Propagates revocations. Nodes send their revocation counts when a user is revoked and whenever two nodes connect, so
 * a node that was partitioned catches up when it reconnects.
 */

import type { NodeId } from "../../base/ids.js";
import type { Clock } from "../../ports/clock.js";
import type { PeerNetwork } from "../../ports/peer-network.js";
import { CONTROL_TAGS } from "../control-tags.js";
import { SideChannel } from "../side-channel.js";
import type { RevocationCounts } from "./revocation-list.js";
import type { Trust } from "./trust.js";

/** How long to wait for acknowledgments. A busy node responds slowly. */
const ACK_TIMEOUT_MS = 5_000;

interface RevocationMessage {
  readonly counts: RevocationCounts;
  /** Whether the receiver should reply with its own counts. */
  readonly asks: boolean;
  /** In a request, the user being revoked. A reply repeats the name only if its sender has a record of that user. */
  readonly name?: string;
}

export interface RevocationResult {
  readonly acknowledgedBy: ReadonlySet<NodeId>;
  /** False if neither this node nor any of those peers has a record of the user, which suggests a typo. */
  readonly isKnownUser: boolean;
}

export class Revocations {
  readonly #trust: Pick<Trust, "revocationList" | "users">;
  readonly #channel: SideChannel<RevocationMessage>;
  readonly #clock: Pick<Clock, "setTimer">;
  readonly #listeners = new Set<(from: NodeId, counts: RevocationCounts, name: unknown) => void>();

  constructor(trust: Pick<Trust, "revocationList" | "users">, network: PeerNetwork, clock: Pick<Clock, "setTimer">) {
    this.#trust = trust;
    this.#clock = clock;
    this.#channel = new SideChannel(network, CONTROL_TAGS.revocations, {
      onConnected: (peer) => this.#channel.send(peer, this.#message()),
      onMessage: (from, { counts, asks, name }) => {
        if (!areCounts(counts)) return;
        trust.revocationList.merge(counts);
        const known = typeof name === "string" && trust.users.has(name) ? { name } : {};
        if (asks === true) this.#channel.send(from, { ...this.#message(), ...known });
        else for (const listener of this.#listeners) listener(from, counts, name);
      },
    });
  }

  get network(): PeerNetwork {
    return this.#channel.network;
  }

  /** Revokes a user's certificates and tokens. Resolves when all connected peers have acknowledged, or on timeout. */
  revoke(name: string): Promise<RevocationResult> {
    const count = this.#trust.revocationList.revoke(name);
    const { peers } = this.#channel;
    const acknowledgedBy = new Set<NodeId>();
    let isKnownUser = this.#trust.users.has(name);
    return new Promise((resolve) => {
      const finish = (): void => {
        cancelTimer();
        this.#listeners.delete(onReply);
        resolve({ acknowledgedBy, isKnownUser });
      };
      const onReply = (from: NodeId, counts: RevocationCounts, knownName: unknown): void => {
        if ((counts[name] ?? 0) >= count) acknowledgedBy.add(from);
        isKnownUser ||= knownName === name;
        if ([...peers].every((peer) => acknowledgedBy.has(peer))) finish();
      };
      const cancelTimer = this.#clock.setTimer(ACK_TIMEOUT_MS, finish);
      this.#listeners.add(onReply);
      if (peers.size === 0) finish();
      for (const peer of peers) this.#channel.send(peer, { ...this.#message(), asks: true, name });
      this.#channel.publish(this.#message());
    });
  }

  #message(): RevocationMessage {
    return { counts: this.#trust.revocationList.counts, asks: false };
  }
}

const areCounts = (value: unknown): value is RevocationCounts =>
  typeof value === "object" && value !== null && Object.values(value).every(Number.isSafeInteger);
