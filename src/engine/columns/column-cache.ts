/**
 * Stored columns are the parser's output for the records that start in one block of a kept log. They are a cache: a scan yields
 * the same partial with or without them. See "Stored columns" in docs/internals/architecture.md.
 */

import type { DroppedValues } from "../../job/dropped-values.js";
import type { Finding } from "../../job/findings.js";

export const BLOCK_LEAVES = 4;
/** The columns of a block depend on the text up to this far before and after it. */
export const BLOCK_REACH_BYTES = 2 * 2 ** 20;

/** The keys of two columns that all formats have: where each record starts, and whether it parsed. */
export const OFFSETS = "offsets";
export const PARSED = "parsed";

/** How to decode a column. Its bytes are `width` planes of codes, followed by any dictionary. See assembly/columns.ts. */
export type ColumnCoding = { readonly width: number } & (
  | { readonly kind: "dictionary"; readonly count: number; readonly valueBytes: number }
  | { readonly kind: "integers" | "deltas"; readonly base: string; readonly unit: number }
);

export interface EncodedColumn {
  readonly coding: ColumnCoding;
  readonly bytes: Uint8Array;
}

export interface RecordedColumn {
  readonly key: string;
  /** The name by which the plan reads it. */
  readonly name: string;
  /** Undefined if it has too many distinct values. */
  readonly encoded: EncodedColumn | undefined;
}

/** The counters that do not depend on which fields are read. `rows` includes the records that did not parse. */
export interface LeafCounters {
  readonly rows: number;
  readonly lines: number;
  readonly bytes: number;
  readonly unparsed: number;
  /** Whether a row has a format that no sample had. Absent in the blocks of earlier releases. */
  readonly hasStrays?: boolean;
  /** For syslog: whether a line may stand for several. See operators/repeated-message-rule.ts. Absent in the blocks of 0.8. */
  readonly hasRepeats?: boolean;
}

/** What the parser reported for the fields that were read together. */
export interface LeafFailures {
  readonly malformedFields: number;
  readonly findings: readonly Finding[];
  /** Absent in the blocks of earlier releases. */
  readonly dropped?: readonly DroppedValues[];
}

export interface BlockHead {
  /** The readable size of the log when the block was stored. */
  readonly scanSize: number;
  readonly leaves: readonly LeafCounters[];
  /** If set, the block has no {@link PARSED} column. */
  readonly areAllParsed: boolean;
  /** The keys of the columns, stored or not, that have no failures. */
  readonly clean: readonly string[];
  readonly failures: readonly { readonly keys: readonly string[]; readonly leaves: readonly LeafFailures[] }[];
}

export interface StoredBlock {
  readonly head: BlockHead;
  has(key: string): boolean;
  /** Whether a column was too large to store. */
  isRefused(key: string): boolean;
  /** Returns undefined if the column is missing or damaged. */
  read(key: string): EncodedColumn | undefined;
  close(): void;
}

/** The blocks of one log, by their layout (see column-keys.ts) and their offset. No method throws. */
export interface ColumnCache {
  readonly leafBytes: number;
  /** Set if the scan runs only in order to store columns. It names those to leave out. */
  readonly omitted: ReadonlySet<string> | undefined;
  /** Returns undefined if the block is missing or damaged. */
  open(layout: string, start: number): StoredBlock | undefined;
  /** Whether {@link write} is likely to succeed. */
  accepts(start: number): boolean;
  /** Replaces a block with one that has the `added` columns and those of `known`. */
  write(layout: string, start: number, head: BlockHead, added: readonly RecordedColumn[], known?: StoredBlock): void;
}
