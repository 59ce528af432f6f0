/** Measures the fixed cost of a job on eight nodes, by thread and stage. Needs Linux and permission to create cgroups. */

import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { packageRoot } from "../../src/base/package-root.js";
import { onSignals, readFlags, run, wholeNumber } from "../command-line.js";
import { Workspace } from "../demo/lib/workspace.js";
import { printRow, printStages, totalsOf } from "./cpu-cost/breakdown.js";
import { type ThreadCost, ThreadProbe } from "./cpu-cost/thread-probe.js";
import { Inputs } from "./local/inputs.js";
import { median } from "./local/measure.js";
import { CpuGroups } from "./scale/cpu-groups.js";
import { ALL_FILES, cutLog, privateSource } from "./scale/input-files.js";
import { rotatingWorkloads } from "./scale/jobs.js";
import type { LimitedCluster } from "./scale/limited-cluster.js";
import { NODES, startCluster } from "./scale/series.js";

const HELP = `Usage: npm run tool -- bench-job-cost [options]

  --jobs N       the number of measured jobs, and of those before them (default 90)
  --stages       repeat the jobs with a profiler; first run: node scripts/build/product.mjs --readable
  --functions N  with --stages, also list the N most expensive functions of each thread, with their callees
`;

/** For all nodes together. The time to scan this is negligible. */
const LOG_BYTES = 256 * 1024;
/** The jobs on limited nodes. */
const LIMITED = { jobs: 15, cores: 0.22, pauseMs: 500 };
const CACHE = join(packageRoot(), ".cache/bench");

const flags = readFlags(HELP, {
  jobs: { type: "string", default: "90" },
  stages: { type: "boolean", default: false },
  functions: { type: "string", default: "0" },
});
const jobs = wholeNumber("--jobs", flags.jobs, 1);
const functions = wholeNumber("--functions", flags.functions, 0);
const makeQuery = rotatingWorkloads();

/** Returns the median time of a job, in milliseconds. */
async function runJobs(cluster: LimitedCluster, count: number, pauseMs = 0): Promise<number> {
  const times: number[] = [];
  while (times.length < count) {
    await sleep(pauseMs);
    const startMs = performance.now();
    await cluster.answerTo(makeQuery(ALL_FILES));
    times.push(performance.now() - startMs);
  }
  return median(times);
}

async function measure(cluster: LimitedCluster, probe: ThreadProbe): Promise<void> {
  const pids = cluster.nodes.map(({ pid }) => pid);
  const phase = async (takesProfiles: boolean): Promise<{ ms: number; threads: readonly ThreadCost[] }> => {
    const end = probe.begin(pids, takesProfiles);
    return { ms: await runJobs(cluster, jobs), threads: await end() };
  };
  await runJobs(cluster, jobs);
  const busy = await phase(false);
  const profiled = flags.stages ? await phase(true) : undefined;
  cluster.limit();
  const limitedMs = await runJobs(cluster, LIMITED.jobs, LIMITED.pauseMs);

  const count = jobs * NODES;
  const threads = totalsOf(
    busy.threads.map(({ name, cpuMs }) => [name, cpuMs]),
    count,
  );
  console.log(
    `time of a job: ${busy.ms.toFixed(0)} ms; with ${LIMITED.cores} cores per node: ${limitedMs.toFixed(0)} ms`,
  );
  console.log(`CPU time per job and node: ${threads.reduce((sum, [, ms]) => sum + ms, 0).toFixed(1)} ms`);
  for (const thread of threads) {
    printRow(2, thread);
    if (profiled !== undefined) printStages(thread[0], busy.threads, profiled.threads, { count, functions });
  }
}

await run("bench-job-cost", async () => {
  mkdirSync(CACHE, { recursive: true });
  const groups = CpuGroups.open(`logmr-job-cost-${process.pid}`);
  onSignals();
  process.once("exit", () => groups.clear());
  const workspace = new Workspace(CACHE);
  try {
    const log = await new Inputs(CACHE, LOG_BYTES).prepare("combined");
    const probe = new ThreadProbe(workspace.directory);
    Object.assign(process.env, probe.variables);
    const source = privateSource(cutLog(log, log, workspace), NODES);
    const cluster = await startCluster({ workspace, groups, share: LIMITED.cores }, source, NODES);
    await measure(cluster, probe).finally(() => cluster.kill());
  } finally {
    groups.clear();
    workspace.clear();
  }
});
