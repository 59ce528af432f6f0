/** Adds up the CPU time of the machine, and of groups of processes that may restart. */

import { readFileSync } from "node:fs";
import { cpus } from "node:os";
import { orElse } from "../../../src/base/or-else.js";
import { childrenOf, cpuSecondsOf, TICKS_PER_SECOND } from "../../../test/support/process-usage.js";

/** CPU seconds by name. */
export type CpuSeconds = Readonly<Record<string, number>>;

/** Returns the time in which the CPUs were busy, the time in which a hypervisor withheld them, and their number. See proc_stat(5). */
export function machineCpuSeconds(): Readonly<Record<"busy" | "stolen" | "cores", number>> {
  const [total = ""] = readFileSync("/proc/stat", "utf8").split("\n", 1);
  const secondsOf = (...columns: readonly number[]): number =>
    columns.reduce((sum, column) => sum + Number(total.split(/ +/)[column]) / TICKS_PER_SECOND, 0);
  const column = { user: 1, nice: 2, system: 3, irq: 6, softirq: 7, steal: 8 };
  return {
    busy: secondsOf(column.user, column.nice, column.system, column.irq, column.softirq),
    stolen: secondsOf(column.steal),
    cores: cpus().length,
  };
}

/** Includes its descendants. It is 0 for a process that has exited. */
function treeSecondsOf(pid: number | string): number {
  return orElse(() => {
    const { own, children } = cpuSecondsOf(pid);
    return childrenOf(pid).reduce((sum, child) => sum + treeSecondsOf(child), own + children);
  }, 0);
}

export class CpuTotals {
  readonly #totals: Record<string, number> = {};
  /** By process: its time at the previous call. */
  readonly #seen = new Map<number, number>();

  /** `groups` has the IDs of the running processes. Returns each group's total, which includes its earlier processes. */
  update(groups: Readonly<Record<string, readonly (number | undefined)[]>>): CpuSeconds {
    for (const [name, pids] of Object.entries(groups)) {
      for (const pid of pids.filter((one) => one !== undefined)) {
        const [before, now] = [this.#seen.get(pid) ?? 0, treeSecondsOf(pid)];
        this.#totals[name] = (this.#totals[name] ?? 0) + Math.max(0, now - before);
        this.#seen.set(pid, Math.max(before, now));
      }
    }
    return { ...this.#totals };
  }
}
