/**
 * Finds the values at given ranks among counted 64-bit keys, in fixed memory. This is a radix selection: each pass over the
 * keys determines 11 more bits of each wanted key, from the top. A key is passed as two 32-bit halves, and sorts as an i64.
 */

const DIGIT_VALUES = 2 ** 11;
const DIGIT_MASK = DIGIT_VALUES - 1;
const SIGN_BIT = 1 << 31;

/** The 11 bits of one half that a pass determines. */
export interface Digit {
  readonly isHigh: boolean;
  readonly shift: number;
  /** The bits of each half that earlier passes have determined. */
  readonly highMask: number;
  readonly lowMask: number;
}

/** From the most significant digit. The last digit of each half overlaps its predecessor by one bit. */
export const DIGITS: readonly Digit[] = [
  { isHigh: true, shift: 21, highMask: 0, lowMask: 0 },
  { isHigh: true, shift: 10, highMask: -1 << 21, lowMask: 0 },
  { isHigh: true, shift: 0, highMask: -1 << 10, lowMask: 0 },
  { isHigh: false, shift: 21, highMask: -1, lowMask: 0 },
  { isHigh: false, shift: 10, highMask: -1, lowMask: -1 << 21 },
  { isHigh: false, shift: 0, highMask: -1, lowMask: -1 << 10 },
];

/** The search for one rank. */
interface Search {
  /** The wanted key, as far as it is determined. The sign bit is flipped, so that digits sort as unsigned numbers. */
  high: number;
  low: number;
  /** The 0-based rank among the values that match the determined bits. */
  rank: number;
  /** The number of values that the wanted key represents. See {@link RankSelection.weightOf}. */
  readonly weight: number;
  /** The number of matching values for each value of the current digit. */
  readonly counts: Float64Array;
}

/** Pass all keys to `survey`, call `begin`, and then for each digit that `varies`, pass all keys to `count` and call `narrow`. */
export class RankSelection {
  /** The number of surveyed keys. */
  keyCount = 0;
  #total = 0;
  #firstHigh = 0;
  #firstLow = 0;
  /** The bits in which any key differs from the first. */
  #varyingHigh = 0;
  #varyingLow = 0;
  #searches: readonly Search[] = [];

  /** `count` is the number of values with this key. */
  survey(high: number, low: number, count: number): void {
    if (this.keyCount === 0) [this.#firstHigh, this.#firstLow] = [high, low];
    this.keyCount += 1;
    this.#total += count;
    this.#varyingHigh |= high ^ this.#firstHigh;
    this.#varyingLow |= low ^ this.#firstLow;
  }

  /** `ranksOf` returns the wanted 0-based ranks among `total` values, in any order. */
  begin(ranksOf: (total: number) => readonly number[]): void {
    const ranks = [...new Set([...ranksOf(this.#total), this.#total - 1])].sort((left, right) => left - right);
    this.#searches = ranks.map((rank, index) => ({
      high: this.#firstHigh ^ SIGN_BIT,
      low: this.#firstLow | 0,
      rank,
      weight: rank - (ranks[index - 1] ?? -1),
      counts: new Float64Array(DIGIT_VALUES),
    }));
  }

  /** Whether `begin` was called. */
  get hasBegun(): boolean {
    return this.#searches.length > 0;
  }

  varies({ isHigh, shift }: Digit): boolean {
    return (((isHigh ? this.#varyingHigh : this.#varyingLow) >>> shift) & DIGIT_MASK) !== 0;
  }

  count({ isHigh, shift, highMask, lowMask }: Digit, signedHigh: number, low: number, count: number): void {
    const high = signedHigh ^ SIGN_BIT;
    const value = ((isHigh ? high : low) >>> shift) & DIGIT_MASK;
    for (const search of this.#searches) {
      const mismatch = ((high ^ search.high) & highMask) | ((low ^ search.low) & lowMask);
      if (mismatch === 0) search.counts[value] = (search.counts[value] ?? 0) + count;
    }
  }

  narrow({ isHigh, shift }: Digit): void {
    const half = isHigh ? "high" : "low";
    for (const search of this.#searches) {
      let value = 0;
      for (const count of search.counts) {
        if (count > search.rank) break;
        search.rank -= count;
        value += 1;
      }
      search[half] = (search[half] & ~(DIGIT_MASK << shift)) | (value << shift);
      search.counts.fill(0);
    }
  }

  /**
   * After the last pass, returns the count that a key gets if it also represents the unwanted values before it, or 0 for an
   * unwanted key. With these counts, the total and the value at each wanted rank are unchanged.
   */
  weightOf(high: number, low: number): number {
    let weight = 0;
    for (const search of this.#searches) {
      if (search.low === (low | 0) && search.high === (high ^ SIGN_BIT)) weight += search.weight;
    }
    return weight;
  }
}
