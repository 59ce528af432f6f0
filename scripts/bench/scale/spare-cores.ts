/** Checks whether the machine has enough idle CPU time to honor the cgroup quotas. */

import { spawn } from "node:child_process";
import { setTimeout as pause } from "node:timers/promises";
import { median } from "../local/measure.js";
import type { CpuGroups } from "./cpu-groups.js";
import { pinToCpus } from "./cpus.js";

const SETTLE_MS = 500;
const MEASURE_MS = 3_000;
/** The loop ends by itself in case its parent is killed. */
const LOOP = `const endMs = Date.now() + ${4 * (SETTLE_MS + MEASURE_MS)}; while (Date.now() < endMs);`;

/** Runs `count` busy loops concurrently and returns the median fraction of the quota that they get. */
export async function quotaDelivered(groups: CpuGroups, share: number, count: number): Promise<number> {
  const loops = Array.from({ length: count }, (_, index) => {
    const group = groups.create(`loop-${index}`);
    group.limit(share);
    const child = spawn(process.execPath, ["--eval", LOOP], { stdio: "ignore" });
    if (child.pid !== undefined) group.adopt(child.pid);
    return { group, child };
  });
  try {
    pinToCpus(loops.map(({ child }) => child));
    await pause(SETTLE_MS);
    const startMs = performance.now();
    const before = loops.map(({ group }) => group.cpuSeconds());
    await pause(MEASURE_MS);
    const elapsedMs = performance.now() - startMs;
    return median(
      loops.map(({ group }, index) => (1000 * (group.cpuSeconds() - (before[index] ?? 0))) / (elapsedMs * share)),
    );
  } finally {
    for (const { child } of loops) child.kill("SIGKILL");
  }
}
