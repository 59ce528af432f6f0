/** Simulated members that each have private files. They run the production planner and cores, over the toy executor. */

import { deepStrictEqual, ok } from "node:assert";
import { createHash } from "node:crypto";
import { assert } from "../../src/base/assert.js";
import { type NodeId, nodeId } from "../../src/base/ids.js";
import type { Member } from "../../src/cluster/member.js";
import { INCARNATIONS_PER_GENERATION } from "../../src/cluster/member.js";
import { updatesOf } from "../../src/cluster/membership/list-exchange.js";
import { type Protocol, protocolWith } from "../../src/cluster/protocol.js";
import { DEFAULT_DEADLINE_MS, DEFAULT_MAX_RESULT_BYTES, type JobRequest } from "../../src/job/request.js";
import { inMemory } from "../../src/job/result.js";
import { LEAF_BYTES } from "../../src/job/tree.js";
import type { DriverPorts } from "../../src/node/driver/driver-config.js";
import { encodeControl } from "../../src/node/driver/wire.js";
import type { FinishedJob } from "../../src/node/node-service.js";
import type { PeerNetworkHandlers } from "../../src/ports/peer-network.js";
import { RandomStream } from "../support/random-stream.js";
import { FleetTraffic } from "./fleet-traffic.js";
import { oracleTable, textOf } from "./oracle.js";
import type { CpuCosts } from "./simulated-cpu.js";
import type { ExchangeServers } from "./simulated-exchange.js";
import { NO_NUISANCE, SimulatedNetwork } from "./simulated-network.js";
import { SimulatedNode } from "./simulated-node.js";
import { SimulatedDisk } from "./simulated-store.js";
import { SimulatedTime } from "./simulated-time.js";
import { Tally } from "./tally.js";
import { nameOf, type ToyFile } from "./toy-sources.js";
import { Trace } from "./trace.js";

export interface FleetOptions {
  readonly members: number;
  readonly filesEach: number;
  readonly seed?: number;
  readonly zones?: number;
  readonly leavesEach?: number;
  readonly protocol?: Partial<Protocol>;
  readonly checksPorts?: boolean;
  /** Gives each member a finite CPU, which replaces `scanMs`. */
  readonly cpu?: CpuCosts;
}

export interface FleetOutcome {
  /** Undefined if the job was still running at the time limit. */
  readonly job: FinishedJob | undefined;
  readonly elapsedMs: number;
  /** The number of members that computed the root at some time. */
  readonly roots: number;
}

const LEAF_MS = 20;
/** Longer than a message takes, and shorter than a scan. */
const LISTED_MS = 3;
const STEP_MS = 250;
/** As long and as hard to compress as a real ID, because records have one per holder. */
const idOf = (index: number): NodeId =>
  nodeId(
    `n${String(index).padStart(3, "0")}${createHash("sha512").update(`${index}`).digest("base64").replace(/\W/g, "")}`.slice(
      0,
      52,
    ),
  );

/** Jobs that select among the files of a holder, each with a test for the files that it must read exactly once. */
export const SELECTING_JOBS = [
  { name: "report", request: { accessLogsOnly: true }, reads: ({ format }: ToyFile) => format === "combined" },
  {
    name: "join",
    request: { sql: "SELECT count(*) FROM 'web:*[0-5]' a FULL JOIN 'web:*[6-8]' b ON a._raw = b._raw" },
    reads: ({ path }: ToyFile) => /[0-8]$/.test(path),
  },
  {
    name: "query of two globs",
    request: { sql: "SELECT count(*) FROM logs", inputs: ["web:*[0-5]", "web:*[3-7]"] },
    reads: ({ path }: ToyFile) => /[0-7]$/.test(path),
  },
] as const;

export class SimulatedFleet {
  readonly time = new SimulatedTime();
  readonly traffic = new FleetTraffic();
  readonly network: SimulatedNetwork;
  readonly #handlers = new Map<NodeId, PeerNetworkHandlers>();
  readonly files: readonly ToyFile[];
  readonly nodes: readonly SimulatedNode[];
  /** The name of the file of each finished scan. */
  readonly scanned: string[] = [];
  /** These members respond, but never finish opening a file. */
  readonly hungDisks = new Set<NodeId>();
  /** How long a member takes to scan a file, if it is slower than the others. */
  readonly scanMs = new Map<NodeId, number>();

  /** Starts the members, and waits until they have joined. */
  constructor(options: FleetOptions) {
    const { members, filesEach, seed = 1, zones = 1, leavesEach = 1, protocol, checksPorts = false } = options;
    const { time } = this;
    const ids = Array.from({ length: members }, (_, index) => idOf(index));
    this.files = ids.flatMap((node) =>
      Array.from({ length: filesEach }, (_, at) => ({
        source: "web",
        path: `${node.slice(0, 4)}-${at}`,
        node,
        sizeBytes: leavesEach * LEAF_BYTES,
        format: at % 10 === 9 ? "plain" : "combined",
      })),
    );
    const network = new SimulatedNetwork(time, seed, NO_NUISANCE, new Trace(time, undefined), new Tally());
    this.network = network;
    const servers: ExchangeServers = new Map();
    this.nodes = ids.map(
      (id, index) =>
        new SimulatedNode({
          ...{ id, time, network, servers, skewMs: 0, threads: 2, protocol: protocolWith(protocol), all: ids },
          seeds: [],
          toy: {
            files: this.files.slice(index * filesEach, (index + 1) * filesEach),
            spanLevel: { kind: "range", level: 0 },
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
          },
          decorate: (ports) => this.#decorate(ports, { id }),
          plansSources: true,
          cpu: options.cpu,
          checksPorts,
        }),
    );
    for (const node of this.nodes) node.start();
    this.#introduceAll();
    time.runUntil(6000);
  }

  /** Gives every member the whole list at once. Joining one by one would take minutes of CPU time for 500 members. */
  #introduceAll(): void {
    const records = this.nodes.flatMap(({ driver }) => driver?.view().members ?? []);
    for (const message of updatesOf(records)) {
      const bytes = encodeControl({ core: "membership", message });
      for (const handlers of this.#handlers.values()) handlers.onGossip(idOf(0), bytes);
    }
  }

  #decorate(ports: DriverPorts, self: Pick<Member, "id">): DriverPorts {
    const { catalog: sources, peerNetwork } = ports;
    assert(peerNetwork !== null, "a simulated node has a network");
    const open = sources.open.bind(sources);
    sources.open = (...given) => (this.hungDisks.has(self.id) ? undefined : open(...given));
    const exchange = this.traffic.meter(ports.exchange, self.id);
    const counted =
      (receive: PeerNetworkHandlers["onMessage"]): typeof receive =>
      (from, message) => {
        this.traffic.countControl(message, [from, self.id]);
        receive(from, message);
      };
    const start = (handlers: PeerNetworkHandlers): void => {
      this.#handlers.set(self.id, handlers);
      peerNetwork.start({ ...handlers, onMessage: counted(handlers.onMessage), onGossip: counted(handlers.onGossip) });
    };
    return { ...ports, exchange, peerNetwork: { ...peerNetwork, start } };
  }

  /** Submits a new count to a member, and waits up to `limitMs` of simulated time for its result. */
  run(clientKey: string, changes: Partial<JobRequest>, limitMs: number, via = 0): FleetOutcome {
    const { time } = this;
    const [startMs, entry, roots] = [time.nowMs, this.nodes[via]?.driver, new Set<NodeId>()];
    const limits = { deadlineMs: DEFAULT_DEADLINE_MS, maxResultBytes: DEFAULT_MAX_RESULT_BYTES };
    this.traffic.reset();
    let job: FinishedJob | undefined;
    entry?.submit(
      clientKey,
      {
        sql: `SELECT _raw, count(*) FROM 'web:**' WHERE _raw <> '${clientKey}' GROUP BY 1`,
        allowIncomplete: true,
        ...limits,
        ...changes,
      },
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

  /** Throws unless the job names exactly the `absent` holders, and has the exact result for all others. */
  checkResult({ job }: Pick<FleetOutcome, "job">, absent: readonly string[]): void {
    ok(job?.table !== undefined, job?.status.error ?? "the job did not finish");
    const { state, absentHolders, missing, coverage } = job.status;
    const present = this.files.filter(({ node }) => !absent.includes(node ?? ""));
    deepStrictEqual(state, absent.length === 0 ? "COMPLETED" : "INCOMPLETE");
    deepStrictEqual(absentHolders.toSorted(), absent.toSorted());
    const lost = this.files.filter(({ node }) => absent.includes(node ?? "")).map(nameOf);
    if (absent.length === 0 || !missing.includes("web:**")) deepStrictEqual(missing.toSorted(), lost.toSorted());
    ok(Math.abs(coverage - present.length / this.files.length) < 1e-6, `the coverage is ${coverage}`);
    deepStrictEqual(textOf(inMemory(job.table)), textOf(oracleTable(present)));
  }

  /** Runs one of {@link SELECTING_JOBS}. Throws unless it completes, and scans each of its files once. */
  runSelecting({ name, request, reads }: (typeof SELECTING_JOBS)[number]): void {
    const before = this.scanned.length;
    deepStrictEqual(this.run(name, request, 120_000).job?.status.state, "COMPLETED");
    deepStrictEqual(this.scanned.slice(before).sort(), this.files.filter(reads).map(nameOf).sort());
  }

  /** Freezes members just after they have listed their files for the next job. */
  freezeAfterListing(nodes: readonly SimulatedNode[]): void {
    this.time.schedule(LISTED_MS, () => {
      for (const node of nodes) node.process.freeze();
    });
  }
}
