/**
 * Maps address ranges to countries with sorted tables and binary search. An address is two 32-bit words: 0 and the
 * address for IPv4, or the first 64 bits for IPv6.
 */

import { deflateRawSync, inflateRawSync } from "node:zlib";
import { assert } from "../../base/assert.js";
import { partitionPoint } from "../../base/binary-search.js";
import { getOrCreate } from "../../base/get-or-create.js";
import { orElse } from "../../base/or-else.js";
import { ScalarError } from "../errors/scalar-error.js";

const WORD_BYTES = 4;
const CODE_CHARACTERS = 2;
/** The header holds the numbers of codes, IPv4 ranges and IPv6 ranges. */
const HEADER_BYTES = 12;
/**
 * Limit on a decompressed table, several times the size of the largest databases. It guards against decompression
 * bombs.
 */
const MAX_BYTES = 64 * 1024 * 1024;

/** Collects ranges in address order, IPv4 first. Each range ends where the next one starts. */
export class CountryRanges {
  readonly #highs: number[] = [];
  readonly #lows: number[] = [];
  readonly #countries: number[] = [];
  /** The index of each ISO 3166 code. 0 means no country. */
  readonly #codeIndexes = new Map<string, number>([["", 0]]);
  #last = 0;

  get isEmpty(): boolean {
    return this.#codeIndexes.size === 1;
  }

  /** `code` has two letters, or is empty for no country. */
  add(high: number, low: number, code: string): void {
    const codeIndex = getOrCreate(this.#codeIndexes, code, () => this.#codeIndexes.size);
    if (codeIndex === this.#last) return;
    this.#last = codeIndex;
    this.#highs.push(high);
    this.#lows.push(low);
    this.#countries.push(codeIndex);
  }

  /** Yields the start and the code of each range. */
  *[Symbol.iterator](): Generator<{ readonly high: number; readonly low: number; readonly code: string }> {
    const codes = [...this.#codeIndexes.keys()];
    for (const [index, high] of this.#highs.entries()) {
      yield { high, low: this.#lows[index] ?? 0, code: codes[this.#countries[index] ?? 0] ?? "" };
    }
  }

  /**
   * Serializes and deflates the table: the header, the codes, the IPv4 words, the high and low IPv6 words, and the
   * countries of both. Words are delta-encoded and split into byte planes, which compress well. `level` is from 1
   * (fast) to 9 (small).
   */
  stored(level = 1): Buffer {
    assert(this.#codeIndexes.size <= 256, "a country index fits in one byte");
    const firstOfV6 = this.#highs.findIndex((high) => high > 0);
    const v4 = firstOfV6 < 0 ? this.#highs.length : firstOfV6;
    const head = Buffer.alloc(HEADER_BYTES);
    [this.#codeIndexes.size - 1, v4, this.#highs.length - v4].forEach((count, index) => {
      head.writeUInt32LE(count, index * WORD_BYTES);
    });
    const words = [this.#lows.slice(0, v4), this.#highs.slice(v4), this.#lows.slice(v4)].map(planesOf);
    const codes = Buffer.from([...this.#codeIndexes.keys()].join(""));
    return deflateRawSync(Buffer.concat([head, codes, ...words, Buffer.from(this.#countries)]), { level });
  }
}

function planesOf(words: readonly number[]): Uint8Array {
  const planes = new Uint8Array(words.length * WORD_BYTES);
  for (const [index, word] of words.entries()) {
    const distance = word - (words[index - 1] ?? 0);
    for (let byte = 0; byte < WORD_BYTES; byte += 1) planes[byte * words.length + index] = distance >>> (8 * byte);
  }
  return planes;
}

/** The inverse of {@link planesOf}. */
function wordsOf(planes: Uint8Array): Uint32Array {
  const words = new Uint32Array(planes.length / WORD_BYTES);
  const [second, third, fourth] = [words.length, 2 * words.length, 3 * words.length];
  let word = 0;
  for (let at = 0; at < words.length; at += 1) {
    const upper = ((planes[third + at] ?? 0) << 16) | ((planes[fourth + at] ?? 0) << 24);
    // Wraps around at 32 bits, as the encoding did.
    word = (word + ((planes[at] ?? 0) | ((planes[second + at] ?? 0) << 8) | upper)) | 0;
    words[at] = word;
  }
  return words;
}

export class CountryTable {
  /** The codes by index, with null for no country. */
  readonly codes: readonly (string | null)[];
  /** The starts of the IPv4 ranges, still encoded. The kernels have their own decoder. */
  readonly v4Planes: Uint8Array;
  /** The index of each range's code. */
  readonly v4Countries: Uint8Array;
  /** The same for IPv6: the planes of all high words, then those of the low words. */
  readonly v6Planes: Uint8Array;
  readonly v6Countries: Uint8Array;
  #v4: Uint32Array | undefined;
  #v6: readonly [high: Uint32Array, low: Uint32Array] | undefined;

  /**
   * `stored` comes from {@link CountryRanges.stored}. It may arrive with a query, so invalid data throws a {@link
   * ScalarError}.
   */
  constructor(stored: Uint8Array) {
    const bytes = inflated(stored);
    const [codes = 0, v4 = 0, v6 = 0] = [0, 1, 2].map((word) => bytes.readUInt32LE(word * WORD_BYTES));
    const [v4Bytes, v6Bytes] = [v4 * (WORD_BYTES + 1), v6 * (2 * WORD_BYTES + 1)];
    if (bytes.length !== HEADER_BYTES + codes * CODE_CHARACTERS + v4Bytes + v6Bytes) throw corruptTable();
    let at = HEADER_BYTES;
    const take = (count: number): Buffer => {
      at += count;
      return bytes.subarray(at - count, at);
    };
    this.codes = [
      null,
      ...(take(codes * CODE_CHARACTERS)
        .toString("latin1")
        .match(/../g) ?? []),
    ];
    this.v4Planes = take(v4 * WORD_BYTES);
    this.v6Planes = take(2 * v6 * WORD_BYTES);
    this.v4Countries = take(v4);
    this.v6Countries = take(v6);
    // The kernels do not check these indexes.
    if ([this.v4Countries, this.v6Countries].some((indexes) => hasAtLeast(indexes, this.codes.length)))
      throw corruptTable();
  }

  /** Returns an uppercase ISO 3166 code, or null. */
  find(high: number, low: number): string | null {
    // A 6to4 address (2002::/16, RFC 3056) belongs to the IPv4 address that follows the prefix.
    if (high >>> 16 === 0x2002) return this.find(0, ((high << 16) | (low >>> 16)) >>> 0);
    if (high === 0) {
      this.#v4 ??= wordsOf(this.v4Planes);
      const starts = this.#v4;
      const codeIndex = partitionPoint(starts.length, (range) => (starts[range] ?? 0) <= low);
      return this.#codeAt(this.v4Countries, codeIndex);
    }
    const half = this.v6Planes.length / 2;
    this.#v6 ??= [wordsOf(this.v6Planes.subarray(0, half)), wordsOf(this.v6Planes.subarray(half))];
    const [highs, lows] = this.#v6;
    const isUpTo = (range: number): boolean => {
      const found = highs[range] ?? 0;
      return found < high || (found === high && (lows[range] ?? 0) <= low);
    };
    return this.#codeAt(this.v6Countries, partitionPoint(highs.length, isUpTo));
  }

  /** Returns the code of the last of the first `ranges` ranges. */
  #codeAt(countries: Uint8Array, ranges: number): string | null {
    return this.codes[countries[ranges - 1] ?? 0] ?? null;
  }
}

/**
 * Returns whether any byte is at least `min`. There are few such values, and a native search for each beats an
 * unoptimized loop.
 */
function hasAtLeast(bytes: Uint8Array, min: number): boolean {
  const searched = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
  for (let value = min; value < 256; value += 1) if (searched.includes(value)) return true;
  return false;
}

const corruptTable = (): ScalarError =>
  new ScalarError("malformed", "the country table sent with the query is corrupt; send it again");

function inflated(stored: Uint8Array): Buffer {
  const bytes = orElse(() => inflateRawSync(stored, { maxOutputLength: MAX_BYTES }), undefined);
  if (bytes === undefined || bytes.length < HEADER_BYTES) throw corruptTable();
  return bytes;
}
