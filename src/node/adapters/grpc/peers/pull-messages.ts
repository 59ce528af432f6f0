/**
 * Hand-written serializers for pull responses. They produce the same bytes as the generated code, which copies a
 * partial four times when sending and once when receiving. Partials are nearly all of the traffic between nodes.
 */

import { BinaryReader, BinaryWriter } from "@bufbuild/protobuf/wire";
import { PullResponse } from "../../../../generated/logmr/v1/exchange.js";
import { releaseBuffer } from "../../../../runtime/release-buffer.js";
import { FRAME_BYTES } from "../../../../wire/frames.js";

/** The tag of `PullResponse.data`, which is the first field. */
const DATA_TAG = (1 << 3) | 2;

/** A frame with its headers and the end of a partial. Smaller messages than an eighth of this get a buffer of their own. */
const REUSED_BYTES = FRAME_BYTES + 1024;
const MAX_SPARES = 8;

const encodings = new WeakMap<Buffer, Buffer>();
/** Mapping and faulting in a new buffer costs several times as much as filling it. The garbage collector frees unused ones. */
const spares: WeakRef<Buffer>[] = [];

function takeSpare(): Buffer {
  while (spares.length > 0) {
    const spare = spares.pop()?.deref();
    if (spare !== undefined) return spare;
  }
  return Buffer.allocUnsafeSlow(REUSED_BYTES);
}

function encode(chunk: Buffer, pieces: readonly Uint8Array[]): Buffer {
  const length = pieces.reduce((sum, piece) => sum + piece.length, 0);
  if (length < REUSED_BYTES / 8 || length > REUSED_BYTES) return Buffer.concat(pieces, length);
  const buffer = takeSpare();
  let at = 0;
  for (const piece of pieces) {
    buffer.set(piece, at);
    at += piece.length;
  }
  encodings.set(chunk, buffer);
  return buffer.subarray(0, length);
}

/** Recycles the encoding of a chunk that has been written. */
export function releaseEncoding(chunk: Buffer): void {
  const buffer = encodings.get(chunk);
  if (buffer === undefined) return;
  encodings.delete(chunk);
  if (spares.length < MAX_SPARES) spares.push(new WeakRef(buffer));
  else releaseBuffer(buffer);
}

export function pullResponseToBytes({ data, ...others }: PullResponse): Buffer {
  const tail = PullResponse.encode(others).finish();
  if (data === undefined) return Buffer.from(tail);
  return encode(data, [new BinaryWriter().uint32(DATA_TAG).uint32(data.length).finish(), data, tail]);
}

/** A chunk's data is a view of `message`, which the caller owns. */
export function pullResponseFromBytes(message: Buffer): PullResponse {
  if (message[0] !== DATA_TAG) return PullResponse.decode(message);
  const reader = new BinaryReader(message.subarray(1));
  const { buffer, byteOffset, length } = reader.bytes();
  const others = PullResponse.decode(message.subarray(1 + reader.pos));
  return { ...others, data: others.data ?? Buffer.from(buffer, byteOffset, length) };
}
