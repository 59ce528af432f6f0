/** Holds bytes that are rarely read. They are compressed if that is worthwhile. */

/** Smaller ones save little, and larger ones would block the thread for a tenth of a second. */
const MIN_BYTES = 2 * 1024;
const MAX_BYTES = 8 * 1024 * 1024;

export interface StashedBytes {
  readonly length: number;
  /** The memory that they take. */
  readonly heldBytes: number;
  read(): Uint8Array;
}

export function stash(bytes: Uint8Array): StashedBytes {
  const { length } = bytes;
  const isCompressed = length >= MIN_BYTES && length <= MAX_BYTES;
  const stored = isCompressed ? zlib().deflateRawSync(bytes, { level: 1 }) : bytes;
  // A view would keep a much larger buffer alive.
  return held(stored.buffer.byteLength > 2 * stored.length ? new Uint8Array(stored) : stored, length, isCompressed);
}

/** A function of its own, so that the closure does not keep the original alive. */
const held = (bytes: Uint8Array, length: number, isCompressed: boolean): StashedBytes => ({
  length,
  heldBytes: bytes.length,
  read: () => (isCompressed ? inflate(bytes, length) : bytes),
});

function inflate(bytes: Uint8Array, length: number): Uint8Array {
  const { buffer, byteOffset } = zlib().inflateRawSync(bytes, { chunkSize: length + 1 });
  return new Uint8Array(buffer, byteOffset, length);
}

/** Loaded on demand, because local queries do not need it. */
const zlib = (): typeof import("node:zlib") => process.getBuiltinModule("node:zlib");
