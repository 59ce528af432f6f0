/** Cluster performance targets. Each is measured on a fresh cluster. */

import { appendFileSync, closeSync, copyFileSync, linkSync, openSync, readSync, statSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { chooseSpanLevel, FAN_IN, LEAF_BYTES } from "../../../src/job/tree.js";
import { runLogmr } from "../../demo/lib/commands.js";
import type { Workspace } from "../../demo/lib/workspace.js";
import { median, spreadText } from "../local/measure.js";
import { bytesReadBy, bytesScannedBy, WarmCluster } from "./warm-cluster.js";

export interface Inputs {
  readonly workspace: Workspace;
  readonly smallLog: string;
  readonly largeLog: string;
  readonly runs: number;
  readonly threads: number;
}

export interface Figure {
  readonly name: string;
  readonly bar: string;
  readonly figure: string;
  readonly holds: boolean;
}

const MIB = 1024 * 1024;
/** Runs during which threads load their code and V8 optimizes it. */
const WARM_UP_RUNS = 3;
const POLL_MS = 20;
/** Enough input to keep one thread busy for at least ten seconds. */
const JOINING_BYTES = 32 * 1024 * MIB;

/** Makes each plan unique, so that it is not cached. */
let queries = 0;
function uniqueQuery(from: string): string {
  queries += 1;
  return `SELECT status, count(*) AS n, sum(bytes) AS bytes FROM ${from} WHERE bytes <> -${queries} GROUP BY status`;
}

const FROM = "'web:*.log'";

export async function smallJob({ workspace, smallLog, runs }: Inputs): Promise<readonly Figure[]> {
  const cluster = new WarmCluster(workspace, "small", 1);
  linkSync(smallLog, join(cluster.logs, "access.log"));
  for (let node = 0; node < 5; node += 1) await cluster.start();
  await cluster.settle();
  for (let run = 0; run < WARM_UP_RUNS; run += 1) await cluster.run(uniqueQuery(FROM));
  const times: number[] = [];
  for (let run = 0; run < runs * 4; run += 1) times.push((await cluster.run(uniqueQuery(FROM))).milliseconds);
  await cluster.kill();
  const p50 = median(times);
  const name = `${sizeOf(smallLog)} over 5 warm nodes, submit to result, p50`;
  return [{ name, bar: "≤ 250 ms", figure: ms(p50) + spreadText(times), holds: p50 <= 250 }];
}

/** Alternates between one node and `logmr query`, then repeats the query before and after the log grows. */
export async function largeLog({ workspace, largeLog: log, runs, threads }: Inputs): Promise<readonly Figure[]> {
  const cluster = new WarmCluster(workspace, "large", threads);
  const grown = join(cluster.logs, "access.log");
  copyFileSync(log, grown);
  const node = await cluster.start();
  await cluster.settle();
  await cluster.run(uniqueQuery(FROM));
  const [local, clustered]: [number[], number[]] = [[], []];
  let query = "";
  for (let run = 0; run < runs; run += 1) {
    query = uniqueQuery(FROM);
    const startMs = performance.now();
    await runLogmr(["query", query.replace(FROM, "logs"), grown, "--threads", `${threads}`, "--quiet"]);
    local.push(performance.now() - startMs);
    clustered.push((await cluster.run(query)).milliseconds);
  }
  const size = statSync(grown).size;
  const again: number[] = [];
  const readBefore = bytesReadBy(node);
  for (let run = 0; run < runs; run += 1) again.push((await cluster.run(query)).milliseconds);
  const readAgain = (bytesReadBy(node) - readBefore) / runs;
  appendFileSync(grown, wholeLines(log, size / 100));
  const readBeforeGrowth = bytesReadBy(node);
  await cluster.run(query);
  const readGrown = bytesReadBy(node) - readBeforeGrowth;
  await cluster.kill();
  const max = 1.15 * median(local) + 50;
  const [repeated, whole] = [median(again), sizeOf(log)];
  return [
    {
      name: `${whole} on one warm node`,
      bar: `≤ 1.15 × local query + 50 ms = ${ms(max)}`,
      figure: ms(median(clustered)),
      holds: median(clustered) <= max,
    },
    { name: `${whole}, repeated query`, bar: "≤ 60 ms", figure: ms(repeated), holds: repeated <= 60 },
    share("bytes read by the repeated query", readAgain, size, 50),
    share("bytes read after 1% was appended", readGrown, size, 20),
  ];
}

/**
 * Kills the only node during a job, restarts it, and measures how much is scanned twice. The amount scanned before the
 * kill is the number of bytes read until the node was frozen, minus a job's overhead.
 */
export async function restart({ workspace, largeLog: log, threads }: Inputs): Promise<readonly Figure[]> {
  const cluster = new WarmCluster(workspace, "restart", threads);
  linkSync(log, join(cluster.logs, "access.log"));
  const first = await cluster.start();
  await cluster.settle();
  const size = statSync(log).size;
  await cluster.run(uniqueQuery(FROM));
  const readFor = async (): Promise<number> => {
    const before = bytesReadBy(first);
    await cluster.run(uniqueQuery(FROM));
    return bytesReadBy(first) - before;
  };
  const overheadBytes = (await readFor()) - size;
  const readBefore = bytesReadBy(first);
  const scannedBefore = await bytesScannedBy(first);
  const job = await cluster.submit(uniqueQuery(FROM));
  while ((await bytesScannedBy(first)) < scannedBefore + size / 2) await pause(POLL_MS);
  process.kill(first.pid, "SIGSTOP");
  const scannedFirst = bytesReadBy(first) - readBefore - overheadBytes;
  await cluster.kill();
  const second = await cluster.start(0);
  await cluster.client.result(job);
  const scannedSecond = await bytesScannedBy(second);
  await cluster.kill();
  const level = chooseSpanLevel([size], threads).level;
  const max = threads * LEAF_BYTES * FAN_IN ** level;
  const twice = Math.max(0, scannedFirst + scannedSecond - size);
  const name = "bytes scanned twice by a node that was killed and restarted";
  const bar = `≤ one span per thread = ${mib(max)}`;
  return [{ name, bar, figure: mib(twice), holds: twice <= max }];
}

/** Measures how soon a second node starts scanning when it joins while the first node's queue is full. */
export async function joining({ workspace, largeLog: log }: Inputs): Promise<readonly Figure[]> {
  const cluster = new WarmCluster(workspace, "joining", 1);
  const copies = Math.ceil(JOINING_BYTES / statSync(log).size);
  for (let copy = 0; copy < copies; copy += 1) linkSync(log, join(cluster.logs, `access-${copy}.log`));
  await cluster.start();
  await cluster.settle();
  const job = await cluster.submit(uniqueQuery(FROM));
  await pause(500);
  const joined = await cluster.start();
  const startMs = performance.now();
  while ((await bytesScannedBy(joined)) === 0 && performance.now() - startMs < 30_000) await pause(POLL_MS);
  const elapsedMs = performance.now() - startMs;
  await cluster.client.cancel(job);
  await cluster.kill();
  const name = "time from ready to first scan for a node that joins during a job";
  return [{ name, bar: "≤ 5000 ms", figure: ms(elapsedMs), holds: elapsedMs <= 5000 }];
}

function share(name: string, read: number, size: number, part: number): Figure {
  return { name, bar: `≤ 1/${part} = ${mib(size / part)}`, figure: mib(read), holds: read <= size / part };
}

/** Returns the complete lines within the first `bytes` of a log. */
function wholeLines(path: string, bytes: number): Uint8Array {
  const buffer = Buffer.alloc(Math.floor(bytes));
  const descriptor = openSync(path, "r");
  const read = readSync(descriptor, buffer, 0, buffer.length, 0);
  closeSync(descriptor);
  return buffer.subarray(0, buffer.lastIndexOf(10, read - 1) + 1);
}

const ms = (value: number): string => `${value.toFixed(0)} ms`;
const mib = (bytes: number): string => `${(bytes / MIB).toFixed(1)} MiB`;
const sizeOf = (path: string): string => mib(statSync(path).size);
