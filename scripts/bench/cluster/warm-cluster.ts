/** A cluster on loopback that serves one log directory, with a connected client. */

import { randomUUID } from "node:crypto";
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { NodeClient, type ResultOfJob } from "../../../src/client/remote/node-client.js";
import { DEFAULT_DEADLINE_MS, DEFAULT_MAX_RESULT_BYTES, type JobRequest } from "../../../src/job/request.js";
import { memoryBytesOf, readBytesOf } from "../../../test/support/process-usage.js";
import { type LocalNode, startNode } from "../../demo/lib/commands.js";
import type { Workspace } from "../../demo/lib/workspace.js";

const POLL_MS = 50;

const requestOf = (sql: string): JobRequest => ({
  sql,
  allowIncomplete: false,
  deadlineMs: DEFAULT_DEADLINE_MS,
  maxResultBytes: DEFAULT_MAX_RESULT_BYTES,
});

/** Returns the bytes that a process has read through system calls. The store is memory-mapped and is not included. */
export function bytesReadBy({ pid }: Pick<LocalNode, "pid">): number {
  return readBytesOf(pid);
}

/** Returns the peak resident memory of a process, in bytes. */
export function peakBytesOfNode({ pid }: Pick<LocalNode, "pid">): number {
  return memoryBytesOf(pid, "VmHWM");
}

/** Returns the input bytes that a node reports having scanned since it started. */
export async function bytesScannedBy({ http }: Pick<LocalNode, "http">): Promise<number> {
  const metrics = await (await fetch(`http://${http}/metrics`)).text();
  return Number(/^logmr_scanned_bytes_total (\d+)$/m.exec(metrics)?.[1] ?? Number.NaN);
}

export class WarmCluster {
  readonly logs: string;
  readonly nodes: LocalNode[] = [];
  readonly #workspace: Workspace;
  readonly #name: string;
  readonly #threads: number;
  #client: NodeClient | undefined;

  /** `name` distinguishes this cluster's files from others in the workspace. */
  constructor(workspace: Workspace, name: string, threads: number) {
    this.#workspace = workspace;
    this.#name = name;
    this.#threads = threads;
    this.logs = join(workspace.directory, `${name}-logs`);
    mkdirSync(this.logs);
  }

  /** Starts a node. Passing the index of an earlier node restarts that node. */
  async start(index = this.nodes.length, flags: readonly string[] = []): Promise<LocalNode> {
    const [first] = this.nodes;
    const joins = first === undefined || index === 0 ? {} : { join: first.listen };
    const name = `${this.#name}-${index}`;
    const node = await startNode(this.#workspace, { name, logs: this.logs, threads: this.#threads, flags, ...joins });
    this.nodes[index] = node;
    return node;
  }

  get client(): NodeClient {
    this.#client ??= new NodeClient(this.nodes[0]?.grpc ?? "");
    return this.#client;
  }

  /** Waits until the first node sees all nodes as alive. */
  async settle(): Promise<void> {
    for (;;) {
      const members = await this.client.members();
      if (members.filter(({ state }) => state === "alive").length === this.nodes.length) return;
      await pause(POLL_MS);
    }
  }

  async submit(sql: string): Promise<string> {
    return (await this.client.submit(randomUUID(), requestOf(sql))).jobId;
  }

  /** Runs a query and measures the time from submission to the last row. */
  async run(sql: string): Promise<{ readonly milliseconds: number; readonly answer: ResultOfJob }> {
    const startMs = performance.now();
    const result = await this.client.result(await this.submit(sql));
    return { milliseconds: performance.now() - startMs, answer: result };
  }

  bytesRead(): number {
    return this.nodes.reduce((sum, node) => sum + bytesReadBy(node), 0);
  }

  /** Kills every node and closes the client. */
  async kill(): Promise<void> {
    this.#client?.close();
    this.#client = undefined;
    await Promise.all(this.nodes.map((node) => node.kill()));
  }
}
