/**
 * A node's worker threads. Each runs one task at a time. Threads start on demand and end when they are idle, because each
 * holds about 20 MB. If a thread dies, or is terminated after stalling, the task's submitter decides whether to retry.
 */

import type { Worker } from "node:worker_threads";
import { compileKernels } from "../engine/front/bytes.js";
import { SMALL_JOB_BYTES, type Urgency } from "../job/urgency.js";
import type { Cancel } from "../ports/clock.js";
import { IdleTimeout } from "../runtime/idle-timeout.js";
import { removeFile } from "../runtime/replace-file.js";
import { inputBytesOf, isBrief } from "./is-brief.js";
import type { AttemptNotes } from "./isolation/attempt-notes.js";
import { deathOf, type ThreadDied } from "./isolation/thread-died.js";
import type { TaskPriority, ThreadMemory, ThreadReply, ThreadRequest, ThreadStart, ThreadState } from "./protocol.js";
import { startThread, type ThreadProgram } from "./thread-program.js";

export interface ThreadTask {
  readonly request: ThreadRequest;
  readonly urgency: Urgency;
  onReply(reply: ThreadReply): void;
  onDied(error: ThreadDied): void;
  /** Returns a counter that increases while the thread makes progress. */
  readonly steps?: () => number;
  /** Multiplier for the stall timeout, for tasks that report no progress. */
  readonly timeoutFactor?: number;
}

interface QueuedTask extends ThreadTask {
  /** Monotonic time. */
  readonly queuedAtMs: number;
}

interface Thread {
  readonly worker: Worker;
  task: ThreadTask | undefined;
  steps: number;
  /** Monotonic time at which the task started or last made progress. */
  advancedAtMs: number;
  hasHung: boolean;
  hasLowPriority: boolean;
  /** Monotonic time. */
  largeTaskEndedAtMs: number;
  /** The input of its latest scans, back to the last small one or the last pause. */
  largeBytes: number;
  /** Ends the thread if it stays idle. */
  recycleTimer?: NodeJS.Timeout;
}

/** The threads beyond `--threads`. They take urgent tasks while all others run bulk tasks. */
export const SPARE_THREADS = 1;
/** A spare thread spills groups beyond this size. */
const SPARE_BYTES = 32 * 1024 * 1024;

/** A thread ends if it exceeds its share of the budget by this much. */
const RECYCLE_BYTES = 32 * 1024 * 1024;
/** A longer pause separates two series of tasks. */
const PAUSE_MS = 3000;
/** How long the threads of a large job keep their compiled code for the next one: all of them, and the first. */
const WARM_MS = { all: 45_000, first: 300_000 };
/** A thread gets a low priority after scanning this much. */
const YIELD_BYTES = { bulk: SMALL_JOB_BYTES, interactive: 8 * SMALL_JOB_BYTES };
/** How long small tasks wait for each other before another thread starts. */
const SMALL_WAIT_MS = 3000;

/** Number of progress checks per stall timeout. */
const CHECKS = 8;

export class ThreadSet {
  readonly #program: ThreadProgram;
  readonly #size: number;
  readonly #memory: ThreadMemory;
  readonly #notes: AttemptNotes | undefined;
  /** By slot. The spare thread is last. */
  readonly #threads: (Thread | undefined)[];
  /** Urgent tasks first, and otherwise in order of arrival. */
  readonly #queue: QueuedTask[] = [];
  /** Outlives the threads, so that a new thread has optimized code. */
  #kernels: ThreadStart["kernels"] | undefined;
  readonly #idle = new IdleTimeout();
  #watch: NodeJS.Timeout | undefined;
  #isClosed = false;

  /** `memory` is per thread. */
  constructor(threads: number, program: ThreadProgram, memory: ThreadMemory, notes: AttemptNotes | undefined) {
    this.#program = program;
    this.#notes = notes;
    this.#size = threads;
    this.#memory = memory;
    this.#threads = new Array(threads + SPARE_THREADS).fill(undefined);
  }

  /** See `Executor.activity`. Only a scan can wait for a log's disk. Other tasks count until they are terminated. */
  get activity(): number {
    const stepsOf = ({ request, steps }: ThreadTask): number =>
      request.kind === "scan" ? (steps?.() ?? 0) : Math.round(performance.now());
    return this.#threads.reduce((sum, thread) => sum + (thread?.task === undefined ? 0 : stepsOf(thread.task)), 0);
  }

  /** Queues a task. The returned function suppresses its callbacks, and dequeues it if it has not started. */
  run(task: ThreadTask): Cancel {
    let isWanted = true;
    const watched: QueuedTask = {
      ...task,
      queuedAtMs: performance.now(),
      onReply: (reply) => {
        if (isWanted) task.onReply(reply);
        else if (reply.kind !== "progress") removeDraft(task.request);
      },
      onDied: (error) => {
        removeDraft(task.request);
        if (isWanted) task.onDied(error);
      },
    };
    const firstBulk = task.urgency === "bulk" ? -1 : this.#queue.findIndex(({ urgency }) => urgency === "bulk");
    this.#queue.splice(firstBulk < 0 ? this.#queue.length : firstBulk, 0, watched);
    this.#dispatch();
    return () => {
      isWanted = false;
      const index = this.#queue.indexOf(watched);
      if (index >= 0) this.#queue.splice(index, 1);
    };
  }

  /** Terminates the threads. Running tasks never call back. */
  async close(): Promise<void> {
    this.#isClosed = true;
    this.#queue.length = 0;
    clearTimeout(this.#watch);
    await Promise.all(this.#threads.map((thread) => thread?.worker.terminate()));
  }

  #dispatch(): void {
    if (this.#isClosed) return;
    for (const task of [...this.#queue]) {
      const slot = this.#slotFor(task);
      if (slot === undefined) continue;
      this.#queue.splice(this.#queue.indexOf(task), 1);
      if (task.urgency === "interactive" && !isSmallTask(task) && isTooSlow(this.#threads[slot], task)) this.#end(slot);
      const thread = this.#threads[slot] ?? this.#start(slot);
      this.#threads[slot] = thread;
      clearTimeout(thread.recycleTimer);
      thread.task = task;
      thread.steps = 0;
      thread.advancedAtMs = performance.now();
      thread.worker.postMessage({ ...task.request, ...priorityOf(thread, task) });
    }
    this.#setWatch();
  }

  /** Returns undefined if the task must wait. Low slots are preferred, so that the other threads become idle. */
  #slotFor(task: QueuedTask): number | undefined {
    const running = this.#threads.flatMap((thread) => thread?.task ?? []);
    if (needsOutputMemory(task) && running.some(needsOutputMemory)) return undefined;
    const regular = this.#threads.slice(0, this.#size);
    const waitsForSmall = task.urgency === "small" && running.some(({ urgency }) => urgency === "small");
    if (waitsForSmall && performance.now() - task.queuedAtMs < SMALL_WAIT_MS) return undefined;
    const idle = regular.findIndex((thread) => isIdle(thread) && !isTooSlow(thread, task));
    if (idle >= 0) return idle;
    if (regular.includes(undefined)) return regular.indexOf(undefined);
    const isSpareFree = this.#threads[this.#size]?.task === undefined;
    const slow = regular.findIndex(isIdle);
    if (slow >= 0) return isSmallTask(task) && isSpareFree ? this.#size : slow;
    const mayOvertake = isSpareFree && task.urgency !== "bulk" && running.every(({ urgency }) => urgency === "bulk");
    const endsSoon =
      running.some(({ request }) => isBrief(request)) && performance.now() - task.queuedAtMs < SMALL_WAIT_MS;
    return mayOvertake && !endsSoon ? this.#size : undefined;
  }

  #start(slot: number): Thread {
    const notes = this.#notes?.slot(slot);
    const bytes = slot < this.#size ? this.#memory.bytes : Math.min(this.#memory.bytes, SPARE_BYTES);
    this.#kernels ??= compileKernels();
    const start = { kernels: this.#kernels, memory: { ...this.#memory, bytes } };
    const worker = startThread(this.#program, { ...start, ...(notes === undefined ? {} : { notes }) });
    const thread: Thread = {
      worker,
      task: undefined,
      steps: 0,
      advancedAtMs: 0,
      hasHung: false,
      hasLowPriority: false,
      largeTaskEndedAtMs: performance.now(),
      largeBytes: 0,
    };
    let cause: unknown;
    worker.on("message", (reply: ThreadReply & ThreadState) => {
      const { task } = thread;
      if (task === undefined) return;
      if (reply.kind !== "progress") {
        thread.task = undefined;
        this.#planRecycling(slot, thread, task, reply);
      }
      task.onReply(reply);
      this.#dispatch();
    });
    worker.on("error", (error) => {
      cause = error;
    });
    worker.on("exit", (code) =>
      this.#replace(slot, thread, deathOf(code, cause, thread.hasHung ? this.#program.stallTimeoutMs : undefined)),
    );
    return thread;
  }

  #end(slot: number): void {
    const thread = this.#threads[slot];
    this.#threads[slot] = undefined;
    clearTimeout(thread?.recycleTimer);
    void thread?.worker.terminate();
  }

  /** An idle thread releases its memory by itself. It ends immediately only if it has outgrown its share of the budget. */
  #planRecycling(slot: number, thread: Thread, task: ThreadTask, { usedBytes, hasLowPriority }: ThreadState): void {
    const idleMs = this.#idle.afterUse();
    const idleSinceMs = performance.now();
    thread.hasLowPriority = hasLowPriority;
    if (!isSmallTask(task)) thread.largeTaskEndedAtMs = idleSinceMs;
    const isSpare = slot === this.#size;
    const review = (): void => {
      if (this.#isClosed || this.#threads[slot] !== thread) return;
      // One thread of each priority waits longer for more work.
      const isFirst = this.#threads.findIndex((other) => other?.hasLowPriority === hasLowPriority) === slot;
      const endMs = hasLowPriority
        ? Math.max(idleSinceMs + PAUSE_MS, thread.largeTaskEndedAtMs + (isFirst ? WARM_MS.first : WARM_MS.all))
        : idleSinceMs + (isFirst ? idleMs : PAUSE_MS);
      const isJobRunning =
        !isSpare && this.#threads.some((other) => other?.task !== undefined && !isSmallTask(other.task));
      const leftMs = isJobRunning ? PAUSE_MS : endMs - performance.now();
      if (leftMs <= 0) this.#end(slot);
      else thread.recycleTimer = setTimeout(review, Math.min(leftMs, WARM_MS.all)).unref();
    };
    // The spare thread must be able to overtake.
    if (usedBytes > this.#memory.bytes + RECYCLE_BYTES || (isSpare && hasLowPriority)) this.#end(slot);
    else thread.recycleTimer = setTimeout(review, PAUSE_MS).unref();
  }

  #replace(slot: number, thread: Thread, error: ThreadDied): void {
    if (this.#isClosed || this.#threads[slot] !== thread) return;
    this.#threads[slot] = undefined;
    thread.task?.onDied(error);
    this.#dispatch();
  }

  /** Checks the threads periodically while any of them is busy. */
  #setWatch(): void {
    if (this.#watch !== undefined || this.#isClosed) return;
    if (this.#threads.every((thread) => thread?.task === undefined)) return;
    this.#watch = setTimeout(
      () => {
        this.#watch = undefined;
        for (const thread of this.#threads) if (thread !== undefined) this.#check(thread);
        this.#dispatch();
      },
      Math.min(SMALL_WAIT_MS / 2, this.#program.stallTimeoutMs / CHECKS),
    );
    this.#watch.unref();
  }

  #check(thread: Thread): void {
    const { task } = thread;
    if (task === undefined || thread.hasHung) return;
    const steps = task.steps?.() ?? 0;
    const nowMs = performance.now();
    if (steps !== thread.steps) {
      thread.steps = steps;
      thread.advancedAtMs = nowMs;
    }
    if (nowMs - thread.advancedAtMs < this.#program.stallTimeoutMs * (task.timeoutFactor ?? 1)) return;
    thread.hasHung = true;
    void thread.worker.terminate();
  }
}

const isIdle = (thread: Thread | undefined): boolean => thread !== undefined && thread.task === undefined;
const isSmallTask = ({ urgency, request }: ThreadTask): boolean => urgency === "small" || isBrief(request);

/** Once its job has ended, a thread with a low priority serves only what may belong to another large job. */
function isTooSlow(thread: Thread | undefined, { urgency, request }: ThreadTask): boolean {
  if (thread?.hasLowPriority !== true || performance.now() - thread.largeTaskEndedAtMs <= PAUSE_MS) return false;
  if (urgency === "bulk") return request.kind === "scan" && isBrief(request);
  return urgency === "small" || inputBytesOf(request) <= SMALL_JOB_BYTES;
}

/**
 * On a busy machine, a low priority makes each small task wait far longer than it runs. It cannot be raised again, so only a series
 * of large scans lowers it.
 */
function priorityOf(thread: Thread, { request, urgency }: ThreadTask): TaskPriority {
  if (request.kind !== "scan") return { isSmall: urgency === "small" };
  if (performance.now() - thread.largeTaskEndedAtMs > PAUSE_MS) thread.largeBytes = 0;
  const isSmall = urgency === "small" || isBrief(request);
  thread.largeBytes = isSmall ? 0 : thread.largeBytes + inputBytesOf(request);
  return isSmall ? { isSmall } : { yields: thread.largeBytes > YIELD_BYTES[urgency] };
}

/** The stages and the result of a large finish use `ThreadMemory.outputBytes`, which all threads share. */
const needsOutputMemory = ({ request, urgency }: ThreadTask): boolean =>
  request.kind === "finish" && urgency === "bulk";

/** Deletes any draft file of a task whose result will not be delivered. */
function removeDraft(request: ThreadRequest): void {
  if ("draft" in request && request.draft !== undefined) removeFile(request.draft.path);
}
