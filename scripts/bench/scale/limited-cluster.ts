/**
 * A cluster on loopback in which a cgroup limits each node to a fraction of a core, to approximate separate machines.
 */

import { randomUUID } from "node:crypto";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { NodeClient, NodeClientError, type ResultOfJob } from "../../../src/client/remote/node-client.js";
import type { RoamingClient } from "../../../src/client/remote/roaming-client.js";
import type { Credential } from "../../../src/credentials/certificates.js";
import { DEFAULT_DEADLINE_MS, DEFAULT_MAX_RESULT_BYTES, type JobRequest } from "../../../src/job/request.js";
import { readBytesOf } from "../../../test/support/process-usage.js";
import { type LocalNode, startNode } from "../../demo/lib/commands.js";
import type { Workspace } from "../../demo/lib/workspace.js";
import { BenchError } from "../local/measure.js";
import { ClusterAccess } from "./cluster-access.js";
import type { CpuGroup, CpuGroups } from "./cpu-groups.js";
import { type Events, eventsBetween, type Totals, totalsOf } from "./events.js";
import type { Source } from "./input-files.js";
import { trafficAmong } from "./traffic.js";

const POLL_MS = 50;
const SETTLE_TIMEOUT_MS = 30_000;
/** Work is placed only on a view that has been stable for a second. */
const STABLE_MS = 1_200;
const RECOVERY_MS = 5_000;

/** Measurements of one job. */
export interface Trial {
  readonly seconds: number;
  /** Per node. */
  readonly cpuSeconds: readonly number[];
  /** Total for all nodes. Exceeds the size of the logs if a range was scanned twice. */
  readonly readBytes: number;
  /** Bytes that each node received from its peers. Undefined if unknown. */
  readonly receivedBytes: readonly number[] | undefined;
  readonly events?: Events | undefined;
  /** Rows and counters, for comparison. */
  readonly answer: string;
}

interface LimitedNode extends LocalNode {
  readonly group: CpuGroup;
}

export interface Machine {
  readonly workspace: Workspace;
  readonly groups: CpuGroups;
  /** Fraction of a core per node. */
  readonly share: number;
  /** Another built checkout to run. */
  readonly build?: string;
  /** Run the nodes without TLS, and without the memory settings of the packages. */
  readonly isBare?: boolean;
}

const requestOf = (sql: string): JobRequest => ({
  sql,
  allowIncomplete: false,
  deadlineMs: DEFAULT_DEADLINE_MS,
  maxResultBytes: DEFAULT_MAX_RESULT_BYTES,
});

/** Waits until every node sees all nodes and the view is stable. */
async function settle(nodes: readonly LocalNode[], credential?: Credential): Promise<void> {
  const startMs = performance.now();
  for (const node of nodes) {
    const client = new NodeClient(node.grpc, credential);
    try {
      while ((await client.members()).filter(({ state }) => state === "alive").length < nodes.length) {
        if (performance.now() - startMs > SETTLE_TIMEOUT_MS) {
          throw new BenchError(`the nodes did not find each other within ${SETTLE_TIMEOUT_MS} ms:\n${node.report()}`);
        }
        await pause(POLL_MS);
      }
    } finally {
      client.close();
    }
  }
  await pause(STABLE_MS);
}

let clusters = 0;

export class LimitedCluster {
  readonly nodes: LimitedNode[] = [];
  #started = 0;
  readonly #machine: Machine;
  readonly #name: string;
  readonly #source: Source;
  #client: RoamingClient | undefined;
  readonly #access: ClusterAccess;

  static async open(machine: Machine, source: Source): Promise<LimitedCluster> {
    return new LimitedCluster(machine, source, machine.isBare ? new ClusterAccess() : await ClusterAccess.secured());
  }

  private constructor(machine: Machine, source: Source, access: ClusterAccess) {
    this.#access = access;
    clusters += 1;
    this.#machine = machine;
    this.#name = `scale-${clusters}`;
    this.#source = source;
  }

  /** Starts a node with one thread and no CPU limit yet. */
  async start(changes: Partial<Parameters<typeof startNode>[1]> = {}): Promise<void> {
    const index = this.#started;
    this.#started += 1;
    const [first] = this.nodes;
    const name = `${this.#name}-${index}`;
    const { isPrivate, directoryOf } = this.#source;
    const options = { name, logs: directoryOf(index), isPrivate, threads: 1, build: this.#machine.build, ...changes };
    this.#access.provision(join(this.#machine.workspace.directory, name));
    const node = await startNode(this.#machine.workspace, {
      isPackaged: this.#machine.isBare !== true,
      ...options,
      ...(first === undefined ? {} : { join: first.listen }),
    });
    const group = this.#machine.groups.create(name);
    group.adopt(node.pid);
    this.nodes.push({ ...node, group });
  }

  get client(): RoamingClient {
    this.#client ??= this.#access.clientOf(this.nodes[0]?.grpc ?? "");
    return this.#client;
  }

  async settle(): Promise<void> {
    await settle(this.nodes, this.#access.credential);
  }

  async totals(): Promise<Totals> {
    return totalsOf(await Promise.all(this.nodes.map(({ http }) => this.#access.metricsOf(http))));
  }

  /** Suspends all nodes, so that they take no CPU time from the cluster being measured. */
  freeze(): void {
    for (const { pid } of this.nodes) process.kill(pid, "SIGSTOP");
  }

  /**
   * Resumes the nodes and waits for them to recover. A node that was just suspended receives no work for several
   * seconds.
   */
  async thaw(): Promise<void> {
    for (const { pid } of this.nodes) process.kill(pid, "SIGCONT");
    await this.settle();
    await pause(RECOVERY_MS);
  }

  limit(cores: number | undefined = this.#machine.share): void {
    for (const { group } of this.nodes) group.limit(cores);
  }

  async submit(sql: string): Promise<string> {
    return (await this.client.submit(randomUUID(), requestOf(sql))).jobId;
  }

  /** Measures a job from submission to the last row. Throws a {@link BenchError} if it does not complete. */
  async run(sql: string): Promise<Trial> {
    const totalsBefore = await this.totals();
    const receivedBefore = this.#received();
    const readBefore = this.bytesRead();
    const cpuBefore = this.#cpuSeconds();
    const startMs = performance.now();
    const { status, table } = await this.answerTo(sql);
    const seconds = (performance.now() - startMs) / 1000;
    const cpuAfter = this.#cpuSeconds();
    const readAfter = this.bytesRead();
    const receivedAfter = this.#received();
    const job = { spans: status.chunksTotal, bytes: table.counters.bytes };
    return {
      seconds,
      events: eventsBetween(totalsBefore, await this.totals(), job),
      cpuSeconds: cpuAfter.map((after, node) => after - (cpuBefore[node] ?? 0)),
      readBytes: readAfter - readBefore,
      receivedBytes: receivedAfter?.map((after, node) => after - (receivedBefore?.[node] ?? 0)),
      answer: JSON.stringify([table.rows, table.counters], (_, value: unknown) =>
        typeof value === "bigint" ? `${value}` : value,
      ),
    };
  }

  /** Runs a job. Throws a {@link BenchError} if it does not complete. */
  async answerTo(sql: string): Promise<ResultOfJob> {
    try {
      const result = await this.client.result(await this.submit(sql));
      const { state, error } = result.status;
      if (state !== "COMPLETED") throw new BenchError(`the job ended ${state}: ${error}`);
      return result;
    } catch (error) {
      if (!(error instanceof NodeClientError)) throw error;
      throw new BenchError([error.message, ...this.nodes.map((node) => node.report())].join("\n"));
    }
  }

  /** Returns the bytes that the nodes have read through system calls, mostly from logs. */
  bytesRead(): number {
    return this.nodes.reduce((sum, node) => sum + readBytesOf(node.pid), 0);
  }

  async kill(): Promise<void> {
    this.#client?.close();
    this.#client = undefined;
    await Promise.all(this.nodes.map((node) => node.kill()));
  }

  #cpuSeconds(): readonly number[] {
    return this.nodes.map(({ group }) => group.cpuSeconds());
  }

  #received(): readonly number[] | undefined {
    const received = trafficAmong(this.nodes.map(({ pid }) => pid));
    return received && this.nodes.map(({ pid }) => received.get(pid) ?? 0);
  }
}
