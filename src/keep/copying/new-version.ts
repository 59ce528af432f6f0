/** A text that may replace some streams, or contain their lines. Its methods yield after each read. */

import { SAMPLE_BYTES } from "../../sources/reading/sample.js";
import {
  type Containment,
  containmentOf,
  type IndexedText,
  indexOf,
  sampledShareOf,
} from "../sameness/contained-range.js";
import { joinBounds } from "../sameness/moved-forgotten.js";
import { type ComparedText, isEditOfUnordered, type OldText, rewrittenRange } from "../sameness/rewritten-range.js";
import type { Stream, TimeBounds } from "../segments/segment-format.js";
import type { StreamCopy } from "../streams/stream-copy.js";

/** Returns the times of a stream, including those of its first and last forgotten lines. */
export function timesOf(copy: StreamCopy): TimeBounds | undefined {
  const { first, last } = copy.stream.forgotten ?? {};
  return joinBounds([first?.times, last?.times, ...copy.sealedFrames().map(({ times }) => times)]);
}

export class NewVersion {
  readonly text: ComparedText;
  #index: IndexedText | undefined;
  #edges: Buffer | undefined;
  readonly #times = new Map<string, TimeBounds | undefined>();

  constructor(text: ComparedText) {
    this.text = text;
  }

  /**
   * Returns the range of a stream that this text has in place of it, or undefined if it is another log. `old` is the text of the
   * stream. With `needsLines`, equal timestamps are not enough, and neither are equal lines without timestamps.
   */
  async *rangeOf(copy: StreamCopy, old: OldText, needsLines = false): AsyncGenerator<void, Stream["rewritten"]> {
    const edited = await rewrittenRange(old, this.text, copy.recordFormat);
    if (edited?.cause === "doubt") return needsLines ? undefined : edited;
    if (!needsLines && edited?.start === 0 && edited.end === old.size) return edited;
    if (!needsLines && (await this.overlaps(copy)) && (await isEditOfUnordered(old, this.text, copy.recordFormat)))
      return { start: 0, end: old.size };
    const found = yield* this.containmentOf(copy, old, false);
    if (found === undefined || (needsLines && !found.hasTwoTimes)) return needsLines ? undefined : edited;
    if (Math.max(found.ofLog, found.ofOther) < 0.5) return edited;
    if (!found.hasTwoTimes) return edited ?? { ...found.range, cause: "doubt" };
    const { start, end } = edited ?? found.range;
    return { start: Math.min(start, found.range.start), end: Math.max(end, found.range.end) };
  }

  /** Whether the times of a stream and of the ends of this text overlap. Undefined if either has none. */
  async overlaps(copy: StreamCopy): Promise<boolean | undefined> {
    const known = timesOf(copy);
    if (known === undefined) return undefined;
    if (!this.#times.has(copy.recordFormat))
      this.#times.set(copy.recordFormat, copy.boundsOf(await this.#readEdges(), 0));
    const own = this.#times.get(copy.recordFormat);
    return own && own[0] < known[1] && known[0] < own[1];
  }

  /** With `needsMost`, a sample must show that this text has most lines of the stream, before all of them are read. */
  async *containmentOf(
    copy: StreamCopy,
    old: OldText,
    needsMost: boolean,
  ): AsyncGenerator<void, Containment | undefined> {
    const overlaps = await this.overlaps(copy);
    if (overlaps === false) return undefined;
    this.#index ??= yield* indexOf(this.text);
    if ((needsMost || overlaps === undefined) && (yield* sampledShareOf(old, this.#index)) < 0.5) return undefined;
    return yield* containmentOf(old, this.#index, copy.recordFormat);
  }

  /** Returns the complete lines at its start and at its end. */
  async #readEdges(): Promise<Buffer> {
    if (this.#edges !== undefined) return this.#edges;
    const { size, read } = this.text;
    const [head, tail] = [
      await read(0, SAMPLE_BYTES),
      await read(Math.max(0, size - 2 * SAMPLE_BYTES), 2 * SAMPLE_BYTES),
    ];
    this.#edges = Buffer.concat([
      head.subarray(0, head.lastIndexOf("\n") + 1),
      tail.subarray(tail.indexOf("\n") + 1, tail.lastIndexOf("\n") + 1),
    ]);
    return this.#edges;
  }
}
