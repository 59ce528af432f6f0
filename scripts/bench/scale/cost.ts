/**
 * Measures the cost of distribution by comparing one thread, one node and several nodes with single-machine tools. See
 * McSherry, Isard and Murray, "Scalability! But at what COST?" (2015).
 */

import { differenceOf } from "../local/compare-answers.js";
import { type Contender, engineContender, isPresent, logmrContender, mawkContender } from "../local/contenders.js";
import { BenchError, median, runOnce } from "../local/measure.js";
import type { Engine } from "../local/peers.js";
import { QUERIES, type Query } from "../local/queries.js";
import type { CpuGroup } from "./cpu-groups.js";
import { ALL_FILES, type InputFiles, sharedSource } from "./input-files.js";
import { clusterQuery } from "./jobs.js";
import { LimitedCluster, type Machine } from "./limited-cluster.js";
import { NODES } from "./series.js";

/** Median times of one contender for one query. */
export interface CostFigure {
  readonly question: string;
  readonly contender: string;
  /** Number of cores that the contender may use. */
  readonly cores: number;
  readonly seconds: number;
  readonly cpuSeconds: number;
}

export interface CostInputs {
  readonly machine: Machine;
  /** A combined log without malformed lines. */
  readonly log: string;
  /** The same log, split into files. */
  readonly files: InputFiles;
  readonly rounds: number;
  readonly engines: ReadonlyMap<Engine, string>;
  readonly logProgress: (text: string) => void;
}

export interface Measured {
  readonly seconds: number;
  readonly cpuSeconds: number;
  /** Sorted lines, values separated by spaces. */
  readonly answer: string;
}

interface Competitor {
  readonly name: string;
  readonly cores: number;
  readonly run: (query: Query) => Promise<Measured>;
}

const QUERY_IDS = ["status", "urls"];
const CLUSTERS = [1, 2] as const;

/** Throws a {@link BenchError} if two results differ. */
export async function costOf(inputs: CostInputs): Promise<readonly CostFigure[]> {
  const { machine, log, rounds, logProgress } = inputs;
  const queries = QUERIES.filter(({ id }) => QUERY_IDS.includes(id));
  const clusters: LimitedCluster[] = [];
  try {
    const clustered: Competitor[] = [];
    for (const nodes of CLUSTERS) clustered.push(await clusterOf(inputs, nodes, 1, clusters));
    clustered.push(await clusterOf(inputs, NODES, machine.share, clusters));
    const group = machine.groups.create("alone");
    const competitors = [...programs(inputs, group), ...clustered];
    const figures: CostFigure[] = [];
    for (const query of queries) {
      logProgress(`${query.title}, ${competitors.length} contenders over ${log}`);
      figures.push(...(await compare(query, competitors, rounds)));
    }
    return figures;
  } finally {
    for (const cluster of clusters) await cluster.kill();
  }
}

async function compare(query: Query, competitors: readonly Competitor[], rounds: number): Promise<CostFigure[]> {
  const measured = new Map<Competitor, Measured[]>(competitors.map((competitor) => [competitor, []]));
  for (let round = 0; round < rounds; round += 1) {
    for (const competitor of competitors) measured.get(competitor)?.push(await competitor.run(query));
  }
  const results = competitors.map(({ name }, index) => ({
    name,
    answer: [...measured.values()][index]?.[0]?.answer ?? "",
  }));
  const [first, ...others] = results;
  for (const other of others) {
    const difference = first && differenceOf(first, other, query.tolerance ?? 0);
    if (difference !== undefined) throw new BenchError(`"${query.title}": the results differ. Only ${difference}`);
  }
  return [...measured].map(([{ name, cores }, runs]) => ({
    question: query.title,
    contender: name,
    cores,
    seconds: median(runs.map(({ seconds }) => seconds)),
    cpuSeconds: median(runs.map(({ cpuSeconds }) => cpuSeconds)),
  }));
}

/** Returns the contenders that run as whole processes, including startup. */
function programs({ log, engines, logProgress }: CostInputs, group: CpuGroup): readonly Competitor[] {
  const program = (name: string, cores: number, contenderOf: (query: Query) => Contender | undefined): Competitor => ({
    name,
    cores,
    run: (query) => {
      const contender = contenderOf(query);
      if (contender === undefined) throw new BenchError(`${name} cannot run "${query.title}"`);
      return Promise.resolve(runInGroup(contender, group));
    },
  });
  const mawk = (query: Query): Contender | undefined => mawkContender(query, log);
  const others = [...engines].flatMap(([engine, runner]) =>
    [1, 2].map((threads) => program(engine, threads, (query) => engineContender(engine, runner, query, log, threads))),
  );
  if (!isPresent("mawk")) logProgress("skipped: mawk is not installed here");
  return [
    ...(isPresent("mawk") ? [program("mawk", 1, mawk)] : []),
    ...others,
    ...[1, 2].map((threads) => program("logmr query", threads, (query) => logmrContender(query, log, threads))),
  ];
}

/** Runs a contender through a shell that joins the cgroup and then calls exec. */
export function runInGroup(contender: Contender, group: CpuGroup): Measured {
  const enter = 'for entrance in $0; do echo $$ >"$entrance"; done; exec "$@"';
  const args = ["-c", enter, group.procsFiles.join(" "), contender.command, ...contender.args];
  const before = group.cpuSeconds();
  const { seconds, answer } = runOnce({ ...contender, command: "sh", args });
  return { seconds, cpuSeconds: group.cpuSeconds() - before, answer };
}

/** Starts and warms up a cluster with one thread per node. */
async function clusterOf(
  { machine, files }: CostInputs,
  nodes: number,
  share: number,
  clusters: LimitedCluster[],
): Promise<Competitor> {
  const source = sharedSource(files);
  const cluster = await LimitedCluster.open({ ...machine, share }, source);
  clusters.push(cluster);
  for (let node = 0; node < nodes; node += 1) await cluster.start();
  await cluster.settle();
  for (const { sql, id } of QUERIES) if (QUERY_IDS.includes(id)) await cluster.run(clusterQuery(sql, ALL_FILES));
  cluster.limit();
  return {
    name: nodes === 1 ? "one node" : `${nodes} nodes`,
    cores: nodes * share,
    run: async ({ sql }) => {
      const { seconds, cpuSeconds, answer } = await cluster.run(clusterQuery(sql, ALL_FILES));
      return { seconds, cpuSeconds: cpuSeconds.reduce((sum, one) => sum + one, 0), answer: sortedRows(answer) };
    },
  };
}

/** Converts a trial's rows to the format of {@link Measured}. */
export function sortedRows(result: string): string {
  const [rows] = JSON.parse(result) as readonly [readonly (readonly unknown[])[]];
  return rows
    .map((row) => row.join(" "))
    .sort()
    .join("\n");
}
