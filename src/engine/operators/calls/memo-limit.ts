/**
 * How many results are worth remembering. Memory that is touched for the first time, or lies outside of the caches, costs
 * more than a result that is never asked for again: there is little of it until remembering pays.
 */

const MIN_RESULTS = 1 << 12;
const MAX_RESULTS = 1 << 17;
/** Of the rows, how many have to find their result for the most room to be worth it. */
const WORTHWHILE_SHARE = 1 / 4;

export class MemoLimit {
  #results = MIN_RESULTS;
  /** Since the room last changed, or was emptied. */
  #rows = 0;
  #found = 0;

  /** So many results may be there before {@link grow} is asked. */
  get results(): number {
    return this.#results;
  }

  /** Of so many rows, some found what they needed. */
  note(rows: number, found: number): void {
    this.#rows += rows;
    this.#found += found;
  }

  /**
   * The room is full: whether there is more now. If not, what is remembered has to go. Of values that come at random twice the
   * room finds twice as many, so a few that are found in little room tell what the most would be worth.
   */
  grow(): boolean {
    const foundWithMost = (this.#found * MAX_RESULTS) / this.#results;
    const isWorthwhile = foundWithMost >= WORTHWHILE_SHARE * this.#rows;
    const before = this.#results;
    this.#results = isWorthwhile ? Math.min(MAX_RESULTS, 2 * before) : MIN_RESULTS;
    this.#rows = 0;
    this.#found = 0;
    return this.#results > before;
  }
}
