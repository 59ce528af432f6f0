/** Reads and writes partial files on worker threads. `runtime/sealed-file.ts` describes their format. */

import { closeSync, openSync } from "node:fs";
import { crc32 } from "node:zlib";
import type { VertexKey } from "../base/ids.js";
import { CHECKSUM_BYTES } from "../base/sealed-value.js";
import type { Accumulator, MergeAccumulator } from "../engine/front/execution.js";
import {
  ALL_GROUPS,
  type GroupBucket,
  groupBucketOf,
  hasOnlyPrefixes,
  isPackedPartial,
  MARKED_BUCKETS,
  MAX_SORTED_INPUTS,
  marksAround,
  type PartialBytes,
  PartialError,
  type PendingPartial,
  partialHeaderBytes,
  type RowMarks,
  type RowSource,
  sourceOf,
  topKCandidatesOf,
} from "../engine/front/partials.js";
import type { MapPlan } from "../engine/plan.js";
import { ALL_BUCKETS, type HashBucket, MAX_BUCKET_BITS } from "../job/hash-bucket.js";
import type { PartialHandle } from "../ports/executor.js";
import {
  lengthOf,
  type PartialDraft,
  type PartialSource,
  PartialsLostError,
  type StoredPartial,
  type WrittenPartial,
} from "../ports/stored-partial.js";
import { type ContentReader, contentReader, DecryptionError, fileKey } from "../runtime/private-file.js";
import { isSealedFile, MIN_FILE_BYTES, readSealedFile, SealedFileWriter } from "../runtime/sealed-file.js";
import { withFile } from "../runtime/with-file.js";

/** Writes a partial to a draft file. Returns undefined, and leaves no file, if the partial is small or there is no space for it. */
export function writePartial(
  pending: PendingPartial,
  accumulator: Accumulator,
  map: MapPlan,
  { key, path, maxBytes, leading }: PartialDraft,
): WrittenPartial | undefined {
  if (pending.bytes < MIN_FILE_BYTES || pending.bytes > maxBytes) return undefined;
  const { counters } = accumulator;
  const candidates = leading === undefined ? undefined : topKCandidatesOf(accumulator, map, leading);
  const writer = new SealedFileWriter(key, path);
  try {
    const { sum, size, marks } = pending.appendTo((part) => writer.write(part));
    writer.finish(sum);
    const reported = candidates === undefined ? size : { ...size, candidates };
    return { key, path, bytes: size.bytes, scanned: counters, size: reported, marks };
  } catch (error) {
    writer.discard();
    if (isSystemError(error)) return undefined;
    throw error;
  }
}

const isSystemError = (error: unknown): boolean => error instanceof Error && "errno" in error;

/** Wraps a partial that a thread has sealed in a handle. */
export function handleOf(partial: Uint8Array | WrittenPartial): PartialHandle {
  if (partial instanceof Uint8Array) return { encoded: () => partial };
  return { encoded: () => readPartial(partial), written: partial };
}

/** Throws a {@link PartialsLostError}. */
function readPartial({ key, path }: StoredPartial): Uint8Array {
  const partial = readSealedFile(key, path);
  if (partial === undefined) throw new PartialsLostError([key]);
  return partial;
}

/** Lets `read` read a few bytes of a partial without loading or verifying the rest of its file. */
export function peekAt<Result>(partial: PartialSource, read: (bytes: PartialBytes) => Result): Result {
  if (partial instanceof Uint8Array) return read(partial);
  return withFile(partial.path, (file) =>
    read(new SummedFile(file, { key: partial.key, bytes: partial.bytes }, false)),
  );
}

export const bytesOf = (partials: readonly PartialSource[]): number =>
  partials.reduce((sum, partial) => sum + lengthOf(partial), 0);

/**
 * Merges partials of the accumulator's plan, optionally only one hash bucket. Throws a {@link PartialsLostError} that
 * lists the missing or corrupt files. With `isInTurn`, each bucket verifies only its portion of the files, which is
 * enough because a failure in any bucket fails the whole result.
 */
export function absorbAll(
  accumulator: MergeAccumulator,
  partials: readonly PartialSource[],
  share = ALL_GROUPS,
  isInTurn = false,
): void {
  absorbBuckets(accumulator, partials, [share], (index) => !isInTurn || index % share.of === share.index);
}

function absorbBuckets(
  accumulator: MergeAccumulator,
  partials: readonly PartialSource[],
  shares: readonly GroupBucket[],
  isChecked: (index: number) => boolean = () => true,
): void {
  const lost: VertexKey[] = [];
  for (const [index, partial] of partials.entries()) {
    if (partial instanceof Uint8Array) absorbInMemory(accumulator, partial, shares);
    else if (!absorbStored(accumulator, partial, shares, isChecked(index))) lost.push(partial.key);
  }
  if (lost.length > 0) throw new PartialsLostError(lost);
}

/** Validates the partial only once, however many buckets are merged. */
function absorbInMemory(accumulator: MergeAccumulator, partial: Uint8Array, shares: readonly GroupBucket[]): void {
  if (shares.length === 1) {
    accumulator.absorb(partial, shares[0]);
  } else {
    accumulator.validate(sourceOf(partial));
    accumulator.absorbFrom(sourceOf(partial), shares);
  }
}

/** Merges the groups in `part`. Partials that other nodes have already filtered for it are merged whole. */
export function absorbBucket(
  accumulator: MergeAccumulator,
  partials: readonly PartialSource[],
  part: HashBucket = ALL_BUCKETS,
): void {
  const { only } = part;
  if (only === undefined) {
    absorbAll(accumulator, partials, groupBucketOf(part));
    return;
  }
  const isCut = (partial: PartialSource): boolean => partial instanceof Uint8Array && hasOnlyPrefixes(partial, only);
  absorbAll(accumulator, partials.filter(isCut));
  const shares = only.map((index) => ({ index, of: 2 ** MAX_BUCKET_BITS }));
  absorbBuckets(
    accumulator,
    partials.filter((partial) => !isCut(partial)),
    shares,
  );
}

/**
 * Opens all partials at once for a merge of streams, and verifies them. Returns undefined, with the accumulator reset, if
 * `merge` does or if a partial is missing or invalid. {@link absorbAll} then names the problem.
 */
export function streamAll<Result>(
  accumulator: Accumulator,
  partials: readonly PartialSource[],
  merge: (sources: readonly RowSource[]) => Result | undefined,
): Result | undefined {
  if (partials.length > MAX_SORTED_INPUTS) return undefined;
  const files: number[] = [];
  const checks: (() => boolean)[] = [];
  const open = (partial: PartialSource): RowSource => {
    if (partial instanceof Uint8Array) {
      accumulator.validate(sourceOf(partial));
      return sourceOf(partial);
    }
    const file = openSync(partial.path, "r");
    files.push(file);
    const source = validSource(accumulator, file, partial, true);
    checks.push(() => source.isIntact(partial.key));
    return source;
  };
  try {
    const result = merge(partials.map(open));
    if (result !== undefined && checks.every((isIntact) => isIntact())) return result;
  } catch (error) {
    if (!(error instanceof PartialError || isSystemError(error))) throw error;
  } finally {
    for (const file of files) closeSync(file);
  }
  accumulator.reset();
  return undefined;
}

/** Validates a peer's partial, unless it is packed. Then the merge validates its rows, so the file is read only once. */
function validSource(
  accumulator: MergeAccumulator,
  file: number,
  partial: StoredPartial,
  isChecked: boolean,
): SummedFile {
  if (!partial.isReceived) return new SummedFile(file, partial, isChecked);
  const source = new SummedFile(file, partial, false);
  const header = new Uint8Array(partialHeaderBytes(0));
  source.copyTo(header, 0);
  if (isPackedPartial(header)) return new SummedFile(file, partial, true);
  // Validation verifies the checksum inside the partial, which covers the same bytes as that of the file.
  accumulator.validate(source);
  return source;
}

/** Returns false if the file is missing or corrupt, in which case the merged groups must be discarded. */
function absorbStored(
  accumulator: MergeAccumulator,
  partial: StoredPartial,
  shares: readonly GroupBucket[],
  isChecked: boolean,
): boolean {
  try {
    return withFile(partial.path, (file) => {
      const source = validSource(accumulator, file, partial, isChecked);
      accumulator.absorbFrom(source, shares);
      return source.isIntact(partial.key);
    });
  } catch (error) {
    // If the file is intact, the peer sent an invalid partial, and would send it again.
    if (error instanceof PartialError && partial.isReceived && isSealedFile(partial.key, partial.path)) throw error;
    if (error instanceof PartialError || isSystemError(error)) return false;
    throw error;
  }
}

/**
 * Reads a partial sequentially, with occasional lookahead, and computes its checksum along the way. If the partial has
 * marks, rows that are not needed are skipped.
 */
class SummedFile implements RowSource {
  readonly length: number;
  readonly #readAt: ContentReader;
  readonly #marks: readonly RowMarks[] | undefined;
  readonly #isSummed: boolean;
  #sum = 0;
  #summedTo = 0;
  /** The mark at which the current read ends. */
  #reached = { table: 0, mark: 0 };
  #isRight = true;

  /** `isSummed` is ignored if there are marks or the file is encrypted, because the bytes read are then always verified. */
  constructor(file: number, { key, bytes, marks }: Omit<StoredPartial, "path">, isSummed: boolean) {
    const encryptionKey = fileKey(key);
    this.#isSummed = encryptionKey === undefined && (isSummed || marks !== undefined);
    this.#marks = marks;
    this.#readAt = contentReader(file, encryptionKey);
    this.length = bytes;
  }

  copyTo(target: Uint8Array, offset: number): void {
    this.#read(target, CHECKSUM_BYTES + offset);
    const end = offset + target.length;
    if (!this.#isSummed || offset > this.#summedTo || end <= this.#summedTo) return;
    this.#sum = crc32(target.subarray(this.#summedTo - offset), this.#sum);
    this.#summedTo = end;
  }

  rowsOf(table: number, share: GroupBucket): { readonly start: number; readonly length: number } | undefined {
    const { offsets } = this.#marks?.[table] ?? {};
    if (offsets === undefined) return undefined;
    const { first, last } = marksAround(share);
    this.#skipTo(table, first);
    this.#reached = { table, mark: last };
    return { start: this.#summedTo, length: (offsets[last] ?? 0) - this.#summedTo };
  }

  /** Verifies the offset and checksum at the end of the current read, then skips to the given mark. */
  #skipTo(table: number, mark: number): void {
    const reached = this.#marks?.[this.#reached.table];
    this.#isRight &&= this.#summedTo === reached?.offsets[this.#reached.mark];
    this.#isRight &&= this.#sum === reached?.sums[this.#reached.mark];
    const next = this.#marks?.[table];
    this.#summedTo = next?.offsets[mark] ?? 0;
    this.#sum = next?.sums[mark] ?? 0;
  }

  /** Whether the bytes read match the value that was sealed under this key. */
  isIntact(key: VertexKey): boolean {
    if (!this.#isSummed) return true;
    if (this.#marks !== undefined) this.#skipTo(this.#marks.length - 1, MARKED_BUCKETS);
    if (!this.#isRight) return false;
    this.copyTo(new Uint8Array(this.length - this.#summedTo), this.#summedTo);
    const checksum = Buffer.alloc(CHECKSUM_BYTES);
    this.#read(checksum, 0);
    return checksum.readUInt32LE() === crc32(key, this.#sum);
  }

  #read(target: Uint8Array, position: number): void {
    try {
      for (let done = 0; done < target.length; ) {
        const count = this.#readAt(target.subarray(done), position + done);
        if (count === 0)
          throw new PartialError("malformed", `A partial's file is truncated at byte ${position + done}`);
        done += count;
      }
    } catch (error) {
      throw error instanceof DecryptionError
        ? new PartialError("malformed", `In a partial's file, ${error.message}`)
        : error;
    }
  }
}
