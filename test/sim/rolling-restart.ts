/**
 * Simulates a rolling restart under continuous queries, with production drivers and one seed. Each node has a private
 * log, and no result may miss one.
 */

import { type NodeId, nodeId } from "../../src/base/ids.js";
import { INCARNATIONS_PER_GENERATION } from "../../src/cluster/member.js";
import { protocolWith } from "../../src/cluster/protocol.js";
import { DEFAULT_MAX_RESULT_BYTES } from "../../src/job/request.js";
import { RandomStream } from "../support/random-stream.js";
import type { ExchangeServers } from "./simulated-exchange.js";
import { NO_NUISANCE, SimulatedNetwork } from "./simulated-network.js";
import { addressOf, SimulatedNode } from "./simulated-node.js";
import { SimulatedDisk } from "./simulated-store.js";
import { SimulatedTime } from "./simulated-time.js";
import { Tally } from "./tally.js";
import type { ToyFile } from "./toy-sources.js";
import { Trace } from "./trace.js";

const NODES = 5;
const START_MS = 10_000;
const LONGEST_RESTART_MS = 20_000;
/** Pause between two queries of one client. */
const PAUSE_MS = 100;
const LOOK_MS = 50;

interface Question {
  readonly key: string;
  /** Whether any node has reported waiting for another. */
  hasWaited: boolean;
}

export class RollingRestart {
  readonly #time = new SimulatedTime();
  readonly #network: SimulatedNetwork;
  readonly #servers: ExchangeServers = new Map();
  readonly #random: RandomStream;
  readonly #seed: number;
  readonly #nodes: readonly SimulatedNode[];
  #lastReturnMs = 0;
  #asked = 0;
  #isOver = false;
  /** For each query that waited, the time from the node's return until it was accepted. */
  readonly waitedMs: number[] = [];
  readonly refusals: string[] = [];
  /** The number of logs in each plan. */
  readonly plannedFiles: number[] = [];

  constructor(seed: number) {
    this.#seed = seed;
    this.#random = new RandomStream(seed, "rolling restart");
    this.#network = new SimulatedNetwork(this.#time, seed, NO_NUISANCE, new Trace(this.#time, undefined), new Tally());
    const ids = Array.from({ length: NODES }, (_, index) => nodeId(`n${index}`));
    const files = ids.map((node): ToyFile => ({ source: "web", path: `${node}.log`, node, sizeBytes: 1000 }));
    this.#nodes = ids.map((id, index) => this.#node(id, ids.slice(0, index), files));
  }

  run(): void {
    for (const [index, node] of this.#nodes.entries()) this.#time.schedule(index * 20, () => node.start());
    this.#time.runUntil(START_MS);
    for (let client = 0; client < 3; client += 1) this.#runQuery();
    for (const node of this.#nodes) this.#restart(node);
    this.#isOver = true;
    this.#time.runUntil(this.#time.nowMs + START_MS);
  }

  /** Shuts a node down, restarts it after a while, and waits until it is ready, as an operator would. */
  #restart(node: SimulatedNode): void {
    node.leave();
    this.#runWhile(() => node.isUp);
    this.#time.runUntil(this.#time.nowMs + this.#random.between(500, LONGEST_RESTART_MS));
    node.start();
    this.#lastReturnMs = this.#time.nowMs;
    this.#runWhile(() => node.driver?.isReady() !== true);
  }

  #runWhile(isSo: () => boolean): void {
    while (isSo()) this.#time.runUntil(this.#time.nowMs + LOOK_MS);
  }

  #runQuery(): void {
    if (this.#isOver) return;
    this.#asked += 1;
    this.#submit({ key: `question ${this.#asked}`, hasWaited: false });
  }

  /** Submits to any running node, and retries on another if that one stops. */
  #submit(question: Question): void {
    const node = this.#random.pick(this.#nodes.filter(({ isUp }) => isUp));
    const limits = { deadlineMs: 60_000, maxResultBytes: DEFAULT_MAX_RESULT_BYTES };
    const request = { sql: "SELECT key, count(*)", allowIncomplete: false, ...limits };
    node.driver?.submit(
      question.key,
      request,
      (outcome) => {
        const isElsewhere = "code" in outcome && (outcome.code === "leaving" || outcome.code === "not-joined");
        if (isElsewhere) {
          this.#time.schedule(PAUSE_MS, () => this.#submit(question));
          return;
        }
        if ("code" in outcome) this.refusals.push(`${outcome.code}: ${outcome.message}`);
        else if (question.hasWaited) this.waitedMs.push(this.#time.nowMs - this.#lastReturnMs);
        this.#time.schedule(PAUSE_MS, () => this.#runQuery());
      },
      {
        onWaiting: () => {
          question.hasWaited = true;
        },
      },
    );
  }

  #node(id: NodeId, earlier: readonly NodeId[], files: readonly ToyFile[]): SimulatedNode {
    const stream = (concern: string): RandomStream => new RandomStream(this.#seed, `${concern} ${id}`);
    return new SimulatedNode({
      id,
      seeds: earlier.length === 0 ? [] : [addressOf(this.#random.pick(earlier))],
      time: this.#time,
      network: this.#network,
      disk: new SimulatedDisk(this.#time, stream("disk"), { fsyncMs: 0, tornWrites: 0 }),
      servers: this.#servers,
      random: stream("node"),
      lateness: stream("lateness"),
      skewMs: 0,
      incarnationOf: (generation) => generation * INCARNATIONS_PER_GENERATION,
      protocol: protocolWith(),
      toy: {
        files,
        spanLevel: { kind: "range", level: 0 },
        taskMs: () => 1,
        onPlanned: (_manifest, planned) => this.plannedFiles.push(planned.length),
      },
      threads: 1,
    });
  }
}
