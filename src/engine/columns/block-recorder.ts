/** Collects the parser's output while the text of a block is scanned. */

import { definedOnly } from "../../base/defined-only.js";
import { mergeDropped } from "../../job/dropped-values.js";
import { mergeFindings } from "../../job/findings.js";
import type { Batch } from "../batches/batch.js";
import type { ScanFailures } from "../batches/step.js";
import { REPEATED_TEXT } from "../operators/repeated-message-rule.js";
import { NO_FAILURES } from "./block-failures.js";
import { type LeafCounters, type LeafFailures, OFFSETS, PARSED, type RecordedColumn } from "./column-cache.js";
import { ColumnEncoder } from "./column-encoder.js";
import type { PlanColumn } from "./plan-columns.js";

export class BlockRecorder {
  readonly leaves: LeafCounters[] = [];
  readonly failures: LeafFailures[] = [];
  areAllParsed = true;
  readonly #batch: Batch;
  readonly #encoders: readonly (PlanColumn & { readonly encoder: ColumnEncoder })[];
  #leaf = { rows: 0, unparsed: 0, hasStrays: false, ...NO_FAILURES };

  /** Whether the current leaf may have a line that stands for several. Undefined for a format without such lines. */
  #hasRepeats: boolean | undefined;

  constructor(batch: Batch, columns: readonly PlanColumn[], isSyslog: boolean) {
    this.#hasRepeats = isSyslog ? false : undefined;
    const live = batch.shared("live rows", () => batch.newColumnOver("bool", batch.live));
    const all: readonly PlanColumn[] = [...columns, { key: PARSED, name: "", column: live }];
    this.#batch = batch;
    this.#encoders = all.map((one) => {
      // Offsets ascend, so they are encoded like timestamps.
      const column = one.key === OFFSETS ? { ...one.column, type: "timestamp" as const } : one.column;
      const hasAllRows = one.key === OFFSETS || one.key === PARSED;
      return { ...one, encoder: new ColumnEncoder(batch.kernels, column, hasAllRows ? 0 : batch.live) };
    });
  }

  /** Parses a batch, and adds it to the current leaf. `failures` must have no dropped values yet. */
  record(parse: () => boolean, rows: number, failures: ScanFailures): void {
    const { kernels, live } = this.#batch;
    const { unparsed, malformedFields } = failures;
    if (this.#hasRepeats === false) this.#hasRepeats = this.#textOf(rows).includes(REPEATED_TEXT);
    const hasStrays = parse();
    const leaf = this.#leaf;
    leaf.hasStrays ||= hasStrays;
    const found = failures.mismatches.map(({ field, tokenClass }) => ({ field, tokenClass, position: 0 }));
    leaf.rows += rows;
    leaf.unparsed += failures.unparsed - unparsed;
    leaf.malformedFields += failures.malformedFields - malformedFields;
    leaf.findings = mergeFindings(leaf.findings, found);
    leaf.dropped = mergeDropped(leaf.dropped, failures.dropped);
    this.areAllParsed &&= !kernels.memory.texts.subarray(live, live + rows).includes(0);
    for (const { encoder } of this.#encoders) encoder.add(rows);
  }

  /** Returns the text from the first line of a batch to its last. Call it before the tokenizer advances the cursors. */
  #textOf(rows: number): Buffer {
    const { kernels, lines } = this.#batch;
    const { view, texts } = kernels.memory;
    const bounds = new Uint32Array(view.buffer, lines, 2 * rows);
    return texts.subarray(bounds[0], bounds.at(-1));
  }

  endLeaf(lines: number, bytes: number): void {
    const { rows, unparsed, hasStrays, ...failures } = this.#leaf;
    this.leaves.push({ rows, lines, bytes, unparsed, hasStrays, ...definedOnly({ hasRepeats: this.#hasRepeats }) });
    this.#hasRepeats &&= false;
    this.failures.push(failures);
    this.#leaf = { rows: 0, unparsed: 0, hasStrays: false, ...NO_FAILURES };
  }

  finish(filePosition: bigint): readonly RecordedColumn[] {
    return this.#encoders
      .filter(({ key }) => key !== PARSED || !this.areAllParsed)
      .map(({ key, name, encoder, isPosition }) => ({
        key,
        name,
        encoded: encoder.finish(isPosition ? filePosition : 0n),
      }));
  }

  release(): void {
    for (const { encoder } of this.#encoders) encoder.release();
  }
}
