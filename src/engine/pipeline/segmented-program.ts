/**
 * Scans a range in which the format changes, running each line through the program of its segment. For a stream, which
 * is read sequentially, segments are discovered as their directives appear.
 */

import { assert } from "../../base/assert.js";
import { partitionPoint } from "../../base/binary-search.js";
import type { FormatSegment } from "../../job/format-segments.js";
import type { Batch } from "../batches/batch.js";
import type { ScanFailures } from "../batches/step.js";
import { directiveOf, segmentsFrom } from "../formats/definitions/changing-format.js";
import type { Address } from "../kernels/kernel-exports.js";
import { LINE_BYTES } from "../kernels/layout.js";
import type { UnparsedLine } from "../operators/first-unparsed.js";
import type { BatchProgram } from "./batch-program.js";

const NEWLINE = 0x0a;
/** Offset of `end` in a line entry. */
const LINE_END = 4;

export interface SegmentedRange {
  readonly segments: readonly FormatSegment[];
  /** Position of the file's first byte. */
  readonly filePosition: bigint;
  readonly isStream: boolean;
}

export class SegmentedProgram {
  /** No zone map is built for a range in which the format changes. */
  readonly zoneMap = undefined;
  readonly inheritedTimes = undefined;
  readonly needle = undefined;
  readonly records = undefined;
  /** See {@link BatchProgram.unparsed}. */
  unparsed: UnparsedLine | undefined;
  readonly #batch: Batch;
  readonly #range: SegmentedRange;
  readonly #programOf: (format: string) => BatchProgram;
  /** The prefix of a directive line. Undefined if all segments are known in advance. */
  readonly #directive: Uint8Array | undefined;
  #segments: readonly FormatSegment[];
  #origin: Parameters<BatchProgram["setOrigin"]> = ["", null];

  constructor(batch: Batch, range: SegmentedRange, programOf: (format: string) => BatchProgram) {
    this.#batch = batch;
    this.#range = range;
    this.#programOf = programOf;
    this.#segments = range.segments;
    const directive = range.isStream ? directiveOf(range.segments[0]?.format ?? "") : undefined;
    this.#directive = directive === undefined ? undefined : new TextEncoder().encode(directive);
  }

  setOrigin(...origin: Parameters<BatchProgram["setOrigin"]>): void {
    this.#origin = origin;
  }

  /** See {@link BatchProgram.run}. */
  run(rows: number, failures: ScanFailures, origin: bigint, mayHaveNuls: boolean, areObjects = false): number {
    const { memory } = this.#batch.kernels;
    const { lines } = this.#batch;
    const offset = Number(origin - this.#range.filePosition);
    if (this.#directive !== undefined) this.#discoverSegments(rows, offset, this.#directive);
    let matched = 0;
    let left = rows;
    const textStart = this.#lineStart(0);
    while (left > 0) {
      const at = this.#segments.findLastIndex(({ start }) => start <= offset + this.#lineStart(0));
      const segment = this.#segments[at];
      assert(segment !== undefined, "the first segment starts at the beginning of the file");
      const end = this.#segments[at + 1]?.start ?? Number.POSITIVE_INFINITY;
      const count = partitionPoint(left, (row) => this.#lineStart(row) < end - offset);
      // A program overwrites the batch's line entries, so save those of the later segments.
      const rest = memory.bytes.slice(lines + count * LINE_BYTES, lines + left * LINE_BYTES);
      const program = this.#programOf(segment.format);
      program.setOrigin(...this.#origin);
      const partStart = this.#lineStart(0);
      const previous = program.unparsed;
      matched += program.run(count, failures, origin, mayHaveNuls, areObjects);
      if (program.unparsed !== previous)
        this.#recordUnparsed(program.unparsed, memory.bytes.subarray(textStart, partStart));
      memory.bytes.set(rest, lines);
      left -= count;
    }
    return matched;
  }

  /** `before` is the batch text that precedes the segment. */
  #recordUnparsed(found: UnparsedLine | undefined, before: Uint8Array): void {
    if (found === undefined || this.unparsed !== undefined) return;
    const linesBefore = before.reduce((count, byte) => count + Number(byte === NEWLINE), 0);
    this.unparsed = { ...found, line: (found.line ?? 0) + linesBefore };
  }

  #lineStart(row: number): Address {
    return this.#batch.kernels.memory.view.getUint32(this.#batch.lines + row * LINE_BYTES, true);
  }

  #discoverSegments(rows: number, offset: number, directive: Uint8Array): void {
    const { bytes, view } = this.#batch.kernels.memory;
    const [first] = directive;
    for (let row = 0; row < rows; row += 1) {
      const start = this.#lineStart(row);
      if (bytes[start] !== first || !directive.every((byte, index) => bytes[start + index] === byte)) continue;
      const end = view.getUint32(this.#batch.lines + row * LINE_BYTES + LINE_END, true);
      const text = Buffer.from(bytes.slice(start, end)).toString("latin1");
      const last = this.#segments.at(-1);
      assert(last !== undefined, "the first segment starts at the beginning of the file");
      if (offset + start < last.start) continue;
      const added = segmentsFrom(last.format, [{ start: offset + start, text }]).slice(1);
      this.#segments = [...this.#segments, ...added];
    }
  }
}
