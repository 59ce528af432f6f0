/** Reads 64-bit integers from memory as doubles, without allocating a BigInt. Values beyond 2^53 are rounded. */

const TWO_TO_32 = 2 ** 32;

export const unsignedNumber = (memory: DataView, at: number): number =>
  memory.getUint32(at + 4, true) * TWO_TO_32 + memory.getUint32(at, true);

export const signedNumber = (memory: DataView, at: number): number =>
  memory.getInt32(at + 4, true) * TWO_TO_32 + memory.getUint32(at, true);
