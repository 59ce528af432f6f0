/** Nodes that keep growing logs, and their cost according to /proc. */

import { execFile } from "node:child_process";
import { delimiter, dirname, join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { promisify } from "node:util";
import { SKIP_STEP_NAMES } from "../../../src/base/skip-steps.js";
import { type NodeProcess, Processes } from "../../../test/support/node-process.js";
import { cpuSecondsOf, memoryBytesOf } from "../../../test/support/process-usage.js";
import { scrape, totalOf } from "../../../test/support/scrape.js";
import { freeListeners, nodeFile } from "../../../test/support/spawn-node.js";
import type { LiveLogs } from "./live-logs.js";

/** Means per node, except for the peak. Memory is anonymous. */
export type Usage = Readonly<Record<"seconds" | "cpuSeconds" | "mebibytes" | "peakMebibytes", number>>;

export class LiveCluster {
  readonly processes = new Processes();
  readonly machines: LiveLogs[] = [];
  readonly #nodes: NodeProcess[] = [];
  readonly #build: string;

  /** `build` is a built checkout. */
  constructor(build: string) {
    this.#build = build;
  }

  /** Starts a node through its launcher, which has the flags of the packages. */
  async add(name: string, logs: LiveLogs, flags: readonly string[], variables: NodeJS.ProcessEnv = {}): Promise<void> {
    const all = [
      ...freeListeners(),
      ...["--name", name, "--data-dir", join(this.processes.directory, name), "--keep-min-free", "0"],
      ...["pods", "system"].flatMap((source) => [
        "--logs",
        `${source}=${join(logs.directory, source)}`,
        "--keep",
        `${source}=40d:20GiB`,
      ]),
      ...this.#nodes.flatMap(({ listen }) => ["--join", listen]),
      ...flags,
    ];
    const PATH = dirname(process.execPath) + delimiter + process.env.PATH;
    this.#nodes.push(await this.processes.command(nodeFile(this.#build), all, { ...variables, PATH }));
    this.machines.push(logs);
  }

  get pids(): readonly number[] {
    return this.#nodes.map((node) => node.process.pid ?? 0);
  }

  /** Returns the gRPC address of the node whose turn it is. */
  address(turn: number): string {
    return this.#nodes[turn % this.#nodes.length]?.grpc ?? "";
  }

  /** Returns the output of a command. Rejects unless it exits with 0. The nodes take turns. */
  async logmr(words: readonly string[], turn = 0): Promise<string> {
    const command = [join(this.#build, "dist/bin/logmr.js"), ...words, "--node", this.address(turn)];
    return (await promisify(execFile)(process.execPath, command, { maxBuffer: 2 ** 28 })).stdout;
  }

  async measure(work: () => Promise<unknown>): Promise<Usage> {
    const { pids } = this;
    const mean = (values: readonly number[]): number => values.reduce((sum, value) => sum + value) / values.length;
    const cpu = (): number => mean(pids.map((pid) => cpuSecondsOf(pid).own));
    const memory = (): number[] => pids.map((pid) => memoryBytesOf(pid, "RssAnon") / 2 ** 20);
    const [startMs, before] = [performance.now(), cpu()];
    let peakMebibytes = 0;
    const timer = setInterval(() => {
      peakMebibytes = Math.max(peakMebibytes, ...memory());
    }, 100);
    await work().finally(() => clearInterval(timer));
    return {
      seconds: (performance.now() - startMs) / 1000,
      cpuSeconds: cpu() - before,
      mebibytes: mean(memory()),
      peakMebibytes,
    };
  }

  /** Returns the bytes that all nodes together have skipped so far, by step, and those that they have `scanned`. */
  async bytesBySteps(): Promise<ReadonlyMap<string, number>> {
    const totals = new Map<string, number>();
    for (const { http } of this.#nodes) {
      const skipped = await scrape(http, "logmr_skipped_bytes_total");
      const steps = SKIP_STEP_NAMES.map(
        (step) => [step, skipped[`logmr_skipped_bytes_total{step="${step}"}`] ?? 0] as const,
      );
      const scanned = ["scanned", totalOf(await scrape(http, "logmr_scanned_bytes_total"))] as const;
      for (const [name, bytes] of [...steps, scanned]) totals.set(name, (totals.get(name) ?? 0) + bytes);
    }
    return totals;
  }

  /** Waits until the existing lines have been copied. */
  async settle(): Promise<void> {
    await sleep(10_000);
    while ((await this.measure(() => sleep(3000))).cpuSeconds > 0.1);
  }

  async close(): Promise<void> {
    for (const logs of this.machines) logs.stop();
    await this.processes.close();
  }
}
