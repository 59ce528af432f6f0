/**
 * The encoding of a job record, in the store and between nodes:
 *
 *   0   4  magic "LJR2", or "LJZ2" if the header is deflated
 *   4  16  first half of the SHA-256 of everything after it
 *  20   4  header length h, little-endian
 *  24   h  header: JSON of everything except the result
 *  24+h     the encoded result, if any
 */

import { assert } from "../../base/assert.js";
import { deflateJson, inflateJson } from "../../base/deflated-json.js";
import { digestOf } from "../../base/digest.js";
import type { Digest } from "../../base/ids.js";
import { decodeJson, encodeJson } from "../../base/json-bytes.js";
import { type StashedBytes, stash } from "../../base/stashed-bytes.js";
import { type Manifest, manifestDigest, mapEntries } from "../../job/manifest.js";
import { decodeEntry } from "../../job/manifest-entry.js";
import type { ScanCounters } from "../../job/result.js";
import { NOTHING_SKIPPED, type SkippedRange } from "../../job/skipped.js";
import { JOB_STATES, type JobState } from "../../job/status.js";
import { type JobFailure, type JobRecord, type JobResult, withVersionOf } from "./job-record.js";

const MAGIC = 0x32524a4c;
const DEFLATED_MAGIC = 0x325a4a4c;
const PREFIX_BYTES = 24;

interface Header extends Pick<JobRecord, "manifest" | "state" | "coverage" | "counters" | "failure" | "missing"> {
  /** Absent in records written by older versions. */
  readonly manifestDigest?: Digest;
  readonly hasResult: boolean;
  /** Absent if nothing was skipped. */
  readonly skipped?: readonly SkippedRange[];
  readonly endedMs?: number;
}

/**
 * Returns undefined unless the record has listings for several FROM clauses, which makes it large.
 */
export function encodeForPeers(stored: JobRecord): Uint8Array | undefined {
  const record = expandRecord(stored);
  return record.manifest.kinds && record.manifest.inputs && encodeRecord(record, true);
}

export function encodeRecord(record: JobRecord, isDeflated = false): Uint8Array {
  if (record instanceof CompactRecord) return record.encode();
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
  const text = (isDeflated ? deflateJson : encodeJson)(header);
  const result = record.result?.encoded() ?? new Uint8Array();
  const bytes = new Uint8Array(PREFIX_BYTES + text.length + result.length);
  const view = new DataView(bytes.buffer);
  view.setUint32(0, isDeflated ? DEFLATED_MAGIC : MAGIC, true);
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
  const magic = view.getUint32(0, true);
  if ((magic !== MAGIC && magic !== DEFLATED_MAGIC) || headerEnd > bytes.length) return undefined;
  const checksum = checksumOf(bytes);
  if (checksum.some((byte, index) => bytes[4 + index] !== byte)) return undefined;
  const header = parseHeader(bytes.subarray(PREFIX_BYTES, headerEnd), magic === MAGIC ? decodeJson : inflateJson);
  if (header === undefined) return undefined;
  const digest = manifestDigest(header.manifest, header.manifestDigest);
  // Copy the result: a view into a socket or store buffer would keep that whole buffer alive.
  const result = new Uint8Array(bytes.subarray(headerEnd));
  return recordOf(header, digest, { encoded: () => result, sizeBytes: result.length });
}

const recordOf = (header: Header, digest: Digest, result: JobResult | null): JobRecord => ({
  manifest: header.manifest,
  manifestDigest: digest,
  state: header.state,
  coverage: header.coverage,
  counters: header.counters,
  failure: header.failure,
  missing: header.missing,
  skipped: header.skipped ?? NOTHING_SKIPPED,
  ...(typeof header.endedMs === "number" && { endedMs: header.endedMs }),
  result: header.hasResult ? result : null,
});

/**
 * A record held in encoded and compressed form, which takes less than a tenth of the memory. Most getters decode the
 * header on every call, so use {@link expandRecord} to read several fields.
 */
class CompactRecord implements JobRecord {
  /** The encoding up to the result. */
  readonly #head: StashedBytes;
  readonly #result: StashedBytes | null;
  readonly manifestDigest: Digest;
  readonly state: JobState;
  readonly coverage: number;
  readonly endedMs: number | undefined;

  constructor(record: JobRecord, bytes: Uint8Array) {
    const headerEnd = headerEndOf(bytes);
    this.#head = stash(bytes.subarray(0, headerEnd));
    this.#result = record.result && stash(bytes.subarray(headerEnd));
    this.manifestDigest = record.manifestDigest;
    this.state = record.state;
    this.coverage = record.coverage;
    this.endedMs = record.endedMs;
  }

  get headBytes(): number {
    return this.#head.heldBytes;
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
    const result = this.#result;
    return result && { encoded: result.read, sizeBytes: result.length };
  }

  get missing(): readonly number[] {
    return this.expandRecord().missing;
  }

  get skipped(): readonly SkippedRange[] {
    return this.expandRecord().skipped;
  }

  expandRecord(): JobRecord {
    const header = parseHeader(this.#head.read().subarray(PREFIX_BYTES));
    assert(header !== undefined, "a locally encoded record decodes");
    return recordOf(header, this.manifestDigest, this.result);
  }

  encode(): Uint8Array {
    const [head, result] = [this.#head.read(), this.#result?.read() ?? new Uint8Array()];
    const bytes = new Uint8Array(head.length + result.length);
    bytes.set(head);
    bytes.set(result, head.length);
    return bytes;
  }
}

/** Compacts a record. `bytes` must be its encoding. */
export const compactRecord = (record: JobRecord, bytes: Uint8Array): JobRecord =>
  withVersionOf(record, new CompactRecord(record, bytes));

/** Returns the size of the result, plus the memory that the rest of a compact record takes, which is mostly its manifest. */
export const retainedBytesOf = (record: JobRecord): number =>
  (record.result?.sizeBytes ?? 0) + (record instanceof CompactRecord ? record.headBytes : 0);

export const isCompact = (record: JobRecord): boolean => record instanceof CompactRecord;

export const expandRecord = (record: JobRecord): JobRecord =>
  record instanceof CompactRecord ? record.expandRecord() : record;

const headerEndOf = (bytes: Uint8Array): number =>
  PREFIX_BYTES + new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength).getUint32(20, true);

function parseHeader(bytes: Uint8Array, decode = decodeJson): Header | undefined {
  try {
    const header = decode(bytes) as Partial<Header>;
    const known =
      header.manifest?.jobId !== undefined &&
      JOB_STATES.some((state) => state === header.state) &&
      ["string", "undefined"].includes(typeof header.manifestDigest) &&
      Array.isArray(header.missing) &&
      (header.skipped === undefined || Array.isArray(header.skipped));
    if (!known) return undefined;
    const valid = header as Header;
    return { ...valid, manifest: mapEntries(valid.manifest, decodeEntry) };
  } catch {
    return undefined;
  }
}

const checksumOf = (bytes: Uint8Array): Uint8Array => Buffer.from(digestOf(bytes.subarray(20)), "hex");
