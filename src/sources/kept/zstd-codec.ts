/** Compresses and decompresses single zstd frames, with `node:zlib` where it can, and otherwise with WebAssembly. */

import { assert } from "../../base/assert.js";

interface Codec {
  compress(text: Uint8Array): Uint8Array;
  decompress(frame: Uint8Array, textBytes: number): Uint8Array;
}

/** The part of `node:zlib` that Node 22.15 added. */
interface NativeZstd {
  readonly constants: { readonly ZSTD_c_compressionLevel: number };
  zstdCompressSync(text: Uint8Array, options: { params: Record<number, number>; pledgedSrcSize: number }): Buffer;
  zstdDecompressSync(frame: Uint8Array, options: { chunkSize: number }): Buffer;
}

/** Level 3 saves up to 9% on logs, and takes up to twice as long. */
const LEVEL = 1;
const MIN_CHUNK_BYTES = 64;

let codec: Codec | undefined;
let loading: Promise<void> | undefined;

export const isZstdLoaded = (): boolean => codec !== undefined;

/** Each thread must await this before it calls the other functions. A simulation may `open` a cheaper codec first. */
export function loadZstd(open = openCodec): Promise<void> {
  loading ??= open().then((opened) => {
    codec = opened;
  });
  return loading;
}

async function openCodec(): Promise<Codec> {
  const zlib: object = process.getBuiltinModule("node:zlib");
  if ("zstdCompressSync" in zlib) {
    const native = zlib as NativeZstd;
    const params = { [native.constants.ZSTD_c_compressionLevel]: LEVEL };
    return {
      compress: (text) => native.zstdCompressSync(text, { params, pledgedSrcSize: text.length }),
      decompress: (frame, bytes) =>
        native.zstdDecompressSync(frame, { chunkSize: Math.max(MIN_CHUNK_BYTES, bytes + 2) }),
    };
  }
  const { init, compress, decompress } = await import("@bokuweb/zstd-wasm");
  await init();
  return {
    compress: (text) => compress(text, LEVEL),
    decompress: (frame, bytes) => decompress(frame, { defaultHeapSize: bytes + 1 }),
  };
}

function loaded(): Codec {
  assert(codec !== undefined, "loadZstd has finished");
  return codec;
}

const asBuffer = ({ buffer, byteOffset, length }: Uint8Array): Buffer => Buffer.from(buffer, byteOffset, length);

export const compressFrame = (text: Uint8Array): Buffer => asBuffer(loaded().compress(text));

/** `textBytes` is the expected size, within one byte. The caller must have verified the frame's checksum. */
export const decompressFrame = (frame: Uint8Array, textBytes: number): Buffer =>
  asBuffer(loaded().decompress(frame, textBytes));
