/**
 * The child process that `solo-runs.ts` starts to scan one suspect chunk. The scan runs in a worker thread, which
 * leaves the event loop free to detect the parent's exit, so that no orphan keeps running.
 */

import { assert } from "../../base/assert.js";
import { compileKernels } from "../../engine/front/bytes.js";
import type { MapPlan } from "../../engine/plan.js";
import type { ScanRange } from "../../ports/executor.js";
import { type Key, useDataKey } from "../../runtime/encryption.js";
import { newLedger } from "../chunk-ledger.js";
import type { ThreadMemory, ThreadReply, ThreadRequest } from "../protocol.js";
import { startThread, THREAD_PROGRAM } from "../thread-program.js";

export interface SoloRequest {
  readonly map: MapPlan;
  readonly chunk: ScanRange;
  readonly memory: ThreadMemory;
  /** For spill files. It is sent over the IPC channel, because arguments and the environment are visible in /proc. */
  readonly dataKey: Key | undefined;
}

/** Exit code used when the worker thread exits. The parent treats every other exit the same way. */
const THREAD_ENDED = 1;

assert(process.send !== undefined, "this module runs in a child process with a channel");
const send = process.send.bind(process);

process.on("disconnect", () => process.exit());
process.once("message", ({ map, chunk, memory, dataKey }: SoloRequest) => {
  useDataKey(dataKey);
  const worker = startThread(THREAD_PROGRAM, { kernels: compileKernels(), memory });
  worker.on("message", (reply: ThreadReply) => send(reply));
  worker.on("error", (error) => {
    process.stderr.write(`${error.message}\n`);
  });
  worker.on("exit", () => process.exit(THREAD_ENDED));
  const { shared } = newLedger(1, 1);
  const request: ThreadRequest = { kind: "scan", work: "", map, chunks: [chunk], ledger: shared };
  worker.postMessage(request);
});
