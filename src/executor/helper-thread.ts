/** A helper thread for one task. It may be started before there is work, and may die at any time. */

import { MessageChannel, type MessagePort, receiveMessageOnPort, type Worker } from "node:worker_threads";
import { monotonicMs } from "../runtime/clock.js";
import { deathOf, type ThreadDied } from "./isolation/thread-died.js";
import type { ThreadReply, ThreadRequest, ThreadStart } from "./protocol.js";
import { startHelper, type ThreadProgram } from "./thread-program.js";

/** Number of progress checks per stall timeout. */
const CHECKS = 8;

export class HelperThread {
  readonly #worker: Worker;
  readonly #replies: MessagePort;
  readonly #stallTimeoutMs: number;
  readonly #died: Promise<ThreadDied>;
  #hasHung = false;
  #onReply: (reply: ThreadReply) => void = () => {};

  constructor(program: ThreadProgram, start: ThreadStart) {
    this.#stallTimeoutMs = program.stallTimeoutMs;
    const { port1, port2 } = new MessageChannel();
    this.#replies = port1;
    this.#worker = startHelper(program, { ...start, replies: port2 });
    this.#died = new Promise((resolve) => {
      let cause: unknown;
      this.#worker.on("error", (error) => {
        cause = error;
      });
      this.#worker.on("exit", (code) => {
        // If a thread exits right after replying, the exit event may arrive before the reply.
        this.receivePending();
        resolve(deathOf(code, cause, this.#hasHung ? this.#stallTimeoutMs : undefined));
      });
    });
  }

  /**
   * Returns the thread's reply, or the cause of its death. The thread is terminated if the `steps` counter stalls for
   * too long.
   */
  async run(request: ThreadRequest, steps: () => number): Promise<ThreadReply | ThreadDied> {
    const answered = new Promise<ThreadReply>((resolve) => {
      this.#onReply = resolve;
      this.#replies.once("message", resolve);
    });
    this.#worker.postMessage(request);
    const stopWatching = this.#watch(steps);
    const outcome = await Promise.race([answered, this.#died]);
    stopWatching();
    return outcome;
  }

  /** Receives a pending reply immediately. The event loop would deliver it a few milliseconds later. */
  receivePending(): void {
    const received = receiveMessageOnPort(this.#replies);
    if (received === undefined) return;
    this.#replies.off("message", this.#onReply);
    this.#onReply(received.message);
  }

  close(): void {
    void this.#worker.terminate();
  }

  #watch(steps: () => number): () => void {
    let seen = steps();
    let advancedAtMs = monotonicMs();
    const timer = setInterval(() => {
      const now = steps();
      if (now !== seen) advancedAtMs = monotonicMs();
      seen = now;
      if (monotonicMs() - advancedAtMs < this.#stallTimeoutMs) return;
      this.#hasHung = true;
      this.close();
    }, this.#stallTimeoutMs / CHECKS);
    return () => clearInterval(timer);
  }
}
