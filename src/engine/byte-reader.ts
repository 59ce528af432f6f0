/** The input of a scan. Reads are synchronous, so use it only on scan threads. */

import type { ColumnCache } from "./columns/column-cache.js";
import type { ColumnarFile } from "./columns/columnar-file.js";
import type { Kernels } from "./kernels/kernels.js";

export interface ByteReader {
  /** Set if the parser's output for this input can be stored. */
  readonly columns?: ColumnCache | undefined;
  /** Opens the columns from which the text is printed. Returns undefined if only the text can be read. */
  openColumnar?(kernels: Kernels): ColumnarFile | undefined;
  /**
   * Reads up to `target.length` bytes at `position` and returns the count, or 0 at the end of the input. Throws an
   * Error with the operating system's `code` if the read fails.
   */
  read(target: Uint8Array, position: number): number;
  close(): void;
}

const CHUNK_BYTES = 1024 * 1024;

/** Reads an input in order, to its end. Returns undefined if it has more than `maxBytes`. Throws like `read`. */
export function readToEnd(read: ByteReader["read"], maxBytes = Number.POSITIVE_INFINITY): Buffer | undefined {
  const chunks: Buffer[] = [];
  const chunk = Buffer.allocUnsafeSlow(CHUNK_BYTES);
  for (let position = 0; position <= maxBytes; ) {
    const count = read(chunk, position);
    if (count === 0) return Buffer.concat(chunks);
    chunks.push(Buffer.from(chunk.subarray(0, count)));
    position += count;
  }
  return undefined;
}
