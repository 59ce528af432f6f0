/** The resources that a process has used, from proc(5). These functions throw without /proc, or if it has exited. */

import { readFileSync } from "node:fs";

/** `"self"` is this process. A child that failed to start has no ID. */
type ProcessId = number | string | undefined;

/** Linux uses this unit in /proc on every architecture. */
export const TICKS_PER_SECOND = 100;

const read = (pid: ProcessId, file: string): string => readFileSync(`/proc/${pid}/${file}`, "utf8");

/** Returns the user and system time of all threads, and that of the children that have exited. */
export function cpuSecondsOf(pid: ProcessId): { readonly own: number; readonly children: number } {
  const stat = read(pid, "stat");
  const fields = stat.slice(stat.lastIndexOf(")") + 2).split(" ");
  const secondsAt = (index: number): number => (Number(fields[index]) + Number(fields[index + 1])) / TICKS_PER_SECOND;
  return { own: secondsAt(11), children: secondsAt(13) };
}

/** Returns a size from proc_pid_status(5), such as `VmRSS`, or NaN if the process has no such field. */
export const memoryBytesOf = (pid: ProcessId, field: string): number =>
  Number(new RegExp(`^${field}:\\s*(\\d+)`, "m").exec(read(pid, "status"))?.[1]) * 1024;

/** Returns the bytes read through system calls, which excludes memory-mapped files. */
export const readBytesOf = (pid: ProcessId): number => Number(/^rchar: (\d+)$/m.exec(read(pid, "io"))?.[1]);

export const childrenOf = (pid: ProcessId): string[] => read(pid, `task/${pid}/children`).split(" ").filter(Boolean);
