/** Serves the segments that other nodes have stored at the destination, while those nodes are dead or gone. */

import { compileGlob } from "../../base/glob.js";
import { nameList } from "../../base/name-list.js";
import { storedGlobOf } from "../../job/stored-view.js";
import type { Absences, Listing } from "../../ports/source-catalog.js";
import { processClock } from "../../runtime/clock.js";
import { joinListings, keptFailure } from "../../sources/model/listing.js";
import { SegmentArchive } from "../segments/segment-archive.js";
import type { KeeperState } from "../segments/segment-format.js";
import { nodeDirectory, nodeOfDirectory, type SegmentStore } from "../stores/segment-store.js";
import { describeKept } from "./describe-kept.js";
import { describeKeptGaps } from "./kept-gaps.js";
import { type StreamFilter, selectStreams, unreadableSegments } from "./select-streams.js";
import { RETRY_MS, SharedListing } from "./shared-listing.js";

/** How often the nodes at the destination are listed. Queries use the last list, unless a member has just left. */
const NODES_MS = 60_000;
/** A node uploads its last lines after it has left. For this long, every query lists the destination. */
const LEAVING_MS = 15_000;
/** A node whose newest segment is older than this is not about to upload another. */
const SILENT_MS = 3_600_000;
/** How long a listing of a node's segments is reused. A node that is merely unreachable goes on writing. */
const LISTING_MS = { dead: 2_000, gone: 60_000 };
/** Planning must not wait for all retries of a bucket that is down. */
const TIMEOUT_MS = 15_000;
const RETENTION_MS = 3_600_000;

export interface StandInOptions {
  /** The source's directory at the destination, and in the cache of footers. */
  readonly remote: SegmentStore;
  readonly footers: SegmentStore;
  /** This node's name, and the age for which it keeps the source. */
  readonly node: string;
  readonly ageMs: number;
  /** Returns the time by which segments age, in Unix milliseconds. */
  steadyMs(): number;
  onRemoved(): void;
}

interface AbsentNode {
  readonly archive: SegmentArchive;
  readonly listing: SharedListing;
  /** When a query last found the node absent. */
  absentAtMs: number;
}

export class StandIn {
  readonly #options: StandInOptions;
  readonly #absent = new Map<string, AbsentNode>();
  /** The nodes at the destination. */
  #nodes: readonly string[] = [];
  readonly #nodeListing = new SharedListing(async () => {
    this.#nodes = (await this.#options.remote.directories()).flatMap((name) => nodeOfDirectory(name) ?? []);
  });
  /** When a query first named each departure, by its key. The times are those of the monotonic clock. */
  readonly #departures = new Map<string, number>();

  constructor(options: StandInOptions) {
    this.#options = options;
    void this.#watchNodes();
    setInterval(
      () => void this.#applyRetention(),
      Math.min(RETENTION_MS, Math.max(RETRY_MS, options.ageMs / 4)),
    ).unref();
  }

  /** The nodes that queries have found absent, by name. */
  get absentNodes(): ReadonlyMap<string, Pick<AbsentNode, "archive" | "listing">> {
    return this.#absent;
  }

  /** Returns the files of all nodes that did not describe their own, and their watermarks. */
  async describe(filter: StreamFilter, { present, dead, departures }: Absences): Promise<Listing> {
    const nowMs = performance.now();
    const isAbsent = (node: string): boolean => node !== this.#options.node && !present.includes(node);
    for (const node of present) this.#absent.delete(node);
    const leftAt = this.#timesOf(
      departures.filter(({ node }) => isAbsent(node)),
      nowMs,
    );
    const lastLeftAtMs = [...leftAt.values()].reduce((max, atMs) => Math.max(max, atMs), Number.NEGATIVE_INFINITY);
    const isStored = storedGlobOf(filter.request.glob) !== undefined;
    const problem = await catchUpOrFail(
      this.#nodeListing,
      isStored ? nowMs : Math.min(nowMs, lastLeftAtMs + LEAVING_MS),
    );
    if (isStored && problem !== undefined) return keptFailure(problem);
    const nodes = new Set([...this.#nodes, ...dead].filter(isAbsent));
    const described = await Promise.all(
      [...nodes].map((node) =>
        this.#describeNode(node, filter, dead.includes(node), isStored ? nowMs : leftAt.get(node)),
      ),
    );
    return joinListings([...described, { notes: unlisted(problem).map((text) => ({ text })) }]);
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
      const atMs = this.#departures.get(key) ?? nowMs;
      this.#departures.set(key, atMs);
      times.set(node, Math.max(atMs, times.get(node) ?? atMs));
    }
    return times;
  }

  async #describeNode(
    node: string,
    filter: StreamFilter,
    isDead: boolean,
    leftAtMs = Number.NEGATIVE_INFINITY,
  ): Promise<Listing> {
    const { request } = filter;
    const absent = this.#absentNode(node);
    const { archive, listing } = absent;
    const { set } = archive;
    absent.absentAtMs = this.#options.steadyMs();
    const isSilent = processClock.wallMs() - (set.segments.at(-1)?.endMs ?? processClock.wallMs()) > SILENT_MS;
    // What a gone node has kept no longer changes, so any listing from after its last upload will do.
    const sinceMs = Math.min(performance.now(), leftAtMs + (isSilent ? 0 : LEAVING_MS));
    const refreshed = listing.refresh(isDead ? LISTING_MS.dead : LISTING_MS.gone);
    const problem = await (isDead
      ? withTimeout(refreshed.then(() => listing.problem))
      : catchUpOrFail(listing, sinceMs));
    if (problem !== undefined && (isDead || !archive.isListed))
      return { files: [], unreadable: [{ part: `kept logs of ${node}`, problem, keptNode: node }] };
    const watermarkMs = set.segments.at(-1)?.watermarkMs;
    const { streams, notes } = selectStreams(set, filter);
    const files = await describeKept(streams, request, { needsColumns: true, node });
    const gaps = describeKeptGaps(
      set.gaps,
      request,
      streams.map(({ path }) => path),
    );
    return {
      files,
      unreadable: unreadableSegments(set, request.extent).map((one) => ({ ...one, keptNode: node })),
      gaps: gaps.map((one) => ({ ...one, keptNode: node })),
      notes: [...notes, ...(isDead ? unkeptNotes(node, set.state, filter) : []), ...unlisted(problem)].map((text) => ({
        text,
        keptNode: node,
      })),
      watermarks: watermarkMs === undefined ? [] : [{ keptNode: node, timeMs: watermarkMs }],
    };
  }

  #absentNode(node: string): AbsentNode {
    const known = this.#absent.get(node);
    if (known !== undefined) return known;
    const { remote, footers, onRemoved } = this.#options;
    const stores = { remote: remote.below(nodeDirectory(node)), footers: footers.below(nodeDirectory(node)) };
    const archive = new SegmentArchive(stores, onRemoved);
    let isFirst = true;
    const listing = new SharedListing(async () => {
      const needsFooters = isFirst;
      isFirst = false;
      if (needsFooters) await archive.load();
      await archive.sync(false);
    });
    const absent = { archive, listing, absentAtMs: 0 };
    this.#absent.set(node, absent);
    return absent;
  }

  async #watchNodes(): Promise<void> {
    await this.#nodeListing.refresh(0);
    setTimeout(() => void this.#watchNodes(), this.#nodeListing.problem === undefined ? NODES_MS : RETRY_MS).unref();
  }

  /** Deletes the expired segments of the nodes that queries have found absent. A failure is retried by the next call. */
  async #applyRetention(): Promise<void> {
    for (const absent of this.#absent.values()) {
      const { archive } = absent;
      const ageMs = Math.max(this.#options.ageMs, archive.set.state?.retention.ageMs ?? Number.POSITIVE_INFINITY);
      // A segment expires only if its node was still absent after that, so a node that has returned keeps control.
      const expired = archive.set.segments.filter(
        ({ endMs, steady }) => absent.absentAtMs - Math.max(endMs, steady?.timeMs ?? endMs) > ageMs,
      );
      try {
        if (expired.length > 0) await archive.sync(true);
        archive.expire(expired);
        archive.expireArchived(absent.absentAtMs - ageMs);
        await archive.deleteDiscarded("remote");
      } catch {
        return;
      }
    }
  }
}

/** Names the selected files that a query would read if their node were running. */
function unkeptNotes(
  node: string,
  state: KeeperState | undefined,
  { request, excludes }: StreamFilter,
): readonly string[] {
  const { matches } = compileGlob(request.glob);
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

/** Like the absence of a former node itself, a failed listing does not make the result incomplete. */
function unlisted(problem: string | undefined): readonly string[] {
  const note = `The logs of former nodes may be missing: ${problem}`;
  return problem === undefined ? [] : [note];
}

/** Like {@link SharedListing.catchUp}, but does not wait for another attempt if the last one failed. */
async function catchUpOrFail(listing: SharedListing, sinceMs: number): Promise<string | undefined> {
  if (listing.asOfMs > sinceMs) return undefined;
  const caughtUp = listing.catchUp(sinceMs);
  return listing.problem ?? (await withTimeout(caughtUp));
}

function withTimeout(problem: Promise<string | undefined>): Promise<string | undefined> {
  return new Promise((resolve) => {
    const timer = setTimeout(() => resolve("the destination does not respond"), TIMEOUT_MS);
    void problem.then(resolve).finally(() => clearTimeout(timer));
  });
}
