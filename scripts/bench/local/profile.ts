/** Profiles a query with V8's sampling profiler in every thread, and sums the time by phase. */

import { spawnSync } from "node:child_process";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { removeDirectory, temporaryDirectory } from "../../../test/support/directories.js";
import type { Contender } from "./contenders.js";
import { BenchError, environment } from "./measure.js";
import { kernelNames, phaseOfKernel, phaseOfScript } from "./phases.js";
import { type BundlePosition, SourceLocator } from "./source-locator.js";

export interface ProfileEntry {
  readonly phase: string;
  readonly function: string;
  /** CPU time of all threads, excluding idle time. */
  readonly milliseconds: number;
}

/** The fields of a `.cpuprofile` file that are used here. */
interface CpuProfile {
  readonly nodes: readonly {
    readonly id: number;
    readonly callFrame: BundlePosition & { readonly functionName: string };
  }[];
  readonly samples: readonly number[];
  /** Microseconds since the previous sample. */
  readonly timeDeltas: readonly number[];
}

const SAMPLING_MICROSECONDS = 200;
const WAITING = new Set(["(idle)", "(root)"]);

/** Runs a Node command once under the profiler. Returns the largest entries first. */
export function profileOf(contender: Contender): readonly ProfileEntry[] {
  const directory = temporaryDirectory("profile");
  try {
    const flags = ["--cpu-prof", `--cpu-prof-dir=${directory}`, `--cpu-prof-interval=${SAMPLING_MICROSECONDS}`];
    const { status, stderr } = spawnSync(contender.command, [...flags, ...contender.args], {
      encoding: "utf8",
      env: environment(),
    });
    if (status !== 0) throw new BenchError(`${contender.name} failed under the profiler: ${stderr.trim()}`);
    const entries = new Map<string, ProfileEntry>();
    const names: Names = { kernels: kernelNames(), sources: new SourceLocator() };
    for (const name of readdirSync(directory)) {
      addProfile(entries, JSON.parse(readFileSync(join(directory, name), "utf8")) as CpuProfile, names);
    }
    return [...entries.values()].sort((left, right) => right.milliseconds - left.milliseconds);
  } finally {
    removeDirectory(directory);
  }
}

interface Names {
  readonly kernels: ReadonlyMap<string, string>;
  readonly sources: SourceLocator;
}

function addProfile(entries: Map<string, ProfileEntry>, profile: CpuProfile, { kernels, sources }: Names): void {
  const frames = new Map(profile.nodes.map(({ id, callFrame }) => [id, callFrame]));
  profile.samples.forEach((sample, index) => {
    const frame = frames.get(sample);
    if (frame === undefined || WAITING.has(frame.functionName)) return;
    const kernel = kernels.get(frame.functionName);
    const phase = frame.url.startsWith("wasm:")
      ? phaseOfKernel(kernel)
      : phaseOfScript(sources.sourceOf(frame), frame.functionName);
    const name = kernel ?? (frame.functionName || "(anonymous)");
    const key = `${phase}\0${name}`;
    const before = entries.get(key)?.milliseconds ?? 0;
    entries.set(key, { phase, function: name, milliseconds: before + (profile.timeDeltas[index] ?? 0) / 1000 });
  });
}

/** Sums the entries by phase, largest first. */
export function byPhase(entries: readonly ProfileEntry[]): readonly (readonly [string, number])[] {
  const sums = new Map<string, number>();
  for (const { phase, milliseconds } of entries) sums.set(phase, (sums.get(phase) ?? 0) + milliseconds);
  return [...sums].sort(([, left], [, right]) => right - left);
}
