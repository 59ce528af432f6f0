/**
 * The map pool of a node: the event loop never scans. What a thread does not survive is done again: a merge or an answer
 * once, a scan as `span-scan.ts` says.
 */

import { decodeResult } from "../cluster/job/result-codec.js";
import type { GroupShare } from "../engine/partial/group-share.js";
import type { MapPlan, QueryPlan } from "../engine/plan.js";
import type { AnswerTable } from "../job/result.js";
import type { Cancel } from "../ports/clock.js";
import type { Executor, MergeOptions, PartialHandle, ScanTask, TaskEvents } from "../ports/executor.js";
import type { PartialSource } from "../ports/stored-partial.js";
import type { AttemptNotes } from "./isolation/attempt-notes.js";
import { SoloRuns } from "./isolation/solo-runs.js";
import { SuspectBook } from "./isolation/suspect-book.js";
import type { ThreadDied } from "./isolation/thread-died.js";
import { receiveError, type ThreadMemory, type ThreadReply, type ThreadRequest } from "./protocol.js";
import { SEALED_SLICES } from "./sealed-slices.js";
import { finishTogether, isShared, sharesFor } from "./shared-finish.js";
import { SpanScan } from "./span-scan.js";
import { bytesOf, handleOf } from "./stored-partials.js";
import { THREAD_PROGRAM, type ThreadProgram } from "./thread-program.js";
import { ThreadSet } from "./thread-set.js";

/** Bytes of partials that merge, or become an answer, well within a thread's patience. */
const PATIENT_BYTES = 64 * 1024 * 1024;

export interface ThreadPoolOptions {
  readonly program?: ThreadProgram;
  /** Absent where nothing is to be known after the process has ended. */
  readonly notes?: AttemptNotes;
  readonly book?: SuspectBook;
}

export class ThreadPool implements Executor {
  readonly threads: number;
  readonly slices = SEALED_SLICES;
  readonly #set: ThreadSet;
  readonly #book: SuspectBook;
  readonly #solos: SoloRuns;
  readonly #notes: AttemptNotes | undefined;
  readonly #memory: ThreadMemory;

  /** `memory`: that of each thread. What `notes` says an earlier process died at is suspect from the start. */
  constructor(threads: number, memory: ThreadMemory, options: ThreadPoolOptions = {}) {
    const { program = THREAD_PROGRAM, notes, book = new SuspectBook() } = options;
    this.threads = threads;
    this.#memory = memory;
    this.#notes = notes;
    this.#book = book;
    for (const piece of notes?.suspects ?? []) book.suspect(piece);
    this.#set = new ThreadSet(threads, program, memory, notes);
    this.#solos = new SoloRuns(program, memory, book);
  }

  scan(task: ScanTask, events: TaskEvents<PartialHandle>): Cancel {
    const scan = new SpanScan(
      {
        threads: this.#set,
        solos: this.#solos,
        book: this.#book,
        merge: (partials, mergeEvents) => this.merge(task.map, partials, mergeEvents),
      },
      task,
      events,
    );
    scan.start();
    return () => scan.cancel();
  }

  merge(
    map: MapPlan,
    partials: readonly PartialSource[],
    events: TaskEvents<PartialHandle>,
    options: MergeOptions = {},
  ): Cancel {
    const request: ThreadRequest = { kind: "merge", map, partials, ...options };
    return this.#run(request, bytesOf(partials), events.onFailed, (reply) => {
      if (reply.kind === "partial") events.onDone(handleOf(reply.partial));
    });
  }

  finish(
    plan: QueryPlan,
    root: PartialHandle | readonly PartialSource[],
    events: TaskEvents<AnswerTable>,
    mostBytes = Number.POSITIVE_INFINITY,
  ): Cancel {
    const partials = "encoded" in root ? [root.encoded()] : root;
    const finish = (all: readonly PartialSource[] = partials): Cancel => this.#finish(plan, all, events, mostBytes);
    if (this.threads === 1 || !isShared(plan.map, partials)) return finish();
    const shares = sharesFor(this.threads, partials, this.#memory.bytes);
    const maxBytes = (this.#memory.outputBytes ?? Number.POSITIVE_INFINITY) / shares;
    const merge = (share: GroupShare, ended: TaskEvents<Uint8Array>): Cancel => {
      const request = { kind: "merge", map: plan.map, partials, share, first: plan } as const;
      return this.#run({ ...request, maxBytes }, bytesOf(partials), ended.onFailed, (reply) => {
        if (reply.kind === "partial") ended.onDone(handleOf(reply.partial).encoded());
      });
    };
    return finishTogether(shares, merge, finish, events.onFailed);
  }

  #finish(
    plan: QueryPlan,
    partials: readonly PartialSource[],
    events: TaskEvents<AnswerTable>,
    mostBytes: number,
  ): Cancel {
    const request: ThreadRequest = { kind: "finish", plan, partials, mostBytes };
    return this.#run(request, bytesOf(partials), events.onFailed, (reply) => {
      if (reply.kind === "answer") events.onDone(decodeResult(reply.answer));
    });
  }

  /** Ends the threads; tasks that still run never report. */
  async close(): Promise<void> {
    this.#solos.close();
    await this.#set.close();
    this.#notes?.clear();
  }

  /** A task that only reads what it is given: a thread that dies over it may have been ill before. */
  #run(
    request: ThreadRequest,
    bytes: number,
    onFailed: (error: Error) => void,
    onReply: (reply: ThreadReply) => void,
  ): Cancel {
    let cancel: Cancel = () => undefined;
    const attempt = (onDied: (error: ThreadDied) => void): void => {
      cancel = this.#set.run({
        request,
        patience: 1 + bytes / PATIENT_BYTES,
        onReply: (reply) => {
          if (reply.kind === "failed") onFailed(receiveError(reply.error));
          else onReply(reply);
        },
        onDied,
      });
    };
    attempt(() => attempt(onFailed));
    return () => cancel();
  }
}
