/** Pulls vertices from peers, and reports the outcomes to the reduction core. */

import type { JobId, NodeId } from "../../base/ids.js";
import { take } from "../../base/take.js";
import { announcementFor } from "../../cluster/job/job-messages.js";
import { callableMember, type Member } from "../../cluster/member.js";
import type { Pull } from "../../cluster/reduction/reduction-events.js";
import { NOTHING_SKIPPED } from "../../job/skipped.js";
import { vertexName } from "../../job/tree.js";
import type { Cancel } from "../../ports/clock.js";
import type { PullEvents, PullRequest } from "../../ports/exchange.js";
import type { Effect, EffectContext } from "./effect-context.js";
import { pullRequestFor } from "./pull-request.js";
import { isPullable } from "./pullable.js";
import { encodeControl } from "./wire.js";

/** Retries for a peer that does not have the job yet. The announcement is usually in flight. */
const UNKNOWN_JOB_RETRIES = 3;
const UNKNOWN_JOB_RETRY_MS = 50;

export class PullEffects {
  readonly #context: EffectContext;
  readonly #pulls = new Map<Pull, Cancel>();
  /** The last announcement to each peer. Pulls that fail together share one. */
  readonly #introduced = new Map<NodeId, { readonly jobId: JobId; readonly atMs: number }>();

  constructor(context: EffectContext) {
    this.#context = context;
  }

  pull({ pull, from, manifest, vertex, want, key }: Effect<"pull">): void {
    const member = callableMember(this.#context.view(), from);
    if (member === undefined) {
      this.#context.inbox.reduction({ kind: "pull-failed", pull, failure: "unreachable", detail: from });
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
      onProgress: (progress) => this.#context.inbox.reduction({ kind: "pull-progress", pull, progress }),
      // A merge of shortlisted groups would read a file once per hash prefix.
      newDraft: "part" in want && want.part.only !== undefined ? undefined : this.#context.worker.values.newDraft,
      onPartial: (partial, { isFound, skipped = NOTHING_SKIPPED }) => {
        if (!end()) return;
        this.#context.worker.receive(key, manifest, partial, skipped);
        this.#context.inbox.reduction({ kind: "pull-done", pull, isFound });
      },
      onLocations: (finished, isFound) => {
        if (!end()) return;
        if (finished.every((each) => isPullable(manifest, each.vertex))) {
          this.#context.inbox.reduction({ kind: "pull-placed", pull, finished, isFound });
        } else {
          const detail = `${member.name} returned invalid locations for vertex ${vertexName(vertex)}`;
          this.#context.inbox.reduction({ kind: "pull-failed", pull, failure: "failed", detail });
        }
      },
      onFailure: (failure, detail) => {
        if (end()) this.#context.inbox.reduction({ kind: "pull-failed", pull, failure, detail });
      },
    });
    if (isOver) return;
    this.#pulls.set(pull, () => {
      isOver = true;
      cancel();
    });
  }

  /** Cuts slices from local values on a worker thread. */
  cut({ pull, key, of, manifest, part }: Effect<"cut">): void {
    this.#pulls.set(pull, () => undefined);
    const fail = (detail: string): void => {
      if (this.#pulls.delete(pull))
        this.#context.inbox.reduction({ kind: "pull-failed", pull, failure: "failed", detail });
    };
    this.#context.worker.cutSlices(manifest, of, part, {
      onDone: (partial) => {
        if (!this.#pulls.delete(pull)) return;
        this.#context.worker.receive(key, manifest, partial, NOTHING_SKIPPED);
        this.#context.inbox.reduction({ kind: "pull-done", pull, isFound: true });
      },
      onFailed: (error) => fail(error.message),
      onLost: () => fail("this node lost the requested partials"),
    });
  }

  /** Retries a peer that does not have the job yet. Failing over immediately would duplicate the scan. */
  #pullWithRetry(from: Member, request: PullRequest, retries: number, events: PullEvents): Cancel {
    let isWaiting = false;
    let cancel: Cancel = () => undefined;
    const stop = this.#context.ports.exchange.pull(from, request, {
      ...events,
      onFailure: (failure, detail) => {
        if (failure === "unknown-job") this.#introduce(from, request.jobId);
        if (failure !== "unknown-job" || retries === 0) return events.onFailure(failure, detail);
        isWaiting = true;
        cancel = this.#context.ports.clock.setTimer(UNKNOWN_JOB_RETRY_MS, () => {
          cancel = this.#pullWithRetry(from, request, retries - 1, events);
        });
      },
    });
    if (!isWaiting) cancel = stop;
    return () => cancel();
  }

  /** Announces the job to a peer that does not have it. */
  #introduce(member: Member, jobId: JobId): void {
    const record = this.#context.recordOf(jobId);
    const [last, atMs] = [this.#introduced.get(member.id), this.#context.ports.clock.nowMs()];
    if (record === undefined || (last?.jobId === jobId && atMs - last.atMs < UNKNOWN_JOB_RETRY_MS)) return;
    this.#introduced.set(member.id, { jobId, atMs });
    this.#context.ports.peerNetwork?.send(
      member.id,
      encodeControl({ core: "job", message: announcementFor(jobId, record) }),
    );
  }

  sendHint({ to, hint }: Effect<"send-hint">): void {
    // The store refuses a value if the disk is full, and is not offered one with skipped ranges.
    const scanned = hint.scanned.filter((key) => this.#context.ports.store.hasVertex(key));
    if (scanned.length + hint.split.length === 0 && hint.idle === undefined && hint.rates === undefined) return;
    const bytes = encodeControl({ core: "reduction", message: { ...hint, scanned } });
    for (const peer of to) this.#context.ports.peerNetwork?.send(peer, bytes);
  }

  cancel(pull: Pull): void {
    take(this.#pulls, pull)?.();
  }
}
