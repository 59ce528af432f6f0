/**
 * One job on clusters of several sizes. Eight nodes always work at a time, and clusters of different sizes side by side where
 * they fit: a shared machine may be half as fast again in one minute as in the next, and is as slow for one of them as for
 * the other.
 */

import { BenchError, median } from "../local/measure.js";
import { spreadOverProcessors } from "./cpus.js";
import { ALL_FILES, filesOfParts, type Source, WARM_UP_FILES } from "./input-files.js";
import { LimitedCluster, type Machine, type Trial } from "./limited-cluster.js";

/** Nodes that work at a time, whatever the size of their clusters. */
export const NODES = 8;

/** For each node: what a lone one does in three runs takes a cluster as many more to do on all of its nodes. */
const WARM_UP_RUNS = 3;

/**
 * In the first minutes of its jobs V8 compiles what a node does now and then: its event loop takes up to twice the time, and
 * the compiler's threads half as much again. Nodes run for months.
 */
const WHOLE_RUNS = 6;

/** A job on one size of cluster; medians over its trials. */
export interface Figure {
  readonly nodes: number;
  readonly trials: number;
  readonly seconds: number;
  readonly cpuSeconds: number;
  /** See {@link Trial}; undefined in reports that do not have it. */
  readonly readBytes?: number;
  /** Of all nodes together; null where it is not known. */
  readonly movedBytes: number | null;
  /** What the node that received most received, over the mean of all. */
  readonly mostReceived: number | null;
  /** The share of its processor time that the least busy, and the busiest node used. */
  readonly leastBusy: number;
  readonly mostBusy: number;
}

/** A question over files that match a glob. */
export type Ask = (files: string) => string;

/** Warms clusters side by side, with so many runs over an eighth of the logs for each node, and limits them then. */
export async function makeReady(clusters: readonly LimitedCluster[], ask: Ask, wholeRuns = WHOLE_RUNS): Promise<void> {
  await Promise.all(clusters.map((cluster) => warmUp(cluster, ask, wholeRuns)));
  for (const cluster of clusters) cluster.limit();
  spreadOverProcessors(clusters.flatMap(({ nodes }) => nodes));
}

export async function startCluster(machine: Machine, source: Source, nodes: number): Promise<LimitedCluster> {
  const cluster = new LimitedCluster(machine, source);
  for (let node = 0; node < nodes; node += 1) await cluster.start();
  await cluster.settle();
  return cluster;
}

/**
 * The code of the question is compiled, that for large answers too, and the files are described, as those of any source that was
 * asked about before.
 */
async function warmUp(cluster: LimitedCluster, ask: Ask, wholeRuns: number): Promise<void> {
  const nodes = cluster.nodes.length;
  for (let run = 0; run < WARM_UP_RUNS * nodes; run += 1) await cluster.run(ask(WARM_UP_FILES));
  for (let run = 0; run < wholeRuns; run += 1) await cluster.run(ask(filesOfParts(nodes)));
  await cluster.client.cancel(await cluster.submit(ask(ALL_FILES)));
}

/** The sizes of clusters that work at the same time: {@link NODES} nodes together. */
export type Company = readonly number[];

/**
 * A cluster of each size that leaves room for others, with lone nodes for the rest; and the one that needs all nodes by
 * itself. `sizes` are ascending and begin with 1.
 */
export function companiesOf(sizes: readonly number[]): readonly Company[] {
  const sociable = sizes.filter((nodes) => nodes > 1 && nodes < NODES);
  const lone = Array.from({ length: NODES - sum(sociable) }, () => 1);
  return [[...lone, ...sociable], ...(sizes.includes(NODES) ? [[NODES]] : [])];
}

/** What a part of the benchmark measures in turns. */
export interface Contest {
  readonly title: string;
  readonly sizes: readonly number[];
  /** Turns of each company. */
  readonly trials: number;
  readonly sourceOf: (nodes: number) => Source;
  readonly ask: Ask;
  /** See {@link makeReady}. */
  readonly wholeRuns?: number;
  /** One turn of clusters that work side by side. */
  readonly turn: (clusters: readonly LimitedCluster[]) => Promise<void>;
  readonly say: (text: string) => void;
}

/** Starts all clusters, and gives each company its turns while the others are frozen. Ends them all. */
export async function inTurns(machine: Machine, contest: Contest): Promise<void> {
  const { title, sizes, trials, sourceOf, ask, wholeRuns, turn, say } = contest;
  const started: (readonly LimitedCluster[])[] = [];
  const namesOf = (company: Company): string => `${company.join(" + ")} nodes`;
  try {
    for (const company of companiesOf(sizes)) {
      say(`${title}: starting ${namesOf(company)}`);
      const clusters: LimitedCluster[] = [];
      started.push(clusters);
      for (const nodes of company) clusters.push(await startCluster(machine, sourceOf(nodes), nodes));
      await makeReady(clusters, ask, wholeRuns);
      for (const cluster of clusters) cluster.freeze();
    }
    for (const clusters of Array.from({ length: trials }, () => started).flat()) {
      say(`${title}: the turn of ${namesOf(clusters.map(({ nodes }) => nodes.length))}`);
      await Promise.all(clusters.map((cluster) => cluster.thaw()));
      await turn(clusters);
      for (const cluster of clusters) cluster.freeze();
    }
  } finally {
    for (const cluster of started.flat()) await cluster.kill();
  }
}

/** Trials by the size of their clusters. */
export class TrialsBySize extends Map<number, Trial[]> {
  /**
   * Clusters answer at the same time, which is a trial of each size. Of fixed work each cluster does as many jobs as it has
   * nodes for one of the smallest cluster's, so that all of them work about as long; their mean counts. Clusters of one size
   * make one trial, as fast as they are on average: they are on processors of which one may be slower than the next.
   */
  async run(
    clusters: readonly LimitedCluster[],
    work: "fixed" | "growing",
    ask: (nodes: number) => string,
  ): Promise<void> {
    const smallest = Math.min(...clusters.map(({ nodes }) => nodes.length));
    const trials = await Promise.all(
      clusters.map(async (cluster) => {
        const nodes = cluster.nodes.length;
        const jobs: Trial[] = [];
        for (let job = 0; job < (work === "fixed" ? nodes / smallest : 1); job += 1)
          jobs.push(await cluster.run(ask(nodes)));
        return { nodes, trial: meanOf(jobs) };
      }),
    );
    for (const size of new Set(trials.map(({ nodes }) => nodes))) {
      const alike = trials.filter(({ nodes }) => nodes === size).map(({ trial }) => trial);
      this.set(size, [...(this.get(size) ?? []), meanOf(alike, meanOfRates)]);
    }
  }
}

type Mean = (values: readonly number[]) => number;

const meanOfValues: Mean = (values) => sum(values) / values.length;

/** What a job takes where as much is done in a second as on average: the harmonic mean. */
export const meanOfRates: Mean = (values) => values.length / sum(values.map((value) => 1 / value));

/** Of at least one. Throws a {@link BenchError} if two of them answered differently. */
export function meanOf(jobs: readonly Trial[], mean = meanOfValues): Trial {
  const ofEachNode = (jobsOfNodes: readonly (readonly number[])[]): readonly number[] =>
    (jobsOfNodes[0] ?? []).map((_, node) => mean(jobsOfNodes.map((nodes) => nodes[node] ?? Number.NaN)));
  const received = jobs.flatMap(({ receivedBytes }) => (receivedBytes === undefined ? [] : [receivedBytes]));
  return {
    seconds: mean(jobs.map(({ seconds }) => seconds)),
    cpuSeconds: ofEachNode(jobs.map(({ cpuSeconds }) => cpuSeconds)),
    readBytes: mean(jobs.map(({ readBytes }) => readBytes)),
    receivedBytes: received.length === jobs.length ? ofEachNode(received) : undefined,
    answer: answerOfAll(jobs),
  };
}

function answerOfAll(trials: readonly Trial[]): string {
  const [first] = trials;
  const other = trials.find(({ answer }) => answer !== first?.answer);
  if (other !== undefined) throw new BenchError(`the answers differ:\n${first?.answer}\n${other.answer}`);
  return first?.answer ?? "";
}

/** Throws a {@link BenchError} if two trials answered differently. */
export function figureOf(nodes: number, trials: readonly Trial[], share: number): Figure {
  answerOfAll(trials);
  const medianOf = (pick: (trial: Trial) => number): number => median(trials.map(pick));
  const busy = (trial: Trial): readonly number[] => trial.cpuSeconds.map((cpu) => cpu / (trial.seconds * share));
  const isTrafficKnown = trials.every(({ receivedBytes }) => receivedBytes !== undefined);
  return {
    nodes,
    trials: trials.length,
    seconds: medianOf(({ seconds }) => seconds),
    cpuSeconds: medianOf(({ cpuSeconds }) => sum(cpuSeconds)),
    readBytes: medianOf(({ readBytes }) => readBytes),
    movedBytes: isTrafficKnown ? medianOf(({ receivedBytes = [] }) => sum(receivedBytes)) : null,
    mostReceived: isTrafficKnown && nodes > 1 ? medianOf(mostReceivedOf) : null,
    leastBusy: medianOf((trial) => Math.min(...busy(trial))),
    mostBusy: medianOf((trial) => Math.max(...busy(trial))),
  };
}

function mostReceivedOf({ receivedBytes = [] }: Trial): number {
  return Math.max(...receivedBytes) / Math.max(1, sum(receivedBytes) / receivedBytes.length);
}

/** How many times faster than the first figure's, for each node; 1 is all that nodes can add. */
export function efficiencyOf(figure: Figure, first: Figure, work: "fixed" | "growing"): number {
  const faster = first.seconds / figure.seconds;
  return work === "growing" ? faster : (faster * first.nodes) / figure.nodes;
}

const sum = (values: readonly number[]): number => values.reduce((total, value) => total + value, 0);
