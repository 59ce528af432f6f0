/** A gRPC stream over the simulated network. Its messages arrive in order or not at all, and a silent peer is noticed by keepalive. */

import type { RandomStream } from "../support/random-stream.js";
import type { SimulatedNetwork } from "./simulated-network.js";
import type { SimulatedNode } from "./simulated-node.js";
import type { SimulatedTime } from "./simulated-time.js";

const RETRANSMIT_MS = 250;
/** The ping interval and the timeout of production links. */
const KEEPALIVE_MS = 10_000;

export interface StreamWorld {
  readonly time: SimulatedTime;
  readonly network: SimulatedNetwork;
  readonly random: RandomStream;
  /** The ends that are open. */
  readonly ends: Set<StreamEnd>;
}

export class StreamEnd {
  readonly node: SimulatedNode;
  /** Called once, unless this end is closed first. */
  onClosed: (reason: string) => void = () => undefined;
  readonly #world: StreamWorld;
  /** Reaches only the generation that opened the stream. */
  readonly #run: (action: () => void) => void;
  readonly #unsent: (() => void)[] = [];
  #peer: StreamEnd = this;
  #hasMissedPing = false;

  private constructor(world: StreamWorld, node: SimulatedNode) {
    this.node = node;
    this.#world = world;
    this.#run = node.process.guard((action: () => void) => action());
    world.ends.add(this);
    world.time.schedule(KEEPALIVE_MS, () => this.#ping());
  }

  /** Both nodes must be running. */
  static pair(world: StreamWorld, client: SimulatedNode, server: SimulatedNode): readonly [StreamEnd, StreamEnd] {
    const ends = [new StreamEnd(world, client), new StreamEnd(world, server)] as const;
    ends[0].#peer = ends[1];
    ends[1].#peer = ends[0];
    return ends;
  }

  get isOpen(): boolean {
    return this.#world.ends.has(this);
  }

  /** Runs `deliver` at the other end, if that is still open then. */
  send(deliver: () => void): void {
    if (this.isOpen) this.#enqueue(deliver);
  }

  /** The other end is closed after it has received the earlier messages. */
  close(reason: string): void {
    if (this.#world.ends.delete(this)) this.#enqueue(() => this.#peer.#break(reason));
  }

  /** Like a loss of power: the other end notices only by keepalive. */
  vanish(): void {
    this.#world.ends.delete(this);
    this.#unsent.length = 0;
  }

  #break(reason: string): void {
    if (this.#world.ends.delete(this)) this.onClosed(reason);
  }

  #enqueue(deliver: () => void): void {
    if (this.#unsent.push(deliver) === 1) this.#transmit();
  }

  #transmit(): void {
    const { time, network, random } = this.#world;
    const peer = this.#peer;
    const retryMs = random.chance(network.options.loss) ? RETRANSMIT_MS : 0;
    const count = this.#unsent.length;
    time.schedule(retryMs + network.delayBetween(this.node.id, peer.node.id), () => {
      if (!peer.isOpen) this.#unsent.length = 0;
      else if (!network.isReachable(this.node.id, peer.node.id)) time.schedule(RETRANSMIT_MS, () => this.#transmit());
      else {
        const arrived = this.#unsent.splice(0, count);
        if (this.#unsent.length > 0) this.#transmit();
        for (const deliver of arrived) peer.#run(() => peer.isOpen && deliver());
      }
    });
  }

  #ping(): void {
    if (!this.isOpen) return;
    const { time, network } = this.#world;
    const [own, other] = [this.node.id, this.#peer.node.id];
    const isAnswered = this.#peer.isOpen && network.isReachable(own, other) && network.isReachable(other, own);
    if (!isAnswered && this.#hasMissedPing) this.#run(() => this.#break("keepalive timed out"));
    this.#hasMissedPing = !isAnswered;
    time.schedule(KEEPALIVE_MS, () => this.#ping());
  }
}
