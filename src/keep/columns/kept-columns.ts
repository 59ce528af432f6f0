/** Maintains the stored columns of a node's kept logs on the keeper thread: builds new blocks, and deletes those whose text is gone. */

import { lazy } from "../../base/lazy.js";
import { messageOf } from "../../base/message-of.js";
import { HOUR_MS } from "../../base/time-units.js";
import type { Log } from "../../ports/log.js";
import type { OpenOutcome } from "../../ports/source-catalog.js";
import { hasBlock } from "../../sources/kept/column-files.js";
import type { SegmentArchive } from "../segments/segment-archive.js";
import type { KeptStream, Segment } from "../segments/segment-set.js";
import type { KeptVersion } from "../serving/kept-version.js";
import type { SharedListing } from "../serving/shared-listing.js";
import type { StandIn } from "../serving/stand-in.js";
import { BuildSchedule, type NamedStreams } from "./build-schedule.js";
import { ColumnStore, type ColumnStoreOptions } from "./column-store.js";
import { BLOCK_BYTES, blocksOf, STAND_IN_PREFIX, streamName } from "./stream-blocks.js";

const TICK_MS = 1_000;
/** Looking for blocks to build takes time for every stream, so it waits this long unless there is much new text. */
const PASS_MS = 60_000;
const PASS_BYTES = 2 * BLOCK_BYTES;
/** How long the local copy of an uploaded segment may wait for the builder. */
const MAX_HOLD_MS = 60_000;
/** How often a stand-in lists the segments whose columns it has, because another node may delete them. */
const STAND_IN_MS = 60_000;

interface KeptColumnsOptions extends ColumnStoreOptions {
  readonly log: Log;
  /** Whether segments go to a destination. */
  readonly uploads: boolean;
  /** By source. */
  readonly standIns: ReadonlyMap<string, StandIn>;
  /** Called when `usedBytes` has changed. */
  onResized(): void;
}

/** What the name of a stream's columns is derived from. `node` is the node for which this one stands in. */
interface StreamPlace {
  readonly source: string;
  readonly id: string;
  readonly node?: string | undefined;
}

export class KeptColumns {
  readonly #options: KeptColumnsOptions;
  readonly #store: ColumnStore;
  readonly #schedule: BuildSchedule;
  readonly #names = new WeakMap<Readonly<KeptStream>, string>();
  readonly #heldSinceMs = new WeakMap<Segment, number>();
  #archives: ReadonlyMap<string, SegmentArchive> = new Map();
  /** The streams that had columns at the last sweep, or may have got some since. */
  #places = new Map<string, StreamPlace>();
  #reportedBytes = 0;
  #checkedAtMs = Number.NEGATIVE_INFINITY;
  #sweptAtMs = Number.NEGATIVE_INFINITY;
  /** The time of the last pass, and the newest commit of each archive at that time. */
  #pass = { atMs: Number.NEGATIVE_INFINITY, commits: new Map<SegmentArchive, number>() };
  #isBuilding = false;
  #isStopped = false;
  #problem: string | undefined;

  constructor(options: KeptColumnsOptions) {
    this.#options = options;
    this.#store = new ColumnStore(options);
    this.#schedule = new BuildSchedule(this.#store, options.maxBytes, options.log, options.uploads);
  }

  get usedBytes(): number {
    return this.#reportedBytes;
  }

  /** `archives` are those of this node, by source. They must have been loaded. */
  start(archives: ReadonlyMap<string, SegmentArchive>): void {
    this.#archives = archives;
    for (const archive of archives.values())
      archive.needsLocalCopy = (segment) => this.#awaitsBuilder(archive, segment);
    void this.#tick();
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    await this.#schedule.stop();
  }

  /** Call this when segments have been replaced or deleted. */
  noteRemoval(): void {
    this.#store.noteRemoval();
  }

  /** Adds the place of its columns to a stream that has just been opened. */
  attach(
    opened: OpenOutcome,
    source: string,
    archive: SegmentArchive,
    { stream, node, floor }: KeptVersion,
  ): OpenOutcome {
    // With a floor, a scan would store the columns of a block without its first lines.
    if (typeof opened === "string" || opened.encoding !== undefined || floor !== undefined) return opened;
    const blocks = blocksOf(archive.set.streams.get(stream)?.frames ?? []);
    return {
      ...opened,
      locator: { ...opened.locator, columns: this.#store.placeOf(streamName(source, stream, node), blocks) },
    };
  }

  async #tick(): Promise<void> {
    if (this.#isStopped) return;
    try {
      await this.#maintain();
      this.#problem = undefined;
    } catch (error) {
      const reason = messageOf(error);
      // A missing file means that the cache has just been cleared.
      if (reason !== this.#problem && (error as NodeJS.ErrnoException).code !== "ENOENT")
        this.#options.log.warn({ reason }, "Cannot delete obsolete stored columns; retrying");
      this.#problem = reason;
      this.#store.noteRemoval();
    }
    setTimeout(() => void this.#tick(), TICK_MS).unref();
  }

  async #maintain(): Promise<void> {
    const store = this.#store;
    if (store.takeCleared()) {
      this.#schedule.reset();
      this.#pass.atMs = Number.NEGATIVE_INFINITY;
    }
    const isFullCheck = performance.now() - this.#checkedAtMs > HOUR_MS;
    const hasRemovals = store.takeSweepDue();
    const isStandInCheck = this.#options.standIns.size > 0 && performance.now() - this.#sweptAtMs > STAND_IN_MS;
    if (isFullCheck || hasRemovals || isStandInCheck) await this.#deleteOrphans(isFullCheck);
    if (isFullCheck || store.excessBytes > 0) await store.trim();
    if (isFullCheck) this.#checkedAtMs = performance.now();
    if (!this.#isBuilding && (hasRemovals || this.#isPassDue())) void this.#build();
    if (store.usedBytes === this.#reportedBytes) return;
    this.#reportedBytes = store.usedBytes;
    this.#options.onResized();
  }

  /** A full check deletes all columns of other nodes, so that they expire even if the destination cannot be listed. */
  async #deleteOrphans(isFullCheck: boolean): Promise<void> {
    this.#sweptAtMs = performance.now();
    const find = this.#finder();
    const listings = new Set<SharedListing | undefined>();
    const remaining = await this.#store.retain(({ stream, start }) => {
      const place = stream.startsWith(STAND_IN_PREFIX) && isFullCheck ? undefined : find(stream);
      const found = place && this.#locate(place);
      listings.add(found?.listing);
      return hasBlock(blocksOf(found?.kept?.frames ?? []), start);
    });
    for (const listing of listings) void listing?.refresh(STAND_IN_MS / 2);
    if (Number.isFinite(this.#checkedAtMs)) return;
    for (const { stream, start } of remaining) this.#schedule.markDone(find(stream)?.id ?? "", start);
  }

  #isPassDue(): boolean {
    if (performance.now() - this.#pass.atMs >= PASS_MS) return true;
    let newBytes = 0;
    for (const archive of this.#archives.values()) {
      const { segments, streams } = archive.set;
      const commit = this.#pass.commits.get(archive) ?? 0;
      for (const { textBytes, streamIds } of segments.slice(segments.findLastIndex(({ last }) => last <= commit) + 1)) {
        newBytes += textBytes;
        if (streamIds.some((id) => streams.get(id)?.stream.isGone)) return true;
      }
    }
    return newBytes >= PASS_BYTES;
  }

  async #build(): Promise<void> {
    this.#isBuilding = true;
    while (this.#isBuilding) {
      const commits = new Map(
        [...this.#archives.values()].map((archive) => [archive, archive.set.segments.at(-1)?.last ?? 0]),
      );
      this.#pass = { atMs: performance.now(), commits };
      this.#isBuilding = await this.#schedule.runPass(this.#streams());
    }
  }

  #awaitsBuilder({ set }: SegmentArchive, segment: Segment): boolean {
    const sinceMs = this.#heldSinceMs.get(segment) ?? performance.now();
    this.#heldSinceMs.set(segment, sinceMs);
    const hasEnded = this.#isStopped || (!this.#isBuilding && this.#pass.atMs > sinceMs);
    if (hasEnded || performance.now() - sinceMs > MAX_HOLD_MS) return false;
    const streams = segment.streamIds.flatMap((id) => set.streams.get(id) ?? []);
    if (!streams.some((kept) => this.#schedule.pendingIn(kept).length > 0)) return false;
    this.#pass.atMs = Number.NEGATIVE_INFINITY;
    return true;
  }

  #streams(): NamedStreams {
    const streams = new Map<string, Readonly<KeptStream>>();
    for (const [source, { set }] of this.#archives)
      for (const kept of set.streams.unpacked)
        if (blocksOf(kept.frames).length > 0) streams.set(this.#nameOf(kept, source, kept.stream.id), kept);
    return streams;
  }

  /** Returns a function that finds a stream by the name of its columns, even a packed one. */
  #finder(): (name: string) => StreamPlace | undefined {
    const all = lazy(() => this.#allPlaces());
    const before = this.#places;
    this.#places = new Map();
    return (name) => {
      const place = before.get(name) ?? all().get(name);
      if (place !== undefined) this.#places.set(name, place);
      return place;
    };
  }

  #allPlaces(): Map<string, StreamPlace> {
    const places = new Map<string, StreamPlace>();
    const add = (source: string, archive: SegmentArchive, node?: string): void => {
      for (const id of new Set(archive.set.segments.flatMap(({ streamIds }) => streamIds)))
        places.set(streamName(source, id, node), { source, id, node });
    };
    for (const [source, archive] of this.#archives) add(source, archive);
    for (const [source, { absentNodes }] of this.#options.standIns)
      for (const [node, { archive }] of absentNodes) add(source, archive, node);
    return places;
  }

  /** Looks up a stream of this node, or of one for which it stands in. */
  #locate({ source, id, node }: StreamPlace): {
    kept: Readonly<KeptStream> | undefined;
    listing: SharedListing | undefined;
  } {
    const absent = node === undefined ? undefined : this.#options.standIns.get(source)?.absentNodes.get(node);
    const archive = node === undefined ? this.#archives.get(source) : absent?.archive;
    return { kept: archive?.set.streams.get(id), listing: absent?.listing };
  }

  #nameOf(kept: Readonly<KeptStream>, source: string, id: string): string {
    const name = this.#names.get(kept) ?? streamName(source, id);
    this.#places.set(name, { source, id });
    this.#names.set(kept, name);
    return name;
  }
}
