/** The recent lines of one source, by second, so that the cost of a lookup depends only on its time range. */

import type { Line } from "./model.js";

const secondOf = (timeMs: number): number => Math.floor(timeMs / 1000);

export class LineIndex {
  readonly #keptMs: number;
  readonly #linesBySecond = new Map<number, Line[]>();
  #first = Number.POSITIVE_INFINITY;
  #last = Number.NEGATIVE_INFINITY;

  /** A line is dropped once another is `keptMs` newer. */
  constructor(keptMs: number) {
    this.#keptMs = keptMs;
  }

  /** Lines may arrive out of order. */
  add(line: Line): void {
    const second = secondOf(line.timeMs);
    const lines = this.#linesBySecond.get(second);
    if (lines === undefined) this.#linesBySecond.set(second, [line]);
    else lines.push(line);
    this.#first = Math.min(this.#first, second);
    this.#last = Math.max(this.#last, second);
    for (; this.#first < secondOf(line.timeMs - this.#keptMs); this.#first += 1)
      this.#linesBySecond.delete(this.#first);
  }

  /** `untilMs` is exclusive, and may be infinite. */
  between(sinceMs: number, untilMs: number): readonly Line[] {
    const found: Line[] = [];
    const last = Math.min(this.#last, secondOf(untilMs));
    for (let second = Math.max(this.#first, secondOf(sinceMs)); second <= last; second += 1)
      for (const line of this.#linesBySecond.get(second) ?? [])
        if (line.timeMs >= sinceMs && line.timeMs < untilMs) found.push(line);
    return found;
  }
}
