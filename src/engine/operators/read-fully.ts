import type { ByteReader } from "../byte-reader.js";
import type { Address } from "../kernels/kernel-exports.js";
import type { Kernels } from "../kernels/kernels.js";

/** Fills `target`, or less of it at the end of the input. Returns the number of bytes read. */
export function readInto(target: Uint8Array, reader: ByteReader, position: number): number {
  let filled = 0;
  for (let count = 1; count > 0 && filled < target.length; filled += count)
    count = reader.read(target.subarray(filled), position + filled);
  return filled;
}

/** Like {@link readInto}, into kernel memory. */
export const readFully = (
  { memory }: Kernels,
  at: Address,
  reader: ByteReader,
  position: number,
  length: number,
): number => readInto(memory.bytes.subarray(at, at + length), reader, position);

/** Like {@link readInto}, into a new array. */
export function readBytes(reader: ByteReader, position: number, length: number): Uint8Array {
  const bytes = new Uint8Array(length);
  return bytes.subarray(0, readInto(bytes, reader, position));
}
