/** Runs `logmr` and `logmr-node` as child processes. */

import { execFile } from "node:child_process";
import { mkdirSync, readFileSync } from "node:fs";
import { delimiter, dirname, join } from "node:path";
import { builtFile } from "../../../src/base/package-root.js";
import { environment, freeListeners, nodeFile, spawnNode } from "../../../test/support/spawn-node.js";
import { ScriptError } from "../../command-line.js";
import type { Workspace } from "./workspace.js";

/** A step of the demo failed. */
export class DemoError extends ScriptError {}

const READY_TIMEOUT_MS = 20_000;
const SHOWN_LOG_LINES = 12;
const MAX_OUTPUT_BYTES = 64 * 1024 * 1024;

export interface LocalNode {
  readonly name: string;
  readonly pid: number;
  /** `HOST:PORT` of its p2p, gRPC and HTTP listeners. */
  readonly listen: string;
  readonly grpc: string;
  readonly http: string;
  /** Returns the process's state and the last lines of its log. */
  report(): string;
  /** Sends a signal, SIGKILL by default, and waits for the process to exit. */
  kill(signal?: NodeJS.Signals): Promise<void>;
}

/** Starts a node on free ports and waits for its ready line. */
export async function startNode(
  workspace: Workspace,
  options: {
    readonly name: string;
    /** The directory or location of the source "web", if the node offers it. */
    readonly logs: string | undefined;
    /** Serve the logs with `--logs` instead of `--shared-logs`. */
    readonly isPrivate?: boolean;
    readonly join?: string;
    readonly threads?: number;
    /** The loopback address to listen on. Defaults to 127.0.0.1. */
    readonly host?: string;
    /** Another built checkout to run. */
    readonly build?: string | undefined;
    /** Start the node as its packages do, with their settings for memory. */
    readonly isPackaged?: boolean;
    /** Additional flags. */
    readonly flags?: readonly string[];
  },
): Promise<LocalNode> {
  const directory = join(workspace.directory, options.name);
  mkdirSync(directory, { recursive: true });
  const flags = [...freeListeners(options.host), ...(options.flags ?? [])];
  flags.push("--name", options.name, "--data-dir", directory);
  if (options.logs !== undefined)
    flags.push(options.isPrivate === true ? "--logs" : "--shared-logs", `web=${options.logs}`);
  flags.push("--threads", `${options.threads ?? 1}`);
  if (options.join !== undefined) flags.push("--join", options.join);
  const logPath = join(workspace.directory, `${options.name}.stderr`);
  // The file is also a shell script, which applies those settings and runs the first `node` on the path.
  const command = [options.isPackaged ? "sh" : process.execPath, nodeFile(options.build)];
  const PATH = [dirname(process.execPath), process.env.PATH].join(delimiter);
  const env = options.isPackaged ? { ...environment(), PATH } : environment();
  const { process: child, ready, ended } = spawnNode(flags, { command, logPath, env });
  workspace.adopt(child);
  const timeout = setTimeout(() => child.kill("SIGKILL"), READY_TIMEOUT_MS);
  const { listen, grpc, http } = await ready
    .finally(() => clearTimeout(timeout))
    .catch(() => {
      throw new DemoError(`${options.name} did not start:\n${lastLines(logPath)}`);
    });
  return {
    name: options.name,
    pid: child.pid ?? 0,
    listen,
    grpc,
    http,
    report: () => {
      const end = child.exitCode ?? child.signalCode;
      return `${options.name} ${end === null ? "is running" : `ended (${end})`}:\n${lastLines(logPath)}`;
    },
    kill: async (signal = "SIGKILL") => {
      child.kill(signal);
      await ended;
    },
  };
}

function lastLines(path: string): string {
  return readFileSync(path, "utf8").split("\n").slice(-SHOWN_LOG_LINES).join("\n");
}

/** Runs `logmr` and returns its output. Throws a {@link DemoError} if it fails. */
export async function runLogmr(args: readonly string[]): Promise<string> {
  const command = [builtFile("bin/logmr.js"), ...args];
  return await new Promise((resolve, reject) => {
    execFile(process.execPath, command, { maxBuffer: MAX_OUTPUT_BYTES }, (error, stdout, stderr) => {
      if (error === null) resolve(stdout);
      else reject(new DemoError(`logmr ${args[0]} failed (exit ${error.code}): ${stderr.trim()}`));
    });
  });
}
