/** Applies the reduction core's effects: running executor tasks, serving pulls and finishing results. */

import { digestOf } from "../../base/digest.js";
import type { JobId, VertexKey } from "../../base/ids.js";
import { take } from "../../base/take.js";
import type { JobInput } from "../../cluster/job/job-events.js";
import type { JobFailure, JobResult } from "../../cluster/job/job-record.js";
import { encodeResult, tooLargeMessage } from "../../cluster/job/result-codec.js";
import type { View } from "../../cluster/member.js";
import type { Pull, Puller, ReductionEffect, VertexFailure } from "../../cluster/reduction/reduction-events.js";
import { ALL_BUCKETS } from "../../job/hash-bucket.js";
import { type Manifest, manifestDigest, totalCountersOf } from "../../job/manifest.js";
import type { LazyResultTable, ScanCounters } from "../../job/result.js";
import type { SkippedRange } from "../../job/skipped.js";
import { repeatEvery } from "../../ports/clock.js";
import type { PullResponder } from "../../ports/exchange.js";
import { RESULT_TOO_LARGE } from "../../ports/executor.js";
import type { DriverConfig, DriverPorts } from "./driver-config.js";
import type { Effect, EffectContext } from "./effect-context.js";
import type { Inbox } from "./inbox.js";
import { failureOf, invalidQuery } from "./job-failures.js";
import { PreviewEffects } from "./preview-effects.js";
import { PullEffects } from "./pull-effects.js";
import { ResultSizeBound } from "./result-size-bound.js";
import type { WorkEvents } from "./vertex-run.js";
import type { VertexWorker } from "./vertex-worker.js";

/** A result table that is encoded lazily, at most once. */
export class TableResult implements JobResult {
  readonly table: LazyResultTable;
  #bytes: Uint8Array | undefined;

  constructor(table: LazyResultTable) {
    this.table = table;
  }

  encoded(): Uint8Array {
    this.#bytes ??= encodeResult(this.table);
    return this.#bytes;
  }

  get sizeBytes(): number {
    return this.#bytes?.length ?? 0;
  }
}

export class ReductionEffects {
  readonly #ports: DriverPorts;
  readonly #config: DriverConfig;
  readonly #inbox: Inbox;
  readonly #worker: VertexWorker;
  readonly #view: () => View;
  readonly #pulls: PullEffects;
  readonly #lookUp: (id: JobId, done: () => void) => void;
  readonly responders = new Map<Puller, PullResponder>();
  readonly previews: PreviewEffects;
  readonly #sizeBound = new ResultSizeBound();

  constructor(context: EffectContext, lookUp: (id: JobId, done: () => void) => void) {
    const { ports, config, inbox, worker } = context;
    this.#ports = ports;
    this.#config = config;
    this.#inbox = inbox;
    this.#worker = worker;
    this.#view = context.view;
    this.#lookUp = lookUp;
    this.#pulls = new PullEffects(context);
    this.previews = new PreviewEffects(context);
  }

  run(effect: ReductionEffect): void {
    switch (effect.kind) {
      case "scan":
        this.#scan(effect);
        break;
      case "merge":
        this.#merge(effect);
        break;
      case "slice":
        this.#worker.values.gather(effect.key, effect.of);
        break;
      case "lend":
      case "keep":
      case "forget":
        this.#worker.values[effect.kind](effect.key);
        break;
      case "send-hint":
        this.#pulls.sendHint(effect);
        break;
      case "stop-scan":
      case "cancel-task":
        this.#worker[effect.kind === "stop-scan" ? "stopScan" : "cancel"](effect.key);
        break;
      case "pull":
        this.#pulls.pull(effect);
        break;
      case "cut":
        this.#pulls.cut(effect);
        break;
      case "cancel-pull":
        this.#cancelPull(effect.pull);
        return;
      case "preview-pull":
        this.previews.pull(effect);
        break;
      case "preview-ready":
        this.previews.ready(effect);
        break;
      case "serve":
        this.#serve(effect);
        break;
      case "serve-slices":
        this.#cutSlices(effect, true, () => this.#failPull(effect.puller, "this node lost the requested partials"));
        break;
      case "serve-places":
        take(this.responders, effect.puller)?.places(effect.finished, effect.isFound);
        break;
      case "refuse":
        take(this.responders, effect.puller)?.fail(effect.failure, effect.detail);
        return;
      case "progress":
        this.responders.get(effect.puller)?.progress(effect.progress);
        return;
      case "root-progress":
        this.#inbox.job({ ...effect, kind: "progress" });
        break;
      case "root-ready":
        this.#finish(effect.manifest, effect.key, (answer) => ({ kind: "root-done", ...answer }));
        break;
      case "parts-ready":
        this.#bucketsReady(effect);
        break;
      case "candidates-ready":
        this.#candidatesReady(effect);
        break;
      case "cover-ready":
        this.#cover(effect);
        break;
      case "root-failed":
        this.failJob(effect.manifest, failureOf(effect.failure, effect.detail));
        break;
    }
  }

  #cancelPull(pull: Pull): void {
    this.#pulls.cancel(pull);
    this.previews.cancelPull(pull);
  }

  #workEvents(key: VertexKey): WorkEvents {
    return {
      onProgress: (doneBytes) => this.#inbox.reduction({ kind: "task-progress", key, doneBytes }),
      onDone: () => this.#inbox.reduction({ kind: "task-done", key }),
      onFailed: (failure, detail) => this.#inbox.reduction({ kind: "task-failed", key, failure, detail }),
    };
  }

  #scan({ key, manifest, vertex }: Effect<"scan">): void {
    const events = this.#workEvents(key);
    const onDone: WorkEvents["onDone"] = (stoppedAt) => {
      if (stoppedAt !== undefined) return this.#inbox.reduction({ kind: "task-done", key, spans: stoppedAt.spans });
      const bytes = this.#worker.minResultBytes(key, manifest);
      if (bytes > 0 && this.#sizeBound.exceeds(manifest, vertex, bytes)) this.#failTooLarge(manifest);
      events.onDone();
    };
    this.#worker.scan(key, manifest, vertex, { ...events, onDone });
  }

  #merge({ key, manifest, children, part, slice, isOwn }: Effect<"merge">): void {
    const minBytes = children.reduce((sum, child) => sum + this.#worker.minResultBytes(child, manifest), 0);
    if (minBytes > manifest.request.maxResultBytes) this.#failTooLarge(manifest);
    const onLost = (lost: readonly VertexKey[]): void =>
      this.#inbox.reduction({ kind: "children-lost", key, children: lost });
    const deferred = this.#view().members.length === 1 ? "when needed" : "when needed if large";
    const how = part ?? (slice && { slice }) ?? (isOwn && this.#config.isDurable ? deferred : "whole");
    this.#worker.merge(key, manifest, children, { ...this.#workEvents(key), onLost }, how);
  }

  #serve({ puller, key, manifest, vertex, want, isFound }: Effect<"serve">): void {
    const responder = this.responders.get(puller);
    if (responder === undefined) return;
    const onLost = (): void => this.#inbox.reduction({ kind: "value-lost", puller, manifest, vertex, want });
    if (want.kind === "slice") {
      this.#cutSlices({ puller, manifest, keys: [key], part: want.part }, isFound, onLost);
      return;
    }
    const { values } = this.#worker;
    const isSent = values.send(key, responder, { isFound, skipped: values.skippedOf(key, manifest) });
    if (isSent) this.responders.delete(puller);
    else onLost();
  }

  /** Cuts slices on a worker thread, sending heartbeats to the puller meanwhile. */
  #cutSlices(
    { puller, manifest, keys, part }: Omit<Effect<"serve-slices">, "kind">,
    isFound: boolean,
    onLost: () => void,
  ): void {
    let activity = 0;
    const cancel = repeatEvery(this.#ports.clock, this.#config.protocol.pullProgressMs, () => {
      activity += 1;
      this.responders.get(puller)?.progress({ doneBytes: 0, queuedBytes: 0, isWaiting: false, activity });
    });
    const ended = (end: () => void) => (): void => {
      cancel();
      end();
    };
    this.#worker.cutSlices(manifest, keys, part, {
      onDone: (bytes) => {
        cancel();
        const checksum = this.#ports.executor.slices.checksumOf?.(bytes);
        this.responders.get(puller)?.partial(bytes, { isFound, isDisposable: true, checksum });
        this.responders.delete(puller);
      },
      onFailed: (error) => ended(() => this.#failPull(puller, error.message))(),
      onLost: ended(onLost),
    });
  }

  #failPull(puller: Puller, detail: string): void {
    take(this.responders, puller)?.fail("failed", detail);
  }

  /** Turns a merged partial into a result and reports it to the job core. `isWhole` is true if nothing is missing. */
  #finish(manifest: Manifest, key: VertexKey, inputOf: (answer: Answer) => JobInput, isWhole = true): void {
    const skipped = this.#worker.values.skippedOf(key, manifest);
    this.#worker.finish(key, manifest, {
      onDone: (table) => {
        if (
          this.#handleWidening(manifest, table) ||
          this.#handleSubquery(manifest, table, isWhole && skipped.length === 0)
        )
          return;
        const counters = totalCountersOf(manifest, table.counters);
        const result = new TableResult(manifest.parts === undefined ? table : { ...table, counters });
        const { maxResultBytes } = manifest.request;
        const sizeBytes = this.#config.isDurable ? result.encoded().length : 0;
        if (sizeBytes > maxResultBytes) {
          return this.#failTooLarge(manifest);
        }
        this.#inbox.job(inputOf({ ...identityOf(manifest), result, counters, skipped }));
      },
      onFailed: (error) => {
        const isTooLarge = "code" in error && error.code === RESULT_TOO_LARGE;
        this.failJob(manifest, { code: isTooLarge ? "RESULT_TOO_LARGE" : "SCAN_FAILED", message: error.message });
      },
      onLost: () => this.#restartRoot(manifest),
    });
  }

  /** Returns true if values did not fit the manifest's types. The job then restarts with wider types, or fails. */
  #handleWidening(manifest: Manifest, { counters: { findings = [] } }: LazyResultTable): boolean {
    const wider = findings.length === 0 ? undefined : this.#ports.planner.widen(manifest, findings);
    if (wider === undefined) return false;
    if ("files" in wider) this.#inbox.job({ kind: "root-void", ...identityOf(manifest), wider });
    else this.failJob(manifest, invalidQuery(wider));
    return true;
  }

  /** Returns true if this is a subquery result. The job then continues with the outer query, or fails. */
  #handleSubquery(manifest: Manifest, table: LazyResultTable, isWhole: boolean): boolean {
    const next = this.#ports.planner.proceed(manifest, table);
    if (next === undefined) return false;
    if ("files" in next && isWhole) {
      this.#inbox.job({ kind: "root-void", ...identityOf(manifest), wider: next });
    } else {
      const message =
        "files" in next ? "the query cannot continue because a subquery result is incomplete" : next.message;
      const isInvalid = isWhole && "code" in next && next.code === "invalid-query";
      this.failJob(manifest, isInvalid ? invalidQuery(next) : { code: "SCAN_FAILED", message });
    }
    return true;
  }

  /** Restarts the root after a value was lost. */
  #restartRoot(manifest: Manifest): void {
    this.#inbox.reduction({ kind: "rest", jobId: manifest.jobId });
    this.#inbox.reduction({ kind: "work", manifest, root: true, isNew: false });
  }

  /** Returns the callbacks of a final merge. */
  #answered(manifest: Manifest, key: VertexKey): Pick<WorkEvents, "onProgress" | "onDone"> {
    return {
      onProgress: () => undefined,
      onDone: () => {
        this.#worker.values.keep(key);
        this.#finish(manifest, key, (answer) => ({ kind: "root-done", ...answer }));
        this.#worker.values.forget(key);
      },
    };
  }

  #candidatesReady({ manifest, key, partials, threshold }: Effect<"candidates-ready">): void {
    const { values } = this.#worker;
    const keys = partials.map((partial, index) => {
      const one = `${key} ${index}` as VertexKey;
      values.set(one, partial);
      return one;
    });
    const failed = (): void => this.#inbox.reduction({ kind: "candidates-failed", jobId: manifest.jobId });
    const ended = { ...this.#answered(manifest, key), onFailed: failed, onLost: failed };
    this.#worker.merge(key, manifest, keys, ended, { ...ALL_BUCKETS, threshold });
    for (const one of keys) values.forget(one);
  }

  /** Merges the disjoint buckets. Their union is about as small as the result, and is cached for repeated queries. */
  #bucketsReady({ manifest, key, parts }: Effect<"parts-ready">): void {
    const ended = {
      ...this.#answered(manifest, key),
      onFailed: (_failure: VertexFailure, detail: string) =>
        this.failJob(manifest, { code: "SCAN_FAILED", message: detail }),
      onLost: () => this.#restartRoot(manifest),
    };
    const [only, ...others] = parts;
    const whole = only === undefined || others.length > 0 ? undefined : this.#worker.values.bytesOf(only);
    if (only === undefined || whole === undefined) {
      this.#worker.merge(key, manifest, parts, ended, ALL_BUCKETS);
      return;
    }
    this.#worker.receive(key, manifest, whole, this.#worker.values.skippedOf(only, manifest));
    ended.onDone();
  }

  /** Merges a cover under a key that no other job shares, because an incomplete value must never be cached. */
  #cover({ manifest, keys, doneBytes, missing }: Effect<"cover-ready">): void {
    if (doneBytes === 0) {
      this.#inbox.job({ kind: "root-covered", ...identityOf(manifest), answer: undefined, missing });
      return;
    }
    const key = digestOf("cover\0", manifestDigest(manifest), ...keys) as string as VertexKey;
    this.#worker.merge(key, manifest, keys, {
      onProgress: () => undefined,
      onDone: () => {
        const covered = ({ result, counters, skipped }: Answer): JobInput => ({
          kind: "root-covered",
          ...identityOf(manifest),
          answer: { result, counters, skipped, doneBytes },
          missing,
        });
        this.#finish(manifest, key, covered, false);
        this.#worker.values.forget(key);
      },
      onFailed: (_failure, detail) => this.failJob(manifest, { code: "SCAN_FAILED", message: detail }),
      onLost: (lost) => this.#inbox.reduction({ kind: "cover-lost", jobId: manifest.jobId, keys: lost }),
    });
  }

  #failTooLarge(manifest: Manifest): void {
    const message = tooLargeMessage(manifest.request.maxResultBytes);
    this.failJob(manifest, { code: "RESULT_TOO_LARGE", message });
  }

  /** Any node may fail a job. A node that has only an excerpt looks up the record first. */
  failJob(manifest: Manifest, failure: JobFailure): void {
    const { jobId, expandedFrom = manifestDigest(manifest) } = manifest;
    const fail = (): void => this.#inbox.job({ kind: "root-failed", jobId, manifestDigest: expandedFrom, failure });
    if (manifest.precedingFiles === undefined) fail();
    else this.#lookUp(jobId, fail);
  }
}

interface Answer {
  readonly jobId: JobId;
  readonly manifestDigest: string;
  readonly result: JobResult;
  readonly counters: ScanCounters;
  readonly skipped: readonly SkippedRange[];
}

const identityOf = (manifest: Manifest): Pick<Answer, "jobId" | "manifestDigest"> => ({
  jobId: manifest.jobId,
  manifestDigest: manifestDigest(manifest),
});
