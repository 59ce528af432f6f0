/**
 * Runs suspects one at a time, each in its own child process, so that a crash can be attributed to one chunk. A
 * successful run yields the chunk's partial. A chunk that crashes three child processes is skipped.
 */

import { type ChildProcess, fork } from "node:child_process";
import { closeSync } from "node:fs";
import { Lifetime } from "../../base/lifetime.js";
import type { MapPlan } from "../../engine/plan.js";
import type { Cancel } from "../../ports/clock.js";
import type { ScanRange } from "../../ports/executor.js";
import { dataKey } from "../../runtime/encryption.js";
import { asInputError } from "../../sources/model/input-error.js";
import { forChildProcess } from "../../sources/reading/open-reader.js";
import { receiveError, type ThreadMemory, type ThreadReply } from "../protocol.js";
import { handleOf } from "../stored-partials.js";
import type { ThreadProgram } from "../thread-program.js";
import type { Piece } from "./piece.js";
import type { SoloRequest } from "./solo.js";
import type { SuspectRegistry } from "./suspect-registry.js";

export type SoloOutcome =
  | { readonly kind: "partial"; readonly partial: Uint8Array }
  | { readonly kind: "failed"; readonly error: Error }
  | { readonly kind: "skipped" };

interface Run {
  readonly piece: Piece;
  readonly map: MapPlan;
  readonly chunk: ScanRange;
  readonly done: (outcome: SoloOutcome) => void;
}

/** The input file's descriptor number in the child. It follows the standard streams and the IPC channel. */
const CHILD_DESCRIPTOR = 4;
const MAX_STDERR_LENGTH = 500;

export class SoloRuns {
  readonly #program: ThreadProgram;
  readonly #suspects: SuspectRegistry;
  readonly #memory: ThreadMemory;
  readonly #waiting: Run[] = [];
  #current: { readonly run: Run; readonly stop: Cancel } | undefined;

  constructor(program: ThreadProgram, memory: ThreadMemory, suspects: SuspectRegistry) {
    this.#program = program;
    this.#memory = memory;
    this.#suspects = suspects;
  }

  run(piece: Piece, map: MapPlan, chunk: ScanRange, done: (outcome: SoloOutcome) => void): Cancel {
    if (this.#suspects.verdictOf(piece.id) === "quarantined") {
      done({ kind: "skipped" });
      return () => undefined;
    }
    this.#suspects.suspect(piece);
    const run: Run = { piece, map, chunk, done };
    this.#waiting.push(run);
    this.#next();
    return () => {
      const index = this.#waiting.indexOf(run);
      if (index >= 0) this.#waiting.splice(index, 1);
      if (this.#current?.run === run) this.#stopCurrent();
    };
  }

  /** Kills the child process. Pending callbacks are never called. */
  close(): void {
    this.#waiting.length = 0;
    this.#stopCurrent();
  }

  #stopCurrent(): void {
    const current = this.#current;
    this.#current = undefined;
    current?.stop();
    this.#next();
  }

  #next(): void {
    if (this.#current !== undefined) return;
    const run = this.#waiting.shift();
    if (run === undefined) return;
    if (this.#suspects.verdictOf(run.piece.id) === "quarantined") {
      // Another job's run quarantined the chunk while this run was queued.
      run.done({ kind: "skipped" });
      this.#next();
      return;
    }
    const lifetime = new Lifetime();
    const end = lifetime.endWith((how: SoloEnd) => {
      this.#current = undefined;
      this.#conclude(run, how);
      this.#next();
    });
    let child: SoloChild | undefined;
    this.#current = {
      run,
      stop: () => {
        lifetime.end();
        child?.kill();
      },
    };
    try {
      child = new SoloChild(this.#program, this.#memory, run, end);
    } catch (error) {
      end({ error: asInputError(error, run.chunk.fileName) });
    }
  }

  #conclude(run: Run, end: SoloEnd): void {
    if ("error" in end) {
      run.done({ kind: "failed", error: end.error });
      return;
    }
    if ("reply" in end) {
      this.#suspects.survived(run.piece);
      const { reply } = end;
      if (reply.kind === "partial") run.done({ kind: "partial", partial: handleOf(reply.partial).encoded() });
      else run.done({ kind: "failed", error: receiveError(reply.error) });
      return;
    }
    if (this.#suspects.crashedInIsolation(run.piece, end.cause) === "quarantined") run.done({ kind: "skipped" });
    else this.#waiting.unshift(run);
  }
}

type SoloEnd =
  | { readonly reply: Extract<ThreadReply, { kind: "partial" | "failed" }> }
  /** The process died. `cause` describes how. */
  | { readonly cause: string }
  /** The process could not be started, which says nothing about the chunk. */
  | { readonly error: Error };

/** Manages one child process, and kills it if it makes no progress for too long. */
class SoloChild {
  readonly #child: ChildProcess;
  readonly #stallTimeoutMs: number;
  #timer: NodeJS.Timeout | undefined;
  #stderr = "";
  #hasHung = false;

  constructor(program: ThreadProgram, memory: ThreadMemory, { map, chunk }: Run, onEnd: (end: SoloEnd) => void) {
    this.#stallTimeoutMs = program.stallTimeoutMs;
    const { locator, descriptor } = forChildProcess(chunk.locator, CHILD_DESCRIPTOR);
    this.#child = fork(program.soloFile, [], {
      serialization: "advanced",
      execArgv: [...program.nodeFlags],
      stdio: ["ignore", "ignore", "pipe", "ipc", descriptor ?? "ignore"],
    });
    if (descriptor !== undefined) closeSync(descriptor);
    this.#child.stderr?.setEncoding("utf8").on("data", (text: string) => {
      this.#stderr = (this.#stderr + text).slice(-MAX_STDERR_LENGTH);
    });
    this.#child.on("message", (reply: ThreadReply) => {
      this.#resetTimer();
      if (reply.kind !== "partial" && reply.kind !== "failed") return;
      onEnd({ reply });
      this.kill();
    });
    this.#child.on("error", (error) => onEnd({ error }));
    this.#child.on("close", (code, signal) => {
      clearTimeout(this.#timer);
      onEnd({ cause: this.#causeOf(code, signal) });
    });
    const request: SoloRequest = { map, memory, chunk: { ...chunk, locator }, dataKey: dataKey() };
    this.#child.send(request, () => undefined);
    this.#resetTimer();
  }

  kill(): void {
    clearTimeout(this.#timer);
    this.#child.kill("SIGKILL");
  }

  #resetTimer(): void {
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => {
      this.#hasHung = true;
      this.#child.kill("SIGKILL");
    }, this.#stallTimeoutMs);
  }

  #causeOf(code: number | null, signal: NodeJS.Signals | null): string {
    if (this.#hasHung) return `it made no progress for ${this.#stallTimeoutMs / 1000} s`;
    const end = signal === null ? `it exited with code ${code}` : `it was killed by ${signal}`;
    const stderr = this.#stderr.trim();
    return stderr === "" ? end : `${end}: ${stderr}`;
  }
}
