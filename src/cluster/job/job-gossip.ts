/**
 * Handles gossip about jobs, and publishes the progress of local roots. Gossip is only a hint: a node fetches a record
 * that it lacks.
 */

import type { JobId, NodeId } from "../../base/ids.js";
import { treeShapeOf } from "../../job/manifest.js";
import { isJobPhase, isTerminal } from "../../job/status.js";
import { bytesOf, rootOf } from "../../job/tree.js";
import { fullView, generationOf } from "../member.js";
import { isOverloaded } from "../placement/overload.js";
import { rootRanks } from "../placement/successors.js";
import type { Protocol } from "../protocol.js";
import { announcementOf, isRunning, isTimeDependent, type JobEntry } from "./job-entry.js";
import {
  type BeaconEntry,
  beaconsOf,
  excerptNoticeOf,
  type JobAnnouncement,
  type JobMessage,
  type ReplicaOffer,
} from "./job-messages.js";
import { compareStates, type JobRecord, recordVersion } from "./job-record.js";
import type { JobTable } from "./job-table.js";
import { OutcomeFetches } from "./outcome-fetches.js";
import { CALL_TIMEOUT_MS } from "./replica-flow-control.js";

export class JobGossip {
  readonly #table: JobTable;
  readonly #protocol: Protocol;
  /** Jobs announced as new whose records have not arrived yet. */
  readonly #new = new Set<JobId>();
  #beaconAtMs = Number.NEGATIVE_INFINITY;

  constructor(table: JobTable, protocol: Protocol) {
    this.#table = table;
    this.#protocol = protocol;
  }

  receive(nowMs: number, from: NodeId, message: JobMessage): void {
    switch (message.kind) {
      case "beacon":
        for (const beacon of message.jobs) this.#onBeacon(nowMs, from, beacon);
        break;
      case "retired":
        this.#table.onRetired(nowMs, message);
        break;
      case "offer":
        this.#onOffer(from, message);
        break;
      case "offer-reply":
        this.#onOfferReply(from, message);
        break;
      case "announce":
        this.#onAnnouncement(nowMs, from, message);
        break;
    }
  }

  /** Called when a job's record arrives from a peer. A replica may overtake the reply to a fetch. */
  found(id: JobId): void {
    const entry = this.#table.get(id);
    if (entry !== undefined && this.#new.delete(id)) this.#markNew(entry);
  }

  /** The record may have arrived first, and work may have begun as for an old job. */
  #markNew(entry: JobEntry): void {
    entry.isNew = true;
    if (entry.working && isRunning(entry)) this.#table.work(entry);
  }

  /** Records the progress of the root on node `root`. */
  advance(nowMs: number, id: JobId, done: Pick<BeaconEntry, "doneBytes" | "doneSpans">, root: NodeId): void {
    const entry = this.#table.get(id);
    if (entry === undefined || !isRunning(entry)) return;
    entry.root = root;
    if (done.doneBytes <= entry.doneBytes && done.doneSpans <= entry.doneSpans) return;
    const hasProgressed = done.doneBytes > entry.doneBytes || isAllScanned(entry);
    entry.doneBytes = Math.max(entry.doneBytes, done.doneBytes);
    entry.doneSpans = Math.max(entry.doneSpans, done.doneSpans);
    // A degraded root may never finish. Ignore its progress, so that the next rank takes over and reuses the finished
    // vertices.
    if (hasProgressed && !this.#isDegraded(root)) entry.progressedAtMs = nowMs;
    this.#table.settle(nowMs, entry);
  }

  #setActivity(nowMs: number, entry: JobEntry, activity: JobEntry["activity"]): void {
    const looksSame = activity?.phase === entry.activity?.phase && activity?.slowest === entry.activity?.slowest;
    entry.activity = isJobPhase(activity?.phase) ? activity : undefined;
    if (!looksSame && entry.clients.some(({ action }) => action === "watch")) this.#table.settle(nowMs, entry);
  }

  #isDegraded(root: NodeId): boolean {
    const { view } = this.#table;
    const isDemoted = (node: NodeId): boolean =>
      view.members.some(({ id, demoted }) => id === node && demoted === true);
    // This node would be no faster.
    return isDemoted(root) && !isDemoted(view.self) && !isOverloaded(view);
  }

  /** Publishes the coverage of the local roots once per `beaconMs`. */
  tick(nowMs: number): void {
    this.#table.announced.expire(nowMs, this.#protocol);
    if (nowMs - this.#beaconAtMs < this.#protocol.beaconMs) return;
    const running = this.#table.localRoots();
    if (running.length === 0) return;
    this.#beaconAtMs = nowMs;
    for (const entry of running) this.#setActivity(nowMs, entry, this.#table.environment.activityOf?.(entry.id));
    const beacons = beaconsOf(
      running.map((entry) => ({
        jobId: entry.id,
        manifestDigest: entry.record.manifestDigest,
        doneBytes: entry.doneBytes,
        doneSpans: entry.doneSpans,
        ...(entry.activity && { activity: entry.activity }),
        ...excerptNoticeOf(entry.record),
      })),
    );
    for (const message of beacons) this.#table.effects.push({ kind: "publish", message });
  }

  #onAnnouncement(nowMs: number, from: NodeId, message: JobAnnouncement): void {
    const entry = this.#table.get(message.jobId);
    const running = message.state === "RUNNING";
    if (entry === undefined) {
      if (running && message.isNew === true) {
        if (message.excerpts === undefined) this.#new.add(message.jobId);
        this.#table.begun(message);
      }
      if (running) this.#onUnknown(nowMs, from, message, message.record);
      else this.#table.announced.delete(message.jobId);
      return;
    }
    if (message.isNew === true && !entry.isNew && isRunning(entry)) {
      this.#markNew(entry);
      this.#table.scheduleWork(nowMs, entry);
    }
    if (recordVersion(entry.record) === message.version) {
      this.#onCopies(nowMs, entry, message);
      return;
    }
    if (
      entry.record.manifestDigest === message.manifestDigest &&
      compareStates(message.state, entry.record.state) < 0
    ) {
      // A job can have two outcomes, for example if it is canceled as it completes. The later state wins. Reply only
      // once that state is visible, or two nodes could answer each other forever.
      if (!running && compareStates(message.state, entry.shown.state) < 0) this.#announceTo(from, entry);
      return;
    }
    // Keep an outcome that was shown here. Otherwise a later request could get a stale answer from a peer.
    const concerned = entry.kept || entry.rootHere || entry.clients.length > 0 || isTerminal(entry.shown.state);
    if (running) this.#fetchFrom(from, message.jobId);
    else if (concerned) this.#fetchOutcome(nowMs, from, entry, message.version);
    else this.#table.drop(entry);
  }

  #fetchOutcome(nowMs: number, from: NodeId, entry: JobEntry, version: string): void {
    // Until an outcome is shown, its clients must not wait long for a peer that has frozen. They might get the losing one.
    const pauseMs = isTimeDependent(entry) ? this.#protocol.replicateMs : CALL_TIMEOUT_MS;
    entry.outcomeFetches ??= new OutcomeFetches();
    if (entry.outcomeFetches.begin(version, from, nowMs, pauseMs)) this.#fetchFrom(from, entry.id);
  }

  /** Asks another peer if a fetch has not returned the outcome that was announced. */
  fetched(nowMs: number, id: JobId, from: NodeId, record: JobRecord | undefined): void {
    const fetches = this.#table.get(id)?.outcomeFetches;
    for (const next of fetches?.end(from, record && recordVersion(record), nowMs) ?? []) this.#fetchFrom(next, id);
  }

  /** Records the replicas that a peer reports for the local version. */
  #onCopies(nowMs: number, entry: JobEntry, { copies, version }: JobAnnouncement): void {
    for (const { node, incarnation } of copies) {
      if (node !== this.#table.view.self) entry.copies.set(node, { version, incarnation });
    }
    this.#table.settle(nowMs, entry);
  }

  #onOffer(from: NodeId, { incarnation, records: offered }: ReplicaOffer): void {
    const records = offered.map(({ jobId, version }) => {
      const entry = this.#table.get(jobId);
      const isLatest = entry !== undefined && recordVersion(entry.record) === version;
      return { jobId, version, isStored: isLatest && entry.copies.get(this.#table.view.self)?.version === version };
    });
    this.#table.effects.push({ kind: "send", to: from, message: { kind: "offer-reply", incarnation, records } });
  }

  /** Only records the answers. The next ticks act on them, at the pace of repairs. */
  #onOfferReply(from: NodeId, { incarnation, records }: ReplicaOffer): void {
    for (const { jobId, version, isStored } of records) {
      const entry = this.#table.get(jobId);
      const offer = entry?.offers?.get(from);
      if (entry === undefined || recordVersion(entry.record) !== version) continue;
      if (offer?.generation !== generationOf(incarnation)) continue;
      offer.isMissing = isStored !== true;
      if (!offer.isMissing) entry.copies.set(from, { version, incarnation });
      // Other nodes let the originator go first, unless they have already waited for it.
      else if (entry.isOriginator || entry.settledIn === undefined) entry.sentAtMs.set(from, Number.NEGATIVE_INFINITY);
    }
  }

  #onBeacon(nowMs: number, from: NodeId, beacon: BeaconEntry): void {
    const entry = this.#table.get(beacon.jobId);
    const isSamePlan = entry?.record.manifestDigest === beacon.manifestDigest;
    if (entry === undefined) {
      this.#onUnknown(nowMs, from, beacon);
      return;
    }
    if (!isSamePlan && isRunning(entry)) this.#fetchFrom(from, beacon.jobId);
    if (!isRunning(entry)) {
      this.#announceTo(from, entry);
      return;
    }
    entry.beaconAtMs = nowMs;
    // Progress on another manifest does not apply: this one may have restarted with wider types.
    if (isSamePlan && !entry.rootHere) this.#setActivity(nowMs, entry, beacon.activity);
    const { isShuffling, isMerging } = beacon.activity ?? {};
    if (isSamePlan && (isShuffling || (isMerging && !this.#isDegraded(from)))) entry.mergedAtMs = nowMs;
    if (isSamePlan) this.advance(nowMs, beacon.jobId, beacon, from);
    this.#table.scheduleWork(nowMs, entry);
  }

  /** Handles a running job whose record is not here. */
  #onUnknown(nowMs: number, from: NodeId, { jobId, excerpts }: JobAnnouncement | BeaconEntry, record?: string): void {
    // The root normally has a replica, but ephemeral members store none.
    const { view } = this.#table;
    const needsRecord = (): boolean =>
      fullView(view).members.every(({ ephemeral, state }) => ephemeral || state !== "alive") &&
      rootRanks(jobId, view).slice(0, this.#protocol.recordCopies).includes(view.self);
    if (excerpts === undefined || needsRecord()) this.#fetchFrom(from, jobId, record);
    else this.#table.announced.set(jobId, { id: jobId, user: excerpts.user, node: from, atMs: nowMs });
  }

  #announceTo(to: NodeId, entry: JobEntry): void {
    this.#table.effects.push({ kind: "send", to, message: announcementOf(entry, this.#table.view) });
  }

  #fetchFrom(from: NodeId, id: JobId, record?: string): void {
    if (this.#table.hasEnded(id) || from === this.#table.view.self) return;
    this.#table.effects.push({ kind: "fetch", from, jobId: id, ...(record === undefined ? {} : { record }) });
  }
}

/**
 * Once all bytes are scanned, finished spans measure merge progress. Before that, span counts are not comparable
 * between roots, because a root sees no spans below a vertex that a peer merges.
 */
function isAllScanned({ record, doneBytes }: JobEntry): boolean {
  const shape = treeShapeOf(record.manifest);
  return doneBytes >= bytesOf(shape, rootOf(shape));
}
