import type { ByteReader } from "../byte-reader.js";
import type { Address } from "../kernels/kernel-exports.js";
import type { Kernels } from "../kernels/kernels.js";

/** Reads `length` bytes into kernel memory, or fewer at the end of the input. Returns the number of bytes read. */
export function readFully(
  { memory }: Kernels,
  at: Address,
  reader: ByteReader,
  position: number,
  length: number,
): number {
  let done = 0;
  while (done < length) {
    const bytesRead = reader.read(memory.bytes.subarray(at + done, at + length), position + done);
    if (bytesRead === 0) break;
    done += bytesRead;
  }
  return done;
}

/** Like {@link readFully}, into a new array. */
export function readBytes(reader: ByteReader, position: number, length: number): Uint8Array {
  const bytes = new Uint8Array(length);
  let filled = 0;
  for (let count = 1; count > 0 && filled < length; filled += count)
    count = reader.read(bytes.subarray(filled), position + filled);
  return bytes.subarray(0, filled);
}
