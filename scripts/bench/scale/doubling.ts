/** Measures the speedup when a cluster grows from four to eight nodes during a job. */

import { setTimeout as pause } from "node:timers/promises";
import { median } from "../local/measure.js";
import { pinToCpus } from "./cpus.js";
import { ALL_FILES, type InputFiles, sharedSource } from "./input-files.js";
import { mapHeavy } from "./jobs.js";
import type { LimitedCluster, Machine } from "./limited-cluster.js";
import { atLeast, type Inputs, type Outcome } from "./parts.js";
import { makeReady, NODES, startCluster } from "./series.js";

const FIRST_NODES = NODES / 2;
/** Time for the job to be planned and for every thread to become busy. */
const RAMP_UP_MS = 3_000;
/** The rate is averaged over this window. The last window ends ten seconds after the last node is ready. */
const WINDOW_MS = 4_000;
const DEADLINE_MS = 10_000;
/** Each trial takes two minutes, mostly to warm up new nodes. */
const MAX_TRIALS = 3;

export async function doubling({ machine, files, trials, logProgress }: Inputs): Promise<Outcome> {
  logProgress(`${FIRST_NODES} nodes grow to ${NODES} during a job`);
  const gains: number[] = [];
  for (let trial = 0; trial < Math.min(trials, MAX_TRIALS); trial += 1) {
    const gain = await gainInMidJob(machine, files);
    if (gain === undefined) {
      logProgress("the job finished before the rate with all nodes could be measured; use a larger --size");
      return { series: [], bars: [] };
    }
    gains.push(gain);
  }
  const name = `rate with ${NODES} nodes relative to ${FIRST_NODES}, ${DEADLINE_MS / 1000} s after they joined`;
  return { series: [], bars: [atLeast(name, median(gains), 1.8)] };
}

/** Returns the ratio of the rates after and before doubling, or undefined if the job finished too early. */
async function gainInMidJob(machine: Machine, files: InputFiles): Promise<number | undefined> {
  const cluster = await startCluster(machine, sharedSource(files), FIRST_NODES);
  try {
    await makeReady([cluster], mapHeavy);
    const job = await cluster.submit(mapHeavy(ALL_FILES));
    await pause(RAMP_UP_MS);
    const before = await rateOf(cluster);
    await Promise.all(Array.from({ length: FIRST_NODES }, () => cluster.start()));
    cluster.limit();
    pinToCpus(cluster.nodes);
    await pause(DEADLINE_MS - WINDOW_MS);
    const after = await rateOf(cluster);
    // The rate is meaningless if the job has already finished.
    const { state } = await cluster.client.status(job);
    await cluster.client.cancel(job);
    return state === "RUNNING" ? after / before : undefined;
  } finally {
    await cluster.kill();
  }
}

/** Returns the cluster's read rate, in bytes per millisecond. */
async function rateOf(cluster: LimitedCluster): Promise<number> {
  const startMs = performance.now();
  const before = cluster.bytesRead();
  await pause(WINDOW_MS);
  return (cluster.bytesRead() - before) / (performance.now() - startMs);
}
