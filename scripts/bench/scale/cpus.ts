/**
 * Pins nodes to CPUs. On a shared machine, one CPU can be a third slower than another for minutes. Linux does not
 * migrate a busy process, so without pinning, one cluster could get the slow CPU and another the fast one.
 */

import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { ScriptError } from "../../command-line.js";

/** Pins processes and their threads to CPUs round-robin. List the nodes of a cluster consecutively. */
export function pinToCpus(processes: readonly { readonly pid?: number | undefined }[]): void {
  const allowed = allowedCpus(readFileSync("/proc/self/status", "utf8"));
  try {
    for (const [index, { pid }] of processes.entries()) {
      const processor = allowed[index % allowed.length];
      execFileSync("taskset", ["--all-tasks", "--cpu-list", "--pid", `${processor}`, `${pid}`], { stdio: "pipe" });
    }
  } catch (error) {
    const reason = error instanceof Error ? error.message.trim() : String(error);
    throw new ScriptError(`cannot pin the nodes to CPUs: ${reason} (taskset is part of util-linux)`, {
      cause: error,
    });
  }
}

/** Returns the CPUs that a process may use, given its `/proc/PID/status`. */
export function allowedCpus(status: string): readonly number[] {
  const list = /^Cpus_allowed_list:\s*(\S+)$/m.exec(status)?.[1] ?? "0";
  return list.split(",").flatMap((range) => {
    const [first = 0, last = first] = range.split("-").map(Number);
    return Array.from({ length: last - first + 1 }, (_, index) => first + index);
  });
}
