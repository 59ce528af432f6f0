/** The thread that downloads ranges for one reading thread (`download.ts`), many at a time. */

import { type MessagePort, workerData } from "node:worker_threads";
import { FetchError, type FetchFault } from "./fetch-error.js";
import { fetchRange } from "./fetch-object.js";
import type { RemoteObject } from "./object-url.js";

export interface FetchThreadStart {
  readonly port: MessagePort;
  /** Incremented after each reply, to wake the reading thread. */
  readonly replies: Int32Array;
}

/** An order without a range cancels the earlier one with its ID. */
export interface FetchOrder {
  readonly id: number;
  readonly range?: { readonly object: RemoteObject; readonly start: number; readonly end: number };
  /** Memory for the range, which the reply returns. */
  readonly buffer?: ArrayBuffer | undefined;
}

export type FetchReply = { readonly id: number } & (
  | { readonly bytes: Uint8Array }
  | { readonly fault: FetchFault; readonly message: string }
);

const { port, replies }: FetchThreadStart = workerData;
const running = new Map<number, AbortController>();

port.on("message", async ({ id, range, buffer }: FetchOrder) => {
  if (range === undefined) return running.get(id)?.abort();
  const controller = new AbortController();
  running.set(id, controller);
  try {
    const bytes = await fetchRange(range.object, range.start, range.end, { signal: controller.signal, buffer });
    port.postMessage({ id, bytes } satisfies FetchReply, [bytes.buffer as ArrayBuffer]);
  } catch (error) {
    const { fault, message } = error instanceof FetchError ? error : new FetchError("refused", String(error));
    port.postMessage({ id, fault, message } satisfies FetchReply);
  }
  running.delete(id);
  Atomics.add(replies, 0, 1);
  Atomics.notify(replies, 0);
});
