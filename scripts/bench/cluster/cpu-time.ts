/** Compares the CPU time of `logmr query` with that of one and two nodes, for queries with many groups. */

import { spawnSync } from "node:child_process";
import { linkSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { builtFile } from "../../../src/base/package-root.js";
import { cpuSecondsOf } from "../../../test/support/process-usage.js";
import { BenchError, environment, median, spreadText } from "../local/measure.js";
import type { Figure, Inputs } from "./targets.js";
import { WarmCluster } from "./warm-cluster.js";

/**
 * `maxRatio` is the target for one node relative to `logmr query`. Each run uses a different predicate to bypass the
 * cache.
 */
const QUERIES = [
  {
    title: "bytes by URL",
    maxRatio: 1.2,
    sql: (from: string, run: number) =>
      `SELECT url, count(*) AS hits, sum(bytes) FROM ${from} WHERE bytes <> -${run} GROUP BY url ORDER BY hits DESC LIMIT 10`,
  },
  {
    title: "distinct URLs of each client",
    maxRatio: 1.6,
    sql: (from: string, run: number) =>
      `SELECT remote_addr, count(DISTINCT url) AS urls FROM ${from} WHERE bytes <> -${run} GROUP BY remote_addr ORDER BY urls DESC LIMIT 10`,
  },
] as const;

const SIZES = [1, 2];
/** Time allowed for work that a node does after it has answered. */
const COOLDOWN_MS = 300;

export async function cpuTime({ workspace, largeLog, runs, threads }: Inputs): Promise<readonly Figure[]> {
  const clusters: WarmCluster[] = [];
  for (const nodes of SIZES) {
    const cluster = new WarmCluster(workspace, `processor-${nodes}`, nodes === 1 ? threads : 1);
    linkSync(largeLog, join(cluster.logs, "access.log"));
    for (let node = 0; node < nodes; node += 1) await cluster.start();
    await cluster.settle();
    clusters.push(cluster);
  }
  const figures: Figure[] = [];
  for (const { title, maxRatio, sql } of QUERIES) {
    for (const cluster of clusters) await cluster.run(sql("'web:*.log'", runs + 1));
    const local: number[] = [];
    const clustered: readonly number[][] = clusters.map(() => []);
    for (let run = 1; run <= runs; run += 1) {
      local.push(localCpuMs(sql("logs", run), largeLog, threads));
      for (const [index, cluster] of clusters.entries()) {
        const beforeMs = usedMs(cluster);
        await cluster.run(sql("'web:*.log'", run));
        await pause(COOLDOWN_MS);
        clustered[index]?.push(usedMs(cluster) - beforeMs);
      }
    }
    const alone = median(local);
    figures.push({
      name: `${title}, logmr query`,
      bar: "",
      figure: `${alone.toFixed(0)} ms${spreadText(local)}`,
      holds: true,
    });
    for (const [index, usedMsOfRuns] of clustered.entries()) {
      const ratio = median(usedMsOfRuns) / alone;
      const hasTarget = SIZES[index] === 1;
      figures.push({
        name: `${title}, ${hasTarget ? "one node" : `${SIZES[index]} nodes`}`,
        bar: hasTarget ? `≤ ${maxRatio} × logmr query` : "",
        figure: `${median(usedMsOfRuns).toFixed(0)} ms${spreadText(usedMsOfRuns)} = ${ratio.toFixed(2)} ×`,
        holds: !hasTarget || ratio <= maxRatio,
      });
    }
  }
  for (const cluster of clusters) await cluster.kill();
  return figures;
}

/** Returns the total user and system time of all nodes. */
function usedMs({ nodes }: WarmCluster): number {
  return nodes.reduce((sum, { pid }) => sum + cpuSecondsOf(pid).own * 1000, 0);
}

/** Returns the CPU time of a whole local query, as reported by the shell's `times`. */
function localCpuMs(sql: string, log: string, threads: number): number {
  const args = [builtFile("bin/logmr.js"), "query", sql, log, "--threads", `${threads}`, "--quiet"];
  const script = '"$0" "$@" >/dev/null && times';
  const { stdout } = spawnSync("sh", ["-c", script, process.execPath, ...args], {
    encoding: "utf8",
    env: environment(),
  });
  const childTimes = stdout.trim().split("\n")[1] ?? "";
  const parts = [...childTimes.matchAll(/(\d+)m([\d.]+)s/g)].map(([, minutes, seconds]) => {
    return (Number(minutes) * 60 + Number(seconds)) * 1000;
  });
  if (parts.length !== 2) throw new BenchError(`logmr query failed, or the shell did not report CPU times: ${stdout}`);
  return parts.reduce((sum, part) => sum + part, 0);
}
