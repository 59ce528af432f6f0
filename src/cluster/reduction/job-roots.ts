/**
 * The roots that this node computes. A root is fetched whole, or merged from hash buckets or top-k candidates if it is large.
 * After the deadline, a cover replaces it.
 */

import type { JobId, VertexKey } from "../../base/ids.js";
import { ALL_BUCKETS, type FinishedVertex, hashBuckets } from "../../job/hash-bucket.js";
import { fullView } from "../member.js";
import { Cover } from "./cover.js";
import { VertexFetch } from "./fetching/vertex-fetch.js";
import { lostDetail } from "./lost-values.js";
import type { VertexFailure } from "./reduction-events.js";
import type { ReductionState } from "./reduction-state.js";
import { bucketBitsFor, RootBuckets } from "./root-buckets.js";
import { doneBytesOf, doneSpansOf } from "./root-progress.js";
import type { RunningJob } from "./running-job.js";
import { shortlistOf } from "./shortlist.js";
import { stalledHolders } from "./stragglers/stalled-holders.js";
import { type FetchOutcomes, VertexFetches } from "./vertex-fetches.js";
import { keyOfWant, type VertexWant, WHOLE } from "./vertex-want.js";

/** After this many failed bucketed merges, the root is merged whole. */
const MAX_BUCKET_FAILURES = 2;

export class JobRoots implements FetchOutcomes {
  /** All fetches of this node. Those without a parent task report to this class. */
  readonly fetches: VertexFetches;
  readonly #state: ReductionState;

  constructor(state: ReductionState) {
    this.#state = state;
    this.fetches = new VertexFetches(state, this);
  }

  advance(job: RunningJob): void {
    if (job.root !== undefined) this.fetches.advance(job.root);
    this.#advanceBuckets(job);
    if (job.cover !== undefined) this.#advanceCover(job.cover);
  }

  /** Abandons everything that a job fetches. */
  stop(job: RunningJob): void {
    this.#endRoot(job);
    this.#state.unpinAll(job);
    for (const fetch of job.cover?.fetches ?? []) this.fetches.abandon(fetch);
  }

  start(job: RunningJob): void {
    const { context } = job;
    job.root = new VertexFetch(context, context.root, undefined, this.#wantOfRoot(job));
    this.fetches.advance(job.root);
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
    const few = shortlist && [
      {
        ...ALL_BUCKETS,
        only: shortlist.only,
        threshold: shortlist.threshold,
        ...(shortlist.groups && { groups: shortlist.groups }),
      },
    ];
    job.buckets = new RootBuckets(context, finished, few ?? parts, finish);
    this.#advanceBuckets(job);
  }

  /** The top-k candidates did not contain the whole result. */
  candidatesFailed(jobId: JobId): void {
    const job = this.#state.jobs.get(jobId);
    if (job?.root !== undefined) this.#abandonBuckets(job, job.bucketFailures + 1);
  }

  #advanceBuckets({ buckets }: RunningJob): void {
    if (buckets === undefined || buckets.isOver) return;
    const { view, options } = this.#state;
    for (const fetch of buckets.wanted(fullView(view).members.length, options.protocol)) this.fetches.advance(fetch);
    if (buckets.isOver || !buckets.isComplete) return;
    buckets.isOver = true;
    const keys = buckets.fetches.map((fetch) => fetch.key);
    this.#state.emit({ kind: "parts-ready", manifest: buckets.context.manifest, key: buckets.key, parts: keys });
  }

  /** Restarts the root. After {@link MAX_BUCKET_FAILURES}, it is merged whole, which needs more local memory. */
  #abandonBuckets(job: RunningJob, failures: number): void {
    job.bucketFailures = failures;
    this.#endRoot(job);
    this.start(job);
  }

  #endRoot(job: RunningJob): void {
    if (job.root !== undefined) this.fetches.abandon(job.root);
    for (const fetch of job.buckets?.fetches ?? []) this.fetches.abandon(fetch);
    job.buckets = undefined;
  }

  cover(jobId: JobId): void {
    const job = this.#state.jobs.get(jobId);
    if (job === undefined || job.cover !== undefined) return;
    job.cover = new Cover(job.context, this.#state);
    this.#advanceCover(job.cover);
  }

  coverLost(jobId: JobId, keys: readonly VertexKey[]): void {
    const cover = this.#state.jobs.get(jobId)?.cover;
    if (cover === undefined) return;
    const { manifest } = cover.context;
    const lost = cover.refetch(keys);
    if (lost === "too-often") {
      this.#state.emit({ kind: "root-failed", manifest, failure: "failed", detail: lostDetail(keys) });
      return;
    }
    for (const fetch of lost) this.fetches.abandon(fetch);
    this.#advanceCover(cover);
  }

  #advanceCover(cover: Cover): void {
    if (cover.isOver) return;
    for (const late of cover.replaceLate()) this.fetches.abandon(late);
    for (const fetch of cover.fetches) this.fetches.advance(fetch);
    if (cover.isOver || !cover.isComplete) return;
    cover.isOver = true;
    const keys = cover.fetches.map((fetch) => fetch.key);
    const { doneBytes, missingFiles: missing } = cover;
    this.#state.emit({ kind: "cover-ready", manifest: cover.context.manifest, keys, doneBytes, missing });
  }

  /** Handles the arrival of a root, a bucket or a vertex of a cover. */
  delivered(fetch: VertexFetch): void {
    const { manifest } = fetch.context;
    const job = this.#state.jobs.get(manifest.jobId);
    if (job?.cover?.fetches.includes(fetch)) this.#advanceCover(job.cover);
    if (job?.buckets?.fetches.includes(fetch)) this.#advanceBuckets(job);
    if (job?.root !== fetch) return;
    this.report(job);
    if (fetch.finished === undefined) this.#state.emit({ kind: "root-ready", manifest, key: fetch.key });
    else this.#onLocated(job, fetch.finished);
  }

  failed(fetch: VertexFetch, failure: VertexFailure, detail: string): void {
    const { manifest } = fetch.context;
    const job = this.#state.jobs.get(manifest.jobId);
    if (job?.buckets?.fetches.includes(fetch)) this.#abandonBuckets(job, job.bucketFailures + 1);
    if (job?.root !== fetch) return;
    this.#state.emit({ kind: "root-failed", manifest, failure, detail });
  }

  report(job: RunningJob): void {
    if (job.root === undefined) return;
    const { tasks } = this.#state;
    const doneBytes = doneBytesOf(job.root, tasks);
    const doneSpans = doneSpansOf(job.root, tasks);
    const stalls = stalledHolders([job.root], this.#state);
    const progress = `${doneBytes}:${doneSpans}:${stalls.stalled}`;
    if (progress === job.lastReported) return;
    job.lastReported = progress;
    this.#state.emit({ kind: "root-progress", jobId: job.context.manifest.jobId, doneBytes, doneSpans, ...stalls });
  }
}
