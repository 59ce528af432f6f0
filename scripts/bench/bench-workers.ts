/**
 * Runs a job while ephemeral workers go from 1 to 4 to 1. The baseline is the same job on one worker. Each node is limited
 * to a fraction of a core, as in `bench-scale`. Exits with code 1 unless the result is exact, has no notes and arrives
 * sooner. Needs Linux and permission to create cgroups.
 *
 *     npm run tool -- bench-workers --size 128MiB
 */

import { mkdirSync, rmSync } from "node:fs";
import { basename, join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { formatByteSize } from "../../src/base/byte-size.js";
import { packageRoot } from "../../src/base/package-root.js";
import { Processes } from "../../test/support/node-process.js";
import { BUCKET, hasSeaweed, startSeaweed, useEndpoint } from "../../test/support/servers/seaweed.js";
import { byteSize, onSignals, readFlags, refuse, run } from "../command-line.js";
import { runLogmr } from "../demo/lib/commands.js";
import { Workspace } from "../demo/lib/workspace.js";
import { bytesReadBy } from "./cluster/warm-cluster.js";
import { Inputs } from "./local/inputs.js";
import { BenchError } from "./local/measure.js";
import { CpuGroups } from "./scale/cpu-groups.js";
import { ALL_FILES, cutLog, type InputFiles, type Source, sharedSource, WARM_UP_FILES } from "./scale/input-files.js";
import { mapHeavy } from "./scale/jobs.js";
import { LimitedCluster } from "./scale/limited-cluster.js";

const HELP = `Usage: npm run tool -- bench-workers [options]

  --size SIZE     size of the generated log (default 1GiB), cached in .cache/bench
  --share CORES   fraction of a core for each node (default 0.22)
  --bucket        read the logs from SeaweedFS on loopback instead of a directory; needs weed on the PATH
`;

const CACHE = join(packageRoot(), ".cache/bench");
const WARM_UP_BYTES = 8 * 1024 ** 2;
const WORKER = { flags: ["--ephemeral"] };
/** How each additional worker is stopped. */
const SIGNALS = ["SIGKILL", "SIGTERM", "SIGKILL"] as const;
/** Fractions of the job after which the additional workers are started and stopped. */
const SCALE_UP_AT = 0.05;
const SCALE_DOWN_AT = 0.7;
const POLL_MS = 500;

const print = (line: string): void => void process.stdout.write(`${line}\n`);

/** Waits until a fraction of the job has been scanned. */
async function untilScanned(cluster: LimitedCluster, job: string, fraction: number): Promise<void> {
  for (;;) {
    const { state, bytesDone, bytesTotal } = await cluster.client.status(job);
    if (state !== "RUNNING") throw new BenchError(`the job ended ${state} too early; use a larger --size`);
    if (bytesDone >= fraction * bytesTotal) return;
    await pause(POLL_MS);
  }
}

async function scaleUpAndDown(cluster: LimitedCluster, job: string): Promise<void> {
  const startMs = performance.now();
  const report = (event: string): void => print(`  ${((performance.now() - startMs) / 1000).toFixed(1)} s: ${event}`);
  await untilScanned(cluster, job, SCALE_UP_AT);
  await Promise.all(SIGNALS.map(() => cluster.start(WORKER)));
  cluster.limit();
  report(`${SIGNALS.length} workers are ready`);
  await untilScanned(cluster, job, SCALE_DOWN_AT);
  const added = cluster.nodes.slice(-SIGNALS.length);
  const read = added.map((node) => formatByteSize(bytesReadBy(node)));
  report(`${SCALE_DOWN_AT * 100}% is scanned; stopping them after they read ${read.join(", ")}`);
  await Promise.all(added.map((node, index) => node.kill(SIGNALS[index])));
}

/** Returns the job's duration in seconds. Throws a {@link BenchError} unless its result is `expected`, without notes. */
async function timeJob(cluster: LimitedCluster, expected: string, during?: typeof scaleUpAndDown): Promise<number> {
  const startMs = performance.now();
  const job = await cluster.submit(mapHeavy(ALL_FILES));
  const finished = cluster.client.result(job).then(({ status }) => ({ status, endMs: performance.now() }));
  const [{ status, endMs }] = await Promise.all([finished, during?.(cluster, job)]);
  const remarks = [...status.missing, ...(status.notes ?? [])];
  if (status.state !== "COMPLETED" || remarks.length > 0)
    throw new BenchError(`the job ended ${status.state}: ${remarks}`);
  const result = await runLogmr(["result", job, "--node", cluster.nodes[0]?.grpc ?? ""]);
  if (result !== expected) throw new BenchError(`the result is\n${result}instead of\n${expected}`);
  return (endMs - startMs) / 1000;
}

/** Uploads the files, and sets the variables with which the nodes find the server. */
async function bucketSource(processes: Processes, { parts, warmUpLog }: InputFiles): Promise<Source> {
  if (!hasSeaweed()) throw new BenchError("weed is not on the PATH: micromamba create -p DIR -c conda-forge seaweedfs");
  const { port, put } = await startSeaweed(processes);
  for (const file of [...parts.flat(), warmUpLog]) await put(`web/${basename(file)}`, { file });
  useEndpoint(port);
  print(`uploaded to s3://${BUCKET}/web`);
  return { isPrivate: false, directoryOf: () => `s3://${BUCKET}/web` };
}

async function main(): Promise<void> {
  const values = readFlags(HELP, {
    size: { type: "string", default: "1GiB" },
    share: { type: "string", default: "0.22" },
    bucket: { type: "boolean", default: false },
  });
  const [sizeBytes, share] = [byteSize("--size", values.size), Number(values.share)];
  if (!(share > 0 && share <= 1)) refuse(`--share ${values.share}: must be above 0 and at most 1`);
  mkdirSync(CACHE, { recursive: true });
  const groups = CpuGroups.open(`logmr-workers-${process.pid}`);
  onSignals();
  process.once("exit", () => groups.clear());
  const workspace = new Workspace(CACHE);
  const log = await new Inputs(CACHE, sizeBytes).prepare("combined");
  const files = cutLog(log, await new Inputs(CACHE, WARM_UP_BYTES).prepare("combined"), workspace);
  const expected = await runLogmr(["query", mapHeavy("*").replace("'web:*'", "logs"), log]);
  const processes = new Processes();
  process.once("exit", () => {
    void processes.close();
    rmSync(processes.directory, { recursive: true, force: true, maxRetries: 5 });
  });
  const source = values.bucket ? await bucketSource(processes, files) : sharedSource(files);
  const cluster = new LimitedCluster({ workspace, groups, share }, source);
  try {
    // This node stores the jobs and scans nothing.
    await cluster.start({ logs: undefined });
    await cluster.start(WORKER);
    await cluster.settle();
    await cluster.run(mapHeavy(WARM_UP_FILES));
    cluster.limit();
    print(`${formatByteSize(sizeBytes)}, ${share} cores per node`);
    const alone = await timeJob(cluster, expected);
    print(`1 worker: ${alone.toFixed(1)} s, exact`);
    const elastic = await timeJob(cluster, expected, scaleUpAndDown);
    print(`1 to 4 to 1 workers: ${elastic.toFixed(1)} s, exact; ${(alone / elastic).toFixed(2)} times as fast`);
    if (elastic >= alone) process.exitCode = 1;
  } finally {
    await Promise.all([cluster.kill(), processes.close()]);
  }
}

await run("bench-workers", main);
