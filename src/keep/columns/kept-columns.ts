/** Maintains the stored columns of a node's kept logs on the keeper thread: builds new blocks, and deletes those whose text is gone. */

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
  /** By source. */
  readonly standIns: ReadonlyMap<string, StandIn>;
  /** Called when `usedBytes` has changed. */
  onResized(): void;
}

/** A stream of a node for which this one stands in. */
interface ForeignStream {
  readonly kept: Readonly<KeptStream>;
  readonly listing: SharedListing;
}

export class KeptColumns {
  readonly #options: KeptColumnsOptions;
  readonly #store: ColumnStore;
  readonly #schedule: BuildSchedule;
  readonly #names = new WeakMap<Readonly<KeptStream>, string>();
  readonly #heldSinceMs = new WeakMap<Segment, number>();
  #archives: ReadonlyMap<string, SegmentArchive> = new Map();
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
    this.#schedule = new BuildSchedule(this.#store, options.maxBytes, options.log);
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
  attach(opened: OpenOutcome, source: string, archive: SegmentArchive, { stream, node }: KeptVersion): OpenOutcome {
    if (typeof opened === "string" || opened.encoding !== undefined) return opened;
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
    let streams: NamedStreams | undefined;
    let foreign: ReadonlyMap<string, ForeignStream> | undefined;
    const remaining = await this.#store.retain(({ stream, start }) => {
      streams ??= this.#streams();
      if (stream.startsWith(STAND_IN_PREFIX) && !isFullCheck) foreign ??= this.#foreignStreams();
      const kept = streams.get(stream) ?? foreign?.get(stream)?.kept;
      return hasBlock(blocksOf(kept?.frames ?? []), start);
    });
    for (const listing of new Set(remaining.map(({ stream }) => foreign?.get(stream)?.listing)))
      void listing?.refresh(STAND_IN_MS / 2);
    if (Number.isFinite(this.#checkedAtMs)) return;
    for (const { stream, start } of remaining) {
      const kept = streams?.get(stream);
      if (kept !== undefined) this.#schedule.markDone(kept, start);
    }
  }

  #isPassDue(): boolean {
    let newBytes = 0;
    for (const archive of this.#archives.values()) {
      const { segments, streams } = archive.set;
      const commit = this.#pass.commits.get(archive) ?? 0;
      for (const { textBytes, streamIds } of segments.slice(segments.findLastIndex(({ last }) => last <= commit) + 1)) {
        newBytes += textBytes;
        if (streamIds.some((id) => streams.get(id)?.stream.isGone)) return true;
      }
    }
    return newBytes >= PASS_BYTES || performance.now() - this.#pass.atMs >= PASS_MS;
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
      for (const [id, kept] of set.streams) streams.set(this.#nameOf(kept, source, id), kept);
    return streams;
  }

  #foreignStreams(): ReadonlyMap<string, ForeignStream> {
    const streams = new Map<string, ForeignStream>();
    for (const [source, { absentNodes }] of this.#options.standIns)
      for (const [node, { archive, listing }] of absentNodes)
        for (const [id, kept] of archive.set.streams)
          streams.set(this.#nameOf(kept, source, id, node), { kept, listing });
    return streams;
  }

  #nameOf(kept: Readonly<KeptStream>, source: string, id: string, node?: string): string {
    const name = this.#names.get(kept) ?? streamName(source, id, node);
    this.#names.set(kept, name);
    return name;
  }
}
