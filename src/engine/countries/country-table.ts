/**
 * Which country a range of addresses belongs to: sorted tables that are searched in halves. An address is two words of 32 bits:
 * IPv4 has 0 and the address, IPv6 the first 64 of its bits.
 */

import { deflateRawSync, inflateRawSync } from "node:zlib";
import { assert } from "../../base/assert.js";
import { ScalarError } from "../functions/scalar-error.js";

const WORD_BYTES = 4;
const CODE_CHARACTERS = 2;
/** In front: the number of codes, and of the ranges of IPv4 and IPv6. */
const HEAD_BYTES = 12;
/** Several times as many as the largest databases have: a small text may be deflated from more than fits the memory. */
const MAX_BYTES = 64 * 1024 * 1024;

/** Gathers ranges in the order of their addresses, those of IPv4 first. Each ends where the next one begins. */
export class CountryRanges {
  readonly #highs: number[] = [];
  readonly #lows: number[] = [];
  readonly #countries: number[] = [];
  /** By ISO 3166 codes; 0 stands for no country. */
  readonly #places = new Map<string, number>([["", 0]]);
  #last = 0;

  get isEmpty(): boolean {
    return this.#places.size === 1;
  }

  /** `code`: of two letters, or the empty text for no country. */
  add(high: number, low: number, code: string): void {
    let place = this.#places.get(code);
    if (place === undefined) {
      place = this.#places.size;
      this.#places.set(code, place);
    }
    if (place === this.#last) return;
    this.#last = place;
    this.#highs.push(high);
    this.#lows.push(low);
    this.#countries.push(place);
  }

  /** Where each range begins, and its code. */
  *[Symbol.iterator](): Generator<{ readonly high: number; readonly low: number; readonly code: string }> {
    const codes = [...this.#places.keys()];
    for (const [index, high] of this.#highs.entries()) {
      yield { high, low: this.#lows[index] ?? 0, code: codes[this.#countries[index] ?? 0] ?? "" };
    }
  }

  /**
   * The table as bytes, deflated: a head, the codes, the low words of IPv4, high and low words of IPv6, and the countries of both.
   * Of words there are the distances from those before, and of these first all lowest bytes, then all second ones: most are
   * equal to the one before. `effort`: 1 (quick) to 9 (small).
   */
  stored(effort = 1): Buffer {
    assert(this.#places.size <= 256, "there are fewer countries than a byte has values");
    const firstOfV6 = this.#highs.findIndex((high) => high > 0);
    const v4 = firstOfV6 < 0 ? this.#highs.length : firstOfV6;
    const head = Buffer.alloc(HEAD_BYTES);
    [this.#places.size - 1, v4, this.#highs.length - v4].forEach((count, index) => {
      head.writeUInt32LE(count, index * WORD_BYTES);
    });
    const words = [this.#lows.slice(0, v4), this.#highs.slice(v4), this.#lows.slice(v4)].map(planesOf);
    const codes = Buffer.from([...this.#places.keys()].join(""));
    return deflateRawSync(Buffer.concat([head, codes, ...words, Buffer.from(this.#countries)]), { level: effort });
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

/** The same way back. */
function wordsOf(planes: Uint8Array): Uint32Array {
  const words = new Uint32Array(planes.length / WORD_BYTES);
  const [second, third, fourth] = [words.length, 2 * words.length, 3 * words.length];
  let word = 0;
  for (let at = 0; at < words.length; at += 1) {
    const upper = ((planes[third + at] ?? 0) << 16) | ((planes[fourth + at] ?? 0) << 24);
    // Beyond 32 bits it begins at 0 again, as it did when it was stored.
    word = (word + ((planes[at] ?? 0) | ((planes[second + at] ?? 0) << 8) | upper)) | 0;
    words[at] = word;
  }
  return words;
}

export class CountryTable {
  /** By the places that ranges name; null for no country. */
  readonly codes: readonly (string | null)[];
  /** Where ranges of IPv4 begin, as they are stored: the kernels have their own way back. */
  readonly v4Planes: Uint8Array;
  /** Of each range the place of its country. */
  readonly v4Countries: Uint8Array;
  /** The same of IPv6: the planes of all high words, then those of the low ones. */
  readonly v6Planes: Uint8Array;
  readonly v6Countries: Uint8Array;
  #v4: Uint32Array | undefined;
  #v6: readonly [high: Uint32Array, low: Uint32Array] | undefined;

  /** `stored`: by {@link CountryRanges.stored}. Throws a {@link ScalarError} for other bytes: tables come with queries, too. */
  constructor(stored: Uint8Array) {
    const bytes = inflated(stored);
    const [codes = 0, v4 = 0, v6 = 0] = [0, 1, 2].map((word) => bytes.readUInt32LE(word * WORD_BYTES));
    const [v4Bytes, v6Bytes] = [v4 * (WORD_BYTES + 1), v6 * (2 * WORD_BYTES + 1)];
    if (bytes.length !== HEAD_BYTES + codes * CODE_CHARACTERS + v4Bytes + v6Bytes) throw noTable();
    let at = HEAD_BYTES;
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
    // The kernels look nowhere else for a code.
    if ([this.v4Countries, this.v6Countries].some((places) => hasFrom(places, this.codes.length))) throw noTable();
  }

  /** An ISO 3166 code in capitals. */
  find(high: number, low: number): string | null {
    // A 6to4 address (2002::/16, RFC 3056) belongs to the IPv4 address that follows the prefix.
    if (high >>> 16 === 0x2002) return this.find(0, ((high << 16) | (low >>> 16)) >>> 0);
    if (high === 0) {
      this.#v4 ??= wordsOf(this.v4Planes);
      const starts = this.#v4;
      const place = placesUpTo(starts.length, (range) => (starts[range] ?? 0) <= low);
      return this.#codeAt(this.v4Countries, place);
    }
    const half = this.v6Planes.length / 2;
    this.#v6 ??= [wordsOf(this.v6Planes.subarray(0, half)), wordsOf(this.v6Planes.subarray(half))];
    const [highs, lows] = this.#v6;
    const isUpTo = (range: number): boolean => {
      const found = highs[range] ?? 0;
      return found < high || (found === high && (lows[range] ?? 0) <= low);
    };
    return this.#codeAt(this.v6Countries, placesUpTo(highs.length, isUpTo));
  }

  /** Of the last of so many ranges. */
  #codeAt(countries: Uint8Array, ranges: number): string | null {
    return this.codes[countries[ranges - 1] ?? 0] ?? null;
  }
}

/** Whether a byte is `least` or more. Few values are, and a native search for each is quicker than a loop that runs once. */
function hasFrom(bytes: Uint8Array, least: number): boolean {
  const searched = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
  for (let value = least; value < 256; value += 1) if (searched.includes(value)) return true;
  return false;
}

const noTable = (): ScalarError =>
  new ScalarError("malformed", "the table of countries that came with the query is damaged; send it again");

function inflated(stored: Uint8Array): Buffer {
  let bytes: Buffer;
  try {
    bytes = inflateRawSync(stored, { maxOutputLength: MAX_BYTES });
  } catch {
    throw noTable();
  }
  if (bytes.length < HEAD_BYTES) throw noTable();
  return bytes;
}

/** For how many of the first places something is true that is false for all others. */
function placesUpTo(count: number, isUpTo: (place: number) => boolean): number {
  let [from, to] = [0, count];
  while (from < to) {
    const middle = (from + to) >>> 1;
    if (isUpTo(middle)) from = middle + 1;
    else to = middle;
  }
  return from;
}
