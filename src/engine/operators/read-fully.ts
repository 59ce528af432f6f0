import type { ByteReader } from "../byte-reader.js";
import type { Address } from "../kernels/kernel-exports.js";
import type { Kernels } from "../kernels/kernels.js";

/** Reads `length` bytes into kernel memory, or fewer at the end of the input. Returns the number of bytes read. */
export function readFully(
  { memory }: Kernels,
  at: Address,
  reader: ByteReader,
  position: number,
  wanted: number,
): number {
  let done = 0;
  while (done < wanted) {
    const taken = reader.read(memory.bytes.subarray(at + done, at + wanted), position + done);
    if (taken === 0) break;
    done += taken;
  }
  return done;
}
