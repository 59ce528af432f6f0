/**
 * The thread that downloads ranges for one reading thread (`download.ts`), many at a time.
 *
 * One such thread for the whole process would limit TLS to one CPU.
 */

import { type MessagePort, workerData } from "node:worker_threads";
import type { RemoteObject } from "../model/object-url.js";
import { FetchError, type FetchFault } from "./fetch-error.js";
import { fetchRange } from "./fetch-object.js";

export interface FetchThreadStart {
  readonly port: MessagePort;
  /** Incremented whenever bytes arrive, and after each reply. Only a reply wakes the reading thread. */
  readonly progress: Int32Array;
}

/** An order without a range cancels the earlier one with its ID. */
export interface FetchOrder {
  readonly id: number;
  readonly range?: { readonly object: RemoteObject; readonly start: number; readonly end: number };
  /** Memory for the range, which the reply returns. */
  readonly buffer?: ArrayBuffer | undefined;
}

export type FetchReply = { readonly id: number } & (
  | { readonly bytes: Uint8Array; readonly elapsedMs: number }
  | { readonly fault: FetchFault; readonly message: string }
);

/** A shorter download finishes even if it is canceled, which is cheaper than a new connection. */
const MIN_CANCELABLE_BYTES = 64 * 1024;

const { port, progress }: FetchThreadStart = workerData;
const running = new Map<number, AbortController>();
const onProgress = (): void => void Atomics.add(progress, 0, 1);

port.on("message", async ({ id, range, buffer }: FetchOrder) => {
  if (range === undefined) return running.get(id)?.abort();
  const controller = range.end - range.start < MIN_CANCELABLE_BYTES ? undefined : new AbortController();
  if (controller !== undefined) running.set(id, controller);
  try {
    const startedMs = performance.now();
    const options = { signal: controller?.signal, buffer, onProgress };
    const bytes = await fetchRange(range.object, range.start, range.end, options);
    const elapsedMs = performance.now() - startedMs;
    port.postMessage({ id, bytes, elapsedMs } satisfies FetchReply, [bytes.buffer as ArrayBuffer]);
  } catch (error) {
    const { fault, message } = error instanceof FetchError ? error : new FetchError("refused", String(error));
    port.postMessage({ id, fault, message } satisfies FetchReply);
  }
  running.delete(id);
  onProgress();
  Atomics.notify(progress, 0);
});
