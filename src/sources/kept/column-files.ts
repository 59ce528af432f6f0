/** The stored columns of one kept log, as a scan thread uses them. `src/keep/columns` owns the directory. */

import { statfsSync, statSync } from "node:fs";
import { bytesAbove, diskSpaceOf, usableBytesOf } from "../../base/disk-space.js";
import { orElse } from "../../base/or-else.js";
import {
  type BlockHead,
  type ColumnCache,
  PARSED,
  type RecordedColumn,
  type StoredBlock,
} from "../../engine/front/bytes.js";
import { LEAF_BYTES } from "../../job/tree.js";
import type { ColumnPlace } from "../../ports/executor.js";
import { BlockDraft, BlockFile } from "./block-file.js";
import { compressFrame } from "./zstd-codec.js";

export interface ColumnLimits {
  readonly leafBytes: number;
  /** The maximum compressed size of a column, as a share of its block's text. */
  readonly columnShare: number;
  /** The same for all columns of a block that are stored in advance. */
  readonly builtShare: number;
}

export const COLUMN_LIMITS: ColumnLimits = { leafBytes: LEAF_BYTES, columnShare: 0.02, builtShare: 0.035 };

/** Nearly every query reads these, so they are stored whatever their size. */
export const ESSENTIAL_COLUMNS: readonly string[] = ["_time", "_level"];

/** Columns leave 5% of the disk, up to this many bytes, in addition to what keeping needs. */
const MAX_MARGIN_BYTES = 2 ** 30;
const MARGIN_SHARE = 0.05;
const PAGE_KIB = 4;

/** Returns the free space above `--keep-min-free`, and how much of it columns must leave. Throws a system error. */
export function diskRoom(
  directory: string,
  minFreeShare: number,
): { readonly freeBytes: number; readonly marginBytes: number } {
  const disk = diskSpaceOf(statfsSync(directory));
  return {
    freeBytes: bytesAbove(disk, minFreeShare),
    marginBytes: Math.min(MAX_MARGIN_BYTES, usableBytesOf(disk) * MARGIN_SHARE),
  };
}

/** Returns the space that a file of this size takes. */
export const storedKib = (bytes: number): number => Math.ceil(bytes / 1024 / PAGE_KIB) * PAGE_KIB;

/** Returns the stream and the offset of the block in a file. */
export function parseBlockName(name: string): { readonly stream: string; readonly start: number } {
  const [stream = "", start] = name.split(".");
  return { stream, start: Number(start) };
}

export const hasBlock = (blocks: ColumnPlace["blocks"], offset: number): boolean =>
  blocks.some(({ start, end }) => start <= offset && offset < end);

export class ColumnFiles implements ColumnCache {
  readonly leafBytes: number;
  readonly omitted: Set<string> | undefined;
  readonly #place: ColumnPlace;
  readonly #limits: ColumnLimits;

  /** With `omitted`, blocks are limited to `builtShare`, and the names of the columns that do not fit are added to it. */
  constructor(place: ColumnPlace, limits = COLUMN_LIMITS, omitted?: Set<string>) {
    this.leafBytes = limits.leafBytes;
    this.omitted = omitted;
    this.#place = place;
    this.#limits = limits;
  }

  open(layout: string, start: number): StoredBlock | undefined {
    return hasBlock(this.#place.blocks, start) ? BlockFile.open(this.#pathOf(layout, start)) : undefined;
  }

  accepts(start: number): boolean {
    const { blocks, roomKib, directory, minFreeShare } = this.#place;
    if (!hasBlock(blocks, start) || Atomics.load(roomKib, 0) <= 0) return false;
    const room = orElse(() => diskRoom(directory, minFreeShare), undefined);
    return room !== undefined && room.freeBytes > room.marginBytes;
  }

  write(layout: string, start: number, head: BlockHead, added: readonly RecordedColumn[], known?: StoredBlock): void {
    const draft = new BlockDraft();
    if (known instanceof BlockFile) {
      for (const [key, column] of known.columns()) draft.add(key, column);
      for (const key of known.refused) draft.refused.add(key);
    }
    this.#addSmallest(
      draft,
      added,
      head.leaves.reduce((sum, { bytes }) => sum + bytes, 0),
    );
    const path = this.#pathOf(layout, start);
    const sizeKib = (): number => storedKib(statSync(path, { throwIfNoEntry: false })?.size ?? 0);
    try {
      const beforeKib = sizeKib();
      draft.write(path, head);
      Atomics.sub(this.#place.roomKib, 0, sizeKib() - beforeKib);
    } catch {
      // The disk is full or failing, or the cache was cleared. Scans read the text.
    }
    const { removals, removalsBefore } = this.#place;
    if (Atomics.load(removals.count, 0) !== removalsBefore) Atomics.store(removals.isSweepDue, 0, 1);
  }

  #addSmallest(draft: BlockDraft, added: readonly RecordedColumn[], textBytes: number): void {
    const { columnShare, builtShare } = this.#limits;
    const frames: { readonly bytes: Uint8Array; readonly frame: Uint8Array }[] = [];
    const compressOnce = (bytes: Uint8Array): Uint8Array => {
      const frame = frames.find((known) => Buffer.compare(known.bytes, bytes) === 0)?.frame ?? compressFrame(bytes);
      frames.push({ bytes, frame });
      return frame;
    };
    const candidates = added.map(({ key, name, encoded }) => {
      const column = encoded && {
        coding: encoded.coding,
        bytes: encoded.bytes.length,
        frame: compressOnce(encoded.bytes),
      };
      const isEssential = key === PARSED || ESSENTIAL_COLUMNS.includes(name);
      return { key, name, column, isEssential, cost: isEssential ? 0 : (column?.frame.length ?? 0) };
    });
    for (const { key, name, column, isEssential, cost } of candidates.sort((left, right) => left.cost - right.cost)) {
      const isRefused = column === undefined || cost > columnShare * textBytes;
      const maxBytes = this.omitted === undefined || isEssential ? undefined : builtShare * textBytes;
      if (isRefused) draft.refused.add(key);
      if (isRefused || !draft.add(key, column, maxBytes)) this.omitted?.add(name);
    }
  }

  #pathOf(layout: string, start: number): string {
    return `${this.#place.directory}/${this.#place.stream}.${start}.${layout}`;
  }
}
