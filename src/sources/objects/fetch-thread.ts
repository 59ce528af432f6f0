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
  /** Each message is an array of orders or of replies. A message costs about as much as a small response. */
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

/** The replies of this turn of the event loop. */
const unsent: FetchReply[] = [];

function sendReplies(): void {
  const replies = unsent.splice(0);
  const buffers = replies.flatMap((reply) => ("bytes" in reply ? (reply.bytes.buffer as ArrayBuffer) : []));
  port.postMessage(replies, buffers);
  onProgress();
  Atomics.notify(progress, 0);
}

async function execute({ id, range, buffer }: FetchOrder): Promise<void> {
  if (range === undefined) return running.get(id)?.abort();
  const controller = range.end - range.start < MIN_CANCELABLE_BYTES ? undefined : new AbortController();
  if (controller !== undefined) running.set(id, controller);
  try {
    const startedMs = performance.now();
    const options = { signal: controller?.signal, buffer, onProgress };
    const bytes = await fetchRange(range.object, range.start, range.end, options);
    unsent.push({ id, bytes, elapsedMs: performance.now() - startedMs });
  } catch (error) {
    const { fault, message } = error instanceof FetchError ? error : new FetchError("refused", String(error));
    unsent.push({ id, fault, message });
  }
  running.delete(id);
  if (unsent.length === 1) setImmediate(sendReplies);
}

port.on("message", (orders: readonly FetchOrder[]) => {
  for (const order of orders) void execute(order);
});
