/**
 * State shared within the reduction core: the view, the time, the work in progress and the effects of the current step.
 */

import type { Digest, JobId, NodeId, VertexKey } from "../../base/ids.js";
import type { PartialSize, TopKOrder } from "../../job/hash-bucket.js";
import { type Manifest, manifestDigest } from "../../job/manifest.js";
import type { Vertex } from "../../job/tree.js";
import type { View } from "../member.js";
import { generationOf } from "../member.js";
import { withoutOverload } from "../placement/overload.js";
import type { Protocol } from "../protocol.js";
import { CacheHints, type ReportedRate, SPLIT } from "./cache-hints.js";
import type { VertexTask } from "./computing/vertex-task.js";
import type { AttemptContext } from "./fetching/attempt.js";
import { FileRefusals } from "./fetching/file-refusals.js";
import { OwnLag } from "./fetching/own-lag.js";
import { PeerContacts } from "./fetching/peer-contacts.js";
import { HeldValues } from "./held-values.js";
import { JobContext } from "./job-context.js";
import type { Pull, ReductionEffect } from "./reduction-events.js";
import type { RunningJob } from "./running-job.js";
import { MemberLoads } from "./speeds/member-loads.js";
import { ScanRates } from "./speeds/scan-rates.js";

export interface ReductionOptions {
  readonly protocol: Protocol;
  /** Number of spans scanned concurrently. */
  readonly scanSlots: number;
  /** There are no other nodes to try, so the first failure fails the job. */
  readonly failFast: boolean;
  /** See `Executor.activity`. */
  readonly executorActivity: () => number;
  /** Tests whether the driver has a value in memory or in the store. */
  readonly hasValue: (key: VertexKey) => boolean;
  /** Returns the current view, which has the obstacles. Placement uses the stable view, which does not. */
  readonly latestView?: () => View;
  /**
   * Returns the metadata of a local value, or undefined if it is incomplete or cannot be partitioned by hash. With a
   * manifest, it includes that job's top-k candidates if they are cheap to compute.
   */
  readonly sizeOf: (key: VertexKey, manifest?: Manifest) => PartialSize | undefined;
  /** Returns the digest of a job's finish step, or undefined if its values are never merged by bucket. */
  readonly finishOf: (manifest: Manifest) => Digest | undefined;
  /** Returns the target input size of one bucket. */
  readonly bucketBytesOf: (manifest: Manifest) => number;
  /** Returns the ordering of a top-k query, or undefined for other queries. */
  readonly topKOrderOf: (manifest: Manifest) => TopKOrder | undefined;
  /** Returns the number of leading rows that the result needs, or undefined if it needs the whole input. */
  readonly firstRowsOf: (manifest: Manifest) => number | undefined;
  /** See `Planner.expand`. */
  readonly expand: (manifest: Manifest, entry: number) => Manifest | undefined;
}

const aliveIn = ({ members }: View): ReadonlySet<NodeId> =>
  new Set(members.filter(({ state }) => state === "alive").map(({ id }) => id));

const healthyIn = ({ members }: View): ReadonlySet<NodeId> =>
  new Set(members.filter(({ demoted }) => demoted !== true).map(({ id }) => id));

export class ReductionState implements AttemptContext {
  readonly options: ReductionOptions;
  readonly protocol: Protocol;
  readonly jobs = new Map<JobId, RunningJob>();
  readonly tasks = new Map<VertexKey, VertexTask>();
  readonly held = new HeldValues();
  readonly hints = new CacheHints();
  readonly contacts = new PeerContacts();
  readonly loads = new MemberLoads();
  readonly rates = new ScanRates();
  readonly refusals: FileRefusals;
  readonly lag: OwnLag;
  /** Total bytes scanned on this node. Requesters of queued spans treat its growth as progress. */
  scannedBytes = 0;
  #nextPull = 1;
  #hintDueMs = 0;
  readonly #sentRates = new WeakSet<ReportedRate>();
  /** Members that have joined or restarted, and so have no hints. */
  readonly #newcomers = new Set<NodeId>();
  #introduceAtMs = 0;
  #view: View;
  /** Members that are known to be alive. */
  alive: ReadonlySet<NodeId>;
  /** Members that are not degraded. */
  healthy: ReadonlySet<NodeId>;
  nowMs = 0;
  /** Effects of the current step, in order. */
  effects: ReductionEffect[] = [];

  constructor(view: View, options: ReductionOptions) {
    this.#view = view;
    this.alive = aliveIn(view);
    this.healthy = healthyIn(view);
    this.options = options;
    this.protocol = options.protocol;
    this.refusals = new FileRefusals(options.protocol);
    this.lag = new OwnLag(options.protocol);
  }

  get patienceMs(): number {
    return this.lag.patienceMs(this.nowMs);
  }

  get view(): View {
    return this.#view;
  }

  set view(reported: View) {
    const view = withoutOverload(reported);
    if (!this.hints.isEmpty) this.#noteNewcomers(view);
    this.#view = view;
    this.alive = aliveIn(view);
    this.healthy = healthyIn(view);
  }

  #noteNewcomers({ members }: View): void {
    const known = new Map(this.#view.members.map(({ id, incarnation }) => [id, generationOf(incarnation)]));
    for (const { id, incarnation } of members) {
      if (known.get(id) === generationOf(incarnation)) continue;
      this.#newcomers.add(id);
      // The connection to a member is opened only after it is known.
      this.#introduceAtMs = this.nowMs + this.protocol.pullProgressMs;
    }
  }

  get hasUnsentHints(): boolean {
    return this.hints.hasUnsent || this.#newcomers.size > 0;
  }

  emit(effect: ReductionEffect): void {
    this.effects.push(effect);
  }

  /**
   * Returns the context of exactly this manifest. After a partition, this node may be working on another manifest of
   * the same job.
   */
  contextOf(manifest: Manifest): JobContext {
    const known = this.jobs.get(manifest.jobId)?.context;
    const isSame = known !== undefined && manifestDigest(known.manifest) === manifestDigest(manifest);
    return isSame ? known : new JobContext(manifest);
  }

  /** Returns the live node that has cached a span, according to the hints. */
  cachedAt(span: VertexKey): NodeId | typeof SPLIT | undefined {
    const location = this.hints.locationOf(span);
    return location === SPLIT || (location !== undefined && this.alive.has(location)) ? location : undefined;
  }

  /** Sends the hints at intervals, with an idle report, and when a job ends. */
  sendHints(hasJobEnded = false): void {
    if (this.#newcomers.size > 0 && this.nowMs >= this.#introduceAtMs) {
      for (const message of this.hints.introductions(this.#newcomers, this.view))
        this.emit({ kind: "send-hint", ...message });
      this.#newcomers.clear();
    }
    const spans = [...this.tasks.values()].filter((task) => task.isSpan).length;
    const idleJobs = spans < this.options.scanSlots ? [...this.jobs] : [];
    const idle = idleJobs.filter(([, job]) => job.idleReports?.takeDue(this.nowMs)).map(([id]) => id);
    const isDue = this.nowMs >= this.#hintDueMs || this.jobs.size + spans === 0 || hasJobEnded;
    const rates = [...this.jobs.values()].flatMap(({ rate }) => rate ?? []);
    const hasNews = this.hints.hasUnsent || rates.some((rate) => !this.#sentRates.has(rate));
    if (idle.length === 0 && !(isDue && hasNews)) return;
    for (const rate of rates) this.#sentRates.add(rate);
    this.#hintDueMs = this.nowMs + this.protocol.cacheHintMs;
    const { to, hint } = this.hints.takeUnsent(this.view);
    this.emit({
      kind: "send-hint",
      to,
      hint: { ...hint, ...(idle.length > 0 && { idle }), ...(rates.length > 0 && { rates }) },
    });
  }

  /** Tests whether a peer owns runs of a job, and has not reported being idle. */
  hasOwnWork(member: NodeId, { manifest }: JobContext): boolean {
    return member !== this.view.self && this.jobs.get(manifest.jobId)?.idleReports?.isBusy(member) === true;
  }

  /**
   * Returns the member that began a vertex, if it is still healthy. Exact shares move many spans when a member fails, and their
   * new owners would repeat the scans in progress.
   */
  firstOwnerOf(context: JobContext, vertex: Vertex): NodeId | undefined {
    const job = this.jobs.get(context.manifest.jobId);
    if (job?.context !== context || job.firstView === undefined || job.firstView === this.view) return undefined;
    const [owner] = context.candidatesOf(vertex, job.firstView);
    return owner !== undefined && this.alive.has(owner) && this.healthy.has(owner) ? owner : undefined;
  }

  nextPull(): Pull {
    return this.#nextPull++;
  }

  /** Keeps a value in memory for slicing, unless the job has used up its budget. */
  pin(jobId: JobId, key: VertexKey, bytes: number): void {
    const job = this.jobs.get(jobId);
    if (job === undefined || job.pinned.has(key)) return;
    if (job.pinnedBytes + bytes > this.options.protocol.pinnedBytes) return;
    job.pinned.add(key);
    job.pinnedBytes += bytes;
    this.held.hold(key);
    this.emit({ kind: "lend", key });
  }

  unpinAll(job: RunningJob): void {
    for (const key of job.pinned) {
      this.held.release(key);
      this.forgetUnheld(key);
    }
    job.pinned.clear();
    job.pinnedBytes = 0;
  }

  forgetUnheld(key: VertexKey): void {
    if (!this.held.isHeld(key)) this.emit({ kind: "forget", key });
  }
}
