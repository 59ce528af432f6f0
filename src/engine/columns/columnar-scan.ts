/**
 * Scans the row groups of a columnar file. A batch is loaded into the parser's buffers if that provably equals parsing it, and is
 * otherwise printed as JSON lines. Both ways count the bytes of those lines.
 */

import { assert } from "../../base/assert.js";
import type { Batch } from "../batches/batch.js";
import { isRequired } from "../formats/model/field-dependencies.js";
import { BATCH_ROWS } from "../kernels/layout.js";
import type { BatchProgram } from "../pipeline/batch-program.js";
import { POSITION_FILE_BYTES } from "../plan.js";
import type { BlockScanContext } from "./block-scan.js";
import { bindCells, type CellBinding, timeUnitsOf } from "./cell-bindings.js";
import type { CellBatch, Cells, ColumnarFile, FilePart } from "./columnar-file.js";
import { isExcluded, timesOf } from "./excluded-groups.js";

interface ColumnarScanContext extends Omit<BlockScanContext, "plan" | "cache" | "scanText"> {
  /** Scans lines that start at `offset` in the file's text, and adds them to the tally. */
  scanLines(text: Uint8Array, offset: number): void;
  isEnough(): boolean;
}

/** Whether each row of a columnar file is a record that parses, whatever the other rows are. */
export function hasIndependentRows({
  parts: { format },
  records,
  joiner,
  inheritedTimes,
  sample,
}: BatchProgram): boolean {
  const [record, ...rest] = [...format.required, ...format.optional];
  // No row is part of a crash.
  const joining = records?.crashes?.isLinewise === true ? undefined : records;
  if (
    record?.kind !== "json" ||
    rest.length > 0 ||
    (format.others ?? joining ?? joiner ?? inheritedTimes ?? sample) !== undefined
  )
    return false;
  return !record.fields.some((field) => field.isRequired === true) && !format.derivations.some(isRequired);
}

/** Returns false if the batch must be parsed. */
function load({ kernels: { call } }: Batch, bindings: readonly CellBinding[], { rows, columns }: CellBatch): boolean {
  const cellsAt = (index: number): Cells => {
    const column = columns[index];
    assert(column !== undefined, "a batch has all columns of its file");
    return column;
  };
  for (const { target, source, index, required } of bindings) {
    const { cells, nulls, isTyped } = cellsAt(index);
    if (!isTyped || required.some((other) => call.countNulls(cellsAt(other).nulls, rows) > 0)) return false;
    const exponent =
      target.type === "timestamp"
        ? timeUnitsOf(source).find(({ least, limit }) => call.areCellsWithin(cells, rows, least, limit))?.exponent
        : 0;
    if (exponent === undefined) return false;
    call.loadCells(cells, nulls, exponent, target.vector, rows);
  }
  return true;
}

function runLoaded(context: ColumnarScanContext, { rows, textBytes }: CellBatch, offset: number): void {
  const { batch, program, tally, filePosition } = context;
  const { call } = batch.kernels;
  const allLive = batch.shared("all rows", () => batch.storeBytes(new Uint8Array(BATCH_ROWS).fill(1)));
  call.copyMemory(batch.live, allLive, rows);
  for (const { vector } of program.parts.positions) call.positionRows(filePosition + BigInt(offset), vector, rows);
  program.clearIgnored();
  batch.isStored = true;
  tally.answered += program.runParsed(rows, tally.failures);
  batch.isStored = false;
  tally.lines += rows;
  tally.bytes += textBytes;
  context.keepBounded();
}

/** A skipped row group adds its rows to the tally, but no bytes. Propagates the file's errors. */
export function scanColumnar(
  context: ColumnarScanContext,
  file: ColumnarFile,
  part: FilePart = { index: 0, count: 1 },
): void {
  const { batch, program, tally } = context;
  // Other plans use positions only to order rows.
  const needsOffsets =
    program.parts.fields.offset !== undefined || program.parts.plans.some(({ code }) => code !== undefined);
  const count = needsOffsets ? 1 : part.count;
  const firstGroupOf = (index: number): number => Math.ceil((index * file.groups.length) / count);
  const origin = part.index * Math.floor(POSITION_FILE_BYTES / count);
  const bindings = bindCells(program, file.columns);
  for (const group of file.groups.slice(firstGroupOf(part.index), firstGroupOf(part.index + 1))) {
    if (bindings !== undefined && isExcluded(program, bindings, group)) {
      tally.lines += group.rows;
      program.zoneMap?.addSkipped((time) => timesOf(time, bindings, group));
      continue;
    }
    for (const cells of group.batches(program.batchRows)) {
      if (bindings !== undefined && load(batch, bindings, cells)) runLoaded(context, cells, origin + tally.bytes);
      else context.scanLines(cells.print(), origin + tally.bytes);
      context.onProgress(tally.bytes);
      if (context.isEnough()) return;
    }
  }
}
