/** Supervises a thread that serves a node: starts it on demand, logs why it has crashed, and fails its pending calls. */

import { parentPort, type TransferListItem, Worker, type WorkerOptions } from "node:worker_threads";
import { assert } from "../base/assert.js";
import { type DerivedState, type ResetScope, registerDerived, resetDerivedState } from "../base/derived-state.js";
import { messageOf } from "../base/message-of.js";
import { builtFile } from "../base/package-root.js";
import type { Log } from "../ports/log.js";
import { inheritThreadSettings } from "./thread-settings.js";

/** The functions that a thread passes to {@link serveCalls}. Their arguments and results must be cloneable. */
export type Operations<Served> = { readonly [Name in keyof Served]: (request: never) => Promise<unknown> };

/** The operation that {@link serveCalls} adds to those of every thread. */
const RESET_DERIVED = "resetDerived";

interface Call {
  readonly callNumber: number;
  readonly operation: string;
  readonly request: unknown;
}

export interface ServiceOptions<Message> {
  /** The name of its program in `dist/bin`, such as `keeper`. */
  readonly name: string;
  readonly log: Pick<Log, "error"> | undefined;
  /** Called for each start. */
  workerOptions(): WorkerOptions;
  /** If set, a thread that has crashed starts again after this time. Otherwise, its next use starts it. */
  readonly restartMs?: number;
  /** Set if the thread does not run {@link serveCalls}, and ends after one task. */
  readonly isOneShot?: boolean;
  onStart?(): void;
  onExit?(): void;
  /** Receives the messages that are not replies. */
  onMessage?(message: Message): void;
  /** Answers {@link callParent}. An Error as the result is thrown there. */
  onCall?(operation: string, request: unknown): Promise<unknown>;
}

export class ServiceThread<Served extends Operations<Served> = Record<never, never>, Message = never>
  implements DerivedState
{
  readonly #options: ServiceOptions<Message>;
  #running: { readonly worker: Worker; readonly calls: Map<number, (result: never) => void> } | undefined;
  #restart: NodeJS.Timeout | undefined;
  #callNumber = 0;

  constructor(options: ServiceOptions<Message>) {
    this.#options = options;
    registerDerived(this);
  }

  get isRunning(): boolean {
    return this.#running !== undefined;
  }

  /** Does nothing if the thread is running. */
  start(): void {
    if (this.#running !== undefined) return;
    const { name, log, workerOptions, restartMs, onStart, onExit, onMessage, onCall } = this.#options;
    const worker = new Worker(builtFile(`bin/${name}.js`), workerOptions());
    const calls = new Map<number, (result: unknown) => void>();
    clearTimeout(this.#restart);
    this.#running = { worker, calls };
    worker.on("message", (message) => {
      if (message.parentCall !== undefined) {
        const { parentCall, operation, request } = message;
        void onCall?.(operation, request).then((result) => worker.postMessage({ parentCall, result }));
        return;
      }
      if (message.callNumber === undefined) onMessage?.(message);
      calls.get(message.callNumber)?.(message.result);
      if (calls.delete(message.callNumber) && calls.size === 0) worker.unref();
    });
    let unloggedCause = "";
    worker.on("error", (error) => {
      if (log === undefined) unloggedCause = `: ${error.message}`;
      else log.error({ thread: name, reason: error.stack }, "A thread has crashed; restarting it");
    });
    worker.on("exit", () => {
      if (this.#running?.worker === worker) {
        this.#running = undefined;
        if (restartMs !== undefined) this.#restart = setTimeout(() => this.start(), restartMs).unref();
      }
      for (const resolve of calls.values()) resolve(new Error(`the ${name} has stopped${unloggedCause}`));
      onExit?.();
    });
    worker.unref();
    onStart?.();
  }

  post(message: unknown, transferred: readonly TransferListItem[] = []): void {
    this.start();
    this.#running?.worker.postMessage(message, transferred);
  }

  /** Resolves with an Error if the operation throws or the thread exits. */
  call<Name extends keyof Served & string>(
    operation: Name,
    request: Parameters<Served[Name]>[0],
    transferred: readonly TransferListItem[] = [],
  ): Promise<Awaited<ReturnType<Served[Name]>> | Error> {
    this.#callNumber += 1;
    const callNumber = this.#callNumber;
    this.post({ callNumber, operation, request } satisfies Call, transferred);
    this.#running?.worker.ref();
    return new Promise((resolve) => this.#running?.calls.set(callNumber, resolve));
  }

  /** A thread that exits meanwhile has lost its state too. */
  async resetDerived(scope: ResetScope): Promise<void> {
    if (this.isRunning && !this.#options.isOneShot) await this.call(RESET_DERIVED as never, scope as never);
  }

  async stop(): Promise<void> {
    const running = this.#running;
    this.#running = undefined;
    clearTimeout(this.#restart);
    await running?.worker.terminate();
  }
}

const parentCalls = new Map<number, (result: unknown) => void>();
let parentCallCount = 0;

/** Calls `ServiceOptions.onCall` from a thread that runs {@link serveCalls}. */
export async function callParent<Served extends Operations<Served>, Name extends keyof Served & string>(
  operation: Name,
  request: Parameters<Served[Name]>[0],
): Promise<Awaited<ReturnType<Served[Name]>>> {
  parentCallCount += 1;
  const parentCall = parentCallCount;
  parentPort?.postMessage({ parentCall, operation, request });
  const result = await new Promise((resolve) => parentCalls.set(parentCall, resolve));
  if (result instanceof Error) throw result;
  return result as never;
}

/** Answers the calls of this thread's {@link ServiceThread}. */
export function serveCalls<Served extends Operations<Served>>(served: Served | Promise<Served>): void {
  assert(parentPort !== null, "this module runs in a worker thread");
  inheritThreadSettings();
  const port = parentPort;
  port.on("message", async (message: Call | { readonly parentCall: number; readonly result: unknown }) => {
    if ("parentCall" in message) {
      parentCalls.get(message.parentCall)?.(message.result);
      parentCalls.delete(message.parentCall);
      return;
    }
    const { callNumber, operation, request } = message;
    try {
      const result =
        operation === RESET_DERIVED
          ? resetDerivedState(request as ResetScope)
          : (await served)[operation as keyof Served](request as never);
      port.postMessage({ callNumber, result: await result });
    } catch (error) {
      port.postMessage({ callNumber, result: new Error(messageOf(error)) });
    }
  });
}
