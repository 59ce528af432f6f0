import { SNAPPY_TABLE_BYTES } from "./kernel-constants.js";
import { Kernels } from "./kernels.js";
import type { Region } from "./linear-memory.js";

/** Returns a function that compresses bytes to a raw Snappy block, which is valid until its next call. */
export function snappyCompressor(): (bytes: Uint8Array) => Uint8Array {
  const { call, memory } = Kernels.instantiate();
  const table = memory.allocate(SNAPPY_TABLE_BYTES).address;
  let buffer: Region | undefined;
  return (bytes) => {
    buffer = memory.enlarge(buffer, 3 * bytes.length + 64);
    const target = buffer.address + bytes.length;
    memory.write(bytes, buffer.address);
    return memory.bytes.subarray(target, call.snappy(buffer.address, bytes.length, table, target) >>> 0);
  };
}
