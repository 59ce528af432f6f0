/** Looks up lines by a hash of their text, to compare texts whose lines are in different orders. */

import type { ByteRange } from "../../job/tree.js";
import { NEWLINE } from "../../sources/follow/line-ends.js";
import type { ComparedText } from "./rewritten-range.js";

const READ_BYTES = 1024 * 1024;
/** An index covers about this much text, which takes about 24 MiB. Longer texts are divided into shares by hash. */
const INDEXED_BYTES = 128 * 1024 * 1024;
const FIRST_SLOTS = 1024;
/** The value of a line that was added more than once. */
export const REPEATED = -1;

export interface HashedLine {
  /** 53 bits, and never 0. */
  readonly hash: number;
  readonly start: number;
  readonly end: number;
  /** Returns it with its newline. Valid only during the visit. */
  text(): Buffer;
}

/** The lines whose hash has the remainder `index` when it is divided by `count`. */
export type Share = Readonly<Record<"index" | "count", number>>;

export const ALL_LINES: Share = { index: 0, count: 1 };

export function sharesOf(bytes: number): readonly [Share, ...Share[]] {
  const count = Math.max(1, Math.ceil(bytes / INDEXED_BYTES));
  return [{ index: 0, count }, ...Array.from({ length: count - 1 }, (_, index) => ({ index: index + 1, count }))];
}

function hashOf(bytes: Buffer, start: number, end: number): number {
  let high = 0x811c9dc5;
  let low = 0x9747b28c;
  for (let at = start; at < end; at += 1) {
    const byte = bytes[at] ?? 0;
    high = Math.imul(high ^ byte, 0x01000193);
    low = Math.imul(low ^ byte, 0x5bd1e995);
    low ^= low >>> 15;
  }
  return (high >>> 11) * 2 ** 32 + (low >>> 0) || 1;
}

/** Visits the lines of a share in order, and yields between reads. It skips empty lines, which is how holes read. */
export async function* visitLines(
  text: ComparedText,
  share: Share,
  visit: (line: HashedLine) => void,
  range: ByteRange = { start: 0, end: text.size },
): AsyncGenerator<void, void> {
  const size = Math.min(range.end, text.size);
  for (let base = range.start; base < size; ) {
    const bytes = await text.read(base, Math.min(READ_BYTES, size - base));
    const limit = bytes.lastIndexOf(NEWLINE) + 1 || bytes.length;
    if (limit === 0) return;
    for (let next = 0; next < limit; ) {
      const start = next;
      const end = bytes[start] === NEWLINE ? start + 1 : bytes.indexOf(NEWLINE, start) + 1 || limit;
      next = end;
      if (bytes[start] === NEWLINE) continue;
      const hash = hashOf(bytes, start, end);
      if (hash % share.count === share.index)
        visit({ hash, start: base + start, end: base + end, text: () => bytes.subarray(start, end) });
    }
    base += limit;
    if (base < size) yield;
  }
}

/** Maps hashes to 32-bit integers. A `Map` would take four times the memory. */
export class LineIndex {
  #hashes = new Float64Array(FIRST_SLOTS);
  #values = new Int32Array(FIRST_SLOTS);
  #size = 0;

  /** The number of different lines. */
  get size(): number {
    return this.#size;
  }

  get(hash: number): number | undefined {
    const slot = this.#slotOf(hash);
    return this.#hashes[slot] === 0 ? undefined : this.#values[slot];
  }

  add(hash: number, value: number): void {
    const slot = this.#slotOf(hash);
    const isNew = this.#hashes[slot] === 0;
    this.#values[slot] = isNew || this.#values[slot] === value ? value : REPEATED;
    this.#hashes[slot] = hash;
    this.#size += Number(isNew);
    if (4 * this.#size <= 3 * this.#hashes.length) return;
    const [hashes, values] = [this.#hashes, this.#values];
    [this.#hashes, this.#values] = [new Float64Array(2 * hashes.length), new Int32Array(2 * hashes.length)];
    this.#size = 0;
    for (const [index, own] of hashes.entries()) if (own !== 0) this.add(own, values[index] ?? REPEATED);
  }

  #slotOf(hash: number): number {
    const mask = this.#hashes.length - 1;
    // The lowest bits are equal within a share.
    let slot = (hash >>> 8) & mask;
    while (this.#hashes[slot] !== 0 && this.#hashes[slot] !== hash) slot = (slot + 1) & mask;
    return slot;
  }
}
