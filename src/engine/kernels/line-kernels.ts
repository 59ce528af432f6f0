/** Kernels that split text into lines and records, and parse those into fields. Part of `KernelExports`. */

import type { Address, VectorAddress } from "./kernel-types.js";

export interface LineKernels {
  splitLines(split: Address, lines: Address, maxLines: number, batchBytes: number): number;
  prefilterLines(split: Address, lines: Address, maxLines: number, batchBytes: number, needle: Address): number;
  splitRecords(
    split: Address,
    lines: Address,
    records: Address,
    maxLines: number,
    batchBytes: number,
    shapes: Address,
  ): number;
  splitCsv(
    split: Address,
    lines: Address,
    records: Address,
    maxLines: number,
    batchBytes: number,
    delimiter: number,
    columns: number,
  ): number;
  skipRecord(split: Address, until: Address, shapes: Address): number;
  lastRecordStart(from: Address, to: Address, textEnd: Address, shapes: Address): Address;
  joinTexts(join: Address, rows: number): number;
  enterJoined(lines: Address, records: Address, texts: Address, rows: number): void;
  countUnparsedContinuations(records: Address, live: Address, rows: number): number;
  copyRecords(lines: Address, records: Address, rows: number, values: Address): void;
  extendToRecords(lines: Address, records: Address, live: Address, rows: number, out: VectorAddress): void;
  findNewline(from: Address, end: Address): Address;
  copyLines(lines: Address, rows: number, values: Address): void;
  positionLines(lines: Address, rows: number, origin: bigint, out: VectorAddress): void;

  takeAccessLines(lines: Address, rows: number, access: Address): number;
  takeDelimited(lines: Address, rows: number, first: number, second: number, count: number, outs: Address): number;
  takeLiteral(lines: Address, rows: number, text: bigint, length: number, isOptional: number): number;
  takeClfTime(lines: Address, rows: number, suffix: bigint, suffixLength: number, out: VectorAddress): number;
  takeInteger(lines: Address, rows: number, delimiter: number, mayEnd: number, out: VectorAddress): number;
  takeQuoted(
    lines: Address,
    rows: number,
    suffix: bigint,
    suffixLength: number,
    isOptional: number,
    out: VectorAddress,
  ): number;
  markParsed(lines: Address, rows: number, out: Address): void;

  takeUntilText(
    lines: Address,
    rows: number,
    text: bigint,
    length: number,
    mayEnd: number,
    isOptional: number,
    out: VectorAddress,
  ): number;
  takeUntilAny(lines: Address, rows: number, delimiters: number, isOptional: number, out: VectorAddress): number;
  takeList(lines: Address, rows: number, isOptional: number, out: VectorAddress): number;
  takeRest(lines: Address, rows: number, isOptional: number, out: VectorAddress): number;
  skipSpaces(lines: Address, rows: number): number;
  takePattern(lines: Address, rows: number, table: Address): number;
  skipText(lines: Address, rows: number, text: bigint, length: number): number;
  takeBetween(
    lines: Address,
    rows: number,
    open: bigint,
    openLength: number,
    close: bigint,
    closeLength: number,
    out: VectorAddress,
  ): number;
  takeTime(
    lines: Address,
    rows: number,
    layout: number,
    parameter: bigint,
    isOptional: number,
    out: VectorAddress,
  ): number;
  takeStructuredData(lines: Address, rows: number, isOptional: number, out: VectorAddress): number;
  ignoreEmptyLines(lines: Address, rows: number, out: Address): void;
  ignoreCommentLines(lines: Address, rows: number, byte: number, out: Address): void;
  ignoreMatchingLines(lines: Address, rows: number, text: Address, out: Address): void;
  takeValue(
    lines: Address,
    rows: number,
    delimiter: number,
    mayEnd: number,
    isOptional: number,
    out: VectorAddress,
  ): number;
  takeBareRequest(
    lines: Address,
    rows: number,
    delimiter: bigint,
    length: number,
    mayEnd: number,
    isOptional: number,
    out: VectorAddress,
  ): number;
  takeLevel(
    lines: Address,
    rows: number,
    names: Address,
    count: number,
    isOptional: number,
    out: VectorAddress,
  ): number;
  takeBracketed(
    lines: Address,
    rows: number,
    mayBeMissing: number,
    follower: number,
    isOptional: number,
    out: VectorAddress,
  ): number;
  takeHost(lines: Address, rows: number, isOptional: number, out: VectorAddress): number;
  takeProgram(lines: Address, rows: number, isOptional: number, out: VectorAddress): number;
  countChangedDirectives(lines: Address, rows: number, prefix: Address, expected: Address): number;
  requireValues(lines: Address, rows: number, column: VectorAddress): number;
  requireConversions(lines: Address, rows: number, tokens: VectorAddress, column: VectorAddress): number;
  enterStrings(lines: Address, rows: number, column: VectorAddress): void;

  takeJson(lines: Address, rows: number, program: Address): number;
  takeLogfmt(lines: Address, rows: number, program: Address): number;
  takeCsv(lines: Address, rows: number, delimiter: number, columns: number, slots: Address, program: Address): number;
}
