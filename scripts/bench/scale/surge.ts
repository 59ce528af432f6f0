/** Doubles the load on four nodes, then doubles the nodes, and measures whether the latency recovers. */

import { setTimeout as pause } from "node:timers/promises";
import { BenchError, median } from "../local/measure.js";
import { pinToCpus } from "./cpus.js";
import { filesOfParts, sharedSource } from "./input-files.js";
import { mapHeavy } from "./jobs.js";
import type { LimitedCluster } from "./limited-cluster.js";
import { atMost, type Inputs, type Outcome } from "./parts.js";
import { makeReady, NODES, startCluster } from "./series.js";

const FIRST_NODES = NODES / 2;
/** The share of the time that the first nodes are busy. Twice that load is more than they can serve. */
const UTILIZATION = 0.55;
/** Latencies are compared between two periods of this length. The second one ends at the deadline. */
const WINDOW_MS = 90_000;
/** These count from the moment the load doubles. */
const NEW_NODES_AFTER_MS = 20_000;
const DEADLINE_MS = 300_000;

/** Queries arrive at a fixed rate, whether or not earlier ones have finished. Throws a {@link BenchError} if one fails. */
export async function surge({ machine, files, logProgress }: Inputs): Promise<Outcome> {
  logProgress(`the load on ${FIRST_NODES} nodes doubles, and then the cluster does`);
  const cluster = await startCluster(machine, sharedSource(files), FIRST_NODES);
  try {
    await makeReady([cluster], mapHeavy);
    const aloneMs = Math.min(await latencyOf(cluster), await latencyOf(cluster), await latencyOf(cluster));
    const intervalMs = aloneMs / UTILIZATION;
    const before = await sendQueries(cluster, intervalMs, WINDOW_MS);
    const [latencies] = await Promise.all([sendQueries(cluster, intervalMs / 2, DEADLINE_MS), addNodes(cluster)]);
    const after = latencies.slice(-2 * before.length);
    for (const [name, all] of Object.entries({ before, after }))
      logProgress(
        `${name}: ${all.length} queries, p50 ${Math.round(median(all))} ms, p95 ${Math.round(p95Of(all))} ms`,
      );
    const name = "p95 latency with twice the load and twice the nodes, relative to before";
    return { series: [], bars: [atMost(name, p95Of(after) / p95Of(before), 1.25)] };
  } finally {
    await cluster.kill();
  }
}

const p95Of = (values: readonly number[]): number =>
  values.toSorted((left, right) => left - right)[Math.ceil(0.95 * values.length) - 1] ?? Number.NaN;

async function addNodes(cluster: LimitedCluster): Promise<void> {
  await pause(NEW_NODES_AFTER_MS);
  while (cluster.nodes.length < NODES) {
    await cluster.start();
    cluster.limit();
  }
  pinToCpus(cluster.nodes);
}

/** Returns the latencies in milliseconds, in the order of submission. */
function sendQueries(cluster: LimitedCluster, intervalMs: number, durationMs: number): Promise<readonly number[]> {
  const delaysMs = Array.from({ length: Math.ceil(durationMs / intervalMs) }, (_, turn) => turn * intervalMs);
  return Promise.all(
    delaysMs.map((delayMs) => pause(delayMs, undefined, { ref: false }).then(() => latencyOf(cluster))),
  );
}

async function latencyOf(cluster: LimitedCluster): Promise<number> {
  const startMs = performance.now();
  const { status } = await cluster.client.result(await cluster.submit(mapHeavy(filesOfParts(1))));
  if (status.state !== "COMPLETED") throw new BenchError(`the job ended ${status.state}: ${status.error}`);
  return performance.now() - startMs;
}
