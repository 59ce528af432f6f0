/** The kept sources of a node, as the keeper thread has them. Its public methods are the operations of that thread. */

import { randomBytes } from "node:crypto";
import { statfsSync } from "node:fs";
import { hostname } from "node:os";
import { join } from "node:path";
import { setImmediate } from "node:timers/promises";
import { digestOf } from "../base/digest.js";
import { diskSpaceOf } from "../base/disk-space.js";
import { serialQueue } from "../base/serial-queue.js";
import { requestInZone } from "../engine/front/formats.js";
import type { KeeperHealth } from "../generated/logmr/v1/cluster.js";
import type { ManifestFile } from "../job/manifest.js";
import { parsePodPath } from "../job/pods.js";
import { includesPartOf } from "../job/source-rights.js";
import type { Sources } from "../job/submitter.js";
import type { Log } from "../ports/log.js";
import type {
  DescribeRequest,
  Listing,
  NarrowedFile,
  OpenOutcome,
  PruneRequest,
  StandInRequest,
} from "../ports/source-catalog.js";
import { processClock } from "../runtime/clock.js";
import { dataKey } from "../runtime/encryption.js";
import { urgently } from "../runtime/thread-turns.js";
import { readContainer } from "../sources/files/container-config.js";
import { markKeptRoot } from "../sources/files/known-roots.js";
import { EMPTY_LISTING, joinListings } from "../sources/model/listing.js";
import { type KnownPods, PodTable } from "../sources/model/pod-table.js";
import { rememberedZone } from "../sources/zones/remembered-zones.js";
import { KeptColumns } from "./columns/kept-columns.js";
import { keptFiles } from "./copying/kept-place.js";
import { SourceCopier } from "./copying/source-copier.js";
import { reserveShareOf } from "./disk-reserve.js";
import type { ForgetRequest, Forgotten } from "./forgetting/forget.js";
import { JournalCopier } from "./journal/journal-copier.js";
import { type JournalPlan, planJournal } from "./journal/plan-journal.js";
import { footersDirectory, keptDirectory } from "./keep-settings.js";
import { Keeper } from "./keeper.js";
import { keeperHealth } from "./keeper-health.js";
import type { KeeperStatus } from "./keeper-status.js";
import { SegmentArchive } from "./segments/segment-archive.js";
import type { OwnerSettings } from "./segments/segment-format.js";
import { withoutArchived } from "./serving/archived-streams.js";
import { describeKept } from "./serving/describe-kept.js";
import type { DirectoryListing } from "./serving/file-snapshot.js";
import { describeKeptGaps } from "./serving/kept-gaps.js";
import { contentOf, parseGeneration } from "./serving/kept-version.js";
import { membersIn } from "./serving/member-text.js";
import { narrowKept } from "./serving/narrow-kept.js";
import { openKept } from "./serving/open-kept.js";
import { commitStream, planSource, type SourcePlan } from "./serving/plan-source.js";
import { type LiveFileRequest, searchLiveFiles } from "./serving/search-live-files.js";
import { type StreamFilter, selectStreams, unpackStreams, unreadableSegments } from "./serving/select-streams.js";
import { StandIn, type StandInOptions } from "./serving/stand-in.js";
import { nestedDirectoryNotes } from "./serving/stray-directories.js";
import { storedZones, type ZoneOfLog } from "./serving/stream-zones.js";
import { describeUnlisted, type UnlistedSegments } from "./serving/unlisted-segments.js";
import { ClusterStore } from "./stores/cluster-store.js";
import { openDestination } from "./stores/destination.js";
import { DirectoryStore } from "./stores/directory-store.js";
import { nodeDirectory } from "./stores/segment-store.js";
import { settingsOf, standInFilter, streamFilter } from "./stream-filters.js";
import type { KeeperClock } from "./streams/keeper-ports.js";
import { StreamContainers } from "./streams/stream-containers.js";
import { engineParser } from "./streams/stream-format.js";
import { COUNTERS, type RetentionDuty, type ThreadStart } from "./thread-protocol.js";

export interface OwnRequest extends Pick<UnlistedSegments, "hasPredecessor"> {
  readonly request: DescribeRequest;
}

/** A request for which the source's directory has just been listed. */
export interface ListedRequest extends DirectoryListing, OwnRequest {}

const CLOCK: KeeperClock = { ...processClock, pause: () => setImmediate(), urgently };

/** The host name of a container is the name of its pod. The Helm chart sets the name of the container. */
function isOwnLog(path: string): boolean {
  const { pod, container } = parsePodPath(path) ?? {};
  return container === "logmr" && pod === hostname();
}

export class KeptSources {
  readonly columns: KeptColumns;
  readonly #keepers = new Map<string, Keeper>();
  readonly #directories = new Map<string, Keeper<SourceCopier>>();
  readonly #journals = new Map<string, Keeper<JournalCopier>>();
  readonly #settings: ReadonlyMap<string, OwnerSettings>;
  readonly #standIns = new Map<string, StandIn>();
  /** By source, as of the last description of the stored view. */
  readonly #uncopied = new Map<string, Forgotten["uncopied"]>();
  /** `forget` and retention take turns, because each writes the next revision of a segment. */
  readonly #inTurn = serialQueue();

  constructor(start: ThreadStart, log: Log, onStatus: () => void) {
    const { node, zone, dataDir, destination, counters, delayMs, minFreeShare } = start;
    this.#settings = new Map(start.sources.map((one) => [one.source, settingsOf(one)]));
    const spool = new DirectoryStore(keptDirectory(dataDir), { key: dataKey() });
    const remote =
      destination === undefined
        ? undefined
        : start.clusterUrl !== undefined
          ? new ClusterStore(start.clusterUrl)
          : openDestination(destination, {
              encryption: start.encryption,
              onWarning: (message) => log.warn({ destination }, message),
            });
    const footers = new DirectoryStore(footersDirectory(dataDir), { key: dataKey() }).below(
      digestOf(destination ?? ""),
    );
    this.columns = new KeptColumns({
      dataDir,
      minFreeShare: reserveShareOf(diskSpaceOf(statfsSync(dataDir)), minFreeShare),
      maxBytes: start.maxColumnBytes,
      log,
      uploads: remote !== undefined,
      standIns: this.#standIns,
      onResized: onStatus,
    });
    const onRemoved = (): void => {
      Atomics.add(counters, COUNTERS.removals, 1);
      this.columns.noteRemoval();
    };
    const nextChange = (): number => Atomics.add(counters, COUNTERS.changes, 1) + 1;
    for (const { source, input, logZone, ageMs, maxBytes: given, globs: rules } of start.sources) {
      const owner = keeperIn(this.#settings, source);
      const own = `${source}/${nodeDirectory(node)}`;
      const local = spool.below(own);
      const ownStores = { local, remote: remote?.below(own), footers: footers.below(own) };
      const archive = new SegmentArchive({ ...ownStores, isGuarded: start.clusterUrl !== undefined }, onRemoved);
      const maxBytes = given ?? Number.POSITIVE_INFINITY;
      const globs = rules.map((rule) => ({
        ...rule,
        maxBytes: rule.ageMs === 0 ? 0 : (rule.maxBytes ?? Number.POSITIVE_INFINITY),
      }));
      const options = { source, globs, node, zone, owner, archive, local, ageMs, maxBytes, delayMs, minFreeShare };
      const ports = {
        ...{ log, onStatus, isOwnLog, clock: CLOCK },
        parser: engineParser(requestInZone(undefined, logZone), "directory" in input ? input.directory : undefined),
        newStreamId: () => randomBytes(8).toString("hex"),
      };
      if ("directory" in input) {
        markKeptRoot(input.directory);
        const files = keptFiles(input);
        this.#directories.set(
          source,
          new Keeper({
            ...options,
            ...ports,
            files,
            containers: new StreamContainers((path) => readContainer(`${input.directory}/${path}`)),
            openCopier: (context) => new SourceCopier(context, files, nextChange),
          }),
        );
      } else {
        const journal = { files: { lastChangeMs: () => 0, watch: () => undefined }, awaitsPositions: true };
        this.#journals.set(
          source,
          new Keeper({ ...options, ...ports, ...journal, openCopier: (context) => new JournalCopier(context, input) }),
        );
      }
      const keeper = this.#directories.get(source) ?? keeperIn(this.#journals, source);
      void keeper.run();
      this.#keepers.set(source, keeper);
      if (remote === undefined) continue;
      const stores = { remote: remote.below(source), footers: footers.below(source) };
      const filterOf: StandInOptions["filterOf"] = (request, ...absent) => standInFilter(request, owner, ...absent);
      const steadyMs = (): number => keeper.steadyMs;
      const terms = { node, ageMs, rules: globs, hasRestrictedPods: start.podSources?.includes(source) };
      this.#standIns.set(source, new StandIn({ ...stores, ...terms, onRemoved, filterOf, steadyMs }));
    }
    const loading = [...this.#keepers].map(async ([source, keeper]) => [source, await keeper.loadedArchive()] as const);
    void Promise.all(loading).then((archives) => this.columns.start(new Map(archives)));
  }

  get statuses(): readonly KeeperStatus[] {
    return [...this.#keepers.values()].map(({ status }) => status);
  }

  /** Describes the keepers for `logmr doctor`, as far as these rights allow. */
  async health(rights: Sources): Promise<readonly KeeperHealth[]> {
    const permitted = [...this.#keepers].filter(([source]) => includesPartOf(rights, source));
    return await Promise.all(permitted.map(([, keeper]) => keeperHealth(keeper, rights)));
  }

  /** Records that a scan has found damage in one of the segments with these locators. */
  async suspect({ source, paths }: { readonly source: string; readonly paths: readonly string[] }): Promise<void> {
    this.#keepers.get(source)?.damage.suspect(paths);
  }

  /** The zone of a log is that of its live file, or else that of its newest stream. */
  #zonesIn(source: string): ZoneOfLog {
    const stored = storedZones(keeperIn(this.#keepers, source).options.archive.set);
    const { directory } = keeperIn(this.#settings, source);
    return (log) => (directory === undefined ? undefined : rememberedZone(join(directory, log))?.zone) ?? stored(log);
  }

  /** Replaces the known pods. */
  async setPods({ entries, unobserved }: KnownPods): Promise<void> {
    const table = new PodTable();
    for (const entry of entries) table.set(entry);
    for (const { pods } of this.#directories.values()) pods.replace(table, unobserved);
  }

  /** Returns what the segments add to a listing of the source's directory. */
  async describe({
    request,
    hasPredecessor,
    ...listing
  }: ListedRequest): Promise<Pick<SourcePlan, "replaced" | "recovered" | "streamIds" | "isStale"> & Listing> {
    const keeper = keeperIn(this.#directories, request.source);
    const { archive } = keeper.options;
    await archive.noticeRestores();
    await unpackStreams(archive.set, this.#filterOf(request), CLOCK.pause);
    const plan = await planSource(keeper, this.#filterOf(request), listing);
    const { replaced, recovered, streamIds, unfinished, isStale } = plan;
    const { directory = "" } = keeperIn(this.#settings, request.source);
    const { streams, notes } = await withoutArchived(plan.streams, plan.members, membersIn(directory));
    // Retention must not delete the segments before the job opens them.
    if (request.detail !== "names" && streams.length > 0) archive.usedAtMs = archive.clock.nowMs();
    const unread = new Set(replaced);
    const needsColumns = listing.files.every(({ path, identity }) => identity === undefined || unread.has(path));
    const kept = {
      files: await describeKept(streams, request, { needsColumns, zoneOf: this.#zonesIn(request.source) }),
      notes: [...plan.notes, ...notes].map((text) => ({ text })),
      unreadable: unfinished.map((part) => ({
        part,
        problem: "it was removed, and is still being copied. Run the query again",
      })),
    };
    const paths = [...listing.files, ...streams].map(({ path }) => path);
    const omissions = omissionsOf(keeper, { request, hasPredecessor }, paths);
    return { ...joinListings([kept, omissions]), replaced, recovered, streamIds, isStale };
  }

  /** Returns what the segments have of a journal, and which of its entries those are. */
  async describeJournal(own: OwnRequest): Promise<Pick<JournalPlan, "keptEntries"> & Listing> {
    const { request } = own;
    const keeper = keeperIn(this.#journals, request.source);
    await keeper.options.archive.noticeRestores();
    const { streams, keptEntries, warnings = [] } = await planJournal(keeper, this.#filterOf(request));
    const files = await describeKept(streams, request, { needsColumns: true });
    const notes = warnings.map((text) => ({ text }));
    return { ...joinListings([{ files, notes }, omissionsOf(keeper, own, [])]), keptEntries };
  }

  /** Opens the start of a stream in place of a file that has changed since a job was planned. */
  async openStream({
    source,
    stream,
    scanSize,
  }: Pick<ManifestFile, "source" | "scanSize"> & { readonly stream: string }): Promise<OpenOutcome> {
    const keeper = keeperIn(this.#directories, source);
    await commitStream(keeper, stream, scanSize);
    const ranges = scanSize === 0 ? [] : [{ start: 0, end: scanSize }];
    return openKept(keeper.options.archive, { stream, ranges, content: contentOf(ranges) }, { scanSize });
  }

  /** Describes all streams as the segments have them. See `stored-view.ts`. */
  async describeStored(request: DescribeRequest): Promise<Listing> {
    const keeper = keeperIn(this.#keepers, request.source);
    const { archive } = keeper.options;
    this.#uncopied.set(request.source, await keeper.commitNow());
    await archive.sync(true);
    const files = await describeKept(selectStreams(archive.set, this.#filterOf(request)).streams, request, {
      needsColumns: true,
      zoneOf: this.#zonesIn(request.source),
    });
    return { files, unreadable: unreadableSegments(archive.set, request.extent) };
  }

  /** Describes the logs that absent nodes have kept. */
  async standIn(request: StandInRequest): Promise<Listing> {
    return (await this.#standIns.get(request.source)?.describe(request, request.standIn)) ?? EMPTY_LISTING;
  }

  /** Deletes the expired segments of absent nodes. */
  async expireAbsent({ running, sources }: RetentionDuty): Promise<void> {
    for (const [source, standIn] of this.#standIns)
      await this.#inTurn(() => standIn.applyRetention(running, sources.includes(source)));
  }

  async open(file: Pick<ManifestFile, "source" | "generation" | "scanSize" | "encoding">): Promise<OpenOutcome> {
    const version = parseGeneration(file.generation ?? "");
    if (version === undefined) return "not-holder";
    const archive = await this.#archiveOf(file.source, version.node);
    if (archive === undefined) return "not-holder";
    return this.columns.attach(openKept(archive, version, file), file.source, archive, version);
  }

  /** Applies the indexes to the kept files of a job. See `PruneRequest.keptGenerations`. */
  async narrow({ source, needles, keptGenerations = [] }: PruneRequest): Promise<readonly NarrowedFile[]> {
    return await narrowKept(keptGenerations, needles, (node) => this.#archiveOf(source, node));
  }

  /** Applies the indexes to files that are being kept. */
  async searchLiveFiles(request: LiveFileRequest): ReturnType<typeof searchLiveFiles> {
    return await searchLiveFiles(keeperIn(this.#directories, request.source), request);
  }

  /** Counts or removes records. */
  forget(request: ForgetRequest): Promise<readonly Forgotten[]> {
    const run = async (): Promise<readonly Forgotten[]> => {
      const { forgetRecords } = await import("./forgetting/forget.js");
      const keeper = keeperIn(this.#keepers, request.source);
      const { node, archive } = keeper.options;
      const own = keeperIn(this.#settings, request.source);
      const former = request.members && (await this.#standIns.get(request.source)?.formerNodes(request.members));
      const forgotten: Forgotten[] = [];
      for (const target of [{ node, archive, keeper }, ...(former ?? [])]) {
        const { logZone } = (target.node !== node && target.archive.set.state?.owner) || own;
        forgotten.push(await forgetRecords({ ...target, requested: requestInZone(undefined, logZone) }, request));
      }
      return forgotten.map((one) =>
        one.node === node ? { ...one, uncopied: this.#uncopied.get(request.source) } : one,
      );
    };
    return this.#inTurn(run);
  }

  async flush(): Promise<void> {
    await Promise.all([...this.#keepers.values()].map((keeper) => keeper.flush()));
  }

  async stop(): Promise<void> {
    await Promise.all([this.columns, ...this.#keepers.values()].map((part) => part.stop()));
  }

  /** `node` is the node for which this one stands in. Returns undefined if the segments are not known. */
  async #archiveOf(source: string, node: string | undefined): Promise<SegmentArchive | undefined> {
    const archive =
      node === undefined
        ? await this.#keepers.get(source)?.loadedArchive()
        : await this.#standIns.get(source)?.archiveOf(node);
    return node === undefined || archive?.isListed === true ? archive : undefined;
  }

  #filterOf(request: DescribeRequest): StreamFilter {
    return streamFilter(request, keeperIn(this.#settings, request.source));
  }
}

function keeperIn<One>(keepers: ReadonlyMap<string, One>, source: string): One {
  const keeper = keepers.get(source);
  if (keeper === undefined) throw new Error(`"${source}" is not kept`);
  return keeper;
}

/** Reports what the segments may lack. `paths` are the files and streams that the request reads. */
function omissionsOf(
  { unlistedReason: problem, gaps, evictions, pods, options: { node, archive } }: Keeper,
  { request, hasPredecessor }: OwnRequest,
  paths: readonly string[],
): Omit<Listing, "files"> {
  const { set } = archive;
  const losses = {
    set,
    // Until the destination is listed, a segment that is not on this machine may well be there.
    gaps: problem === undefined ? gaps : gaps.filter(({ kind }) => kind !== "segment-missing"),
    evictions: evictions.filter(({ stream }) => stream === undefined),
    pods,
  };
  return joinListings([
    { unreadable: unreadableSegments(set, request.extent), gaps: describeKeptGaps(losses, request, paths) },
    { notes: nestedDirectoryNotes(archive) },
    problem === undefined ? {} : describeUnlisted({ node, set, problem, hasPredecessor }, request.extent),
  ]);
}

export type KeeperOperations = Omit<KeptSources, "statuses" | "columns">;
