/**
 * Runs one job on clusters of several sizes. Eight nodes are always active, and smaller clusters run concurrently. The
 * speed of a shared machine can vary by 50% from one minute to the next, and this way it affects them all equally.
 */

import { BenchError, median } from "../local/measure.js";
import { pinToCpus } from "./cpus.js";
import type { Events } from "./events.js";
import { ALL_FILES, firstFilesOfParts, type Source, WARM_UP_FILES } from "./input-files.js";
import { LimitedCluster, type Machine, type Trial } from "./limited-cluster.js";

/** Number of nodes that are active at a time. */
export const NODES = 8;

/** Runs per node. A cluster needs proportionally more runs to warm up all its nodes. */
const WARM_UP_RUNS = 3;

/**
 * During a node's first minutes, V8 is still optimizing rarely used code. The event loop then takes up to twice as
 * long, and the compiler threads add another 50%. Real nodes run for months, so these runs are excluded.
 */
const WHOLE_RUNS = 6;

/** Medians over the trials for one cluster size. */
export interface Figure {
  readonly nodes: number;
  readonly trials: number;
  /** Missing in older reports. */
  readonly trialSeconds?: readonly number[];
  readonly seconds: number;
  readonly cpuSeconds: number;
  /** See {@link Trial}. Missing in older reports. */
  readonly readBytes?: number;
  /** Total for all nodes. Null if unknown. */
  readonly movedBytes: number | null;
  /** Ratio of the maximum to the mean of bytes received per node. */
  readonly mostReceived: number | null;
  /** Fraction of the CPU quota used by the least busy and the busiest node. */
  readonly leastBusy: number;
  readonly mostBusy: number;
  /** Fraction of the CPU quota of all nodes that was not used. Missing in older reports. */
  readonly idle?: number;
  /** Those of the trial with the most repeated work. */
  readonly events?: Events | undefined;
}

/** Builds a query over the files that match a glob. */
export type QueryBuilder = (files: string) => string;

/**
 * Warms up clusters concurrently with `wholeRuns` runs over one log per node, then applies the CPU
 * limits.
 */
export async function makeReady(
  clusters: readonly LimitedCluster[],
  makeQuery: QueryBuilder,
  wholeRuns = WHOLE_RUNS,
): Promise<void> {
  await Promise.all(clusters.map((cluster) => warmUp(cluster, makeQuery, wholeRuns)));
  for (const cluster of clusters) cluster.limit();
  pinToCpus(clusters.flatMap(({ nodes }) => nodes));
}

export async function startCluster(machine: Machine, source: Source, nodes: number): Promise<LimitedCluster> {
  const cluster = await LimitedCluster.open(machine, source);
  for (let node = 0; node < nodes; node += 1) await cluster.start();
  await cluster.settle();
  return cluster;
}

/** Gets the query's code optimized, including the code for large results, and the files inspected. */
async function warmUp(cluster: LimitedCluster, makeQuery: QueryBuilder, wholeRuns: number): Promise<void> {
  const nodes = cluster.nodes.length;
  for (let run = 0; run < WARM_UP_RUNS * nodes; run += 1) await cluster.run(makeQuery(WARM_UP_FILES));
  for (let run = 0; run < wholeRuns; run += 1) await cluster.run(makeQuery(firstFilesOfParts(nodes)));
  await cluster.client.cancel(await cluster.submit(makeQuery(ALL_FILES)));
}

/** Sizes of the clusters that run concurrently. They add up to {@link NODES}. */
export type Cohort = readonly number[];

/**
 * Returns one cohort with a cluster of each smaller size, padded with single nodes, and one with the full-size cluster.
 * `sizes` must be ascending and start with 1.
 */
export function cohortsOf(sizes: readonly number[], active = NODES): readonly Cohort[] {
  const smallSizes = sizes.filter((nodes) => nodes > 1 && nodes < active);
  const singles = Array.from({ length: active - sum(smallSizes) }, () => 1);
  return [[...singles, ...smallSizes], ...(sizes.includes(active) ? [[active]] : [])];
}

/** Clusters that run concurrently, and how to measure one turn of them. */
export interface Contender {
  readonly machine: Machine;
  readonly cohort: Cohort;
  readonly turn: (clusters: readonly LimitedCluster[]) => Promise<void>;
}

/** Describes one part of the benchmark. */
export interface Experiment {
  readonly title: string;
  /** Number of turns per contender. */
  readonly trials: number;
  readonly sourceOf: (nodes: number) => Source;
  readonly makeQuery: QueryBuilder;
  /** See {@link makeReady}. */
  readonly wholeRuns?: number;
  readonly logProgress: (text: string) => void;
}

/** Starts all clusters, measures each contender in turn while the others are suspended, and finally kills all nodes. */
export async function inTurns(contenders: readonly Contender[], experiment: Experiment): Promise<void> {
  const { title, trials, sourceOf, makeQuery, wholeRuns, logProgress } = experiment;
  const all = contenders.map((contender): Contender & { clusters: LimitedCluster[] } => ({
    ...contender,
    clusters: [],
  }));
  try {
    for (const { machine, cohort, clusters } of all) {
      logProgress(`${title}: starting ${cohort.join(" + ")} nodes`);
      for (const nodes of cohort) clusters.push(await startCluster(machine, sourceOf(nodes), nodes));
      await makeReady(clusters, makeQuery, wholeRuns);
      for (const cluster of clusters) cluster.freeze();
    }
    for (const { cohort, clusters, turn } of Array.from({ length: trials }, () => all).flat()) {
      logProgress(`${title}: measuring ${cohort.join(" + ")} nodes`);
      await Promise.all(clusters.map((cluster) => cluster.thaw()));
      // A node ends its idle threads after a suspension, which undoes the warm-up.
      await Promise.all(clusters.map((cluster) => cluster.run(makeQuery(firstFilesOfParts(cluster.nodes.length)))));
      await turn(clusters);
      for (const cluster of clusters) cluster.freeze();
    }
  } finally {
    for (const cluster of all.flatMap(({ clusters }) => clusters)) await cluster.kill();
  }
}

/** Trials by cluster size. */
export class TrialsBySize extends Map<number, Trial[]> {
  /**
   * Queries all clusters concurrently and records one trial per size. Larger clusters run
   * proportionally more jobs, so that all stay busy about equally long, and the mean is recorded. Clusters of the same
   * size are averaged because their CPUs may differ in speed.
   */
  async run(clusters: readonly LimitedCluster[], makeQuery: (nodes: number) => string): Promise<void> {
    const smallest = Math.min(...clusters.map(({ nodes }) => nodes.length));
    const trials = await Promise.all(
      clusters.map(async (cluster) => {
        const nodes = cluster.nodes.length;
        const jobs: Trial[] = [];
        for (let job = 0; job < nodes / smallest; job += 1) jobs.push(await cluster.run(makeQuery(nodes)));
        return { nodes, trial: meanOf(jobs) };
      }),
    );
    for (const size of new Set(trials.map(({ nodes }) => nodes))) {
      const alike = trials.filter(({ nodes }) => nodes === size).map(({ trial }) => trial);
      this.set(size, [...(this.get(size) ?? []), meanOf(alike, harmonicMean)]);
    }
  }
}

type Mean = (values: readonly number[]) => number;

const meanOfValues: Mean = (values) => sum(values) / values.length;

/** The harmonic mean, which is the duration at the average rate. */
export const harmonicMean: Mean = (values) => values.length / sum(values.map((value) => 1 / value));

/** Averages one or more trials. Throws a {@link BenchError} if their results differ. */
export function meanOf(jobs: readonly Trial[], mean = meanOfValues): Trial {
  const perNode = (jobsOfNodes: readonly (readonly number[])[]): readonly number[] =>
    (jobsOfNodes[0] ?? []).map((_, node) => mean(jobsOfNodes.map((nodes) => nodes[node] ?? Number.NaN)));
  const received = jobs.flatMap(({ receivedBytes }) => (receivedBytes === undefined ? [] : [receivedBytes]));
  return {
    seconds: mean(jobs.map(({ seconds }) => seconds)),
    cpuSeconds: perNode(jobs.map(({ cpuSeconds }) => cpuSeconds)),
    readBytes: mean(jobs.map(({ readBytes }) => readBytes)),
    receivedBytes: received.length === jobs.length ? perNode(received) : undefined,
    events: busiestOf(jobs),
    answer: answerOfAll(jobs),
  };
}

const busiestOf = (trials: readonly Trial[]): Events | undefined =>
  trials.flatMap(({ events }) => events ?? []).sort(byRepeatedWork)[0];

const byRepeatedWork = (left: Events, right: Events): number =>
  (right.repeatedBuckets ?? 0) - (left.repeatedBuckets ?? 0) || right.rescanned - left.rescanned;

export function answerOfAll(trials: readonly Trial[]): string {
  const [first] = trials;
  const other = trials.find(({ answer }) => answer !== first?.answer);
  if (other !== undefined) throw new BenchError(`the results differ:\n${first?.answer}\n${other.answer}`);
  return first?.answer ?? "";
}

/** Throws a {@link BenchError} if the results of two trials differ. */
export function figureOf(nodes: number, trials: readonly Trial[], share: number): Figure {
  answerOfAll(trials);
  const medianOf = (pick: (trial: Trial) => number): number => median(trials.map(pick));
  const busy = (trial: Trial): readonly number[] => trial.cpuSeconds.map((cpu) => cpu / (trial.seconds * share));
  const isTrafficKnown = trials.every(({ receivedBytes }) => receivedBytes !== undefined);
  return {
    nodes,
    trials: trials.length,
    trialSeconds: trials.map(({ seconds }) => seconds),
    seconds: medianOf(({ seconds }) => seconds),
    cpuSeconds: medianOf(({ cpuSeconds }) => sum(cpuSeconds)),
    readBytes: medianOf(({ readBytes }) => readBytes),
    movedBytes: isTrafficKnown ? medianOf(({ receivedBytes = [] }) => sum(receivedBytes)) : null,
    mostReceived: isTrafficKnown && nodes > 1 ? medianOf(mostReceivedOf) : null,
    events: busiestOf(trials),
    idle: medianOf((trial) => Math.max(0, 1 - sum(busy(trial)) / trial.cpuSeconds.length)),
    leastBusy: medianOf((trial) => Math.min(...busy(trial))),
    mostBusy: medianOf((trial) => Math.max(...busy(trial))),
  };
}

function mostReceivedOf({ receivedBytes = [] }: Trial): number {
  return Math.max(...receivedBytes) / Math.max(1, sum(receivedBytes) / receivedBytes.length);
}

/** Returns the speedup over the first figure, per node. Perfect scaling is 1. */
export function efficiencyOf(figure: Figure, first: Figure): number {
  const faster = first.seconds / figure.seconds;
  return (faster * first.nodes) / figure.nodes;
}

const sum = (values: readonly number[]): number => values.reduce((total, value) => total + value, 0);
