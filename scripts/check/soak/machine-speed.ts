/** Times a fixed task throughout a soak. A virtual machine's speed varies, and a slow period looks like a fault of the nodes. */

import { groupBy } from "../../../src/base/group-by.js";
import { MINUTE_MS } from "../../../src/base/time-units.js";
import { median } from "../../bench/local/measure.js";

const TEXT = JSON.stringify(Array.from({ length: 2_000 }, (_, n) => ({ n, url: `/items/${n}` })));
const REPEATS = 5;
const PERIOD_MS = 5 * MINUTE_MS;

/** Returns the shortest of a few runs, in milliseconds. Each is brief, so that one is unlikely to wait for a CPU. */
export function timeFixedTask(): number {
  const timesMs = Array.from({ length: REPEATS }, () => {
    const startedMs = performance.now();
    JSON.parse(TEXT);
    return performance.now() - startedMs;
  });
  return Math.min(...timesMs);
}

/** Returns the task's median time in the fastest and in the slowest five minutes since `startMs`. */
export function fixedTaskText(
  samples: readonly { readonly atMs: number; readonly fixedTaskMs: number }[],
  startMs: number,
): string {
  const periods = groupBy(samples, ({ atMs }) => Math.floor((atMs - startMs) / PERIOD_MS));
  const timesMs = [...periods.values()].map((period) => median(period.map(({ fixedTaskMs }) => fixedTaskMs)));
  return `${Math.min(...timesMs).toFixed(2)}, ${Math.max(...timesMs).toFixed(2)} ms`;
}
