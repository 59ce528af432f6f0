/**
 * Early termination for LIMIT without ORDER BY. The result is merged from the shortest prefix of spans that has enough
 * rows. That prefix does not depend on completion order, so every root gives the same result and counters.
 */

import type { VertexKey } from "../../../base/ids.js";
import type { VertexFetch } from "../fetching/vertex-fetch.js";

/**
 * Spans requested initially. The window grows by one per finished span, so at most about twice the necessary input is
 * read.
 */
const INITIAL_WINDOW = 4;
const MAX_OPEN_SPANS = 256;
/** Minimum window for a large LIMIT, where each span can hold LIMIT rows. It equals the tree's fan-in. */
const MIN_OPEN_SPANS = 16;
const MAX_OPEN_ROWS = 2 ** 22;

export class FirstRows {
  readonly #limit: number;
  /** Length of the counted prefix of finished spans. */
  #spans = 0;
  #rows = 0;

  constructor(limit: number) {
    this.#limit = limit;
  }

  /** Restarts the count after values were lost. */
  restart(): void {
    this.#spans = 0;
    this.#rows = 0;
  }

  /** Returns the spans to request now. */
  wanted(spans: readonly VertexFetch[]): readonly VertexFetch[] {
    const open = spans.filter((span) => !span.isDone);
    const maxOpen = Math.max(MIN_OPEN_SPANS, Math.min(MAX_OPEN_SPANS, Math.floor(MAX_OPEN_ROWS / this.#limit)));
    return open.slice(0, Math.min(maxOpen, spans.length - open.length + INITIAL_WINDOW));
  }

  /**
   * Returns the number of spans that the result needs, or undefined until that is known. `rowsOf` counts the rows of a
   * finished span.
   */
  needed(spans: readonly VertexFetch[], rowsOf: (key: VertexKey) => number): number | undefined {
    while (this.#rows < this.#limit && this.#spans < spans.length) {
      const span = spans[this.#spans];
      if (span?.isDone !== true) return undefined;
      this.#rows += rowsOf(span.key);
      this.#spans += 1;
    }
    return this.#spans;
  }
}
