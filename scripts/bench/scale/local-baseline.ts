/**
 * Eight nodes beside one process without a cluster: each has the same share of a core, and the process has all of the log. Eight such
 * processes that each did an eighth, and had nothing to tell each other, would be eight times as fast.
 */

import { join } from "node:path";
import { differenceOf } from "../local/compare-answers.js";
import { logmrContender } from "../local/contenders.js";
import { BenchError, median } from "../local/measure.js";
import { QUESTIONS } from "../local/queries.js";
import { type Measured, runInGroup, sortedRows } from "./cost.js";
import { ALL_FILES, sharedSource } from "./input-files.js";
import { asked } from "./jobs.js";
import { atLeast, type Bar, type Inputs, type Outcome, RUNS_UNTIL_COMPILED } from "./parts.js";
import { makeReady, NODES, startCluster } from "./series.js";

const [BYTES_BY_URL] = QUESTIONS.filter(({ id }) => id === "urls");

/** Throws a {@link BenchError} if they answer differently. */
export async function besideEmbedded({ machine, files, trials, say }: Inputs): Promise<Outcome> {
  if (BYTES_BY_URL === undefined) throw new BenchError("the question about URLs is gone");
  const { sql, title } = BYTES_BY_URL;
  const source = sharedSource(files);
  const logs = join(source.directoryOf(0), ALL_FILES);
  const group = machine.groups.create("embedded");
  group.limit(machine.share);
  say(`${title}: starting ${NODES} nodes`);
  const cluster = await startCluster(machine, source, NODES);
  const [alone, together]: [Measured[], Measured[]] = [[], []];
  try {
    await makeReady([cluster], (glob) => asked(sql, glob), RUNS_UNTIL_COMPILED);
    for (let trial = 0; trial < trials; trial += 1) {
      say(`${title}: the turn of logmr query, then of ${NODES} nodes`);
      cluster.freeze();
      alone.push(runInGroup(logmrContender(BYTES_BY_URL, logs, 1), group));
      await cluster.thaw();
      const { seconds, cpuSeconds, answer } = await cluster.run(asked(sql, ALL_FILES));
      together.push({ seconds, cpuSeconds: cpuSeconds.reduce((sum, one) => sum + one, 0), answer: sortedRows(answer) });
    }
  } finally {
    await cluster.kill();
  }
  const answers = [alone, together].map(([first], index) => ({
    name: `contender ${index}`,
    answer: first?.answer ?? "",
  }));
  const [first, second] = answers;
  const difference = first && second && differenceOf(first, second, 0);
  if (difference !== undefined) throw new BenchError(`"${title}": the answers differ. Only ${difference}`);
  return { series: [], bars: barsOf(title, alone, together) };
}

function barsOf(title: string, alone: readonly Measured[], together: readonly Measured[]): readonly Bar[] {
  const timesOf = (runs: readonly Measured[]): { readonly seconds: number; readonly cpuSeconds: number } => ({
    seconds: median(runs.map(({ seconds }) => seconds)),
    cpuSeconds: median(runs.map(({ cpuSeconds }) => cpuSeconds)),
  });
  const told = (name: string, runs: readonly Measured[]): Bar => {
    const { seconds, cpuSeconds } = timesOf(runs);
    const figure = `${seconds.toFixed(2)} s, ${cpuSeconds.toFixed(2)} s of processor time`;
    return { name: `${title}, ${name}`, bar: "", figure, holds: true };
  };
  const faster = timesOf(alone).seconds / timesOf(together).seconds;
  return [
    told("logmr query", alone),
    told(`${NODES} nodes`, together),
    atLeast(`${title}, ${NODES} nodes, of ${NODES} times logmr query`, faster / NODES, 0.6),
  ];
}
