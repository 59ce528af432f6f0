/** Samples the steady node, the harness and the machine, so that a change in latency can be traced to one of them. */

import { join } from "node:path";
import { messageOf } from "../../../src/base/message-of.js";
import { orElse } from "../../../src/base/or-else.js";
import { cpuSecondsOf, memoryBytesOf, readBytesOf } from "../../../test/support/process-usage.js";
import { type CpuSeconds, CpuTotals, machineCpuSeconds } from "./cpu-usage.js";
import { type DiskUsage, diskUsageOf, entriesOf } from "./disk-usage.js";
import { type EventLoop, watchEventLoop } from "./event-loop.js";
import { timeFixedTask } from "./machine-speed.js";
import { STEADY_NODE } from "./plan.js";
import type { ThreadCost } from "./thread-probe.js";
import { type Usage, usageOf } from "./usage.js";
import type { Parts } from "./workload.js";

export const SAMPLE_EVERY_MS = 5_000;
/** A walk of the data directory takes longer as the cache fills, so samples share one for this long. */
const DISKS_EVERY_MS = 30_000;

interface Disks {
  /** The live and rotated files of all nodes. */
  readonly logs: DiskUsage;
  /** The entries of the steady node's data directory. */
  readonly entries: Readonly<Record<string, DiskUsage>>;
}

/** CPU times and `bucketBytes` are running totals. */
export interface Sample extends Disks {
  readonly atMs: number;
  readonly node: Usage;
  /** The memory of the largest node, without mapped files. */
  readonly largestNodeBytes: number;
  /** Of the steady node. */
  readonly threads: CpuSeconds;
  readonly processes: CpuSeconds;
  readonly machine: ReturnType<typeof machineCpuSeconds>;
  readonly generator: EventLoop;
  readonly client: EventLoop;
  /** The traffic between all nodes and the bucket. */
  readonly bucketBytes: number;
  /** Shows how fast the machine was. */
  readonly fixedTaskMs: number;
}

/** Process IDs by role. */
type Pids = Readonly<Record<"bucket proxy" | (string & {}), number | undefined>>;

export class Sampler {
  readonly #directory: string;
  readonly #parts: Parts;
  readonly #pids: Pids;
  readonly #generator = watchEventLoop();
  readonly #processes = new CpuTotals();
  readonly #threads: Record<string, number> = {};
  #takeThreadCosts: (() => Promise<readonly ThreadCost[]>) | undefined;
  #disks: (Disks & { readonly atMs: number }) | undefined;

  /** `pids` are the other processes whose CPU time to report. */
  constructor(directory: string, parts: Parts, pids: Pids) {
    this.#directory = directory;
    this.#parts = parts;
    this.#pids = pids;
  }

  async record(): Promise<void> {
    const { recorder } = this.#parts;
    try {
      const sample = await this.#take();
      recorder.samples.push(sample);
      recorder.append("samples", sample);
    } catch (error) {
      recorder.event(`cannot sample ${STEADY_NODE}: ${messageOf(error)}`);
    }
  }

  async #take(): Promise<Sample> {
    const { fleet, client } = this.#parts;
    const node = fleet.node(STEADY_NODE);
    const [scraped, clientLoop] = await Promise.all([fleet.scrape(node), client.call("eventLoop")]);
    const threads = await this.#threadSeconds(node.pid ?? 0);
    const nodePids = [...fleet.nodes, fleet.restricted].map(({ pid }) => pid);
    const groups = {
      "all nodes": nodePids,
      client: [client.pid],
      ...Object.fromEntries(Object.entries(this.#pids).map(([name, pid]) => [name, [pid]])),
    };
    return {
      ...this.#recentDisks(node.dataDir),
      atMs: Date.now(),
      node: usageOf(node.pid, scraped),
      largestNodeBytes: Math.max(...nodePids.map((pid) => orElse(() => memoryBytesOf(pid, "RssAnon"), 0))),
      threads,
      processes: { generator: cpuSecondsOf("self").own, ...this.#processes.update(groups) },
      machine: machineCpuSeconds(),
      generator: this.#generator(),
      client: clientLoop,
      bucketBytes: orElse(() => readBytesOf(this.#pids["bucket proxy"]), Number.NaN),
      fixedTaskMs: timeFixedTask(),
    };
  }

  async #threadSeconds(pid: number): Promise<CpuSeconds> {
    const costs = this.#takeThreadCosts?.();
    this.#takeThreadCosts = this.#parts.fleet.threadProbe.begin([pid], false);
    for (const { name, cpuMs } of (await costs) ?? [])
      this.#threads[name] = (this.#threads[name] ?? 0) + Math.max(0, cpuMs) / 1000;
    return { ...this.#threads };
  }

  #recentDisks(dataDir: string): Disks {
    if (this.#disks === undefined || Date.now() - this.#disks.atMs >= DISKS_EVERY_MS)
      this.#disks = { atMs: Date.now(), logs: diskUsageOf(join(this.#directory, "logs")), entries: entriesOf(dataDir) };
    return this.#disks;
  }
}
