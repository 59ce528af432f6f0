/** One search of the blocks. It brings those of each file up to the listing, and finds the ranges that are left to scan. */

import { getOrCreate } from "../../base/get-or-create.js";
import { needlesFor } from "../../engine/front/text-index.js";
import { union } from "../../job/byte-ranges.js";
import type { IndexNeedles } from "../../job/needles.js";
import type { ByteRange } from "../../job/tree.js";
import type { BlockFile, BlockQuestion, NarrowedBlocks } from "../../ports/source-catalog.js";
import { takeTurn } from "../../runtime/thread-turns.js";
import type { ReadAt } from "../files/read-at.js";
import { MAX_PRESUMED_MS } from "../model/quiet-time.js";
import { candidateRanges, needleReachOf, recordStartTest, type SearchedRange } from "./candidate-ranges.js";
import { type Check, type CheckedRange, isDue, recheck } from "./checks.js";
import type { Block, FileBlocks } from "./file-blocks.js";
import type { KeptBlocks } from "./kept-blocks.js";

/** The text that one search may read to add or check blocks. The next one goes on from there. */
const MAX_READ_BYTES = 48 * 2 ** 20;
/** Blocks begin this far before the end of the frames, so that they join every line that a container runtime split there. */
const OVERLAP_BYTES = 256 * 1024;
/** Scanning this much costs less than starting another range. */
const MIN_GAP_BYTES = 64 * 1024;

/** What is known about one generation of a file. */
export interface KnownBlocks {
  readonly own: FileBlocks;
  readonly kept: KeptBlocks;
}

/** Returns the offset from which a file needs blocks in memory. */
export const ownStartOf = ({ start, kept }: BlockFile): number =>
  Math.max(start, (kept?.at(-1)?.end ?? 0) - OVERLAP_BYTES);

export class BlockSearch {
  readonly #question: Pick<BlockQuestion, "needles">;
  readonly #wallMs: number;
  /** By format. */
  readonly #readings = new Map<string, { readonly needles: IndexNeedles | undefined; readonly reachBytes: number }>();
  #readableBytes = MAX_READ_BYTES;

  constructor(question: BlockQuestion, wallMs: number) {
    this.#question = question;
    this.#wallMs = wallMs;
  }

  /** Throws what `read` throws. */
  async narrow(file: BlockFile, { own, kept }: KnownBlocks, read: ReadAt): Promise<NarrowedBlocks | "edited"> {
    const { format, start, scanSize, version } = file;
    const now = { atMs: this.#wallMs, size: version.offset, mtimeMs: version.mtimeMs };
    const isNeeded = ({ end }: Block): boolean => end > ownStartOf(file);
    for (const block of own.blocks.filter(isNeeded))
      if ((await this.#check(block, read, now)) === "edited") return "edited";
    await this.#extend(own, read, scanSize, now);
    const { needles, reachBytes } = getOrCreate(this.#readings, format, () => ({
      needles: this.#question.needles && needlesFor(this.#question.needles, format),
      reachBytes: needleReachOf(format),
    }));
    const searched: SearchedRange[] = [];
    for (const frame of file.kept ?? [])
      if ((await this.#check(kept.use(frame, now.atMs), read, now)) === "intact") searched.push(frame);
    const blocks = own.blocks.filter((block) => isNeeded(block) && !isDue(block, now, MAX_PRESUMED_MS));
    for (const block of blocks) {
      block.usedAtMs = now.atMs;
      const absentClauses = needles === undefined ? 0 : block.filter.absentClauses(needles);
      searched.push({ start: block.start, end: block.end, absentClauses });
    }
    const candidates = candidateRanges(searched, { start, end: scanSize }, reachBytes, recordStartTest(format, read));
    // A scan of a container's log starts twice its reach before each range.
    const gapBytes = Number.isFinite(reachBytes) ? Math.max(MIN_GAP_BYTES, 2 * reachBytes) : MIN_GAP_BYTES;
    return { ranges: union(candidates, gapBytes) };
  }

  /** Reads the range only if its last check is too old. */
  async #check(range: CheckedRange, read: ReadAt, now: Check): Promise<"intact" | "edited" | "unknown"> {
    if (!isDue(range, now, MAX_PRESUMED_MS)) return "intact";
    if (!(await this.#mayRead(range))) return "unknown";
    return recheck(range, read, now) ? "intact" : "edited";
  }

  async #mayRead({ start, end }: ByteRange): Promise<boolean> {
    if (this.#readableBytes <= 0) return false;
    this.#readableBytes -= end - start;
    await takeTurn();
    return true;
  }

  async #extend(own: FileBlocks, read: ReadAt, limit: number, now: Check): Promise<void> {
    for (let addedBytes = -1; addedBytes !== 0 && own.end < limit && this.#readableBytes > 0; ) {
      await takeTurn();
      addedBytes = own.extend(read, limit, now);
      this.#readableBytes -= addedBytes;
    }
  }
}
