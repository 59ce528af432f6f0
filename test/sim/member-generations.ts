/**
 * Simulates member lifecycles with production drivers and one seed. Nodes shut down, crash, freeze and are partitioned
 * for up to 40 s, and operators retire some. Only retired members may be dropped from a view. They must stay retired
 * and find out about it. In the end, all others must see each other, even after declaring each other gone.
 */

import { type NodeId, nodeId } from "../../src/base/ids.js";
import { isRetired, type Member } from "../../src/cluster/member.js";
import { protocolWith } from "../../src/cluster/protocol.js";
import { RandomStream } from "../support/random-stream.js";
import { idleNode } from "./idle-node.js";
import type { ExchangeServers } from "./simulated-exchange.js";
import { NO_NUISANCE, SimulatedNetwork } from "./simulated-network.js";
import { addressOf, type SimulatedNode } from "./simulated-node.js";
import { SimulatedTime } from "./simulated-time.js";
import { Tally } from "./tally.js";
import { Trace } from "./trace.js";

const NODES = [3, 7] as const;
/** By then all nodes know each other and have no seeds, as if an operator had removed `--join`. */
const START_MS = 20_000;
const FAULTS_MS = 120_000;
const LONGEST_MS = 40_000;
/** Dead members are redialed within half a minute. */
const SETTLE_MS = 90_000;
const OBSERVE_MS = 1000;
/** With `--gone-after`, in half of the seeds. */
const GONE_AFTER_MS = 8000;

export class MemberLifecycle {
  readonly #time = new SimulatedTime();
  readonly #network: SimulatedNetwork;
  readonly #servers: ExchangeServers = new Map();
  readonly #random: RandomStream;
  readonly #seed: number;
  readonly #isGivingUp: boolean;
  readonly #nodes: readonly SimulatedNode[];
  readonly #seeds = new Map<NodeId, string[]>();
  /** Members for which a retire command was issued. Some of the commands have completed. */
  readonly #asked = new Set<NodeId>();
  readonly #retired = new Set<NodeId>();

  constructor(seed: number) {
    this.#seed = seed;
    this.#random = new RandomStream(seed, "lives");
    this.#isGivingUp = this.#random.chance(0.5);
    this.#network = new SimulatedNetwork(this.#time, seed, NO_NUISANCE, new Trace(this.#time, undefined), new Tally());
    const ids = Array.from({ length: this.#random.integer(...NODES) }, (_, index) => nodeId(`n${index}`));
    this.#nodes = ids.map((id, index) => this.#node(id, ids.slice(0, index)));
  }

  /** How many members were retired. */
  get retirements(): number {
    return this.#retired.size;
  }

  /** The failure, or undefined if there was none. */
  run(): string | undefined {
    for (const [index, node] of this.#nodes.entries()) this.#time.schedule(index * 20, () => node.start());
    this.#time.schedule(START_MS, () => this.#forgetSeeds());
    const faults = this.#random.integer(2, 8);
    for (let fault = 0; fault < faults; fault += 1) {
      this.#time.schedule(this.#random.between(START_MS, FAULTS_MS), () => this.#harm());
    }
    return this.#runUntil(FAULTS_MS + LONGEST_MS + SETTLE_MS) ?? this.#disagreement();
  }

  #node(id: NodeId, earlier: readonly NodeId[]): SimulatedNode {
    const seeds = earlier.length === 0 ? [] : [addressOf(this.#random.pick(earlier))];
    this.#seeds.set(id, seeds);
    const surroundings = { time: this.#time, network: this.#network, servers: this.#servers };
    const protocol = protocolWith(this.#isGivingUp ? { goneAfterMs: GONE_AFTER_MS } : {});
    return idleNode(id, this.#seed, { ...surroundings, seeds, protocol });
  }

  #forgetSeeds(): void {
    for (const seeds of this.#seeds.values()) seeds.length = 0;
    for (const { driver } of this.#nodes) driver?.join([]);
  }

  #harm(): void {
    const node = this.#random.pick(this.#nodes);
    const lastsMs = this.#random.between(100, LONGEST_MS);
    const restart = (): void => {
      // Interrupts a shutdown that is still in progress.
      node.crash();
      node.start();
    };
    switch (this.#random.integer(0, 4)) {
      case 0:
        node.leave();
        this.#time.schedule(lastsMs, restart);
        return;
      case 1:
        node.crash();
        this.#time.schedule(lastsMs, restart);
        return;
      case 2:
        node.process.freeze();
        this.#time.schedule(lastsMs, () => node.process.thaw());
        return;
      case 3:
        this.#time.schedule(lastsMs, this.#split());
        return;
      default:
        this.#retire(node);
    }
  }

  /** Partitions the cluster into two halves, and returns a function that heals it. */
  #split(): () => void {
    const isInside = this.#nodes.map(() => this.#random.chance(0.5));
    return this.#network.cut(
      this.#nodes.flatMap((_one, from) =>
        this.#nodes.flatMap((_other, to) => (isInside[from] === isInside[to] ? [] : [[from, to] as const])),
      ),
    );
  }

  /** An operator retires a node through another one, as long as enough remain. */
  #retire({ id }: SimulatedNode): void {
    const others = this.#nodes.filter((other) => other.id !== id && other.isReachable && !this.#asked.has(other.id));
    if (others.length < 3) return;
    const isKnown = ({ driver }: SimulatedNode): boolean =>
      driver?.view().members.some((member) => member.id === id) === true;
    const contacted = this.#random.pick(others);
    if (!isKnown(contacted)) return;
    this.#asked.add(id);
    contacted.driver?.retire(id, (copies) => {
      if (copies > 1) this.#retired.add(id);
    });
  }

  /** Continuously checks for members that were wrongly dropped or wrongly came back. */
  #runUntil(endMs: number): string | undefined {
    while (this.#time.nowMs < endMs) {
      this.#time.runUntil(Math.min(endMs, this.#time.nowMs + OBSERVE_MS));
      for (const { id, driver } of this.#nodes) {
        const wrong = driver?.view().members.find((member) => this.#isLeftOut(member));
        if (wrong !== undefined)
          return `${id} excludes ${wrong.id}, which was never retired, at ${this.#time.nowMs} ms`;
      }
    }
    return undefined;
  }

  #isLeftOut(member: Member): boolean {
    return member.state === "left" && member.gone !== true && !this.#asked.has(member.id);
  }

  /** Describes any final disagreement between the nodes. */
  #disagreement(): string | undefined {
    const running = this.#nodes.filter(({ isUp }) => isUp);
    for (const { id, driver } of running) {
      if (this.#retired.has(id)) return `${id} was retired, but is still running`;
      const members = driver?.view().members ?? [];
      for (const other of this.#retired) {
        const record = members.find((member) => member.id === other);
        if (record !== undefined && !isRetired(record))
          return `${other} was retired, but ${id} sees it as ${record.state}`;
      }
      for (const other of running) {
        const state = members.find((member) => member.id === other.id)?.state;
        if (state !== "alive") return `views disagree: ${id} has ${other.id} ${state}`;
      }
    }
    return undefined;
  }
}
