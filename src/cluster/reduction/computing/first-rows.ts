/**
 * LIMIT without ORDER BY shows the first rows of the input. So the answer is merged from the first spans whose rows suffice, and
 * later spans are not needed. Which spans these are depends on their rows alone, never on which came first. So every root
 * gives the same answer with the same counters.
 */

import type { VertexKey } from "../../../base/ids.js";
import type { VertexFetch } from "../fetching/vertex-fetch.js";

/** Asked for at first. Then one more for each that is done, so that about twice as much as needed is read at most. */
const SPANS_AT_FIRST = 4;
const MAX_OPEN_SPANS = 256;
/** With a large LIMIT: as many as a vertex has children, since each may hold as many rows as the LIMIT. */
const MIN_OPEN_SPANS = 16;
const MAX_OPEN_ROWS = 2 ** 22;

export class FirstRows {
  readonly #limit: number;
  /** Finished spans from the front that are counted, and their rows. */
  #spans = 0;
  #rows = 0;

  constructor(limit: number) {
    this.#limit = limit;
  }

  /** Values were lost: the spans are counted anew. */
  restart(): void {
    this.#spans = 0;
    this.#rows = 0;
  }

  /** Spans to ask for now. */
  wanted(spans: readonly VertexFetch[]): readonly VertexFetch[] {
    const open = spans.filter((span) => !span.isDone);
    const most = Math.max(MIN_OPEN_SPANS, Math.min(MAX_OPEN_SPANS, Math.floor(MAX_OPEN_ROWS / this.#limit)));
    return open.slice(0, Math.min(most, spans.length - open.length + SPANS_AT_FIRST));
  }

  /** How many spans the answer needs; undefined until that is certain. `rowsOf` counts the rows of a finished span. */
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
