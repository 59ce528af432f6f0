/**
 * The state machine that computes the vertices of a job's tree. A node pulls the vertices that it needs and computes
 * those that it is asked for, by scanning a span or by merging one copy of each child. Concurrent requests for a vertex
 * share one computation.
 *
 * The core has no clock and does no I/O. For every input and tick, the driver runs:
 *
 *     for (const effect of core.step(nowMs, input)) apply(effect);
 */

import { getOrCreate } from "../../base/get-or-create.js";
import type { JobId, NodeId, VertexKey } from "../../base/ids.js";
import { type Manifest, manifestDigest } from "../../job/manifest.js";
import type { JobActivity } from "../../job/status.js";
import type { View } from "../member.js";
import { cachedPrefixOf } from "./computing/run-pieces.js";
import { serveSlices, serveValue } from "./computing/serve-values.js";
import type { Waiter } from "./computing/vertex-task.js";
import type { VertexTasks } from "./computing/vertex-tasks.js";
import { activityOf, slowestNodeOf } from "./job-activity.js";
import { JobContext } from "./job-context.js";
import { JobRoots } from "./job-roots.js";
import { Previews } from "./previews.js";
import type { PulledWant, ReductionEffect, ReductionInput } from "./reduction-events.js";
import { type ReductionOptions, ReductionState } from "./reduction-state.js";
import { doneByNode, queuedBytesOf } from "./root-progress.js";
import { type RunningJob, runningJob } from "./running-job.js";
import { IdleReports } from "./stragglers/idle-reports.js";
import { stopLongRuns } from "./stragglers/long-runs.js";
import { OwnSlowness } from "./stragglers/own-slowness.js";
import { stalledHolders } from "./stragglers/stalled-holders.js";
import type { VertexFetches } from "./vertex-fetches.js";
import { keyOfWant, type VertexWant } from "./vertex-want.js";

type Input<Kind extends ReductionInput["kind"]> = Extract<ReductionInput, { kind: Kind }>;

export class ReductionCore {
  readonly #state: ReductionState;
  readonly #roots: JobRoots;
  readonly #fetches: VertexFetches;
  readonly #tasks: VertexTasks;
  readonly #previews: Previews;
  readonly #slowness = new OwnSlowness();
  #heartbeatAtMs = Number.NEGATIVE_INFINITY;

  constructor(view: View, options: ReductionOptions) {
    this.#state = new ReductionState(view, options);
    this.#roots = new JobRoots(this.#state);
    this.#fetches = this.#roots.fetches;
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

  /** Returns undefined unless this node computes the job's root. */
  activityOf(id: JobId): JobActivity | undefined {
    const job = this.#state.jobs.get(id);
    return job && activityOf(job, this.#state);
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
    const { tasks, jobs, hasUnsentHints } = this.#state;
    return tasks.size > 0 || jobs.size > 0 || hasUnsentHints || this.#fetches.hasOpenPulls || this.#previews.isBusy;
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
        this.#roots.cover(input.jobId);
        break;
      case "cover-lost":
        this.#roots.coverLost(input.jobId, input.keys);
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
        this.#onHint(input);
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
        if (input.spans === undefined) this.#tasks.done(input.key);
        else this.#tasks.stopped(input.key, input.spans);
        break;
      case "children-lost":
        this.#tasks.childrenLost(input.key, input.children);
        break;
      case "task-failed":
        this.#tasks.failed(input.key, input.failure, input.detail);
        break;
      case "candidates-failed":
        this.#roots.candidatesFailed(input.jobId);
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
        this.#onTick(input);
        break;
    }
  }

  #onTick({ lagMs = 0 }: Input<"tick">): void {
    this.#state.lag.record(this.#state.nowMs, lagMs);
    this.#report();
    this.#slowness.update(this.#state);
    this.#advanceAll();
    stopLongRuns(this.#state);
    this.#previews.advance();
    this.#state.sendHints();
  }

  #onHint({ from, hint }: Input<"hint">): void {
    const { hints, jobs, rates } = this.#state;
    hints.receive(from, hint);
    for (const { job, file, bytesPerMs } of hint.rates ?? []) {
      const work = jobs.get(job)?.context.workOf({ kind: "range", file, level: 0, index: 0 });
      if (work !== undefined) rates.record(work, from, bytesPerMs);
    }
    const news = hint.idle?.filter((id) => jobs.get(id)?.idleReports?.receive(from)) ?? [];
    if (news.length > 0) this.#fetches.advanceChildren();
  }

  #onWork({ manifest, root, isNew }: Input<"work">): void {
    const { jobs } = this.#state;
    const digest = manifestDigest(manifest);
    const known = jobs.get(manifest.jobId);
    if (known !== undefined && known.digest !== digest) this.#onRest(manifest.jobId);
    const job = getOrCreate(jobs, manifest.jobId, () => runningJob(new JobContext(manifest), digest));
    const { view } = this.#state;
    const placement = view.members.length > 1 ? job.context.placement(view) : undefined;
    const isStarting = isNew && !job.hasSpeculated;
    // A node that learns of a job late has missed reports, so it waits for none.
    if (placement?.hasRuns && (isStarting || job.idleReports === undefined))
      job.idleReports = new IdleReports(isStarting ? placement.owners : []);
    if (placement?.hasRuns && isStarting) job.firstView = view;
    if (root && job.root === undefined) this.#roots.start(job);
    if (isStarting) this.#startOwnSpans(job);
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
      if (cachedPrefixOf(job.context, span, this.#state) > 0) continue;
      this.#tasks.join(job.context, span, { kind: "own", jobId });
    }
  }

  #onRest(jobId: JobId): void {
    const job = this.#state.jobs.get(jobId);
    if (job === undefined) return;
    this.#state.jobs.delete(jobId);
    this.#roots.stop(job);
    this.#tasks.leave((waiter) => waiter.kind === "own" && waiter.jobId === jobId);
    this.#state.sendHints(true);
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
      if (isLocal) serveSlices(this.#state, context, puller, want);
      else this.#compute({ puller, manifest, vertex, want });
      return;
    }
    const vertexKey = context.keyOf(vertex);
    const key = want.kind === "part" ? keyOfWant(vertexKey, want) : vertexKey;
    if (!this.#state.options.hasValue(key)) {
      this.#compute({ puller, manifest, vertex, want });
      return;
    }
    serveValue(this.#state, { context, vertex, key, puller, want }, true);
    this.#state.forgetUnheld(key);
  }

  #compute({ puller, manifest, vertex, want }: Omit<Input<"value-lost">, "kind">): void {
    const context = this.#state.contextOf(manifest);
    const waiter = { kind: "puller" as const, puller, context, vertex, want, hasHeartbeat: false, awaitsStart: true };
    this.#tasks.join(context, vertex, waiter);
  }

  #completed(manifest: Manifest, want: PulledWant): VertexWant | undefined {
    if (want.kind === "value" && want.inlineBytes === undefined) return want;
    const finish = this.#state.options.finishOf(manifest);
    if (finish === undefined) return undefined;
    return want.kind === "part" ? { ...want, finish } : want;
  }

  #advanceAll(): void {
    for (const job of this.#state.jobs.values()) this.#roots.advance(job);
    this.#fetches.advanceChildren();
  }

  /** Sends heartbeats to pullers, and the progress of local roots to the job core. */
  #report(): void {
    const { tasks, nowMs, options, scannedBytes } = this.#state;
    const queuedBytes = queuedBytesOf(tasks);
    const activity = options.executorActivity();
    // All heartbeats are due together, so that those for one peer share a message. A slow node reports at every tick,
    // so that its requesters soon take over its merges.
    const isBeat = nowMs - this.#heartbeatAtMs >= options.protocol.pullProgressMs || this.isSlow(nowMs);
    if (isBeat) this.#heartbeatAtMs = nowMs;
    const isDue = (waiter: Waiter): boolean =>
      waiter.kind === "fetch" || (waiter.kind === "puller" && (isBeat || !waiter.hasHeartbeat));
    for (const task of [...tasks.values()]) {
      const due = task.waiters.filter(isDue);
      if (due.length === 0) continue;
      const progress = {
        ...task.progress(queuedBytes, scannedBytes, activity),
        ...stalledHolders(task.children, this.#state),
      };
      for (const waiter of due) {
        if (waiter.kind === "fetch") this.#fetches.reportProgress(waiter.fetch, waiter.attempt, progress);
        if (waiter.kind !== "puller") continue;
        waiter.hasHeartbeat = true;
        waiter.awaitsStart = progress.isWaiting;
        const slowest = slowestNodeOf(task.children, tasks);
        const isOther = slowest !== undefined && slowest !== this.#state.view.self;
        this.#state.emit({
          kind: "progress",
          puller: waiter.puller,
          progress: isOther ? { ...progress, slowest } : progress,
        });
      }
    }
    for (const job of this.#state.jobs.values()) this.#roots.report(job);
  }
}
