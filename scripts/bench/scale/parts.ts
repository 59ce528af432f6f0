/** The parts of the scaling benchmark: what is asked of which clusters, and the bar that each has to clear. */

import { ALL_FILES, filesOfParts, type InputFiles, PARTS, privateSource, sharedSource } from "./input-files.js";
import { largeGroupBy, mapHeavy } from "./jobs.js";
import type { Machine, Trial } from "./limited-cluster.js";
import { efficiencyOf, type Figure, figureOf, inTurns, TrialsBySize } from "./series.js";

export interface Bar {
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
  readonly bars: readonly Bar[];
}

export interface Inputs {
  readonly machine: Machine;
  readonly files: InputFiles;
  /** Trials that each median is of, at least. */
  readonly trials: number;
  /** Sizes of the clusters of which a series is measured, ascending. */
  readonly sizes: readonly number[];
  readonly say: (text: string) => void;
}

export const SIZES: readonly number[] = [1, 2, 4, 8];

/** The same work for all sizes, and work that grows with the size; all nodes have all files. */
export async function sharedFiles({ machine, files, trials, sizes, say }: Inputs): Promise<Outcome> {
  const [whole, part] = [new TrialsBySize(), new TrialsBySize()];
  const source = sharedSource(files);
  await inTurns(machine, {
    title: "map-heavy, shared files",
    sizes,
    trials,
    sourceOf: () => source,
    ask: mapHeavy,
    turn: async (clusters) => {
      await whole.run(clusters, "fixed", () => mapHeavy(ALL_FILES));
      const smaller = clusters.filter(({ nodes }) => nodes.length < PARTS);
      await part.run(smaller, "growing", (nodes) => mapHeavy(filesOfParts(nodes)));
    },
    say,
  });
  const fixed = figuresOf(sizes, whole, machine.share);
  const growing = figuresOf(sizes, new Map([...whole, ...part]), machine.share);
  return {
    series: [
      { title: "map-heavy, fixed work, shared files", work: "fixed", figures: fixed },
      { title: "map-heavy, work that grows with the nodes, shared files", work: "growing", figures: growing },
    ],
    bars: mapBars(fixed),
  };
}

const figuresOf = (
  sizes: readonly number[],
  trials: ReadonlyMap<number, readonly Trial[]>,
  share: number,
): readonly Figure[] => sizes.map((nodes) => figureOf(nodes, trials.get(nodes) ?? [], share));

function mapBars(figures: readonly Figure[]): readonly Bar[] {
  const [first] = figures;
  const last = figures.at(-1);
  if (first === undefined || last === undefined) return [];
  const efficiencyBar = (nodes: number, least: number): readonly Bar[] => {
    const figure = figures.find((candidate) => candidate.nodes === nodes);
    return figure === undefined
      ? []
      : [atLeast(`map-heavy, efficiency at ${nodes} nodes`, efficiencyOf(figure, first, "fixed"), least)];
  };
  const cpu = last.cpuSeconds / first.cpuSeconds;
  return [
    atLeast("map-heavy, processor seconds of one node", first.cpuSeconds, 30),
    ...efficiencyBar(4, 0.9),
    ...efficiencyBar(8, 0.85),
    atMost(`map-heavy, processor time at ${last.nodes} nodes beside one`, cpu, 1.15),
  ];
}

const PRIVATE_SIZES: readonly number[] = [1, 4, 8];
const PRIVATE_TRIALS = 2;

/** The same work, each file on one node; a lone one has them all. */
export async function privateFiles({ machine, files, say }: Inputs): Promise<Outcome> {
  const measured = new TrialsBySize();
  await inTurns(machine, {
    title: "map-heavy, private files",
    sizes: PRIVATE_SIZES,
    trials: PRIVATE_TRIALS,
    sourceOf: (nodes) => privateSource(files, nodes),
    ask: mapHeavy,
    turn: (clusters) => measured.run(clusters, "fixed", () => mapHeavy(ALL_FILES)),
    say,
  });
  const figures = figuresOf(PRIVATE_SIZES, measured, machine.share);
  return { series: [{ title: "map-heavy, fixed work, private files", work: "fixed", figures }], bars: [] };
}

/**
 * V8 goes on compiling what passes partials between nodes for some fifteen jobs, which take up to 1.4 times as long meanwhile.
 * Nodes run for months.
 */
export const RUNS_UNTIL_COMPILED = 16;

/** About 10⁶ groups. */
export async function manyGroups({ machine, files, trials, sizes, say }: Inputs): Promise<Outcome> {
  const measured = new TrialsBySize();
  const source = sharedSource(files);
  await inTurns(machine, {
    title: "large group-by",
    sizes,
    trials,
    sourceOf: () => source,
    ask: largeGroupBy,
    wholeRuns: RUNS_UNTIL_COMPILED,
    turn: (clusters) => measured.run(clusters, "fixed", () => largeGroupBy(ALL_FILES)),
    say,
  });
  const figures = figuresOf(sizes, measured, machine.share);
  const [first] = figures;
  const last = figures.at(-1);
  const bars =
    first === undefined || last === undefined
      ? []
      : [
          atLeast(`large group-by, efficiency at ${last.nodes} nodes`, efficiencyOf(last, first, "fixed"), 0.75),
          atMost("large group-by, most received by a node, over the mean", last.mostReceived ?? Number.NaN, 2),
        ];
  return { series: [{ title: "large group-by, fixed work, shared files", work: "fixed", figures }], bars };
}

export const atLeast = (name: string, value: number, least: number): Bar => ({
  name,
  bar: `≥ ${least}`,
  figure: value.toFixed(2),
  holds: value >= least,
});

const atMost = (name: string, value: number, most: number): Bar => ({
  name,
  bar: `≤ ${most}`,
  figure: value.toFixed(2),
  holds: value <= most,
});
