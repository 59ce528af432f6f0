/**
 * A synchronous handle to the child process that runs user code. A thread has at most one such process, which consecutive
 * tasks of a job reuse. The process itself belongs to `relay-thread.ts`.
 */

import { writeSync } from "node:fs";
import { MessageChannel, type MessagePort, receiveMessageOnPort, Worker } from "node:worker_threads";
import { assert } from "../../base/assert.js";
import { formatByteSize } from "../../base/byte-size.js";
import { succeeds } from "../../base/or-else.js";
import { builtFile } from "../../base/package-root.js";
import { safeLines } from "../../base/safe-text.js";
import type { UserCode } from "../plan.js";
import { CodeError } from "./code-error.js";
import { FRAME_HEADER_BYTES, frameHeader, MAX_TIMEOUT_MS, REPLY, REQUEST } from "./code-protocol.js";

export interface RelayStart {
  readonly port: MessagePort;
  /** Counts the events on `port`, so that a thread can block until the next one. */
  readonly posted: Int32Array;
  /** The path of the child's program. */
  readonly program: string;
  readonly heapBytes: number;
}

/** Bytes to write, the acknowledgment of one frame, or the order to kill the process. */
export type RelayCommand = readonly Uint8Array[] | "read" | "kill";

interface Exit {
  readonly kind: "exit";
  readonly code: number | null;
  readonly signal: string | null;
  readonly isOutOfMemory: boolean;
  readonly stderr: string;
}

export type RelayEvent = { readonly kind: "frame"; readonly frame: Uint8Array<ArrayBuffer> } | Exit;

/** Receives whole lines of output. */
export type OnOutput = (lines: Buffer) => void;

const MIN_HEAP_BYTES = 256 * 2 ** 20;
/** Shorter than the time after which a node replaces an idle thread. */
const IDLE_MS = 1_000;
/** The process enforces the job's timeout itself. This limit catches code that blocks where V8 cannot interrupt it. */
const MAX_SILENCE_MS = MAX_TIMEOUT_MS + 15_000;
const EXIT_TIMEOUT_MS = 5_000;

let running: CodeProcess | undefined;

/** Ends this thread's process, if it has one. A process that outlives its thread would remain a zombie. */
export const closeCodeProcess = (): void => running?.close();

export class CodeProcess {
  readonly #code: UserCode;
  readonly #heapBytes: number;
  readonly #port: MessagePort;
  readonly #posted = new Int32Array(new SharedArrayBuffer(4));
  /** The requests that have not been answered, oldest first. */
  readonly #pending: OnOutput[] = [];
  readonly #idleTimer = setTimeout(() => this.close(), IDLE_MS).unref();
  #isInUse = false;
  #hasExited = false;
  #rowsQuery = "";

  /**
   * Returns a process that has the code loaded. `memoryBytes` is its heap limit, if that is above the minimum. Use it without
   * returning to the event loop, and then release it. A process that was not released is never reused.
   */
  static acquire(code: UserCode, memoryBytes = 0): CodeProcess {
    const heapBytes = Math.max(MIN_HEAP_BYTES, memoryBytes);
    if (running !== undefined && !running.#canRun(code, heapBytes)) running.close();
    running ??= new CodeProcess(code, heapBytes);
    running.#isInUse = true;
    running.#idleTimer.refresh();
    return running;
  }

  private constructor(code: UserCode, heapBytes: number) {
    this.#code = code;
    this.#heapBytes = heapBytes;
    const { port1, port2: port } = new MessageChannel();
    this.#port = port1;
    const workerData: RelayStart = { port, posted: this.#posted, program: builtFile("bin/user-code.js"), heapBytes };
    // A relay that fails is noticed by its silence.
    new Worker(builtFile("bin/relay.js"), { workerData, transferList: [port] }).on("error", () => undefined).unref();
    this.#post(REQUEST.load, [new TextEncoder().encode(code.bundle)], (json) => {
      this.#rowsQuery = JSON.parse(json.toString());
    });
  }

  #canRun({ bundle }: UserCode, heapBytes: number): boolean {
    return !this.#isInUse && this.#heapBytes >= heapBytes && this.#code.bundle === bundle;
  }

  /** Returns the job's `rows` query. Throws a {@link CodeError} if the job does not load. */
  rowsQuery(): string {
    this.wait();
    return this.#rowsQuery;
  }

  /** Sends a request, and takes over the buffers of its `parts`. `onOutput` is called during a later {@link wait}. */
  send(kind: number, parts: readonly Uint8Array<ArrayBuffer>[], onOutput: OnOutput): void {
    assert(running === this && this.#isInUse, "the process for user code was acquired");
    this.#post(kind, parts, onOutput);
  }

  #post(kind: number, parts: readonly Uint8Array<ArrayBuffer>[], onOutput: OnOutput): void {
    const bytes = parts.reduce((sum, part) => sum + part.length, 0);
    this.#pending.push(onOutput);
    this.#port.postMessage(
      [frameHeader(kind, bytes), ...parts],
      parts.map(({ buffer }) => buffer),
    );
  }

  /** Delivers output until at most `maxPending` requests are unanswered. Throws a {@link CodeError}. */
  wait(maxPending = 0): void {
    while (this.#pending.length > maxPending) {
      const event = this.#receive(MAX_SILENCE_MS);
      if (event === undefined) this.#fail(new CodeError(`it did not respond for ${MAX_SILENCE_MS / 1000} s`));
      if (event.kind === "exit") this.#fail(this.#errorOf(event));
      this.#port.postMessage("read");
      const kind = event.frame[FRAME_HEADER_BYTES - 1];
      const payload = Buffer.from(event.frame.buffer, FRAME_HEADER_BYTES);
      if (kind === REPLY.failed) this.#fail(new CodeError(payload.toString()));
      if (kind === REPLY.done) this.#pending.shift();
      else if (kind === REPLY.log) this.#log(payload);
      else if (payload.length > 0) this.#pending[0]?.(payload);
    }
  }

  /** Waits for all answers, and makes the process available to the next task. Throws a {@link CodeError}. */
  release(): void {
    this.wait();
    this.#isInUse = false;
    this.#idleTimer.refresh();
  }

  /** Kills the process and waits for its exit. */
  close(): void {
    if (running === this) running = undefined;
    clearTimeout(this.#idleTimer);
    this.#port.postMessage("kill");
    while (!this.#hasExited && this.#receive(EXIT_TIMEOUT_MS) !== undefined) this.#port.postMessage("read");
    this.#port.close();
  }

  #fail(error: CodeError): never {
    this.close();
    throw error;
  }

  #receive(timeoutMs: number): RelayEvent | undefined {
    for (;;) {
      const posted = Atomics.load(this.#posted, 0);
      const event: RelayEvent | undefined = receiveMessageOnPort(this.#port)?.message;
      this.#hasExited ||= event?.kind === "exit";
      if (event !== undefined || Atomics.wait(this.#posted, 0, posted, timeoutMs) === "timed-out") return event;
    }
  }

  #log(text: Buffer): void {
    // A closed or full stderr must not fail the job.
    if (this.#code.showsLog === true) succeeds(() => writeSync(2, safeLines(text.toString())));
  }

  #errorOf({ code, signal, isOutOfMemory, stderr }: Exit): CodeError {
    if (isOutOfMemory) {
      const limit = formatByteSize(this.#heapBytes);
      return new CodeError(`it ran out of memory (the limit is ${limit}); keep less data in it, or raise --memory`);
    }
    const how = signal === null ? `exited with code ${code}` : `was killed by ${signal}`;
    const reason = stderr.trim().split("\n", 1)[0] || undefined;
    // A negative code means that the process did not start. That and signals may have causes outside the job.
    const isFinal = code !== null && code >= 0;
    return new CodeError(`the process for the job's code ${how}${reason === undefined ? "" : `: ${reason}`}`, isFinal);
  }
}
