/**
 * Feeds events from the ports to the cluster's cores, and applies the resulting effects. It uses callbacks instead of
 * promises, so that a node with deterministic ports is deterministic, which the simulator relies on. Inputs are queued,
 * so a port that replies synchronously never reenters a core.
 */

import type { JobId, NodeId } from "../../base/ids.js";
import { JobCore } from "../../cluster/job/job-core.js";
import type { JobRecord } from "../../cluster/job/job-record.js";
import { decodeRecord } from "../../cluster/job/record-codec.js";
import { decodeRetentionState, RETENTION_STATE_KEY } from "../../cluster/job/retention-state.js";
import type { View } from "../../cluster/member.js";
import { fullView } from "../../cluster/member.js";
import type { Epoch } from "../../cluster/membership/epoch.js";
import type { DescriptionChanges, LinkChanges } from "../../cluster/membership/membership-events.js";
import { ReductionCore } from "../../cluster/reduction/reduction-core.js";
import { workViewOf } from "../../cluster/work-view.js";
import type { Manifest } from "../../job/manifest.js";
import type { JobRequest } from "../../job/request.js";
import type { JobState, JobStatus } from "../../job/status.js";
import type { Cancel } from "../../ports/clock.js";
import type {
  Backlog,
  FinishedJob,
  JobCallback,
  NodeService,
  SubmitRefusal,
  SubmitTerms,
  Submitted,
} from "../node-service.js";
import { ClientCalls } from "./client-calls.js";
import type { DriverConfig, DriverPorts } from "./driver-config.js";
import type { DriverParts } from "./driver-parts.js";
import { ExcerptJobs } from "./excerpt-jobs.js";
import { type CoreInput, Inbox } from "./inbox.js";
import { JobEffects } from "./job-effects.js";
import { MembershipDriver } from "./membership-driver.js";
import { PeerCalls } from "./peer-calls.js";
import { peerHandlers } from "./peer-handlers.js";
import { ReachCalls } from "./reach-calls.js";
import { ReductionEffects } from "./reduction-effects.js";
import { SmallQueryCalls } from "./small-query-calls.js";
import type { DriverServices, SmallQueryHooks } from "./small-query-hooks.js";
import { VertexWorker } from "./vertex-worker.js";
import { encodeControl } from "./wire.js";

export class NodeDriver implements NodeService {
  readonly #ports: DriverPorts;
  readonly #config: DriverConfig;
  readonly #membership: MembershipDriver;
  readonly #jobs: JobCore;
  readonly #reduction: ReductionCore;
  readonly #worker: VertexWorker;
  readonly #inbox: Inbox;
  readonly #jobEffects: JobEffects;
  readonly #reductionEffects: ReductionEffects;
  readonly #clients: ClientCalls;
  readonly #smallCalls: SmallQueryCalls;
  readonly #peers: PeerCalls;
  readonly #excerpts: ExcerptJobs;
  /** Checks whether members can connect to each other. */
  readonly reach: ReachCalls;
  #small: SmallQueryHooks | undefined;
  #timer: { readonly delayMs: number; readonly cancel: Cancel } | undefined;
  #membershipDueMs = 0;
  #lastNumber = 0;
  #state: "new" | "running" | "leaving" | "stopped" = "new";

  constructor(ports: DriverPorts, config: DriverConfig) {
    this.#ports = ports;
    this.#config = config;
    const { protocol } = config;
    const worker = new VertexWorker(ports, config, () => this.#membership.state.view.members.length > 1);
    this.#worker = worker;
    this.#excerpts = new ExcerptJobs(ports.jobGuard);
    this.#inbox = new Inbox(
      (input) => this.#handle(input),
      () => this.#setTimer(),
    );
    const view = (): View => workViewOf(this.view());
    const shareView = (): void => this.#inbox.job({ kind: "view", view: view(), joined: !this.isJoining() });
    this.reach = new ReachCalls(ports, config, (blocked) => this.updateDescription({ blocked }), shareView);
    this.#membership = new MembershipDriver(ports, config, this.#inbox, {
      onView: (changed, joined) => {
        this.#inbox.job({ kind: "view", view: workViewOf(this.reach.withObstacles(changed)), joined });
        this.reach.take({ kind: "view", view: fullView(changed) });
      },
      onCaughtUp: (numbers) => this.#jobEffects.caughtUp(numbers),
    });
    this.#reduction = new ReductionCore(this.#membership.state.view, {
      protocol,
      scanSlots: config.scanSlots,
      failFast: ports.peerNetwork === null,
      executorActivity: () => ports.executor.activity?.() ?? Math.round(ports.clock.nowMs()),
      latestView: view,
      hasValue: (key) => worker.values.has(key),
      sizeOf: (key, manifest) => worker.sizeOf(key, manifest),
      finishOf: (manifest) => worker.plans.finishOf(manifest),
      bucketBytesOf: (manifest) => worker.plans.bucketBytesOf(manifest),
      topKOrderOf: (manifest) => worker.plans.topKOrderOf(manifest),
      firstRowsOf: (manifest) => worker.plans.firstRowsOf(manifest),
      expand: (manifest, entry) => ports.planner.expand?.(manifest, entry),
    });
    const { view: first, joined } = this.#membership.state;
    this.#jobs = new JobCore(first, joined, protocol, {
      activityOf: (id) => this.#reduction.activityOf(id),
      doneByNode: (id) => this.#reduction.doneByNode(id),
      compact: (record) => this.#jobEffects.compact(record),
      wallMsAt: (atMs = ports.clock.nowMs()) => ports.clock.wallMs() - (ports.clock.nowMs() - atMs),
    });
    this.#jobEffects = new JobEffects(ports, config, this.#inbox, {
      view,
      audience: () => this.#membership.state.audience,
      abortFinish: (id) => worker.abortFinish(id),
      findManifest: (id, done) => {
        const snapshot = this.#small?.manifestOf(id);
        if (snapshot !== undefined) done(snapshot);
        else this.#clients.status(id, (found) => done(found && this.#jobs.manifestOf(found)));
      },
    });
    const recordOf = (id: JobId): JobRecord | undefined => this.#jobs.workingRecord(id);
    const context = { ports, config, inbox: this.#inbox, worker, view, recordOf };
    this.#reductionEffects = new ReductionEffects(context, (id, done) => this.#clients.status(id, done));
    const parts: DriverParts = {
      config,
      inbox: this.#inbox,
      jobs: this.#jobs,
      excerpts: this.#excerpts,
      jobEffects: this.#jobEffects,
      reductionEffects: this.#reductionEffects,
      small: () => this.#small,
      nextNumber: () => this.#nextNumber(),
      members: () => this.view().members,
      absentMember: (id) => this.#membership.absentMember(id),
      isRunning: () => this.#state === "running",
    };
    this.#clients = new ClientCalls(parts);
    this.#smallCalls = new SmallQueryCalls({
      jobs: this.#clients,
      clock: ports.clock,
      small: () => this.#small,
      hasJob: (id) => this.#jobs.shownRecord(id) !== undefined,
    });
    this.#peers = new PeerCalls(parts, ports.catalog, () => this.#membership.cluster);
  }

  #nextNumber(): number {
    this.#lastNumber += 1;
    return this.#lastNumber;
  }

  /** Adds small queries to the node. Call it before {@link start}. */
  withSmallQueries<Small extends SmallQueryHooks>(create: (driver: DriverServices) => Small): Small {
    const { self, protocol, clusterNotes = () => [] } = this.#config;
    const membership = this.#membership;
    const small = create({
      ...{ self, protocol, clusterNotes },
      view: () => workViewOf(this.view()),
      isRunning: () => this.#state === "running",
      hasJoined: () => membership.state.joined && !membership.state.isAwaitingPeers,
      whenCaughtUp: (done) => this.#jobEffects.whenCaughtUp(done),
      runningJobs: () => this.#jobs.runningJobs(),
      hasJob: (id) => this.#jobs.shownRecord(id) !== undefined || this.#jobs.runningElsewhere().includes(id),
      scan: (manifest, scan) => {
        this.#inbox.job({ kind: "small-query" });
        return this.#worker.scanTransient(manifest, scan);
      },
      oldPrefixes: (header, map) => this.#worker.oldPrefixes(header, map),
      announce: (message) => this.#jobEffects.broadcast({ core: "small", message }),
      send: (to, message) => this.#ports.peerNetwork?.send(to, encodeControl({ core: "small", message })),
    });
    this.#small = small;
    return small;
  }

  /** Opens the ports, and resumes from the stored state. */
  start(): void {
    this.#state = "running";
    if (this.#config.isDurable) {
      const records = [...this.#ports.store.loadRecords().values()].flatMap((bytes) => decodeRecord(bytes) ?? []);
      const memory = this.#ports.store.getState(RETENTION_STATE_KEY);
      this.#inbox.job({ kind: "loaded", records, memory: memory && decodeRetentionState(memory) });
    }
    this.#ports.exchange.start(this.#peers.handlers());
    this.#ports.peerNetwork?.start(
      peerHandlers(this.#inbox, this.reach, (from, message) => this.#small?.receive(from, message)),
    );
    if (this.#ports.peerNetwork !== null) this.#membership.start();
    this.#setTimer();
  }

  /**
   * Shuts down gracefully: refuses new work, finishes what only this node can do, announces the shutdown and hands off
   * its records. The caller closes the ports.
   */
  stop(done: () => void): void {
    if (this.#state !== "running") {
      done();
      return;
    }
    this.#state = "leaving";
    this.#inbox.job({ kind: "turn-away" });
    const end = (): void => {
      this.#state = "stopped";
      this.#small?.saveLists();
      this.#timer?.cancel();
      this.#timer = undefined;
      done();
    };
    if (this.#ports.peerNetwork === null) end();
    else this.#drain(this.#ports.clock.nowMs() + this.#config.protocol.drainMs, undefined, end);
  }

  #drain(deadlineMs: number, announcedAtMs: number | undefined, end: () => void): void {
    const { clock } = this.#ports;
    const { tickMs, leaveNoticeMs } = this.#config.protocol;
    const nowMs = clock.nowMs();
    const isOver = nowMs >= deadlineMs;
    let leftAtMs = announcedAtMs;
    if (
      leftAtMs === undefined &&
      (isOver || !(this.#jobs.isNeeded || this.#excerpts.hasOpenPulls || this.#small?.isServing))
    ) {
      leftAtMs = nowMs;
      this.#small?.saveLists();
      this.#membership.leave();
      this.#inbox.job({ kind: "leave" });
    }
    const hasPropagated = leftAtMs !== undefined && nowMs - leftAtMs >= leaveNoticeMs;
    const isIdle = !this.#jobs.isNeeded && this.#jobs.isHandedOver && this.#reductionEffects.responders.size === 0;
    if (hasPropagated && (isOver || isIdle)) end();
    else clock.setTimer(tickMs, () => this.#drain(deadlineMs, leftAtMs, end));
  }

  /** Starts the epoch of a new issuer. Jobs continue, and membership is rebuilt as after a restart. */
  begin(epoch: Epoch): void {
    if (this.#state !== "running") return;
    this.#membership.begin(epoch);
    this.#jobEffects.resumeWaiting();
  }

  /** Replaces the seeds. */
  join(seeds: readonly string[]): void {
    this.#membership.join(seeds);
  }

  /** Publishes a change to this node's description. */
  updateDescription(changes: DescriptionChanges): void {
    this.#inbox.membership({ kind: "own", changes });
  }

  updateLinks(changes: LinkChanges): void {
    this.#inbox.membership({ kind: "links", ...changes });
  }

  submit(
    clientKey: string,
    request: JobRequest,
    done: (outcome: Submitted | SubmitRefusal) => void,
    terms?: SubmitTerms,
  ): void {
    if (this.#membership.state.isAwaitingPeers) terms?.onWaiting?.([]);
    this.#clients.submit(clientKey, request, done, terms);
  }

  status(id: JobId, done: JobCallback<JobStatus>): Cancel {
    return this.#smallCalls.status(id, done);
  }

  /** Returns undefined if the job is unknown or the status is stale. */
  manifestOf(status: JobStatus): Manifest | undefined {
    return this.#jobs.manifestOf(status);
  }

  watch(id: JobId, onStatus: JobCallback<JobStatus>): Cancel {
    return this.#smallCalls.watch(id, onStatus);
  }

  result(id: JobId, done: JobCallback<FinishedJob>): Cancel {
    return this.#clients.result(id, this.#smallCalls.orNoResult(id, done));
  }

  preview(id: JobId, done: JobCallback<FinishedJob>): Cancel {
    return this.#clients.preview(id, this.#smallCalls.orNoResult(id, done));
  }

  cancel(id: JobId, done: JobCallback<JobStatus>): void {
    // The query may just have become a job.
    const small = this.#small?.cancel(id);
    if (small === undefined || this.#jobs.runningJobs().some((job) => job.id === id)) this.#clients.cancel(id, done);
    else done(small);
  }

  /** Deletes finished jobs and their results before their retention period ends. */
  deleteFinishedJobs(): void {
    this.#inbox.job({ kind: "delete-finished" });
  }

  /** Forgets which nodes have cached which spans. */
  clearCacheHints(): void {
    this.#inbox.reduction({ kind: "cache-cleared" });
  }

  fetchRunningJobs(done: () => void): void {
    const ids = new Set(this.#jobs.runningElsewhere());
    if (ids.size === 0) done();
    for (const id of [...ids]) this.status(id, () => ids.delete(id) && ids.size === 0 && done());
  }

  jobs(): readonly JobStatus[] {
    const small = this.#small?.statuses().filter(({ id }) => this.#jobs.shownRecord(id) === undefined) ?? [];
    return [...small, ...this.#jobs.statuses()];
  }

  jobCounts(): ReadonlyMap<JobState, number> {
    const [counts, small] = [this.#jobs.countByState(), this.#small?.statuses().length ?? 0];
    return small === 0 ? counts : new Map(counts).set("RUNNING", small + (counts.get("RUNNING") ?? 0));
  }

  view(): View {
    return this.reach.withObstacles(this.#membership.state.view);
  }

  isReady(): boolean {
    return this.#state === "running" && this.#membership.state.isReady;
  }

  isJoining(): boolean {
    return !this.#membership.state.joined;
  }

  absentMs(member: NodeId): number {
    return this.#membership.absentMs(member);
  }

  retire(member: NodeId, done: (copies: number) => void): void {
    this.#membership.retire(this.#nextNumber(), member, done);
  }

  scannedBytes(): number {
    return this.#worker.scannedBytes;
  }

  backlog(): Backlog {
    const backlog = this.#jobs.backlog();
    const small = this.#small?.statuses().map(({ submitted }) => Date.parse(submitted ?? "")) ?? [];
    const [oldestSubmitMs] = [...small, backlog.oldestSubmitMs ?? []].flat().sort((left, right) => left - right);
    return { ...backlog, oldestSubmitMs, queuedBytes: this.#reduction.queuedBytes };
  }

  #handle({ core, input }: CoreInput): void {
    if (this.#state === "stopped") return;
    const nowMs = this.#ports.clock.nowMs();
    switch (core) {
      case "membership":
        this.#membership.take(nowMs, input);
        return;
      case "job":
        for (const effect of this.#jobs.step(nowMs, input)) {
          this.#jobEffects.run(effect);
          if (effect.kind === "publish" && effect.endedJob !== undefined) this.#config.onJobEnd?.(effect.endedJob);
        }
        return;
      case "reduction":
        for (const effect of this.#reduction.step(nowMs, input)) this.#reductionEffects.run(effect);
        return;
    }
  }

  /**
   * Ticks frequently while there is work, slowly for membership alone, and not at all on an idle node without peers.
   */
  #setTimer(): void {
    if (this.#state !== "running" && this.#state !== "leaving") return;
    const { tickMs, idleTickMs, quietTickMs } = this.#config.protocol;
    const membershipTickMs = this.#membership.isQuiet(this.#ports.clock.nowMs()) ? quietTickMs : idleTickMs;
    const isBusy = this.#jobs.isBusy || this.#reduction.isBusy;
    const delayMs = isBusy ? tickMs : this.#ports.peerNetwork === null ? undefined : membershipTickMs;
    if (this.#timer !== undefined && (delayMs === undefined || delayMs >= this.#timer.delayMs)) return;
    this.#timer?.cancel();
    this.#timer = undefined;
    if (delayMs === undefined) return;
    const dueMs = this.#ports.clock.nowMs() + delayMs;
    this.#timer = { delayMs, cancel: this.#ports.clock.setTimer(delayMs, () => this.#tick(dueMs)) };
  }

  #tick(dueMs: number): void {
    this.#timer = undefined;
    const lateMs = this.#ports.clock.nowMs() - dueMs;
    const { lagMs, degradedLagMs } = this.#config.protocol;
    const isLate = lateMs >= lagMs;
    if (isLate && this.#ports.peerNetwork !== null) this.#inbox.membership({ kind: "lagged", lateMs });
    if (this.#reduction.isSlow(dueMs)) this.#inbox.membership({ kind: "lagged", lateMs: degradedLagMs });
    this.#excerpts.retain(this.#reductionEffects.responders);
    this.#tickMembership();
    this.#inbox.job({ kind: "tick" });
    if (this.#reduction.isBusy) this.#inbox.reduction({ kind: "tick", lagMs: lateMs });
    this.#setTimer();
  }

  /** Ticks membership at about the idle rate, on the nearest tick. */
  #tickMembership(): void {
    const nowMs = this.#ports.clock.nowMs();
    if (this.#ports.peerNetwork === null || nowMs < this.#membershipDueMs) return;
    const { tickMs, idleTickMs } = this.#config.protocol;
    this.#membershipDueMs = nowMs + idleTickMs - tickMs / 2;
    this.#inbox.membership({ kind: "tick" });
    this.reach.take({ kind: "tick" });
  }
}
