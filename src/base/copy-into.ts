/**
 * Copies `source` to the start of `target`, which must be at least as long. If either is shared memory, `set` copies one byte
 * at a time unless both are aligned. `fill` runs at full speed from any address.
 */
export function copyInto(target: Uint8Array, source: Uint8Array): void {
  if (source.length > 0) Buffer.from(target.buffer, target.byteOffset, source.length).fill(source);
}
