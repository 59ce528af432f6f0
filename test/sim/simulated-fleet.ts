/** Simulated members that each have private files, for jobs during which some of them fail. */

import { type NodeId, nodeId } from "../../src/base/ids.js";
import { INCARNATIONS_PER_GENERATION } from "../../src/cluster/member.js";
import { protocolWith } from "../../src/cluster/protocol.js";
import { DEFAULT_DEADLINE_MS, DEFAULT_MAX_RESULT_BYTES, type JobRequest } from "../../src/job/request.js";
import { DROPPED_HOLDERS } from "../../src/job/revisions.js";
import { LEAF_BYTES, type SpanLevel } from "../../src/job/tree.js";
import type { FinishedJob } from "../../src/node/node-service.js";
import { RandomStream } from "../support/random-stream.js";
import type { ExchangeServers } from "./simulated-exchange.js";
import { NO_NUISANCE, SimulatedNetwork } from "./simulated-network.js";
import { addressOf, SimulatedNode } from "./simulated-node.js";
import { SimulatedDisk } from "./simulated-store.js";
import { SimulatedTime } from "./simulated-time.js";
import { Tally } from "./tally.js";
import type { ToyFile } from "./toy-sources.js";
import { Trace } from "./trace.js";

export interface FleetOptions {
  readonly members: number;
  readonly filesEach: number;
  readonly seed?: number;
  readonly zones?: number;
  readonly spanLevel?: SpanLevel;
}

export interface FleetOutcome {
  /** Undefined if the job was still running at the time limit. */
  readonly job: FinishedJob | undefined;
  readonly elapsedMs: number;
  /** The number of members that computed the root at some time. */
  readonly roots: number;
}

const LEAF_MS = 20;
const STEP_MS = 250;
const idOf = (index: number): NodeId => nodeId(`n${String(index).padStart(3, "0")}`);

export class SimulatedFleet {
  readonly time = new SimulatedTime();
  readonly files: readonly ToyFile[];
  readonly nodes: readonly SimulatedNode[];
  /** The name of the file of each finished scan. */
  readonly scanned: string[] = [];
  /** These members respond, but never finish opening a file. */
  readonly hungDisks = new Set<NodeId>();
  /** How long a member takes to scan a file, if it is slower than the others. */
  readonly scanMs = new Map<NodeId, number>();

  /** Starts the members, and waits until they have joined. */
  constructor({ members, filesEach, seed = 1, zones = 1, spanLevel = { kind: "files", level: 1 } }: FleetOptions) {
    const { time } = this;
    const ids = Array.from({ length: members }, (_, index) => idOf(index));
    this.files = ids.flatMap((node) =>
      Array.from({ length: filesEach }, (_, at) => ({
        source: "web",
        path: `${node}-${at}`,
        node,
        sizeBytes: LEAF_BYTES,
      })),
    );
    const network = new SimulatedNetwork(time, seed, NO_NUISANCE, new Trace(time, undefined), new Tally());
    const servers: ExchangeServers = new Map();
    this.nodes = ids.map(
      (id, index) =>
        new SimulatedNode({
          ...{ id, time, network, servers, skewMs: 0, threads: 2, protocol: protocolWith() },
          seeds: index === 0 ? [] : [addressOf(idOf(index >> 1))],
          toy: {
            files: this.files,
            spanLevel,
            taskMs: (leaves) => leaves * (this.scanMs.get(id) ?? LEAF_MS),
            onScanned: ({ name }) => this.scanned.push(name),
          },
          disk: new SimulatedDisk(time, new RandomStream(seed, `disk ${id}`), { fsyncMs: 0, tornWrites: 0 }),
          random: new RandomStream(seed, `node ${id}`),
          lateness: new RandomStream(seed, `lateness ${id}`),
          incarnationOf: (generation) => generation * INCARNATIONS_PER_GENERATION,
          description: {
            sources: [{ name: "web", shared: false }],
            zone: `zone-${index % zones}`,
            revisions: { [DROPPED_HOLDERS]: 1 },
          },
          decorate: (ports) => {
            const open = ports.catalog.open.bind(ports.catalog);
            ports.catalog.open = (...given) => (this.hungDisks.has(id) ? undefined : open(...given));
            return ports;
          },
        }),
    );
    for (const [index, node] of this.nodes.entries()) time.schedule(index * 20, () => node.start());
    time.runUntil(members * 20 + 10_000);
  }

  /** Submits a count to the first member, and waits up to `limitMs` of simulated time for its result. */
  run(clientKey: string, changes: Partial<JobRequest>, limitMs: number): FleetOutcome {
    const { time } = this;
    const [startMs, entry, roots] = [time.nowMs, this.nodes[0]?.driver, new Set<NodeId>()];
    const limits = { deadlineMs: DEFAULT_DEADLINE_MS, maxResultBytes: DEFAULT_MAX_RESULT_BYTES };
    let job: FinishedJob | undefined;
    entry?.submit(
      clientKey,
      { sql: "SELECT key, count(*)", allowIncomplete: true, ...limits, ...changes },
      (outcome) => {
        if ("code" in outcome) throw new Error(outcome.message);
        entry.result(outcome.jobId, (finished) => {
          job = finished;
        });
      },
    );
    while (job === undefined && time.nowMs - startMs < limitMs) {
      time.runUntil(time.nowMs + STEP_MS);
      for (const { id, driver } of this.nodes)
        if (driver?.jobs().some(({ nodeProgress }) => nodeProgress.length > 0)) roots.add(id);
    }
    return { job, elapsedMs: time.nowMs - startMs, roots: roots.size };
  }
}
