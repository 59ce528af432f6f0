/**
 * Simulates clusters under faults, one per seed. Prints a command to replay each failure. Exits with code 1 if a seed
 * fails or a long run misses a kind of fault.
 *
 *     npm run sim -- --seeds 1000
 */

import { type ExecFileSyncOptionsWithStringEncoding, execFileSync } from "node:child_process";
import { setImmediate } from "node:timers/promises";
import type { SimReport } from "../../test/sim/cluster-simulation.js";
import type { NamedMutation } from "../../test/sim/mutation.js";
import { MUTATIONS } from "../../test/sim/mutations.js";
import { simulate, WITH_RESTRICTED, WITH_SEARCHES } from "../../test/sim/search-simulation.js";
import { shrink } from "../../test/sim/shrink.js";
import { optionsOf, type SimOptions } from "../../test/sim/sim-options.js";
import { Tally } from "../../test/sim/tally.js";
import { readFlags, refuse, wholeNumber } from "../command-line.js";

const HELP = `Usage: npm run sim -- [options]

  --seeds N         number of seeds; each runs jobs, searches, and searches with restricted nodes (default 1)
  --seed S          seed of the first run (default 1)
  --set JSON        override the options drawn from the seed (test/sim/sim-options.ts)
  --mutation NAME   inject a bug: ${Object.keys(MUTATIONS).join(", ")}
  --trace           print every event
  --shrink          find a minimal set of options that still fails
`;

/** A run with at least this many seeds must exercise every kind of fault. */
const COVERING_SEEDS = 500;
/** Every Nth seed runs twice to verify that the simulation is deterministic. */
const REPEAT_EVERY = 100;
const PROGRESS_EVERY = 5000;

const values = readFlags(HELP, {
  seeds: { type: "string", default: "1" },
  seed: { type: "string", default: "1" },
  set: { type: "string", default: "{}" },
  mutation: { type: "string" },
  trace: { type: "boolean", default: false },
  shrink: { type: "boolean", default: false },
});

const startMs = performance.now();
const first = wholeNumber("--seed", values.seed, 0);
const count = wholeNumber("--seeds", values.seeds, 1);
const mutation = mutationNamed(values.mutation);
const set = optionsIn(values.set);
const changes = { ...mutation?.options, ...set };
/** A mutation or `--set` may select one of them. */
const workloads = changes.restrictedNodes
  ? [WITH_RESTRICTED]
  : changes.searches === undefined && mutation === undefined
    ? [{}, WITH_SEARCHES, WITH_RESTRICTED]
    : [{}];
const trace = values.trace ? (line: string): void => console.log(line) : undefined;
const tally = new Tally();
const finishMs: number[] = [];
let failures = 0;
let scannedLeaves = 0;
let distinctLeaves = 0;

function mutationNamed(name: string | undefined): NamedMutation | undefined {
  const found = name === undefined ? undefined : MUTATIONS[name];
  if (name === undefined || found !== undefined) return found;
  return refuse(`--mutation ${name} is not one of: ${Object.keys(MUTATIONS).join(", ")}`);
}

function optionsIn(json: string): Partial<SimOptions> {
  let options: Partial<SimOptions>;
  try {
    options = JSON.parse(json) as Partial<SimOptions>;
  } catch {
    return refuse(`--set ${json} is not valid JSON`);
  }
  const known = Object.keys(optionsOf(first));
  const unknown = Object.keys(options ?? {}).find((name) => !known.includes(name));
  return unknown === undefined ? options : refuse(`--set: ${unknown} is not one of: ${known.join(", ")}`);
}

function replayOf(seed: number, options: Partial<SimOptions>): string {
  const flags = values.mutation === undefined ? "" : ` --mutation '${values.mutation}'`;
  return `npm run sim -- --seed ${seed}${flags} --set '${JSON.stringify(options)}' --trace`;
}

function currentCommit(): string {
  try {
    const options: ExecFileSyncOptionsWithStringEncoding = { encoding: "utf8", stdio: ["ignore", "pipe", "ignore"] };
    return execFileSync("git", ["rev-parse", "--short", "HEAD"], options).trim();
  } catch {
    return "unknown";
  }
}

const commit = currentCommit();

function report(run: SimReport): void {
  tally.addAll(run.tally);
  finishMs.push(...run.finishMs);
  scannedLeaves += run.scannedLeaves;
  distinctLeaves += run.distinctLeaves;
  if (run.failure === undefined) return;
  failures += 1;
  const { searches, restrictedNodes } = run.options;
  console.log(`seed ${run.seed} failed at commit ${commit}: ${run.failure}`);
  console.log(
    `  options ${JSON.stringify(run.options)}\n  trace ${run.traceHash}; replay with: ${replayOf(run.seed, { ...set, searches, restrictedNodes })}`,
  );
  if (!values.shrink) return;
  const { options, runs } = shrink(run.seed, run.options, mutation ?? {});
  console.log(`  minimal reproduction, found in ${runs} runs: ${replayOf(run.seed, options)}`);
}

for (let seed = first; seed < first + count; seed += 1) {
  for (const workload of workloads) {
    const run = simulate(seed, mutation, { ...workload, ...changes }, trace);
    report(run);
    if (seed % REPEAT_EVERY !== 0) continue;
    const again = simulate(seed, mutation, { ...workload, ...changes });
    if (again.traceHash === run.traceHash) continue;
    failures += 1;
    console.log(`seed ${seed} is not deterministic: traces ${run.traceHash} and ${again.traceHash}`);
  }
  // Caches are registered through weak references, which keep their clusters in memory until the event loop runs.
  await setImmediate();
  if ((seed - first + 1) % PROGRESS_EVERY === 0) console.error(`${seed - first + 1} seeds, ${failures} failures`);
}

const percentile = (share: number): string =>
  ((finishMs.sort((left, right) => left - right)[Math.ceil(finishMs.length * share) - 1] ?? 0) / 1000).toFixed(1);
const seconds = (performance.now() - startMs) / 1000;
console.log(`${count} seeds at commit ${commit}, ${failures} failures, ${seconds.toFixed(1)} s`);
console.log(
  `from the last fault to the answer: p50 ${percentile(0.5)} s, p99 ${percentile(0.99)} s, longest ${percentile(1)} s`,
);
console.log(`work: ${(scannedLeaves / Math.max(1, distinctLeaves)).toFixed(3)} times the work of a single full scan`);
console.log(tally.toString());
const missed = tally.missed();
const hasGaps = count >= COVERING_SEEDS && values.mutation === undefined && values.set === "{}" && missed.length > 0;
if (hasGaps) console.log(`never exercised: ${missed.join(", ")}`);
process.exitCode = failures > 0 || hasGaps ? 1 : 0;
