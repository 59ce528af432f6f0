/**
 * Dates a crash that has no time. At the end of a file that has grown there, it gets the modification time. Elsewhere, it gets the
 * time of the nearest line before it that has one, however far back that is.
 */

import { lazy } from "../../base/lazy.js";
import { DAY_MS } from "../../base/time-units.js";
import type { Batch, Column } from "../batches/batch.js";
import { markBytes } from "../byte-order-mark.js";
import { RECORD_TIME } from "../formats/canonical/canonical-fields.js";
import { canonicalOrigins } from "../formats/canonical/sources.js";
import { monthOf } from "../formats/definitions/known/yearless-logs.js";
import { NEWLINE, splitLines } from "../formats/lines/lines.js";
import { CRASH_REACH_BYTES, hasCrashRule } from "../formats/lines/record-shapes.js";
import { type Format, isWrapperTimed } from "../formats/model/format.js";
import { lineTime } from "../formats/parsing/parse-line.js";
import type { FieldColumns } from "../formats/steps/field-columns.js";
import type { Address } from "../kernels/kernel-exports.js";
import { LINE_BYTES, VECTOR } from "../kernels/layout.js";
import { SavedRows } from "./saved-rows.js";
import { TraceMarks } from "./trace-marks.js";

const HALF_YEAR_MS = 180 * DAY_MS;
/** The preceding record usually starts within this distance. */
const USUAL_BYTES = 2048;
/** A tail searches this far before the text that was appended. */
const MAX_EARLIER_BYTES = 4 * 1024 * 1024;

/** The text that a scan is splitting into rows. `LineReader` implements it. */
export interface ScannedText {
  /** Identifies the text that the offsets refer to. */
  readonly source: object | undefined;
  offsetOf(address: Address): number;
  /** Returns up to `length` bytes before an address, which may lie before the buffer. */
  textBefore(address: Address, length: number): Uint8Array;
  /** Whether only white space follows an address, up to the end of the file. */
  isAtEnd(address: Address): boolean;
}

/** What a range's file adds to its text. */
export interface CrashEvidence {
  /** If the text is a part of a log: returns up to `length` bytes that precede it. */
  readonly readBefore?: ((length: number) => Uint8Array) | undefined;
  /** See `ManifestFile.grewAtMs`. */
  readonly grewAtMs?: number | undefined;
}

/** The time of the last line before an offset that has one. */
interface Searched {
  readonly source: object | undefined;
  readonly offset: number;
  readonly micros: bigint | undefined;
}

export class CrashTimes {
  /** The rows of the latest batch that are crashes without a time of their own. */
  undatedRows: readonly number[] = [];
  #text: ScannedText | undefined;
  #evidence: CrashEvidence = {};
  /** The next search ends here, so that a long series of crashes is read only once. */
  #searched: Searched | undefined;
  readonly #batch: Batch;
  readonly #format: Format;
  readonly #columns: readonly Column[];
  readonly #unparsed: SavedRows;
  readonly #buffers: () => { readonly traces: TraceMarks; readonly parsed: SavedRows };

  /** Returns undefined unless the plan reads a time that a crash can lack. `unparsed` must have the rows of each batch. */
  static of(batch: Batch, format: Format, fields: FieldColumns, unparsed: () => SavedRows): CrashTimes | undefined {
    if (!hasCrashRule(format) || isWrapperTimed(format) || canonicalOrigins(format)._time.length === 0)
      return undefined;
    const names = canonicalOrigins(format)._time[0] === "time" ? [RECORD_TIME, "time"] : [RECORD_TIME];
    const columns = names.flatMap((name) => fields.find(name) ?? []);
    const times = columns.filter(({ type, isConstant }) => type === "timestamp" && isConstant !== true);
    return times.length === 0 ? undefined : new CrashTimes(batch, format, times, unparsed());
  }

  constructor(batch: Batch, format: Format, columns: readonly Column[], unparsed: SavedRows) {
    this.#batch = batch;
    this.#format = format;
    this.#columns = columns;
    this.#unparsed = unparsed;
    this.#buffers = lazy(() => ({ traces: new TraceMarks(batch, format), parsed: new SavedRows(batch) }));
  }

  /** Call it before each range. */
  begin(text: ScannedText, evidence: CrashEvidence): void {
    this.#text = text;
    this.#evidence = evidence;
  }

  /** Call it after the rows are parsed. */
  fill(rows: number): void {
    const { kernels, lines, live } = this.#batch;
    const { call, memory } = kernels;
    const wordAt = (address: Address): number => memory.view.getUint32(address, true);
    const buffers = this.#columns.map(({ vector }) => ({
      values: wordAt(vector + VECTOR.values),
      nulls: wordAt(vector + VECTOR.nulls),
    }));
    const nulls = buffers[0]?.nulls ?? 0;
    this.undatedRows = [];
    if (call.countNulls(nulls, rows) === 0) return;
    const { traces, parsed } = this.#buffers();
    parsed.save(rows);
    this.#unparsed.restore(rows);
    const crashes = traces
      .rowsIn(rows)
      .map((row) => ({ row, start: wordAt(lines + row * LINE_BYTES), end: this.#endOf(row) }));
    parsed.restore(rows);
    const undated = crashes.filter(({ row }) => memory.bytes[live + row] !== 0 && memory.bytes[nulls + row] !== 0);
    this.undatedRows = undated.map(({ row }) => row);
    for (const { row, start, end } of undated) {
      const micros = this.#timeOf(start, end);
      if (micros === undefined) continue;
      for (const column of buffers) {
        memory.view.setBigInt64(column.values + row * 8, micros, true);
        memory.bytes[column.nulls + row] = 0;
      }
    }
  }

  /** Returns a month, such as `2024-11`, that is half a year after the time of the record shortly before `line`. */
  monthAfter(line: Address): string | undefined {
    const micros = this.#search(line, CRASH_REACH_BYTES);
    return micros === undefined ? undefined : monthOf(Number(micros / 1000n) + HALF_YEAR_MS);
  }

  /** Returns the time of the last line before `line` that has one. Call it also before a stream discards the text up to there. */
  timeBefore(line: Address): bigint | undefined {
    if (this.#text === undefined) return undefined;
    const [{ source }, offset] = [this.#text, this.#text.offsetOf(line)];
    const last = this.#searched;
    const known = last !== undefined && last.source === source && last.offset <= offset ? last : undefined;
    const micros = this.#search(line, known ? offset - known.offset : Number.POSITIVE_INFINITY) ?? known?.micros;
    this.#searched = { source, offset, micros };
    return micros;
  }

  /** Returns the end of a record in the log's text. That of a wrapped record is too early if other streams interrupt it. */
  #endOf(row: number): Address {
    const { kernels, lines, records, joinedRaws } = this.#batch;
    const wordAt = (list: Address, index: number): number =>
      kernels.memory.view.getUint32(list + row * LINE_BYTES + index * 4, true);
    if (this.#format.joins === undefined) return wordAt(records, 0);
    return wordAt(records, 1) > 1 ? wordAt(lines, 0) + wordAt(joinedRaws, 1) : wordAt(lines, 1);
  }

  #timeOf(start: Address, end: Address): bigint | undefined {
    const { grewAtMs } = this.#evidence;
    const preceding = this.timeBefore(start);
    if (grewAtMs === undefined || this.#text?.isAtEnd(end) !== true) return preceding;
    const modified = BigInt(Math.floor(grewAtMs)) * 1000n;
    return preceding !== undefined && preceding > modified ? preceding : modified;
  }

  /** Returns the time of the last line that has one, and starts at most `maxBytes` before `line`. */
  #search(line: Address, maxBytes: number): bigint | undefined {
    for (let [done, step] = [0, USUAL_BYTES]; done < maxBytes; step = CRASH_REACH_BYTES) {
      // The preceding byte shows whether a line starts at the limit.
      const length = Math.min(step, maxBytes - done + 1);
      const text = this.#textBefore(line - done, length);
      const isFileStart = text.length < length;
      const first = isFileStart ? markBytes(text) : text.indexOf(NEWLINE) + 1 || text.length;
      for (const candidate of splitLines(text.subarray(first)).toReversed()) {
        const micros = lineTime(this.#format, candidate);
        if (typeof micros === "bigint") return micros;
      }
      if (isFileStart || length < step) break;
      // A line that is longer than a step is parsed by its start.
      done += first < text.length || step === USUAL_BYTES ? text.length - first : text.length;
    }
    return undefined;
  }

  #textBefore(address: Address, length: number): Uint8Array {
    const { readBefore } = this.#evidence;
    if (this.#text === undefined) return new Uint8Array();
    const offset = this.#text.offsetOf(address);
    const own = offset > 0 ? this.#text.textBefore(address, length) : new Uint8Array();
    if (readBefore === undefined || offset >= length || length - offset > MAX_EARLIER_BYTES) return own;
    const earlier = readBefore(length - offset);
    return Buffer.concat([earlier.subarray(0, Math.max(0, earlier.length + Math.min(0, offset))), own]);
  }
}
