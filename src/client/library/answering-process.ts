/**
 * The process that answers one question. The caller's own goes on with its work meanwhile, and whatever the answer takes is
 * gone with this one: memory, threads, temporary files, which have no names.
 */

import { type ChildProcess, fork } from "node:child_process";
import { builtFile } from "../../base/package-root.js";
import { EXIT } from "../exit-codes.js";
import { LogmrError } from "./logmr-error.js";
import type { Reply, Request } from "./messages.js";

/** A cluster's job is cancelled first, which its node may be too ill for. */
const PATIENCE_MS = 5_000;

export class AnsweringProcess {
  readonly #child: ChildProcess;
  readonly #signal: AbortSignal | undefined;
  readonly #ended: Promise<void>;
  #hasEnded = false;
  /** Takes the reply that is waited for. A race with the end would keep all replies until then. */
  #hear: (reply: Reply | undefined) => void = () => undefined;

  constructor(signal: AbortSignal | undefined) {
    this.#signal = signal;
    const child = fork(builtFile("bin/answer.js"), { execArgv: [], serialization: "advanced" });
    this.#child = child;
    child.on("message", (reply: Reply) => this.#hear(reply));
    this.#ended = new Promise((resolve) => {
      const end = (): void => {
        this.#hasEnded = true;
        this.#hear(undefined);
        resolve();
      };
      child.once("exit", end).once("error", end);
    });
    const stop = (): void => void this.end();
    signal?.addEventListener("abort", stop, { once: true });
    void this.#ended.then(() => signal?.removeEventListener("abort", stop));
  }

  /** Throws a {@link LogmrError}, or the reason of the signal. One request at a time. */
  async ask(request: Request): Promise<Exclude<Reply, { kind: "failed" }>> {
    this.#keepsCaller(true);
    try {
      const reply = await this.#replyTo(request);
      this.#signal?.throwIfAborted();
      if (reply === undefined) throw new LogmrError("internal", EXIT.internal, "the process that answers has died");
      if (reply.kind !== "failed") return reply;
      await this.end();
      throw new LogmrError(reply.code, reply.exitCode, reply.message);
    } finally {
      this.#keepsCaller(false);
    }
  }

  /** As Ctrl-C ends the command. */
  async end(): Promise<void> {
    if (this.#hasEnded) return;
    this.#keepsCaller(true);
    this.#child.kill("SIGINT");
    const timer = setTimeout(() => this.#child.kill("SIGKILL"), PATIENCE_MS);
    await this.#ended;
    clearTimeout(timer);
  }

  /** Undefined from a process that has ended. */
  #replyTo(request: Request): Promise<Reply | undefined> {
    return new Promise((resolve) => {
      this.#hear = resolve;
      if (this.#hasEnded) resolve(undefined);
      else this.#child.send(request, () => undefined);
    });
  }

  /** A caller that asks for nothing more may end. */
  #keepsCaller(isWaiting: boolean): void {
    for (const held of [this.#child, this.#child.channel]) {
      if (isWaiting) held?.ref();
      else held?.unref();
    }
  }
}
