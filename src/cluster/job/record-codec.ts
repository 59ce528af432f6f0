/**
 * The encoding of a job record, in the store and between nodes:
 *
 *   0   4  magic "LJR2"
 *   4  16  first half of the SHA-256 of everything after it
 *  20   4  header length h, little-endian
 *  24   h  header: JSON of everything except the result
 *  24+h     the encoded result, if any
 */

import { assert } from "../../base/assert.js";
import { digestOf } from "../../base/digest.js";
import type { Digest } from "../../base/ids.js";
import { decodeJson, encodeJson } from "../../base/json-bytes.js";
import { type Manifest, manifestDigest } from "../../job/manifest.js";
import type { ScanCounters } from "../../job/result.js";
import { NOTHING_SKIPPED, type SkippedRange } from "../../job/skipped.js";
import { JOB_STATES, type JobState } from "../../job/status.js";
import type { JobFailure, JobRecord, JobResult } from "./job-record.js";

const MAGIC = 0x32524a4c;
const PREFIX_BYTES = 24;

interface Header {
  readonly manifest: Manifest;
  /** Absent in records written by older versions. */
  readonly manifestDigest?: Digest;
  readonly state: JobState;
  readonly coverage: number;
  readonly counters: ScanCounters;
  readonly failure: JobFailure | null;
  readonly hasResult: boolean;
  readonly missing: readonly number[];
  /** Absent if nothing was skipped. */
  readonly skipped?: readonly SkippedRange[];
  readonly endedMs?: number;
}

export function encodeRecord(record: JobRecord): Uint8Array {
  if (record instanceof CompactRecord) return record.bytes;
  const header: Header = {
    manifest: record.manifest,
    manifestDigest: record.manifestDigest,
    state: record.state,
    coverage: record.coverage,
    counters: record.counters,
    failure: record.failure,
    hasResult: record.result !== null,
    missing: record.missing,
    ...(record.skipped.length === 0 ? {} : { skipped: record.skipped }),
    ...(record.endedMs !== undefined && { endedMs: record.endedMs }),
  };
  const text = encodeJson(header);
  const result = record.result?.encoded() ?? new Uint8Array();
  const bytes = new Uint8Array(PREFIX_BYTES + text.length + result.length);
  const view = new DataView(bytes.buffer);
  view.setUint32(0, MAGIC, true);
  view.setUint32(20, text.length, true);
  bytes.set(text, PREFIX_BYTES);
  bytes.set(result, PREFIX_BYTES + text.length);
  bytes.set(checksumOf(bytes), 4);
  return bytes;
}

/** Returns undefined if the record is truncated, corrupted or of another version. */
export function decodeRecord(bytes: Uint8Array): JobRecord | undefined {
  if (bytes.length < PREFIX_BYTES) return undefined;
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  const headerEnd = headerEndOf(bytes);
  if (view.getUint32(0, true) !== MAGIC || headerEnd > bytes.length) return undefined;
  const checksum = checksumOf(bytes);
  if (checksum.some((byte, index) => bytes[4 + index] !== byte)) return undefined;
  const header = parseHeader(bytes.subarray(PREFIX_BYTES, headerEnd));
  if (header === undefined) return undefined;
  const digest = manifestDigest(header.manifest, header.manifestDigest);
  // Copy the result: a view into a socket or store buffer would keep that whole buffer alive.
  return recordOf(header, digest, new Uint8Array(bytes.subarray(headerEnd)));
}

const recordOf = (header: Header, digest: Digest, result: Uint8Array): JobRecord => ({
  manifest: header.manifest,
  manifestDigest: digest,
  state: header.state,
  coverage: header.coverage,
  counters: header.counters,
  failure: header.failure,
  missing: header.missing,
  skipped: header.skipped ?? NOTHING_SKIPPED,
  ...(typeof header.endedMs === "number" && { endedMs: header.endedMs }),
  result: header.hasResult ? { encoded: () => result, sizeBytes: result.length } : null,
});

/**
 * A record held in encoded form, which takes a tenth of the memory. Most getters decode the header on every call, so
 * use {@link expandRecord} to read several fields.
 */
class CompactRecord implements JobRecord {
  readonly bytes: Uint8Array;
  readonly manifestDigest: Digest;
  readonly state: JobState;
  readonly coverage: number;
  readonly endedMs: number | undefined;
  readonly #hasResult: boolean;

  constructor(record: JobRecord, bytes: Uint8Array) {
    this.bytes = bytes;
    this.#hasResult = record.result !== null;
    this.manifestDigest = record.manifestDigest;
    this.state = record.state;
    this.coverage = record.coverage;
    this.endedMs = record.endedMs;
  }

  get manifest(): Manifest {
    return this.expandRecord().manifest;
  }

  get counters(): ScanCounters {
    return this.expandRecord().counters;
  }

  get failure(): JobFailure | null {
    return this.expandRecord().failure;
  }

  get result(): JobResult | null {
    const result = this.bytes.subarray(headerEndOf(this.bytes));
    return this.#hasResult ? { encoded: () => result, sizeBytes: result.length } : null;
  }

  get missing(): readonly number[] {
    return this.expandRecord().missing;
  }

  get skipped(): readonly SkippedRange[] {
    return this.expandRecord().skipped;
  }

  expandRecord(): JobRecord {
    const headerEnd = headerEndOf(this.bytes);
    const header = parseHeader(this.bytes.subarray(PREFIX_BYTES, headerEnd));
    assert(header !== undefined, "a locally encoded record decodes");
    return recordOf(header, this.manifestDigest, this.bytes.subarray(headerEnd));
  }
}

/** Compacts a record. `bytes` must be its encoding. */
export const compactRecord = (record: JobRecord, bytes: Uint8Array): JobRecord =>
  record instanceof CompactRecord ? record : new CompactRecord(record, bytes);

export const expandRecord = (record: JobRecord): JobRecord =>
  record instanceof CompactRecord ? record.expandRecord() : record;

const headerEndOf = (bytes: Uint8Array): number =>
  PREFIX_BYTES + new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength).getUint32(20, true);

function parseHeader(bytes: Uint8Array): Header | undefined {
  try {
    const header = decodeJson(bytes) as Partial<Header>;
    const known =
      header.manifest?.jobId !== undefined &&
      JOB_STATES.some((state) => state === header.state) &&
      ["string", "undefined"].includes(typeof header.manifestDigest) &&
      Array.isArray(header.missing) &&
      (header.skipped === undefined || Array.isArray(header.skipped));
    return known ? (header as Header) : undefined;
  } catch {
    return undefined;
  }
}

const checksumOf = (bytes: Uint8Array): Uint8Array => Buffer.from(digestOf(bytes.subarray(20)), "hex");
