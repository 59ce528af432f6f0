/**
 * Proves that a file which has grown still has the text from which earlier jobs computed their cached results. Metadata and samples
 * cannot show an edit in place that an append follows, so this compares a checksum of the whole text.
 */

import { crc32 } from "node:zlib";
import { definedOnly } from "../../base/defined-only.js";
import { IDLE_FILE_MS } from "../../job/vertex-key.js";
import { takeTurn } from "../../runtime/thread-turns.js";
import { type ReadAt, readInto } from "../files/read-at.js";
import type { ExactStats } from "../model/file-state.js";
import { MAX_PRESUMED_MS } from "../model/quiet-time.js";

/** A listing reads at most this much to compare text. Scanning the other files again is no slower, because it uses all threads. */
const MAX_COMPARED_BYTES = 4 * 1024 ** 3;
/** The first job over a file may be the only one, so a listing reads less of such files, and least of those that seem finished. */
const MAX_FIRST_BYTES = { live: 256 * 1024 ** 2, idle: 64 * 1024 ** 2 } as const;
const CHUNK_BYTES = 256 * 1024;

type Budget = "compared" | keyof typeof MAX_FIRST_BYTES;
type FileTimes = Pick<ExactStats, "size" | "mtimeMs" | "ctimeMs">;

/** A file as a job last listed it. */
export interface TextProof extends Pick<ExactStats, "size" | "ctimeMs"> {
  /** The checksum of the first `size` bytes. Without it, no cached result outlives a change of the file. */
  readonly crc32?: number;
  /** Set if appends were accepted without a comparison: when the text was last certain, in Unix milliseconds. */
  readonly presumedSinceMs?: number;
  /** When a job last listed the file, in Unix milliseconds. */
  readonly listedAtMs: number;
  /** Separates the cache keys from those of earlier text, which could not be compared. */
  readonly epoch?: string;
}

/** The comparisons of one listing. */
export class TextProver {
  readonly #wallMs: number;
  readonly #presumesAppends: boolean;
  /** The bytes that this listing may still read, by purpose. */
  readonly #budgets: Record<Budget, number> = { compared: MAX_COMPARED_BYTES, ...MAX_FIRST_BYTES };
  #chunk: Buffer | undefined;

  /** See `DescribeRequest.presumesAppends`. */
  constructor(wallMs: number, presumesAppends: boolean) {
    this.#wallMs = wallMs;
    this.#presumesAppends = presumesAppends;
  }

  /** Whether a proof is valid for this listing without any read. */
  accepts(proof: TextProof, now: FileTimes): boolean {
    const covers = proof.size >= now.size && proof.ctimeMs >= now.ctimeMs;
    return covers && (proof.presumedSinceMs === undefined || this.#mayPresume(proof.presumedSinceMs));
  }

  /** Returns the proof of a file that no job has listed. */
  async begin(read: ReadAt, now: FileTimes): Promise<TextProof> {
    const isIdle = this.#wallMs - now.mtimeMs >= IDLE_FILE_MS;
    return await this.#create(read, now, isIdle ? "idle" : "live");
  }

  /** Returns the proof of a file that seems to have been appended to, or undefined if its earlier text has changed. */
  async renew(before: TextProof, read: ReadAt, now: FileTimes): Promise<TextProof | undefined> {
    const certainAtMs = before.presumedSinceMs ?? before.listedAtMs;
    if (this.#mayPresume(certainAtMs))
      return { ...(await this.#extend(before, read, now)), presumedSinceMs: certainAtMs };
    if (before.crc32 === undefined || !this.#reserve(now.size, "compared")) {
      const epoch = `${now.size} ${now.ctimeMs} ${this.#wallMs}`;
      return { ...(await this.#create(read, now, "compared")), epoch };
    }
    const isSame = (await this.#checksum(read, 0, before.size, 0)) === before.crc32;
    return isSame ? await this.#extend(before, read, now) : undefined;
  }

  async #create(read: ReadAt, { size, ctimeMs }: FileTimes, budget: Budget): Promise<TextProof> {
    const sum = this.#reserve(size, budget) ? await this.#checksum(read, 0, size, 0) : undefined;
    return { size, ctimeMs, listedAtMs: this.#wallMs, ...definedOnly({ crc32: sum }) };
  }

  /** Listings run concurrently, so `now` can be older than `before`. */
  async #extend(before: TextProof, read: ReadAt, now: FileTimes): Promise<TextProof> {
    const [size, ctimeMs] = [Math.max(before.size, now.size), Math.max(before.ctimeMs, now.ctimeMs)];
    const isExtensible = before.crc32 !== undefined && size <= MAX_COMPARED_BYTES;
    const sum = isExtensible ? await this.#checksum(read, before.size, size, before.crc32) : undefined;
    return { size, ctimeMs, listedAtMs: this.#wallMs, ...definedOnly({ crc32: sum, epoch: before.epoch }) };
  }

  #mayPresume(certainAtMs: number): boolean {
    return this.#presumesAppends && Math.abs(this.#wallMs - certainAtMs) < MAX_PRESUMED_MS;
  }

  #reserve(bytes: number, budget: Budget): boolean {
    const fits = bytes <= this.#budgets[budget];
    if (fits) this.#budgets[budget] -= bytes;
    return fits;
  }

  /** Continues the checksum `sum`. Returns undefined if the file ends before `end`. */
  async #checksum(read: ReadAt, start: number, end: number, sum: number): Promise<number | undefined> {
    this.#chunk ??= Buffer.allocUnsafeSlow(CHUNK_BYTES);
    let total = sum;
    for (let position = start; position < end; position += CHUNK_BYTES) {
      await takeTurn();
      const length = Math.min(CHUNK_BYTES, end - position);
      const bytes = readInto(read, position, this.#chunk.subarray(0, length));
      if (bytes.length < length) return undefined;
      total = crc32(bytes, total);
    }
    return total;
  }
}
