/** Computing one vertex, or a part of all its groups, on this node, for everyone here who waits for it. */

import type { JobId, NodeId, VertexKey } from "../../../base/ids.js";
import type { FinishedVertex, HashPart } from "../../../job/hash-part.js";
import { childrenOf, spansOf, type Vertex } from "../../../job/tree.js";
import type { Attempt } from "../fetching/attempt.js";
import { VertexFetch } from "../fetching/vertex-fetch.js";
import type { JobContext } from "../job-context.js";
import { refetched } from "../lost-values.js";
import type { Puller, VertexProgress } from "../reduction-events.js";
import { keyOfWant, type VertexWant, WHOLE } from "../vertex-want.js";
import { FirstRows } from "./first-rows.js";

/**
 * Who waits for a vertex:
 *
 * - `puller`: a peer that asked for it;
 * - `fetch`: this node, which needs it for a root or to merge it;
 * - `own`: nobody yet. This node owns the span, and has started it before anybody asked.
 *
 * Jobs over the same bytes share a task, but name its vertex differently: `context` and `vertex` are those of the waiter.
 */
export type Waiter =
  | {
      readonly kind: "puller";
      readonly puller: Puller;
      readonly context: JobContext;
      readonly vertex: Vertex;
      readonly want: VertexWant;
      progressAtMs: number;
      knowsOfQueue: boolean;
    }
  | { readonly kind: "fetch"; readonly fetch: VertexFetch; readonly attempt: Attempt }
  | { readonly kind: "own"; readonly jobId: JobId };

/** `queued`: a span that waits for a slot. `gathering`: children are being fetched. `working`: at the map pool. */
export type TaskState = "queued" | "gathering" | "working";

/**
 * How much of a part is asked for at a time. Mostly that is all of it: waiting for single answers takes longer than the data.
 * There is a limit because slices have no progress reports. A node that has to send very much would seem silent, and others
 * would scan its spans again.
 */
const OPEN_SLICE_BYTES = 16 * 1024 * 1024;
const MIN_OPEN_SLICES = 16;

export class VertexTask {
  readonly context: JobContext;
  readonly vertex: Vertex;
  readonly key: VertexKey;
  /** It is scanned. An opened span is merged from its children instead. */
  readonly isSpan: boolean;
  readonly isOpened: boolean;
  readonly bytes: number;
  waiters: Waiter[] = [];
  /** Whole values and parts have tasks. Slices are cut from values. */
  readonly want: VertexWant;
  children: readonly VertexFetch[];
  /** Children that are asked for at a time. */
  readonly #openChildren: number;
  /** For queries that need the first rows only; otherwise undefined. */
  readonly #first: FirstRows | undefined;
  state: TaskState;
  /** How often values of its children were lost from the store. */
  losses = 0;
  scannedBytes = 0;
  /** When the scan began. */
  begunAtMs = 0;
  /** Guards against asking for the children within asking for them. */
  isAsking = false;

  constructor(context: JobContext, vertex: Vertex, want: VertexWant, isOpened = false) {
    this.context = context;
    this.vertex = vertex;
    this.want = want;
    this.key = keyOfWant(context.keyOf(vertex), want);
    this.isOpened = isOpened;
    this.isSpan = want.kind === "value" && context.isSpan(vertex) && !isOpened;
    this.bytes = context.bytesOf(vertex);
    this.children = this.#childrenFor(want);
    this.#openChildren = want.kind === "part" ? openSlices(want) : this.children.length;
    this.#first = want.kind === "first" ? new FirstRows(want.rows) : undefined;
    this.state = this.isSpan ? "queued" : "gathering";
  }

  #childrenFor(want: VertexWant): readonly VertexFetch[] {
    const { context, vertex } = this;
    if (want.kind === "part") return slicesOfNodes(want).map((finished) => this.#fetchOfSlices(finished, want.part));
    if (want.kind === "first") return spansOf(context.shape, vertex).map((span) => this.#fetchOf(span, WHOLE));
    return this.isSpan ? [] : childrenOf(context.shape, vertex).map((child) => this.#fetchOf(child, want));
  }

  /** Slices of some partials of one node. */
  #fetchOfSlices(finished: readonly FinishedVertex[], part: HashPart): VertexFetch {
    const { context, vertex, key } = this;
    const [first] = finished;
    if (finished.length > 1 || first === undefined) {
      return new VertexFetch(context, vertex, key, { kind: "slices", part, finished }, first?.node);
    }
    return new VertexFetch(context, first.vertex, key, { kind: "slice", part, basis: first.basis }, first.node);
  }

  /** Fetches slices one by one that do not come together: some other node may have a partial, or compute it. */
  fetchApart(slices: VertexFetch): void {
    const { want } = slices;
    if (want.kind !== "slices") return;
    const apart = want.finished.map((finished) => this.#fetchOfSlices([finished], want.part));
    this.children = this.children.flatMap((child) => (child === slices ? apart : [child]));
  }

  #fetchOf(child: Vertex, want: VertexWant): VertexFetch {
    return new VertexFetch(this.context, child, this.key, want);
  }

  /** Children that may be asked for now. */
  get wantedChildren(): readonly VertexFetch[] {
    if (this.#first !== undefined) return this.#first.wanted(this.children);
    if (this.want.kind !== "part") return this.children;
    return this.children.filter((child) => !child.isDone).slice(0, this.#openChildren);
  }

  /** The children to merge, once they are all there; otherwise undefined. `rowsOf` counts the rows of a finished child. */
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

  /** Asks for the bytes of the children of which only the place is known. */
  wantWholeChildren(): void {
    this.children = this.children.map((child) => {
      return child.finished === undefined ? child : this.#fetchOf(child.vertex, WHOLE);
    });
  }

  /** Whether somebody has asked for it. */
  get isWanted(): boolean {
    return this.waiters.some((waiter) => waiter.kind !== "own");
  }

  get doneBytes(): number {
    return this.isSpan ? this.scannedBytes : this.children.reduce((sum, child) => sum + child.doneBytes, 0);
  }

  /** The report for pullers; `queuedBytes` and `scannedBytes` are those of the whole node. */
  progress(queuedBytes: number, scannedBytes: number): VertexProgress {
    const isWaiting = this.state === "queued";
    const { doneBytes } = this;
    const below = this.children.reduce((sum, child) => sum + child.activity, 0);
    return { doneBytes, queuedBytes, isWaiting, activity: isWaiting ? scannedBytes : doneBytes + below };
  }
}

/** By the nodes that have them, in answers of {@link OPEN_SLICE_BYTES} at most, unless one slice has more. */
function slicesOfNodes({ part, finished }: Extract<VertexWant, { kind: "part" }>): readonly FinishedVertex[][] {
  const answers: FinishedVertex[][] = [];
  const open = new Map<NodeId, { readonly slices: FinishedVertex[]; bytes: number }>();
  for (const each of finished) {
    const bytes = part.only !== undefined ? 0 : each.bytes / 2 ** part.bits;
    let answer = open.get(each.node);
    if (answer === undefined || answer.bytes + bytes > OPEN_SLICE_BYTES) {
      answer = { slices: [], bytes: 0 };
      answers.push(answer.slices);
      open.set(each.node, answer);
    }
    answer.slices.push(each);
    answer.bytes += bytes;
  }
  return answers;
}

function openSlices({ part, finished }: Extract<VertexWant, { kind: "part" }>): number {
  const bytes = finished.reduce((sum, each) => sum + each.bytes, 0) / 2 ** part.bits;
  return Math.max(MIN_OPEN_SLICES, Math.ceil((finished.length * OPEN_SLICE_BYTES) / Math.max(1, bytes)));
}
