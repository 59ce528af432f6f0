/** Scans spans on the executor. Skips the ranges that a job does not need, and checks that the files match the manifest. */

import type { VertexKey } from "../../base/ids.js";
import { countSkipped, maySkip } from "../../base/skip-steps.js";
import type { MapPlan } from "../../engine/plan.js";
import { bytesOf } from "../../job/byte-ranges.js";
import type { Manifest } from "../../job/manifest.js";
import { isRun, type Vertex } from "../../job/tree.js";
import { SMALL_JOB_BYTES, type Urgency, urgencyOf } from "../../job/urgency.js";
import type { ScanRange, ScanTask } from "../../ports/executor.js";
import type { OpenedFile } from "../../ports/source-catalog.js";
import { isS3Url } from "../../sources/model/object-url.js";
import type { DriverConfig, DriverPorts } from "./driver-config.js";
import { ExcludedPods, withExcluded } from "./excluded-pods.js";
import { FileCheckSchedule } from "./file-check-schedule.js";
import { FileNumbering } from "./file-numbering.js";
import type { JobPlans } from "./job-plans.js";
import { neededRanges, withinBlocks, withinParts } from "./needed-ranges.js";
import type { Remaining } from "./remaining.js";
import { rangesBySpan, stopsOf } from "./run-ranges.js";
import { nodeSummaryStore } from "./times/node-summaries.js";
import { SkipAndCount } from "./times/skip-and-count.js";
import { OldBlocks, SkipOld } from "./times/skip-old.js";
import { TimeSummaries } from "./times/time-summaries.js";
import { type FileProblem, VertexFiles } from "./vertex-files.js";
import type { VertexRun } from "./vertex-run.js";
import { failureOfError } from "./vertex-run.js";
import type { VertexValues } from "./vertex-values.js";

interface ScanContext {
  readonly plans: JobPlans;
  readonly values: VertexValues;
  draftFor(key: VertexKey, manifest: Manifest): Pick<ScanTask, "draft">;
}

interface Attempt {
  readonly run: VertexRun;
  readonly key: VertexKey;
  readonly manifest: Manifest;
  readonly vertex: Vertex;
  /** Starts at 1. */
  readonly attempt: number;
  /** The locators of kept logs and moved files. */
  readonly kept: readonly string[];
  readonly damageReports: readonly (() => void)[];
}

interface OpenedVertex extends Attempt {
  readonly map: MapPlan;
  readonly opened: readonly ScanRange[];
}

/** What time summaries have contributed to a scan. */
interface TimeSkipping {
  readonly counted?: SkipAndCount;
  /** See `ScanTask.oldBytes`. */
  readonly oldBytes?: number;
  /** The size of the ranges whose times a first pass has read. */
  readonly passBytes?: number;
}

/** The share of a range's progress that a first pass makes. */
const PASS_SHARE = 1 / 2;
/** A failed scan is repeated if its text has moved to other segments. */
const MAX_ATTEMPTS = 3;

export class VertexScanner {
  /** Total bytes scanned on this node, including those of abandoned scans. */
  scannedBytes = 0;
  readonly summaries: TimeSummaries | undefined;
  readonly #ports: DriverPorts;
  readonly #context: ScanContext;
  readonly #excluded: ExcludedPods;
  readonly #files: VertexFiles;

  constructor(ports: DriverPorts, config: DriverConfig, context: ScanContext) {
    this.#ports = ports;
    this.#context = context;
    this.#excluded = new ExcludedPods((manifest) => context.plans.planOf(manifest).map);
    this.#files = new VertexFiles(ports.catalog, config.self.name, this.#excluded, ports.pseudonymKeyOf);
    this.summaries = config.isDurable ? new TimeSummaries(nodeSummaryStore(ports.store)) : ports.summaries;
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
    const start: Parameters<VertexFiles["open"]>[2] = (found, parts) => {
      if (run.isOver) return;
      if ("failure" in found) {
        run.fail(found.failure, found.detail);
        return;
      }
      const opened = rangesBySpan(manifest, vertex, found);
      const { map } = this.#context.plans.planOf(manifest);
      const excludedBytes = this.#excluded.bytesIn(manifest, vertex);
      countSkipped("pod-filter", excludedBytes ?? 0);
      const sought = neededRanges(manifest, map, opened);
      if (sought !== undefined) countSkipped("seeking", bytesOf(opened) - bytesOf(sought.ranges));
      const left = withinBlocks(sought ?? { ranges: opened, passedOver: undefined }, run.transient?.ranges ?? []);
      const needed = withExcluded(withinParts(left, parts), excludedBytes);
      const scan = { run, key, manifest, vertex, map, opened, kept, damageReports, attempt };
      this.#skipByTime(scan, needed, bytesOf(left.ranges) === bytesOf(opened));
    };
    this.#files.open(manifest, vertex, start, lease);
  }

  /** Leaves out what the time summaries exclude, and scans the rest. `isWhole` is false if other steps have cut the ranges. */
  #skipByTime(scan: OpenedVertex, needed: Remaining, isWhole: boolean): void {
    const { run, manifest, map } = scan;
    const summaries = run.transient?.usesZones === false || !maySkip("time-summary") ? undefined : this.summaries;
    const old = summaries && OldBlocks.of(summaries, manifest, map);
    if (summaries !== undefined && old !== undefined) {
      this.#skipOld(scan, needed, new SkipOld(summaries, manifest, old));
    } else if (summaries !== undefined && isWhole && manifest.request.seek?.sinceMs === undefined) {
      const counted = new SkipAndCount(summaries, manifest, map);
      const remaining = counted.prune(needed);
      countSkipped("time-summary", bytesOf(needed.ranges) - bytesOf(remaining.ranges));
      this.#scanRanges(scan, remaining, { counted });
    } else this.#scanRanges(scan, needed, {});
  }

  /** First reads the times of the text that no scan has summarized, if that is worthwhile. */
  #skipOld(scan: OpenedVertex, needed: Remaining, skip: SkipOld): void {
    const { run, key, manifest, vertex } = scan;
    const { remaining, unknown } = skip.prune(needed);
    const scanRest = (rest: Remaining, passBytes: number): void => {
      const oldBytes = bytesOf(needed.ranges) - bytesOf(rest.ranges);
      countSkipped("time-summary", oldBytes);
      if (!run.isOver) this.#scanRanges(scan, rest, { oldBytes, passBytes });
    };
    if (unknown.length === 0 || run.transient?.admits(remaining.ranges, 0) === false) {
      scanRest(remaining, 0);
      return;
    }
    const [numbering, count, passBytes] = [new FileNumbering(manifest, vertex), this.#scanCounter(), bytesOf(unknown)];
    const ranges = numbering.toJob(unknown);
    run.cancel = this.#ports.executor.scan(
      { work: `${key} times`, urgency: urgencyFor(scan, passBytes), map: skip.timesPlan, ranges, needsZones: "only" },
      {
        onProgress: (doneBytes) => {
          count(doneBytes);
          run.progress(Math.floor(doneBytes * PASS_SHARE));
        },
        onDone: (handle) => {
          count(passBytes);
          this.#recheck(manifest, vertex, (problem, now) => {
            if (problem === undefined && now.length === scan.kept.length)
              skip.record(unknown, numbering.zonesOf(handle));
            scanRest(skip.prune(needed).remaining, passBytes);
          });
        },
        // The scan meets the same problem, and handles it.
        onFailed: () => scanRest(remaining, 0),
      },
    );
  }

  #scanRanges(scan: OpenedVertex, { ranges, passedOver }: Remaining, skipping: TimeSkipping): void {
    const { run, key, manifest, vertex, map, opened, kept } = scan;
    const { counted, oldBytes = 0, passBytes = 0 } = skipping;
    if (run.transient?.admits(ranges, oldBytes) === false) {
      if (run.end()) run.transient.onTooLarge();
      return;
    }
    const count = this.#scanCounter();
    const checks = new FileCheckSchedule(this.#ports.clock);
    // With many files the ranges are large, so the callbacks must not capture them.
    const scannedBytes = bytesOf(ranges);
    const name = onlyFileOf(opened);
    // The counters of input that is passed over belong to no particular span.
    const isDue = scannedBytes === bytesOf(opened) && !passedOver?.coverageBytes ? run.stopFlag : undefined;
    const offset = opened[0]?.start ?? 0;
    const numbering = new FileNumbering(manifest, vertex);
    const attempt = { ...scan, opened: [] };
    run.cancel = this.#ports.executor.scan(
      {
        work: key,
        urgency: urgencyFor(scan, scannedBytes),
        map,
        ranges: numbering.toJob(ranges),
        ...(passedOver === undefined ? {} : { passedOver }),
        ...(oldBytes > 0 && { oldBytes }),
        ...(counted?.needsZones && { needsZones: "also" }),
        ...(isDue && { stops: { isDue, places: stopsOf(manifest, vertex, opened) } }),
        ...(run.transient ? {} : this.#context.draftFor(key, manifest)),
      },
      {
        onProgress: (doneBytes) => {
          count(doneBytes);
          run.progress(passBytes === 0 ? doneBytes : Math.floor(passBytes * PASS_SHARE + doneBytes * (1 - PASS_SHARE)));
          if (checks.isDue()) this.#abortIfChanged(run, manifest, vertex);
        },
        onDone: (handle) => {
          count(handle.stoppedAt === undefined ? scannedBytes : handle.stoppedAt.end - offset);
          // The result is valid only if the files still match the manifest.
          this.#recheck(manifest, vertex, (problem, now) => {
            if (problem !== undefined || now.length > kept.length) {
              this.#context.values.discard(handle);
              if (problem === undefined) this.#again(attempt);
              else run.fail(problem.failure, problem.detail);
              return;
            }
            counted?.record(numbering.zonesOf(handle));
            if (run.isOver) this.#context.values.discard(handle);
            else run.done(handle, numbering.skippedOf(handle));
          });
        },
        onFailed: (error) => this.#recover(attempt, error, name),
      },
    );
  }

  #again({ run, key, manifest, vertex, attempt }: Attempt): void {
    this.scan(run, key, manifest, vertex, attempt + 1);
  }

  /** Repeats a failed scan, or ends its run. `name` is that of its only file. */
  #recover(scan: Attempt, error: Error, name: string | undefined): void {
    const { run, manifest, vertex, kept, attempt } = scan;
    if ("code" in error && error.code === "corrupt") for (const report of scan.damageReports) report();
    // If a file was truncated or replaced, report that as the cause of the failure.
    this.#recheck(manifest, vertex, (problem, now) => {
      if (problem !== undefined) run.fail(problem.failure, problem.detail);
      // A search then starts over, and its next plan omits what is in the bucket.
      else if (manifest.mayDropHolders && kept.length > 0 && isBucketFailure(error))
        run.fail("input-changed", `access to the kept logs (${error.message})`);
      else if (now.length > kept.length || (attempt < MAX_ATTEMPTS && isMissing(error))) this.#again(scan);
      else if (attempt < MAX_ATTEMPTS && String(now.sort()) !== String(kept.toSorted())) this.#again(scan);
      else run.fail(failureOfError(error), namingFile(error.message, name));
    });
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

function urgencyFor({ run, manifest }: Attempt, bytes: number): Urgency {
  const urgency = run.transient ? "small" : urgencyOf(manifest);
  return urgency === "small" && bytes > SMALL_JOB_BYTES ? "interactive" : urgency;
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
