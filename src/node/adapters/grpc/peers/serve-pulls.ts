/** Serves the Pull and PullMany calls. */

import { type ServerDuplexStream, type ServerWritableStream, status } from "@grpc/grpc-js";
import type { JobId } from "../../../../base/ids.js";
import type {
  PullManyRequest,
  PullManyResponse,
  PullRequest,
  PullResponse,
} from "../../../../generated/logmr/v1/exchange.js";
import type { Cancel } from "../../../../ports/clock.js";
import type { ExchangeHandlers } from "../../../../ports/exchange.js";
import { guarded } from "../../../../transport/grpc/guarded-server.js";
import { FRAME_BYTES } from "../../../../wire/frames.js";
import { taskFromWire } from "../../../../wire/wire-wants.js";
import { type Answer, type ResponseSink, StreamResponder } from "./pull-responder.js";

const NO_TASK = { code: status.INVALID_ARGUMENT, details: "a pull requires a map, reduce, slice, slices or part task" };

/** Small, so that one pull's data does not delay the progress reports of the others. Slices report no progress. */
const SHARED_CHUNK_BYTES = 64 * 1024;
/** A larger chunk takes so long to arrive that its buffers survive until a full garbage collection. */
const SLICE_CHUNK_BYTES = 256 * 1024;

/** Returns undefined for an invalid request. */
function serve(handlers: ExchangeHandlers, wire: PullRequest, sink: ResponseSink): Cancel | undefined {
  const { jobId, manifestDigest, previewMs, excerpt, vertexKey } = wire;
  const task = taskFromWire(wire);
  if (task === undefined) return undefined;
  const preview = previewMs > 0 ? { previewMs } : {};
  const carried = { ...(excerpt.length > 0 && { excerpt }), ...(vertexKey !== "" && { vertexKey }) };
  const responder = new StreamResponder(sink);
  const withdraw = handlers.onPull(
    { jobId: jobId as JobId, manifestDigest, ...task, ...preview, ...carried },
    responder,
  );
  return () => {
    responder.close();
    withdraw();
  };
}

/** Writes `end` as a separate message. */
function writeSeparately(
  { response, end }: Answer,
  onWritten: (() => void) | undefined,
  write: (response: PullResponse, onWritten?: () => void) => boolean,
): boolean {
  const isReady = write(response, onWritten);
  return end === undefined ? isReady : write({ event: { $case: "end", value: end } });
}

export function servePull(handlers: ExchangeHandlers, call: ServerWritableStream<PullRequest, PullResponse>): void {
  const withdraw = serve(handlers, call.request, {
    peer: call.getPeer(),
    chunkBytes: FRAME_BYTES,
    write: (answer, onWritten) => writeSeparately(answer, onWritten, (response, done) => call.write(response, done)),
    once: (event, listener) => call.once(event, listener),
    isOpen: () => !call.cancelled,
    end: () => call.end(),
  });
  if (withdraw === undefined) call.emit("error", NO_TASK);
  else call.on("cancelled", withdraw);
}

export function servePulls(
  handlers: ExchangeHandlers,
  call: ServerDuplexStream<PullManyRequest, PullManyResponse>,
): void {
  // Each pull that is blocked by backpressure adds a `drain` listener.
  call.setMaxListeners(0);
  const pulls = new MultiplexedPulls(handlers, call);
  call.on("data", (request: PullManyRequest) => pulls.handle(request));
  call.on("end", () => pulls.endWhenServed());
  call.on("cancelled", () => pulls.withdrawAll());
  call.on("error", () => pulls.withdrawAll());
}

/**
 * The pulls of one PullMany call. Each starts in its own event loop turn, and none starts under backpressure. Slicing
 * is synchronous, so hundreds of requests would otherwise block the node.
 */
class MultiplexedPulls {
  readonly #handlers: ExchangeHandlers;
  readonly #call: ServerDuplexStream<PullManyRequest, PullManyResponse>;
  readonly #waiting = new Map<number, PullRequest>();
  readonly #open = new Map<number, Cancel>();
  #isStarting = false;
  #isClientDone = false;
  /** The progress events of the current turn of the event loop. */
  readonly #unsent: PullManyResponse["heartbeat"] = [];

  constructor(handlers: ExchangeHandlers, call: ServerDuplexStream<PullManyRequest, PullManyResponse>) {
    this.#handlers = handlers;
    this.#call = call;
  }

  handle({ number, pull }: PullManyRequest): void {
    if (pull === undefined) {
      this.#withdraw(number);
      return;
    }
    this.#waiting.set(number, pull);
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
    const withdraw = this.#open.get(number);
    this.#open.delete(number);
    withdraw?.();
    this.#endIfServed();
  }

  #startSoon(): void {
    setImmediate(guarded(this.#call, () => this.#startNext()));
  }

  #startNext(): void {
    const [next] = this.#waiting;
    this.#isStarting = next !== undefined;
    if (next === undefined) return;
    const [number, pull] = next;
    this.#waiting.delete(number);
    this.#start(number, pull);
    if (this.#call.writableNeedDrain) this.#call.once("drain", () => this.#startNext());
    else this.#startSoon();
  }

  #start(number: number, pull: PullRequest): void {
    // The pull may complete synchronously, before `serve` returns its cancel function.
    this.#open.set(number, () => undefined);
    const withdraw = serve(this.#handlers, pull, {
      peer: this.#call.getPeer(),
      chunkBytes:
        pull.task?.$case === "slice" || pull.task?.$case === "slices" ? SLICE_CHUNK_BYTES : SHARED_CHUNK_BYTES,
      write: (answer, onWritten) => this.#write(number, answer, onWritten),
      once: (event, listener) => this.#call.once(event, listener),
      isOpen: () => this.#open.has(number),
      end: () => {
        this.#open.delete(number);
        this.#endIfServed();
      },
    });
    if (withdraw === undefined) this.#call.emit("error", NO_TASK);
    else if (this.#open.has(number)) this.#open.set(number, withdraw);
  }

  #write(number: number, answer: Answer, onWritten?: () => void): boolean {
    const { event } = answer.response;
    if (event?.$case === "progress") {
      if (this.#unsent.length === 0) queueMicrotask(guarded(this.#call, () => this.#sendHeartbeat()));
      this.#unsent.push({ number, progress: event.value });
      return true;
    }
    this.#sendHeartbeat();
    return this.#call.write({ number, response: answer.response, end: answer.end, heartbeat: [] }, onWritten);
  }

  #sendHeartbeat(): void {
    const heartbeat = this.#unsent.splice(0).filter(({ number }) => this.#open.has(number));
    if (heartbeat.length > 0) this.#call.write({ number: 0, response: undefined, end: undefined, heartbeat });
  }

  #endIfServed(): void {
    if (this.#isClientDone && this.#waiting.size === 0 && this.#open.size === 0) this.#call.end();
  }
}
