/**
 * Nodes tell each other whose certificates have ended: at once, and again whenever two of them connect. So a node that was cut off
 * learns it when it is back.
 */

import type { NodeId } from "../../base/ids.js";
import { decodeJson, encodeJson } from "../../base/json-bytes.js";
import type { Clock } from "../../ports/clock.js";
import type { PeerNetwork, PeerNetworkHandlers } from "../../ports/peer-network.js";
import type { EndedCounts, EndedNames } from "./ended-names.js";

/** First byte of these messages; `driver/wire.ts` has the others. */
const ENDED = 5;
/** A member that is busy answers late. */
const ANSWER_MS = 5_000;

interface EndedMessage {
  readonly counts: EndedCounts;
  /** Whether the other side is to say what it knows then. */
  readonly asks: boolean;
}

export class Revocations {
  readonly #ended: EndedNames;
  readonly #network: PeerNetwork;
  readonly #clock: Pick<Clock, "setTimer">;
  readonly #peers = new Set<NodeId>();
  readonly #heard = new Set<(from: NodeId, counts: EndedCounts) => void>();

  constructor(ended: EndedNames, network: PeerNetwork, clock: Pick<Clock, "setTimer">) {
    this.#ended = ended;
    this.#network = network;
    this.#clock = clock;
  }

  /** The same network for everything else. */
  get network(): PeerNetwork {
    const network = this.#network;
    return {
      self: network.self,
      start: (handlers) => network.start(this.#listening(handlers)),
      dial: (address) => network.dial(address),
      hangUp: (peer) => network.hangUp(peer),
      send: (to, message) => network.send(to, message),
      publish: (message) => network.publish(message),
    };
  }

  /** Ends all certificates of a name. Resolves with the peers that know, once all do that are connected, or after some seconds. */
  revoke(name: string): Promise<ReadonlySet<NodeId>> {
    const count = this.#ended.end(name);
    const knowing = new Set<NodeId>();
    return new Promise((resolve) => {
      const end = (): void => {
        cancel();
        this.#heard.delete(hear);
        resolve(knowing);
      };
      const hear = (from: NodeId, counts: EndedCounts): void => {
        if ((counts[name] ?? 0) >= count) knowing.add(from);
        if ([...this.#peers].every((peer) => knowing.has(peer))) end();
      };
      const cancel = this.#clock.setTimer(ANSWER_MS, end);
      this.#heard.add(hear);
      if (this.#peers.size === 0) end();
      for (const peer of this.#peers) this.#tell(peer, true);
      this.#network.publish(this.#message(false));
    });
  }

  #listening(handlers: PeerNetworkHandlers): PeerNetworkHandlers {
    return {
      ...handlers,
      onConnected: (peer, address) => {
        if (!this.#peers.has(peer)) this.#tell(peer, false);
        this.#peers.add(peer);
        handlers.onConnected(peer, address);
      },
      onDisconnected: (peer) => {
        this.#peers.delete(peer);
        handlers.onDisconnected(peer);
      },
      onMessage: (from, message) => {
        if (message[0] === ENDED) this.#take(from, message);
        else handlers.onMessage(from, message);
      },
      onGossip: (from, message) => {
        if (message[0] === ENDED) this.#take(from, message);
        else handlers.onGossip(from, message);
      },
    };
  }

  #take(from: NodeId, bytes: Uint8Array): void {
    const message = decode(bytes);
    if (message === undefined) return;
    this.#ended.learn(message.counts);
    if (message.asks) this.#tell(from, false);
    for (const hear of this.#heard) hear(from, message.counts);
  }

  #tell(peer: NodeId, asks: boolean): void {
    this.#network.send(peer, this.#message(asks));
  }

  #message(asks: boolean): Uint8Array {
    const message: EndedMessage = { counts: this.#ended.counts, asks };
    return Buffer.concat([Buffer.from([ENDED]), encodeJson(message)]);
  }
}

/** Undefined for anything malformed. */
function decode(bytes: Uint8Array): EndedMessage | undefined {
  try {
    const { counts, asks } = decodeJson(bytes.subarray(1)) as Partial<EndedMessage>;
    const isWhole = typeof counts === "object" && counts !== null && Object.values(counts).every(Number.isSafeInteger);
    return isWhole ? { counts, asks: asks === true } : undefined;
  } catch {
    return undefined;
  }
}
