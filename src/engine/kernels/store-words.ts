import type { Address } from "./kernel-exports.js";
import type { Kernels } from "./kernels.js";

/** Allocates a structure that starts with 32-bit `words`, and is zero after them. */
export function storeWords({ memory }: Kernels, words: readonly number[], sizeBytes = words.length * 4): Address {
  const { address } = memory.allocate(sizeBytes);
  new Uint32Array(memory.bytes.buffer, address, sizeBytes / 4).fill(0).set(words);
  return address;
}

/** Allocates a structure of 32-bit fields, given their offsets. */
export function storeFields<Field extends string>(
  { memory }: Kernels,
  offsets: Readonly<Record<NoInfer<Field> | "sizeBytes", number>>,
  fields: Readonly<Record<Field, number>>,
): Address {
  const { address } = memory.allocate(offsets.sizeBytes);
  for (const name in fields) memory.view.setUint32(address + offsets[name], fields[name], true);
  return address;
}
