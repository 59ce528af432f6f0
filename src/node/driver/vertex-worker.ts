/** Runs the reduction core's scans and merges on the executor, and manages their values. */

import type { JobId, VertexKey } from "../../base/ids.js";
import type { MapPlan } from "../../engine/plan.js";
import type { HashBucket, PartialSize } from "../../job/hash-bucket.js";
import type { ManifestFile, ScanHeader } from "../../job/manifest.js";
import { type Manifest, treeShapeOf } from "../../job/manifest.js";
import type { LazyResultTable } from "../../job/result.js";
import { joinSkipped, type SkippedRange } from "../../job/skipped.js";
import { rootOf, type Vertex } from "../../job/tree.js";
import { urgencyOf } from "../../job/urgency.js";
import type { Cancel } from "../../ports/clock.js";
import type { PartialHandle, TaskEvents } from "../../ports/executor.js";
import { lostKeysOf, type PartialDraft, type PartialSource } from "../../ports/stored-partial.js";
import type { DriverConfig, DriverPorts } from "./driver-config.js";
import { JobPlans } from "./job-plans.js";
import type { PartialLoan } from "./partial-loan.js";
import { type OldPrefix, oldPrefixes } from "./times/skip-old.js";
import {
  type BorrowEvents,
  failureOfError,
  type MergeEvents,
  type TransientScan,
  VertexRun,
  type WorkEvents,
} from "./vertex-run.js";
import { VertexScanner } from "./vertex-scanner.js";
import { type SkippedOf, VertexValues } from "./vertex-values.js";

/** A result that is being computed. `release` unpins its partials. */
interface Finishing {
  readonly jobId: JobId;
  cancel(): void;
  release(): void;
}

/**
 * - `whole`: merge the vertex now.
 * - A hash bucket: merge only that bucket, and keep only the groups that can be in the result.
 * - `slice`: merge only that bucket, and keep all of its groups.
 * - `when needed`: defer the merge, so that a result is usually merged only once.
 * - `when needed if large`: merge and cache a small vertex, so that it need not be pulled again; defer a large one.
 */
export type MergeKind = "whole" | HashBucket | { readonly slice: HashBucket } | "when needed" | "when needed if large";

/** Maximum number of partials in a deferred merge: the spans of 4 GiB. */
const MAX_UNMERGED = 256;

/** Maximum size of those that are in memory, because they are small or the disk is full. */
const MAX_UNMERGED_BYTES = 256 * 1024 * 1024;

const MIN_UNMERGED_BYTES = 1024 * 1024;

/** Top-k candidates of larger partials are computed on worker threads, to avoid blocking the event loop. */
const MAX_SEARCHED_BYTES = 320 * 1024;

/** Size limit of the metadata cache. */
const MAX_SIZES = 4096;

export class VertexWorker {
  readonly #ports: DriverPorts;
  readonly #config: DriverConfig;
  readonly values: VertexValues;
  readonly plans: JobPlans;
  readonly #scanner: VertexScanner;
  /** Cached metadata of local values. Every slice request needs it, and reading the value each time would be slow. */
  readonly #sizes = new Map<VertexKey, PartialSize>();
  readonly #running = new Map<VertexKey, VertexRun>();
  readonly #finishing = new Set<Finishing>();
  readonly #hasPeers: () => boolean;

  constructor(ports: DriverPorts, config: DriverConfig, hasPeers: () => boolean) {
    this.#ports = ports;
    this.#config = config;
    this.#hasPeers = hasPeers;
    this.values = new VertexValues(ports.store, config.isDurable);
    this.plans = new JobPlans(ports, config);
    const { plans, values } = this;
    this.#scanner = new VertexScanner(ports, config, {
      plans,
      values,
      draftFor: (key, manifest) => this.#draftFor(key, manifest),
    });
  }

  /** Total bytes scanned on this node, including those of abandoned scans. */
  get scannedBytes(): number {
    return this.#scanner.scannedBytes;
  }

  /** Returns a lower bound on a value's contribution to the result size. */
  minResultBytes(key: VertexKey, manifest: Manifest): number {
    const plan = this.plans.planOf(manifest);
    // Only a row query without LIMIT returns every row, so other values need not be read.
    if (!this.#config.isDurable || plan.map.rows?.limit !== null) return 0;
    return this.#peek(key, (partial) => this.#ports.executor.slices.minResultBytes(plan, partial)) ?? 0;
  }

  /** Reads a value without loading its file. Returns undefined if the value is missing, invalid or unmerged. */
  #peek<Result>(key: VertexKey, read: (partial: PartialSource) => Result): Result | undefined {
    if (this.values.isUnmerged(key)) return undefined;
    const loan = this.values.borrow([key]);
    try {
      const [partial] = loan.sources;
      return partial && this.#inspect(() => read(partial));
    } finally {
      loan.release();
    }
  }

  /** Stores a value received from a peer. */
  receive(key: VertexKey, manifest: Manifest, partial: PartialSource, skipped: readonly SkippedRange[]): void {
    this.values.receive(key, partial, { manifest, ranges: skipped });
    this.#sizes.delete(key);
  }

  /** See `ReductionOptions`. */
  sizeOf(key: VertexKey, manifest?: Manifest): PartialSize | undefined {
    const size = this.#sizeOf(key);
    const by = manifest && this.plans.topKOrderOf(manifest)?.by;
    if (manifest === undefined || by === undefined || size === undefined) return size;
    if (size.candidates?.by === by || size.bytes > MAX_SEARCHED_BYTES) return size;
    const bytes = this.values.bytesOf(key);
    const { map } = this.plans.planOf(manifest);
    const candidates = bytes && this.#inspect(() => this.#ports.executor.slices.topKCandidatesOf(bytes, map, by));
    return candidates === undefined ? size : { ...size, candidates };
  }

  /** Returns undefined for an incomplete value, because a slice of it would hide the skipped ranges. */
  #sizeOf(key: VertexKey): PartialSize | undefined {
    if (!this.values.isWhole(key)) return undefined;
    const known = this.values.has(key) ? this.#sizes.get(key) : undefined;
    if (known !== undefined) return known;
    const size = this.#peek(key, (partial) => this.#ports.executor.slices.sizeOf(partial));
    if (size === undefined) return undefined;
    if (this.#sizes.size >= MAX_SIZES) this.#sizes.clear();
    this.#sizes.set(key, size);
    return size;
  }

  /** Cuts one bucket from local values and merges the slices. Calls `onLost` if a value is gone. */
  cutSlices(manifest: Manifest, keys: readonly VertexKey[], part: HashBucket, events: BorrowEvents<Uint8Array>): void {
    const cut = { ...events, onDone: (handle: PartialHandle) => events.onDone(handle.encoded()) };
    this.#borrow(keys, cut, (sources, ended) => {
      this.#ports.executor.merge(this.plans.planOf(manifest).map, sources, ended, {
        part,
        isPacked: true,
        urgency: urgencyOf(manifest),
      });
    });
  }

  /** Pins values for the duration of a task. Calls `onLost` if the store has lost one. */
  #borrow<Result>(
    keys: readonly VertexKey[],
    events: BorrowEvents<Result>,
    work: (sources: PartialLoan["sources"], ended: TaskEvents<Result>, release: () => void) => void,
  ): void {
    const loan = this.values.borrow(keys);
    if (loan.lost.length > 0) {
      loan.release();
      events.onLost();
      return;
    }
    work(
      loan.sources,
      {
        onDone: (result) => {
          loan.release();
          events.onDone(result);
        },
        onFailed: (error) => {
          const lost = lostKeysOf(error);
          if (lost !== undefined) this.values.lose(loan, lost);
          loan.release();
          if (lost === undefined) events.onFailed(error);
          else events.onLost();
        },
      },
      () => loan.release(),
    );
  }

  /** Treats a stored value that passes its checksum but is not a valid partial as absent. */
  #inspect<Result>(cut: () => Result): Result | undefined {
    try {
      return cut();
    } catch (error) {
      if (error instanceof Error && "code" in error) return undefined;
      throw error;
    }
  }

  #set(key: VertexKey, value: PartialHandle | PartialLoan, skipped?: SkippedOf): void {
    this.values.set(key, value, skipped);
    this.#sizes.delete(key);
    if ("encoded" in value && value.written !== undefined) this.#sizes.set(key, value.written.size);
  }

  scan(key: VertexKey, manifest: Manifest, vertex: Vertex, events: WorkEvents): void {
    this.#scanner.scan(this.#begin(key, manifest, events), key, manifest, vertex);
  }

  oldPrefixes(header: ScanHeader, map: MapPlan): (file: ManifestFile) => OldPrefix | undefined {
    const { summaries } = this.#scanner;
    return summaries === undefined ? () => undefined : oldPrefixes(summaries, header, map);
  }

  /** Scans all files of a manifest. */
  scanTransient(manifest: Manifest, scan: TransientScan): Cancel {
    const run = new VertexRun(
      { onProgress: () => scan.onProgress(), onDone: () => undefined, onFailed: () => scan.onFailed() },
      (handle, skipped) => (skipped.length === 0 ? scan.onDone(handle.encoded()) : scan.onTooLarge()),
      () => undefined,
    );
    run.transient = scan;
    const work = `${manifest.jobId} ${manifest.precedingFiles}` as VertexKey;
    this.#scanner.scan(run, work, manifest, rootOf(treeShapeOf(manifest)));
    return () => run.end() && run.cancel();
  }

  /** Merges values. If the store has lost any of them, calls `onLost` instead. */
  merge(
    key: VertexKey,
    manifest: Manifest,
    children: readonly VertexKey[],
    events: MergeEvents,
    how: MergeKind = "whole",
  ): void {
    const loan = this.values.borrow(children);
    if (loan.lost.length > 0) {
      loan.release();
      events.onLost(loan.lost);
      return;
    }
    const plan = this.plans.planOf(manifest);
    const skipped = joinSkipped(children.map((child) => this.values.skippedOf(child, manifest)));
    const isDeferred = how === "when needed" || (how === "when needed if large" && loan.bytes >= MIN_UNMERGED_BYTES);
    if (isDeferred && plan.map.rows === undefined && loan.memoryBytes <= MAX_UNMERGED_BYTES) {
      if (loan.sources.length <= MAX_UNMERGED) {
        this.#set(key, loan, { manifest, ranges: skipped });
        events.onDone();
      } else {
        loan.release();
        this.#mergeChildren(key, manifest, children, events);
      }
      return;
    }
    const run = this.#begin(key, manifest, events, () => loan.release());
    const ended = {
      onDone: (handle: PartialHandle) => (run.isOver ? this.values.discard(handle) : run.done(handle, skipped)),
      onFailed: (error: Error) => {
        const lost = lostKeysOf(error);
        if (lost === undefined) return run.fail(failureOfError(error), error.message);
        const vertices = this.values.lose(loan, lost);
        if (run.end()) events.onLost(vertices);
      },
    };
    const options =
      typeof how === "string"
        ? this.#draftFor(key, manifest)
        : "slice" in how
          ? { part: how.slice, isPacked: true }
          : // A single bucket is cached as the answer.
            { first: plan, part: how, isPacked: how.bits > 0 };
    run.cancel = this.#ports.executor.merge(plan.map, loan.sources, ended, {
      ...options,
      urgency: urgencyOf(manifest),
    });
  }

  /** Merges the deferred children in parallel, and then defers the vertex itself. */
  #mergeChildren(key: VertexKey, manifest: Manifest, children: readonly VertexKey[], events: MergeEvents): void {
    const unmerged = children.filter((child) => this.values.isUnmerged(child));
    const run = this.#begin(key, manifest, events);
    run.cancel = () => {
      for (const child of unmerged) this.cancel(child);
    };
    let waiting = unmerged.length;
    for (const child of unmerged) {
      this.merge(child, manifest, [child], {
        onProgress: () => undefined,
        onDone: () => {
          this.values.keep(child);
          waiting -= 1;
          if (waiting === 0 && run.end()) this.merge(key, manifest, children, events, "when needed");
        },
        onFailed: (failure, detail) => run.fail(failure, detail),
        onLost: (lost) => {
          if (run.end()) events.onLost(lost);
        },
      });
    }
  }

  #draftFor(key: VertexKey, manifest: Manifest): { readonly draft?: PartialDraft } {
    const draft = this.values.draftFor(key);
    // Only other nodes use a partial's top-k candidates.
    const leading = this.#hasPeers() ? this.plans.topKOrderOf(manifest) : undefined;
    return draft === undefined ? {} : { draft: leading === undefined ? draft : { ...draft, leading } };
  }

  /** Turns the root's partial into the result. Calls `onLost` if the store has lost it. */
  finish(key: VertexKey, manifest: Manifest, events: BorrowEvents<LazyResultTable>): void {
    const handle = this.values.handleOf(key);
    this.#borrow(handle === undefined ? [key] : [], events, (sources, ended, release) => {
      const { maxResultBytes } = manifest.request;
      const finishing: Finishing = { jobId: manifest.jobId, cancel: () => undefined, release };
      this.#finishing.add(finishing);
      const watched: TaskEvents<LazyResultTable> = {
        onDone: (table) => this.#finishing.delete(finishing) && ended.onDone(table),
        onFailed: (error) => this.#finishing.delete(finishing) && ended.onFailed(error),
      };
      finishing.cancel = this.#ports.executor.finish(
        this.plans.planOf(manifest),
        handle ?? sources,
        watched,
        maxResultBytes,
        urgencyOf(manifest),
      );
    });
  }

  /** Stops computing the result of a job. With a join, that can take arbitrarily long. */
  abortFinish(jobId: JobId): void {
    for (const finishing of this.#finishing) {
      if (finishing.jobId !== jobId) continue;
      this.#finishing.delete(finishing);
      finishing.cancel();
      finishing.release();
    }
  }

  /** Asks the scan of a run to end after its current span. */
  stopScan(key: VertexKey): void {
    const flag = this.#running.get(key)?.stopFlag;
    if (flag !== undefined) Atomics.store(flag, 0, 1);
  }

  cancel(key: VertexKey): void {
    const run = this.#running.get(key);
    run?.end();
    run?.cancel();
  }

  #begin(key: VertexKey, manifest: Manifest, events: WorkEvents, onEnd: () => void = () => undefined): VertexRun {
    const run = new VertexRun(
      events,
      (handle, ranges) => this.#set(handle.stoppedAt?.key ?? key, handle, { manifest, ranges }),
      () => {
        if (this.#running.get(key) === run) this.#running.delete(key);
        onEnd();
      },
    );
    this.#running.set(key, run);
    return run;
  }
}
