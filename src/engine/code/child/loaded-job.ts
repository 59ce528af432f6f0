/** Loads a job, calls its functions within the time limit, and describes their failures. */

import { createHook } from "node:async_hooks";
import { inspect } from "node:util";
import { isAsyncFunction, isGeneratorFunction, isNativeError, isPromise } from "node:util/types";
import { Script } from "node:vm";
import { type CodeBundle, MAX_TIMEOUT_MS } from "../code-protocol.js";
import { UnsupportedValue } from "../value-codec.js";
import { evaluateBundle } from "./evaluate-bundle.js";

/** A mistake in a job, with a message that needs no stack trace. */
export class InvalidJob extends Error {}

/** The checked form of `Job` in client/library/define-job.ts. */
interface Job {
  readonly rows?: string;
  map(row: unknown, emit: (key: unknown, value: unknown) => void): unknown;
  reduce(left: unknown, right: unknown): unknown;
  finalize?(value: unknown, key: unknown): unknown;
  readonly checkReduce?: boolean;
  readonly timeoutMs?: number;
}

const PROPERTY_TYPES: ReadonlyMap<string, string> = new Map([
  ["rows", "string"],
  ["map", "function"],
  ["reduce", "function"],
  ["finalize", "function"],
  ["checkReduce", "boolean"],
  ["timeoutMs", "number"],
]);

const DEFAULT_ROWS = "SELECT *, _raw";
const DEFAULT_TIMEOUT_MS = 10_000;
/** Calls share one timeout for this long, because setting one costs 0.1 ms. */
const SLICE_MS = 250;
/** The global through which a script with a timeout calls back. */
const WORK = "logmr work under a timeout";
const MAX_MESSAGE_CHARACTERS = 1_000;
const SYNCHRONOUS = "must be a synchronous function, not async or a generator";

/** The kinds of deferred work, by their type in `async_hooks`. Their callbacks never run in this process. */
const DEFERRED_WORK: ReadonlyMap<string, string> = new Map([
  ["Timeout", "a timer"],
  ["Immediate", "a timer"],
  ["PROMISE", "a promise"],
  ["Microtask", "a callback"],
  ["TickObject", "a callback"],
]);

// Errors in emit are several frames away from the user's code.
Error.stackTraceLimit = 500;

export class LoadedJob {
  readonly #script = new Script(`globalThis[${JSON.stringify(WORK)}]()`);
  readonly #onAlive: () => void;
  #job: Job = { map: () => undefined, reduce: () => undefined };
  #files: readonly string[] = [];
  /** What is running, for error messages. */
  #activity = "loading it";
  #place: (() => string) | undefined;
  /** The first work that `map` deferred. */
  #deferred: string | undefined;

  /** `onAlive` is called regularly during long work, while no timeout is running. */
  constructor(onAlive: () => void) {
    this.#onAlive = onAlive;
    const init = (_id: number, type: string): void => {
      if (this.#activity === "map") this.#deferred ??= DEFERRED_WORK.get(type);
    };
    createHook({ init }).enable();
  }

  get checksReduce(): boolean {
    return this.#job.checkReduce !== false;
  }

  get #timeoutMs(): number {
    return this.#job.timeoutMs ?? DEFAULT_TIMEOUT_MS;
  }

  /** Returns the job's `rows` query. */
  load(bundle: CodeBundle): string {
    this.#files = bundle.map(({ name }) => name);
    this.repeat(() => {
      const exported = Object(evaluateBundle(bundle));
      this.#job = checkedJob(exported.default ?? exported, this.#files[0] ?? "");
      return false;
    });
    return this.#job.rows ?? DEFAULT_ROWS;
  }

  /** Calls `step` until it returns false. Each call has the job's time limit. `place` describes the input of the current call. */
  repeat(step: () => boolean, place?: () => string): void {
    this.#place = place;
    let isMore = true;
    const slice = (): void => {
      const endMs = Date.now() + SLICE_MS;
      do isMore = step();
      while (isMore && Date.now() < endMs);
    };
    Reflect.set(globalThis, WORK, slice);
    while (isMore) {
      this.#script.runInThisContext({ timeout: Math.ceil(SLICE_MS + this.#timeoutMs), displayErrors: false });
      if (isMore) this.#onAlive();
    }
    this.#place = undefined;
  }

  map(row: unknown, emit: (key: unknown, value: unknown) => void): void {
    this.#activity = "map";
    const result = this.#job.map(row, emit);
    if (result !== undefined && isPromise(result)) throw new InvalidJob(`map ${SYNCHRONOUS}`);
    if (this.#deferred === undefined) return;
    throw new InvalidJob(`map must be synchronous, but it created ${this.#deferred}; call emit before map returns`);
  }

  reduce(left: unknown, right: unknown): unknown {
    const caller = this.#activity;
    this.#activity = "reduce";
    const result = this.#job.reduce(left, right);
    if (result === undefined) throw new InvalidJob("reduce returned undefined; it must return the merged value");
    this.#activity = caller;
    return result;
  }

  finalize(value: unknown, key: unknown): unknown {
    this.#activity = "finalize";
    return this.#job.finalize === undefined ? value : this.#job.finalize(value, key);
  }

  /** Returns the message for something that was thrown. */
  describe(error: unknown): string {
    const place = this.#place === undefined ? "" : ` (${this.#place().slice(0, MAX_MESSAGE_CHARACTERS)})`;
    if (error instanceof InvalidJob) return this.#lineOf(error) + error.message;
    if (!isNativeError(error))
      return `${this.#activity} threw ${inspect(error).slice(0, MAX_MESSAGE_CHARACTERS)}${place}`;
    const code = "code" in error ? error.code : undefined;
    if (code === "ERR_SCRIPT_EXECUTION_TIMEOUT") {
      const problem = `${this.#activity} timed out after ${this.#timeoutMs / 1000} s${place}`;
      return `${this.#files[0]}: ${problem}; look for an endless loop, or raise the job's timeoutMs`;
    }
    let problem = `${this.#activity} threw ${String(error).slice(0, MAX_MESSAGE_CHARACTERS)}`;
    if (error instanceof UnsupportedValue) problem = error.message;
    if (code === "ERR_ACCESS_DENIED") {
      const resource =
        ("resource" in error && error.resource) || ("permission" in error && error.permission) || "an API";
      problem = `access to ${resource} was denied: a job has no permission to use files, processes or threads`;
    }
    return this.#lineOf(error) + problem + place;
  }

  /** Returns `FILE:LINE: ` for the innermost frame in the user's own files, or else in a package. */
  #lineOf({ stack = "" }: Error): string {
    // A syntax error has its place in the first line.
    const frames = [...String(stack).matchAll(/^(?: +at (?:.*? \()?)?(.+?):(\d+)(?::\d+\)?)?$/gm)];
    const bundled = frames.filter(([, file = ""]) => this.#files.includes(file));
    const [, file, line] = bundled.find(([, name]) => !name?.includes("node_modules/")) ?? bundled[0] ?? [];
    return file === undefined ? "" : `${file}:${line}: `;
  }
}

function checkedJob(job: Job, file: string): Job {
  if (job.map === undefined || job.reduce === undefined) {
    throw new InvalidJob(`${file} must export a job: export default defineJob({ map(row, emit) {}, reduce(a, b) {} })`);
  }
  for (const [name, value] of Object.entries(job)) {
    const type = PROPERTY_TYPES.get(name);
    if (type === undefined) {
      throw new InvalidJob(
        `a job has no property "${name}"; the properties are ${[...PROPERTY_TYPES.keys()].join(", ")}`,
      );
    }
    if (value !== undefined && typeof value !== type) throw new InvalidJob(`${name} must be a ${type}`);
    if (isAsyncFunction(value) || isGeneratorFunction(value)) throw new InvalidJob(`${name} ${SYNCHRONOUS}`);
  }
  const { timeoutMs = DEFAULT_TIMEOUT_MS } = job;
  if (timeoutMs >= 1 && timeoutMs <= MAX_TIMEOUT_MS) return job;
  throw new InvalidJob(`timeoutMs must be from 1 to ${MAX_TIMEOUT_MS}, not ${timeoutMs}`);
}
