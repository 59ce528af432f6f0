/** Divides a batch where NUL bytes separate a partial line from the next record. See formats/lines/nul-runs.ts. */

import type { Batch } from "../../batches/batch.js";
import { LINE_BYTES } from "../../kernels/layout.js";

const NEWLINE = 0x0a;
/** The offset of the end in the entry of a line, and of the line count in that of a record. */
const SECOND_WORD = 4;

/** Moves each part in turn to the start of the batch, and calls `run`. Returns the sum of its results. */
export function runBetweenNuls(
  { kernels: { call, memory }, lines, records, joinedTexts }: Batch,
  rows: number,
  run: (rows: number, linesBefore: number) => number,
): number {
  let [left, linesBefore, total] = [rows, 0, 0];
  for (let cut = call.findNulRun(lines, left) >>> 0; cut !== 0; cut = call.findNulRun(lines, left) >>> 0) {
    let entry = 0;
    while (memory.view.getUint32(lines + entry + SECOND_WORD, true) < cut) entry += LINE_BYTES;
    const laterLines = memory.bytes.slice(lines + entry, lines + left * LINE_BYTES);
    const laterRecords = memory.bytes.slice(records + entry, records + left * LINE_BYTES);
    const laterTexts = memory.bytes.slice(joinedTexts + entry, joinedTexts + left * LINE_BYTES);
    const text = memory.bytes.subarray(memory.view.getUint32(lines, true), cut);
    const newlines = text.reduce((count, byte) => count + Number(byte === NEWLINE), 0);
    memory.view.setUint32(lines + entry + SECOND_WORD, cut, true);
    memory.view.setUint32(records + entry, cut, true);
    memory.view.setUint32(records + entry + SECOND_WORD, 1, true);
    total += run(entry / LINE_BYTES + 1, linesBefore);
    memory.bytes.set(laterLines, lines);
    memory.bytes.set(laterRecords, records);
    memory.bytes.set(laterTexts, joinedTexts);
    memory.view.setBigUint64(joinedTexts, 0n, true);
    memory.view.setUint32(lines, cut, true);
    left -= entry / LINE_BYTES;
    linesBefore += newlines;
  }
  return total + run(left, linesBefore);
}
