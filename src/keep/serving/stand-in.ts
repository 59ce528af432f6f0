/** Serves the segments that other nodes have stored at the destination, while those nodes are dead or gone. */

import { getOrCreate } from "../../base/get-or-create.js";
import { groupBy } from "../../base/group-by.js";
import { compileLogGlob } from "../../base/log-glob.js";
import { nameList } from "../../base/name-list.js";
import { storedGlobOf } from "../../job/stored-view.js";
import type { Absences, DescribeRequest, Listing } from "../../ports/source-catalog.js";
import { joinListings, keptFailure } from "../../sources/model/listing.js";
import type { GlobRule } from "../glob-rules.js";
import { keeperStore, keepersOfDirectory } from "../segments/keeper-store.js";
import type { SegmentArchive } from "../segments/segment-archive.js";
import type { KeeperState, OwnerSettings } from "../segments/segment-format.js";
import { nodeDirectory, nodeOfDirectory, type SegmentStore } from "../stores/segment-store.js";
import { AbsentNode } from "./absent-node.js";
import { describeKept, mayBeInRange, overlaps } from "./describe-kept.js";
import { filesWithExpiredText } from "./expired-text.js";
import { withFooterBudget } from "./footer-budget.js";
import { describeKeptGaps } from "./kept-gaps.js";
import { type StreamFilter, selectStreams, unreadableSegments } from "./select-streams.js";
import { RETRY_MS, SharedListing } from "./shared-listing.js";
import { misnamedDirectoryNotes, nestedDirectoryNotes } from "./stray-directories.js";
import { inAnyZone, storedZones } from "./stream-zones.js";
import { checkTextSize, confined, isRestrictedKeeper } from "./untrusted-segments.js";

/** How often the nodes at the destination are listed. Queries use the last list, unless a member has just left. */
const NODES_MS = 60_000;
/** A node uploads its last lines after it has left. For this long, every query lists the destination. */
const LEAVING_MS = 15_000;
/** A node whose newest segment is older than this is not about to upload another. */
const SILENT_MS = 3_600_000;
/** How long a listing of a node's segments is reused. A node that is merely unreachable goes on writing. */
const LISTING_MS = { dead: 2_000, gone: 60_000 };
/** Planning must not wait for all retries of a bucket that is down. Once the nodes cannot be listed, it waits only briefly. */
const TIMEOUT_MS = { nodes: 8_000, segments: 15_000, outage: 500 };
/** A node must be absent for this long before its segments are deleted, so that membership has settled. */
const SETTLING_MS = { min: 10_000, max: 300_000 };
const PARALLEL_NODES = 8;

export interface StandInOptions {
  /** The source's directory at the destination, and in the cache of footers. */
  readonly remote: SegmentStore;
  readonly footers: SegmentStore;
  /** This node's name, and the ages for which it keeps the source and its globs. */
  readonly node: string;
  readonly ageMs: number;
  readonly rules?: readonly GlobRule[];
  /** Restricted pods store their segments under plain names, so any node may be one. */
  readonly hasRestrictedPods?: boolean | undefined;
  /** Returns the time by which segments age, in Unix milliseconds. */
  steadyMs(): number;
  onRemoved(): void;
  /** Returns the filter that the absent node would apply. `owner` is undefined if its segments do not have its settings. */
  filterOf(request: DescribeRequest, owner: OwnerSettings | undefined, isDead: boolean): StreamFilter;
}

/** An absent node, as one query sees it. */
interface Absence {
  readonly node: string;
  readonly isDead: boolean;
  /** It counts as dead because of its version, and applies its own retention. */
  readonly isRunning: boolean;
  /** When a query first named its latest departure, on the monotonic clock. */
  readonly leftAtMs: number | undefined;
  /** How long to wait for a listing of its segments. */
  readonly timeoutMs: number;
}

export class StandIn {
  readonly #options: StandInOptions;
  readonly #absent = new Map<string, AbsentNode>();
  /** The nodes at the destination. */
  #nodes: readonly string[] = [];
  #misnamed: NonNullable<Listing["notes"]> = [];
  readonly #nodeListing = new SharedListing(async () => {
    const { remote } = this.#options;
    const directories = await remote.directories();
    this.#misnamed = await misnamedDirectoryNotes(remote, directories);
    this.#nodes = [...new Set(directories.flatMap(keepersOfDirectory))];
  });
  /** When a query first named each departure, by its key. The times are those of the monotonic clock. */
  readonly #departures = new Map<string, number>();
  /** When retention first found each node absent. */
  readonly #absentSinceMs = new Map<string, number>();

  constructor(options: StandInOptions) {
    this.#options = options;
    void this.#watchNodes();
  }

  /** The nodes that were found absent, by name. */
  get absentNodes(): ReadonlyMap<string, Pick<AbsentNode, "archive" | "listing">> {
    return this.#absent;
  }

  /** Returns the files of all nodes that did not describe their own, and their watermarks. */
  async describe(request: DescribeRequest, { present, dead, running = [], departures }: Absences): Promise<Listing> {
    const nowMs = performance.now();
    const isAbsent = (node: string): boolean => node !== this.#options.node && !present.includes(node);
    for (const node of present) this.#markPresent(node);
    const leftAt = this.#timesOf(
      departures.filter(({ node }) => isAbsent(node)),
      nowMs,
    );
    const lastLeftAtMs = [...leftAt.values()].reduce((max, atMs) => Math.max(max, atMs), Number.NEGATIVE_INFINITY);
    const isStored = storedGlobOf(request.glob) !== undefined;
    const problem = await catchUpOrFail(
      this.#nodeListing,
      isStored ? nowMs : Math.min(nowMs, lastLeftAtMs + LEAVING_MS),
      Math.max(TIMEOUT_MS.outage, TIMEOUT_MS.nodes - this.#nodeListing.runningMs),
    );
    if (isStored && problem !== undefined) return keptFailure(problem);
    const remembered =
      problem === undefined ? [] : [...leftAt.keys(), ...(await nodesIn(this.#options.footers).catch(() => []))];
    const nodes = new Set([...this.#nodes, ...dead, ...remembered].filter(isAbsent));
    const timeoutMs = problem === undefined ? TIMEOUT_MS.segments : TIMEOUT_MS.outage;
    const described = await this.#describeAll(
      [...nodes].map((node) => ({
        node,
        isDead: dead.includes(node),
        isRunning: running.includes(node),
        leftAtMs: isStored ? nowMs : leftAt.get(node),
        timeoutMs,
      })),
      request,
    );
    return joinListings([...described, { notes: [...unlisted(problem).map((text) => ({ text })), ...this.#misnamed] }]);
  }

  /** Lists the node's segments if this process has not done so. */
  async archiveOf(node: string): Promise<SegmentArchive> {
    const { archive, listing } = this.#absentNode(node);
    if (!archive.isListed) await listing.refresh(0);
    return archive;
  }

  /** Lists the segments of the nodes at the destination that are not `members`. Throws if the destination fails. */
  async formerNodes(
    members: readonly string[],
  ): Promise<readonly { readonly node: string; readonly archive: SegmentArchive }[]> {
    const listNow = async (listing: SharedListing): Promise<void> => {
      const problem = await listing.catchUp(performance.now());
      if (problem !== undefined) throw new Error(problem);
    };
    await listNow(this.#nodeListing);
    const former = [];
    for (const node of this.#nodes.filter((name) => name !== this.#options.node && !members.includes(name))) {
      const { archive, listing } = this.#absentNode(node);
      await listNow(listing);
      former.push({ node, archive });
    }
    return former;
  }

  /** Returns when each node's latest departure was first named, by the node's name. */
  #timesOf(departures: Absences["departures"], nowMs: number): ReadonlyMap<string, number> {
    const times = new Map<string, number>();
    for (const { node, key } of departures) {
      const atMs = getOrCreate(this.#departures, key, () => nowMs);
      times.set(node, Math.max(atMs, times.get(node) ?? atMs));
    }
    return times;
  }

  /** A node outside the time range adds only its columns, so one such node is read for all that have the same. */
  async #describeAll(absences: readonly Absence[], request: DescribeRequest): Promise<readonly Listing[]> {
    const keys = await Promise.all(absences.map((absence) => this.#columnsIfOutside(absence, request)));
    const groups = groupBy(absences, (_, index) => keys[index] ?? index);
    const describe = (some: readonly Absence[]): Promise<Listing[]> =>
      Promise.all(
        some.map((one) => {
          const listing = this.#describeNode(one, request);
          return this.#isUntrusted(one.node) ? confined(one.node, listing) : listing;
        }),
      );
    const describeGroup = async (group: readonly Absence[]): Promise<readonly Listing[]> => {
      const [first, others] = [await describe(group.slice(0, 1)), group.slice(1)];
      // The glob or the rights may select only the logs of the others.
      if (first[0]?.files.length === 0) return [...first, ...(await describe(others))];
      const watermarks = others.map(({ node }) => ({
        keptNode: node,
        timeMs: this.#absentNode(node).newest?.watermarkMs ?? 0,
      }));
      return [...first, { files: [], watermarks }];
    };
    return (await Promise.all([...groups.values()].map(describeGroup))).flat();
  }

  /** Returns `NodeSummary.columns` if the summary of a gone node shows that it has nothing in the time range. */
  async #columnsIfOutside(
    { node, isDead, leftAtMs, timeoutMs }: Absence,
    { extent, format }: DescribeRequest,
  ): Promise<string | undefined> {
    if (isDead || extent === undefined || format !== undefined) return undefined;
    const absent = this.#absentNode(node);
    // A full listing may be more recent than the preview.
    const isOutdated = (): boolean =>
      absent.archive.isListed && absent.archive.set.segments.at(-1)?.endMs !== absent.newest?.endMs;
    if (isOutdated()) return undefined;
    void absent.preview.refresh(idleListingMs(absent, leftAtMs));
    const problem = await catchUpOrFail(absent.preview, lastUploadAtMs(absent, leftAtMs), timeoutMs);
    const summary = problem === undefined && !isOutdated() ? absent.newest?.summary : undefined;
    return summary === undefined || overlaps(inAnyZone(summary.times, summary.times[1]), extent)
      ? undefined
      : summary.columns;
  }

  async #describeNode(
    { node, isDead, isRunning, leftAtMs, timeoutMs }: Absence,
    given: DescribeRequest,
  ): Promise<Listing> {
    const absent = this.#absentNode(node);
    const { archive, listing } = absent;
    const { set } = archive;
    const sinceMs = lastUploadAtMs(absent, leftAtMs);
    const refreshed = listing.refresh(isDead ? LISTING_MS.dead : idleListingMs(absent, leftAtMs));
    const problem = await (isDead
      ? withTimeout(
          refreshed.then(() => listing.problem),
          timeoutMs,
        )
      : catchUpOrFail(listing, sinceMs, timeoutMs));
    if (problem !== undefined && (isDead || !archive.isListed))
      return { files: [], unreadable: [{ part: `kept logs of ${node}`, problem, keptNode: node }] };
    const lastWatermarkMs = set.segments.at(-1)?.watermarkMs;
    const { steadyMs, filterOf } = this.#options;
    // `forget` must also find the text that awaits its deletion.
    if (!isRunning && (problem ?? listing.problem) === undefined && storedGlobOf(given.glob) === undefined)
      await withTimeout(
        absent.expire(steadyMs(), this.#options).then(() => undefined),
        timeoutMs,
      );
    const filter = filterOf(given, set.state?.owner, isDead);
    const { request } = filter;
    const strays = nestedDirectoryNotes(archive).map(({ text }) => text);
    const { streams, notes } = selectStreams(set, filter);
    // Another node may rewrite or delete the segments that are being read.
    if (streams.some(({ kept }) => mayBeInRange(kept, request))) void listing.refresh(LISTING_MS.gone);
    if (this.#isUntrusted(node)) checkTextSize(streams, request);
    const files = await describeKept(streams, request, { needsColumns: true, node, zoneOf: storedZones(set) });
    const evictions = set.evictions.filter(({ expiresMs }) => expiresMs > steadyMs());
    const gaps = describeKeptGaps(
      { set, gaps: set.gaps, evictions },
      request,
      streams.map(({ path }) => path),
    );
    const expired = isDead ? filesWithExpiredText(set, filter) : [];
    // The watermark 0 says that the logs are only partly kept, so no time range is complete.
    const watermarkMs = expired.length > 0 ? 0 : lastWatermarkMs;
    const missing = isDead ? [...unkeptNotes(node, set.state, filter), ...expiredNotes(node, expired)] : [];
    return {
      files,
      unreadable: unreadableSegments(set, request.extent).map((one) => ({ ...one, keptNode: node })),
      gaps: gaps.map((one) => ({ ...one, keptNode: node })),
      notes: [...notes, ...strays, ...missing, ...unlisted(problem)].map((text) => ({ text, keptNode: node })),
      watermarks: watermarkMs === undefined ? [] : [{ keptNode: node, timeMs: watermarkMs }],
    };
  }

  #isUntrusted(node: string): boolean {
    return this.#options.hasRestrictedPods === true || isRestrictedKeeper(node);
  }

  #absentNode(node: string): AbsentNode {
    return getOrCreate(this.#absent, node, () => {
      const { remote, footers, onRemoved } = this.#options;
      const stores = { remote: keeperStore(remote, node), footers: footers.below(nodeDirectory(node)) };
      return new AbsentNode(this.#isUntrusted(node) ? withFooterBudget(stores) : stores, onRemoved);
    });
  }

  async #watchNodes(): Promise<void> {
    await this.#nodeListing.refresh(0);
    setTimeout(() => void this.#watchNodes(), this.#nodeListing.problem === undefined ? NODES_MS : RETRY_MS).unref();
  }

  #markPresent(node: string): void {
    this.#absent.delete(node);
    this.#absentSinceMs.delete(node);
  }

  /**
   * Deletes the expired segments of the nodes that have not been among the `running` members for a while. Unless this node
   * `isResponsible`, it covers only the nodes that it has served. A failure is retried by the next call.
   */
  async applyRetention(running: readonly string[], isResponsible: boolean): Promise<void> {
    const { node: self, ageMs, steadyMs } = this.#options;
    const [nowMs, present] = [performance.now(), new Set([self, ...running])];
    const absentNodes = new Set(this.#nodes.filter((node) => !present.has(node)));
    for (const node of this.#absentSinceMs.keys()) if (!absentNodes.has(node)) this.#markPresent(node);
    for (const node of absentNodes) if (!this.#absentSinceMs.has(node)) this.#absentSinceMs.set(node, nowMs);
    const settlingMs = Math.min(SETTLING_MS.max, Math.max(SETTLING_MS.min, ageMs / 4));
    const waiting = [...absentNodes].filter((node) => isResponsible || this.#absent.get(node)?.archive.isListed);
    const work = async (): Promise<void> => {
      for (let node = waiting.pop(); node !== undefined; node = waiting.pop()) {
        if (nowMs - (this.#absentSinceMs.get(node) ?? nowMs) < settlingMs) continue;
        const absent = this.#absentNode(node);
        await absent
          .expire(steadyMs(), this.#options)
          .then(() => (isResponsible ? absent.thin(steadyMs(), this.#options) : undefined))
          .then(() => absent.archive.deleteDiscarded("remote"))
          .catch(() => undefined);
      }
    };
    await Promise.all(Array.from({ length: PARALLEL_NODES }, work));
  }
}

const nodesIn = async (store: SegmentStore): Promise<readonly string[]> =>
  (await store.directories()).flatMap((name) => nodeOfDirectory(name) ?? []);

/** What a gone node has kept no longer changes, so any listing from after this monotonic time will do. */
const lastUploadAtMs = ({ silentMs }: AbsentNode, leftAtMs = Number.NEGATIVE_INFINITY): number =>
  Math.min(performance.now(), leftAtMs + (silentMs > SILENT_MS ? 0 : LEAVING_MS));

/** A member that has timed out may only be unreachable, and go on uploading. */
const idleListingMs = (absent: AbsentNode, leftAtMs: number | undefined): number =>
  leftAtMs !== undefined && absent.silentMs < absent.idleListingMs ? LISTING_MS.gone : absent.idleListingMs;

/** Names the selected files that a query would read if their node were running. */
function unkeptNotes(
  node: string,
  state: KeeperState | undefined,
  { request, excludes }: StreamFilter,
): readonly string[] {
  const { matches } = compileLogGlob(request);
  const selected = (state?.unkept ?? []).filter(
    ({ path, mtimeMs }) => matches(path) && !excludes(path) && mtimeMs >= (request.extent?.sinceMs ?? 0),
  );
  const noteOn = (files: typeof selected, problem: string): readonly string[] =>
    files.length === 0 ? [] : [`These files of ${node} ${problem}: ${nameList(files.map(({ path }) => path).sort())}`];
  const [intact, damaged] = [selected.filter((one) => !one.isDamaged), selected.filter((one) => one.isDamaged)];
  return [
    ...noteOn(intact, "are not kept, and are missing while it is down"),
    ...noteOn(damaged, "are damaged, so only their start is kept"),
  ];
}

function expiredNotes(node: string, paths: readonly string[]): readonly string[] {
  const problem = `These files of ${node} have older lines than are kept, which are missing while it is down`;
  return paths.length === 0 ? [] : [`${problem}: ${nameList(paths)}. Pass --since with a later time.`];
}

/** A failed listing makes the result incomplete only if a known node's segments have never been listed. */
function unlisted(problem: string | undefined): readonly string[] {
  const note = `The logs of former nodes may be missing: ${problem}`;
  return problem === undefined ? [] : [note];
}

/** Like {@link SharedListing.catchUp}, but does not wait for another attempt if the last one failed. */
async function catchUpOrFail(listing: SharedListing, sinceMs: number, timeoutMs: number): Promise<string | undefined> {
  if (listing.asOfMs > sinceMs) return undefined;
  const caughtUp = listing.catchUp(sinceMs);
  return listing.problem ?? (await withTimeout(caughtUp, timeoutMs));
}

function withTimeout(problem: Promise<string | undefined>, timeoutMs: number): Promise<string | undefined> {
  return new Promise((resolve) => {
    const timer = setTimeout(() => resolve("the destination of --keep-in is not responding"), timeoutMs);
    void problem.then(resolve).finally(() => clearTimeout(timer));
  });
}
