/** A text that may replace some streams, or contain their lines. Its methods yield after each read. */

import type { ByteRange } from "../../job/tree.js";
import { SAMPLE_BYTES } from "../../sources/reading/sample.js";
import {
  type Containment,
  containmentOf,
  type IndexedText,
  indexOf,
  sampledShareOf,
} from "../sameness/contained-range.js";
import { joinBounds } from "../sameness/moved-forgotten.js";
import {
  type ComparedText,
  isEditOfUnordered,
  isInTimeOrder,
  type OldText,
  rewrittenRange,
} from "../sameness/rewritten-range.js";
import { rangeByTimes } from "../sameness/timed-records.js";
import type { Stream, TimeBounds } from "../segments/segment-format.js";
import type { StreamCopy } from "../streams/stream-copy.js";

/** Returns the times of a stream, including those of its first and last forgotten lines. */
export function timesOf(copy: StreamCopy): TimeBounds | undefined {
  const { first, last } = copy.stream.forgotten ?? {};
  return joinBounds([first?.times, last?.times, ...copy.sealedFrames().map(({ times }) => times)]);
}

const joined = (one: ByteRange, other: ByteRange): ByteRange => ({
  start: Math.min(one.start, other.start),
  end: Math.max(one.end, other.end),
});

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
    const hasAll = found?.range.start === 0 && found.range.end === old.size && found.ofLog >= 0.5;
    // Parsing every timestamp is slow, so this is skipped for a log that was merely trimmed or restored.
    const mayHaveMoved =
      edited === undefined || (2 * this.text.size > old.size && !(await this.#areInOrder(old, copy.recordFormat)));
    const changed = !needsLines && !hasAll && mayHaveMoved ? yield* this.changedRangeOf(copy, old) : undefined;
    if (changed !== undefined) return joined(changed, edited ?? changed);
    if (found === undefined || (needsLines && !found.hasTwoTimes)) return needsLines ? undefined : edited;
    if (Math.max(found.ofLog, found.ofOther) < 0.5) return edited;
    if (!found.hasTwoTimes) return edited ?? { ...found.range, cause: "doubt" };
    return joined(found.range, edited ?? found.range);
  }

  /** Returns the range of a stream whose timestamps this text has, wherever they are. */
  async *changedRangeOf(copy: StreamCopy, old: OldText): AsyncGenerator<void, ByteRange | undefined> {
    return (await this.overlaps(copy)) ? yield* rangeByTimes(old, this.text, copy.recordFormat) : undefined;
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

  async #areInOrder(old: OldText, format: string): Promise<boolean> {
    return (await isInTimeOrder(old, format)) && (await isInTimeOrder(this.text, format));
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
