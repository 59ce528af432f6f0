/**
 * Scans a range of a log that has stored columns. Each leaf is computed from columns, skipped because its columns rule out a
 * match, or read as text. Stored values are loaded into the parser's own buffers, so the same operators run in every case.
 */

import { type DroppedValues, mergeDropped } from "../../job/dropped-values.js";
import { mergeFindings } from "../../job/findings.js";
import type { ByteRange } from "../../job/tree.js";
import type { Batch } from "../batches/batch.js";
import { noFailures, type ScanFailures } from "../batches/step.js";
import { isSyslog } from "../formats/definitions/mixed-formats.js";
import { IGNORED_LINE } from "../formats/model/pick.js";
import type { LineRange } from "../formats/steps/line-splitter.js";
import { BATCH_ROWS } from "../kernels/layout.js";
import type { BatchProgram } from "../pipeline/batch-program.js";
import { failuresOf, isClean, NO_FAILURES, withFailures } from "./block-failures.js";
import { BlockRecorder } from "./block-recorder.js";
import {
  BLOCK_LEAVES,
  BLOCK_REACH_BYTES,
  type ColumnCache,
  type LeafCounters,
  type LeafFailures,
  PARSED,
  type StoredBlock,
} from "./column-cache.js";
import { ColumnDecoder } from "./column-decoder.js";
import type { PlanColumn, PlanColumns, StoredFilter } from "./plan-columns.js";

/** Each takes about 1 MiB of memory while it is recorded. A wider plan stores only the columns of its filter. */
const MAX_RECORDED_COLUMNS = 24;

/** The running totals of a scan. */
export interface ScanTally {
  lines: number;
  bytes: number;
  /** The rows that passed the filter. */
  answered: number;
  /** Set if the operators did not receive every row. */
  isPartial: boolean;
  readonly failures: ScanFailures;
}

export interface BlockScanContext {
  readonly batch: Batch;
  readonly program: BatchProgram;
  readonly plan: PlanColumns;
  readonly cache: ColumnCache;
  readonly filePosition: bigint;
  readonly tally: ScanTally;
  /** Scans a part of the range as text, and adds it to the tally. */
  scanText(part: ByteRange): void;
  /** Called after each batch of stored rows. */
  keepBounded(): void;
  onProgress(doneBytes: number): void;
}

/** Fills the batch with some rows of a block. */
type LoadRows = (from: number, count: number) => void;

export class BlockScan {
  readonly #context: BlockScanContext;
  readonly #range: LineRange;
  /** Whether the records that did not parse are rows. */
  readonly #readsAll: boolean;
  readonly #decoders: ColumnDecoder[] = [];

  constructor(context: BlockScanContext, range: LineRange) {
    this.#context = context;
    this.#range = range;
    this.#readsAll = context.program.parts.plans[0]?.withUnparsed === true;
  }

  run(): void {
    const { cache, plan } = this.#context;
    const { start, scanSize } = this.#range;
    const [end, blockBytes] = [Math.min(this.#range.end, scanSize), BLOCK_LEAVES * cache.leafBytes];
    for (let origin = start - (start % blockBytes); origin < end; origin += blockBytes) {
      const part = { start: Math.max(start, origin), end: Math.min(end, origin + blockBytes) };
      const isWhole = part.start === origin && part.end === Math.min(scanSize, origin + blockBytes);
      const found = cache.open(plan.layout, origin);
      try {
        // Text that was appended since may continue the block's last record.
        const reach = part.end + BLOCK_REACH_BYTES;
        const block = found && Math.min(found.head.scanSize, reach) === Math.min(scanSize, reach) ? found : undefined;
        if (isWhole && this.#record(part, block)) continue;
        const outcome = block && this.#scanStored(block, origin, part);
        if (outcome === "done" || (outcome === "damaged" && isWhole && this.#record(part, undefined))) continue;
        this.#context.scanText(part);
      } finally {
        found?.close();
        for (const decoder of this.#decoders.splice(0)) decoder.release();
      }
    }
  }

  /** Returns the columns that would speed up the next such scan, or undefined if no block can. */
  #usefulColumns(block: StoredBlock | undefined): readonly PlanColumn[] | undefined {
    const {
      plan,
      cache: { omitted },
    } = this.#context;
    const fits = (key: string): boolean => block?.isRefused(key) !== true;
    if (!fits(PARSED)) return undefined;
    if (omitted !== undefined) return plan.columns.filter(({ key, name }) => fits(key) && !omitted.has(name));
    const isComplete = !plan.needsText && plan.columns.every(({ key }) => fits(key));
    const columns =
      isComplete && plan.columns.length <= MAX_RECORDED_COLUMNS ? plan.columns : plan.filterOver(fits)?.columns;
    return columns?.slice(0, MAX_RECORDED_COLUMNS);
  }

  /** Scans the text of a whole block, and stores what `known` lacks. Returns false, without scanning, if there is nothing to store. */
  #record({ start, end }: ByteRange, known: StoredBlock | undefined): boolean {
    const { batch, program, plan, cache, tally, filePosition } = this.#context;
    const useful = program.needle === undefined ? this.#usefulColumns(known) : undefined;
    if (useful === undefined) return false;
    const missing = useful.filter(
      ({ key }, at) => !known?.has(key) && useful.findIndex((one) => one.key === key) === at,
    );
    const isKnown = known !== undefined && missing.length === 0 && failuresOf(known.head, plan.keys) !== undefined;
    if (isKnown || !cache.accepts(start)) return false;
    const recorder = new BlockRecorder(batch, missing, isSyslog(program.parts.format));
    program.recorder = recorder;
    try {
      for (let at = start; at < end; at += cache.leafBytes) {
        const { lines, bytes } = tally;
        this.#context.scanText({ start: at, end: Math.min(end, at + cache.leafBytes) });
        recorder.endLeaf(tally.lines - lines, tally.bytes - bytes);
      }
      const { leaves, areAllParsed, failures } = recorder;
      // Such a leaf may have a line that ends beyond the block's reach.
      if (leaves.some(({ bytes }) => bytes >= BLOCK_REACH_BYTES)) return true;
      const same = JSON.stringify(known?.head.leaves) === JSON.stringify(leaves) ? known : undefined;
      const head = same?.head ?? { scanSize: this.#range.scanSize, leaves, areAllParsed, clean: [], failures: [] };
      cache.write(plan.layout, start, withFailures(head, plan.keys, failures), recorder.finish(filePosition), same);
      return true;
    } finally {
      program.recorder = undefined;
      recorder.release();
    }
  }

  /** Scans a part of the block that starts at `origin`. Unless the outcome is `done`, nothing has been scanned. */
  #scanStored(block: StoredBlock, origin: number, part: ByteRange): "done" | "insufficient" | "damaged" {
    const {
      plan,
      program,
      tally,
      cache: { leafBytes },
    } = this.#context;
    const failures = failuresOf(block.head, plan.keys);
    const isComplete = !plan.needsText && plan.columns.every(({ key }) => block.has(key));
    const filter = isComplete ? undefined : plan.filterOver((key) => block.has(key));
    if (failures === undefined || block.isRefused(PARSED) || (!isComplete && filter === undefined))
      return "insufficient";
    if (!block.head.areAllParsed && program.parts.names.includes(IGNORED_LINE)) return "insufficient";
    const load = this.#decode(block, (filter ?? plan).columns);
    if (load === undefined) return "damaged";
    let [firstRow, textStart] = [0, part.start];
    for (const [index, leaf] of block.head.leaves.entries()) {
      const start = origin + index * leafBytes;
      const end = Math.min(start + leafBytes, this.#range.scanSize);
      const [rows, own] = [{ start: firstRow, end: firstRow + leaf.rows }, failures[index] ?? NO_FAILURES];
      firstRow = rows.end;
      if (start < part.start || start >= end || end > part.end || !this.#canReplay(own)) continue;
      // A block has no values for lines that do not parse.
      if (leaf.unparsed > 0 && program.readsStrays) continue;
      if (leaf.unparsed > 0 && (program.readsUnparsedTraces || program.nearMisses?.counts("unparsed"))) continue;
      if (leaf.hasStrays === true && program.nearMisses?.counts("foreign")) continue;
      if (leaf.hasRepeats !== false && program.nearMisses?.counts("repeated")) continue;
      const nearMisses = filter === undefined ? [] : this.#nearMissesIfNoMatch(filter, load, rows);
      if (nearMisses === undefined) continue;
      if (textStart < start) this.#context.scanText({ start: textStart, end: start });
      textStart = end;
      if (filter === undefined) this.#runRows(load, rows);
      else this.#context.tally.isPartial = true;
      this.#count(leaf, own);
      tally.failures.dropped = mergeDropped(tally.failures.dropped, nearMisses);
      this.#context.onProgress(end - this.#range.start);
    }
    if (textStart < part.end) this.#context.scanText({ start: textStart, end: part.end });
    return "done";
  }

  /** With a prefilter, only some rows count. Stored findings have no positions. */
  #canReplay(failures: LeafFailures): boolean {
    const { needle, isLimitedByPosition } = this.#context.program;
    return needle === undefined ? !isLimitedByPosition || failures.findings.length === 0 : isClean(failures);
  }

  /** Returns undefined if a column is damaged. */
  #decode(block: StoredBlock, columns: readonly PlanColumn[]): LoadRows | undefined {
    const { batch, program, filePosition } = this.#context;
    const { kernels, live } = batch;
    const rows = block.head.leaves.reduce((sum, leaf) => sum + leaf.rows, 0);
    const parsed = batch.shared("parsed rows", () => batch.newColumn("bool"));
    const allLive = batch.shared("all rows", () => batch.storeBytes(new Uint8Array(BATCH_ROWS).fill(1)));
    const needsParsed = !block.head.areAllParsed && (!this.#readsAll || program.nearMisses !== undefined);
    const all: readonly PlanColumn[] = needsParsed ? [...columns, { key: PARSED, name: "", column: parsed }] : columns;
    for (const { key, column, isPosition } of all) {
      const encoded = block.read(key);
      if (encoded === undefined) return undefined;
      this.#decoders.push(new ColumnDecoder(batch, column, encoded, rows, isPosition ? filePosition : 0n));
    }
    return (from, count) => {
      program.clearIgnored();
      for (const decoder of this.#decoders) decoder.load(from, count);
      kernels.call.copyMemory(live, allLive, count);
      if (!needsParsed) return;
      kernels.call.keepTrue(parsed.vector, live, count);
      if (!this.#readsAll) return;
      program.nearMisses?.markParsed(count, undefined);
      kernels.call.copyMemory(live, allLive, count);
    };
  }

  #runRows(load: LoadRows, { start, end }: ByteRange): void {
    const { batch, program, tally } = this.#context;
    batch.isStored = true;
    for (let row = start; row < end; row += program.batchRows) {
      const count = Math.min(program.batchRows, end - row);
      load(row, count);
      tally.answered += program.runParsed(count, tally.failures);
      this.#context.keepBounded();
    }
    batch.isStored = false;
  }

  /**
   * Returns the near misses among some rows, or undefined if their text must be read. That is the case if a row may match, if a
   * condition counts a failure, or if the stored columns do not show whether a row is a near miss.
   */
  #nearMissesIfNoMatch(
    { steps, columns }: StoredFilter,
    load: LoadRows,
    { start, end }: ByteRange,
  ): readonly DroppedValues[] | undefined {
    const { batch, program } = this.#context;
    const failures = noFailures();
    const isFilled = (field: string): boolean =>
      program.parts.fields.isUniform(field) || columns.some(({ name }) => name === field);
    let nearMisses: readonly DroppedValues[] = [];
    for (let row = start; row < end; row += program.batchRows) {
      const count = Math.min(program.batchRows, end - row);
      load(row, count);
      const found = program.nearMisses === undefined ? [] : program.nearMisses.find(count, isFilled);
      for (const step of steps) step(count, failures);
      if (found === undefined || batch.hasLiveRow(count) || !isClean(failures)) return undefined;
      nearMisses = mergeDropped(nearMisses, found);
    }
    return nearMisses;
  }

  #count({ lines, bytes, unparsed }: LeafCounters, { malformedFields, findings, dropped = [] }: LeafFailures): void {
    const { tally, program } = this.#context;
    tally.lines += lines;
    tally.bytes += bytes;
    if (!this.#readsAll) tally.failures.unparsed += unparsed;
    tally.failures.malformedFields += malformedFields;
    tally.failures.findings = mergeFindings(tally.failures.findings, findings);
    tally.failures.dropped = mergeDropped(tally.failures.dropped, dropped);
    program.zoneMap?.addFailures(malformedFields, dropped);
  }
}
