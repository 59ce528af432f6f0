/** The input of a scan. Reads are synchronous, so use it only on scan threads. */

export interface ByteReader {
  /**
   * Reads up to `target.length` bytes at `position` and returns the count, or 0 at the end of the input. Throws an
   * Error with the operating system's `code` if the read fails.
   */
  read(target: Uint8Array, position: number): number;
  close(): void;
}
