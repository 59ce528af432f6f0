/** How many files and connections this process may have open. */

import { readFileSync } from "node:fs";

/** A connection to each of 1000 members, gRPC to most of them, and the log files that jobs read. */
const ENOUGH_OPEN_FILES = 3_000;

/** The soft limit on descriptors, from the text of Linux' /proc/PID/limits; undefined if there is none, or no such line. */
function openFilesLimit(limits: string): number | undefined {
  const soft = /^Max open files\s+(\d+)/m.exec(limits)?.[1];
  return soft === undefined ? undefined : Number(soft);
}

/** What to say where a large cluster would not fit into the limit of this process; undefined where it would. */
export function fewOpenFiles(limits = ownLimits()): string | undefined {
  const limit = openFilesLimit(limits);
  if (limit === undefined || limit >= ENOUGH_OPEN_FILES) return undefined;
  const most = Math.floor(limit / 3);
  return `This node may open ${limit} files, enough for a cluster of ${most} nodes; for more raise "ulimit -n" or systemd's LimitNOFILE to ${ENOUGH_OPEN_FILES}`;
}

function ownLimits(): string {
  try {
    return readFileSync("/proc/self/limits", "utf8");
  } catch {
    return "";
  }
}
