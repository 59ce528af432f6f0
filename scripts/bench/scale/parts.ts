/** The parts of the scaling benchmark, with their queries, cluster sizes and targets. */

import { ALL_FILES, filesOfParts, type InputFiles, PARTS, privateSource, sharedSource } from "./input-files.js";
import { largeGroupBy, mapHeavy } from "./jobs.js";
import type { Machine, Trial } from "./limited-cluster.js";
import { efficiencyOf, type Figure, figureOf, inTurns, TrialsBySize } from "./series.js";

export interface Target {
  readonly name: string;
  readonly bar: string;
  readonly figure: string;
  readonly holds: boolean;
}

export interface Series {
  readonly title: string;
  readonly work: "fixed" | "growing";
  readonly figures: readonly Figure[];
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
  readonly logProgress: (text: string) => void;
}

export const SIZES: readonly number[] = [1, 2, 4, 8];

/** Measures strong and weak scaling when every node has all files. */
export async function sharedFiles({ machine, files, trials, sizes, logProgress }: Inputs): Promise<Outcome> {
  const [whole, part] = [new TrialsBySize(), new TrialsBySize()];
  const source = sharedSource(files);
  await inTurns(machine, {
    title: "map-heavy, shared files",
    sizes,
    trials,
    sourceOf: () => source,
    makeQuery: mapHeavy,
    turn: async (clusters) => {
      await whole.run(clusters, "fixed", () => mapHeavy(ALL_FILES));
      const smaller = clusters.filter(({ nodes }) => nodes.length < PARTS);
      await part.run(smaller, "growing", (nodes) => mapHeavy(filesOfParts(nodes)));
    },
    logProgress,
  });
  const fixed = figuresOf(sizes, whole, machine.share);
  const growing = figuresOf(sizes, new Map([...whole, ...part]), machine.share);
  return {
    series: [
      { title: "map-heavy, fixed work, shared files", work: "fixed", figures: fixed },
      { title: "map-heavy, work that grows with the nodes, shared files", work: "growing", figures: growing },
    ],
    bars: mapTargets(fixed),
  };
}

const figuresOf = (
  sizes: readonly number[],
  trials: ReadonlyMap<number, readonly Trial[]>,
  share: number,
): readonly Figure[] => sizes.map((nodes) => figureOf(nodes, trials.get(nodes) ?? [], share));

function mapTargets(figures: readonly Figure[]): readonly Target[] {
  const [first] = figures;
  const last = figures.at(-1);
  if (first === undefined || last === undefined) return [];
  const efficiencyTarget = (nodes: number, min: number): readonly Target[] => {
    const figure = figures.find((candidate) => candidate.nodes === nodes);
    return figure === undefined
      ? []
      : [atLeast(`map-heavy, efficiency at ${nodes} nodes`, efficiencyOf(figure, first, "fixed"), min)];
  };
  const cpu = last.cpuSeconds / first.cpuSeconds;
  return [
    atLeast("map-heavy, CPU seconds of one node", first.cpuSeconds, 30),
    ...efficiencyTarget(4, 0.9),
    ...efficiencyTarget(8, 0.85),
    atMost(`map-heavy, CPU time at ${last.nodes} nodes relative to one`, cpu, 1.15),
  ];
}

const PRIVATE_SIZES: readonly number[] = [1, 4, 8];
const PRIVATE_TRIALS = 2;

/** Measures strong scaling when each file is on one node. */
export async function privateFiles({ machine, files, logProgress }: Inputs): Promise<Outcome> {
  const measured = new TrialsBySize();
  await inTurns(machine, {
    title: "map-heavy, private files",
    sizes: PRIVATE_SIZES,
    trials: PRIVATE_TRIALS,
    sourceOf: (nodes) => privateSource(files, nodes),
    makeQuery: mapHeavy,
    turn: (clusters) => measured.run(clusters, "fixed", () => mapHeavy(ALL_FILES)),
    logProgress,
  });
  const figures = figuresOf(PRIVATE_SIZES, measured, machine.share);
  return { series: [{ title: "map-heavy, fixed work, private files", work: "fixed", figures }], bars: [] };
}

/**
 * V8 keeps optimizing the code that exchanges partials for about 15 jobs, which take up to 1.4 times as long. Real
 * nodes run for months, so these jobs are excluded.
 */
export const RUNS_UNTIL_COMPILED = 16;

/** Measures a query with about a million groups. */
export async function manyGroups({ machine, files, trials, sizes, logProgress }: Inputs): Promise<Outcome> {
  const measured = new TrialsBySize();
  const source = sharedSource(files);
  await inTurns(machine, {
    title: "large group-by",
    sizes,
    trials,
    sourceOf: () => source,
    makeQuery: largeGroupBy,
    wholeRuns: RUNS_UNTIL_COMPILED,
    turn: (clusters) => measured.run(clusters, "fixed", () => largeGroupBy(ALL_FILES)),
    logProgress,
  });
  const figures = figuresOf(sizes, measured, machine.share);
  const [first] = figures;
  const last = figures.at(-1);
  const bars =
    first === undefined || last === undefined
      ? []
      : [
          atLeast(`large group-by, efficiency at ${last.nodes} nodes`, efficiencyOf(last, first, "fixed"), 0.75),
          atMost("large group-by, bytes received per node, maximum over mean", last.mostReceived ?? Number.NaN, 2),
        ];
  return { series: [{ title: "large group-by, fixed work, shared files", work: "fixed", figures }], bars };
}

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
