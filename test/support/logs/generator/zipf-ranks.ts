import type { SeededRandom } from "../../../../src/base/seeded-random.js";

const BIN_BITS = 12;
const BINS = 2 ** BIN_BITS;

/**
 * A Zipf distribution: rank r is drawn roughly in proportion to 1 / (r + 1)^exponent. The inverse CDF is approximated
 * by {@link BINS} equally likely bins, within which ranks are uniform.
 */
export class ZipfRanks {
  readonly #edges: Uint32Array;

  /** `exponent` must not be 1, for which the closed form is undefined. Use 1.001 instead. */
  constructor(size: number, exponent: number) {
    const power = 1 - exponent;
    const reach = (size + 1) ** power - 1;
    this.#edges = Uint32Array.from({ length: BINS + 1 }, (_, bin) =>
      Math.min(size - 1, Math.floor((1 + (reach * bin) / BINS) ** (1 / power)) - 1),
    );
  }

  draw(random: SeededRandom): number {
    return this.rankOf(random.next());
  }

  /** Returns the rank at a quantile given as 32 uniform bits. */
  rankOf(bits: number): number {
    const bin = bits >>> (32 - BIN_BITS);
    const low = this.#edges[bin] ?? 0;
    const width = (this.#edges[bin + 1] ?? low) - low;
    const within = bits & (2 ** (32 - BIN_BITS) - 1);
    return low + Math.floor((within * width) / 2 ** (32 - BIN_BITS));
  }
}
