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
  zstdDecompressSync(frame: Uint8Array, options: { chunkSize: number; maxOutputLength: number }): Buffer;
}

/** Level 3 saves up to 9% on logs, and takes up to twice as long. */
const LEVEL = 1;
const FRAME_MAGIC = 0xfd2fb528;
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
        native.zstdDecompressSync(frame, {
          chunkSize: Math.max(MIN_CHUNK_BYTES, bytes + 2),
          maxOutputLength: bytes + 1,
        }),
    };
  }
  const { init, compress, decompress } = await import("@bokuweb/zstd-wasm");
  await init();
  return {
    compress: (text) => compress(text, LEVEL),
    decompress: (frame, bytes) => {
      // The library allocates whatever the header declares.
      if (declaredBytesOf(asBuffer(frame)) > bytes + 1)
        throw new Error("the zstd frame is invalid or larger than expected");
      return decompress(frame, { defaultHeapSize: bytes + 1 });
    },
  };
}

/** Returns `Frame_Content_Size` of RFC 8878: 0 if it is absent, and infinity if this is not a frame. */
function declaredBytesOf(frame: Buffer): number {
  if (frame.readUInt32LE(0) !== FRAME_MAGIC) return Infinity;
  const descriptor = frame.readUInt8(4);
  const [sizeFlag, singleSegment, dictionaryFlag] = [descriptor >> 6, (descriptor >> 5) & 1, descriptor & 3];
  const at = 6 - singleSegment + ((1 << dictionaryFlag) >> 1);
  if (sizeFlag === 0) return singleSegment === 1 ? frame.readUInt8(at) : 0;
  if (sizeFlag === 1) return 256 + frame.readUInt16LE(at);
  return sizeFlag === 2 ? frame.readUInt32LE(at) : Number(frame.readBigUInt64LE(at));
}

function loaded(): Codec {
  assert(codec !== undefined, "loadZstd has finished");
  return codec;
}

const asBuffer = ({ buffer, byteOffset, length }: Uint8Array): Buffer => Buffer.from(buffer, byteOffset, length);

export const compressFrame = (text: Uint8Array): Buffer => asBuffer(loaded().compress(text));

/** `textBytes` is the expected size, within one byte. Throws if the frame is invalid or has more text. */
export const decompressFrame = (frame: Uint8Array, textBytes: number): Buffer =>
  asBuffer(loaded().decompress(frame, textBytes));
