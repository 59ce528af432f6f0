/** Runs nodes and clients as processes of the built package, and cleans up everything that a test started. */

import { type ChildProcess, execFile, spawn } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { setTimeout } from "node:timers/promises";
import { builtFile } from "../../src/base/package-root.js";

const NODE_FILE = builtFile("bin/logmr-node.js");
export const CLIENT_FILE = builtFile("bin/logmr.js");

export interface Ready {
  readonly ready: boolean;
  readonly id: string;
  readonly listen: string;
  readonly grpc: string;
  readonly http: string;
}

export interface NodeProcess extends Ready {
  readonly process: ChildProcess;
  /** Its stderr output so far. */
  readonly log: () => string;
  readonly ended: Promise<number | null>;
}

export interface Finished {
  readonly code: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

/** The environment without any logmr variables that a developer may have set. */
export const environment = (): NodeJS.ProcessEnv =>
  Object.fromEntries(Object.entries(process.env).filter(([name]) => !name.startsWith("LOGMR_")));

/** Starts processes. `close` stops them all. */
export class Processes {
  readonly directory = mkdtempSync(join(tmpdir(), "logmr-e2e-"));
  readonly #children = new Set<ChildProcess>();
  #count = 0;

  /** Starts a node with free ports on `host` and its own data directory. Resolves with its ready line. */
  async node(flags: readonly string[], host = "127.0.0.1", variables: NodeJS.ProcessEnv = {}): Promise<NodeProcess> {
    const listeners = ["listen", "grpc", "http"].flatMap((name) => [`--${name}`, `${host}:0`]);
    return await this.nodeWith([...listeners, ...flags], variables);
  }

  /** Starts a node with exactly these flags and its own data directory. */
  async nodeWith(flags: readonly string[], variables: NodeJS.ProcessEnv = {}): Promise<NodeProcess> {
    this.#count += 1;
    const dataDir = flags.includes("--data-dir") ? [] : ["--data-dir", join(this.directory, `node-${this.#count}`)];
    return await this.command(process.execPath, [NODE_FILE, ...flags, ...dataDir], variables);
  }

  /** Starts a command that executes a node. */
  async command(command: string, flags: readonly string[], variables: NodeJS.ProcessEnv = {}): Promise<NodeProcess> {
    const child = spawn(command, flags, {
      stdio: ["ignore", "pipe", "pipe"],
      env: { ...environment(), ...variables },
    });
    this.#children.add(child);
    let log = "";
    child.stderr.setEncoding("utf8").on("data", (text: string) => {
      log += text;
    });
    const ended = new Promise<number | null>((resolve) => child.once("close", (code) => resolve(code)));
    const line = await Promise.race([
      new Promise<string>((resolve) => createInterface(child.stdout).once("line", resolve)),
      ended.then((code) => Promise.reject(new Error(`the node ended with ${code}: ${log}`))),
    ]);
    return { ...(JSON.parse(line) as Ready), process: child, log: () => log, ended };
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
    rmSync(this.directory, { recursive: true, force: true });
  }
}

/** Runs `logmr-node` until it exits, for configurations that must fail to start. */
export const runNode = (flags: readonly string[], variables: NodeJS.ProcessEnv = {}): Promise<Finished> =>
  run(NODE_FILE, flags, variables);

/** Runs `logmr`. */
export const runClient = (flags: readonly string[], variables: NodeJS.ProcessEnv = {}): Promise<Finished> =>
  run(CLIENT_FILE, flags, variables);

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

const LOOK_AGAIN_MS = 20;
/** On a busy machine, a command may take ten seconds. */
const LONGEST_WAIT_MS = 90_000;

/** Returns a loopback port that is currently free. */
export async function freePort(): Promise<number> {
  const server = createServer();
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  const address = server.address();
  await new Promise((resolve) => server.close(resolve));
  return typeof address === "object" && address !== null ? address.port : 0;
}

/** Polls `look` until it returns a value. After `timeoutMs`, throws with the last observation. */
export async function eventually<Found>(
  look: () => Promise<{ readonly found?: Found; readonly seen: unknown }>,
  timeoutMs = LONGEST_WAIT_MS,
): Promise<Found> {
  const deadlineMs = performance.now() + timeoutMs;
  for (;;) {
    const { found, seen } = await look();
    if (found !== undefined) return found;
    // Pause between polls, so that process output is read and the processes get CPU time.
    await setTimeout(LOOK_AGAIN_MS);
    if (performance.now() > deadlineMs)
      throw new Error(`not within ${timeoutMs} ms; last seen: ${JSON.stringify(seen)}`);
  }
}
