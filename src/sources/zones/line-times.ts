/** Reads the local times of single lines anywhere in a plain file, to search it by time. */

import { formatByName, RECORD_TIME, runFieldProgram } from "../../engine/front/formats.js";
import { type ReadAt, readRange } from "../files/read-at.js";

/** A line with a timestamp. `end` is the offset after its newline. */
export interface TimedLine {
  readonly start: number;
  readonly end: number;
  /** The time as it is written, in milliseconds as if it were in UTC. */
  readonly localMs: number;
}

/** The first is enough for a few lines, and the second for a long stack trace. */
const WINDOW_BYTES = [1024, 32 * 1024];
const PROBES = 16;
const NEWLINE = 0x0a;
const CARRIAGE_RETURN = 0x0d;
const TIME: ReadonlySet<string> = new Set([RECORD_TIME]);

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
    for (const bytes of WINDOW_BYTES) {
      for (const line of this.#linesIn(offset, offset + bytes)) {
        const timed = this.#timed(line);
        if (timed !== undefined) return timed;
      }
    }
    return undefined;
  }

  /** Returns the last line that ends at or before an offset, if there is one nearby. */
  before(offset: number): TimedLine | undefined {
    for (const bytes of WINDOW_BYTES) {
      for (const line of [...this.#linesIn(Math.max(0, offset - bytes), offset)].reverse()) {
        const timed = this.#timed(line);
        if (timed !== undefined) return timed;
      }
    }
    return undefined;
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

  #timed({ start, text }: { readonly start: number; readonly text: Uint8Array }): TimedLine | undefined {
    const line = text.at(-1) === CARRIAGE_RETURN ? text.subarray(0, -1) : text;
    const time = runFieldProgram(this.#format, line, TIME)?.values.get(RECORD_TIME);
    return typeof time === "bigint"
      ? { start, end: start + text.length + 1, localMs: Number(time / 1000n) }
      : undefined;
  }

  /** Yields the whole lines between two offsets, without their newlines. */
  *#linesIn(from: number, to: number): Generator<{ readonly start: number; readonly text: Uint8Array }> {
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
