/**
 * A vertex that this node needs, and its requests to other nodes. When all attempts are overdue, {@link
 * VertexFetch.next} picks the next candidate, whether the others crashed, hung or are merely slow. The first reply
 * wins. After the last candidate, it backs off and starts over for as long as the job runs.
 */

import type { NodeId, VertexKey } from "../../../base/ids.js";
import type { FinishedVertex } from "../../../job/hash-bucket.js";
import type { ManifestEntry } from "../../../job/manifest-entry.js";
import { filesOf, spansOf, type Vertex } from "../../../job/tree.js";
import type { View } from "../../member.js";
import type { JobContext } from "../job-context.js";
import type { Pull, VertexFailure, VertexProgress } from "../reduction-events.js";
import type { SpeedClasses } from "../speeds/member-loads.js";
import { isShuffled, keyOfWant, type VertexWant, WHOLE } from "../vertex-want.js";
import { Attempt, type AttemptContext, isResponsive, type SpanMeasurement } from "./attempt.js";
import type { FileRefusals } from "./file-refusals.js";

/** The reason why a node cannot supply the vertex. */
export interface ReportedFailure {
  readonly failure: VertexFailure;
  readonly detail: string;
}

const NONE: readonly Attempt[] = [];

/** Rounds in which every candidate must reply `failed` before the vertex fails. */
const FAILED_ROUNDS = 3;

export class VertexFetch {
  readonly context: JobContext;
  readonly vertex: Vertex;
  readonly want: VertexWant;
  readonly key: VertexKey;
  /** Key of the local task that would compute it. A slice is cut from the value of its vertex. */
  readonly taskKey: VertexKey;
  /** Key of the task that needs it. Undefined for a root. */
  readonly parent: VertexKey | undefined;
  readonly bytes: number;
  readonly isSpan: boolean;
  /** The first file of a span. Undefined for a higher vertex. */
  readonly file: ManifestEntry | undefined;
  readonly work: string;
  readonly attempts: Attempt[] = [];
  isDone = false;
  /** When the vertex was first requested, or a report last showed progress. A retry does not change it. */
  advancedAtMs: number | undefined;
  #lastActivity = 0;
  /** The span is merged from its children instead of being scanned, so its rate measures no single node. */
  isSplit = false;
  /** The final scan rate. Undefined for a cached value. */
  #measured: SpanMeasurement | undefined;
  /** The locations of a value that is too large to send. */
  finished: readonly FinishedVertex[] | undefined;
  /** The node that supplied the value. */
  source: NodeId | undefined;
  /** A node that is known to have the value, or is expected to compute it. */
  #holder: NodeId | undefined;
  /** The node that has cached the span, how long no other node is tried, and when the pull may be repeated. */
  #cached: { readonly node: NodeId; readonly untilMs: number; retryAtMs: number } | undefined;
  /** Bytes scanned by attempts that lost the race. */
  #wastedBytes = 0;
  #spans: number | undefined;
  /** Cached per view, because every tick needs them. */
  #candidates: { readonly view: View; readonly nodes: readonly NodeId[] } | undefined;
  #round = 0;
  #tried = new Set<NodeId>();
  #pauseUntilMs = 0;
  /** The last failure reported by each node. */
  readonly #failures = new Map<NodeId, ReportedFailure>();

  constructor(
    context: JobContext,
    vertex: Vertex,
    parent: VertexKey | undefined,
    want: VertexWant = WHOLE,
    holder?: NodeId,
  ) {
    this.context = context;
    this.vertex = vertex;
    this.parent = parent;
    this.want = want;
    this.#holder = holder;
    const vertexKey = context.keyOf(vertex);
    this.key = keyOfWant(vertexKey, want);
    this.taskKey = want.kind === "value" || want.kind === "slice" ? vertexKey : this.key;
    this.bytes =
      want.kind === "slices"
        ? want.finished.reduce((sum, finished) => sum + context.bytesOf(finished.vertex), 0)
        : context.bytesOf(vertex);
    this.isSpan = want.kind === "value" && context.isSpan(vertex);
    this.file = this.isSpan ? context.manifest.files[filesOf(context.shape, vertex).first] : undefined;
    this.work = context.workOf(vertex);
  }

  /** Returns a fresh fetch of the same vertex. */
  fresh(): VertexFetch {
    return new VertexFetch(this.context, this.vertex, this.parent, this.want, this.#holder);
  }

  /** Whether no node has been tried yet. */
  get isNew(): boolean {
    return this.#round === 0 && this.#tried.size === 0;
  }

  /** Tries this node first, unless another one is known to be better. */
  prefer(node: NodeId | undefined): void {
    this.#holder ??= node;
  }

  /** Tries this peer first, and waits longer for it, because any other node would have to scan the span. */
  expectCachedAt(node: NodeId, { nowMs, view, protocol }: AttemptContext): void {
    if (node === view.self || !this.candidates(view).includes(node)) return;
    this.#cached = { node, untilMs: nowMs + protocol.pullStallMs, retryAtMs: nowMs };
  }

  /** Tests whether to wait for the hinted peer, which may still be fetching the job's record. Progress means a cache miss. */
  #awaitsCache({ nowMs, alive }: AttemptContext): boolean {
    if (this.#cached === undefined) return false;
    const { node, untilMs } = this.#cached;
    const hasFailed = (this.#failures.get(node)?.failure ?? "unknown-job") !== "unknown-job";
    const hasReported = this.attempts.some(({ progress }) => progress !== undefined);
    return nowMs < untilMs && alive.has(node) && !hasFailed && !hasReported;
  }

  /** Number of spans at or below the vertex. */
  get spans(): number {
    this.#spans ??= spansOf(this.context.shape, this.vertex).length;
    return this.#spans;
  }

  get doneBytes(): number {
    if (this.isDone) return this.bytes;
    let max = 0;
    for (const { progress } of this.attempts) if (progress !== undefined) max = Math.max(max, progress.doneBytes);
    return max;
  }

  /** A counter that changes as long as any attempt makes progress. */
  get activity(): number {
    if (this.isDone) return this.bytes;
    let sum = 0;
    for (const { progress } of this.attempts) sum += progress?.activity ?? 0;
    return sum;
  }

  /** Returns the attempt at which the span is queued, or undefined if any other node is working on it. */
  waiting(context: AttemptContext): Attempt | undefined {
    let only: Attempt | undefined;
    for (const attempt of this.attempts) {
      if (attempt.isVerySlow || !this.isLive(attempt, context)) continue;
      if (only !== undefined) return undefined;
      only = attempt;
    }
    return only?.progress?.isWaiting === true ? only : undefined;
  }

  /**
   * Returns the rate of the fastest scan that is done or has run for `minMs`. Undefined for cached or merged values.
   */
  measure(minMs: number): SpanMeasurement | undefined {
    if (this.isDone) return this.#measured;
    let fastest: SpanMeasurement | undefined;
    for (const attempt of this.attempts) {
      const measure = this.measureOf(attempt, minMs);
      if (measure !== undefined && (fastest === undefined || measure.rate > fastest.rate)) fastest = measure;
    }
    return fastest;
  }

  /** Returns the current rate of one attempt. */
  measureOf(attempt: Attempt, minMs: number): SpanMeasurement | undefined {
    return this.isSpan && !this.isSplit ? attempt.measure(minMs) : undefined;
  }

  /** Returns the attempts that are not overdue. */
  liveAttempts(context: AttemptContext): readonly Attempt[] {
    return this.attempts.filter((attempt) => this.isLive(attempt, context));
  }

  /** Tests whether an attempt reported recently or has only just started. */
  isLive(attempt: Attempt, context: AttemptContext): boolean {
    return !this.#isOverdue(attempt, context);
  }

  #isOverdue(attempt: Attempt, context: AttemptContext): boolean {
    const { want } = this;
    const { pullSilenceMs, pullStallMs } = context.protocol;
    if (!isShuffled(want)) return attempt.isOverdue(context, pullSilenceMs);
    // Without a node that has partials, another one would have to compute them again, even to merge a bucket.
    const hasPartials = want.kind !== "part" || want.finished.some(({ node }) => node === attempt.node);
    return attempt.isShuffleOverdue(context, hasPartials ? pullStallMs : pullSilenceMs);
  }

  /**
   * Returns other nodes to try, best first, excluding those that are working on the vertex or refused it. Silent nodes
   * come last, since their request may have been lost.
   */
  otherCandidates(context: AttemptContext): readonly NodeId[] {
    const applyProgress = new Set(this.liveAttempts(context).map(({ node }) => node));
    const busy = this.#busyNodes(context);
    const isOpen = (node: NodeId): boolean => !applyProgress.has(node) && !busy.has(node) && !this.isRefusedBy(node);
    const others = this.candidates(context.view).filter(isOpen);
    const silent = new Set(this.attempts.map(({ node }) => node));
    return [...others.filter((node) => !silent.has(node)), ...others.filter((node) => silent.has(node))];
  }

  /** Returns the number of bytes currently known to be scanned twice. */
  extraBytes(context: AttemptContext): number {
    if (this.isDone) return this.#wastedBytes;
    const applyProgress = this.liveAttempts(context);
    const working = applyProgress.filter(({ progress, isVerySlow }) => progress?.isWaiting !== true && !isVerySlow);
    return Math.max(0, working.length - 1) * this.bytes;
  }

  /**
   * Records that `source` supplied the value. `by` is the attempt that computed it, or undefined for a cached value.
   */
  finish(by: Attempt | undefined, source: NodeId, nowMs: number): void {
    this.isDone = true;
    this.source = source;
    const losers = this.attempts.filter((attempt) => attempt !== by);
    this.#wastedBytes = losers.reduce((sum, { progress }) => sum + (progress?.doneBytes ?? 0), 0);
    if (by === undefined || this.isSplit) return;
    const rate = this.bytes / Math.max(1, nowMs - by.startedAtMs);
    this.#measured = { node: by.node, doneBytes: this.bytes, rate };
  }

  /** Returns the nodes to try, in order. */
  candidates(view: View): readonly NodeId[] {
    if (this.#candidates?.view !== view) this.#candidates = { view, nodes: this.#findCandidates(view) };
    return this.#candidates.nodes;
  }

  #findCandidates(view: View): readonly NodeId[] {
    const { want, context, vertex } = this;
    if (want.kind === "part")
      return this.#isShortlisted ? [view.self] : context.placement(view).candidatesOfBucket(want.part);
    const holder = view.members.find(({ id }) => id === this.#holder);
    if (want.kind === "slices") return holder?.state === "alive" || holder?.state === "suspect" ? [holder.id] : [];
    const nodes = context.candidatesOf(vertex, view);
    // For a value, the holder is only asked first. It may be unable to read the file by now.
    return holder?.state === "alive" && want.kind !== "value"
      ? [holder.id, ...nodes.filter((node) => node !== holder.id)]
      : nodes;
  }

  /** Tests whether a batch of slices has failed because its node is gone or stalled. */
  isBatchFailed(context: AttemptContext): boolean {
    if (this.want.kind !== "slices" || this.isDone) return false;
    const isLate = this.attempts.some((attempt) => this.#isOverdue(attempt, context));
    return isLate || !this.candidates(context.view).some((node) => isResponsive(node, context));
  }

  /** Returns the next candidate, if another attempt is due. */
  next(context: AttemptContext, { slow, fast }: SpeedClasses, refusals: FileRefusals): NodeId | undefined {
    const { nowMs, view, protocol } = context;
    if (this.isDone || nowMs < this.#pauseUntilMs) return undefined;
    if (this.#cached !== undefined && this.#awaitsCache(context)) {
      if (this.attempts.length > 0 || nowMs < this.#cached.retryAtMs) return undefined;
      this.#cached.retryAtMs = nowMs + protocol.pullProgressMs;
      return this.#cached.node;
    }
    if (this.shouldCheckLocally(view)) return view.self;
    if (this.#isHolderFirst(context)) return this.#holder;
    let isAwaited = false;
    for (const attempt of this.attempts) {
      if (this.#isOverdue(attempt, context)) continue;
      if (!slow.has(attempt.node) || !this.#isOnlyMerged(attempt)) return undefined;
      isAwaited = true;
    }
    const candidates = this.candidates(view);
    const busy = this.#busyNodes(context);
    const untried = candidates.filter((node) => !this.#tried.has(node) && !busy.has(node));
    // Switching does not help if all candidates are slow.
    if (isAwaited && untried.every((node) => slow.has(node))) return undefined;
    const { file } = this;
    const isBackingOff = (node: NodeId): boolean =>
      file !== undefined && this.isRefusedBy(node) && refusals.isBackingOff(file, node, nowMs);
    const open = untried.filter((node) => !isBackingOff(node));
    if (open.length > 0) return this.#choose(open, fast, slow);
    if (untried.length > 0 || candidates.every((node) => busy.has(node))) return undefined;
    this.#round += 1;
    this.#tried = new Set();
    this.#pauseUntilMs = nowMs + Math.min(protocol.retryMaxMs, protocol.retryMinMs * 2 ** Math.min(this.#round - 1, 8));
    return undefined;
  }

  /**
   * Returns the nodes that may be working on the vertex. They are not asked again, because a second request would abort
   * that work. A node that has never reported counts as busy for less time, since the request may have been lost. That
   * time doubles with every round.
   */
  #busyNodes({ nowMs, protocol: { pullLostMs, pullSilenceMs } }: AttemptContext): ReadonlySet<NodeId> {
    const firstReportMs = Math.min(pullLostMs, pullSilenceMs * 2 ** Math.min(this.#round, 8));
    const isBusy = ({ pull, progress, reportedAtMs }: Attempt): boolean =>
      pull === undefined || nowMs - reportedAtMs < (progress === undefined ? firstReportMs : pullLostMs);
    return new Set(this.attempts.filter(isBusy).map(({ node }) => node));
  }

  /**
   * Tests whether to go straight to the known holder. Even a slow one cuts a slice sooner than another node scans the vertex,
   * and computing candidates would be slow for thousands of slices.
   */
  #isHolderFirst(context: AttemptContext): boolean {
    const isFirst = this.#tried.size === 0 && this.attempts.length === 0;
    return this.#holder !== undefined && isFirst && isResponsive(this.#holder, context);
  }

  /** Prefers the owner of a span, which has already started it, and then fast nodes. */
  #choose(untried: readonly NodeId[], fast: ReadonlySet<NodeId>, slow: ReadonlySet<NodeId>): NodeId | undefined {
    const isFirst = this.#tried.size === 0;
    if (isFirst && this.isSpan) return untried[0];
    const known = isFirst ? undefined : untried.find((node) => fast.has(node));
    return known ?? untried.find((node) => !slow.has(node)) ?? untried[0];
  }

  /**
   * Tests whether this node should compute the vertex itself after a peer reported changed input. Nodes that cannot
   * reach a holder never detect the change, so trying them one by one would be slow.
   */
  shouldCheckLocally(view: View): boolean {
    const { self } = view;
    if (this.#failures.size === 0 || !this.#isAboveSpans) return false;
    if (this.#tried.has(self) || !this.candidates(view).includes(self)) return false;
    if (this.attempts.some((attempt) => attempt.pull === undefined)) return false;
    return [...this.#failures.values()].some(({ failure }) => failure === "input-changed");
  }

  get #isAboveSpans(): boolean {
    return this.want.kind === "value" && !this.isSpan;
  }

  /** Records a new attempt. Returns the previous attempt at that node, which the caller must end. */
  begin(node: NodeId, pull: Pull | undefined, isMove: boolean, nowMs: number): Attempt | undefined {
    const at = this.attempts.findIndex((attempt) => attempt.node === node);
    const [replaced] = at < 0 ? [] : this.attempts.splice(at, 1);
    this.#tried.add(node);
    this.advancedAtMs ??= nowMs;
    this.attempts.push(new Attempt(node, pull, isMove, nowMs));
    return replaced;
  }

  /**
   * Records a progress report and returns attempts that the caller must end. After a move, that is the attempt still
   * queued when the other one starts, or the new attempt if it is queued as well.
   */
  applyProgress(attempt: Attempt, progress: VertexProgress, nowMs: number): readonly Attempt[] {
    const wasWaiting = attempt.progress?.isWaiting === true;
    if (!attempt.update(progress, nowMs)) return NONE;
    if (progress.activity !== this.#lastActivity) this.advancedAtMs = nowMs;
    this.#lastActivity = progress.activity;
    if (progress.isWaiting) return attempt.isMove ? [attempt] : NONE;
    if (this.attempts.length === 1 && this.attempts[0] === attempt) return NONE;
    const others = this.attempts.filter((other) => other !== attempt);
    if (attempt.isMove) return others.filter((other) => other.progress?.isWaiting === true);
    return wasWaiting ? others.filter((other) => other.isMove) : NONE;
  }

  /** Removes an attempt. */
  drop(attempt: Attempt): void {
    this.attempts.splice(this.attempts.indexOf(attempt), 1);
  }

  failed(attempt: Attempt, failure: VertexFailure, detail: string): void {
    this.drop(attempt);
    this.#failures.set(attempt.node, { failure, detail });
  }

  /** Tests whether the node refused the vertex. Being unreachable is not a refusal. */
  isRefusedBy(node: NodeId): boolean {
    const failure = this.#failures.get(node)?.failure;
    return failure === "not-holder" || failure === "input-changed" || failure === "failed" || failure === "code-failed";
  }

  /**
   * Returns the reason why the vertex is permanently unavailable, or undefined if it may still arrive. It is
   * unavailable if:
   *
   * - Every candidate reports changed input.
   * - Every candidate has failed for {@link FAILED_ROUNDS} rounds, or once for a shortlist.
   * - It is above the spans, and changed input is reported by this node, or by a peer after a full round. Such a report
   *   means that every holder confirmed the change.
   * - `failFast` is set and any node fails.
   * - The job's own code has failed on any node.
   */
  verdict(view: View, failFast: boolean): ReportedFailure | undefined {
    const ofCode = [...this.#failures.values()].find(({ failure }) => failure === "code-failed");
    if (ofCode !== undefined && this.context.manifest.request.code !== undefined) return ofCode;
    const failures = this.candidates(view).map((node) => this.#failures.get(node));
    const first = failures.find((reported) => reported !== undefined);
    if (first === undefined) return undefined;
    const areAll = (failure: VertexFailure): boolean => failures.every((reported) => reported?.failure === failure);
    if (failFast || areAll("input-changed")) return first;
    const own = this.#failures.get(view.self);
    if (this.#isAboveSpans && own?.failure === "input-changed") return own;
    const changed = failures.find((reported) => reported?.failure === "input-changed");
    if (changed !== undefined && !this.isSpan && this.#round > 0) return changed;
    return areAll("failed") && (this.#isShortlisted || this.#round >= FAILED_ROUNDS) ? first : undefined;
  }

  get #isShortlisted(): boolean {
    return this.want.kind === "part" && this.want.part.only !== undefined;
  }

  /** Tests whether the node has all the children and only has to merge them. */
  #isOnlyMerged({ progress }: Attempt): boolean {
    const { want, isSpan, bytes } = this;
    const isBounded = want.kind === "value" && want.inlineBytes !== undefined && !isSpan;
    return isBounded && progress !== undefined && progress.doneBytes >= bytes;
  }
}
