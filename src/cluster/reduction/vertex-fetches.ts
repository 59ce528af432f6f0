/**
 * All vertices that this node needs. Sends the requests, handles the replies, and passes values to the waiting tasks.
 */

import type { NodeId } from "../../base/ids.js";
import { take } from "../../base/take.js";
import type { FinishedVertex } from "../../job/hash-bucket.js";
import { isDivisible, isRun } from "../../job/tree.js";
import { isRestrictedIn } from "../member.js";
import { SPLIT } from "./cache-hints.js";
import { digestMismatchMessage, keysOfPartials } from "./computing/serve-values.js";
import type { VertexTask } from "./computing/vertex-task.js";
import { VertexTasks } from "./computing/vertex-tasks.js";
import type { Attempt } from "./fetching/attempt.js";
import type { VertexFetch } from "./fetching/vertex-fetch.js";
import type { Pull, VertexFailure, VertexProgress } from "./reduction-events.js";
import type { ReductionState } from "./reduction-state.js";
import type { OpenPull } from "./running-job.js";
import { LateSpans } from "./stragglers/late-spans.js";
import { isShuffled, type VertexWant } from "./vertex-want.js";

/** Callbacks for fetches without a parent task: a root, or a vertex of a cover. */
export interface FetchOutcomes {
  delivered(fetch: VertexFetch): void;
  failed(fetch: VertexFetch, failure: VertexFailure, detail: string): void;
}

export class VertexFetches {
  readonly tasks: VertexTasks;
  readonly #state: ReductionState;
  readonly #outcomes: FetchOutcomes;
  readonly #pulls = new Map<Pull, OpenPull>();
  readonly #late: LateSpans;

  constructor(state: ReductionState, outcomes: FetchOutcomes) {
    this.#late = new LateSpans(state, {
      ask: (fetch, node, isMove) => this.#request(fetch, node, isMove),
      move: (fetch, from, to) => {
        fetch.drop(from);
        this.#close(fetch, from);
        this.#request(fetch, to, false);
      },
      split: (fetch) => {
        state.hints.add("split", fetch, state.view);
        this.#split(fetch);
      },
    });
    this.#state = state;
    this.#outcomes = outcomes;
    this.tasks = new VertexTasks(state, this);
  }

  get hasOpenPulls(): boolean {
    return this.#pulls.size > 0;
  }

  /** Delivers the value if it is available locally. Otherwise tries the next candidate, if that is due. */
  advance(fetch: VertexFetch): void {
    if (fetch.isDone) return;
    if (fetch.isBatchFailed(this.#state)) {
      this.#fetchSeparately(fetch);
      return;
    }
    const { nowMs, view, options, loads, refusals } = this.#state;
    const cachedAt = fetch.isSpan && fetch.isNew ? this.#state.cachedAt(fetch.key) : undefined;
    if (cachedAt === SPLIT && isDivisible(fetch.context.shape, fetch.vertex) && !options.hasValue(fetch.key)) {
      this.#split(fetch);
      return;
    }
    if (cachedAt !== SPLIT && cachedAt !== undefined) fetch.expectCachedAt(cachedAt, this.#state);
    if (fetch.isNew && fetch.want.kind === "value") fetch.prefer(this.#state.firstOwnerOf(fetch.context, fetch.vertex));
    const node = fetch.next(this.#state, loads.speedClasses(view, nowMs), refusals);
    // A local value is usable even if no node could compute it.
    const isWanted = node !== undefined || fetch.candidates(view).length === 0;
    if (isWanted && options.hasValue(fetch.key)) this.#deliver(fetch, undefined, view.self);
    else if (node !== undefined) this.#request(fetch, node, false);
  }

  /** Advances the children of all local tasks. */
  advanceChildren(): void {
    for (const task of [...this.#state.tasks.values()]) {
      if (task.state !== "gathering") continue;
      for (const child of task.wantedChildren) this.advance(child);
    }
    this.#late.advance();
  }

  /** Handles a local task that produced the value, or its locations in `finished`. */
  computed(fetch: VertexFetch, by: Attempt, finished?: readonly FinishedVertex[]): void {
    const { options, view } = this.#state;
    const { want, taskKey, vertex, key } = fetch;
    if (want.kind === "slice" && finished === undefined) {
      if (!fetch.context.isSamePartial(options.sizeOf(taskKey), want)) {
        this.attemptFailed(fetch, by, "failed", digestMismatchMessage(vertex));
        return;
      }
      this.#state.emit({ kind: "slice", key, of: [taskKey] });
    }
    this.#deliver(fetch, by, view.self, finished);
  }

  /** Takes slices of partials that are all local. */
  #takeSlices(fetch: VertexFetch, by: Attempt, want: Extract<VertexWant, { kind: "slices" }>): void {
    const of = keysOfPartials(this.#state, fetch.context, want.finished);
    if ("kind" in of) {
      this.attemptFailed(fetch, by, "failed", digestMismatchMessage(of));
      return;
    }
    const { key, context } = fetch;
    if (by.pull !== undefined) {
      this.#state.emit({ kind: "cut", pull: by.pull, key, of, manifest: context.manifest, part: want.part });
      return;
    }
    this.#state.emit({ kind: "slice", key, of });
    this.#deliver(fetch, by, this.#state.view.self);
  }

  #fetchSeparately(slices: VertexFetch): void {
    const parent = this.#parentOf(slices);
    this.abandon(slices);
    if (parent === undefined) return;
    parent.fetchSeparately(slices);
    this.tasks.requestChildren(parent);
  }

  /**
   * Completes a fetch, either computed `by` an attempt or cached at `source`. Cancels the other attempts and notifies
   * the parent.
   */
  #deliver(fetch: VertexFetch, by: Attempt | undefined, source: NodeId, finished?: readonly FinishedVertex[]): void {
    if (fetch.isDone) return;
    fetch.finished = finished;
    if (finished === undefined) this.#state.held.hold(fetch.key);
    fetch.finish(by, source, this.#state.nowMs);
    if (fetch.file !== undefined) this.#state.refusals.read(fetch.file, source);
    this.#recordRate(fetch);
    for (const attempt of fetch.attempts.splice(0)) this.#close(fetch, attempt);
    const parent = this.#parentOf(fetch);
    if (parent === undefined) {
      this.#outcomes.delivered(fetch);
      return;
    }
    this.tasks.mergeIfComplete(parent);
    if (parent.isWindowed) this.tasks.requestChildren(parent);
  }

  #recordRate(fetch: VertexFetch): void {
    const { view, rates } = this.#state;
    const measure = fetch.measure(0);
    if (measure === undefined || measure.node === view.self || !fetch.context.isMeasurable(fetch.vertex, view)) return;
    rates.record(fetch.work, measure.node, measure.rate);
  }

  /** Ends a fetch without a value. */
  abandon(fetch: VertexFetch): void {
    if (fetch.isDone && fetch.finished === undefined) {
      this.#state.held.release(fetch.key);
      this.#state.forgetUnheld(fetch.key);
    }
    fetch.isDone = true;
    for (const attempt of fetch.attempts.splice(0)) this.#close(fetch, attempt);
  }

  attemptFailed(fetch: VertexFetch, attempt: Attempt, failure: VertexFailure, detail: string): void {
    fetch.failed(attempt, failure, detail);
    const { refusals, nowMs } = this.#state;
    if (failure === "not-holder" && fetch.file !== undefined) refusals.refused(fetch.file, attempt.node, nowMs);
    const parent = this.#parentOf(fetch);
    if (failure === "unknown-job" && parent !== undefined) this.tasks.rename(parent);
    if (fetch.isDone) return;
    if (fetch.want.kind === "slices") {
      this.#fetchSeparately(fetch);
      return;
    }
    // For a split span, report a local file change immediately. The requester collects the other holders' reports
    // itself.
    const isLocalChange = attempt.pull === undefined && failure === "input-changed" && parent?.isSplit === true;
    const verdict = isLocalChange ? { failure, detail } : fetch.verdict(this.#state.view, this.#state.options.failFast);
    if (verdict === undefined) {
      this.advance(fetch);
      return;
    }
    if (parent === undefined) this.#outcomes.failed(fetch, verdict.failure, verdict.detail);
    else this.tasks.failed(parent.key, verdict.failure, verdict.detail);
  }

  pullProgressed(pull: Pull, progress: VertexProgress): void {
    const open = this.#pulls.get(pull);
    if (open === undefined) return;
    const { loads, contacts, nowMs, view } = this.#state;
    if (!isRestrictedIn(view, open.attempt.node)) loads.report(open.attempt.node, progress, nowMs);
    contacts.record(open.attempt.node, nowMs, progress.isTransfer === true && isShuffled(open.fetch.want));
    this.reportProgress(open.fetch, open.attempt, progress);
  }

  /** Handles a progress report from a local or remote attempt. */
  reportProgress(fetch: VertexFetch, attempt: Attempt, progress: VertexProgress): void {
    if (fetch.file !== undefined && progress.doneBytes > 0) this.#state.refusals.read(fetch.file, attempt.node);
    for (const unwanted of fetch.applyProgress(attempt, progress, this.#state.nowMs)) {
      fetch.drop(unwanted);
      this.#close(fetch, unwanted);
    }
  }

  /** `finished` is set if the reply contained locations instead of the value. */
  pullDone(pull: Pull, isFound: boolean, finished?: readonly FinishedVertex[]): void {
    const open = take(this.#pulls, pull);
    if (open === undefined) return;
    const { fetch, attempt } = open;
    this.#state.contacts.record(attempt.node, this.#state.nowMs, isShuffled(fetch.want));
    fetch.drop(attempt);
    this.#deliver(fetch, isFound ? undefined : attempt, attempt.node, finished);
    // That node is idle again, and a span often takes less than a tick.
    if (attempt.isMove) this.#late.advance();
  }

  pullFailed(pull: Pull, failure: VertexFailure, detail: string): void {
    const open = take(this.#pulls, pull);
    if (open !== undefined) this.attemptFailed(open.fetch, open.attempt, failure, detail);
  }

  #parentOf(fetch: VertexFetch): VertexTask | undefined {
    const task = fetch.parent === undefined ? undefined : this.#state.tasks.get(fetch.parent);
    return task?.children.includes(fetch) ? task : undefined;
  }

  #request(fetch: VertexFetch, node: NodeId, isMove: boolean): void {
    const { nowMs, view, refusals } = this.#state;
    if (fetch.file !== undefined) refusals.retried(fetch.file, node, nowMs);
    const { context, vertex, want, key } = fetch;
    const isOwn = node === view.self;
    // Cut shortlisted groups locally in parallel with the peers, rather than after they reply.
    const isCut = want.kind === "slices" && want.part.only !== undefined;
    const pull = isOwn && !isCut ? undefined : this.#state.nextPull();
    const replaced = fetch.begin(node, pull, isMove, nowMs);
    if (replaced !== undefined) this.#close(fetch, replaced);
    const attempt = fetch.attempts.at(-1);
    if (attempt === undefined) return;
    if (pull === undefined) {
      if (want.kind === "slices") this.#takeSlices(fetch, attempt, want);
      else if (want.kind === "slice" && this.#state.options.hasValue(fetch.taskKey)) this.computed(fetch, attempt);
      else this.tasks.join(context, vertex, { kind: "fetch", fetch, attempt });
      return;
    }
    this.#pulls.set(pull, { fetch, attempt });
    if (isOwn && isCut) this.#takeSlices(fetch, attempt, want);
    else this.#state.emit({ kind: "pull", pull, from: node, manifest: context.manifest, vertex, want, key });
  }

  /** Splits a queued span, and merges it from its children on this node. */
  #split(fetch: VertexFetch): void {
    for (const attempt of fetch.attempts.splice(0)) this.#close(fetch, attempt);
    fetch.isSplit = true;
    fetch.begin(this.#state.view.self, undefined, false, this.#state.nowMs);
    const attempt = fetch.attempts.at(-1);
    if (attempt !== undefined) this.tasks.split(fetch.context, fetch.vertex, { kind: "fetch", fetch, attempt });
  }

  #close(fetch: VertexFetch, attempt: Attempt): void {
    if (attempt.pull === undefined) {
      const task = this.#state.tasks.get(fetch.taskKey);
      if (task === undefined) return;
      // A run whose parent was abandoned continues, because the parent's requester may have died.
      const isOrphan = isRun(task.vertex) && fetch.isDone && fetch.source === undefined;
      this.tasks.leaveTask(task, (waiter) => waiter.kind === "fetch" && waiter.attempt === attempt, isOrphan);
      if (fetch.isDone && !isOrphan && !task.isWanted) this.tasks.drop(task);
      return;
    }
    if (this.#pulls.delete(attempt.pull)) this.#state.emit({ kind: "cancel-pull", pull: attempt.pull });
  }
}
