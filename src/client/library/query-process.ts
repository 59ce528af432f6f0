/**
 * A child process that runs one query, so that the caller's event loop is not blocked. Its memory, threads and unlinked
 * temporary files are all released when it exits.
 */

import { type ChildProcess, fork } from "node:child_process";
import { builtFile } from "../../base/package-root.js";
import { platform } from "../../runtime/platform.js";
import { EXIT } from "../exit-codes.js";
import { LogmrError } from "./logmr-error.js";
import type { Reply, Request } from "./messages.js";

/** Time before the child is killed. It first cancels its cluster job, which can hang if the node is unhealthy. */
const KILL_TIMEOUT_MS = 5_000;

export class QueryProcess {
  readonly #child: ChildProcess;
  readonly #signal: AbortSignal | undefined;
  readonly #ended: Promise<void>;
  #hasEnded = false;
  /** Resolves the pending request. Using `Promise.race` with the exit would retain every reply until then. */
  #onReply: (reply: Reply | undefined) => void = () => undefined;

  /** Throws the reason of a signal that is already aborted. */
  constructor(signal: AbortSignal | undefined) {
    signal?.throwIfAborted();
    this.#signal = signal;
    const child = fork(builtFile("bin/answer.js"), { execArgv: [], serialization: "advanced" });
    this.#child = child;
    child.on("message", (reply: Reply) => this.#onReply(reply));
    this.#ended = new Promise((resolve) => {
      const end = (): void => {
        this.#hasEnded = true;
        this.#onReply(undefined);
        resolve();
      };
      child.once("exit", end).once("error", end);
    });
    const stop = (): void => void this.end();
    signal?.addEventListener("abort", stop, { once: true });
    void this.#ended.then(() => signal?.removeEventListener("abort", stop));
  }

  /** Sends one request at a time. Throws a {@link LogmrError}, or the signal's reason. */
  async send(request: Request): Promise<Exclude<Reply, { kind: "failed" }>> {
    this.#setKeepAlive(true);
    try {
      const reply = await this.#replyTo(request);
      this.#signal?.throwIfAborted();
      if (reply === undefined) throw new LogmrError("internal", EXIT.internal, "the query process exited unexpectedly");
      if (reply.kind !== "failed") return reply;
      await this.end();
      throw new LogmrError(reply.code, reply.exitCode, reply.message);
    } finally {
      this.#setKeepAlive(false);
    }
  }

  /** Stops the child as Ctrl-C would. */
  async end(): Promise<void> {
    if (this.#hasEnded) return;
    this.#setKeepAlive(true);
    platform.interrupt(this.#child);
    const timer = setTimeout(() => this.#child.kill("SIGKILL"), KILL_TIMEOUT_MS);
    await this.#ended;
    clearTimeout(timer);
  }

  /** Resolves to undefined if the child has exited. */
  #replyTo(request: Request): Promise<Reply | undefined> {
    return new Promise((resolve) => {
      this.#onReply = resolve;
      if (this.#hasEnded) resolve(undefined);
      else this.#child.send(request, () => undefined);
    });
  }

  /** The child keeps the caller's process alive only while a request is pending. */
  #setKeepAlive(isWaiting: boolean): void {
    for (const handle of [this.#child, this.#child.channel]) {
      if (isWaiting) handle?.ref();
      else handle?.unref();
    }
  }
}
