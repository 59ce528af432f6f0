/** Four nodes become eight in the middle of a job: how much faster it gets on. */

import { setTimeout as pause } from "node:timers/promises";
import { median } from "../local/measure.js";
import { spreadOverProcessors } from "./cpus.js";
import { ALL_FILES, type InputFiles, sharedSource } from "./input-files.js";
import { mapHeavy } from "./jobs.js";
import type { LimitedCluster, Machine } from "./limited-cluster.js";
import { atLeast, type Inputs, type Outcome } from "./parts.js";
import { makeReady, NODES, startCluster } from "./series.js";

const FIRST_NODES = NODES / 2;
/** For the job to be planned and every thread to be at work. */
const UNDER_WAY_MS = 3_000;
/** The rate is that of so long a time; the last one ends ten seconds after the last ready line. */
const WINDOW_MS = 4_000;
const IN_TIME_MS = 10_000;
/** Each takes two minutes, most of it to warm new nodes. */
const MAX_TRIALS = 3;

export async function doubling({ machine, files, trials, say }: Inputs): Promise<Outcome> {
  say(`${FIRST_NODES} nodes become ${NODES} in mid-job`);
  const gains: number[] = [];
  for (let trial = 0; trial < Math.min(trials, MAX_TRIALS); trial += 1) {
    const gain = await gainInMidJob(machine, files);
    if (gain === undefined) {
      say("the job ended before its rate with all nodes was known: a larger --size shows it");
      return { series: [], bars: [] };
    }
    gains.push(gain);
  }
  const name = `rate with ${NODES} nodes beside ${FIRST_NODES}, ${IN_TIME_MS / 1000} s after they joined in mid-job`;
  return { series: [], bars: [atLeast(name, median(gains), 1.8)] };
}

/** The rate with all nodes over that with half of them; undefined if the job ended too soon. */
async function gainInMidJob(machine: Machine, files: InputFiles): Promise<number | undefined> {
  const cluster = await startCluster(machine, sharedSource(files), FIRST_NODES);
  try {
    await makeReady([cluster], mapHeavy);
    const job = await cluster.submit(mapHeavy(ALL_FILES));
    await pause(UNDER_WAY_MS);
    const before = await rateOf(cluster);
    await Promise.all(Array.from({ length: FIRST_NODES }, () => cluster.start()));
    cluster.limit();
    spreadOverProcessors(cluster.nodes);
    await pause(IN_TIME_MS - WINDOW_MS);
    const after = await rateOf(cluster);
    // A job that has ended says nothing of the rate.
    const { state } = await cluster.client.status(job);
    await cluster.client.cancel(job);
    return state === "RUNNING" ? after / before : undefined;
  } finally {
    await cluster.kill();
  }
}

/** Bytes a millisecond that the nodes read of their logs. */
async function rateOf(cluster: LimitedCluster): Promise<number> {
  const startMs = performance.now();
  const before = cluster.bytesRead();
  await pause(WINDOW_MS);
  return (cluster.bytesRead() - before) / (performance.now() - startMs);
}
