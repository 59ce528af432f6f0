/** Proves how much of a stream another text repeats, from their start. Every retained frame is compared. */

import { crc32 } from "node:zlib";
import { unrotatedPath } from "../../base/rotated-names.js";
import { CHECKED_BYTES } from "../../sources/files/fingerprint.js";
import { NEWLINE } from "../../sources/follow/line-ends.js";
import type { Outline, TimeBounds } from "../segments/segment-format.js";
import { coverageOf } from "../segments/stream-ranges.js";
import { type AnyFrame, type StreamCopy, textOf } from "../streams/stream-copy.js";
import type { Proof } from "./evidence.js";
import { outlineOf } from "./forgotten-text.js";

/** A frame, or a sample or an outline, which stands in for text that is no longer retained. */
interface Piece {
  readonly start: number;
  readonly end: number;
  readonly checksum: number | undefined;
  readonly frame?: AnyFrame;
  readonly outline?: Outline;
}

/** Bounds are rounded outward, so one timestamp can span a millisecond. */
const hasTwoTimes = (times: TimeBounds | undefined): boolean => times !== undefined && times[1] - times[0] > 1;

export class Comparison {
  readonly copy: StreamCopy;
  /** The next one is last. */
  readonly #pieces: Piece[];
  /** The other text from `#start` on. */
  #window: Buffer = Buffer.alloc(0);
  #start = 0;
  #sharedBytes = 0;
  /** The part of it that ends with equal text. If the text after an outline differs, another line may have taken its place. */
  #provenBytes = 0;
  /** The size of the complete lines of the other text. */
  #lineBytes = 0;
  #diverges = false;
  #unreadableAt: number | undefined;
  #times: TimeBounds | undefined;
  readonly #log: string;
  readonly #hasExpired: boolean;

  /** `log` is the path of the other text. */
  constructor(copy: StreamCopy, log: string) {
    this.#log = log;
    this.copy = copy;
    const pieces = copy
      .sealedFrames()
      .map(
        (frame): Piece => ({ start: frame.offset, end: frame.offset + frame.bytes, checksum: frame.textCrc32, frame }),
      );
    this.#hasExpired = pieces.length === 0 && copy.stream.forgotten === undefined;
    const { offset = 0, headBytes = 0, headCrc32, lastCrc32 } = copy.stream.fingerprint ?? {};
    if (pieces[0]?.start !== 0 && headBytes > 0 && headBytes <= offset)
      pieces.push({ start: 0, end: headBytes, checksum: headCrc32 });
    if (offset > 0) pieces.push({ start: Math.max(0, offset - CHECKED_BYTES), end: offset, checksum: lastCrc32 });
    const { fingerprint, forgotten } = copy.stream;
    // A copy can end in forgotten lines, after which the stream has grown.
    const outlines =
      forgotten === undefined ? [] : fingerprint === undefined ? [forgotten.first, forgotten.last] : [forgotten.last];
    for (const outline of outlines.filter(({ end }) => end !== offset))
      if (!pieces.some((one) => (one.frame ?? one.outline) && one.start < outline.end && outline.start < one.end))
        pieces.push({ start: outline.start, end: outline.end, checksum: undefined, outline });
    this.#pieces = pieces.sort((left, right) => left.end - right.end).reverse();
  }

  /** Whether more of the other text would change nothing. */
  get isDecided(): boolean {
    return this.#diverges || this.#pieces.length === 0;
  }

  get proof(): Proof {
    const rest = this.#lineBytes > this.#sharedBytes ? "unproven" : "shorter";
    const outcome = this.#diverges ? "diverges" : this.#pieces.length === 0 ? "whole" : rest;
    return {
      outcome,
      sharedBytes: this.#diverges ? this.#provenBytes : this.#sharedBytes,
      hasTime: this.#times !== undefined,
      hasTwoTimes: hasTwoTimes(this.#times),
      hasExpired: this.#hasExpired,
      unreadableAt: this.#unreadableAt,
    };
  }

  /** Compares the next bytes of the other text. */
  async take(bytes: Buffer, isLast: boolean): Promise<void> {
    if (this.isDecided) return;
    if (this.#start + this.#window.length === 0) this.#compareUnkeptHead(bytes);
    this.#window = Buffer.concat([this.#window, bytes]);
    const end = this.#start + this.#window.length;
    if (bytes.includes("\n")) this.#lineBytes = end - bytes.length + bytes.lastIndexOf("\n") + 1;
    for (let piece = this.#pieces.at(-1); piece !== undefined && !this.#diverges; piece = this.#pieces.at(-1)) {
      if (piece.end > end && !isLast) break;
      await this.#compare(piece, this.#window.subarray(piece.start - this.#start, piece.end - this.#start));
      if (piece.end > end) break;
      this.#pieces.pop();
    }
    const start = Math.max(this.#start, Math.min(end, this.#pieces.at(-1)?.start ?? end) - CHECKED_BYTES);
    [this.#window, this.#start] = [this.#window.subarray(start - this.#start), start];
  }

  /** The sample of a short stream's start includes the lines that were seen but not kept. Their timestamps are a witness too. */
  #compareUnkeptHead(bytes: Buffer): void {
    const { offset = 0, headBytes = 0, headCrc32 } = this.copy.stream.fingerprint ?? {};
    const head = bytes.subarray(0, headBytes);
    if (headBytes > offset && crc32(head) === headCrc32) this.#share(0, this.#timesIn(head, 0));
  }

  /** Two logs can have lines of the same size and time, so an outline is a witness only within one log. */
  #compareOutline({ start, end, times }: Outline, other: Buffer): void {
    if (other.length < end - start) return;
    const found = outlineOf(other, start, this.copy.recordFormat).times;
    const isSameLog = unrotatedPath(this.#log) === unrotatedPath(this.copy.stream.log);
    if (other.at(-1) !== NEWLINE || found?.[0] !== times?.[0] || found?.[1] !== times?.[1])
      this.#diverges = this.copy.stream.fingerprint === undefined;
    else this.#share(end, isSameLog ? times : undefined, false);
  }

  async #compare({ start, end, checksum, frame, outline }: Piece, other: Buffer): Promise<void> {
    if (outline !== undefined) return this.#compareOutline(outline, other);
    const isWhole = other.length === end - start;
    // The sample of the start ends anywhere.
    const lineEnd = frame === undefined && this.#pieces.length > 1 ? start + other.lastIndexOf("\n") + 1 : end;
    if (isWhole && crc32(other) === checksum) return this.#share(lineEnd, this.#timesIn(other, start));
    if (end <= this.#sharedBytes || other.length === 0) return;
    const own = frame && (await textOf(frame));
    if (frame === undefined || own === undefined) {
      this.#unreadableAt ??= frame?.offset;
      this.#diverges = isWhole && checksum !== undefined && frame?.holes === undefined;
      return;
    }
    let count = 0;
    for (const range of coverageOf([{ ...frame, offset: 0 }])) {
      const part = other.subarray(range.start, range.end);
      this.#diverges = !part.equals(own.subarray(range.start, range.start + part.length));
      const equal = this.#diverges
        ? part.subarray(
            0,
            part.findIndex((byte, at) => byte !== own[range.start + at]),
          )
        : part;
      // A hole is not shared if the line after it differs.
      if (!this.#diverges || equal.includes(NEWLINE)) count = Math.min(other.length, range.start + equal.length);
      if (this.#diverges) break;
    }
    const lines = count === own.length ? other : other.subarray(0, other.subarray(0, count).lastIndexOf("\n") + 1);
    if (lines.length > 0) this.#share(start + lines.length, this.#timesIn(lines, start));
  }

  /** The bounds of a frame would include its forgotten records. */
  #timesIn(text: Buffer, start: number): TimeBounds | undefined {
    return hasTwoTimes(this.#times) ? undefined : this.copy.boundsOf(text, start);
  }

  #share(end: number, times: TimeBounds | undefined, isProven = true): void {
    if (isProven) this.#provenBytes = Math.max(this.#provenBytes, end);
    this.#sharedBytes = Math.max(this.#sharedBytes, end);
    const [min, max] = this.#times ?? times ?? [0, 0];
    if (times !== undefined) this.#times = [Math.min(min, times[0]), Math.max(max, times[1])];
  }
}
