/** Scans spans on the executor. Skips the ranges that a job does not need, and checks that the files match the manifest. */

import type { VertexKey } from "../../base/ids.js";
import { countSkipped, maySkip } from "../../base/skip-steps.js";
import type { MapPlan } from "../../engine/plan.js";
import type { Manifest } from "../../job/manifest.js";
import { isRun, type Vertex } from "../../job/tree.js";
import { SMALL_JOB_BYTES, urgencyOf } from "../../job/urgency.js";
import type { ScanRange, ScanTask } from "../../ports/executor.js";
import type { OpenedFile } from "../../ports/source-catalog.js";
import { isS3Url } from "../../sources/model/object-url.js";
import type { DriverConfig, DriverPorts } from "./driver-config.js";
import { ExcludedPods, withExcluded } from "./excluded-pods.js";
import { FileCheckSchedule } from "./file-check-schedule.js";
import { FileNumbering } from "./file-numbering.js";
import type { JobPlans } from "./job-plans.js";
import { bytesIn, neededRanges, withinBlocks, withinParts } from "./needed-ranges.js";
import type { Remaining } from "./remaining.js";
import { rangesBySpan, stopsOf } from "./run-ranges.js";
import { type FileProblem, VertexFiles } from "./vertex-files.js";
import type { TransientScan, VertexRun } from "./vertex-run.js";
import { failureOfError } from "./vertex-run.js";
import type { VertexValues } from "./vertex-values.js";
import { ZoneMaps } from "./zone-maps.js";

interface ScanContext {
  readonly plans: JobPlans;
  readonly values: VertexValues;
  draftFor(key: VertexKey, manifest: Manifest): Pick<ScanTask, "draft">;
}

interface OpenedVertex {
  readonly manifest: Manifest;
  readonly map: MapPlan;
  readonly vertex: Vertex;
  readonly opened: readonly ScanRange[];
  readonly blocks: TransientScan["ranges"];
}

/** A failed scan is repeated if its text has moved to other segments. */
const MAX_ATTEMPTS = 3;

export class VertexScanner {
  /** Total bytes scanned on this node, including those of abandoned scans. */
  scannedBytes = 0;
  readonly #ports: DriverPorts;
  readonly #context: ScanContext;
  readonly #excluded: ExcludedPods;
  readonly #files: VertexFiles;
  readonly #zoneMaps: ZoneMaps | undefined;

  constructor(ports: DriverPorts, config: DriverConfig, context: ScanContext) {
    this.#ports = ports;
    this.#context = context;
    this.#excluded = new ExcludedPods((manifest) => context.plans.planOf(manifest).map);
    this.#files = new VertexFiles(ports.catalog, config.self.name, this.#excluded, ports.pseudonymKeyOf);
    this.#zoneMaps = config.isDurable ? new ZoneMaps(ports.store) : undefined;
  }

  /** Ends `run` with the partial of the vertex, or with a failure. */
  scan(run: VertexRun, key: VertexKey, manifest: Manifest, vertex: Vertex, attempt = 1): void {
    const kept: string[] = [];
    const damageReports: (() => void)[] = [];
    const lease = (file: OpenedFile): void => {
      if (file.onDamaged !== undefined) damageReports.push(file.onDamaged);
      if (file.lease !== undefined && !run.isOver) run.leases.push(file.lease());
      if (isRelocated(file)) kept.push(file.locator.path);
    };
    if (isRun(vertex)) run.stopFlag ??= new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT));
    const again = (): void => this.scan(run, key, manifest, vertex, attempt + 1);
    const start: Parameters<VertexFiles["open"]>[2] = (found, parts) => {
      if (run.isOver) return;
      if ("failure" in found) {
        run.fail(found.failure, found.detail);
        return;
      }
      const opened = rangesBySpan(manifest, vertex, found);
      const { map } = this.#context.plans.planOf(manifest);
      const count = this.#scanCounter();
      const checks = new FileCheckSchedule(this.#ports.clock);
      const excludedBytes = this.#excluded.bytesIn(manifest, vertex);
      countSkipped("pod-filter", excludedBytes ?? 0);
      const scanned = { manifest, map, vertex, opened, blocks: run.transient?.ranges ?? [] };
      const usesZones = run.transient?.usesZones ?? true;
      // Pruning by zone maps needs every range of the vertex.
      const { needed, oldBytes } = this.#skip(scanned, usesZones && excludedBytes === undefined);
      const { ranges, passedOver } = withExcluded(withinParts(needed, parts), excludedBytes);
      if (run.transient?.admits(ranges, oldBytes) === false) {
        if (run.end()) run.transient.onTooLarge();
        return;
      }
      // With many files the ranges are large, so the callbacks must not capture them.
      const scannedBytes = bytesIn(ranges);
      const urgency = run.transient ? "small" : urgencyOf(manifest);
      const name = onlyFileOf(opened);
      // The counters of input that is passed over belong to no particular span.
      const isDue = scannedBytes === bytesIn(opened) && !passedOver?.coverageBytes ? run.stopFlag : undefined;
      const offset = opened[0]?.start ?? 0;
      const numbering = new FileNumbering(manifest, vertex);
      run.cancel = this.#ports.executor.scan(
        {
          work: key,
          urgency: urgency === "small" && scannedBytes > SMALL_JOB_BYTES ? "interactive" : urgency,
          map,
          ranges: numbering.toJob(ranges),
          ...(passedOver === undefined ? {} : { passedOver }),
          ...(isDue && { stops: { isDue, places: stopsOf(manifest, vertex, opened) } }),
          ...(run.transient ? {} : this.#context.draftFor(key, manifest)),
        },
        {
          onProgress: (doneBytes) => {
            count(doneBytes);
            run.progress(doneBytes);
            if (checks.isDue()) this.#abortIfChanged(run, manifest, vertex);
          },
          onDone: (handle) => {
            count(handle.stoppedAt === undefined ? scannedBytes : handle.stoppedAt.end - offset);
            // The result is valid only if the files still match the manifest.
            this.#recheck(manifest, vertex, (problem, now) => {
              if (problem !== undefined || now.length > kept.length) {
                this.#context.values.discard(handle);
                if (problem === undefined) again();
                else run.fail(problem.failure, problem.detail);
                return;
              }
              if (usesZones) this.#zoneMaps?.record(manifest, map, vertex, numbering.zonesOf(handle));
              if (run.isOver) this.#context.values.discard(handle);
              else run.done(handle, numbering.skippedOf(handle));
            });
          },
          onFailed: (error) => {
            if ("code" in error && error.code === "corrupt") for (const report of damageReports) report();
            // If a file was truncated or replaced, report that as the cause of the failure.
            this.#recheck(manifest, vertex, (problem, now) => {
              if (problem !== undefined) run.fail(problem.failure, problem.detail);
              // A search then starts over, and its next plan omits what is in the bucket.
              else if (manifest.mayDropHolders && kept.length > 0 && isBucketFailure(error))
                run.fail("input-changed", `access to the kept logs (${error.message})`);
              else if (now.length > kept.length || (attempt < MAX_ATTEMPTS && isMissing(error))) again();
              else if (attempt < MAX_ATTEMPTS && String(now.sort()) !== String(kept.sort())) again();
              else run.fail(failureOfError(error), namingFile(error.message, name));
            });
          },
        },
      );
    };
    this.#files.open(manifest, vertex, start, lease);
  }

  /** Leaves out what seeking, blocks and zones exclude. `oldBytes` is what `ZoneMaps.skipOld` has left out. */
  #skip(
    { manifest, map, vertex, opened, blocks }: OpenedVertex,
    mayPrune: boolean,
  ): { readonly needed: Remaining; readonly oldBytes: number } {
    const sought = neededRanges(manifest, map, opened);
    const left = withinBlocks(sought ?? { ranges: opened, passedOver: undefined }, blocks);
    const [openedBytes, leftBytes] = [bytesIn(opened), bytesIn(left.ranges)];
    const isWhole = mayPrune && maySkip("zone-maps") && leftBytes === openedBytes;
    const pruned = isWhole ? this.#zoneMaps?.prune(manifest, map, vertex, opened) : undefined;
    const maySkipOld = pruned === undefined && sought !== undefined && maySkip("old-zones");
    const recent = maySkipOld ? this.#zoneMaps?.skipOld(manifest, map, left) : undefined;
    const oldBytes = recent === undefined ? 0 : leftBytes - bytesIn(recent.ranges);
    if (sought !== undefined) countSkipped("seeking", openedBytes - bytesIn(sought.ranges));
    if (pruned !== undefined) countSkipped("zone-maps", openedBytes - bytesIn(pruned.ranges));
    countSkipped("old-zones", oldBytes);
    return { needed: pruned ?? recent ?? left, oldBytes };
  }

  /** Also names the locators of kept logs and moved files. Segments take the place of a file that changes, and merges replace segments. */
  #recheck(manifest: Manifest, vertex: Vertex, done: (problem: FileProblem | undefined, kept: string[]) => void): void {
    const kept: string[] = [];
    this.#files.check(
      manifest,
      vertex,
      (problem) => done(problem, kept),
      (file) => {
        if (isRelocated(file)) kept.push(file.locator.path);
      },
    );
  }

  /** Aborts a scan whose files no longer match the manifest. */
  #abortIfChanged(run: VertexRun, manifest: Manifest, vertex: Vertex): void {
    this.#files.check(manifest, vertex, (problem) => {
      if (problem === undefined || run.isOver) return;
      run.cancel();
      run.fail(problem.failure, problem.detail);
    });
  }

  /** Returns a callback that adds one scan's cumulative progress to the node's total. */
  #scanCounter(): (doneBytes: number) => void {
    let countedBytes = 0;
    return (doneBytes) => {
      const newBytes = Math.max(0, doneBytes - countedBytes);
      countedBytes += newBytes;
      this.scannedBytes += newBytes;
    };
  }
}

/** Whether the text is not at the path that the manifest has. */
const isRelocated = ({ locator, hasMoved }: OpenedFile): boolean => locator.kind === "kept" || hasMoved === true;

/** A file that is not held open is scanned by its path. Opening it again may find it elsewhere. */
const isMissing = (error: Error): boolean => "code" in error && error.code === "missing";

const isBucketFailure = (error: Error): boolean =>
  "code" in error && error.code === "unreadable" && "path" in error && isS3Url(String(error.path));

/** Returns the name of the ranges' file, or undefined if there are several files. */
function onlyFileOf(ranges: readonly ScanRange[]): string | undefined {
  const name = ranges[0]?.fileName;
  return ranges.every((range) => range.fileName === name) ? name : undefined;
}

/** Prefixes an error message with the file name, unless it is unknown or already included. */
const namingFile = (message: string, name: string | undefined): string =>
  name === undefined || message.includes(name) ? message : `${name}: ${message}`;
