/**
 * A toy engine for simulated nodes: a planner, a catalog and an executor over toy files. Scans and merges take
 * simulated time. A scan reads some bytes at its start and some at its end, to expose concurrent changes.
 */

import { assert } from "../../src/base/assert.js";
import { compileGlob } from "../../src/base/glob.js";
import type { JobId, NodeId } from "../../src/base/ids.js";
import type { PlanRefusal } from "../../src/cluster/job/job-events.js";
import type { View } from "../../src/cluster/member.js";
import { mapPlanDigest, type QueryPlan } from "../../src/engine/plan.js";
import { ALL_BUCKETS } from "../../src/job/hash-bucket.js";
import { type Manifest, type ManifestFile, type MissingInput, SEMANTICS_VERSION } from "../../src/job/manifest.js";
import { isFile } from "../../src/job/manifest-entry.js";
import type { JobRequest } from "../../src/job/request.js";
import type { ResultTable } from "../../src/job/result.js";
import { LEAF_BYTES, type SpanLevel } from "../../src/job/tree.js";
import { foldDigests, spanRangeLevel } from "../../src/job/vertex-key.js";
import { jobZonesOf } from "../../src/planner/job-zones.js";
import type { Cancel, Clock } from "../../src/ports/clock.js";
import type {
  Executor,
  MergeOptions,
  PartialHandle,
  ScanRange,
  ScanTask,
  TaskEvents,
} from "../../src/ports/executor.js";
import type { Planner } from "../../src/ports/planner.js";
import type { Listing, OpenOutcome, SourceCatalog } from "../../src/ports/source-catalog.js";
import type { PartialSource } from "../../src/ports/stored-partial.js";
import type { SimulatedCpu } from "./simulated-cpu.js";
import {
  countRange,
  decodeCounts,
  encodeCounts,
  mergeCounts,
  NARROW_FORMAT,
  partOf,
  TOY_SLICES,
  type ToyContent,
  type ToyCounts,
  tableOf,
  WIDE_FORMAT,
} from "./toy-content.js";
import { HeldToyFiles, leafDigest, nameOf, type ToyFile, ToySources } from "./toy-sources.js";

export type { ToyFile } from "./toy-sources.js";

/** Interval between progress reports of a long scan. */
const PROGRESS_MS = 100;

function missingInputOf(files: readonly ToyFile[], missing: readonly ToyFile[]): MissingInput {
  const parts = missing.map(({ source, node, path, sizeBytes }) => {
    return { source, node, holder: node, paths: [path], bytes: sizeBytes };
  });
  return { holders: new Set(files.map(({ node }) => node)).size, parts };
}

const PLAN: QueryPlan = {
  map: {
    filter: null,
    keys: [{ kind: "field", type: "string", name: "key" }],
    aggregates: [{ function: "count", argument: null, filter: null }],
  },
  finish: { columns: [], having: null, orderBy: [], limit: null, offset: 0 },
  from: null,
};

/** A file as a planner sees it. */
export interface PlannedFile extends ToyFile {
  readonly generation: number;
  readonly mtimeMs: number;
}

export function toyManifest(
  files: readonly (ToyFile & Partial<PlannedFile>)[],
  job: { readonly jobId: JobId; readonly clientKey: string; readonly request: JobRequest; readonly planner: NodeId },
  spanLevel: SpanLevel,
  nowMs: number,
  semanticsVersion: number = SEMANTICS_VERSION,
): Manifest {
  return {
    ...job,
    semanticsVersion,
    nowMs,
    planDigest: mapPlanDigest(PLAN.map),
    spanLevel,
    files: files.map((file) => manifestFile({ generation: 0, mtimeMs: 1, ...file }, spanLevel)),
  };
}

function manifestFile(file: PlannedFile, spanLevel: SpanLevel): ManifestFile {
  const content = { ...file, name: nameOf(file) };
  const leaves = Math.ceil(file.sizeBytes / LEAF_BYTES);
  const digests = Array.from({ length: leaves }, (_, leaf) => leafDigest(content, leaf));
  return {
    source: file.source,
    path: file.path,
    node: file.node,
    format: WIDE_FORMAT,
    size: file.sizeBytes,
    scanSize: file.sizeBytes,
    sealedSize: file.sizeBytes,
    mtimeMs: file.mtimeMs,
    spanDigests: foldDigests(digests, spanRangeLevel(spanLevel, file.sizeBytes)),
  };
}

function withZones(manifest: Manifest, view: View): Manifest {
  const holdersOf = ({ node }: Pick<ManifestFile, "node">) =>
    view.members.filter(({ id }) => node === null || id === node);
  const zones = jobZonesOf(
    manifest.files.map((file) => ({ ...file, holders: holdersOf(file) })),
    view,
  );
  if (zones === undefined) return manifest;
  const files = manifest.files.map((file) =>
    file.node === null ? file : { ...file, zone: holdersOf(file)[0]?.zone ?? "" },
  );
  return { ...manifest, files, zones };
}

export interface ToyOptions {
  readonly clock: Clock;
  readonly self: NodeId;
  readonly files: readonly ToyFile[];
  /** Tracks changes to the files. Without it, they never change. */
  readonly sources?: ToySources;
  readonly spanLevel: SpanLevel;
  /** Duration of planning, scanning a leaf, or merging. 0 completes synchronously. */
  readonly taskMs: (leaves: number) => number;
  /** If set, listing, scanning and merging take their time from it, instead of `taskMs`. */
  readonly cpu?: SimulatedCpu | undefined;
  /** The current slowdown factor; 1 by default. */
  readonly slowness?: () => number;
  /** Other versions produce different keys. */
  readonly semantics?: number;
  /** Whether plans start with types that some values do not fit. */
  readonly isNarrow?: boolean;
  /** Called with each plan and the state of its files at that time. */
  readonly onPlanned?: (manifest: Manifest, files: readonly PlannedFile[]) => void;
  /** Called when a plan replaces another over the same files. */
  readonly onWidened?: (narrow: Manifest, wide: Manifest) => void;
  /** Called for every span that was scanned to completion. */
  readonly onScanned?: (content: ToyContent, start: number, end: number) => void;
}

const sourcesOf = (options: ToyOptions): ToySources => options.sources ?? new ToySources(options.files);

const readAs = (format: string, { files }: Manifest): readonly ManifestFile[] =>
  files.filter(isFile).map((file) => ({ ...file, format }));

function after(clock: Clock, delayMs: number, run: () => void): Cancel {
  if (delayMs > 0) return clock.setTimer(delayMs, run);
  run();
  return () => undefined;
}

/** Plans over a fixed list of files. Files on a dead node are missing. */
export class ToyPlanner implements Planner {
  readonly #options: ToyOptions;
  readonly #sources: ToySources;

  constructor(options: ToyOptions) {
    this.#options = options;
    this.#sources = sourcesOf(options);
  }

  plan(
    job: { readonly jobId: JobId; readonly clientKey: string; readonly request: JobRequest; readonly view: View },
    done: (outcome: Manifest | PlanRefusal) => void,
  ): void {
    const { jobId, clientKey, request, view } = job;
    const { clock, self: planner, files, spanLevel, taskMs, semantics, isNarrow, onPlanned } = this.#options;
    const dead = new Set(view.members.filter((member) => member.state === "dead").map((member) => member.id));
    const isMissing = (file: ToyFile): boolean => file.node !== null && dead.has(file.node);
    const missing = files.filter(isMissing);
    after(clock, taskMs(1), () => {
      const present = files.filter((file) => !isMissing(file)).map((file) => this.#planned(file));
      if (missing.length > 0 && (!request.allowIncomplete || present.length === 0)) {
        const absent = missing.map(({ node }) => (node === null ? [] : [node]));
        done({ code: "holders-missing", message: missing.map(nameOf).join(", "), absent });
        return;
      }
      const named = {
        jobId,
        clientKey,
        request,
        planner,
        isClusterJob: true as const,
      };
      const whole = withZones(toyManifest(present, named, spanLevel, Math.floor(clock.wallMs()), semantics), view);
      const read = isNarrow === true ? { ...whole, files: readAs(NARROW_FORMAT, whole) } : whole;
      const manifest = missing.length === 0 ? read : { ...read, lacking: missingInputOf(files, missing) };
      onPlanned?.(manifest, present);
      done(manifest);
    });
  }

  #planned(file: ToyFile): PlannedFile {
    const { sizeBytes, mtimeMs, generation } = this.#sources.named(nameOf(file));
    return { ...file, sizeBytes, mtimeMs, generation };
  }

  queryPlanOf(): QueryPlan {
    return PLAN;
  }

  proceed(): undefined {
    return undefined;
  }

  widen(narrow: Manifest): Manifest {
    const wide = { ...narrow, files: readAs(WIDE_FORMAT, narrow), widenings: 1 };
    this.#options.onWidened?.(narrow, wide);
    return wide;
  }
}

/** Opens shared toy files and this node's private ones. */
export class ToyCatalog implements SourceCatalog {
  readonly #options: ToyOptions;
  readonly #sources: ToySources;
  readonly #held: HeldToyFiles;
  /** Paths to report as changed. */
  readonly changed = new Set<string>();
  readonly absent = new Set<string>();

  constructor(options: ToyOptions) {
    this.#options = options;
    this.#sources = sourcesOf(options);
    this.#held = new HeldToyFiles(this.#sources);
  }

  describe({ glob }: { readonly glob: string }, done: (listing: Listing) => void): void {
    const { cpu } = this.#options;
    if (cpu === undefined) this.#list(glob, done);
    else cpu.run(cpu.costs.listMs, () => this.#list(glob, done));
  }

  #list(glob: string, done: (listing: Listing) => void): void {
    const { matches } = compileGlob(glob);
    const own = this.#options.files.filter(({ node, path }) => node === this.#options.self && matches(path));
    done({
      files: own.map(({ source, path, format = "plain" }) => {
        const content = this.#sources.named(nameOf({ source, path }));
        const { sizeBytes: size, mtimeMs } = content;
        const leafDigests = Array.from({ length: Math.ceil(size / LEAF_BYTES) }, (_, leaf) =>
          leafDigest(content, leaf),
        );
        return { path, size, scanSize: size, sealedSize: size, mtimeMs, format, leafDigests };
      }),
    });
  }

  open(file: ManifestFile, done: (outcome: OpenOutcome) => void): void {
    done(this.#outcomeOf(file));
  }

  #outcomeOf(file: ManifestFile): OpenOutcome {
    if (this.changed.has(file.path)) return "input-changed";
    const isHeld = this.#options.files.some((held) => held.path === file.path && held.source === file.source);
    const isHere = file.node === null || file.node === this.#options.self;
    if (!isHeld || !isHere || this.absent.has(file.path)) return "not-holder";
    const inode = this.#held.open(file);
    return typeof inode === "string" ? inode : { locator: { kind: "inode", path: String(inode.number) } };
  }
}

/** Toy stores keep everything in memory. */
function countsOf(partial: PartialSource): ToyCounts {
  assert(partial instanceof Uint8Array, "no toy partial is in a file");
  return decodeCounts(partial);
}

export class ToyExecutor implements Executor {
  readonly threads = 2;
  readonly slices = TOY_SLICES;
  readonly #options: ToyOptions;
  readonly #sources: ToySources;
  /** How often each span was scanned, by file and start. */
  readonly scans = new Map<string, number>();
  encodings = 0;
  broken: string | undefined;

  constructor(options: ToyOptions) {
    this.#options = options;
    this.#sources = sourcesOf(options);
  }

  scan({ ranges, stops }: Pick<ScanTask, "ranges" | "stops">, events: TaskEvents<PartialHandle>): Cancel {
    if (stops === undefined) return this.#scan(ranges, events);
    const parts: ToyCounts[] = [];
    let cancel: Cancel = () => undefined;
    const scanNext = (doneBytes: number): void => {
      const [range, index] = [ranges[parts.length] as ScanRange, parts.length];
      const cancelSpan = this.#scan([range], {
        onProgress: (bytes) => events.onProgress?.(doneBytes + bytes),
        onFailed: (error) => events.onFailed(error),
        onDone: (part) => {
          parts.push((part as ToyHandle).value);
          const stoppedAt = stops.isDue[0] === 0 ? undefined : stops.places[index];
          if (stoppedAt === undefined && parts.length < ranges.length) scanNext(doneBytes + range.end - range.start);
          else events.onDone(Object.assign(this.#handle(mergeCounts(parts, this.#options.semantics)), { stoppedAt }));
        },
      });
      if (parts.length === index) cancel = cancelSpan;
    };
    scanNext(0);
    return () => cancel();
  }

  #scan(ranges: readonly ScanRange[], events: TaskEvents<PartialHandle>): Cancel {
    for (const range of ranges) {
      const name = `${range.fileName}@${range.start}`;
      this.scans.set(name, (this.scans.get(name) ?? 0) + 1);
    }
    const bytes = ranges.reduce((sum, range) => sum + range.end - range.start, 0);
    const first = ranges.map((range) => this.#content(range));
    const compute = (): PartialHandle => {
      const counted = ranges.map((range, at) => this.#count(range, first[at]));
      return this.#handle(mergeCounts(counted, this.#options.semantics));
    };
    return this.#run(Math.ceil(bytes / LEAF_BYTES), events, compute, bytes);
  }

  merge(
    _map: unknown,
    partials: readonly PartialSource[],
    events: TaskEvents<PartialHandle>,
    { part = ALL_BUCKETS }: MergeOptions = {},
  ): Cancel {
    const compute = () => {
      const parts = partials.map((partial) => partOf(countsOf(partial), part));
      return this.#handle(mergeCounts(parts, this.#options.semantics));
    };
    return this.#run(1, events, compute);
  }

  finish(_plan: unknown, root: PartialHandle | readonly PartialSource[], events: TaskEvents<ResultTable>): Cancel {
    return this.#run(1, events, () => {
      if (root instanceof ToyHandle) return tableOf(root.value);
      const partials = "encoded" in root ? [root.encoded()] : root;
      return tableOf(mergeCounts(partials.map(countsOf), this.#options.semantics));
    });
  }

  /** The file's current bytes. */
  #content({ locator, format }: ScanRange): ToyContent {
    const inode = this.#sources.numbered(Number(locator.path));
    return { ...inode, isNarrow: format === NARROW_FORMAT };
  }

  /** Alternates leaves between the file's state at the start of the scan and its current state. */
  #count(range: ScanRange, first: ToyContent | undefined): ToyCounts {
    const { start, end } = range;
    const last = this.#content(range);
    this.#options.onScanned?.(last, start, end);
    const { semantics } = this.#options;
    if (first === undefined || first.generation === last.generation) return countRange(last, start, end, semantics);
    const halves = [first, last];
    const leaves = Array.from({ length: Math.ceil((end - start) / LEAF_BYTES) }, (_, leaf) => {
      const from = start + leaf * LEAF_BYTES;
      return countRange(halves[leaf % 2] ?? last, from, Math.min(end, from + LEAF_BYTES), semantics);
    });
    return mergeCounts(leaves, semantics);
  }

  #handle(value: ToyCounts): PartialHandle {
    return new ToyHandle(value, () => {
      this.encodings += 1;
    });
  }

  #run<Result>(leaves: number, events: TaskEvents<Result>, compute: () => Result, bytes = 0): Cancel {
    const { clock, cpu, taskMs, slowness = () => 1 } = this.#options;
    const costMs = bytes === 0 ? cpu?.costs.finishMs : cpu && leaves * cpu.costs.leafMs;
    const durationMs = costMs ?? taskMs(leaves);
    let leftMs = durationMs;
    let isCancelled = false;
    let cancel: Cancel = () => undefined;
    const goOn = (): void => {
      if (leftMs < durationMs) events.onProgress?.(Math.floor(bytes * (1 - leftMs / durationMs)));
      if (isCancelled) return;
      if (cpu !== undefined) {
        const stepMs = Math.min(leftMs, PROGRESS_MS);
        cancel = cpu.run(stepMs, () => advance(stepMs));
        return;
      }
      // One step at a time, because a slowdown may end during the scan.
      const slow = slowness();
      const begunMs = clock.nowMs();
      const stepMs = Math.min(leftMs, PROGRESS_MS / slow);
      cancel = after(clock, stepMs * slow, () => advance(Math.max(stepMs, (clock.nowMs() - begunMs) / slow)));
    };
    const advance = (doneMs: number): void => {
      leftMs -= doneMs;
      if (leftMs > 0) goOn();
      else end();
    };
    const end = (): void => {
      if (this.broken !== undefined) events.onFailed(new Error(this.broken));
      else events.onDone(compute());
    };
    goOn();
    return () => {
      isCancelled = true;
      cancel();
    };
  }
}

class ToyHandle implements PartialHandle {
  readonly value: ToyCounts;
  readonly #onEncoded: () => void;

  constructor(value: ToyCounts, onEncoded: () => void) {
    this.value = value;
    this.#onEncoded = onEncoded;
  }

  encoded(): Uint8Array {
    this.#onEncoded();
    return encodeCounts(this.value);
  }
}
