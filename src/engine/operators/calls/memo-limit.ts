/**
 * Adaptive size limit for a function's memo. Page faults and cache misses cost more than an unused result is worth, so
 * the memo starts small and grows only if it gets hits.
 */

const MIN_RESULTS = 1 << 12;
const MAX_RESULTS = 1 << 17;
/** Minimum projected hit rate at the maximum size for growth to be worthwhile. */
const MIN_HIT_RATE = 1 / 4;

export class MemoLimit {
  #results = MIN_RESULTS;
  /** Lookups and hits since the last {@link grow} call. */
  #rows = 0;
  #hits = 0;

  /** Number of results that the memo may hold before {@link grow} must be called. */
  get results(): number {
    return this.#results;
  }

  /** Records a batch's lookups and hits. */
  record(rows: number, hits: number): void {
    this.#rows += rows;
    this.#hits += hits;
  }

  /**
   * Call this when the memo is full. Returns true if the limit grew; otherwise the caller must clear the memo. For
   * random values the hit rate is proportional to the size, so the rate in a small memo predicts the rate at the
   * maximum.
   */
  grow(): boolean {
    const projectedHits = (this.#hits * MAX_RESULTS) / this.#results;
    const isWorthwhile = projectedHits >= MIN_HIT_RATE * this.#rows;
    const before = this.#results;
    this.#results = isWorthwhile ? Math.min(MAX_RESULTS, 2 * before) : MIN_RESULTS;
    this.#rows = 0;
    this.#hits = 0;
    return this.#results > before;
  }
}
