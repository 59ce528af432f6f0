/**
 * Whether a packed file repeats the plain one beside it, as `access.log.1.gz` does while `access.log.1` is compressed. Told
 * by all that both hold, never by names and times alone. What was compared once is not compared again.
 */

import { fstatSync, readSync, type Stats } from "node:fs";
import { packingOf } from "../known-bytes.js";
import { isBeingWritten } from "../quiet-time.js";
import { PackedComparison } from "./packed-comparison.js";

/**
 * `unfinished`: its end is not there yet, and all that it has is in the plain file. `copy`: it is whole, and as old as the
 * plain file. `other-time`: it is whole and of another time, so that equal lines may be of two days. `different`: it holds
 * something else.
 */
export type PackedVerdict = "unfinished" | "copy" | "other-time" | "different";

/** A smaller file is read to its end at each look: that takes some milliseconds. */
const SMALL_BYTES = 1024 ** 2;

/** Comparisons that are remembered. */
const MAX_PAIRS = 10_000;
/** Of those, the ones that wait for more and hold a decoder of up to 8 MiB. */
const MAX_WAITING = 16;

/** Text that is compared of an xz file that lacks its end: its decoder cannot wait, and each look begins anew. */
const MAX_BYTES_OF_UNFINISHED_XZ = 64 * 1024 ** 2;
/** The last bytes of an xz file. */
const XZ_END = Buffer.from("YZ");

/** Where a gzip file has the time of what is in it, in seconds since 1970; 0 for none. */
const GZIP_TIME_AT = 4;
const HEAD_BYTES = 8;
/** A gzip file ends with the size of its text, in 32 bits. */
const GZIP_SIZE_BYTES = 4;

interface Pair {
  readonly comparison: PackedComparison;
  readonly plain: Stats;
  readonly packed: Stats;
}

export class PackedCopies {
  /** By both inodes; the ones used last are at the end. */
  readonly #pairs = new Map<string, Pair>();

  /**
   * Of two open files; undefined if `packed` is not packed. `isToEnd`: a large one that somebody may still write is read to
   * its end too. Throws an Error of the operating system.
   */
  async compare(plain: number, packed: number, wallMs: number, isToEnd = false): Promise<PackedVerdict | undefined> {
    const plainNow = fstatSync(plain);
    const packedNow = fstatSync(packed);
    // Who packs a file makes the new one first.
    if (packedNow.size === 0) return "unfinished";
    const head = Buffer.alloc(HEAD_BYTES);
    readSync(packed, head, 0, HEAD_BYTES, 0);
    const step = packingOf(head);
    if (step === undefined) return undefined;
    const isWritten = isBeingWritten(packedNow.mtimeMs, wallMs);
    const isSettled =
      isToEnd || !isWritten || packedNow.size <= SMALL_BYTES || isSameSecond(packedNow.mtimeMs, plainNow.mtimeMs);
    const isCutXz = step === "xz" && !endsWith(packed, packedNow.size, XZ_END);
    const comparison =
      this.#known(plain, plainNow, packedNow) ??
      new PackedComparison(step, isCutXz ? MAX_BYTES_OF_UNFINISHED_XZ : undefined);
    const state = await comparison.run(plain, packed, isSettled || step === "xz");
    this.#keep({ comparison, plain: plainNow, packed: packedNow });
    if (state === "different") return state;
    if (state !== "whole") return "unfinished";
    const ownMs = step === "gzip" ? head.readUInt32LE(GZIP_TIME_AT) * 1000 : 0;
    const isOfTime = [ownMs, packedNow.mtimeMs].some((timeMs) => isSameSecond(timeMs, plainNow.mtimeMs));
    // Some tools write no time into the file, and give it that of the plain one when all else is done.
    return isOfTime || (ownMs === 0 && isWritten) ? "copy" : "other-time";
  }

  /** What was found out of the pair, as far as it still holds. */
  #known(plain: number, plainNow: Stats, packedNow: Stats): PackedComparison | undefined {
    const key = keyOf(plainNow, packedNow);
    const before = this.#pairs.get(key);
    if (before === undefined) return undefined;
    const { comparison } = before;
    // One that waits goes on with whatever was added.
    const isPackedKnown =
      comparison.state === "same" ? packedNow.size >= before.packed.size : isUnchanged(packedNow, before.packed);
    if (isPackedKnown && (isUnchanged(plainNow, before.plain) || comparison.isStillTrueOf(plain))) return comparison;
    this.#forget(key);
    return undefined;
  }

  #keep(pair: Pair): void {
    const key = keyOf(pair.plain, pair.packed);
    this.#pairs.delete(key);
    this.#pairs.set(key, pair);
    if (pair.comparison.state === "same") {
      const waiting = [...this.#pairs].filter(([, { comparison }]) => comparison.state === "same");
      for (const [oldest] of waiting.slice(0, -MAX_WAITING)) this.#forget(oldest);
    }
    for (const oldest of this.#pairs.keys()) {
      if (this.#pairs.size <= MAX_PAIRS) return;
      this.#forget(oldest);
    }
  }

  #forget(key: string): void {
    this.#pairs.get(key)?.comparison.end();
    this.#pairs.delete(key);
  }
}

/** Whether a gzip file ends with the size of the plain one, as it does once all of that is packed. */
export function hasGzipSizeOf(plain: number, packed: number): boolean {
  const size = Buffer.alloc(GZIP_SIZE_BYTES);
  size.writeUInt32LE(fstatSync(plain).size % 2 ** 32);
  return endsWith(packed, fstatSync(packed).size, size);
}

const keyOf = (plain: Stats, packed: Stats): string => `${plain.dev} ${plain.ino} ${packed.dev} ${packed.ino}`;

const isUnchanged = (now: Stats, before: Stats): boolean => now.size === before.size && now.mtimeMs === before.mtimeMs;

const isSameSecond = (oneMs: number, otherMs: number): boolean =>
  Math.floor(oneMs / 1000) === Math.floor(otherMs / 1000);

function endsWith(descriptor: number, size: number, end: Uint8Array): boolean {
  const found = Buffer.alloc(end.length);
  readSync(descriptor, found, 0, found.length, Math.max(0, size - found.length));
  return found.equals(end);
}
