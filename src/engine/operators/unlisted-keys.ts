/**
 * Finds the keys of JSON and logfmt records that their format does not list, for `SELECT *`. The parser marks the rows that have
 * one. Those that pass the filter are tokenized again here, and each key becomes a finding, which adds a column and restarts the query.
 */

import { UNLISTED_KEY_CLASS } from "../../job/findings.js";
import type { Batch } from "../batches/batch.js";
import type { ScanFailures } from "../batches/step.js";
import { MAX_COLUMNS } from "../formats/inference/infer-records.js";
import { knownLines } from "../formats/inference/known-lines.js";
import { keyedSpecOf } from "../formats/inference/record-keys.js";
import { classOfToken } from "../formats/inference/token-classes.js";
import { jsonTokens, logfmtTokens, pathKey } from "../formats/lines/tokens.js";
import type { Format } from "../formats/model/format.js";
import { unicodeOf } from "../formats/model/latin1.js";
import type { Address } from "../kernels/kernel-exports.js";
import { BATCH_ROWS, LINE_BYTES } from "../kernels/layout.js";

/** After this many lines of a batch have added nothing, a pattern recognizes such lines faster than the tokenizer. */
const WASTED_LINES_PER_PATTERN = 64;
/** With more keys, compiling the pattern takes longer than tokenizing a batch. */
const MAX_PATTERN_KEYS = 200;
const NO_TOKENS = Buffer.alloc(BATCH_ROWS);

/** The addresses of the token kinds of a `KeySlot`, and of the flag that says whether they are valid. */
type WatchedSlot = Readonly<Record<"kinds" | "usedFlag", Address>>;

export class UnlistedKeys {
  /** The paths that the format lists. */
  readonly listed: readonly (readonly string[])[];
  readonly #batch: Batch;
  readonly #kind: "json" | "logfmt";
  readonly #listedKeys: ReadonlySet<string>;
  /** The span of each row's record, saved before the parser consumes it. */
  readonly #records: Address;
  /** The slots that receive only the values of unlisted keys. */
  #slots: readonly WatchedSlot[] = [];
  /** The rows of the current batch that have an unlisted key. */
  readonly #marked = new Set<number>();

  /** Returns undefined unless the format is JSON or logfmt, and has room for more columns. */
  static of(batch: Batch, format: Format): UnlistedKeys | undefined {
    const spec = keyedSpecOf(format.name);
    if (spec === undefined || spec.columns.length >= MAX_COLUMNS) return undefined;
    const listed = spec.columns.map(({ path }) => path);
    return new UnlistedKeys(batch, spec.kind, listed);
  }

  private constructor(batch: Batch, kind: "json" | "logfmt", listed: readonly (readonly string[])[]) {
    this.listed = listed;
    this.#batch = batch;
    this.#kind = kind;
    this.#listedKeys = new Set(listed.map(pathKey));
    this.#records = batch.kernels.memory.allocate(BATCH_ROWS * LINE_BYTES).address;
  }

  watch(slots: readonly WatchedSlot[]): void {
    this.#slots = slots;
  }

  /** Call this before the parser. */
  saveRecords(rows: number): void {
    this.#batch.kernels.call.copyMemory(this.#records, this.#batch.lines, rows * LINE_BYTES);
  }

  /** Call this once `live` has the rows that parsed. */
  markRows(rows: number): void {
    const { bytes } = this.#batch.kernels.memory;
    this.#marked.clear();
    for (const { kinds, usedFlag } of this.#slots) {
      if (bytes[usedFlag] === 0 || NO_TOKENS.compare(bytes, kinds, kinds + rows, 0, rows) === 0) continue;
      for (let row = 0; row < rows; row += 1) {
        if (bytes[kinds + row] !== 0 && bytes[this.#batch.live + row] !== 0) this.#marked.add(row);
      }
    }
  }

  /** Reports the unlisted keys of the live rows, with the classes of their values. */
  report(failures: ScanFailures): void {
    if (this.#marked.size === 0) return;
    const { bytes } = this.#batch.kernels.memory;
    const rows = [...this.#marked].filter((row) => bytes[this.#batch.live + row] !== 0);
    const classes = new Map<string, number>();
    let known: RegExp | undefined;
    let wasted = 0;
    for (const row of rows.sort((left, right) => left - right)) {
      // Some logs use IDs as keys.
      if (failures.findings.length + failures.mismatches.length > 2 * MAX_COLUMNS) break;
      const record = this.#recordAt(row);
      if (known?.test(record) === true || this.#reportRecord(record, row, classes, failures)) continue;
      wasted += 1;
      const isWorthPattern = wasted % WASTED_LINES_PER_PATTERN === 0 && wasted <= 4 * WASTED_LINES_PER_PATTERN;
      if (isWorthPattern && classes.size > 0 && classes.size <= MAX_PATTERN_KEYS)
        known = knownLines(this.#kind, classes);
    }
    this.#marked.clear();
  }

  /** `classes` has the token classes of each key in the batch so far. Returns whether the record added to it. */
  #reportRecord(record: string, row: number, classes: Map<string, number>, failures: ScanFailures): boolean {
    let isNew = false;
    for (const [key, token] of (this.#kind === "json" ? jsonTokens : logfmtTokens)(record) ?? []) {
      // The members of an object are columns, and the object is not.
      if (token.kind === "nested" && token.text.startsWith("{")) continue;
      const [before, tokenClass] = [classes.get(key), classOfToken(token)];
      if (before !== undefined && (before | tokenClass) === before) continue;
      classes.set(key, (before ?? 0) | tokenClass);
      isNew = true;
      const field = pathKey((JSON.parse(key) as readonly string[]).map(unicodeOf));
      if (!this.#listedKeys.has(field))
        failures.mismatches.push({ field, tokenClass: UNLISTED_KEY_CLASS + tokenClass, row });
    }
    return isNew;
  }

  /** Returns a record as Latin-1. */
  #recordAt(row: number): string {
    const { view, bytes } = this.#batch.kernels.memory;
    const at = this.#records + row * LINE_BYTES;
    const [start, end] = [view.getUint32(at, true), view.getUint32(at + 4, true)];
    return Buffer.from(bytes.buffer, start, end - start).toString("latin1");
  }
}
