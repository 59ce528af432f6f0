/** Finds the CDATA sections or the comments of XML, in which tags do not count. */

export class XmlSections {
  readonly #opener: string;
  readonly #closer: string;
  readonly #maxLength: number;
  /** The last result: in `text`, no opener is between `start` and `next`, and the section at `start` ends at `end`. */
  #known = { text: "", start: 0, end: 0, next: 0 };

  /** A section counts only if it has at most `maxLength` characters, and ends before the next one starts. A crash can cut one short. */
  constructor(opener: string, closer: string, maxLength: number) {
    this.#opener = opener;
    this.#closer = closer;
    this.#maxLength = maxLength;
  }

  /** Whether an offset is inside a section. Ascending offsets of one text take linear time in all. */
  has(text: string, at: number): boolean {
    if (at <= this.#known.start || at > this.#known.next || text !== this.#known.text) {
      // Most logs have no sections, and `!` is much faster to find than an opener.
      const hasAny = text.includes("!");
      const start = hasAny ? text.lastIndexOf(this.#opener, at) : -1;
      const following = hasAny ? text.indexOf(this.#opener, at + 1) : -1;
      const next = following < 0 ? text.length : following;
      const length = start < 0 ? -1 : text.slice(start, Math.min(next, start + this.#maxLength)).indexOf(this.#closer);
      this.#known = { text, start, end: start + length, next };
    }
    // Comparing a string with itself is faster than with an equal one.
    this.#known.text = text;
    return at < this.#known.end;
  }
}
