/** Times whole processes, from start until exit. */

import { execFile, spawnSync } from "node:child_process";
import { promisify } from "node:util";
import { cpuSecondsOf } from "../../../test/support/process-usage.js";
import { environment as withoutSettings } from "../../../test/support/spawn-node.js";
import { ScriptError } from "../../command-line.js";
import type { Contender } from "./contenders.js";

/** A contender failed or returned a different result. */
export class BenchError extends ScriptError {}

export interface Run {
  readonly seconds: number;
  /** User and system time of all threads, in steps of 10 ms. NaN on systems other than Linux. */
  readonly cpuSeconds: number;
  readonly answer: string;
  readonly stderr: string;
}

const MAX_OUTPUT_BYTES = 500 * 1024 * 1024;

/** Returns the CPU time of this process's finished children: `cutime` and `cstime` in proc(5). */
function childCpuSeconds(): number {
  return process.platform === "linux" ? cpuSecondsOf("self").children : Number.NaN;
}

/** Runs a command once. Throws a {@link BenchError} if it fails. */
export function runOnce(contender: Contender): Run {
  const cpuBefore = childCpuSeconds();
  const start = process.hrtime.bigint();
  const { status, stdout, stderr, error } = spawnSync(contender.command, [...contender.args], {
    encoding: "utf8",
    env: environment(),
    maxBuffer: MAX_OUTPUT_BYTES,
  });
  const seconds = Number(process.hrtime.bigint() - start) / 1e9;
  if (error !== undefined || status !== 0) {
    throw new BenchError(`${contender.name} failed (exit ${status}): ${error?.message ?? stderr.trim()}`);
  }
  return { seconds, cpuSeconds: childCpuSeconds() - cpuBefore, answer: contender.answerOf(stdout), stderr };
}

/** Runs several copies of a command concurrently and returns their results. Throws if one fails. */
export async function runAtOnce(contender: Contender, processes: number): Promise<readonly string[]> {
  const runs = Array.from({ length: processes }, async () => {
    const { stdout } = await promisify(execFile)(contender.command, [...contender.args], {
      env: environment(),
      maxBuffer: MAX_OUTPUT_BYTES,
    });
    return contender.answerOf(stdout);
  });
  return await Promise.all(runs);
}

/**
 * Returns the environment for all contenders. With NODE_EXTRA_CA_CERTS set, Node parses certificates at every start,
 * which added 45 ms to logmr and the other engines alike.
 */
export function environment(): NodeJS.ProcessEnv {
  const { NODE_EXTRA_CA_CERTS: _, ...rest } = withoutSettings();
  return { ...rest, LC_ALL: "C" };
}

/** Returns each contender's runs. Every round runs each contender once, so that all see the same machine load. */
export function runInterleaved(contenders: readonly Contender[], rounds: number): ReadonlyMap<string, readonly Run[]> {
  const runs = new Map<string, Run[]>(contenders.map(({ name }) => [name, []]));
  for (let round = 0; round < rounds; round += 1) {
    for (const contender of contenders) runs.get(contender.name)?.push(runOnce(contender));
  }
  return runs;
}

export function median(values: readonly number[]): number {
  const sorted = [...values].sort((left, right) => left - right);
  const middle = sorted.length >> 1;
  const upper = sorted[middle] ?? Number.NaN;
  return sorted.length % 2 === 1 ? upper : ((sorted[middle - 1] ?? Number.NaN) + upper) / 2;
}

/** Returns half the range of the values, relative to their median, such as ` ±4%`. A single value has no spread. */
export function spreadText(values: readonly number[]): string {
  const spread = (Math.max(...values) - Math.min(...values)) / 2 / median(values);
  return values.length > 1 && Number.isFinite(spread) ? ` ±${Math.round(100 * spread)}%` : "";
}

/** Returns the median and the spread of times in seconds, such as `1.25 s ±4%`. */
export const timeText = (seconds: readonly number[], decimals = 2): string =>
  `${median(seconds).toFixed(decimals)} s${spreadText(seconds)}`;
