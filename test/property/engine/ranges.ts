/**
 * The invariant for records: any split into ranges and reads gives the records of the whole text, and counts each line
 * once.
 */

import fc from "fast-check";
import { expect } from "vitest";
import type { Batch } from "../../../src/engine/batches/batch.js";
import { splitLines } from "../../../src/engine/formats/lines/lines.js";
import { type SplitRule, splitRecords } from "../../../src/engine/formats/parsing/split-records.js";
import type { RowKind } from "../../../src/engine/formats/steps/line-splitter.js";
import type { Kernels } from "../../../src/engine/kernels/kernels.js";
import { LineReader } from "../../../src/engine/operators/line-reader.js";
import { memoryReader } from "../../unit/engine/plans.js";

interface FoundRecord {
  readonly start: number;
  readonly text: string;
  readonly lines: number;
}

/** A range's records. `lines` and `bytes` are the counts attributed to it. */
interface RangeRead {
  readonly records: readonly FoundRecord[];
  readonly lines: number;
  readonly bytes: number;
}

export type ReadRange = (bytes: Uint8Array, start: number, end: number, maxBytes: number) => RangeRead;

/** Reads the records of ranges. `textOf` returns the start and exclusive end of a row's text. */
export function rangeReader(
  kernels: Kernels,
  batch: Batch,
  kind: RowKind,
  textOf: (row: number, word: (address: number) => number) => readonly [number, number],
): ReadRange {
  const reader = new LineReader(kernels, batch.lines, batch.records);
  const { memory } = kernels;
  const word = (address: number): number => memory.view.getUint32(address, true);
  return (bytes, start, end, maxBytes) => {
    const records: FoundRecord[] = [];
    let [lines, counted] = [0, 0];
    const onBatch = (rows: number, textBytes: number, origin: number, skipped: number): void => {
      lines += rows + skipped;
      counted += textBytes;
      for (let row = 0; row < rows; row += 1) {
        records.push({
          start: word(batch.lines + row * 8) + origin,
          text: Buffer.from(memory.bytes.subarray(...textOf(row, word))).toString("latin1"),
          lines: word(batch.records + row * 8 + 4),
        });
      }
    };
    reader.read(memoryReader(bytes, maxBytes), { start, end, scanSize: bytes.length }, { onBatch }, kind);
    return { records, lines, bytes: counted };
  };
}

export function expectSameInAnySplit(
  text: fc.Arbitrary<Uint8Array>,
  read: ReadRange,
  rule: SplitRule,
  numRuns: number,
): void {
  const cutPlaces = fc.array(fc.nat(), { maxLength: 5 });
  fc.assert(
    fc.property(text, cutPlaces, fc.integer({ min: 1, max: 900 }), (bytes, cuts, maxBytes) => {
      const lines = splitLines(bytes);
      const expected = splitRecords(rule, bytes).map(({ first, text: all, lines: count }) => ({
        start: first.byteOffset - bytes.byteOffset,
        text: Buffer.from(all).toString("latin1"),
        lines: count,
      }));
      const borders = [0, ...cuts.map((cut) => cut % (bytes.length + 1)).sort((a, b) => a - b), bytes.length];
      const parts = borders.slice(1).map((end, index) => read(bytes, borders[index] ?? 0, end, maxBytes));
      expect(parts.flatMap(({ records }) => records)).toEqual(expected);
      expect(parts.reduce((sum, part) => sum + part.lines, 0)).toBe(lines.length);
      expect(parts.reduce((sum, part) => sum + part.bytes, 0)).toBe(bytes.length);
    }),
    { numRuns },
  );
}
