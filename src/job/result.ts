/** The result table of a job, as it is stored, replicated and printed. */

import { type DroppedValues, droppedField, mergeDropped } from "./dropped-values.js";
import { type Finding, mergeFindings } from "./findings.js";

/** An i64 is a bigint, a timestamp is a bigint of Unix microseconds, and NULL is null. */
export type Value = bigint | number | string | boolean | null;

export interface ResultColumn {
  readonly name: string;
  readonly type: "i64" | "f64" | "bool" | "string" | "timestamp";
  /** Set only for printing: the strings are JSON text, which the JSON formats embed without quotes. */
  readonly isJson?: true;
}

/** Scan statistics, reported with every result. */
export interface ScanCounters {
  /** All lines read, including unparsed ones. */
  readonly lines: number;
  readonly bytes: number;
  /** Lines whose required prefix did not parse. */
  readonly unparsed: number;
  /** Optional fields that did not parse and values that did not convert. Both become NULL. */
  readonly malformedFields: number;
  /** Absent if every value fit its column's inferred type. */
  readonly findings?: readonly Finding[];
  /** Absent if no value was dropped. Unlike `malformedFields`, this ignores placeholders and text that is no request. */
  readonly dropped?: readonly DroppedValues[];
}

/** A job's result. Rows may be produced lazily, and are then valid only until their producer is closed. */
export interface LazyResultTable {
  readonly columns: readonly ResultColumn[];
  readonly rows: RowSequence;
  readonly counters: ScanCounters;
  /** Number of groups before HAVING and LIMIT. Absent for a job with a single query. */
  readonly groups?: number;
  /** Results of the job's additional queries, in order. */
  readonly also?: readonly LazyResultTable[];
}

/** Can be iterated more than once. */
export interface RowSequence extends Iterable<readonly Value[]> {
  readonly length: number;
  /**
   * If present, copies the rows without converting their values, which is much faster than iterating. Returns undefined if they
   * take more than `maxBytes`, at 8 bytes per value plus the strings, or if a string is not UTF-8.
   */
  readonly copy?: (maxBytes: number) => RowSequence | undefined;
  /** If present, yields the rows by column, without converting their values. Each batch is valid until the next. */
  readonly batches?: () => Iterable<ColumnBatch>;
}

/** Some rows of a result, in the layout of the kernels. */
export interface ColumnBatch {
  readonly length: number;
  readonly columns: readonly ColumnValues[];
  /** The bytes of all strings. */
  readonly texts: Buffer;
}

export interface ColumnValues {
  readonly type: ResultColumn["type"];
  /** One byte for a boolean, and eight for any other value. A string is {u32 offset in `texts`, u32 length}. */
  readonly values: ArrayBuffer;
  /** One byte per row, 1 for NULL. */
  readonly nulls: Uint8Array;
}

/** A result that is fully materialized in memory. */
export interface ResultTable extends LazyResultTable {
  readonly rows: readonly (readonly Value[])[];
  readonly also?: readonly ResultTable[];
}

export const inMemory = ({ columns, counters, rows }: LazyResultTable): ResultTable => ({
  columns,
  counters,
  rows: [...rows],
});

export const NO_COUNTERS: ScanCounters = { lines: 0, bytes: 0, unparsed: 0, malformedFields: 0 };

/** Combines several scans of the same files by taking the maximum of each counter. */
export const maxCounters = (left: ScanCounters, right: ScanCounters): ScanCounters => ({
  ...(right.findings === undefined ? {} : { findings: right.findings }),
  lines: Math.max(left.lines, right.lines),
  bytes: Math.max(left.bytes, right.bytes),
  unparsed: Math.max(left.unparsed, right.unparsed),
  malformedFields: Math.max(left.malformedFields, right.malformedFields),
  ...droppedField(mergeDropped(left.dropped, right.dropped, Math.max)),
});

export function addCounters(left: ScanCounters, right: ScanCounters): ScanCounters {
  const findings = mergeFindings(left.findings, right.findings);
  return {
    lines: left.lines + right.lines,
    bytes: left.bytes + right.bytes,
    unparsed: left.unparsed + right.unparsed,
    malformedFields: left.malformedFields + right.malformedFields,
    ...(findings.length === 0 ? {} : { findings }),
    ...droppedField(mergeDropped(left.dropped, right.dropped)),
  };
}
