/**
 * Each thread that reads objects starts one `fetch-thread.ts`, so that HTTP and TLS overlap with its own work. An idle
 * fetching thread is ended.
 */

import { MessageChannel, receiveMessageOnPort, Worker } from "node:worker_threads";
import { builtFile } from "../../base/package-root.js";
import { IdleTimeout } from "../../runtime/idle-timeout.js";
import type { RemoteObject } from "../model/object-url.js";
import { FetchError } from "./fetch-error.js";
import type { FetchOrder, FetchReply, FetchThreadStart } from "./fetch-thread.js";
import { MIN_WINDOW_BYTES, nextWindow } from "./read-ahead-window.js";

/** Longer than the retries of a request, and shorter than the stall timeout of a scan thread. */
const TIMEOUT_MS = 100_000;

/** Buffers of at least this size are reused, because new memory costs a page fault for every 4 KiB. */
const MIN_REUSED_BYTES = 1024 * 1024;
/** Enough for any request of a scan, so that every such buffer fits the next one. Untouched pages use no memory. */
const REUSED_BUFFER_BYTES = (8 * 1024 + 64) * 1024;
const MAX_SPARE_BUFFERS = 2;

let windowBytes = MIN_WINDOW_BYTES;
/** Returns how many bytes this thread may request before it needs them. */
export const readAheadBytes = (): number => windowBytes;

interface FetchChannel extends FetchThreadStart {
  readonly thread: Worker;
}

const spareBuffers: ArrayBuffer[] = [];
let channel: FetchChannel | undefined;
const idle = new IdleTimeout();
let idleTimer: NodeJS.Timeout | undefined;
let nextId = 0;
/** The orders that wait for the end of this turn of the event loop. */
const unsent: FetchOrder[] = [];
/** The downloads that are not canceled, by ID, with their replies once those arrive. */
const replies = new Map<number, FetchReply | undefined>();
/** The callers of {@link Download.arrival}, by ID. They keep the process alive. */
const waiters = new Map<number, () => void>();

function startThread(): FetchChannel {
  const { port1, port2 } = new MessageChannel();
  const progress = new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT));
  const workerData: FetchThreadStart = { port: port2, progress };
  const thread = new Worker(builtFile("bin/fetcher.js"), { workerData, transferList: [port2] });
  thread.unref();
  port1.on("message", receive).unref();
  // The next download starts another thread.
  thread.on("error", ({ message }) => {
    channel = undefined;
    unsent.length = 0;
    for (const [id, reply] of replies) if (reply === undefined) receive([{ id, fault: "refused", message }]);
  });
  return { port: port1, progress, thread };
}

/** Starts the fetching thread before its first download, which then need not wait for it. */
export function prepareDownloads(): void {
  channel ??= startThread();
  restartIdleTimer();
}

function restartIdleTimer(): void {
  clearTimeout(idleTimer);
  idleTimer = setTimeout(endIdleThread, idle.afterUse()).unref();
}

function sendOrders(): void {
  const orders = unsent.splice(0);
  const buffers = orders.flatMap(({ buffer }) => buffer ?? []);
  if (orders.length > 0) channel?.port.postMessage(orders, buffers);
}

function bufferFor(bytes: number): ArrayBuffer | undefined {
  if (bytes < MIN_REUSED_BYTES) return undefined;
  const spare = spareBuffers.pop();
  if (spare !== undefined && spare.byteLength >= bytes) return spare;
  return Buffer.allocUnsafeSlow(Math.max(bytes, REUSED_BUFFER_BYTES)).buffer;
}

function endIdleThread(): void {
  if (replies.size > 0) return;
  void channel?.thread.terminate();
  channel = undefined;
  spareBuffers.length = 0;
}

function receive(received: readonly FetchReply[]): void {
  for (const reply of received) {
    if (!replies.has(reply.id)) continue;
    replies.set(reply.id, reply);
    if ("bytes" in reply) windowBytes = nextWindow(windowBytes, reply.bytes.length, reply.elapsedMs);
    waiters.get(reply.id)?.();
  }
}

/** Blocks until the fetching thread replies. Throws a {@link FetchError} if `progress` stays at `seen` until the timeout. */
export function waitForProgress(progress: Int32Array, seen: number, timeoutMs = TIMEOUT_MS): void {
  // A wake-up can belong to a reply that was already received, so it may come without any progress.
  if (Atomics.wait(progress, 0, seen, timeoutMs) === "timed-out" && Atomics.load(progress, 0) === seen)
    throw new FetchError("transient", `no data arrived for ${timeoutMs / 1000} s`);
}

/** A range of an object, which is requested at once. Its bytes are valid until it is released. */
export class Download {
  readonly object: RemoteObject;
  readonly start: number;
  readonly end: number;
  readonly #id = nextId++;
  readonly #channel: FetchThreadStart;

  /** With `isDeferred`, the order waits until the event loop turns, and shares a message with others. */
  constructor(object: RemoteObject, start: number, end: number, isDeferred = false) {
    this.object = object;
    this.start = start;
    this.end = end;
    channel ??= startThread();
    this.#channel = channel;
    replies.set(this.#id, undefined);
    unsent.push({ id: this.#id, range: { object, start, end }, buffer: bufferFor(end - start) });
    if (!isDeferred) sendOrders();
    else if (unsent.length === 1) setImmediate(sendOrders);
  }

  /** Blocks until the range has arrived. Throws a {@link FetchError}. */
  get bytes(): Uint8Array {
    const { port, progress } = this.#channel;
    sendOrders();
    for (let reply = replies.get(this.#id); ; reply = replies.get(this.#id)) {
      if (reply !== undefined && "bytes" in reply) return reply.bytes;
      if (reply !== undefined) throw new FetchError(reply.fault, reply.message);
      const seen = Atomics.load(progress, 0);
      const received: readonly FetchReply[] | undefined = receiveMessageOnPort(port)?.message;
      if (received === undefined) waitForProgress(progress, seen);
      else receive(received);
    }
  }

  /** Like {@link bytes}, but the result stays valid. Only a buffer that will be reused is copied. */
  copy(): Buffer {
    const { bytes } = this;
    const isReused = bytes.length >= MIN_REUSED_BYTES;
    return isReused ? Buffer.from(bytes) : Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
  }

  /** Resolves when {@link bytes} no longer blocks. */
  async arrival(): Promise<void> {
    if (replies.get(this.#id) !== undefined) return;
    const { port } = this.#channel;
    port.ref();
    await new Promise<void>((resolve) => waiters.set(this.#id, resolve));
    waiters.delete(this.#id);
    if (waiters.size === 0) port.unref();
  }

  release(): void {
    const reply = replies.get(this.#id);
    if (reply === undefined) {
      unsent.push({ id: this.#id });
      sendOrders();
    } else if ("bytes" in reply && reply.bytes.length >= MIN_REUSED_BYTES && spareBuffers.length < MAX_SPARE_BUFFERS) {
      spareBuffers.push(reply.bytes.buffer as ArrayBuffer);
    }
    replies.delete(this.#id);
    restartIdleTimer();
  }
}
