/**
 * Adds kept logs to a node's catalog. This is the entry point of `src/keep`, and the only part that runs on the main thread.
 *
 * Each byte of a stream is read from its file or from its segments, never from both. The directory is listed first, and the
 * keeper then says what the segments add. They also answer for a file that changes while a job runs.
 */

import { setTimeout as sleep } from "node:timers/promises";
import { getOrCreate } from "../base/get-or-create.js";
import { messageOf } from "../base/message-of.js";
import { withoutFieldSets } from "../engine/front/format-spec.js";
import type { KeeperHealth } from "../generated/logmr/v1/cluster.js";
import { isKeptGeneration, type ManifestFile } from "../job/manifest.js";
import { storedGlobOf } from "../job/stored-view.js";
import type { Sources } from "../job/submitter.js";
import type { Log } from "../ports/log.js";
import type {
  BlockQuestion,
  DescribeRequest,
  FileDescription,
  Listing,
  NarrowedBlocks,
  OpenOutcome,
  PruneRequest,
  SourceCatalog,
  StandInRequest,
} from "../ports/source-catalog.js";
import type { NodeCatalog } from "../sources/catalog/node-catalog.js";
import type { TableCall, TableThread } from "../sources/catalog/table-thread.js";
import { isWithin } from "../sources/files/walk-files.js";
import { parseJournalName } from "../sources/journal/journal-name.js";
import { callCatalog, EMPTY_LISTING, joinListings, keptFailure } from "../sources/model/listing.js";
import type { WatchedPods } from "../sources/model/pod-table.js";
import { deleteColumns } from "./columns/column-directory.js";
import type { ForgetRequest, Forgotten } from "./forgetting/forget.js";
import type { KeepSettings } from "./keep-settings.js";
import type { KeeperStatus } from "./keeper-status.js";
import type { KeeperOperations, OwnRequest } from "./kept-sources.js";
import { StreamIds } from "./serving/stream-ids.js";
import {
  COUNTERS,
  type KeepingOperations,
  type KeptSource,
  type RetentionDuty,
  type ThreadMessage,
  type ThreadStart,
} from "./thread-protocol.js";

const MAX_LISTINGS = 3;
/** A search of this much of a live file uses the indexes of its segments. Reading those costs more than smaller blocks in memory. */
const MIN_INDEXED_BYTES = 16 * 2 ** 20;
const RESTART_MS = 5_000;
/** How long a shutdown waits for the last commit and upload. */
const STOP_MS = 4_000;
/** The keeper must be told now and then that a job still reads its segments. */
const OPENED_MS = 30_000;
/** Stored columns take at most this share of the cache. */
const COLUMN_SHARE = 0.5;
/** A rollout changes many pods at once. */
const PODS_DELAY_MS = 500;
/** How often the segments of absent nodes are checked. That needs no request unless some have expired. */
const RETENTION_MS = { min: 2_000, max: 60_000 };

export interface KeptCatalogOptions extends Pick<ThreadStart, "node" | "zone" | "dataDir"> {
  readonly log: Log;
  /** The cache, whose size limit includes stored columns. */
  readonly cache: { readonly quotaBytes: number; reserve(bytes: number): void };
}

type Inner = SourceCatalog &
  Pick<NodeCatalog, "scopeOf" | "locationOf" | "formatFor" | "logZoneOf" | "watchGaps" | "thread" | "searchBlocks">;

const orFailure = (outcome: Listing | Error): Listing =>
  outcome instanceof Error ? keptFailure(outcome.message) : outcome;

export class KeptCatalog implements SourceCatalog {
  /** Returns whether the cluster had an earlier member with this node's name. Set once the node has its member list. */
  hasPredecessor: () => boolean = () => false;
  readonly #inner: Inner;
  readonly #options: KeptCatalogOptions;
  readonly #counters = new Int32Array(new SharedArrayBuffer(8));
  /** Undefined while nothing is kept. */
  #start: ThreadStart | undefined;
  /** What a new thread keeps. It follows `#start` once the previous keepers have stopped. */
  #running: ThreadStart | undefined;
  readonly #thread: TableThread;
  readonly #callThread: TableCall<KeepingOperations>;
  /** Resolves when the thread has the latest settings. */
  #configured: Promise<void> = Promise.resolve();
  #statuses: readonly KeeperStatus[] = [];
  #pods: WatchedPods | undefined;
  #isClosed = false;
  #podsTimer: NodeJS.Timeout | undefined;
  readonly #streamIds = new StreamIds();
  /** By generation. All entries are from the same value of `COUNTERS.removals`. */
  #opened = { removals: 0, files: new Map<string, Promise<OpenOutcome>>() };

  constructor(inner: Inner, options: KeptCatalogOptions) {
    this.#inner = inner;
    this.#options = options;
    this.#thread = inner.thread;
    this.#callThread = inner.thread.connect<KeepingOperations, ThreadMessage>({
      onStart: () => void this.#startKeepers(),
      isActive: () => this.#running !== undefined,
      onMessage: (message) => {
        if (message.kind === "status") {
          this.#statuses = message.statuses;
          this.#streamIds.expire();
          options.cache.reserve(message.columnBytes);
        } else options.log[message.level](message.fields, message.message);
      },
    });
  }

  /** The latest status of each kept source. */
  get statuses(): readonly KeeperStatus[] {
    return this.#statuses;
  }

  get keptSources(): readonly string[] {
    return this.#start?.sources.map(({ source }) => source) ?? [];
  }

  /** Describes the keepers as far as these rights allow. Returns an error if their thread fails. */
  async health(rights: Sources): Promise<readonly KeeperHealth[] | Error> {
    return this.#start === undefined ? [] : await this.#call("health", rights);
  }

  /** The longest time for which any source is kept. 0 if none is. */
  get maxAgeMs(): number {
    return Math.max(0, ...this.#agesMs);
  }

  get #agesMs(): readonly number[] {
    const rules = (this.#start?.sources ?? []).flatMap((source) => [source, ...source.globs]);
    return rules.map(({ ageMs }) => ageMs).filter((ageMs) => ageMs > 0);
  }

  /** Starts, restarts or stops the keepers, and has the other directories watched for gaps. The inner catalog must already have the sources. */
  configure({ rules, ...settings }: KeepSettings): void {
    const { node, zone, dataDir, cache, log } = this.#options;
    const sources = rules.flatMap((rule): KeptSource | [] => {
      if (rule.glob !== undefined) return [];
      const globs = rules.flatMap(({ glob, ...rest }) =>
        glob && rest.source === rule.source ? { ...rest, glob } : [],
      );
      const [location, logZone] = [this.#inner.locationOf(rule.source), this.#inner.logZoneOf(rule.source)];
      if (location !== undefined) return { ...rule, globs, input: parseJournalName(location), logZone };
      const scope = this.#inner.scopeOf(rule.source, []);
      if (scope === undefined) return [];
      const excluded = [...(scope.excluded ?? []), ...(isWithin(scope.directory, dataDir) ? [] : [dataDir])];
      return { ...rule, globs, input: { ...scope, excluded }, logZone };
    });
    this.#inner.watchGaps(sources.map(({ source }) => source));
    const start = {
      ...settings,
      node,
      zone,
      dataDir,
      sources,
      maxColumnBytes: cache.quotaBytes * COLUMN_SHARE,
      counters: this.#counters,
    };
    this.#restartWith(sources.length === 0 ? undefined : start);
    if (sources.length > 0) return;
    this.#configured = this.#configured
      .then(() => this.clearColumns())
      .catch((error: unknown) => log.warn({ reason: messageOf(error) }, "Cannot delete stored columns"));
  }

  /** Applies retention to absent nodes until the catalog is closed. `dutyOf` returns undefined until this node has joined. */
  expireAbsentNodes(dutyOf: () => RetentionDuty | undefined): void {
    const delayMs = Math.min(RETENTION_MS.max, ...this.#agesMs.map((ageMs) => ageMs / 4));
    const run = async (): Promise<void> => {
      const duty = this.#start?.destination === undefined ? undefined : dutyOf();
      if (duty !== undefined) await this.#call("expireAbsent", duty);
      if (!this.#isClosed) this.expireAbsentNodes(dutyOf);
    };
    setTimeout(() => void run(), Math.max(RETENTION_MS.min, delayMs)).unref();
  }

  /** Stores the workload and labels of these pods with their logs. */
  watchPods(pods: WatchedPods): void {
    this.#pods = pods;
    this.#sendPods();
    pods.onObserved(() => this.#sendPods());
    pods.subscribe(() => {
      this.#podsTimer ??= setTimeout(() => this.#sendPods(), PODS_DELAY_MS).unref();
    });
  }

  #sendPods(): void {
    clearTimeout(this.#podsTimer);
    this.#podsTimer = undefined;
    if (this.#pods !== undefined)
      void this.#callNow("setPods", { entries: this.#pods.entries(), unobserved: this.#pods.unobserved });
  }

  /** Deletes all stored columns, even if the keeper is not running. Rejects with a system error. */
  async clearColumns(): Promise<void> {
    const deleted = deleteColumns(this.#options.dataDir);
    Atomics.add(this.#counters, COUNTERS.removals, 1);
    this.#options.cache.reserve(0);
    await deleted;
  }

  /** Commits and uploads what has been written, and goes on keeping. Resolves early if that is slow or fails. */
  async flush(): Promise<void> {
    await Promise.race([this.#call("flush", undefined), sleep(STOP_MS, undefined, { ref: false })]);
  }

  /** Commits what has been written, and ends the keepers. */
  close(): Promise<void> {
    this.#isClosed = true;
    this.#restartWith(undefined);
    return this.#configured;
  }

  describe(request: DescribeRequest, done: (listing: Listing) => void): void {
    if (this.#isKept(request.source))
      void this.#describeOwn(request).then((listing) => done(this.#withState(listing, request)));
    else this.#inner.describe(request, done);
  }

  prune(request: PruneRequest, done: (listing: Listing) => void): void {
    if (request.keptGenerations === undefined) callCatalog(this.#inner, request, done);
    else
      void this.#call("narrow", request).then((narrowed) =>
        done(narrowed instanceof Error ? EMPTY_LISTING : { files: [], narrowed }),
      );
  }

  searchBlocks(question: BlockQuestion, done: (narrowed: readonly (NarrowedBlocks | undefined)[]) => void): void {
    const { source, needles } = question;
    const files = question.files.filter(({ start, scanSize }) => scanSize - start >= MIN_INDEXED_BYTES);
    if (needles === undefined || files.length === 0 || !this.#isKept(source)) this.#inner.searchBlocks(question, done);
    else
      void this.#call("searchLiveFiles", { source, files, needles }).then((blocks) => {
        const byFile = new Map(files.map((file, index) => [file, blocks instanceof Error ? undefined : blocks[index]]));
        const withKept = question.files.map((file) => ({ ...file, kept: byFile.get(file) }));
        this.#inner.searchBlocks({ ...question, files: withKept }, done);
      });
  }

  standIn(request: StandInRequest, done: (listing: Listing) => void): void {
    if (this.#isKept(request.source)) void this.#call("standIn", request).then(orFailure).then(done);
    else done(EMPTY_LISTING);
  }

  open(file: ManifestFile, onOpened: (outcome: OpenOutcome) => void, isCheck?: boolean): void {
    const { source, generation, scanSize, encoding } = file;
    const done = (outcome: OpenOutcome): void => onOpened(this.#withDamageReport(outcome, source));
    if (isKeptGeneration(generation)) {
      const key = [source, scanSize, encoding, generation].join("\0");
      void this.#openOnce(key, () =>
        this.#call("open", { source, generation, scanSize, ...(encoding && { encoding }) }),
      ).then(done);
      return;
    }
    const orSegments = (outcome: OpenOutcome): void => {
      const stream = this.#streamIds.use(source, file);
      if (stream === undefined || typeof outcome !== "string" || encoding !== undefined) done(outcome);
      else
        void this.#openOnce(`${stream} ${scanSize}`, () => this.#call("openStream", { source, stream, scanSize })).then(
          done,
        );
    };
    this.#inner.open(file, orSegments, isCheck);
  }

  #withDamageReport(outcome: OpenOutcome, source: string): OpenOutcome {
    const segments = typeof outcome === "string" ? undefined : outcome.locator.frames?.segments;
    if (typeof outcome === "string" || segments === undefined) return outcome;
    return {
      ...outcome,
      onDamaged: () => void this.#call("suspect", { source, paths: segments.map(({ path }) => path) }),
    };
  }

  #openOnce(key: string, locate: () => Promise<OpenOutcome | Error>): Promise<OpenOutcome> {
    const removals = Atomics.load(this.#counters, COUNTERS.removals);
    if (removals !== this.#opened.removals) this.#opened = { removals, files: new Map() };
    const { files } = this.#opened;
    if (files.size === 0) setTimeout(() => files.clear(), OPENED_MS).unref();
    const open = async (): Promise<OpenOutcome> => {
      const outcome = await locate();
      if (typeof outcome === "string" || outcome instanceof Error) files.delete(key);
      return outcome instanceof Error ? "not-holder" : outcome;
    };
    return getOrCreate(files, key, open);
  }

  /** Returns nothing if the source is not kept. Throws if the keeper fails. */
  async forget(request: ForgetRequest): Promise<readonly Forgotten[]> {
    if (!this.#isKept(request.source)) return [];
    const forgotten = await this.#call("forget", request);
    if (request.removes) await this.clearColumns();
    if (forgotten instanceof Error) throw forgotten;
    return forgotten;
  }

  #isKept(name: string): boolean {
    return this.#start?.sources.some(({ source }) => source === name) === true;
  }

  #inZone<Request extends DescribeRequest>(request: Request): Request {
    const format = this.#inner.formatFor(request.source, withoutFieldSets(request.format));
    return format === request.format ? request : { ...request, format };
  }

  #ownRequest(request: DescribeRequest): OwnRequest {
    return { request: this.#inZone(request), hasPredecessor: this.hasPredecessor() };
  }

  async #describeOwn(request: DescribeRequest, attempt = 1): Promise<Listing> {
    if (storedGlobOf(request.glob) !== undefined)
      return orFailure(await this.#call("describeStored", this.#inZone(request)));
    if (this.#inner.locationOf(request.source) !== undefined) return await this.#describeJournal(request);
    const seenChange = Atomics.load(this.#counters, COUNTERS.changes);
    const startedMs = Date.now();
    const own = await new Promise<Listing>((resolve) => this.#inner.describe(request, resolve));
    const hasMoved = ({ problem, identity }: FileDescription): boolean =>
      problem !== undefined && identity !== undefined;
    const moved = own.files.filter(hasMoved).flatMap(({ identity }) => identity ?? []);
    const files = own.files
      .filter((file) => !hasMoved(file))
      .map(({ path, size, scanSize, mtimeMs, identity, generation, encoding }) => ({
        path,
        size,
        scanSize,
        mtimeMs,
        ...(identity && { identity }),
        ...(generation && { generation }),
        ...(encoding && { encoding }),
      }));
    const listing = {
      files,
      seenChange,
      startedMs,
      moved,
      duplicates: own.duplicates ?? [],
      copiedPaths: own.copiedPaths,
    };
    // Send pending pod changes first, because notes use their workloads.
    if (this.#podsTimer !== undefined) this.#sendPods();
    const kept = await this.#call("describe", { ...this.#ownRequest(request), ...listing });
    if (kept instanceof Error) return joinListings([own, keptFailure(kept.message)]);
    if (kept.isStale && attempt < MAX_LISTINGS) return await this.#describeOwn(request, attempt + 1);
    const [replaced, recovered] = [new Set(kept.replaced), new Set<string | undefined>(kept.recovered)];
    // A file that has just been rotated has no stream in this listing, but the jobs that listed it earlier need theirs now.
    for (const file of own.files.filter(({ path }) => !replaced.has(path)))
      this.#streamIds.set(request.source, file, kept.streamIds.get(file.path));
    const remains = (file: FileDescription): boolean =>
      !(hasMoved(file) ? recovered.has(file.identity) : replaced.has(file.path));
    const notes = new Map(own.files.map(({ path, note }) => [path, note]));
    const withNote = (file: FileDescription): FileDescription => {
      const note = replaced.has(file.path) ? notes.get(file.path) : undefined;
      return note === undefined ? file : { ...file, note };
    };
    return joinListings([
      { ...own, files: own.files.filter(remains) },
      { ...kept, files: kept.files.map(withNote) },
    ]);
  }

  /** Adds the state of the keeper to a listing for `logmr sources`. */
  #withState(listing: Listing, { source, detail }: DescribeRequest): Listing {
    if (detail !== "names") return listing;
    const { pause } = this.#statuses.find((status) => status.source === source) ?? {};
    if (pause !== undefined && pause !== "starting")
      return joinListings([listing, { notes: [{ text: "Keeping is paused; run logmr doctor." }] }]);
    const files = listing.files.map((file) => (file.isKept || file.problem ? file : { ...file, isBeingKept: true }));
    return { ...listing, files };
  }

  async #describeJournal(request: DescribeRequest): Promise<Listing> {
    const kept = await this.#call("describeJournal", this.#ownRequest(request));
    const keptEntries = kept instanceof Error ? undefined : kept.keptEntries;
    const rest = { ...request, ...(keptEntries && { keptEntries }) };
    return joinListings([
      orFailure(kept),
      await new Promise<Listing>((resolve) => this.#inner.describe(rest, resolve)),
    ]);
  }

  readonly #call: TableCall<KeeperOperations> = async (operation, request) => {
    await this.#configured;
    return (await this.#callNow(operation, request)) as never;
  };

  readonly #callNow: TableCall<KeeperOperations> = async (operation, request) =>
    this.#running !== undefined && this.#thread.isRunning
      ? ((await this.#callThread("callKeepers", { operation, request })) as never)
      : new Error("the keeper is not running");

  async #startKeepers(): Promise<void> {
    const start = this.#running;
    if (start === undefined) return;
    Atomics.add(this.#counters, COUNTERS.removals, 1);
    const started = this.#callThread("startKeepers", start);
    this.#sendPods();
    const outcome = await started;
    // If the thread has exited, its successor starts them.
    if (!(outcome instanceof Error) || !this.#thread.isRunning || this.#running !== start) return;
    this.#options.log.error({ reason: outcome.message }, "Cannot start keeping; trying again");
    await sleep(RESTART_MS, undefined, { ref: false });
    if (this.#running !== start) return;
    await this.#thread.stop();
    this.#thread.wake();
  }

  /** Only the end of their thread is certain to stop the keepers, whatever they wait for. */
  #restartWith(start: ThreadStart | undefined): void {
    const textOf = (one: ThreadStart | undefined): string => JSON.stringify({ ...one, counters: undefined });
    if (textOf(start) === textOf(this.#start)) return;
    this.#start = start;
    this.#configured = this.#configured.then(async () => {
      if (this.#running !== undefined) {
        await Promise.race([this.#callNow("stop", undefined), sleep(STOP_MS, undefined, { ref: false })]);
        this.#running = undefined;
        await this.#thread.stop();
      }
      this.#statuses = [];
      this.#running = this.#start;
      if (this.#thread.isRunning) void this.#startKeepers();
      else if (!this.#isClosed) this.#thread.wake();
    });
  }
}
