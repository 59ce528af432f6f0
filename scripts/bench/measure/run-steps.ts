/**
 * Runs programs one after another. Each writes its output to NAME.log, and gets a NAME.json once it has ended. That file is the
 * only state, so a later call continues with the first program that lacks one.
 */

import { spawn } from "node:child_process";
import { once } from "node:events";
import { closeSync, existsSync, mkdirSync, openSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { delimiter, dirname, join } from "node:path";

export interface Program {
  readonly name: string;
  /** The script and its arguments. */
  readonly args: readonly string[];
}

export interface Result extends Program {
  /** The exit code, or the signal that killed the program. */
  readonly exit: number | string;
  readonly commit: string;
  readonly startedAt: string;
  readonly seconds: number;
}

export interface RunOptions {
  readonly directory: string;
  /** The Node.js executable. It is also first on the programs' PATH. */
  readonly node: string;
  readonly commit: string;
  /** Stops the running program with SIGTERM, and records no result for it. */
  readonly signal: AbortSignal;
  readonly onStart: (program: Program) => void;
  readonly onResult: (result: Result) => void;
}

const resultPath = (directory: string, name: string): string => join(directory, `${name}.json`);

/** Makes the next run repeat this program. */
export const discardResult = (directory: string, name: string): void =>
  rmSync(resultPath(directory, name), { force: true });

/** Returns undefined if the program has not finished with these arguments. */
function recordedResult(directory: string, { name, args }: Program): Result | undefined {
  const path = resultPath(directory, name);
  if (!existsSync(path)) return undefined;
  const result: Result = JSON.parse(readFileSync(path, "utf8"));
  return JSON.stringify(result.args) === JSON.stringify(args) ? result : undefined;
}

/** Returns the results so far, including those of earlier calls. A program that fails has a result, and the others still run. */
export async function runSteps(programs: readonly Program[], options: RunOptions): Promise<Result[]> {
  mkdirSync(options.directory, { recursive: true });
  const results: Result[] = [];
  for (const program of programs) {
    if (options.signal.aborted) break;
    const result = recordedResult(options.directory, program) ?? (await runStep(program, options));
    if (result === undefined) break;
    results.push(result);
    options.onResult(result);
  }
  return results;
}

async function runStep(program: Program, options: RunOptions): Promise<Result | undefined> {
  const { directory, node, commit, signal } = options;
  discardResult(directory, program.name);
  const started = new Date();
  const log = openSync(join(directory, `${program.name}.log`), "w");
  const env = { ...process.env, NO_COLOR: "1", PATH: `${dirname(node)}${delimiter}${process.env.PATH}` };
  const child = spawn(node, program.args, { env, stdio: ["ignore", log, log] });
  closeSync(log);
  const stop = (): void => void child.kill();
  signal.addEventListener("abort", stop);
  options.onStart(program);
  const [code, killedBy] = await once(child, "exit").finally(() => signal.removeEventListener("abort", stop));
  if (signal.aborted) return undefined;
  const seconds = Math.round((Date.now() - started.getTime()) / 1000);
  const result: Result = { ...program, exit: code ?? killedBy, commit, startedAt: started.toISOString(), seconds };
  const path = resultPath(directory, program.name);
  writeFileSync(`${path}.partial`, `${JSON.stringify(result, undefined, 2)}\n`, { flush: true });
  renameSync(`${path}.partial`, path);
  return result;
}
