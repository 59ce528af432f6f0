/**
 * Decides whether a compressed file duplicates a plain one, as `access.log.1.gz` does while `access.log.1` is being
 * compressed. It compares the full content, never just names and times, and caches the result.
 */

import { fstatSync, readSync } from "node:fs";
import type { Encoding, EncodingStep } from "../../job/manifest.js";
import { decodedText } from "../decoding/decoded-text.js";
import { DecodingError } from "../decoding/decoding-error.js";
import { partsOf, readPrefix } from "../decoding/parts.js";
import { exactFstat } from "../files/file-identity.js";
import { readerAt, readRange } from "../files/read-at.js";
import type { ExactStats } from "../model/file-state.js";
import { isBeingWritten } from "../model/quiet-time.js";
import { compressionOf, isAge } from "../reading/known-bytes.js";
import { CompressedComparison } from "./compressed-comparison.js";
import { hasTwoTimes } from "./witness-times.js";

/**
 * - `unfinished`: the compressed file is incomplete, and the plain file has all of its content.
 * - `copy`: it is complete, and has the plain file's time or two different timestamps.
 * - `other-time`: it is complete but has a different time, so the equal lines may be from different days.
 * - `different`: it has other content.
 */
export type CopyVerdict = "unfinished" | "copy" | "other-time" | "different";

/** A file up to this size is always read to its end, which takes a few milliseconds. */
const SMALL_BYTES = 1024 ** 2;

/** Maximum number of cached comparisons. */
const MAX_PAIRS = 10_000;
/** Maximum number of suspended comparisons. Each holds a decoder of up to 8 MiB. */
const MAX_SUSPENDED = 16;

/**
 * Maximum text compared for an incomplete xz file. The xz decoder cannot be suspended, so every attempt starts over.
 */
const MAX_UNFINISHED_XZ_BYTES = 64 * 1024 ** 2;
/** The magic bytes that end an xz file. */
const XZ_END = Buffer.from("YZ");

/** Offset of the gzip header's MTIME field, in seconds since the epoch. It is 0 if unset. */
const GZIP_TIME_AT = 4;
const HEAD_BYTES = 64;
/** A gzip file ends with the size of its content, modulo 2^32. */
const GZIP_SIZE_BYTES = 4;

/** How a compressed file may have been made from a plain one. */
interface Derivation {
  /** The steps that lead back to the plain file. */
  readonly encoding: Encoding;
  /** The time in the gzip header, in Unix milliseconds, or 0 if there is none. */
  readonly headerMs: number;
}

interface Pair extends Derivation {
  readonly comparison: CompressedComparison;
  readonly plain: ExactStats;
  readonly compressed: ExactStats;
}

export class CompressedCopies {
  /** By both inodes, least recently used first. */
  readonly #pairs = new Map<string, Pair>();

  /**
   * Returns undefined if the second file is not compressed. `isToEnd` treats the current end of a large, recently
   * written file as final. Throws a system error.
   */
  async compare(plain: number, compressed: number, wallMs: number, isToEnd = false): Promise<CopyVerdict | undefined> {
    const plainNow = exactFstat(plain);
    const compressedNow = exactFstat(compressed);
    // A compressor creates its output file before it writes anything.
    if (compressedNow.size === 0) return "unfinished";
    const head = headOf(compressed);
    const step = isAge(head) ? "age" : compressionOf(head);
    if (step === undefined) return undefined;
    const isWritten = isBeingWritten(compressedNow.mtimeMs, wallMs);
    const isFinal =
      isToEnd ||
      !isWritten ||
      compressedNow.size <= SMALL_BYTES ||
      isSameSecond(compressedNow.mtimeMs, plainNow.mtimeMs);
    const isTruncatedXz = step === "xz" && !endsWith(compressed, compressedNow.size, XZ_END);
    const cached = this.#cached(plain, plainNow, compressedNow);
    const { encoding, headerMs } = cached ?? (await derivationOf(step, plain, compressed));
    const comparison =
      cached?.comparison ?? new CompressedComparison(encoding, isTruncatedXz ? MAX_UNFINISHED_XZ_BYTES : undefined);
    const state = await comparison.run(plain, compressed, isFinal || encoding.endsWith("xz"));
    this.#store({ encoding, headerMs, comparison, plain: plainNow, compressed: compressedNow });
    if (state === "different") return state;
    if (state !== "whole") return "unfinished";
    // An encrypted copy of a gzip file has the same header, and therefore the same time.
    if (encoding === "age" && headerMs !== 0) return "copy";
    const hasSameTime = [headerMs, compressedNow.mtimeMs].some((timeMs) => isSameSecond(timeMs, plainNow.mtimeMs));
    // Some tools leave MTIME unset, and copy the plain file's time only at the very end.
    if (hasSameTime || (headerMs === 0 && isWritten)) return "copy";
    return hasTwoTimes(readerAt(plain), comparison.comparedBytes) ? "copy" : "other-time";
  }

  /** Returns the cached comparison if it is still valid. */
  #cached(plain: number, plainNow: ExactStats, compressedNow: ExactStats): Pair | undefined {
    const key = keyOf(plainNow, compressedNow);
    const before = this.#pairs.get(key);
    if (before === undefined) return undefined;
    const { comparison } = before;
    // A suspended comparison continues with whatever was appended.
    const isCompressedValid =
      comparison.state === "same"
        ? compressedNow.size >= before.compressed.size
        : isUnchanged(compressedNow, before.compressed);
    if (isCompressedValid && (isUnchanged(plainNow, before.plain) || comparison.isStillValidFor(plain))) return before;
    this.#evict(key);
    return undefined;
  }

  #store(pair: Pair): void {
    const key = keyOf(pair.plain, pair.compressed);
    this.#pairs.delete(key);
    this.#pairs.set(key, pair);
    if (pair.comparison.state === "same") {
      const suspended = [...this.#pairs].filter(([, { comparison }]) => comparison.state === "same");
      for (const [oldest] of suspended.slice(0, -MAX_SUSPENDED)) this.#evict(oldest);
    }
    for (const oldest of this.#pairs.keys()) {
      if (this.#pairs.size <= MAX_PAIRS) return;
      this.#evict(oldest);
    }
  }

  #evict(key: string): void {
    this.#pairs.get(key)?.comparison.end();
    this.#pairs.delete(key);
  }
}

/** An age file is also decompressed if its content is compressed and the plain file is not. */
async function derivationOf(step: EncodingStep, plain: number, compressed: number): Promise<Derivation> {
  const head = step === "age" ? await decryptedHeadOf(compressed) : headOf(compressed);
  const compression = compressionOf(head);
  const isNested = step === "age" && compression !== undefined && compressionOf(headOf(plain)) === undefined;
  return {
    encoding: isNested ? `age+${compression}` : step,
    headerMs: compression === "gzip" ? head.readUInt32LE(GZIP_TIME_AT) * 1000 : 0,
  };
}

function headOf(descriptor: number): Buffer {
  const head = Buffer.alloc(HEAD_BYTES);
  readSync(descriptor, head, 0, HEAD_BYTES, 0);
  return head;
}

/** Returns zeros if the file cannot be decrypted. The comparison then fails in the same way. */
async function decryptedHeadOf(descriptor: number): Promise<Buffer> {
  const head = Buffer.alloc(HEAD_BYTES);
  try {
    head.set((await readPrefix(decodedText("age", partsOf(descriptor), { isBeingWritten: false }), HEAD_BYTES)).bytes);
  } catch (error) {
    if (!(error instanceof DecodingError)) throw error;
  }
  return head;
}

/** Whether a gzip file ends with the size of the plain file, as it does once compression is complete. */
export function hasGzipSizeOf(plain: number, compressed: number): boolean {
  const size = Buffer.alloc(GZIP_SIZE_BYTES);
  size.writeUInt32LE(fstatSync(plain).size % 2 ** 32);
  return endsWith(compressed, fstatSync(compressed).size, size);
}

const keyOf = (plain: ExactStats, compressed: ExactStats): string =>
  `${plain.dev} ${plain.ino} ${compressed.dev} ${compressed.ino}`;

const isUnchanged = (now: ExactStats, before: ExactStats): boolean =>
  now.size === before.size && now.mtimeMs === before.mtimeMs;

const isSameSecond = (oneMs: number, otherMs: number): boolean =>
  Math.floor(oneMs / 1000) === Math.floor(otherMs / 1000);

const endsWith = (descriptor: number, size: number, end: Uint8Array): boolean =>
  readRange(readerAt(descriptor), Math.max(0, size - end.length), end.length).equals(end);
