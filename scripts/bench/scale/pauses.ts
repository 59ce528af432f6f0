/** Compares jobs after a pause, as people run them, with jobs that directly follow another one. */

import { setTimeout as pause } from "node:timers/promises";
import { median } from "../local/measure.js";
import { filesOfParts, privateSource } from "./input-files.js";
import { rotatingWorkloads, WORKLOADS } from "./jobs.js";
import type { LimitedCluster, Trial } from "./limited-cluster.js";
import { atMost, type Inputs, type Outcome, ofBaseline, type Target } from "./parts.js";
import { answerOfAll, figureOf, makeReady, NODES, startCluster } from "./series.js";

const PAUSE_MS = 30_000;

interface Build {
  readonly cluster: LimitedCluster;
  readonly jobs: { readonly title: string; readonly paused: Trial; readonly direct: Trial }[];
  idleSinceMs: number;
}

/** One build runs during the pause of the other. Neither is suspended, because their timers are under test. */
async function runJobs(builds: readonly Build[], nodes: number, { trials, logProgress }: Inputs): Promise<void> {
  for (const { title, makeQuery } of Array.from({ length: trials }, () => WORKLOADS).flat()) {
    logProgress(`${title}: measuring after a pause`);
    for (const build of builds) {
      await pause(Math.max(0, build.idleSinceMs + PAUSE_MS - performance.now()));
      const paused = await build.cluster.run(makeQuery(filesOfParts(nodes)));
      build.jobs.push({ title, paused, direct: await build.cluster.run(makeQuery(filesOfParts(nodes))) });
      build.idleSinceMs = performance.now();
    }
  }
}

const trialsOf = ({ jobs }: Build, title: string, kind: "paused" | "direct"): readonly Trial[] =>
  jobs.filter((job) => job.title === title).map((job) => job[kind]);

/** Adds up the medians of the workloads. */
const totalOf = (build: Build, kind: "paused" | "direct", pick: (trial: Trial) => number): number =>
  WORKLOADS.reduce((sum, { title }) => sum + median(trialsOf(build, title, kind).map(pick)), 0);

function targetsOf([own, baseline]: readonly Build[], nodes: number): readonly Target[] {
  const cpuOf = ({ cpuSeconds }: Trial): number => cpuSeconds.reduce((sum, seconds) => sum + seconds, 0);
  const coldness = (build: Build): Target =>
    atMost(
      "CPU time after a pause over that without one",
      totalOf(build, "paused", cpuOf) / totalOf(build, "direct", cpuOf),
      1.1,
    );
  const secondsOf = (build: Build): number => totalOf(build, "paused", ({ seconds }) => seconds);
  if (own === undefined) return [];
  if (baseline === undefined) return [coldness(own)];
  const gain = atMost(
    `time of ${NODES} nodes after a pause over the baseline's`,
    secondsOf(own) / secondsOf(baseline),
    0.8,
  );
  return [coldness(own), ofBaseline(coldness(baseline)), ...(nodes === NODES ? [gain] : [])];
}

/** Measures the largest of the cluster sizes. Each node has an eighth of the files. */
export async function pauses(inputs: Inputs): Promise<Outcome> {
  const { machine, baseline, files, sizes } = inputs;
  const nodes = Math.max(...sizes);
  const builds: Build[] = [];
  try {
    for (const own of [machine, ...(baseline === undefined ? [] : [{ ...machine, build: baseline }])]) {
      const build: Build = {
        cluster: await startCluster(own, privateSource(files, NODES), nodes),
        jobs: [],
        idleSinceMs: 0,
      };
      builds.push(build);
      await makeReady([build.cluster], rotatingWorkloads());
      build.idleSinceMs = performance.now();
    }
    await runJobs(builds, nodes, inputs);
  } finally {
    for (const { cluster } of builds) await cluster.kill();
  }
  const series = WORKLOADS.flatMap(({ title }) => {
    answerOfAll(builds.flatMap((build) => [...trialsOf(build, title, "paused"), ...trialsOf(build, title, "direct")]));
    return builds.map((build, index) => ({
      title: `${title} after a pause${index === 0 ? "" : ", baseline"}`,
      figures: [figureOf(nodes, trialsOf(build, title, "paused"), machine.share)],
    }));
  });
  return { series, bars: targetsOf(builds, nodes) };
}
