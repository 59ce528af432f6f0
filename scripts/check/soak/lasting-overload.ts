/**
 * Runs the full load on nodes that have half of the CPU time that they need, and then lifts the quotas. Each node also has a memory
 * limit. There is no upgrade and no fault.
 */

import { setTimeout as sleep } from "node:timers/promises";
import { orElse } from "../../../src/base/or-else.js";
import { MINUTE_MS } from "../../../src/base/time-units.js";
import { Cgroup } from "../../../test/support/cgroups.js";
import { cpuSecondsOf, memoryBytesOf } from "../../../test/support/process-usage.js";
import type { ChaosNode } from "../chaos/chaos-node.js";
import type { Period } from "./ledger.js";
import type { Parts, Workload } from "./workload.js";

const MEMORY_LIMIT_MIB = 512;
const QUOTA_SHARE = 1 / 2;
/** The nodes compile their code and fill their windows in the first part of the time without quotas. */
const UNLIMITED_MS = { warmUp: MINUTE_MS, measured: 2 * MINUTE_MS };
/** The time after the quotas are lifted, as a share of the time under them. */
const RECOVERY_SHARE = 1 / 4;

/** Returns how long a run takes that has quotas for `overloadMs`. */
export const lastingRunMs = (overloadMs: number): number =>
  UNLIMITED_MS.warmUp + UNLIMITED_MS.measured + (1 + RECOVERY_SHARE) * overloadMs;

/** The resident memory of each node without mapped files, in bytes. */
export interface MemorySample {
  readonly atMs: number;
  readonly bytes: Readonly<Record<string, number>>;
}

export interface LastingTotals {
  /** The start of the full load. */
  readonly startMs: number;
  readonly underQuotas: Period;
  readonly endMs: number;
  /** By node, in cores. */
  readonly quotas: Readonly<Record<string, number>>;
  readonly memory: readonly MemorySample[];
}

/** The cgroups of the nodes. They are removed when this process exits, by which time the nodes must have ended. */
export class NodeLimits {
  readonly #cpu = new Map<string, Cgroup>();
  readonly #all: Cgroup[] = [];

  constructor() {
    process.once("exit", () => {
      for (const group of this.#all) orElse(() => group.remove(), undefined);
    });
  }

  /** Returns the words that run a program as this node, within its limits. It has no quota yet. */
  commandOf(name: string): readonly string[] {
    const [memory, cpu] = [Cgroup.withMemory(MEMORY_LIMIT_MIB), Cgroup.withOneCpu()];
    this.#all.push(memory, cpu);
    this.#cpu.set(name, cpu);
    return [...memory.command, ...cpu.command];
  }

  limitCpu(name: string, cores: number): void {
    this.#cpu.get(name)?.limitCpu(cores);
  }
}

/** Returns the cores that each node uses during the next two minutes. */
async function measureCores(nodes: readonly ChaosNode[], signal: AbortSignal): Promise<readonly number[]> {
  const secondsOfAll = (): readonly number[] => nodes.map(({ pid }) => cpuSecondsOf(pid).own);
  const before = secondsOfAll();
  await sleep(UNLIMITED_MS.measured, undefined, { signal });
  return secondsOfAll().map((seconds, at) => (1000 * (seconds - (before[at] ?? 0))) / UNLIMITED_MS.measured);
}

export async function runLastingOverload(
  { plan, fleet, traffic, recorder }: Parts,
  workload: Workload,
  limits: NodeLimits,
  signal: AbortSignal,
): Promise<LastingTotals> {
  const nodes = [...fleet.nodes, fleet.restricted];
  const overloadMs = plan.minutes * MINUTE_MS;
  const memory: MemorySample[] = [];
  workload.every(1_000, async () => {
    const bytes = nodes.map(({ name, pid }) => [name, orElse(() => memoryBytesOf(pid, "RssAnon"), 0)]);
    memory.push({ atMs: Date.now(), bytes: Object.fromEntries(bytes) });
    recorder.append("memory", memory.at(-1) ?? {});
  });
  await workload.beginFullLoad();
  recorder.stage = "full load";
  const startMs = Date.now();
  recorder.event("measuring the CPU time of the nodes under the full load");
  await sleep(UNLIMITED_MS.warmUp, undefined, { signal });
  const cores = await measureCores(nodes, signal);
  const quotas = Object.fromEntries(nodes.map(({ name }, at) => [name, QUOTA_SHARE * (cores[at] ?? 0)]));

  const underQuotas = { fromMs: Date.now(), toMs: Number.POSITIVE_INFINITY };
  recorder.overloadPeriods.push(underQuotas);
  for (const [name, quota] of Object.entries(quotas)) limits.limitCpu(name, quota);
  recorder.event(`the nodes have quotas of ${Object.values(quotas).map((quota) => quota.toFixed(3))} cores`);
  await sleep(overloadMs, undefined, { signal });

  for (const { name } of nodes) limits.limitCpu(name, 1);
  underQuotas.toMs = Date.now();
  recorder.event("the quotas are lifted");
  await sleep(RECOVERY_SHARE * overloadMs, undefined, { signal });
  const endMs = Date.now();
  traffic.stopNoise();
  await workload.finish();
  return { startMs, underQuotas, endMs, quotas, memory };
}
