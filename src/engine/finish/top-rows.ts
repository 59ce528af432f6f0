/**
 * Selects the top k groups in a total order. A bounded heap holds the best groups so far, with the worst at the root.
 * Most groups are rejected by a single comparison of doubles with the root.
 */

import type { GroupRow } from "../partial/group-rows.js";

export interface RowOrder {
  /** A double that is consistent with `compare`; see `firstKeyRank`. */
  readonly rank: ((row: GroupRow) => number) | undefined;
  compare(left: GroupRow, right: GroupRow): number;
}

export class TopRows {
  readonly #order: RowOrder;
  readonly #capacity: number;
  /** A max-heap: no row sorts before its children. */
  readonly #heap: GroupRow[] = [];
  #worstRank = Number.POSITIVE_INFINITY;

  constructor(order: RowOrder, capacity: number) {
    this.#order = order;
    this.#capacity = capacity;
  }

  /** Any group with a higher rank is rejected. */
  get worstRank(): number {
    return this.#worstRank;
  }

  offer(row: GroupRow): void {
    if (this.#capacity === 0) return;
    const isFull = this.#heap.length === this.#capacity;
    if (isFull) {
      const { rank } = this.#order;
      if (rank !== undefined && rank(row) > this.#worstRank) return;
      if (this.#order.compare(row, this.#at(0)) >= 0) return;
      this.#heap[0] = row;
      this.#sink();
    } else {
      this.#heap.push(row);
      this.#rise();
    }
    if (this.#heap.length === this.#capacity) this.#worstRank = this.#order.rank?.(this.#at(0)) ?? this.#worstRank;
  }

  /** Returns the retained groups in order. */
  sorted(): readonly GroupRow[] {
    return [...this.#heap].sort((left, right) => this.#order.compare(left, right));
  }

  #at(index: number): GroupRow {
    return this.#heap[index] ?? 0;
  }

  #rise(): void {
    let child = this.#heap.length - 1;
    while (child > 0) {
      const parent = (child - 1) >> 1;
      if (this.#order.compare(this.#at(child), this.#at(parent)) <= 0) return;
      this.#swap(child, parent);
      child = parent;
    }
  }

  #sink(): void {
    let parent = 0;
    while (true) {
      let child = 2 * parent + 1;
      if (child >= this.#heap.length) return;
      const sibling = child + 1;
      if (sibling < this.#heap.length && this.#order.compare(this.#at(sibling), this.#at(child)) > 0) child = sibling;
      if (this.#order.compare(this.#at(child), this.#at(parent)) <= 0) return;
      this.#swap(child, parent);
      parent = child;
    }
  }

  #swap(left: number, right: number): void {
    const row = this.#at(left);
    this.#heap[left] = this.#at(right);
    this.#heap[right] = row;
  }
}
