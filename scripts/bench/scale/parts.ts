/** The parts of the scaling benchmark, with their queries, cluster sizes and targets. */

import { ALL_FILES, filesOfShare, type InputFiles, privateSource, sharedSource } from "./input-files.js";
import { fullShuffle, largeGroupBy, mapHeavy, rotatingWorkloads, WORKLOADS } from "./jobs.js";
import type { LimitedCluster, Machine, Trial } from "./limited-cluster.js";
import {
  answerOfAll,
  type Contender,
  cohortsOf,
  type Experiment,
  efficiencyOf,
  type Figure,
  figureOf,
  inTurns,
  meanOf,
  NODES,
  TrialsBySize,
} from "./series.js";

export interface Target {
  readonly name: string;
  readonly bar: string;
  readonly figure: string;
  readonly holds: boolean;
}

export interface Series {
  readonly title: string;
  readonly figures: readonly Figure[];
  /** Independent nodes that each read an equal share, timed to the slowest. No cluster can coordinate for less. */
  readonly control?: Figure;
  /** The same for the smaller clusters. */
  readonly smallerControls?: readonly Figure[];
}

export interface Outcome {
  readonly series: readonly Series[];
  readonly bars: readonly Target[];
}

export interface Inputs {
  readonly machine: Machine;
  readonly files: InputFiles;
  /** Minimum number of trials per median. */
  readonly trials: number;
  /** Cluster sizes, in ascending order. */
  readonly sizes: readonly number[];
  /** The size of the largest cluster and of the control. The default is {@link NODES}. */
  readonly active?: number;
  /** A built checkout to compare with. */
  readonly baseline?: string | undefined;
  readonly logProgress: (text: string) => void;
}

export const SIZES: readonly number[] = [1, 2, 4, 8];

type Job = Omit<Experiment, "trials" | "logProgress"> & { readonly hasAllControls?: boolean };

async function controlTrial(singles: readonly LimitedCluster[], { makeQuery }: Job): Promise<Trial> {
  const trials = await Promise.all(
    singles.map((single, share) => single.run(makeQuery(filesOfShare(share, singles.length)))),
  );
  const total = (name: "spans" | "scans" | "pulls" | "merges" | "scannedBytes"): number =>
    trials.reduce((sum, { events }) => sum + (events?.[name] ?? 0), 0);
  return {
    seconds: Math.max(...trials.map(({ seconds }) => seconds)),
    cpuSeconds: trials.flatMap(({ cpuSeconds }) => cpuSeconds),
    readBytes: trials.reduce((sum, { readBytes }) => sum + readBytes, 0),
    receivedBytes: undefined,
    events: {
      spans: total("spans"),
      scans: total("scans"),
      pulls: total("pulls"),
      merges: total("merges"),
      scannedBytes: total("scannedBytes"),
      rescanned: Math.max(...trials.map(({ events }) => events?.rescanned ?? 0)),
      repeatedBuckets: undefined,
    },
    answer: trials.map(({ answer }) => answer).join(),
  };
}

/** The trials of one build: a job over all files on each cluster size, and the control. */
class BuildTrials {
  readonly bySize = new TrialsBySize();
  readonly contenders: readonly Contender[];
  readonly #control: Trial[] = [];
  readonly #smallerControls: ReadonlyMap<number, Trial[]>;
  readonly #inputs: Inputs;

  constructor(inputs: Inputs, job: Job) {
    this.#inputs = inputs;
    const { machine, sizes, active = NODES } = inputs;
    const whole: Contender["turn"] = (clusters) => this.bySize.run(clusters, () => job.makeQuery(ALL_FILES));
    const smaller = job.hasAllControls ? sizes.filter((nodes) => nodes > 1 && nodes < active) : [];
    this.#smallerControls = new Map(smaller.map((nodes) => [nodes, []]));
    const control: Contender["turn"] = async (singles) => {
      this.#control.push(await controlTrial(singles, job));
      for (const [nodes, trials] of this.#smallerControls) {
        const teams = Array.from({ length: active / nodes }, (_, team) =>
          singles.slice(team * nodes, (team + 1) * nodes),
        );
        trials.push(meanOf(await Promise.all(teams.map((team) => controlTrial(team, job)))));
      }
    };
    const both: Contender["turn"] = (singles) => whole(singles).then(() => control(singles));
    const cohorts = sizes.includes(1) ? cohortsOf(sizes, active) : [[active]];
    // Single nodes that are running anyway also serve as the control.
    const hasSingles = cohorts.some(({ length }) => length === active);
    this.contenders = [
      ...cohorts.map((cohort) => ({ machine, cohort, turn: cohort.length === active ? both : whole })),
      ...(hasSingles ? [] : [{ machine, cohort: Array(active).fill(1), turn: control }]),
    ];
  }

  seriesOf(title: string): Series {
    const { machine, sizes, active = NODES } = this.#inputs;
    return {
      title,
      figures: sizes.map((nodes) => figureOf(nodes, this.bySize.get(nodes) ?? [], machine.share)),
      control: figureOf(active, this.#control, machine.share),
      smallerControls: [...this.#smallerControls].map(([nodes, trials]) => figureOf(nodes, trials, machine.share)),
    };
  }
}

/** Measures jobs on the same clusters, with this build and with the baseline in turns. `job` warms them up. */
async function measure(
  inputs: Inputs,
  job: Job,
  targetsOf: (series: Series) => readonly Target[],
  measured: readonly Job[] = [job],
): Promise<Outcome> {
  const { machine, baseline: build } = inputs;
  const machines = build === undefined ? [machine] : [machine, { ...machine, build }];
  const byJob = measured.map((one) => ({
    title: one.title,
    builds: machines.map((own) => new BuildTrials({ ...inputs, machine: own }, one)),
  }));
  const lists = byJob.map(({ builds }) => builds.flatMap(({ contenders }) => contenders));
  const contenders = (lists[0] ?? []).map(
    (first, index): Contender => ({
      ...first,
      turn: async (clusters) => {
        for (const list of lists) await list[index]?.turn(clusters);
      },
    }),
  );
  await inTurns(contenders, { ...inputs, ...job });
  const outcomes = byJob.flatMap(({ title, builds }) => {
    answerOfAll(builds.flatMap(({ bySize }) => [...bySize.values()].flat()));
    return builds.map((trials, index) => {
      const series = trials.seriesOf(title);
      const bars = targetsOf(series);
      return index === 0
        ? { series, bars }
        : { series: { ...series, title: `${title}, baseline` }, bars: bars.map(ofBaseline) };
    });
  });
  return { series: outcomes.map(({ series }) => series), bars: outcomes.flatMap(({ bars }) => bars) };
}

/** Request counts, error rates and top endpoints over private files. Every cluster size has its own control. */
export function workloads(inputs: Inputs): Promise<Outcome> {
  const sourceOf: Job["sourceOf"] = (nodes) => privateSource(inputs.files, nodes);
  const targetsOf = ({ title, figures }: Series): readonly Target[] => {
    const [one, all] = [1, NODES].map((size) => figures.find(({ nodes }) => nodes === size));
    return one && all ? [atLeast(`${title}: efficiency of ${NODES} nodes`, efficiencyOf(all, one), 0.7)] : [];
  };
  const jobs = WORKLOADS.map((workload) => ({ ...workload, sourceOf, hasAllControls: true }));
  return measure(inputs, { title: "workloads", sourceOf, makeQuery: rotatingWorkloads() }, targetsOf, jobs);
}

function scan(inputs: Inputs, title: string, sourceOf: Job["sourceOf"]): Promise<Outcome> {
  return measure(inputs, { title, sourceOf, makeQuery: mapHeavy }, ({ figures, control }) => {
    const { seconds = Number.NaN, events } = figures.find(({ nodes }) => nodes === NODES) ?? {};
    if (events === undefined) return [];
    return [
      atMost(`${title}: time of ${NODES} nodes over the control's`, seconds / (control?.seconds ?? 0), 1.15),
      atMost(`${title}: bytes scanned over the input`, 1 + events.rescanned, 1.1),
    ];
  });
}

/** Every node has all files. */
export const sharedFiles = (inputs: Inputs): Promise<Outcome> =>
  scan(inputs, "scan of shared files", () => sharedSource(inputs.files));

/** Each file is on one node. */
export const privateFiles = (inputs: Inputs): Promise<Outcome> =>
  scan(inputs, "scan of private files", (nodes) => privateSource(inputs.files, nodes));

/**
 * V8 keeps optimizing the code that exchanges partials for about 15 jobs, which take up to 1.4 times as long. Real
 * nodes run for months, so these jobs are excluded.
 */
export const RUNS_UNTIL_COMPILED = 16;

interface GroupingBars {
  readonly minEfficiency: number;
  readonly maxCpuRatio?: number;
}

function grouping(inputs: Inputs, title: string, makeQuery: Job["makeQuery"], bars: GroupingBars): Promise<Outcome> {
  const source = sharedSource(inputs.files);
  const { active = NODES } = inputs;
  const job = { title, sourceOf: () => source, makeQuery, wholeRuns: RUNS_UNTIL_COMPILED };
  return measure(inputs, job, ({ figures, control }) => {
    const [one, all] = [1, active].map((size) => figures.find(({ nodes }) => nodes === size));
    const repeated = all?.events?.repeatedBuckets;
    const once = repeated === undefined ? [] : [atMost(`${title}: buckets that were merged again`, repeated, 0)];
    if (one === undefined || all === undefined) return once;
    const [cpuRatio, spans] = [
      all.cpuSeconds / one.cpuSeconds,
      (control?.events?.spans ?? 0) / (one.events?.spans ?? 0),
    ];
    const cpuName = `${title}: CPU time of ${active} nodes over one node's`;
    return [
      atLeast(`${title}: efficiency of ${active} nodes`, efficiencyOf(all, one), bars.minEfficiency),
      ...(bars.maxCpuRatio === undefined ? [] : [atMost(cpuName, cpuRatio, bars.maxCpuRatio)]),
      atMost(`${title}: bytes received per node, maximum over mean`, all.mostReceived ?? Number.NaN, 2),
      atMost(`${title}: spans of the control over one node's`, spans, 1),
      ...once,
    ];
  });
}

/** The top 20 of about a million groups per GiB. */
export const manyGroups = (inputs: Inputs): Promise<Outcome> =>
  grouping(inputs, "top-k", largeGroupBy, { minEfficiency: 0.75 });

export const shuffle = (inputs: Inputs): Promise<Outcome> =>
  grouping(inputs, "full shuffle", fullShuffle, { minEfficiency: 0.55, maxCpuRatio: 1.6 });

/** Two nodes with a core each. A quota slows the CPU but not the timers, so eight slow nodes exchange too many heartbeats. */
export function wholeCores(inputs: Inputs): Promise<Outcome> {
  const pair = { ...inputs, machine: { ...inputs.machine, share: 1 }, sizes: [1, 2], active: 2 };
  return grouping(pair, "full shuffle on whole cores", fullShuffle, { minEfficiency: 0.8 });
}

/** A figure of the baseline has no bar to meet. */
export const ofBaseline = ({ name, figure }: Target): Target => ({
  name: `${name} (baseline)`,
  bar: "",
  figure,
  holds: true,
});

export const atLeast = (name: string, value: number, min: number): Target => ({
  name,
  bar: `≥ ${min}`,
  figure: value.toFixed(2),
  holds: value >= min,
});

export const atMost = (name: string, value: number, max: number): Target => ({
  name,
  bar: `≤ ${max}`,
  figure: value.toFixed(2),
  holds: value <= max,
});
