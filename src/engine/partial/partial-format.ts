/**
 * The partial format, version 3: a header, the rows of each table in canonical order, findings, and a checksum. See
 * docs/internals/partial-format.md for the byte layout. A partial is untrusted until {@link openPartial} has validated it.
 */

import { crc32 } from "node:zlib";
import type { Digest } from "../../base/ids.js";
import type { ScanCounters } from "../../job/result.js";
import { PartialError } from "../errors/partial-error.js";
import { decodeFindings, encodeFindings } from "./findings-codec.js";
import type { RowSchema } from "./row-schema.js";
import type { RowSource } from "./row-source.js";

const PARTIAL_VERSION = 3;
/** The trailer holds the checksum and the length of the findings that precede it. */
const TRAILER_BYTES = 8;
const VERIFIED_BYTES = 256 * 1024;
/** `LGMP` in memory order. */
const MAGIC = 0x504d474c;
/** `LGMZ`: the rows are packed. Such a partial is only ever merged, and never cached. */
const PACKED_MAGIC = 0x5a4d474c;

const HEADER = {
  magic: 0,
  version: 4,
  planDigest: 8,
  lines: 24,
  bytes: 32,
  unparsed: 40,
  malformedFields: 48,
  coverageBytes: 56,
  tables: 64,
} as const;

const COUNTERS = ["lines", "bytes", "unparsed", "malformedFields"] as const;

/** Layout of a table descriptor. The header has one per table. */
const TABLE = { rowCount: 0, accumulatorBytes: 4, fixedKeys: 8, stringKeys: 12, rowsBytes: 16, sizeBytes: 24 } as const;

export const partialHeaderBytes = (tableCount: number): number => HEADER.tables + tableCount * TABLE.sizeBytes;

/** A partial's metadata. */
export interface PartialContents {
  readonly counters: ScanCounters;
  /** Bytes of input that the partial covers. */
  readonly coverageBytes: number;
}

/** The data for a partial's header. */
export interface PartialHead {
  readonly planDigest: Digest;
  readonly contents: PartialContents;
}

/** The rows of a table, in canonical order. */
interface OpenedRows {
  readonly rowCount: number;
  /** The length fields inside the rows have not been validated yet. */
  readonly rows: Uint8Array;
}

export interface OpenedPartial extends PartialContents {
  readonly tables: readonly OpenedRows[];
}

export interface TableSize {
  readonly schema: RowSchema;
  readonly rowCount: number;
  readonly rowsBytes: number;
}

/** Allocates a partial and writes its header. Also returns the slice that each table's rows must be written to. */
export function beginPartial(
  planDigest: Digest,
  contents: PartialContents,
  tables: readonly TableSize[],
): { readonly partial: Uint8Array; readonly rows: readonly Uint8Array[] } {
  const partial = new Uint8Array(partialBytes(tables, contents));
  let end = writeHeader(partial, planDigest, contents, tables);
  const rows = tables.map(({ rowsBytes }) => {
    end += rowsBytes;
    return partial.subarray(end - rowsBytes, end);
  });
  return { partial, rows };
}

/** Returns the size of a partial with the given tables. */
export function partialBytes(
  tables: readonly Pick<TableSize, "rowsBytes">[],
  { counters }: Pick<PartialContents, "counters">,
): number {
  const others = partialHeaderBytes(tables.length) + encodeFindings(counters).length + TRAILER_BYTES;
  return tables.reduce((sum, { rowsBytes }) => sum + rowsBytes, others);
}

/** Writes the header and returns the offset of the first row. */
export function writeHeader(
  partial: Uint8Array,
  planDigest: Digest,
  contents: PartialContents,
  tables: readonly TableSize[],
  isPacked = false,
): number {
  const view = viewOf(partial);
  view.setUint32(HEADER.magic, isPacked ? PACKED_MAGIC : MAGIC, true);
  view.setUint32(HEADER.version, PARTIAL_VERSION, true);
  partial.set(Buffer.from(planDigest, "hex"), HEADER.planDigest);
  for (const name of COUNTERS) setCount(view, HEADER[name], contents.counters[name]);
  setCount(view, HEADER.coverageBytes, contents.coverageBytes);
  for (const [index, { schema, rowCount, rowsBytes }] of tables.entries()) {
    const at = partialHeaderBytes(index);
    view.setUint32(at + TABLE.rowCount, rowCount, true);
    view.setUint32(at + TABLE.accumulatorBytes, schema.accumulatorBytes, true);
    view.setUint32(at + TABLE.fixedKeys, schema.fixedKeys, true);
    view.setUint32(at + TABLE.stringKeys, schema.stringKeys, true);
    setCount(view, at + TABLE.rowsBytes, rowsBytes);
  }
  return partialHeaderBytes(tables.length);
}

/** Writes the findings and the trailer. The header and rows must already be written. */
export function finishPartial(partial: Uint8Array, { counters }: Pick<PartialContents, "counters">): void {
  const findings = encodeFindings(counters);
  const rowsEnd = partial.length - TRAILER_BYTES - findings.length;
  partial.set(endWith(crc32(partial.subarray(0, rowsEnd)), findings), rowsEnd);
}

/** Returns the findings and the trailer. `sum` is the CRC-32 of the header and rows. */
export const endOfPartial = (sum: number, { counters }: Pick<PartialContents, "counters">): Uint8Array =>
  endWith(sum, encodeFindings(counters));

function endWith(sum: number, findings: Uint8Array): Uint8Array {
  const end = new Uint8Array(findings.length + TRAILER_BYTES);
  end.set(findings);
  const view = viewOf(end);
  // For empty input, zlib returns 0 regardless of the initial value.
  view.setUint32(findings.length, findings.length === 0 ? sum : crc32(findings, sum), true);
  view.setUint32(findings.length + 4, findings.length, true);
  return end;
}

/** A partial in memory, or one that is read on demand. */
export type PartialBytes = Uint8Array | RowSource;

/** Returns the header for `tableCount` tables and the bytes after the rows. Throws a {@link PartialError}. */
function endsOf(partial: PartialBytes, tableCount: number): { readonly header: Uint8Array; readonly end: Uint8Array } {
  const read = (start: number, length: number): Uint8Array => {
    if (partial instanceof Uint8Array) return partial.subarray(start, start + length);
    const bytes = new Uint8Array(Math.max(0, Math.min(length, partial.length - start)));
    partial.copyTo(bytes, start);
    return bytes;
  };
  const header = read(0, partialHeaderBytes(tableCount));
  checkKind(header, partial.length);
  const endBytes = TRAILER_BYTES + viewOf(read(partial.length - TRAILER_BYTES, TRAILER_BYTES)).getUint32(4, true);
  if (partialHeaderBytes(1) + endBytes > partial.length) throw wrongLength();
  return { header, end: read(partial.length - endBytes, endBytes) };
}

/** Returns the group count, the header up to the first table, and the bytes after the rows. Throws a {@link PartialError}. */
export function partialEndsOf(partial: PartialBytes): {
  readonly groups: number;
  readonly header: Uint8Array;
  readonly end: Uint8Array;
} {
  const { header, end } = endsOf(partial, 1);
  return { groups: viewOf(header).getUint32(partialHeaderBytes(0) + TABLE.rowCount, true), header, end };
}

/** Reads the header of a partial of one table that this process sealed. Throws a {@link PartialError}. */
export function singleHeaderOf(partial: PartialBytes): {
  readonly rowCount: number;
  readonly accumulatorBytes: number;
  readonly rowsBytes: number;
} {
  const { groups: rowCount, header, end } = partialEndsOf(partial);
  const view = viewOf(header);
  const at = partialHeaderBytes(0);
  const rowsBytes = getCount(view, at + TABLE.rowsBytes);
  if (header.length + rowsBytes + end.length !== partial.length) throw wrongLength();
  return { rowCount, accumulatorBytes: view.getUint32(at + TABLE.accumulatorBytes, true), rowsBytes };
}

/** Tests whether a partial has packed rows, without validating it. */
export const isPackedPartial = (header: Uint8Array): boolean =>
  header.length >= HEADER.tables && viewOf(header).getUint32(HEADER.magic, true) === PACKED_MAGIC;

/** Validates that the bytes are a complete, unpacked partial of the plan. Throws a {@link PartialError} otherwise. */
export function openPartial(partial: Uint8Array, planDigest: Digest, schemas: readonly RowSchema[]): OpenedPartial {
  checkKind(partial, partial.length);
  if (isPackedPartial(partial)) throw new PartialError("malformed", "A partial is packed; run the query again");
  const end = partial.length - TRAILER_BYTES;
  if (viewOf(partial).getUint32(end, true) !== crc32(partial.subarray(0, end))) throw wrongChecksum(partial.length);
  const { tables, ...contents } = readEnds(partial, partial.subarray(rowsEndOf(partial)), planDigest, schemas);
  const rowsOf = ({ rowCount, start, length }: RowsPlace): OpenedRows => {
    return { rowCount, rows: partial.subarray(start, start + length) };
  };
  return { ...contents, tables: tables.map(rowsOf) };
}

/** Returns the CRC-32 of all bytes of a partial that this process has sealed, from its trailer alone. */
export function wholeChecksumOf(partial: Uint8Array): number {
  const trailer = partial.subarray(-TRAILER_BYTES);
  return crc32(trailer, viewOf(trailer).getUint32(0, true));
}

/** Verifies the checksum of a partial that {@link openEnds} has accepted. Throws a {@link PartialError}. */
export function verifyChecksum(partial: RowSource): void {
  const end = partial.length - TRAILER_BYTES;
  const block = Buffer.allocUnsafe(Math.min(partial.length, VERIFIED_BYTES));
  let sum = 0;
  for (let offset = 0; offset < end; offset += block.length) {
    const bytes = block.subarray(0, end - offset);
    partial.copyTo(bytes, offset);
    sum = crc32(bytes, sum);
  }
  partial.copyTo(block.subarray(0, TRAILER_BYTES), end);
  if (viewOf(block).getUint32(0, true) !== sum) throw wrongChecksum(partial.length);
}

/** The location of a table's rows in a partial. */
interface RowsPlace {
  readonly rowCount: number;
  readonly start: number;
  readonly length: number;
}

/**
 * Like {@link openPartial}, but for a partial that is not in memory, and without reading its rows. The checksum covers
 * all bytes, so the caller must verify it while reading the rows.
 */
export function openEnds(
  partial: RowSource,
  planDigest: Digest,
  schemas: readonly RowSchema[],
): PartialContents & { readonly tables: readonly RowsPlace[]; readonly isPacked: boolean } {
  const { header, end } = endsOf(partial, schemas.length);
  return { ...readEnds(header, end, planDigest, schemas, partial.length), isPacked: isPackedPartial(header) };
}

/** Validates the minimum length, magic number and version. */
function checkKind(partial: Uint8Array, length: number): void {
  if (length < HEADER.tables + TRAILER_BYTES) {
    throw new PartialError("malformed", `A partial of ${length} bytes is too short; run the query again`);
  }
  const view = viewOf(partial);
  if (view.getUint32(HEADER.magic, true) !== MAGIC && !isPackedPartial(partial)) {
    throw new PartialError("malformed", "The bytes are not a partial aggregate; run the query again");
  }
  const version = view.getUint32(HEADER.version, true);
  if (version !== PARTIAL_VERSION) {
    throw new PartialError(
      "version",
      `The partial has format version ${version} instead of ${PARTIAL_VERSION}; run the same version of logmr on all nodes`,
    );
  }
}

/** `header` is a prefix of the partial, or all of it. `end` is the bytes after the rows. */
function readEnds(
  header: Uint8Array,
  end: Uint8Array,
  planDigest: Digest,
  schemas: readonly RowSchema[],
  partialLength = header.length,
): PartialContents & { readonly tables: readonly RowsPlace[] } {
  const view = viewOf(header);
  const digest = Buffer.from(header.subarray(HEADER.planDigest, HEADER.lines)).toString("hex");
  const isOfPlan = digest === planDigest && partialHeaderBytes(schemas.length) <= partialLength - TRAILER_BYTES;
  const tables = isOfPlan ? placesOf(view, schemas, partialLength - end.length) : undefined;
  if (tables === undefined) throw otherPlan(digest, planDigest);
  const findings = decodeFindings(end.subarray(0, end.length - TRAILER_BYTES));
  return {
    counters: {
      lines: getCount(view, HEADER.lines),
      bytes: getCount(view, HEADER.bytes),
      unparsed: getCount(view, HEADER.unparsed),
      malformedFields: getCount(view, HEADER.malformedFields),
      ...findings,
    },
    coverageBytes: getCount(view, HEADER.coverageBytes),
    tables,
  };
}

/**
 * Locates each table's rows, which must stop at `end`. Returns undefined if the table layouts do not match the plan.
 */
function placesOf(view: DataView, schemas: readonly RowSchema[], end: number): readonly RowsPlace[] | undefined {
  let start = partialHeaderBytes(schemas.length);
  const tables: RowsPlace[] = [];
  for (const [index, schema] of schemas.entries()) {
    const at = partialHeaderBytes(index);
    const isOfPlan =
      view.getUint32(at + TABLE.accumulatorBytes, true) === schema.accumulatorBytes &&
      view.getUint32(at + TABLE.fixedKeys, true) === schema.fixedKeys &&
      view.getUint32(at + TABLE.stringKeys, true) === schema.stringKeys;
    if (!isOfPlan) return undefined;
    const length = getCount(view, at + TABLE.rowsBytes);
    if (start + length > end) break;
    tables.push({ rowCount: view.getUint32(at + TABLE.rowCount, true), start, length });
    start += length;
  }
  if (tables.length < schemas.length || start !== end) throw wrongLength();
  return tables;
}

/**
 * Returns the offset at which the findings start. Their stated length is validated later, together with that of the
 * rows.
 */
const rowsEndOf = (partial: Uint8Array): number =>
  partial.length - TRAILER_BYTES - viewOf(partial).getUint32(partial.length - 4, true);

const wrongChecksum = (bytes: number): PartialError =>
  new PartialError("checksum", `A partial of ${bytes} bytes has a wrong checksum; run the query again`);

const wrongLength = (): PartialError =>
  new PartialError("malformed", "The length of a partial does not match its header; run the query again");

const otherPlan = (digest: string, planDigest: Digest): PartialError =>
  new PartialError("other-plan", `The partial belongs to plan ${digest}, not to ${planDigest}; run the query again`);

const viewOf = (bytes: Uint8Array): DataView => new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);

function setCount(view: DataView, at: number, count: number): void {
  view.setBigUint64(at, BigInt(count), true);
}

/** Reads a partial's line counts from its header. */
export function scannedLinesOf(partial: Uint8Array): Pick<ScanCounters, "lines" | "unparsed"> {
  const view = viewOf(partial);
  return { lines: getCount(view, HEADER.lines), unparsed: getCount(view, HEADER.unparsed) };
}

function getCount(view: DataView, at: number): number {
  const count = view.getBigUint64(at, true);
  if (count > BigInt(Number.MAX_SAFE_INTEGER)) {
    throw new PartialError("malformed", `A partial has the invalid count ${count}; run the query again`);
  }
  return Number(count);
}

/** Reads only the end of a partial that has been validated. */
export const remarksIn = (partial: Uint8Array): Pick<ScanCounters, "findings" | "dropped"> =>
  decodeFindings(partialEndsOf(partial).end.subarray(0, -TRAILER_BYTES));

export const findingsIn = (partial: Uint8Array): NonNullable<ScanCounters["findings"]> =>
  remarksIn(partial).findings ?? [];
