/**
 * Runs each request in a child process. A local scan occupies its thread, so only a process of its own keeps it from
 * blocking other requests and lets it be canceled. Idle workers are kept, because starting one delays the first lines. On a
 * cluster, a worker also survives a request that fails or is canceled, so an overload starts no further processes.
 */

import { type ChildProcess, fork } from "node:child_process";
import { builtFile } from "../base/package-root.js";
import { defaultMemoryBytes } from "../runtime/memory-size.js";
import { platform } from "../runtime/platform.js";
import { busyError, failureOf, HttpError } from "./failure.js";
import { MemoryShares } from "./memory-shares.js";
import { RequestSlots } from "./request-slots.js";
import type { Reply } from "./route.js";
import type { Scope } from "./scope.js";
import type { Assignment, FromWorker, ToWorker } from "./worker-messages.js";

/** A page sends up to three requests at once, and an assistant usually one. On a cluster, most requests of a page need no worker. */
const INITIAL_WORKERS = { ui: { local: 3, cluster: 1 }, mcp: { local: 1, cluster: 1 } };
const MAX_IDLE_WORKERS = 4;
/** How long further workers may be idle. Local ones hold much more memory. */
const SURPLUS_MS = { local: 0, cluster: 10_000 };
/** Local requests compete for the same CPUs. On a cluster, a worker mostly waits for the nodes. */
const MAX_RUNNING = { local: 8, cluster: 24 };
/** The time over which a burst of requests arrives. */
const BURST_MS = 10_000;
const MAX_TAILS = 32;
/** A tail never ends, so it has a small budget of its own instead of a share. */
const TAIL_BYTES = 128 * 2 ** 20;
/** Time before an interrupted worker is killed. It first cancels its job, which can hang if the node is unhealthy. */
const KILL_TIMEOUT_MS = 30_000;
/** A worker is interrupted if it has not ended a canceled request on a cluster after this long. */
const CANCEL_TIMEOUT_MS = 30_000;

interface Client {
  readonly reply: Reply;
  readonly signal: AbortSignal;
  /** Whether the worker can end the request when the client leaves. Otherwise it is stopped. */
  readonly canCancel: boolean;
}

export class WorkerPool {
  readonly #arguments: readonly string[];
  /** The most recently used worker is last. */
  #idle: ChildProcess[] = [];
  readonly #busy = new Set<ChildProcess>();
  /** The request whose data each worker has cached. */
  readonly #affinities = new WeakMap<ChildProcess, string>();
  /** The certificate of the person whom each worker has served, or the empty string for the shared token. */
  readonly #owners = new WeakMap<ChildProcess, string>();
  /** Monotonic time. */
  readonly #idleSinceMs = new WeakMap<ChildProcess, number>();
  readonly #shares: MemoryShares;
  readonly #slots: RequestSlots;
  readonly #mode: "local" | "cluster";
  #surplusTimer: NodeJS.Timeout | undefined;
  #tails = 0;

  constructor({ command, cluster, memoryBytes = defaultMemoryBytes() }: Scope) {
    const mode = cluster === undefined ? "local" : "cluster";
    this.#mode = mode;
    this.#arguments = [command, mode];
    this.#shares = new MemoryShares(memoryBytes, MAX_RUNNING[mode]);
    this.#slots = new RequestSlots({ slots: this.#shares.count, burstMs: BURST_MS });
    this.#idle = Array.from({ length: INITIAL_WORKERS[command][mode] }, () => this.#start());
  }

  /** Throws an {@link HttpError} if the request is refused or fails. Aborting `signal` cancels it and its job. */
  async run(assignment: Assignment, reply: Reply, signal: AbortSignal): Promise<void> {
    const canCancel = this.#mode === "cluster";
    await this.#slots.run(assignment.scope, assignment.isAdmitted === true, signal, async () => {
      const share = this.#shares.take();
      await this.#runWithin(share.bytes, assignment, { reply, signal, canCancel }).finally(share.release);
    });
  }

  /** Like {@link run}, for a request that lasts until the client leaves. */
  async follow(assignment: Assignment, reply: Reply, signal: AbortSignal): Promise<void> {
    if (this.#tails >= MAX_TAILS) throw busyError(`the console is already running ${MAX_TAILS} live tails`);
    this.#tails += 1;
    const bytes = Math.min(TAIL_BYTES, assignment.scope.memoryBytes ?? TAIL_BYTES);
    await this.#runWithin(bytes, assignment, { reply, signal, canCancel: false }).finally(() => {
      this.#tails -= 1;
    });
  }

  async #runWithin(memoryBytes: number, request: Assignment, { reply, signal, canCancel }: Client): Promise<void> {
    signal.throwIfAborted();
    const assignment = { ...request, scope: { ...request.scope, memoryBytes } };
    const worker = this.#take(request.scope.person?.certificate ?? "", request.affinity);
    this.#busy.add(worker);
    let timer: NodeJS.Timeout | undefined;
    let isInterrupted = false;
    const interrupt = (): void => {
      isInterrupted = true;
      stop(worker);
    };
    const onAbort = (): void => {
      if (!canCancel) interrupt();
      else {
        worker.send("cancel" satisfies ToWorker, () => undefined);
        timer = setTimeout(interrupt, CANCEL_TIMEOUT_MS).unref();
      }
    };
    signal.addEventListener("abort", onAbort);
    const { failure, isReusable } = await exchange(worker, assignment, reply);
    signal.removeEventListener("abort", onAbort);
    clearTimeout(timer);
    this.#busy.delete(worker);
    if (isReusable && !isInterrupted) this.#idle.push(worker);
    else stop(worker);
    this.#idleSinceMs.set(worker, performance.now());
    this.#stopSurplus();
    if (failure !== undefined) throw new HttpError(failure);
  }

  /** A burst has started the surplus, and the next one would only start it again. */
  #stopSurplus(): void {
    clearTimeout(this.#surplusTimer);
    const [oldest] = this.#idle;
    if (oldest === undefined || this.#idle.length <= MAX_IDLE_WORKERS) return;
    const leftMs = (this.#idleSinceMs.get(oldest) ?? 0) + SURPLUS_MS[this.#mode] - performance.now();
    if (leftMs > 0) {
      this.#surplusTimer = setTimeout(() => this.#stopSurplus(), leftMs).unref();
      return;
    }
    this.#idle.shift();
    stop(oldest);
    this.#stopSurplus();
  }

  close(): void {
    for (const worker of [...this.#idle, ...this.#busy]) stop(worker);
  }

  /**
   * Returns a worker that has served nobody else, so that nothing that it has cached can reach another person. Prefers the one
   * with this affinity, then one without any, and then the one that has been idle the longest.
   */
  #take(owner: string, affinity: string | undefined): ChildProcess {
    const free = this.#idle.filter((worker) => (this.#owners.get(worker) ?? owner) === owner);
    const withAffinity = (wanted: string | undefined): ChildProcess | undefined =>
      free.findLast((candidate) => this.#affinities.get(candidate) === wanted);
    const worker = withAffinity(affinity) ?? withAffinity(undefined) ?? free[0] ?? this.#start();
    this.#owners.set(worker, owner);
    if (affinity !== undefined) this.#affinities.set(worker, affinity);
    this.#idle = this.#idle.filter((other) => other !== worker);
    if (free.length <= 1) this.#idle.push(this.#start());
    return worker;
  }

  #start(): ChildProcess {
    const worker = fork(builtFile("bin/console-worker.js"), this.#arguments, {
      execArgv: [],
      // JSON would escape and parse the text of every response.
      serialization: "advanced",
      stdio: ["ignore", "ignore", "inherit", "ipc"],
      // Only the scope decides whether a query goes to a cluster.
      env: { ...process.env, LOGMR_NODE: "" },
    });
    const forget = (): void => {
      this.#idle = this.#idle.filter((other) => other !== worker);
    };
    return worker.on("exit", forget).on("error", forget);
  }
}

type End = Extract<FromWorker, { kind: "end" }>;

const CRASHED: End = {
  kind: "end",
  failure: { status: 500, code: "internal", message: "the query process exited unexpectedly" },
  isReusable: false,
};

function exchange(worker: ChildProcess, assignment: Assignment, reply: Reply): Promise<End> {
  const send = (message: ToWorker): void => void worker.send?.(message, () => undefined);
  return new Promise((resolve) => {
    const end = (outcome: End): void => {
      worker.off("message", onMessage).off("exit", onExit).off("error", onExit);
      resolve(outcome);
    };
    const onExit = (): void => end(CRASHED);
    const relay = async (message: FromWorker): Promise<void> => {
      if (message.kind === "start") reply.start(message.output, message.headers);
      else if (message.kind === "write") await reply.write(message.text).then(() => send("written"));
      else end(message);
    };
    const onMessage = (message: FromWorker): void => {
      relay(message).catch((error: unknown) => end({ kind: "end", failure: failureOf(error), isReusable: false }));
    };
    worker.on("message", onMessage).on("exit", onExit).on("error", onExit);
    send({ assignment: JSON.stringify(assignment) });
  });
}

function stop(worker: ChildProcess): void {
  if (!platform.interrupt(worker)) return;
  setTimeout(() => worker.kill("SIGKILL"), KILL_TIMEOUT_MS).unref();
}
