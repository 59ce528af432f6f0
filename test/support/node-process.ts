/** Runs nodes and clients as processes of the built package, and cleans up everything that a test started. */

import { type ChildProcess, execFile, spawn } from "node:child_process";
import { join } from "node:path";
import { builtFile } from "../../src/base/package-root.js";
import { type Finished, runInHost } from "./command-hosts.js";
import { removeDirectory, temporaryDirectory } from "./directories.js";
import { LONGEST_WAIT_MS } from "./polling.js";
import { environment, freeListeners, nodeFile, type Ready, SHARES_CODE, spawnNode } from "./spawn-node.js";

export const CLIENT_FILE = builtFile("bin/logmr.js");

export interface NodeProcess extends Ready {
  readonly process: ChildProcess;
  /** Its stderr output so far. */
  readonly log: () => string;
  readonly ended: Promise<number | null>;
}

export { freePort } from "./ports.js";
export type { Finished };

/** Starts processes. `close` stops them all. */
export class Processes {
  readonly directory = temporaryDirectory("e2e");
  readonly #children = new Set<ChildProcess>();
  #count = 0;

  /** Starts a node with free ports on `host` and its own data directory. Resolves with its ready line. */
  async node(flags: readonly string[], host = "127.0.0.1", variables: NodeJS.ProcessEnv = {}): Promise<NodeProcess> {
    return await this.nodeWith([...freeListeners(host), ...flags], variables);
  }

  /** Starts a node with exactly these flags and its own data directory. */
  async nodeWith(flags: readonly string[], variables: NodeJS.ProcessEnv = {}): Promise<NodeProcess> {
    this.#count += 1;
    const dataDir = flags.includes("--data-dir") ? [] : ["--data-dir", join(this.directory, `node-${this.#count}`)];
    return await this.command(process.execPath, [nodeFile(), ...flags, ...dataDir], variables);
  }

  /** Starts a command that executes a node. */
  async command(command: string, flags: readonly string[], variables: NodeJS.ProcessEnv = {}): Promise<NodeProcess> {
    const node = spawnNode(flags, { command: [command], env: { ...environment(), ...variables } });
    this.#children.add(node.process);
    return { ...node, ...(await node.ready) };
  }

  /** Makes `close` stop a process that was started elsewhere. */
  adopt(child: ChildProcess): void {
    this.#children.add(child);
  }

  async close(): Promise<void> {
    const ends = [...this.#children].map((child) => {
      if (child.exitCode !== null || child.signalCode !== null) return Promise.resolve();
      const end = new Promise<void>((resolve) => child.once("close", () => resolve()));
      child.kill("SIGKILL");
      return end;
    });
    await Promise.all(ends);
    removeDirectory(this.directory);
  }
}

/** Runs `logmr-node` until it exits, for configurations that must fail to start. */
export const runNode = (flags: readonly string[], variables: NodeJS.ProcessEnv = {}): Promise<Finished> =>
  run(nodeFile(), flags, variables);

/** Runs `logmr`, or the `program` of another checkout. */
export function runClient(
  flags: readonly string[],
  variables: NodeJS.ProcessEnv = {},
  program = CLIENT_FILE,
): Promise<Finished> {
  // A preloaded script observes or changes the whole process.
  if (!SHARES_CODE || variables.NODE_OPTIONS !== undefined) return run(program, flags, variables);
  return runInHost(program, flags, { ...environment(), ...variables });
}

/** Runs a client with a file piped to it. */
export function runPiped(program: string, file: string, words: readonly string[]): Promise<Finished> {
  return new Promise((resolve) => {
    const script = ['cat "$0" | "$@"', file, process.execPath, program, ...words];
    const shell = execFile("sh", ["-c", ...script], { env: environment(), maxBuffer: 2 ** 26 }, (_, stdout, stderr) =>
      resolve({ code: shell.exitCode, stdout, stderr }),
    );
  });
}

/** Starts `logmr` without waiting, so that it can be sent a signal. */
export function startClient(flags: readonly string[]): {
  readonly kill: (signal: NodeJS.Signals) => void;
  readonly ended: Promise<number | null>;
} {
  const child = spawn(process.execPath, [CLIENT_FILE, ...flags], { stdio: "ignore", env: environment() });
  return {
    kill: (signal) => child.kill(signal),
    ended: new Promise((resolve) => child.once("close", (code) => resolve(code))),
  };
}

function run(file: string, flags: readonly string[], variables: NodeJS.ProcessEnv): Promise<Finished> {
  return new Promise((resolve) => {
    const options = { env: { ...environment(), ...variables }, timeout: LONGEST_WAIT_MS, maxBuffer: 64 * 1024 * 1024 };
    const child = execFile(process.execPath, [file, ...flags], options, (_error, stdout, stderr) => {
      resolve({ code: child.exitCode, stdout, stderr });
    });
  });
}
