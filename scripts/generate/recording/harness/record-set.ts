/**
 * Draws a set of runs from a seed, records several at a time, and writes labels.json. The files in this directory are
 * independent of the stack that is recorded.
 */

import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { SeededRandom } from "../../../../src/base/seeded-random.js";
import { choice, ScriptError } from "../../../command-line.js";
import { drawNamed } from "./draw.js";
import { requirePrograms } from "./programs.js";
import { type Label, type Run, type RunOptions, recordRun } from "./record-run.js";
import type { RunningSystem, Stack } from "./stack.js";

/** The delay between the first runs. Starting a stack takes much more CPU time than serving its traffic. */
const STAGGER_MS = 4_000;

export interface SetOptions extends RunOptions {
  readonly seed: number;
  readonly faultRuns: number;
  readonly healthyRuns: number;
  /** The names of the runs to record, or undefined for all. */
  readonly only: readonly string[] | undefined;
  readonly parallel: number;
}

function drawRuns<System extends RunningSystem>(stack: Stack<System>, options: SetOptions): Run<System>[] {
  const random = new SeededRandom(options.seed);
  const faults = drawNamed(random, stack.faults, options.faultRuns);
  const changes = drawNamed(random, stack.changes, options.healthyRuns);
  const runs = [...faults, ...changes].map((scenario) => ({ scenario, seed: random.next() }));
  return options.only?.flatMap((name) => choice("--only", name, runs, (run) => run.scenario.name)) ?? runs;
}

/** Adds or replaces one label, so that an interrupted set is usable and a single run can be repeated. */
function saveLabel(output: string, label: Label): void {
  const path = join(output, "labels.json");
  const saved: Label[] = existsSync(path) ? JSON.parse(readFileSync(path, "utf8")) : [];
  const labels = [...saved.filter(({ name }) => name !== label.name), label];
  writeFileSync(path, `${JSON.stringify(labels, null, 2)}\n`);
}

function describe({ cause, firstError }: Label): string {
  if (cause === null) return "healthy";
  if (firstError === null) return `warning: no origin has a line that matches /${cause}/`;
  return `first error at ${firstError.time} in ${firstError.file}`;
}

/** Throws a {@link ScriptError} if a program is missing, or at the end if a run failed. */
export async function recordSet<System extends RunningSystem>(
  stack: Stack<System>,
  options: SetOptions,
): Promise<void> {
  const queue = drawRuns(stack, options);
  requirePrograms(stack.programs);
  await stack.prepare?.();
  mkdirSync(options.output, { recursive: true });
  console.log(`Recording ${queue.map(({ scenario }) => scenario.name).join(", ")}`);

  const failed: string[] = [];
  const work = async (slot: number): Promise<void> => {
    await sleep(slot * STAGGER_MS);
    for (let run = queue.shift(); run !== undefined; run = queue.shift()) {
      try {
        const label = await recordRun(stack, run, options);
        saveLabel(options.output, label);
        console.log(`${label.name}: ${describe(label)}`);
      } catch (error) {
        failed.push(run.scenario.name);
        console.error(`${run.scenario.name}:`, error instanceof ScriptError ? error.message : error);
      }
    }
  };
  await Promise.all(Array.from({ length: Math.min(options.parallel, queue.length) }, (_, slot) => work(slot)));
  if (failed.length === 0) return;
  throw new ScriptError(`some runs failed. To repeat them, add: ${failed.map((name) => `--only ${name}`).join(" ")}`);
}
