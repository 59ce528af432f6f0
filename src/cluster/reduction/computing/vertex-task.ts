/** The local computation of one vertex or hash bucket, shared by all its waiters. */

import type { JobId, VertexKey } from "../../../base/ids.js";
import type { HashBucket } from "../../../job/hash-bucket.js";
import { childrenOf, spansOf, type Vertex, withoutRun } from "../../../job/tree.js";
import type { View } from "../../member.js";
import type { Attempt } from "../fetching/attempt.js";
import { VertexFetch } from "../fetching/vertex-fetch.js";
import type { JobContext } from "../job-context.js";
import { refetched } from "../lost-values.js";
import type { Puller, VertexProgress } from "../reduction-events.js";
import { isBucket, keyOfWant, type VertexWant, WHOLE } from "../vertex-want.js";
import type { Expansion } from "./expansion.js";
import { FirstRows } from "./first-rows.js";
import type { Split } from "./run-pieces.js";
import { batchesOf, openBatches, type SliceBatch } from "./slice-batches.js";

/**
 * A consumer of a vertex:
 *
 * - `puller`: a peer that requested it.
 * - `fetch`: this node, which needs it as a root or as a child to merge.
 * - `own`: no consumer yet. This node owns the span and started it speculatively.
 *
 * Jobs over the same bytes share a task but name its vertex differently, so `context` and `vertex` are the waiter's.
 */
export type Waiter =
  | {
      readonly kind: "puller";
      readonly puller: Puller;
      readonly context: JobContext;
      readonly vertex: Vertex;
      readonly want: VertexWant;
      /** The first one is sent on the next tick, so that the requester sees a queue early. */
      hasHeartbeat: boolean;
      /** No start report has been sent. */
      awaitsStart: boolean;
    }
  | { readonly kind: "fetch"; readonly fetch: VertexFetch; readonly attempt: Attempt }
  | { readonly kind: "own"; readonly jobId: JobId };

/** `queued`: a span waiting for a slot. `gathering`: fetching the children. `working`: running in the executor. */
export type TaskState = "queued" | "gathering" | "working";

export class VertexTask {
  readonly context: JobContext;
  readonly vertex: Vertex;
  readonly key: VertexKey;
  /** The vertex is scanned. A split span is merged from its children instead. */
  readonly isSpan: boolean;
  readonly isSplit: boolean;
  readonly bytes: number;
  waiters: Waiter[] = [];
  /** Whole values and buckets have tasks. Slices are cut from values. */
  readonly want: VertexWant;
  children: readonly VertexFetch[];
  /** Maximum number of children requested concurrently. */
  readonly #openChildren: number;
  /** Set only for queries that need just the first rows. */
  readonly #first: FirstRows | undefined;
  state: TaskState;
  /** How often the store lost a child's value. */
  losses = 0;
  scannedBytes = 0;
  /** When the scan started. */
  startedAtMs = 0;
  /** The scan of a run has been told to end after its current span. */
  isStopping = false;
  /** The span belongs to a run that was stopped here, so it keeps the run's place in the queue. */
  isResumed = false;
  /** Guards against reentrant requests for the children. */
  isRequesting = false;

  constructor(context: JobContext, vertex: Vertex, want: VertexWant, view: View, division?: Split | Expansion) {
    const isSplit = division !== undefined && "pieces" in division;
    const expansion = isSplit ? undefined : division;
    this.context = context;
    this.vertex = vertex;
    this.want = want;
    this.key = keyOfWant(context.keyOf(vertex), want);
    this.isSplit = isSplit;
    this.isSpan = want.kind === "value" && context.isSpan(vertex) && division === undefined;
    this.bytes = context.bytesOf(vertex);
    this.children =
      expansion?.vertices.map((child) => new VertexFetch(expansion.context, child, this.key)) ??
      (isSplit
        ? division.pieces.map(
            (piece, at) =>
              new VertexFetch(context, piece, this.key, want, division.holders?.[at % division.holders.length]),
          )
        : this.#childrenFor(want, view));
    this.#openChildren = isBucket(want) ? openBatches(want) : this.children.length;
    const firstRows = want.kind === "first" ? want.rows : expansion?.firstRows;
    this.#first = firstRows === undefined ? undefined : new FirstRows(firstRows);
    this.state = this.isSpan ? "queued" : "gathering";
  }

  #childrenFor(want: VertexWant, view: View): readonly VertexFetch[] {
    const { context, vertex } = this;
    if (isBucket(want)) {
      return batchesOf(want, context.placement(view)).map((batch) => this.#fetchOfSlices(batch, want.part));
    }
    // The first rows are usually in far less than a run.
    if (want.kind === "first")
      return spansOf(context.shape, vertex)
        .flatMap(withoutRun)
        .map((span) => this.#fetchOf(span, WHOLE));
    return this.isSpan ? [] : childrenOf(context.shape, vertex).map((child) => this.#fetchOf(child, want));
  }

  #fetchOfSlices({ finished, node }: SliceBatch, part: HashBucket): VertexFetch {
    const { context, vertex, key } = this;
    const [first] = finished;
    if (finished.length > 1 || first === undefined) {
      return new VertexFetch(context, vertex, key, { kind: "slices", part, finished }, node);
    }
    const { partialDigest } = first;
    return new VertexFetch(context, first.vertex, key, { kind: "slice", part, partialDigest }, node);
  }

  /**
   * Replaces a failed batch with one fetch per slice, since other nodes may have those partials or can compute them.
   */
  fetchSeparately(slices: VertexFetch): void {
    const { want } = slices;
    if (want.kind !== "slices") return;
    const separate = want.finished.map((each) => this.#fetchOfSlices({ finished: [each], node: each.node }, want.part));
    this.children = this.children.flatMap((child) => (child === slices ? separate : [child]));
  }

  #fetchOf(child: Vertex, want: VertexWant): VertexFetch {
    return new VertexFetch(this.context, child, this.key, want);
  }

  /** Whether only some children are requested at a time. */
  get isWindowed(): boolean {
    return this.#first !== undefined || isBucket(this.want);
  }

  /** The children that may be requested now. */
  get wantedChildren(): readonly VertexFetch[] {
    if (this.#first !== undefined) return this.#first.wanted(this.children);
    if (!isBucket(this.want)) return this.children;
    return this.children.filter((child) => !child.isDone).slice(0, this.#openChildren);
  }

  /**
   * Returns the children to merge, or undefined until they are all available. `rowsOf` counts the rows of a finished
   * child.
   */
  childrenToMerge(rowsOf: (key: VertexKey) => number): readonly VertexFetch[] | undefined {
    if (this.#first === undefined) return this.children.every((child) => child.isDone) ? this.children : undefined;
    const needed = this.#first.needed(this.children, rowsOf);
    return needed === undefined ? undefined : this.children.slice(0, needed);
  }

  /** Fetches the lost values again. */
  refetch(lost: readonly VertexKey[]): void {
    this.children = refetched(this.children, lost);
    this.#first?.restart();
    this.state = "gathering";
  }

  /** Requests the contents of children for which only a location is known. */
  wantWholeChildren(): void {
    this.children = this.children.map((child) => {
      return child.finished === undefined ? child : this.#fetchOf(child.vertex, WHOLE);
    });
  }

  /** Whether the task has been requested, as opposed to being speculative. */
  get isWanted(): boolean {
    return this.waiters.some((waiter) => waiter.kind !== "own");
  }

  get doneBytes(): number {
    return this.isSpan ? this.scannedBytes : this.children.reduce((sum, child) => sum + child.doneBytes, 0);
  }

  /** Builds a progress report. The arguments are totals for the node. */
  progress(queuedBytes: number, scannedBytes: number, executorActivity = 0): VertexProgress {
    const isWaiting = this.state === "queued";
    const { doneBytes } = this;
    const below = this.children.reduce((sum, child) => sum + child.activity, 0);
    // A merge has no measure of its own, whether it runs or waits for a thread.
    const merging = this.state === "working" && !this.isSpan ? executorActivity : 0;
    return { doneBytes, queuedBytes, isWaiting, activity: isWaiting ? scannedBytes : doneBytes + below + merging };
  }
}
