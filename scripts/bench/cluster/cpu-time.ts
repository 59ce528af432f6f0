/** Processor time of questions with many groups: `logmr query` beside one node and several, in turns over the same log. */

import { spawnSync } from "node:child_process";
import { linkSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { builtFile } from "../../../src/base/package-root.js";
import { BenchError, environment, median } from "../local/measure.js";
import type { Figure, Inputs } from "./targets.js";
import { WarmCluster } from "./warm-cluster.js";

/** `times`: what one node may take, beside `logmr query`. Each run has a question of its own, so that nothing is stored. */
const QUESTIONS = [
  {
    title: "bytes by URL",
    times: 1.2,
    sql: (from: string, run: number) =>
      `SELECT url, count(*) AS hits, sum(bytes) FROM ${from} WHERE bytes <> -${run} GROUP BY url ORDER BY hits DESC LIMIT 10`,
  },
  {
    title: "distinct URLs of each client",
    times: 1.6,
    sql: (from: string, run: number) =>
      `SELECT remote_addr, count(DISTINCT url) AS urls FROM ${from} WHERE bytes <> -${run} GROUP BY remote_addr ORDER BY urls DESC LIMIT 10`,
  },
] as const;

const SIZES = [1, 2];
/** Clock ticks of /proc. */
const TICK_MS = 10;
/** What a node still does behind its answer. */
const AFTERWARDS_MS = 300;

export async function processorTime({ workspace, largeLog, runs, threads }: Inputs): Promise<readonly Figure[]> {
  const clusters: WarmCluster[] = [];
  for (const nodes of SIZES) {
    const cluster = new WarmCluster(workspace, `processor-${nodes}`, nodes === 1 ? threads : 1);
    linkSync(largeLog, join(cluster.logs, "access.log"));
    for (let node = 0; node < nodes; node += 1) await cluster.start();
    await cluster.settle();
    clusters.push(cluster);
  }
  const figures: Figure[] = [];
  for (const { title, times, sql } of QUESTIONS) {
    for (const cluster of clusters) await cluster.run(sql("'web:*.log'", runs + 1));
    const embedded: number[] = [];
    const clustered: readonly number[][] = clusters.map(() => []);
    for (let run = 1; run <= runs; run += 1) {
      embedded.push(embeddedMs(sql("logs", run), largeLog, threads));
      for (const [index, cluster] of clusters.entries()) {
        const beforeMs = usedMs(cluster);
        await cluster.run(sql("'web:*.log'", run));
        await pause(AFTERWARDS_MS);
        clustered[index]?.push(usedMs(cluster) - beforeMs);
      }
    }
    const alone = median(embedded);
    figures.push({ name: `${title}, logmr query`, bar: "", figure: `${alone.toFixed(0)} ms`, holds: true });
    for (const [index, usedMsOfRuns] of clustered.entries()) {
      const ratio = median(usedMsOfRuns) / alone;
      const isBar = SIZES[index] === 1;
      figures.push({
        name: `${title}, ${isBar ? "one node" : `${SIZES[index]} nodes`}`,
        bar: isBar ? `≤ ${times} × that` : "",
        figure: `${median(usedMsOfRuns).toFixed(0)} ms = ${ratio.toFixed(2)} ×`,
        holds: !isBar || ratio <= times,
      });
    }
  }
  for (const cluster of clusters) await cluster.kill();
  return figures;
}

/** User and system time of all nodes so far. */
function usedMs({ nodes }: WarmCluster): number {
  return nodes.reduce((sum, { pid }) => {
    const fields = readFileSync(`/proc/${pid}/stat`, "utf8").split(") ")[1]?.split(" ") ?? [];
    return sum + (Number(fields[11]) + Number(fields[12])) * TICK_MS;
  }, 0);
}

/** Of the whole process, its start included. The shell tells what its children took. */
function embeddedMs(sql: string, log: string, threads: number): number {
  const args = [builtFile("bin/logmr.js"), "query", sql, log, "--threads", `${threads}`, "--quiet"];
  const script = '"$0" "$@" >/dev/null && times';
  const { stdout } = spawnSync("sh", ["-c", script, process.execPath, ...args], {
    encoding: "utf8",
    env: environment(),
  });
  const ofChildren = stdout.trim().split("\n")[1] ?? "";
  const parts = [...ofChildren.matchAll(/(\d+)m([\d.]+)s/g)].map(([, minutes, seconds]) => {
    return (Number(minutes) * 60 + Number(seconds)) * 1000;
  });
  if (parts.length !== 2) throw new BenchError(`logmr query failed, or the shell does not tell times: ${stdout}`);
  return parts.reduce((sum, part) => sum + part, 0);
}
