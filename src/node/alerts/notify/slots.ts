import { abortable } from "../abortable.js";

/** Limits how many asynchronous tasks run at once. Waiting tasks start in order. */
export class Slots {
  #free: number;
  readonly #waiting: (() => void)[] = [];

  constructor(count: number) {
    this.#free = count;
  }

  /** An aborted `signal` removes a waiting task from the queue. */
  async run<Output>(task: () => Promise<Output>, signal?: AbortSignal): Promise<Output> {
    signal?.throwIfAborted();
    if (this.#free > 0) this.#free -= 1;
    else
      await abortable<void>(signal, (start) => {
        this.#waiting.push(start);
        return () => void this.#waiting.splice(this.#waiting.indexOf(start), 1);
      });
    try {
      return await task();
    } finally {
      const next = this.#waiting.shift();
      if (next === undefined) this.#free += 1;
      else next();
    }
  }
}
