/** Measures how much is scanned again after a ninth node has joined, after the logs have grown by 1%, and after a node is killed. */

import { appendFileSync, readFileSync, statSync, truncateSync, utimesSync } from "node:fs";
import { setTimeout as pause } from "node:timers/promises";
import { BenchError } from "../local/measure.js";
import { ALL_FILES, type InputFiles, sharedSource } from "./input-files.js";
import { mapHeavy } from "./jobs.js";
import type { LimitedCluster, Machine } from "./limited-cluster.js";
import { atMost, type Inputs, type Outcome, ofBaseline, type Target } from "./parts.js";
import { NODES, startCluster } from "./series.js";

const GROWTH = 0.01;
const POLL_MS = 100;

export async function repeat({ machine, files, baseline: build, logProgress }: Inputs): Promise<Outcome> {
  logProgress("repeating a query");
  const own = await rescans(machine, files);
  const other = build === undefined ? [] : await rescans({ ...machine, build }, files);
  return { series: [], bars: [...own, ...other.map(ofBaseline)] };
}

/** Restores the files afterward. */
async function rescans(machine: Machine, files: InputFiles): Promise<readonly Target[]> {
  const logs = files.parts.flat().map((path) => ({ path, size: statSync(path).size }));
  const inputBytes = (): number => logs.reduce((sum, { path }) => sum + statSync(path).size, 0);
  const [sql, lines, oldBytes] = [mapHeavy(ALL_FILES), readFileSync(files.warmUpLog), inputBytes()];
  // Earlier parts may have taken so long that the logs no longer look as if they were growing.
  for (const { path } of logs) utimesSync(path, new Date(), new Date());
  const cluster = await startCluster(machine, sharedSource(files), NODES);
  const scanned = async (): Promise<number> => (await cluster.run(sql)).events?.scannedBytes ?? Number.NaN;
  try {
    await cluster.run(sql);
    // A node that joins after an append cannot tell it from a rewrite, so its listing would invalidate the cache.
    await cluster.start();
    await cluster.settle();
    const afterJoin = await scanned();
    for (const { path, size } of logs)
      appendFileSync(path, lines.subarray(0, lines.lastIndexOf("\n", Math.floor(GROWTH * size)) + 1));
    const afterAppend = (await scanned()) - (inputBytes() - oldBytes);
    cluster.limit();
    const bySurvivors = await scannedWithoutOne(cluster);
    return [
      atMost("percent of the input that is scanned again after a 1% append", (100 * afterAppend) / oldBytes, 5),
      atMost("percent of the input that is scanned again after a join", (100 * afterJoin) / oldBytes, 5),
      atMost("bytes that the others scan if a node is killed halfway, over the input", bySurvivors / inputBytes(), 1),
    ];
  } finally {
    await cluster.kill();
    for (const { path, size } of logs) truncateSync(path, size);
  }
}

/** Kills the last node halfway through a job. The others must scan each byte at most once. */
async function scannedWithoutOne(cluster: LimitedCluster): Promise<number> {
  const victim = cluster.nodes.pop();
  try {
    const scannedBytes = async (): Promise<number> => (await cluster.totals()).get("logmr_scanned_bytes_total") ?? 0;
    const before = await scannedBytes();
    const job = await cluster.submit(mapHeavy(ALL_FILES));
    while ((await cluster.client.status(job)).coverage < 0.5) await pause(POLL_MS);
    await victim?.kill();
    const { status } = await cluster.client.result(job);
    if (status.state !== "COMPLETED") throw new BenchError(`the job ended ${status.state}: ${status.error}`);
    return (await scannedBytes()) - before;
  } finally {
    await victim?.kill();
  }
}
