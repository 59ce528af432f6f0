/** The feeds on one thread, which ends a while after the last of them unless it has other work. */

import type { TableCall, TableThread } from "../sources/catalog/table-thread.js";
import type { WatchedPods } from "../sources/model/pod-table.js";
import type { FeedOperations, FeedOrder } from "./thread-feeds.js";

/**
 * How long the thread outlives its last feed. Starting a thread for each short tail would cost CPU time and fragment the native
 * heap, which the allocator does not return to the system.
 */
const IDLE_MS = 60_000;

export class FeedThread {
  readonly #thread: TableThread;
  readonly #call: TableCall<FeedOperations>;
  readonly #pods: WatchedPods | undefined;
  /** Whether the running thread has the pods. It gets them with its first feed. */
  #hasPods = false;
  #count = 0;
  #idleTimer: NodeJS.Timeout | undefined;

  /** `pods` is undefined unless the node reads the Kubernetes API. */
  constructor(thread: TableThread, pods: WatchedPods | undefined) {
    this.#thread = thread;
    this.#pods = pods;
    this.#call = thread.connect<FeedOperations>({
      onStart: () => {
        this.#hasPods = false;
      },
      isActive: () => this.#count > 0,
    });
    pods?.subscribe((entry) => this.#hasPods && thread.isRunning && void this.#call("addPods", [entry]));
  }

  /** The number of times that the thread was stopped on purpose. */
  get stops(): number {
    return this.#thread.stops;
  }

  /** Starts a feed, and calls `onFailed` if that fails. Call {@link release} once in either case. */
  follow(order: FeedOrder, onFailed: () => void): void {
    this.#count += 1;
    clearTimeout(this.#idleTimer);
    this.#thread.wake();
    if (this.#pods !== undefined && !this.#hasPods) void this.#call("addPods", this.#pods.entries());
    this.#hasPods = true;
    void this.#call("follow", order, [order.port]).then((outcome) => outcome instanceof Error && onFailed());
  }

  release(): void {
    this.#count -= 1;
    if (this.#count === 0) this.#idleTimer = setTimeout(() => void this.#thread.rest(), IDLE_MS).unref();
  }
}
