/**
 * Notices that the new lines of a log may need another format. Detection is too costly for every commit, but the stored format
 * is all that a stand-in has. Beyond the start of a log, this examines one line per commit.
 */

import { NEWLINE } from "../../sources/follow/line-ends.js";
import { laterSamplesOf, SAMPLE_BYTES } from "../../sources/reading/sample.js";

/** A key of JSON or logfmt, and the start of its value. */
const KEY = /(?:"([^"\\\n]{1,64})\\?": ?|(?:^| )([\w.@-]{1,64})=)(?:(-?\d+\.)|(-?\d)|([[{]))?/gm;
const START_CHARACTERS = 40;
const MAX_KEYS = 512;
/** A few unusual lines do not change a format, so detection is repeated whenever their text has grown by this factor. */
const GROWTH = 1.5;
const MAX_LINE_BYTES = 16 * 1024;

const lastLineOf = (text: Buffer): Buffer =>
  text.subarray(text.subarray(0, -1).lastIndexOf(NEWLINE) + 1).subarray(0, MAX_LINE_BYTES);

export class FormatDrift {
  readonly #hasTime: (line: Buffer) => boolean;
  /** The keys and kinds of values in the start of the log, from which columns are inferred. */
  readonly #keys = new Set<string>();
  /** The size of the commits that ended with each unusual kind of line, and the size at which detection is due. */
  readonly #unusual = new Map<string, { bytes: number; dueBytes: number }>();
  #usualKind: string | undefined;
  #lastLine: Buffer | undefined;
  /** The first of the consecutive unusual commits. A format often changes when the middle of the log reaches it. */
  #change: { readonly start: number; readonly end: number; isSampled: boolean } | undefined;
  #newBytes = 0;
  /** The start of the last line that had its time there, without its numbers. */
  #timedStart: string | undefined;
  #isDue = false;

  /** `hasTime` tests a line with the current format. */
  constructor(hasTime: (line: Buffer) => boolean) {
    this.#hasTime = hasTime;
  }

  /** Takes the lines that were copied from `offset` on. The last detection has seen the text before `sampledBytes`. */
  add(text: Buffer, offset: number, sampledBytes: number): void {
    const isUnsampled = offset + text.length > sampledBytes;
    if (Math.max(offset, sampledBytes) < SAMPLE_BYTES && this.#addKeys(text.subarray(0, SAMPLE_BYTES)))
      this.#isDue ||= isUnsampled;
    if (!isUnsampled) return;
    this.#newBytes += text.length;
    this.#lastLine = Buffer.from(lastLineOf(text));
  }

  /** Call it after each detection, with the start of the log. */
  reset(head: Buffer): void {
    this.#timedStart = undefined;
    this.#usualKind = this.#kindOf(lastLineOf(head.subarray(0, head.lastIndexOf(NEWLINE) + 1)));
    [this.#lastLine, this.#isDue] = [undefined, false];
  }

  /** Whether the format of a log of `size` bytes should be detected again. Call it once per commit. */
  isDue(size: number): boolean {
    const kind = this.#lastLine && this.#kindOf(this.#lastLine);
    if (kind !== undefined && kind !== this.#usualKind) {
      const seen = this.#unusual.get(kind) ?? { bytes: 0, dueBytes: 0 };
      this.#unusual.set(kind, seen);
      seen.bytes += this.#newBytes;
      if (seen.bytes >= seen.dueBytes) [this.#isDue, seen.dueBytes] = [true, seen.bytes * GROWTH];
      this.#change ??= { start: size - this.#newBytes, end: size, isSampled: false };
      const [middle] = laterSamplesOf(size);
      if (middle !== undefined && middle.end > this.#change.start && !this.#change.isSampled)
        [this.#isDue, this.#change.isSampled] = [true, middle.start >= this.#change.end];
    } else if (kind !== undefined) this.#change = undefined;
    [this.#lastLine, this.#newBytes] = [undefined, 0];
    return this.#isDue;
  }

  /** Returns whether any key is new. */
  #addKeys(text: Buffer): boolean {
    const before = this.#keys.size;
    for (const [, quoted, bare, fraction, integer, nested = ""] of text.toString("latin1").matchAll(KEY)) {
      if (this.#keys.size >= MAX_KEYS) break;
      this.#keys.add(`${quoted ?? bare} ${fraction ? "fraction" : integer ? "integer" : nested}`);
    }
    return this.#keys.size > before;
  }

  /** The syntax is part of the kind, because a container's wrapper has a time whatever it wraps. */
  #kindOf(line: Buffer): string {
    const text = line.toString("latin1");
    const syntaxes = [/^\d/, /^\[/, /^\{/, /.\{\\?"/, /\b(?:level|lvl|msg)=/];
    const start = text.slice(0, START_CHARACTERS).replace(/\d+/g, "0");
    // Parsing one line costs as much as compressing a short frame.
    const hasTime = start === this.#timedStart || this.#hasTime(line);
    if (hasTime && /0:0:0/.test(start)) this.#timedStart = start;
    return [hasTime, ...syntaxes.map((syntax) => syntax.test(text))].join();
  }
}
