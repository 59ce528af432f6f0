/** Records one run: healthy traffic, then a fault or a routine change, then more traffic. */

import { cpSync, rmSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { SeededRandom } from "../../../../src/base/seeded-random.js";
import { type FirstError, watchFirstError } from "./first-error.js";
import type { Change, Fault, RunningSystem, Stack } from "./stack.js";
import { sendTraffic } from "./traffic.js";
import { Workspace } from "./workspace.js";

export interface RunOptions {
  readonly output: string;
  /** The mean time before the fault. Each run varies it by up to 10%. */
  readonly baselineMs: number;
  readonly faultMs: number;
}

export interface Run<System> {
  readonly scenario: Fault<System> | Change<System>;
  readonly seed: number;
}

/** An entry of labels.json. A healthy run has no origins, and null in the other fields about the fault. */
export interface Label {
  readonly name: string;
  readonly app: string;
  readonly faultAt: string | null;
  readonly origins: readonly string[];
  readonly cause: string | null;
  readonly firstError: FirstError | null;
}

/** Writes the logs to the directory of the scenario's name in `options.output`. */
export async function recordRun<System extends RunningSystem>(
  stack: Stack<System>,
  { scenario, seed }: Run<System>,
  options: RunOptions,
): Promise<Label> {
  const random = new SeededRandom(seed);
  const workspace = new Workspace();
  const end = new AbortController();
  workspace.onClose(() => end.abort());
  try {
    const logDirectory = workspace.directory("log");
    const system = await stack.start(workspace, random);
    void sendTraffic(system.port, stack.drawRequest, new SeededRandom(random.next()), end.signal);
    await sleep((options.baselineMs * random.between(90, 110)) / 100);

    const fault = "plan" in scenario ? scenario.plan(system) : undefined;
    const faultAt = fault && new Date().toISOString();
    const firstError = fault && watchFirstError(logDirectory, fault, end.signal);
    await Promise.all(["apply" in scenario ? scenario.apply(system) : fault?.inject(), sleep(options.faultMs)]);

    // The copy precedes the shutdown, whose messages are not part of the recording.
    const destination = join(options.output, scenario.name);
    rmSync(destination, { recursive: true, force: true });
    cpSync(logDirectory, destination, { recursive: true });
    end.abort();
    return {
      name: scenario.name,
      app: system.app,
      faultAt: faultAt ?? null,
      origins: fault?.origins ?? [],
      cause: fault?.cause.source ?? null,
      firstError: (await firstError) ?? null,
    };
  } finally {
    await workspace.close();
  }
}
