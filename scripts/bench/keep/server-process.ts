/** A server that the keeping benchmark starts on loopback, with its CPU time and memory from /proc. */

import { type ChildProcess, execFile } from "node:child_process";
import { once } from "node:events";
import { readdirSync, statSync } from "node:fs";
import { join } from "node:path";
import { setTimeout } from "node:timers/promises";
import { promisify } from "node:util";
import { builtFile } from "../../../src/base/package-root.js";
import { cpuSecondsOf, memoryBytesOf } from "../../../test/support/process-usage.js";
import { freeListeners, spawnNode } from "../../../test/support/spawn-node.js";
import type { Workspace } from "../../demo/lib/workspace.js";
import { BenchError, childCpuSeconds, environment } from "../local/measure.js";

const POLL_MS = 500;

/** One row of the report. `bar` is empty if the figure has no target. */
export interface Figure {
  readonly name: string;
  readonly figure: string;
  readonly bar?: string;
  readonly holds?: boolean;
}

export interface Cost {
  readonly seconds: number;
  readonly cpuSeconds: number;
}

export class ServerProcess {
  readonly #child: ChildProcess;

  constructor(workspace: Workspace, child: ChildProcess) {
    this.#child = child;
    workspace.adopt(child);
  }

  get cpuSeconds(): number {
    return cpuSecondsOf(this.#child.pid).own;
  }

  get residentBytes(): number {
    return memoryBytesOf(this.#child.pid, "VmRSS");
  }

  /** Returns the elapsed time of `work`, and the CPU time of the server and of the clients that it runs. */
  async measure(work: () => Promise<unknown>): Promise<Cost> {
    const [startMs, before] = [performance.now(), this.cpuSeconds + childCpuSeconds()];
    await work();
    return { seconds: (performance.now() - startMs) / 1000, cpuSeconds: this.cpuSeconds + childCpuSeconds() - before };
  }

  /** Waits until background work has ended. */
  async untilIdle(): Promise<void> {
    await until(
      "the server to be idle",
      600,
      async () => (await this.measure(() => setTimeout(2000))).cpuSeconds < 0.05,
    );
  }

  async stop(): Promise<void> {
    this.#child.kill("SIGTERM");
    await once(this.#child, "exit");
  }
}

export class BenchNode extends ServerProcess {
  #grpc = "";

  /** The node offers `logs` as the source `web`, and is named `bench`. */
  static async start(
    workspace: Workspace,
    dataDir: string,
    logs: string,
    flags: readonly string[],
  ): Promise<BenchNode> {
    const listeners = freeListeners();
    const words = [
      ...listeners,
      "--name",
      "bench",
      "--data-dir",
      dataDir,
      "--logs",
      `web=${logs}`,
      "--log-level",
      "error",
      ...flags,
    ];
    const spawned = spawnNode(words, { env: environment() });
    spawned.process.stderr?.pipe(process.stderr);
    const node = new BenchNode(workspace, spawned.process);
    node.#grpc = (await spawned.ready).grpc;
    return node;
  }

  /** Runs `logmr` against the node. Throws if it fails. */
  run(...words: readonly string[]): Promise<{ readonly stdout: string; readonly stderr: string }> {
    return promisify(execFile)(process.execPath, [builtFile("bin/logmr.js"), ...words, "--node", this.#grpc], {
      env: environment(),
    });
  }
}

/** Polls until a condition holds. Throws after `timeoutSeconds`. */
export async function until(what: string, timeoutSeconds: number, holds: () => Promise<boolean>): Promise<void> {
  for (const deadlineMs = performance.now() + timeoutSeconds * 1000; !(await holds()); await setTimeout(POLL_MS)) {
    if (performance.now() > deadlineMs) throw new BenchError(`timed out waiting for ${what}`);
  }
}

export const directoryBytes = (directory: string): number =>
  readdirSync(directory, { recursive: true, encoding: "utf8" }).reduce((sum, name) => {
    const stats = statSync(join(directory, name), { throwIfNoEntry: false });
    return sum + (stats?.isFile() === true ? stats.size : 0);
  }, 0);
