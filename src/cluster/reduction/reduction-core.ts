/**
 * The state machine that computes the vertices of a job's tree. A node pulls the vertices that it needs and computes
 * those that it is asked for, by scanning a span or by merging one copy of each child. Concurrent requests for a vertex
 * share one computation.
 *
 * The core has no clock and does no I/O. For every input and tick, the driver runs:
 *
 *     for (const effect of core.step(nowMs, input)) apply(effect);
 */

import type { JobId, NodeId, VertexKey } from "../../base/ids.js";
import { ALL_BUCKETS, type FinishedVertex, hashBuckets } from "../../job/hash-bucket.js";
import { type Manifest, manifestDigest } from "../../job/manifest.js";
import type { View } from "../member.js";
import type { Waiter } from "./computing/vertex-task.js";
import type { VertexTasks } from "./computing/vertex-tasks.js";
import { Cover } from "./cover.js";
import { VertexFetch } from "./fetching/vertex-fetch.js";
import { VertexFetches } from "./fetching/vertex-fetches.js";
import { JobContext } from "./job-context.js";
import { lostDetail } from "./lost-values.js";
import { Previews } from "./previews.js";
import type { PulledWant, ReductionEffect, ReductionInput, VertexFailure } from "./reduction-events.js";
import { type ReductionOptions, ReductionState } from "./reduction-state.js";
import { bucketBitsFor, RootBuckets } from "./root-buckets.js";
import { doneByNode, doneBytesOf, doneSpansOf, queuedBytesOf } from "./root-progress.js";
import { type RunningJob, runningJob } from "./running-job.js";
import { shortlistOf } from "./shortlist.js";
import { OwnSlowness } from "./stragglers/own-slowness.js";
import { keyOfWant, type VertexWant, WHOLE } from "./vertex-want.js";

/** After this many failed bucketed merges, the root is merged whole. */
const MAX_BUCKET_FAILURES = 2;

type Input<Kind extends ReductionInput["kind"]> = Extract<ReductionInput, { kind: Kind }>;

export class ReductionCore {
  readonly #state: ReductionState;
  readonly #fetches: VertexFetches;
  readonly #tasks: VertexTasks;
  readonly #previews: Previews;
  readonly #slowness = new OwnSlowness();

  constructor(view: View, options: ReductionOptions) {
    this.#state = new ReductionState(view, options);
    this.#fetches = new VertexFetches(this.#state, {
      delivered: (fetch) => this.#delivered(fetch),
      failed: (fetch, failure, detail) => this.#fetchFailed(fetch, failure, detail),
    });
    this.#tasks = this.#fetches.tasks;
    this.#previews = new Previews(this.#state);
  }

  /** Handles one input and returns effects to apply in order. `nowMs` is monotonic. */
  step(nowMs: number, input: ReductionInput): readonly ReductionEffect[] {
    this.#state.effects = [];
    this.#state.nowMs = nowMs;
    this.#handle(input);
    this.#tasks.startScans();
    return this.#state.effects;
  }

  /** Returns the bytes scanned per node, for a job with a local root. */
  doneByNode(id: JobId): ReadonlyMap<NodeId, number> {
    const { jobs, tasks, view } = this.#state;
    const job = jobs.get(id);
    return job?.root === undefined ? new Map() : doneByNode(job.root, tasks, job.context.placement(view));
  }

  /** Tests whether this node scans below a quarter of the usual rate. See own-slowness.ts. */
  isSlow(nowMs: number): boolean {
    return this.#slowness.isSlow(nowMs);
  }

  /** Bytes of input queued on this node. */
  get queuedBytes(): number {
    return queuedBytesOf(this.#state.tasks);
  }

  get isBusy(): boolean {
    const { tasks, jobs, hints } = this.#state;
    return tasks.size > 0 || jobs.size > 0 || hints.hasUnsent || this.#fetches.hasOpenPulls || this.#previews.isBusy;
  }

  #handle(input: ReductionInput): void {
    switch (input.kind) {
      case "view":
        this.#state.view = input.view;
        this.#advanceAll();
        break;
      case "work":
        this.#onWork(input);
        break;
      case "cover":
        this.#onCover(input.jobId);
        break;
      case "cover-lost":
        this.#onCoverLost(input);
        break;
      case "rest":
        this.#onRest(input.jobId);
        break;
      case "pulled":
        this.#onPulled(input);
        break;
      case "value-lost":
        this.#compute(input);
        break;
      case "hint":
        this.#state.hints.receive(input.from, input.hint);
        break;
      case "cache-cleared":
        this.#state.hints.clear();
        break;
      case "puller-gone":
        this.#tasks.leave((waiter) => waiter.kind === "puller" && waiter.puller === input.puller);
        break;
      case "task-progress":
        this.#tasks.progressed(input.key, input.doneBytes);
        break;
      case "task-done":
        this.#tasks.done(input.key);
        break;
      case "children-lost":
        this.#tasks.childrenLost(input.key, input.children);
        break;
      case "task-failed":
        this.#tasks.failed(input.key, input.failure, input.detail);
        break;
      case "candidates-failed":
        this.#onCandidatesFailed(input.jobId);
        break;
      case "pull-progress":
        this.#fetches.pullProgressed(input.pull, input.progress);
        break;
      case "pull-done":
      case "pull-placed":
        this.#fetches.pullDone(input.pull, input.isFound, "finished" in input ? input.finished : undefined);
        break;
      case "pull-failed":
        this.#fetches.pullFailed(input.pull, input.failure, input.detail);
        break;
      case "preview":
        this.#previews.begin(input);
        break;
      case "preview-answered":
        this.#previews.answered(input.pull, input.key, input.doneBytes);
        break;
      case "preview-gone":
        this.#previews.withdraw(input.asker);
        break;
      case "tick":
        this.#onTick();
        break;
    }
  }

  #onTick(): void {
    this.#report();
    this.#slowness.update(this.#state);
    this.#advanceAll();
    this.#previews.advance();
    this.#state.sendHints();
  }

  #onWork({ manifest, root, isNew }: Input<"work">): void {
    const { jobs } = this.#state;
    const digest = manifestDigest(manifest);
    const known = jobs.get(manifest.jobId);
    if (known !== undefined && known.digest !== digest) this.#onRest(manifest.jobId);
    const job = jobs.get(manifest.jobId) ?? runningJob(new JobContext(manifest), digest);
    jobs.set(manifest.jobId, job);
    if (root && job.root === undefined) this.#fetchRoot(job);
    if (isNew && !job.hasSpeculated) this.#startOwnSpans(job);
  }

  #fetchRoot(job: RunningJob): void {
    const { context } = job;
    job.root = new VertexFetch(context, context.root, undefined, this.#wantOfRoot(job));
    this.#fetches.advance(job.root);
  }

  /**
   * Chooses what to request for the root:
   *
   * - `first`, for a query with LIMIT and no ORDER BY.
   * - The whole value, if a bucketed merge is impossible or has failed.
   * - `answer`, if an earlier job left it in the store.
   * - Otherwise the value, or its locations if it is large.
   */
  #wantOfRoot({ context, bucketFailures }: RunningJob): VertexWant {
    const { options } = this.#state;
    const rows = options.firstRowsOf(context.manifest);
    if (rows !== undefined && !context.isSpan(context.root)) return { kind: "first", rows };
    const finish = options.finishOf(context.manifest);
    if (finish === undefined || bucketFailures >= MAX_BUCKET_FAILURES) return WHOLE;
    const answer: VertexWant = { kind: "answer", finish };
    if (options.hasValue(keyOfWant(context.keyOf(context.root), answer))) return answer;
    return { kind: "value", inlineBytes: options.protocol.inlineBytes };
  }

  /** Merges a root that is too large for one node, from top-k candidates or by hash bucket. */
  #onLocated(job: RunningJob, finished: readonly FinishedVertex[]): void {
    const { context } = job;
    const { options } = this.#state;
    const finish = options.finishOf(context.manifest);
    if (finish === undefined) {
      this.#abandonBuckets(job, MAX_BUCKET_FAILURES);
      return;
    }
    const parts = hashBuckets(bucketBitsFor(finished, options.bucketBytesOf(context.manifest)));
    const order = parts.length > 1 && job.bucketFailures === 0 ? options.topKOrderOf(context.manifest) : undefined;
    const shortlist = order && shortlistOf(finished, order);
    if (shortlist?.partials !== undefined) {
      const { partials, threshold } = shortlist;
      const key = keyOfWant(context.keyOf(context.root), { kind: "answer", finish });
      this.#state.emit({ kind: "candidates-ready", manifest: context.manifest, key, partials, threshold });
      return;
    }
    const few = shortlist && [{ ...ALL_BUCKETS, only: shortlist.only, threshold: shortlist.threshold }];
    job.buckets = new RootBuckets(context, finished, few ?? parts, finish);
    this.#advanceBuckets(job);
  }

  /** The top-k candidates did not contain the whole result. */
  #onCandidatesFailed(jobId: JobId): void {
    const job = this.#state.jobs.get(jobId);
    if (job?.root !== undefined) this.#abandonBuckets(job, job.bucketFailures + 1);
  }

  #advanceBuckets({ buckets }: RunningJob): void {
    if (buckets === undefined || buckets.isOver) return;
    const { view, options } = this.#state;
    for (const fetch of buckets.wanted(view.members.length, options.protocol)) this.#fetches.advance(fetch);
    if (buckets.isOver || !buckets.isComplete) return;
    buckets.isOver = true;
    const keys = buckets.fetches.map((fetch) => fetch.key);
    this.#state.emit({ kind: "parts-ready", manifest: buckets.context.manifest, key: buckets.key, parts: keys });
  }

  /** Restarts the root. After {@link MAX_BUCKET_FAILURES}, it is merged whole, which needs more local memory. */
  #abandonBuckets(job: RunningJob, failures: number): void {
    job.bucketFailures = failures;
    this.#endRoot(job);
    this.#fetchRoot(job);
  }

  #endRoot(job: RunningJob): void {
    if (job.root !== undefined) this.#fetches.abandon(job.root);
    for (const fetch of job.buckets?.fetches ?? []) this.#fetches.abandon(fetch);
    job.buckets = undefined;
  }

  /**
   * Speculatively starts the spans that this node owns. This applies only to a new job, since others may have taken
   * over the spans of an older one, and not to a first-rows query, which may not need most spans.
   */
  #startOwnSpans(job: RunningJob): void {
    job.hasSpeculated = true;
    const { tasks, options, view } = this.#state;
    const { manifest } = job.context;
    const { jobId } = manifest;
    const own = job.context.placement(view).spansOwnedBy(view.self);
    if (own.length === 0 || options.firstRowsOf(manifest) !== undefined) return;
    for (const span of own) {
      const key: VertexKey = job.context.keyOf(span);
      const isCachedElsewhere = (this.#state.cachedAt(key) ?? view.self) !== view.self;
      if (tasks.has(key) || options.hasValue(key) || isCachedElsewhere) continue;
      this.#tasks.join(job.context, span, { kind: "own", jobId });
    }
  }

  #onCover(jobId: JobId): void {
    const job = this.#state.jobs.get(jobId);
    if (job === undefined || job.cover !== undefined) return;
    job.cover = new Cover(job.context, this.#state);
    this.#advanceCover(job.cover);
  }

  #onCoverLost({ jobId, keys }: Input<"cover-lost">): void {
    const cover = this.#state.jobs.get(jobId)?.cover;
    if (cover === undefined) return;
    const { manifest } = cover.context;
    const lost = cover.refetch(keys);
    if (lost === "too-often") {
      this.#state.emit({ kind: "root-failed", manifest, failure: "failed", detail: lostDetail(keys) });
      return;
    }
    for (const fetch of lost) this.#fetches.abandon(fetch);
    this.#advanceCover(cover);
  }

  #advanceCover(cover: Cover): void {
    if (cover.isOver) return;
    for (const late of cover.replaceLate()) this.#fetches.abandon(late);
    for (const fetch of cover.fetches) this.#fetches.advance(fetch);
    if (cover.isOver || !cover.isComplete) return;
    cover.isOver = true;
    const keys = cover.fetches.map((fetch) => fetch.key);
    const { doneBytes, missingFiles: missing } = cover;
    this.#state.emit({ kind: "cover-ready", manifest: cover.context.manifest, keys, doneBytes, missing });
  }

  #onRest(jobId: JobId): void {
    const job = this.#state.jobs.get(jobId);
    if (job === undefined) return;
    this.#state.jobs.delete(jobId);
    this.#endRoot(job);
    this.#state.unpinAll(job);
    for (const fetch of job.cover?.fetches ?? []) this.#fetches.abandon(fetch);
    this.#tasks.leave((waiter) => waiter.kind === "own" && waiter.jobId === jobId);
  }

  #onPulled({ puller, manifest, vertex, want: pulled = { kind: "value" } }: Input<"pulled">): void {
    const context = this.#state.contextOf(manifest);
    const want = this.#completed(manifest, pulled);
    if (want === undefined) {
      const detail = `job ${manifest.jobId} cannot be merged by hash bucket`;
      this.#state.emit({ kind: "refuse", puller, failure: "declined", detail });
      return;
    }
    if (want.kind === "slices") {
      const isLocal = want.finished.every(({ node }) => node === this.#state.view.self);
      if (isLocal) this.#tasks.serveSlices(context, puller, want);
      else this.#compute({ puller, manifest, vertex, want });
      return;
    }
    const vertexKey = context.keyOf(vertex);
    const key = want.kind === "part" ? keyOfWant(vertexKey, want) : vertexKey;
    if (!this.#state.options.hasValue(key)) {
      this.#compute({ puller, manifest, vertex, want });
      return;
    }
    this.#tasks.serve({ context, vertex, key }, puller, want, true);
    this.#state.forgetUnheld(key);
  }

  #compute({ puller, manifest, vertex, want }: Omit<Input<"value-lost">, "kind">): void {
    const { options, nowMs } = this.#state;
    // Send the first report on the next tick, so that the requester learns about a queue early.
    const progressAtMs = nowMs - options.protocol.pullProgressMs;
    const context = this.#state.contextOf(manifest);
    const waiter = { kind: "puller" as const, puller, context, vertex, want, progressAtMs, sawQueued: false };
    this.#tasks.join(context, vertex, waiter);
  }

  #completed(manifest: Manifest, want: PulledWant): VertexWant | undefined {
    if (want.kind === "value" && want.inlineBytes === undefined) return want;
    const finish = this.#state.options.finishOf(manifest);
    if (finish === undefined) return undefined;
    return want.kind === "part" ? { ...want, finish } : want;
  }

  #advanceAll(): void {
    for (const job of this.#state.jobs.values()) {
      if (job.root !== undefined) this.#fetches.advance(job.root);
      this.#advanceBuckets(job);
      if (job.cover !== undefined) this.#advanceCover(job.cover);
    }
    this.#fetches.advanceChildren();
  }

  /** Handles the arrival of a root, a bucket or a vertex of a cover. */
  #delivered(fetch: VertexFetch): void {
    const { manifest } = fetch.context;
    const job = this.#state.jobs.get(manifest.jobId);
    if (job?.cover?.fetches.includes(fetch)) this.#advanceCover(job.cover);
    if (job?.buckets?.fetches.includes(fetch)) this.#advanceBuckets(job);
    if (job?.root !== fetch) return;
    this.#reportRoot(job);
    if (fetch.finished === undefined) this.#state.emit({ kind: "root-ready", manifest, key: fetch.key });
    else this.#onLocated(job, fetch.finished);
  }

  #fetchFailed(fetch: VertexFetch, failure: VertexFailure, detail: string): void {
    const { manifest } = fetch.context;
    const job = this.#state.jobs.get(manifest.jobId);
    if (job?.buckets?.fetches.includes(fetch)) this.#abandonBuckets(job, job.bucketFailures + 1);
    if (job?.root !== fetch) return;
    this.#state.emit({ kind: "root-failed", manifest, failure, detail });
  }

  /** Sends heartbeats to pullers, and the progress of local roots to the job core. */
  #report(): void {
    const { tasks, nowMs, options, scannedBytes } = this.#state;
    const queuedBytes = queuedBytesOf(tasks);
    const isDue = (waiter: Waiter): boolean =>
      waiter.kind === "fetch" ||
      (waiter.kind === "puller" && nowMs - waiter.progressAtMs >= options.protocol.pullProgressMs);
    for (const task of [...tasks.values()]) {
      const due = task.waiters.filter(isDue);
      if (due.length === 0) continue;
      const progress = task.progress(queuedBytes, scannedBytes);
      for (const waiter of due) {
        if (waiter.kind === "fetch") this.#fetches.reportProgress(waiter.fetch, waiter.attempt, progress);
        if (waiter.kind !== "puller") continue;
        waiter.progressAtMs = nowMs;
        waiter.sawQueued = progress.isWaiting;
        this.#state.emit({ kind: "progress", puller: waiter.puller, progress });
      }
    }
    for (const job of this.#state.jobs.values()) this.#reportRoot(job);
  }

  #reportRoot(job: RunningJob): void {
    if (job.root === undefined) return;
    const { tasks } = this.#state;
    const doneBytes = doneBytesOf(job.root, tasks);
    const doneSpans = doneSpansOf(job.root, tasks);
    const progress = `${doneBytes}:${doneSpans}`;
    if (progress === job.lastReported) return;
    job.lastReported = progress;
    this.#state.emit({ kind: "root-progress", jobId: job.context.manifest.jobId, doneBytes, doneSpans });
  }
}
