/** Serves `Exchange.Pull`. */

import { type ServerDuplexStream, status } from "@grpc/grpc-js";
import { take } from "../../../../base/take.js";
import type { PullRequest, PullResponse, PullTask } from "../../../../generated/logmr/v1/exchange.js";
import type { Cancel } from "../../../../ports/clock.js";
import type { ExchangeHandlers, PullProgress } from "../../../../ports/exchange.js";
import { guarded } from "../../../../transport/grpc/guarded-server.js";
import { FRAME_BYTES } from "../../../../wire/frames.js";
import { taskFromWire } from "../../../../wire/wire-wants.js";
import { type Answer, StreamResponder } from "./pull-responder.js";

const INVALID_TASK = { code: status.INVALID_ARGUMENT, details: "the task of a pull is malformed" };
const EMPTY: PullResponse = { number: 0, end: undefined, places: undefined, failure: undefined, progress: [] };

/** Small, so that one pull's data does not delay the progress reports of the others. Slices report no progress. */
const SHARED_CHUNK_BYTES = 64 * 1024;
/** A larger chunk takes so long to arrive that its buffers survive until a full garbage collection. */
const SLICE_CHUNK_BYTES = 256 * 1024;

function chunkBytesOf({ want }: PullTask): number {
  if (want?.kind === "slice" || want?.kind === "slices") return SLICE_CHUNK_BYTES;
  return want?.inlineBytes === undefined ? FRAME_BYTES : SHARED_CHUNK_BYTES;
}

export function servePulls(handlers: ExchangeHandlers, call: ServerDuplexStream<PullRequest, PullResponse>): void {
  // Each pull that is blocked by backpressure adds a `drain` listener.
  call.setMaxListeners(0);
  const pulls = new MultiplexedPulls(handlers, call);
  call.on("data", (request: PullRequest) => pulls.handle(request));
  call.on("end", () => pulls.endWhenServed());
  call.on("cancelled", () => pulls.withdrawAll());
  call.on("error", () => pulls.withdrawAll());
}

/**
 * The pulls of one call. Each starts in its own event loop turn, and none starts under backpressure. Slicing
 * is synchronous, so hundreds of requests would otherwise block the node.
 */
class MultiplexedPulls {
  readonly #handlers: ExchangeHandlers;
  readonly #call: ServerDuplexStream<PullRequest, PullResponse>;
  readonly #waiting = new Map<number, PullTask>();
  readonly #open = new Map<number, Cancel>();
  #isStarting = false;
  #isClientDone = false;
  /** The progress events of the current turn of the event loop. */
  readonly #unsent: PullResponse["progress"] = [];

  constructor(handlers: ExchangeHandlers, call: ServerDuplexStream<PullRequest, PullResponse>) {
    this.#handlers = handlers;
    this.#call = call;
  }

  handle({ number, task }: PullRequest): void {
    if (task === undefined) {
      this.#withdraw(number);
      return;
    }
    this.#waiting.set(number, task);
    if (this.#isStarting) return;
    this.#isStarting = true;
    this.#startSoon();
  }

  /** Called when the client has closed its side of the stream. */
  endWhenServed(): void {
    this.#isClientDone = true;
    this.#endIfServed();
  }

  withdrawAll(): void {
    for (const number of [...this.#waiting.keys(), ...this.#open.keys()]) this.#withdraw(number);
  }

  #withdraw(number: number): void {
    this.#waiting.delete(number);
    take(this.#open, number)?.();
    this.#endIfServed();
  }

  #startSoon(): void {
    setImmediate(guarded(this.#call, () => this.#startNext()));
  }

  #startNext(): void {
    const [next] = this.#waiting;
    this.#isStarting = next !== undefined;
    if (next === undefined) return;
    const [number, task] = next;
    this.#waiting.delete(number);
    this.#start(number, task);
    if (this.#call.writableNeedDrain) this.#call.once("drain", () => this.#startNext());
    else this.#startSoon();
  }

  #start(number: number, task: PullTask): void {
    const request = taskFromWire(task);
    if (request === undefined) {
      this.#call.emit("error", INVALID_TASK);
      return;
    }
    // The pull may complete synchronously, before `onPull` returns its cancel function.
    this.#open.set(number, () => undefined);
    const responder = new StreamResponder({
      peer: this.#call.getPeer(),
      chunkBytes: chunkBytesOf(task),
      progress: (progress) => this.#report(number, progress),
      write: (answer, onWritten) => this.#write(number, answer, onWritten),
      once: (event, listener) => this.#call.once(event, listener),
      isOpen: () => this.#open.has(number),
      end: () => {
        this.#open.delete(number);
        this.#endIfServed();
      },
    });
    const withdraw = this.#handlers.onPull(request, responder);
    if (!this.#open.has(number)) return;
    this.#open.set(number, () => {
      responder.close();
      withdraw();
    });
  }

  #report(number: number, { stalled = [], ...progress }: PullProgress): void {
    if (this.#unsent.length === 0) queueMicrotask(guarded(this.#call, () => this.#sendHeartbeat()));
    this.#unsent.push({ ...progress, number, stalled: [...stalled] });
  }

  #write(number: number, answer: Answer, onWritten?: () => void): boolean {
    this.#sendHeartbeat();
    return this.#call.write({ ...EMPTY, ...answer, number }, onWritten);
  }

  #sendHeartbeat(): void {
    const progress = this.#unsent.splice(0).filter(({ number }) => this.#open.has(number));
    if (progress.length > 0) this.#call.write({ ...EMPTY, progress });
  }

  #endIfServed(): void {
    if (this.#isClientDone && this.#waiting.size === 0 && this.#open.size === 0) this.#call.end();
  }
}
