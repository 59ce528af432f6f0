/**
 * The vertices being computed on this node. Each is computed once for all its waiters and canceled when none remain. If
 * a child is too large to send, the vertex is merged only for waiters that need the whole value. The others receive the
 * locations of its pieces.
 */

import type { VertexKey } from "../../../base/ids.js";
import type { FinishedVertex } from "../../../job/hash-bucket.js";
import { manifestDigest } from "../../../job/manifest.js";
import { childrenOf, isRun, isTop, prefixOf, type Vertex } from "../../../job/tree.js";
import { isRestrictedIn } from "../../member.js";
import type { Attempt } from "../fetching/attempt.js";
import type { VertexFetch } from "../fetching/vertex-fetch.js";
import type { JobContext } from "../job-context.js";
import { lostDetail, MAX_LOSSES } from "../lost-values.js";
import type { VertexFailure, VertexProgress } from "../reduction-events.js";
import type { ReductionState } from "../reduction-state.js";
import { queuedBytesOf } from "../root-progress.js";
import { isBucket, isWhole, keyOfWant, type VertexWant, WHOLE } from "../vertex-want.js";
import { expansionOf } from "./expansion.js";
import { listed } from "./piece-list.js";
import { helpersOf } from "./run-helpers.js";
import { cachedPrefixOf, piecesAfter, type Split } from "./run-pieces.js";
import { overtakingSpan, ScanScheduler } from "./scan-scheduler.js";
import { serveValue } from "./serve-values.js";
import { VertexTask, type Waiter } from "./vertex-task.js";

/** A scan that loses its last requester is canceled only if it has read less than this fraction. */
const EARLY_SCAN_FRACTION = 0.1;

/**
 * Maximum number of piece locations for a vertex; beyond this, it is merged. Every node that merges a bucket receives
 * the list.
 */
const MAX_FINISHED = 4096;

const wantOf = (waiter: Waiter): VertexWant =>
  waiter.kind === "puller" ? waiter.want : waiter.kind === "fetch" ? waiter.fetch.want : WHOLE;

/** Tests whether the waiter and the task have the same manifest, and therefore the same vertex names. */
function isSameJob(waiter: Waiter, task: VertexTask): boolean {
  if (waiter.kind === "own") return false;
  const { manifest } = waiter.kind === "puller" ? waiter.context : waiter.fetch.context;
  return manifestDigest(manifest) === manifestDigest(task.context.manifest);
}

const acceptsLocations = (waiter: Waiter, task: VertexTask): boolean =>
  !isWhole(wantOf(waiter)) && isSameJob(waiter, task);

/** The operations that tasks need on fetches, both for their children and for their waiters. */
export interface TaskFetches {
  advance(fetch: VertexFetch): void;
  /** The attempt `by` produced the vertex's value or its locations. */
  computed(fetch: VertexFetch, by: Attempt, finished?: readonly FinishedVertex[]): void;
  abandon(fetch: VertexFetch): void;
  /** Reports the progress of an attempt. */
  reportProgress(fetch: VertexFetch, attempt: Attempt, progress: VertexProgress): void;
  attemptFailed(fetch: VertexFetch, attempt: Attempt, failure: VertexFailure, detail: string): void;
}

export class VertexTasks {
  readonly #state: ReductionState;
  readonly #fetches: TaskFetches;
  readonly #scheduler = new ScanScheduler();
  #scanning = 0;

  constructor(state: ReductionState, fetches: TaskFetches) {
    this.#state = state;
    this.#fetches = fetches;
  }

  /** Adds a waiter to a vertex's task, starting the task if necessary. */
  join(context: JobContext, vertex: Vertex, waiter: Waiter): void {
    const { tasks } = this.#state;
    const want = this.#workFor(waiter);
    const key = keyOfWant(context.keyOf(vertex), want);
    const known = tasks.get(key);
    if (known !== undefined) {
      known.waiters.push(waiter);
      return;
    }
    if (want.kind === "value" && cachedPrefixOf(context, vertex, this.#state) > 0) {
      this.#state.hints.add("split", { context, vertex, key }, this.#state.view);
      this.#beginSplit(context, vertex, [waiter], this.#splitOf(context, vertex));
      return;
    }
    const expansion = want.kind === "value" ? expansionOf(context, vertex, this.#state) : undefined;
    const isLost = expansion !== undefined && "failure" in expansion;
    const task = new VertexTask(context, vertex, want, this.#state.view, isLost ? undefined : expansion);
    task.waiters.push(waiter);
    tasks.set(key, task);
    if (isLost) this.failed(key, expansion.failure, expansion.detail);
    else this.requestChildren(task);
    this.mergeIfComplete(task);
  }

  /** Like {@link join}, but merges a span from its children. A scan that has started continues, unless it is a run for no one else. */
  split(context: JobContext, vertex: Vertex, waiter: Waiter): void {
    const { tasks } = this.#state;
    const want = this.#workFor(waiter);
    const key = keyOfWant(context.keyOf(vertex), want);
    const known = tasks.get(key);
    if (known?.isSpan === true && isRun(vertex) && !known.isWanted) this.drop(known);
    const queued = tasks.get(key);
    if (queued !== undefined && queued.state !== "queued") this.join(context, vertex, waiter);
    else this.#beginSplit(context, vertex, [...(queued?.waiters ?? []), waiter], this.#splitOf(context, vertex));
  }

  #splitOf(context: JobContext, span: Vertex): Split {
    if (!isRun(span)) return { pieces: childrenOf(context.shape, span) };
    const { idle, busy } = helpersOf(context, span, this.#state);
    const spans = Math.max(1, cachedPrefixOf(context, span, this.#state));
    return { pieces: piecesAfter(context, span, spans), holders: [...idle, ...busy] };
  }

  /** A speculative waiter is dropped, because it would have large pieces pulled and merged for no one. */
  #beginSplit(context: JobContext, vertex: Vertex, all: readonly Waiter[], split: Split): VertexTask | undefined {
    const waiters = all.filter(({ kind }) => kind !== "own");
    const last = waiters.at(-1);
    if (last === undefined) return undefined;
    const task = new VertexTask(context, vertex, this.#workFor(last), this.#state.view, split);
    task.waiters = waiters;
    this.#state.tasks.set(task.key, task);
    this.requestChildren(task);
    this.mergeIfComplete(task);
    return task;
  }

  /** Stores the prefix at which the scan of a run has stopped, and queues the other spans. */
  stopped(key: VertexKey, spans: number): void {
    const { tasks, held, hints, view } = this.#state;
    const task = tasks.get(key);
    if (task?.state !== "working" || !task.isSpan || !isRun(task.vertex)) return;
    const { context, vertex, waiters } = task;
    const prefix = { context, vertex: prefixOf(vertex, spans), key: context.keyOf(prefixOf(vertex, spans)) };
    this.#scannedPart(task, prefix);
    hints.add("split", task, view);
    this.#end(task);
    held.hold(prefix.key);
    this.#state.emit({ kind: "keep", key: prefix.key });
    for (const waiter of waiters) if (waiter.kind === "fetch") waiter.fetch.isSplit = true;
    // This node has the prefix, so it gets another span last.
    const holders = [view.self, ...helpersOf(context, vertex, this.#state).idle];
    const pieces = piecesAfter(context, vertex, spans);
    for (const child of this.#beginSplit(context, vertex, waiters, { pieces, holders })?.children ?? []) {
      const rest = tasks.get(child.key);
      if (rest !== undefined) rest.isResumed = true;
    }
    held.release(prefix.key);
    this.#state.forgetUnheld(prefix.key);
  }

  /** Returns what to compute for a waiter. A whole vertex requires whole children. */
  #workFor(waiter: Waiter): VertexWant {
    const want = wantOf(waiter);
    if (isBucket(want) || want.kind === "first") return want;
    return isWhole(want) ? WHOLE : { kind: "value", inlineBytes: this.#state.options.protocol.inlineBytes };
  }

  /** Requests the children that have not been requested yet. Called again on each reply if concurrency is limited. */
  requestChildren(task: VertexTask): void {
    if (task.isRequesting) return;
    task.isRequesting = true;
    const isOpen = (): boolean => task.state === "gathering" && this.#state.tasks.get(task.key) === task;
    const tried = new Set<VertexFetch>();
    const untried = (): readonly VertexFetch[] =>
      task.wantedChildren.filter((child) => child.attempts.length === 0 && !tried.has(child));
    // A child that is available immediately frees a slot for the next one.
    for (let next = untried(); isOpen() && next.length > 0; next = untried()) {
      for (const child of next) {
        tried.add(child);
        if (isOpen()) this.#fetches.advance(child);
      }
    }
    task.isRequesting = false;
  }

  /** Starts queued scans while there are free slots. One more slot lets urgent jobs overtake bulk jobs. */
  startScans(): void {
    const { tasks, options } = this.#state;
    while (this.#scanning <= options.scanSlots) {
      const isFull = this.#scanning === options.scanSlots;
      const task = isFull ? overtakingSpan(tasks.values()) : this.#scheduler.next(tasks.values());
      if (task === undefined) return;
      task.state = "working";
      task.startedAtMs = this.#state.nowMs;
      this.#scanning += 1;
      this.#notifyStarted(task);
      const { manifest } = task.context;
      this.#state.emit({ kind: "scan", key: task.key, manifest, vertex: task.vertex });
    }
  }

  /** Notifies the waiters at once, so that they do not move the span to another node, or leave it queued on one. */
  #notifyStarted(task: VertexTask): void {
    const { tasks, scannedBytes } = this.#state;
    const progress = task.progress(queuedBytesOf(tasks), scannedBytes);
    for (const waiter of [...task.waiters]) {
      if (waiter.kind === "fetch") this.#fetches.reportProgress(waiter.fetch, waiter.attempt, progress);
      if (waiter.kind !== "puller" || !waiter.awaitsStart) continue;
      waiter.awaitsStart = false;
      this.#state.emit({ kind: "progress", puller: waiter.puller, progress });
    }
  }

  mergeIfComplete(task: VertexTask): void {
    if (task.state !== "gathering") return;
    const needed = task.childrenToMerge((key) => this.#state.options.sizeOf(key)?.groups ?? 0);
    if (needed === undefined) return;
    for (const child of task.children.slice(needed.length)) this.#fetches.abandon(child);
    task.children = needed;
    if (task.children.some((child) => child.finished !== undefined) || this.#staysInPieces(task)) {
      this.#replyWithLocations(task);
      return;
    }
    task.state = "working";
    const children = task.children.map((child) => child.key);
    const { manifest } = task.context;
    const part = task.want.kind === "part" ? task.want.part : undefined;
    const slice = task.want.kind === "slices" ? { slice: task.want.part } : {};
    this.#state.emit({ kind: "merge", key: task.key, manifest, children, part, ...slice, isOwn: this.#isOwn(task) });
  }

  /** Tests whether the vertex is a run with large partials. They are merged when slices are cut, so merging now would do it twice. */
  #staysInPieces(task: VertexTask): boolean {
    const { options, view } = this.#state;
    const { context, vertex, children, waiters } = task;
    if (view.members.length === 1 || vertex.kind !== "range" || context.isListed(vertex)) return false;
    if (!context.hasRuns(view) || !waiters.every((waiter) => acceptsLocations(waiter, task))) return false;
    const isLarge = children.some(({ key }) => (options.sizeOf(key)?.bytes ?? 0) > options.protocol.inlineBytes);
    return isLarge && this.#finishedBelow(task) !== undefined;
  }

  /** Tests whether only this node needs the vertex and no peer will request slices of it. */
  #isOwn({ waiters, context: { manifest } }: VertexTask): boolean {
    const { options, view } = this.#state;
    const isCut = view.members.length > 1 && options.finishOf(manifest) !== undefined;
    return waiters.every((waiter) => {
      return waiter.kind === "fetch" && (!isCut || waiter.fetch.parent === undefined || isWhole(waiter.fetch.want));
    });
  }

  /**
   * Handles a child that is too large to send by returning piece locations to the waiters that accept them. The others
   * need the whole value, as do waiters from other jobs, for which the piece names are meaningless.
   */
  #replyWithLocations(task: VertexTask): void {
    const accepting = task.waiters.filter((waiter) => acceptsLocations(waiter, task));
    const finished = accepting.length > 0 ? this.#finishedBelow(task) : undefined;
    const notified = finished === undefined ? [] : accepting;
    task.waiters = task.waiters.filter((waiter) => !notified.includes(waiter));
    if (task.waiters.length === 0) {
      this.#end(task);
    } else {
      task.wantWholeChildren();
      this.requestChildren(task);
    }
    const { context, bytes } = task;
    const share = context.hasRuns(this.#state.view) ? bytes / context.bytesOf(context.root) : 1;
    for (const waiter of notified) {
      if (finished === undefined || waiter.kind === "own") continue;
      if (waiter.kind === "fetch") this.#fetches.computed(waiter.fetch, waiter.attempt, finished);
      else
        this.#state.emit({
          kind: "serve-places",
          puller: waiter.puller,
          finished: listed(finished, share),
          isFound: false,
        });
    }
  }

  /**
   * Returns the pieces of a vertex, or undefined if it must be merged: a piece cannot be sliced, there are too many for a
   * message, or another zone requested them and they fit in one bucket.
   */
  #finishedBelow({ context, vertex: parent, children, waiters }: VertexTask): readonly FinishedVertex[] | undefined {
    const { options, view } = this.#state;
    const all: FinishedVertex[] = [];
    for (const { finished, vertex, key, source } of children) {
      if (finished !== undefined) {
        all.push(...finished);
        continue;
      }
      const size = options.sizeOf(key, context.manifest);
      // A request for a slice would tell a restricted node about the groups of other nodes.
      if (size === undefined || isRestrictedIn(view, source ?? view.self)) return undefined;
      all.push({ ...size, vertex, node: source ?? view.self });
      if (source === view.self) this.#state.pin(context.manifest.jobId, key, size.bytes);
    }
    const isForAnotherZone =
      parent.zone !== undefined && isTop(context.shape, parent) && waiters.some(({ kind }) => kind === "puller");
    const isSmall = all.reduce((sum, { bytes }) => sum + bytes, 0) <= options.bucketBytesOf(context.manifest);
    return all.length > MAX_FINISHED || (isForAnotherZone && isSmall) ? undefined : all;
  }

  progressed(key: VertexKey, doneBytes: number): void {
    const task = this.#state.tasks.get(key);
    if (task === undefined) return;
    this.#scanned(task, Math.min(doneBytes, task.bytes));
    // A slow node should learn the usual rate before the others have finished a whole run.
    const { nowMs, protocol } = this.#state;
    if (task.isSpan && isRun(task.vertex) && nowMs - task.startedAtMs >= protocol.rateWindowMs) this.#shareRate(task);
  }

  #scanned(task: VertexTask, doneBytes: number): void {
    this.#state.scannedBytes += Math.max(0, doneBytes - task.scannedBytes);
    task.scannedBytes = doneBytes;
  }

  /** Records that a scan has ended with the value of `part`. */
  #scannedPart(task: VertexTask, part: Pick<VertexTask, "context" | "vertex" | "key">): void {
    const { rates, hints, view } = this.#state;
    const { context, vertex } = part;
    this.#scanned(task, context.bytesOf(vertex));
    hints.add("scanned", part, view);
    if (context.isMeasurable(vertex, view)) rates.record(context.workOf(vertex), view.self, this.#shareRate(task));
  }

  /** Returns the bytes per millisecond of a scan, and adds that to the next hint. */
  #shareRate({ context, vertex, scannedBytes, startedAtMs }: VertexTask): number {
    const { jobs, nowMs } = this.#state;
    const bytesPerMs = scannedBytes / Math.max(1, nowMs - startedAtMs);
    const job = jobs.get(context.manifest.jobId);
    if (job?.idleReports !== undefined && job.context === context && vertex.kind === "range")
      job.rate = { job: context.manifest.jobId, file: vertex.file, bytesPerMs };
    return bytesPerMs;
  }

  done(key: VertexKey): void {
    const task = this.#state.tasks.get(key);
    if (task === undefined) return;
    if (task.isSpan) this.#scannedPart(task, task);
    this.#end(task);
    const { held } = this.#state;
    held.hold(key);
    for (const waiter of task.waiters) {
      if (waiter.kind === "puller") serveValue(this.#state, { ...waiter, key }, false);
      if (waiter.kind === "fetch") this.#fetches.computed(waiter.fetch, waiter.attempt);
    }
    // Store the value last, so that waiters are not delayed by the write.
    if (task.want.kind === "value") this.#state.emit({ kind: "keep", key });
    if (task.want.kind === "part") this.#retainBucket(task);
    held.release(key);
    this.#state.forgetUnheld(key);
  }

  /** Holds a small bucket until its job ends, so that another root need not have it merged again. */
  #retainBucket({ key, context }: VertexTask): void {
    const { options, protocol } = this.#state;
    const bytes = options.sizeOf(key)?.bytes;
    if (bytes !== undefined && bytes <= protocol.inlineBytes) this.#state.pin(context.manifest.jobId, key, bytes);
  }

  /** Refetches children whose values the store lost, up to {@link MAX_LOSSES} times. */
  childrenLost(key: VertexKey, lost: readonly VertexKey[]): void {
    const task = this.#state.tasks.get(key);
    if (task === undefined) return;
    task.losses += 1;
    if (task.losses > MAX_LOSSES) {
      this.failed(key, "failed", lostDetail(lost));
      return;
    }
    for (const child of task.children) if (lost.includes(child.key)) this.#fetches.abandon(child);
    task.refetch(lost);
    this.requestChildren(task);
    this.mergeIfComplete(task);
  }

  failed(key: VertexKey, failure: VertexFailure, detail: string): void {
    const task = this.#state.tasks.get(key);
    if (task === undefined) return;
    this.#end(task);
    // These failures are specific to one manifest. Another job may have been planned after the file changed.
    const isManifestSpecific = failure === "input-changed" || failure === "not-holder";
    for (const waiter of task.waiters) {
      if (isManifestSpecific && !isSameJob(waiter, task)) {
        this.#rejoin(waiter);
      } else if (waiter.kind === "puller") {
        this.#state.emit({ kind: "refuse", puller: waiter.puller, failure, detail });
      } else if (waiter.kind === "fetch") {
        this.#fetches.attemptFailed(waiter.fetch, waiter.attempt, failure, detail);
      }
    }
  }

  /**
   * Handles peers that no longer have this task's job. If none of the waiters belong to that job either, restarts the
   * task under a waiter's job.
   */
  rename(task: VertexTask): void {
    const ofJob = task.waiters.filter((waiter) => isSameJob(waiter, task));
    for (const waiter of ofJob) {
      const key = waiter.kind === "fetch" ? waiter.fetch.parent : undefined;
      const parent = key === undefined ? undefined : this.#state.tasks.get(key);
      if (parent !== undefined) this.rename(parent);
    }
    if (ofJob.length > 0 || this.#state.tasks.get(task.key) !== task) return;
    this.#end(task);
    for (const waiter of task.waiters) this.#rejoin(waiter);
  }

  /** Restarts the vertex for this waiter. Speculative scans are not restarted. */
  #rejoin(waiter: Waiter): void {
    if (waiter.kind === "own") return;
    const { context, vertex } = waiter.kind === "puller" ? waiter : waiter.fetch;
    this.join(context, vertex, waiter);
  }

  /** Removes waiters, and cancels tasks that have none left. */
  leave(isLeaving: (waiter: Waiter) => boolean): void {
    for (const task of [...this.#state.tasks.values()]) this.leaveTask(task, isLeaving);
  }

  /** With `keepsOwn`, even a speculative scan that has hardly begun continues. */
  leaveTask(task: VertexTask, isLeaving: (waiter: Waiter) => boolean, keepsOwn = false): void {
    const at = task.waiters.findIndex(isLeaving);
    if (at < 0) return;
    const [left] = task.waiters.splice(at, 1);
    // The requester got the value elsewhere, or its successor will ask again. Canceling an early scan loses little.
    const isEarly = task.isSpan && task.scannedBytes < EARLY_SCAN_FRACTION * task.bytes;
    const isPointless = !keepsOwn && left?.kind !== "own" && isEarly && !task.isWanted;
    if (task.waiters.length === 0 || isPointless) this.drop(task);
  }

  /** Cancels a task whose value is no longer needed. */
  drop(task: VertexTask): void {
    if (this.#state.tasks.get(task.key) !== task) return;
    if (task.state === "working") this.#state.emit({ kind: "cancel-task", key: task.key });
    this.#end(task);
  }

  #end(task: VertexTask): void {
    this.#state.tasks.delete(task.key);
    if (task.isSpan && task.state === "working") this.#scanning -= 1;
    for (const child of task.children) this.#fetches.abandon(child);
  }
}
