/** Starts scan threads, and defines the programs that threads and child processes run. */

import { Worker, type WorkerOptions } from "node:worker_threads";
import { builtFile } from "../base/package-root.js";
import {
  HELPER_OPTIONS,
  hasPrestarted,
  registerPrestarted,
  THREAD_OPTIONS,
  takePrestarted,
} from "../runtime/prestarted-threads.js";
import type { ThreadStart } from "./protocol.js";

export interface ThreadProgram {
  readonly workerFile: string;
  /** Runs one scan in a separate process. */
  readonly soloFile: string;
  /** Node flags for both programs. */
  readonly nodeFlags: readonly string[];
  /**
   * A thread that makes no progress for this long is considered hung. One step reads and scans at most 1 MiB, which
   * takes far less even on a slow disk or a busy machine.
   */
  readonly stallTimeoutMs: number;
}

export const THREAD_PROGRAM: ThreadProgram = {
  workerFile: builtFile("bin/worker.js"),
  soloFile: builtFile("bin/solo.js"),
  nodeFlags: [],
  stallTimeoutMs: 120_000,
};

/** Starts a long-lived worker thread for a node. The caller attaches the listeners. */
export function startThread(program: ThreadProgram, start: ThreadStart): Worker {
  return begin(newThread(program, THREAD_OPTIONS), { ...start, isLongLived: true });
}

/** Starts a helper thread for one local scan, reusing the prestarted thread if there is one. */
export function startHelper(program: ThreadProgram, start: ThreadStart): Worker {
  return begin(takePrestarted("scan") ?? newThread(program, HELPER_OPTIONS), start);
}

/** Starts a thread for the next {@link startHelper}, unless one is waiting. It does not keep the process alive. */
export function prestartHelper(): void {
  if (hasPrestarted("scan")) return;
  const worker = newThread(THREAD_PROGRAM, HELPER_OPTIONS);
  worker.unref();
  registerPrestarted(new Map([["scan", worker]]));
}

const newThread = ({ workerFile, nodeFlags }: ThreadProgram, options: WorkerOptions): Worker =>
  // Without `execArgv`, the thread inherits the flags of this process.
  new Worker(workerFile, { ...options, ...(nodeFlags.length === 0 ? {} : { execArgv: [...nodeFlags] }) });

function begin(worker: Worker, start: ThreadStart): Worker {
  worker.postMessage(start, start.replies === undefined ? [] : [start.replies]);
  return worker;
}
