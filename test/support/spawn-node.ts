/** Starts `logmr-node`. All tests, checks, benchmarks and demos start their nodes through this module. */

import { type ChildProcess, spawn } from "node:child_process";
import { closeSync, openSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { packageRoot } from "../../src/base/package-root.js";

/** The line that a node prints when its listeners are open. */
export interface Ready {
  readonly ready: boolean;
  readonly id: string;
  readonly listen: string;
  readonly grpc: string;
  readonly http: string;
}

export interface SpawnOptions {
  /** The words before the flags. The default runs this checkout's node. */
  readonly command?: readonly string[];
  /** Defaults to {@link environment}. */
  readonly env?: NodeJS.ProcessEnv;
  readonly cwd?: string;
  /** Appends stderr to this file, instead of collecting it in memory. */
  readonly logPath?: string;
}

export interface SpawnedNode {
  readonly process: ChildProcess;
  /** Its stderr output so far. */
  readonly log: () => string;
  /** Rejects with the log if the node exits first. */
  readonly ready: Promise<Ready>;
  /** The exit code, or null after a signal. */
  readonly ended: Promise<number | null>;
}

/** The environment without the logmr variables that a developer may have set, except the one that is meant for tests. */
export const environment = (): NodeJS.ProcessEnv =>
  Object.fromEntries(
    Object.entries(process.env).filter(([name]) => !name.startsWith("LOGMR_") || name === "LOGMR_DISABLED_SKIPS"),
  );

/** Returns the path of `logmr-node` in a built checkout. */
export const nodeFile = (checkout = packageRoot()): string => join(checkout, "dist/bin/logmr-node.js");

/** Returns the flags that put all three listeners on free ports. */
export const freeListeners = (host = "127.0.0.1"): string[] =>
  ["--listen", "--grpc", "--http"].flatMap((flag) => [flag, `${host}:0`]);

/** Whether processes share compiled code. Benchmarks, checks and the full suite start every process as a user would. */
export const SHARES_CODE = process.env.VITEST !== undefined && process.env.LOGMR_SUITE !== "full";

/** Starts a node with exactly these flags. The caller must await `ready`, and stop the process. */
export function spawnNode(flags: readonly string[], options: SpawnOptions = {}): SpawnedNode {
  const { command = [process.execPath, nodeFile()], env = environment(), cwd, logPath } = options;
  const [program = "", ...words] = command;
  if (SHARES_CODE && program === process.execPath)
    words.unshift("--require", join(packageRoot(), "test/support/cache-code.cjs"));
  const stderr = logPath === undefined ? "pipe" : openSync(logPath, "a");
  const child = spawn(program, [...words, ...flags], { stdio: ["ignore", "pipe", stderr], env, cwd });
  if (stderr !== "pipe") closeSync(stderr);
  let collected = "";
  child.stderr?.setEncoding("utf8").on("data", (text: string) => {
    collected += text;
  });
  const log = (): string => (logPath === undefined ? collected : readFileSync(logPath, "utf8"));
  const ended = new Promise<number | null>((resolve) => child.once("close", resolve));
  const firstLine = new Promise<string>((resolve, reject) => {
    child.once("error", reject);
    if (child.stdout !== null) createInterface(child.stdout).once("line", resolve);
  });
  const ready = Promise.race([firstLine, ended]).then((outcome) => {
    if (typeof outcome !== "string") throw new Error(`the node ended with ${outcome}: ${log()}`);
    return JSON.parse(outcome) as Ready;
  });
  return { process: child, log, ready, ended };
}
