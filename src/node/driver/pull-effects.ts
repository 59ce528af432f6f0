/** Pulls vertices from peers, and reports the outcomes to the reduction core. */

import type { JobId, NodeId } from "../../base/ids.js";
import { announcementFor } from "../../cluster/job/job-messages.js";
import type { JobRecord } from "../../cluster/job/job-record.js";
import { callableMember, type Member, type View } from "../../cluster/member.js";
import type { Pull, ReductionEffect } from "../../cluster/reduction/reduction-events.js";
import { NOTHING_SKIPPED } from "../../job/skipped.js";
import { vertexName } from "../../job/tree.js";
import type { Cancel } from "../../ports/clock.js";
import type { PullEvents, PullRequest } from "../../ports/exchange.js";
import type { DriverPorts } from "./driver-config.js";
import type { Inbox } from "./inbox.js";
import { pullRequestFor } from "./pull-request.js";
import { isPullable } from "./pullable.js";
import type { VertexWorker } from "./vertex-worker.js";
import { encodeControl } from "./wire.js";

/** Retries for a peer that does not have the job yet. The announcement is usually in flight. */
const UNKNOWN_JOB_RETRIES = 3;
const UNKNOWN_JOB_RETRY_MS = 50;

export class PullEffects {
  readonly #ports: DriverPorts;
  readonly #inbox: Inbox;
  readonly #worker: VertexWorker;
  readonly #view: () => View;
  readonly #recordOf: (id: JobId) => JobRecord | undefined;
  readonly #pulls = new Map<Pull, Cancel>();
  /** The last announcement to each peer. Pulls that fail together share one. */
  readonly #introduced = new Map<NodeId, { readonly jobId: JobId; readonly atMs: number }>();

  constructor(
    ports: DriverPorts,
    inbox: Inbox,
    worker: VertexWorker,
    state: { readonly view: () => View; readonly recordOf: (id: JobId) => JobRecord | undefined },
  ) {
    this.#ports = ports;
    this.#inbox = inbox;
    this.#worker = worker;
    this.#view = state.view;
    this.#recordOf = state.recordOf;
  }

  pull({ pull, from, manifest, vertex, want, key }: Extract<ReductionEffect, { kind: "pull" }>): void {
    const member = callableMember(this.#view(), from);
    if (member === undefined) {
      this.#inbox.reduction({ kind: "pull-failed", pull, failure: "unreachable", detail: from });
      return;
    }
    const request = pullRequestFor(member, manifest, vertex, want);
    let isOver = false;
    const end = (): boolean => {
      const isFirst = !isOver;
      isOver = true;
      this.#pulls.delete(pull);
      return isFirst;
    };
    const cancel = this.#pullWithRetry(member, request, UNKNOWN_JOB_RETRIES, {
      onProgress: (progress) => this.#inbox.reduction({ kind: "pull-progress", pull, progress }),
      // A merge of shortlisted groups would read a file once per hash prefix.
      newDraft: "part" in want && want.part.only !== undefined ? undefined : this.#worker.values.newDraft,
      onPartial: (partial, { isFound, skipped = NOTHING_SKIPPED }) => {
        if (!end()) return;
        this.#worker.receive(key, manifest, partial, skipped);
        this.#inbox.reduction({ kind: "pull-done", pull, isFound });
      },
      onLocations: (finished, isFound) => {
        if (!end()) return;
        if (finished.every((each) => isPullable(manifest, each.vertex))) {
          this.#inbox.reduction({ kind: "pull-placed", pull, finished, isFound });
        } else {
          const detail = `${member.name} returned invalid locations for vertex ${vertexName(vertex)}`;
          this.#inbox.reduction({ kind: "pull-failed", pull, failure: "failed", detail });
        }
      },
      onFailure: (failure, detail) => {
        if (end()) this.#inbox.reduction({ kind: "pull-failed", pull, failure, detail });
      },
    });
    if (isOver) return;
    this.#pulls.set(pull, () => {
      isOver = true;
      cancel();
    });
  }

  /** Cuts slices from local values on a worker thread. */
  cut({ pull, key, of, manifest, part }: Extract<ReductionEffect, { kind: "cut" }>): void {
    this.#pulls.set(pull, () => undefined);
    const fail = (detail: string): void => {
      if (this.#pulls.delete(pull)) this.#inbox.reduction({ kind: "pull-failed", pull, failure: "failed", detail });
    };
    this.#worker.cutSlices(manifest, of, part, {
      onDone: (partial) => {
        if (!this.#pulls.delete(pull)) return;
        this.#worker.receive(key, manifest, partial, NOTHING_SKIPPED);
        this.#inbox.reduction({ kind: "pull-done", pull, isFound: true });
      },
      onFailed: (error) => fail(error.message),
      onLost: () => fail("this node lost the requested partials"),
    });
  }

  /** Retries a peer that does not have the job yet. Failing over immediately would duplicate the scan. */
  #pullWithRetry(from: Member, request: PullRequest, retries: number, events: PullEvents): Cancel {
    let isWaiting = false;
    let cancel: Cancel = () => undefined;
    const stop = this.#ports.exchange.pull(from, request, {
      onProgress: (progress) => events.onProgress(progress),
      newDraft: events.newDraft,
      onPartial: (...partial) => events.onPartial(...partial),
      onLocations: (...places) => events.onLocations?.(...places),
      onFailure: (failure, detail) => {
        if (failure === "unknown-job") this.#introduce(from, request.jobId);
        if (failure !== "unknown-job" || retries === 0) return events.onFailure(failure, detail);
        isWaiting = true;
        cancel = this.#ports.clock.setTimer(UNKNOWN_JOB_RETRY_MS, () => {
          cancel = this.#pullWithRetry(from, request, retries - 1, events);
        });
      },
    });
    if (!isWaiting) cancel = stop;
    return () => cancel();
  }

  /** Announces the job to a peer that does not have it. */
  #introduce(member: Member, jobId: JobId): void {
    const record = this.#recordOf(jobId);
    const [last, atMs] = [this.#introduced.get(member.id), this.#ports.clock.nowMs()];
    if (record === undefined || (last?.jobId === jobId && atMs - last.atMs < UNKNOWN_JOB_RETRY_MS)) return;
    this.#introduced.set(member.id, { jobId, atMs });
    this.#ports.peerNetwork?.send(member.id, encodeControl({ core: "job", message: announcementFor(jobId, record) }));
  }

  sendHint({ to, hint }: Extract<ReductionEffect, { kind: "send-hint" }>): void {
    // The store refuses a value if the disk is full, and is not offered one with skipped ranges.
    const scanned = hint.scanned.filter((key) => this.#ports.store.hasVertex(key));
    if (scanned.length + hint.split.length === 0 && hint.idle === undefined && hint.rates === undefined) return;
    const bytes = encodeControl({ core: "reduction", message: { ...hint, scanned } });
    for (const peer of to) this.#ports.peerNetwork?.send(peer, bytes);
  }

  cancel(pull: Pull): void {
    this.#pulls.get(pull)?.();
    this.#pulls.delete(pull);
  }
}
