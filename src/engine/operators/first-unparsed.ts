/** Finds the first unparsed line of a scan, so that the user can see an example of what was skipped. */

import type { Batch } from "../batches/batch.js";
import type { Address } from "../kernels/kernel-exports.js";

/** A line that does not match its format, such as a banner in an access log. */
export interface UnparsedLine {
  /** The file's index in the manifest times `POSITION_FILE_BYTES`, plus the line's offset in the file. */
  readonly position: bigint;
  /** The 1-based line number, or undefined if the scan did not start at the beginning of the file. */
  readonly line: number | undefined;
  /** The name of the format, as accepted by `formatByName`. */
  readonly format: string;
  /** The line without its line ending, possibly truncated. */
  readonly text: Uint8Array;
}

/** Maximum length of the captured text. */
const MAX_UNPARSED_BYTES = 64 * 1024;

const NEWLINE = 0x0a;

export class FirstUnparsed {
  readonly #batch: Batch;
  /** One byte per line, set to 1 for ignored lines. See assembly/ignored-lines.ts. */
  readonly #ignored: Address;
  /** Spans of the raw lines, needed when nested parsing overwrites the line ends. Otherwise 0. */
  readonly #raw: Address;
  #textStart: Address = 0;
  /** The batch's line entries, if `raw` may point at joined copies instead of the file's text. */
  #lines: Uint32Array | undefined;

  constructor(batch: Batch, ignored: Address, raw: Address) {
    this.#batch = batch;
    this.#ignored = ignored;
    this.#raw = raw;
  }

  /** Call this before the tokenizer advances the cursors. */
  begin(rows: number, isJoined: boolean): void {
    const { buffer } = this.#batch.kernels.memory.bytes;
    this.#lines = isJoined ? new Uint32Array(buffer, this.#batch.lines, 2 * rows).slice() : undefined;
    this.#textStart = this.#batch.kernels.memory.view.getUint32(this.#batch.lines, true);
  }

  /**
   * Returns the batch's first unparsed line, numbered within the batch. Call it after the tokenizer and before any
   * filter.
   */
  find(rows: number): { readonly start: Address; readonly line: number; readonly text: Uint8Array } | undefined {
    const { bytes } = this.#batch.kernels.memory;
    for (let row = 0; row < rows; row += 1) {
      if (bytes[this.#batch.live + row] !== 0 || bytes[this.#ignored + row] !== 0) continue;
      const { start, end } = this.#boundsOf(row);
      const lineStart = this.#lines?.[2 * row] ?? start;
      const before = bytes.subarray(this.#textStart, lineStart);
      const line = before.reduce((count, byte) => count + Number(byte === NEWLINE), 1);
      return { start: lineStart, line, text: bytes.slice(start, Math.min(end, start + MAX_UNPARSED_BYTES)) };
    }
    return undefined;
  }

  #boundsOf(row: number): { readonly start: Address; readonly end: Address } {
    const { view, bytes } = this.#batch.kernels.memory;
    if (this.#raw !== 0) {
      const start = view.getUint32(this.#raw + 8 * row, true);
      return { start, end: start + view.getUint32(this.#raw + 8 * row + 4, true) };
    }
    // The tokenizer overwrites the start of a failed line, so search back from its end.
    const end = view.getUint32(this.#batch.lines + 8 * row + 4, true);
    return { start: this.#textStart + 1 + bytes.subarray(this.#textStart, end).lastIndexOf(NEWLINE), end };
  }
}
