/**
 * The vertices that this node computes: each once, however many wait for it, and only as long as somebody does. If a child is
 * too large to be sent, the vertex is merged only for those who need the whole value. The others are told where its pieces
 * lie.
 */

import type { VertexKey } from "../../../base/ids.js";
import type { FinishedVertex } from "../../../job/hash-part.js";
import { manifestDigest } from "../../../job/manifest.js";
import { type Vertex, vertexName } from "../../../job/tree.js";
import type { Attempt } from "../fetching/attempt.js";
import type { VertexFetch } from "../fetching/vertex-fetch.js";
import type { JobContext } from "../job-context.js";
import { lostDetail, MAX_LOSSES } from "../lost-values.js";
import type { Puller, VertexFailure, VertexProgress } from "../reduction-events.js";
import type { ReductionState } from "../reduction-state.js";
import { queuedBytesOf } from "../root-progress.js";
import { isWhole, keyOfWant, type VertexWant, WHOLE } from "../vertex-want.js";
import { ScanTurns } from "./scan-turns.js";
import { VertexTask, type Waiter } from "./vertex-task.js";

/** If nobody waits for a scan any longer, it ends if it has read less than this share, and otherwise goes on. */
const YOUNG_SHARE = 0.1;

/** Pieces that a vertex may be listed as; with more it is merged. Each node that merges a part gets the list. */
const MAX_FINISHED = 4096;
/** Pieces that one message can list with their leaders, which take 2 KiB each. */
const MAX_LED = 1024;
/** What the rows of all leaders may add to that. */
const MAX_ROWS_BYTES = 1024 * 1024;

function listed(pieces: readonly FinishedVertex[]): readonly FinishedVertex[] {
  if (pieces.length > MAX_LED) return pieces.map(({ leaders: _, ...piece }) => piece);
  const rowsBytes = pieces.reduce((sum, { leaders }) => sum + (leaders?.rows?.partial.length ?? 0), 0);
  return rowsBytes > MAX_ROWS_BYTES ? pieces.map(withoutRows) : pieces;
}

function withoutRows(piece: FinishedVertex): FinishedVertex {
  if (piece.leaders === undefined) return piece;
  const { rows: _, ...leaders } = piece.leaders;
  return { ...piece, leaders };
}

type ServedVertex = Pick<VertexTask, "context" | "vertex" | "key">;

const wantOf = (waiter: Waiter): VertexWant =>
  waiter.kind === "puller" ? waiter.want : waiter.kind === "fetch" ? waiter.fetch.want : WHOLE;

/** Whether the waiter and the task are of the same manifest, and so use the same names for vertices. */
function isOfSameJob(waiter: Waiter, task: VertexTask): boolean {
  if (waiter.kind === "own") return false;
  const { manifest } = waiter.kind === "puller" ? waiter.context : waiter.fetch.context;
  return manifestDigest(manifest) === manifestDigest(task.context.manifest);
}

/** The message for a slice of a partial with another basis. */
export const otherBasis = (vertex: Vertex): string =>
  `the partial of vertex ${vertexName(vertex)} is another one than was merged elsewhere`;

/** What tasks ask of the fetches of this node: those of their children, and those that wait for them. */
export interface TaskFetches {
  advance(fetch: VertexFetch): void;
  /** `by` computed the value of the fetch's vertex, or knows where it lies. */
  computed(fetch: VertexFetch, by: Attempt, finished?: readonly FinishedVertex[]): void;
  abandon(fetch: VertexFetch): void;
  /** How an attempt fares. */
  heard(fetch: VertexFetch, attempt: Attempt, progress: VertexProgress): void;
  attemptFailed(fetch: VertexFetch, attempt: Attempt, failure: VertexFailure, detail: string): void;
}

export class VertexTasks {
  readonly #state: ReductionState;
  readonly #fetches: TaskFetches;
  readonly #turns = new ScanTurns();
  #scanning = 0;

  constructor(state: ReductionState, fetches: TaskFetches) {
    this.#state = state;
    this.#fetches = fetches;
  }

  /** Adds a waiter to the task of a vertex. Starts the task if there is none. */
  join(context: JobContext, vertex: Vertex, waiter: Waiter): void {
    const { tasks } = this.#state;
    const want = this.#workFor(waiter);
    const key = keyOfWant(context.keyOf(vertex), want);
    const known = tasks.get(key);
    if (known !== undefined) {
      known.waiters.push(waiter);
      return;
    }
    const task = new VertexTask(context, vertex, want);
    task.waiters.push(waiter);
    tasks.set(key, task);
    this.askForChildren(task);
    this.mergeIfComplete(task);
  }

  /** Like {@link join}, but merges a span from its children instead of scanning it. A scan that has begun goes on. */
  open(context: JobContext, vertex: Vertex, waiter: Waiter): void {
    const { tasks } = this.#state;
    const want = this.#workFor(waiter);
    const key = keyOfWant(context.keyOf(vertex), want);
    const queued = tasks.get(key);
    if (queued !== undefined && queued.state !== "queued") {
      this.join(context, vertex, waiter);
      return;
    }
    const task = new VertexTask(context, vertex, want, true);
    task.waiters = [...(queued?.waiters ?? []), waiter];
    tasks.set(key, task);
    this.askForChildren(task);
    this.mergeIfComplete(task);
  }

  /** What to compute for a waiter. Who needs a whole vertex needs its children whole. */
  #workFor(waiter: Waiter): VertexWant {
    const want = wantOf(waiter);
    if (want.kind === "part" || want.kind === "first") return want;
    return isWhole(want) ? WHOLE : { kind: "value", inlineBytes: this.#state.options.protocol.inlineBytes };
  }

  /** Asks for children that were not asked for yet. Called again as answers come, if not all may be asked for at once. */
  askForChildren(task: VertexTask): void {
    if (task.isAsking) return;
    task.isAsking = true;
    const isOpen = (): boolean => task.state === "gathering" && this.#state.tasks.get(task.key) === task;
    const tried = new Set<VertexFetch>();
    const untried = (): readonly VertexFetch[] =>
      task.wantedChildren.filter((child) => child.attempts.length === 0 && !tried.has(child));
    // What was here at once makes room for more.
    for (let next = untried(); isOpen() && next.length > 0; next = untried()) {
      for (const child of next) {
        tried.add(child);
        if (isOpen()) this.#fetches.advance(child);
      }
    }
    task.isAsking = false;
  }

  /** Starts scans of waiting spans while there are free slots. */
  startScans(): void {
    while (this.#scanning < this.#state.options.scanSlots) {
      const task = this.#turns.next(this.#state.tasks.values());
      if (task === undefined) return;
      task.state = "working";
      task.begunAtMs = this.#state.nowMs;
      this.#scanning += 1;
      this.#tellBegun(task);
      const { manifest } = task.context;
      this.#state.emit({ kind: "scan", key: task.key, manifest, vertex: task.vertex });
    }
  }

  /** Tells those who know that the span waits: they might move it to another node. */
  #tellBegun(task: VertexTask): void {
    const { tasks, scannedBytes } = this.#state;
    const progress = task.progress(queuedBytesOf(tasks), scannedBytes);
    for (const waiter of [...task.waiters]) {
      if (waiter.kind === "fetch") this.#fetches.heard(waiter.fetch, waiter.attempt, progress);
      if (waiter.kind !== "puller" || !waiter.knowsOfQueue) continue;
      waiter.knowsOfQueue = false;
      this.#state.emit({ kind: "progress", puller: waiter.puller, progress });
    }
  }

  mergeIfComplete(task: VertexTask): void {
    if (task.state !== "gathering") return;
    const needed = task.childrenToMerge((key) => this.#state.options.sizeOf(key)?.groups ?? 0);
    if (needed === undefined) return;
    for (const child of task.children.slice(needed.length)) this.#fetches.abandon(child);
    task.children = needed;
    if (task.children.some((child) => child.finished !== undefined)) {
      this.#tellWhere(task);
      return;
    }
    task.state = "working";
    const children = task.children.map((child) => child.key);
    const { manifest } = task.context;
    const part = task.want.kind === "part" ? task.want.part : undefined;
    this.#state.emit({ kind: "merge", key: task.key, manifest, children, part, isOwn: this.#isOwn(task) });
  }

  /** Whether only this node needs the vertex, and no other one will cut slices from it. */
  #isOwn({ waiters, context: { manifest } }: VertexTask): boolean {
    const { options, view } = this.#state;
    const isCut = view.members.length > 1 && options.finishOf(manifest) !== undefined;
    return waiters.every((waiter) => {
      return waiter.kind === "fetch" && (!isCut || waiter.fetch.parent === undefined || isWhole(waiter.fetch.want));
    });
  }

  /**
   * A child is too large to be sent. Waiters that accept it are told where the pieces of the vertex lie. The others need the
   * whole value, and so do waiters of another job: the names of the pieces mean nothing to them.
   */
  #tellWhere(task: VertexTask): void {
    const canBeTold = (waiter: Waiter): boolean => !isWhole(wantOf(waiter)) && isOfSameJob(waiter, task);
    const finished = task.waiters.some(canBeTold) ? this.#finishedBelow(task) : undefined;
    const told = finished === undefined ? [] : task.waiters.filter(canBeTold);
    task.waiters = task.waiters.filter((waiter) => !told.includes(waiter));
    if (task.waiters.length === 0) {
      this.#end(task);
    } else {
      task.wantWholeChildren();
      this.askForChildren(task);
    }
    for (const waiter of told) {
      if (finished === undefined || waiter.kind === "own") continue;
      if (waiter.kind === "fetch") this.#fetches.computed(waiter.fetch, waiter.attempt, finished);
      else
        this.#state.emit({ kind: "serve-places", puller: waiter.puller, finished: listed(finished), isFound: false });
    }
  }

  /** The pieces of a vertex; undefined if one cannot be cut into slices, or if they are too many for one message. */
  #finishedBelow({ context, children }: VertexTask): readonly FinishedVertex[] | undefined {
    const { options, view } = this.#state;
    const all: FinishedVertex[] = [];
    for (const { finished, vertex, key, source } of children) {
      if (finished !== undefined) {
        all.push(...finished);
        continue;
      }
      const size = options.sizeOf(key, context.manifest);
      if (size === undefined) return undefined;
      all.push({ ...size, vertex, node: source ?? view.self });
      if (source === view.self) this.#state.lend(context.manifest.jobId, key, size.bytes);
    }
    return all.length > MAX_FINISHED ? undefined : all;
  }

  progressed(key: VertexKey, doneBytes: number): void {
    const task = this.#state.tasks.get(key);
    if (task !== undefined) this.#scanned(task, Math.min(doneBytes, task.bytes));
  }

  #scanned(task: VertexTask, doneBytes: number): void {
    this.#state.scannedBytes += Math.max(0, doneBytes - task.scannedBytes);
    task.scannedBytes = doneBytes;
  }

  #scannedWhole(task: VertexTask): void {
    const { paces, view, nowMs } = this.#state;
    this.#scanned(task, task.bytes);
    paces.note(task.context.workOf(task.vertex), view.self, task.bytes / Math.max(1, nowMs - task.begunAtMs));
  }

  done(key: VertexKey): void {
    const task = this.#state.tasks.get(key);
    if (task === undefined) return;
    if (task.isSpan) this.#scannedWhole(task);
    this.#end(task);
    const { held } = this.#state;
    held.hold(key);
    for (const waiter of task.waiters) {
      if (waiter.kind === "puller") this.serve({ ...waiter, key }, waiter.puller, waiter.want, false);
      if (waiter.kind === "fetch") this.#fetches.computed(waiter.fetch, waiter.attempt);
    }
    // Last, so that nobody who waits for the value waits for the store as well.
    if (task.want.kind === "value") this.#state.emit({ kind: "keep", key });
    held.release(key);
    this.#state.forgetUnheld(key);
  }

  /** The store has lost values of children: fetches them again, up to {@link MAX_LOSSES} times. */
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
    this.askForChildren(task);
    this.mergeIfComplete(task);
  }

  /** The keys of partials that are at hand as they were when they were listed, or one that is not. */
  keysOf(context: JobContext, finished: readonly FinishedVertex[]): readonly VertexKey[] | Vertex {
    const keys: VertexKey[] = [];
    for (const { vertex, basis } of finished) {
      const key = context.keyOf(vertex);
      if (this.#state.options.sizeOf(key)?.basis !== basis) return vertex;
      keys.push(key);
    }
    return keys;
  }

  /** Answers with slices of several partials that are here. */
  serveSlices(context: JobContext, puller: Puller, want: Extract<VertexWant, { kind: "slices" }>): void {
    const keys = this.keysOf(context, want.finished);
    if ("kind" in keys) this.#state.emit({ kind: "refuse", puller, failure: "failed", detail: otherBasis(keys) });
    else this.#state.emit({ kind: "serve-slices", puller, keys, manifest: context.manifest, part: want.part });
  }

  /** Answers a puller from a value that is here. */
  serve({ context, vertex, key }: ServedVertex, puller: Puller, want: VertexWant, isFound: boolean): void {
    const { options, view } = this.#state;
    if (want.kind === "slice") {
      if (options.sizeOf(key)?.basis !== want.basis) {
        this.#state.emit({ kind: "refuse", puller, failure: "failed", detail: otherBasis(vertex) });
        return;
      }
    }
    if (want.kind === "value" && want.inlineBytes !== undefined) {
      const size = options.sizeOf(key);
      if (size !== undefined && size.bytes > want.inlineBytes) {
        const led = options.sizeOf(key, context.manifest) ?? size;
        this.#state.lend(context.manifest.jobId, key, size.bytes);
        const finished = [{ ...led, vertex, node: view.self }];
        this.#state.emit({ kind: "serve-places", puller, finished, isFound });
        return;
      }
    }
    this.#state.emit({ kind: "serve", puller, key, manifest: context.manifest, vertex, want, isFound });
  }

  failed(key: VertexKey, failure: VertexFailure, detail: string): void {
    const task = this.#state.tasks.get(key);
    if (task === undefined) return;
    this.#end(task);
    // What a file is no longer is said of one manifest: another job's may have been made since.
    const isOfManifest = failure === "input-changed" || failure === "not-holder";
    for (const waiter of task.waiters) {
      if (isOfManifest && !isOfSameJob(waiter, task)) {
        this.#joinAnew(waiter);
      } else if (waiter.kind === "puller") {
        this.#state.emit({ kind: "refuse", puller: waiter.puller, failure, detail });
      } else if (waiter.kind === "fetch") {
        this.#fetches.attemptFailed(waiter.fetch, waiter.attempt, failure, detail);
      }
    }
  }

  /**
   * Peers no longer know the job of this task. If none of its waiters belong to that job either, the task starts again under the
   * job of a waiter.
   */
  rename(task: VertexTask): void {
    const ofJob = task.waiters.filter((waiter) => isOfSameJob(waiter, task));
    for (const waiter of ofJob) {
      const key = waiter.kind === "fetch" ? waiter.fetch.parent : undefined;
      const parent = key === undefined ? undefined : this.#state.tasks.get(key);
      if (parent !== undefined) this.rename(parent);
    }
    if (ofJob.length > 0 || this.#state.tasks.get(task.key) !== task) return;
    this.#end(task);
    for (const waiter of task.waiters) this.#joinAnew(waiter);
  }

  /** Starts the vertex again for this waiter. Spans that nobody asked for are not started twice. */
  #joinAnew(waiter: Waiter): void {
    if (waiter.kind === "own") return;
    const { context, vertex } = waiter.kind === "puller" ? waiter : waiter.fetch;
    this.join(context, vertex, waiter);
  }

  /** Removes waiters, and ends tasks that nobody waits for. */
  leave(isLeaving: (waiter: Waiter) => boolean): void {
    for (const task of [...this.#state.tasks.values()]) this.leaveTask(task, isLeaving);
  }

  leaveTask(task: VertexTask, isLeaving: (waiter: Waiter) => boolean): void {
    const at = task.waiters.findIndex(isLeaving);
    if (at < 0) return;
    const [left] = task.waiters.splice(at, 1);
    // Whoever asked has it from elsewhere, or is gone and will be followed by one who asks: little is lost.
    const isYoung = task.isSpan && task.scannedBytes < YOUNG_SHARE * task.bytes;
    const isPointless = left?.kind !== "own" && isYoung && !task.isWanted;
    if (task.waiters.length === 0 || isPointless) this.drop(task);
  }

  /** Ends a task whose value nobody needs. */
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
