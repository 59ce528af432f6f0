/** Reads the local times of single lines anywhere in a plain file, to search it by time. */

import { formatByName } from "../../engine/front/formats.js";
import { type ReadAt, readRange } from "../files/read-at.js";
import { timeOfLine } from "../model/line-time.js";

/** A line with a timestamp. `end` is the offset after its newline. */
export interface TimedLine {
  readonly start: number;
  readonly end: number;
  /** The time as it is written, in milliseconds as if it were in UTC. */
  readonly localMs: number;
}

type Line = { readonly start: number; readonly text: Uint8Array };

/** The first is enough for a few lines, and the second for a long stack trace. */
const WINDOW_BYTES = [1024, 32 * 1024];
const PROBES = 16;
const NEWLINE = 0x0a;

export class LineTimes {
  readonly #read: ReadAt;
  readonly #size: number;
  readonly #format: ReturnType<typeof formatByName>;

  /** `format` must have no zone. */
  constructor(read: ReadAt, size: number, format: string) {
    this.#read = read;
    this.#size = size;
    this.#format = formatByName(format);
  }

  /** Returns the first line that starts at or after an offset, if there is one nearby. */
  from(offset: number): TimedLine | undefined {
    return this.#firstTimed((bytes) => this.#linesIn(offset, offset + bytes));
  }

  /** Returns the last line that ends at or before an offset, if there is one nearby. */
  before(offset: number): TimedLine | undefined {
    return this.#firstTimed((bytes) => [...this.#linesIn(Math.max(0, offset - bytes), offset)].reverse());
  }

  /** Bisects the lines from `first` to `last`. Returns the last line that is earlier than `localMs`, or else `first`. */
  lastBefore(localMs: number, first: TimedLine, last: TimedLine): TimedLine {
    let [low, high] = [first, last.start + 1];
    while (low.end < high) {
      const middle = Math.floor((low.end + high) / 2);
      const line = this.from(middle);
      if (line !== undefined && line.start < high && line.localMs < localMs) low = line;
      else high = middle;
    }
    return low;
  }

  /**
   * Returns the pairs of adjacent lines, from `first` to `last`, whose time goes back by at least `minMs`. It examines only a
   * few lines, so it misses a step that the log has made up for at the next of them.
   */
  stepsBack(minMs: number, first: TimedLine, last: TimedLine): readonly (readonly [TimedLine, TimedLine])[] {
    const lines = [first];
    for (let probe = 0; probe < PROBES; probe += 1) {
      const offset = first.end + Math.floor(((last.start - first.end) * probe) / PROBES);
      const line = offset < (lines.at(-1)?.end ?? 0) ? undefined : this.from(offset);
      if (line !== undefined && line.start < last.start) lines.push(line);
    }
    return lines.flatMap((line, index) => {
      const next = lines[index + 1] ?? last;
      if (line.localMs - next.localMs < minMs) return [];
      return lines.length === 1 ? [[line, next] as const] : this.stepsBack(minMs, line, next);
    });
  }

  /** Returns the first line with a timestamp in the smallest window that has one. */
  #firstTimed(linesIn: (windowBytes: number) => Iterable<Line>): TimedLine | undefined {
    for (const bytes of WINDOW_BYTES) {
      for (const { start, text } of linesIn(bytes)) {
        const localMs = timeOfLine(this.#format, text);
        if (localMs !== undefined) return { start, end: start + text.length + 1, localMs };
      }
    }
    return undefined;
  }

  /** Yields the whole lines between two offsets, without their newlines. */
  *#linesIn(from: number, to: number): Generator<Line> {
    // The previous byte shows whether a line starts at `from`.
    const [base, end] = [Math.max(0, from - 1), Math.min(to, this.#size)];
    const bytes = readRange(this.#read, base, Math.max(0, end - base));
    let at = from === 0 ? 0 : bytes.indexOf(NEWLINE) + 1 || bytes.length;
    while (at < bytes.length) {
      const newline = bytes.indexOf(NEWLINE, at);
      if (newline < 0 && end < this.#size) return;
      const lineEnd = newline < 0 ? bytes.length : newline;
      yield { start: base + at, text: bytes.subarray(at, lineEnd) };
      at = lineEnd + 1;
    }
  }
}
