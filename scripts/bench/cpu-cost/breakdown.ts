/** Prints the CPU time of threads, stages and functions. */

import { stacksOf, stageOf } from "./stages.js";
import type { ThreadCost } from "./thread-probe.js";

/** A name, and a time in milliseconds. */
type Cost = readonly [string, number];

/** Adds up the costs of each name, and returns them divided by `count`, the largest first. */
export function totalsOf(costs: readonly Cost[], count: number): readonly Cost[] {
  const totals = new Map<string, number>();
  for (const [name, ms] of costs) totals.set(name, (totals.get(name) ?? 0) + ms / count);
  return [...totals].sort(([, left], [, right]) => right - left);
}

export const printRow = (indent: number, [name, ms]: Cost): void =>
  console.log(`${ms.toFixed(1).padStart(8)}${" ".repeat(indent)}${name}`);

/** Divides the time that a thread took while `busy` in the proportions of its profiles. `functions` limits the functions listed. */
export function printStages(
  thread: string,
  busy: readonly ThreadCost[],
  profiled: readonly ThreadCost[],
  { count, functions }: Readonly<Record<"count" | "functions", number>>,
): void {
  const [own, sampled] = [busy, profiled].map((threads) => threads.filter(({ name }) => name === thread));
  const cpuMs = own?.reduce((sum, one) => sum + one.cpuMs, 0) ?? 0;
  const stacks = stacksOf(sampled?.flatMap(({ profile }) => profile ?? []) ?? [], cpuMs);
  const stages = stacks.map(([stack, ms]): Cost => [stageOf(stack), ms]);
  for (const stage of totalsOf(stages, count)) printRow(4, stage);
  const calls = stacks.flatMap(([stack, ms]) => Array.from(new Set(stack.slice(1)), (place): Cost => [place, ms]));
  for (const call of totalsOf(calls, count).slice(0, functions)) printRow(6, call);
}
