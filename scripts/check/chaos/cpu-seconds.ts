import { existsSync, readFileSync } from "node:fs";

/** Linux uses this unit in /proc on every architecture. */
const TICKS_PER_SECOND = 100;
const STAT = "/proc/self/stat";

/** Returns the CPU time of this process and its exited children, or undefined without /proc. */
export function cpuSeconds(): number | undefined {
  if (!existsSync(STAT)) return undefined;
  const stat = readFileSync(STAT, "utf8");
  // Fields 14 to 17: user and system time of the process and of its children.
  const times = stat
    .slice(stat.lastIndexOf(")") + 2)
    .split(" ")
    .slice(11, 15)
    .map(Number);
  return times.reduce((sum, ticks) => sum + ticks, 0) / TICKS_PER_SECOND;
}
