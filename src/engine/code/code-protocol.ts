/**
 * Messages between a thread and the child process that runs user code. Each is a frame: a u32 length, a kind byte and the
 * payload. The process answers a request with any number of `output` and `log` frames, and then `done` or `failed`.
 *
 * Keys and values travel as lines of tab-separated text, encoded as in `value-codec.ts`.
 */

import type { RowColumn } from "../plan.js";

export const REQUEST = {
  /** A {@link CodeBundle} as JSON. The output is the job's `rows` query, as JSON. */
  load: 0,
  /** Batches of rows; see {@link BatchHeader}. The output, if the combiner is full, is lines of `key, value`. */
  map: 1,
  /** Ends a scan, and outputs the rest of the combiner. */
  flush: 2,
  /** Lines of `key, count, value, count, value…`. The output is lines of `key, value`. */
  combine: 3,
  /** Like `combine`, and applies `finalize`. The output is lines of `order, key, value`, where `order` sorts by key. */
  finish: 4,
} as const;

/** An `output` frame has whole lines. An empty one is a heartbeat. The payload of `failed` is the error message. */
export const REPLY = { output: 0, log: 1, done: 2, failed: 3 } as const;

export const FRAME_HEADER_BYTES = 5;

/** The child's file descriptor for both directions. */
export const CHANNEL = 3;

/** The target size of a frame of lines. */
export const MESSAGE_BYTES = 256 * 1024;

/** The largest `timeoutMs` of a job. It is less than the time after which a scan thread counts as hung. */
export const MAX_TIMEOUT_MS = 60_000;

export function frameHeader(kind: number, payloadBytes: number): Uint8Array {
  const header = new DataView(new ArrayBuffer(FRAME_HEADER_BYTES));
  header.setUint32(0, payloadBytes, true);
  header.setUint8(4, kind);
  return new Uint8Array(header.buffer);
}

/** A job file and everything that it imports. The job file is first. */
export type CodeBundle = readonly BundledModule[];

export interface BundledModule {
  /** The path from the job file's directory. */
  readonly name: string;
  /** CommonJS, with the line numbers of the original. */
  readonly source: string;
  /** Each specifier that resolves to a file, with the index of that module. */
  readonly imports: readonly (readonly [string, number])[];
}

/**
 * A batch is a u32 length, this header as JSON, and the columns. Each column has 8 bytes per row: an i64, an f64, a bool, or a
 * string's length in the upper half. A null flag per row follows, and then the bytes of the strings. An additional i64 column
 * comes first, with the position of each row.
 */
export interface BatchHeader {
  readonly file: string;
  readonly rows: number;
  readonly columns: readonly RowColumn[];
  /** The size at which the combiner is emptied. */
  readonly combinerBytes: number;
}

export const CELL_BYTES = 8;
