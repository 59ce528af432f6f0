/**
 * Which processor each node runs on. Where others use the machine as well, one processor may be a third slower than the next
 * for minutes, and Linux leaves a busy process where it is: one cluster would have the slow one, another the fast one.
 */

import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { ScriptError } from "../../command-line.js";

/** Gives processes, with all their threads, to the processors in turn; those of one cluster are to be neighbours. */
export function spreadOverProcessors(processes: readonly { readonly pid?: number | undefined }[]): void {
  const processors = processorsIn(readFileSync("/proc/self/status", "utf8"));
  try {
    for (const [index, { pid }] of processes.entries()) {
      const processor = processors[index % processors.length];
      execFileSync("taskset", ["--all-tasks", "--cpu-list", "--pid", `${processor}`, `${pid}`], { stdio: "pipe" });
    }
  } catch (error) {
    const reason = error instanceof Error ? error.message.trim() : String(error);
    throw new ScriptError(`nodes cannot be spread over the processors: ${reason} (taskset is part of util-linux)`, {
      cause: error,
    });
  }
}

/** Numbers of the processors that a process may use, from its `/proc/PID/status`. */
export function processorsIn(status: string): readonly number[] {
  const list = /^Cpus_allowed_list:\s*(\S+)$/m.exec(status)?.[1] ?? "0";
  return list.split(",").flatMap((range) => {
    const [first = 0, last = first] = range.split("-").map(Number);
    return Array.from({ length: last - first + 1 }, (_, index) => first + index);
  });
}
