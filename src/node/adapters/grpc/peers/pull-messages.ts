/**
 * Hand-written serializers for pull responses. They produce the same bytes as the generated code, which copies a
 * partial four times when sending and once when receiving. Partials are nearly all of the traffic between nodes.
 */

import { BinaryReader, BinaryWriter } from "@bufbuild/protobuf/wire";
import {
  ExchangeService,
  PartialEnd,
  type PullManyResponse,
  type PullResponse,
} from "../../../../generated/logmr/v1/exchange.js";
import { releaseBuffer } from "../../../../runtime/release-buffer.js";
import { FRAME_BYTES } from "../../../../wire/frames.js";

/** Tags of PullResponse.chunk and PartialChunk.data. */
const CHUNK_TAG = (2 << 3) | 2;
const DATA_TAG = (1 << 3) | 2;

/** Tags of the PullManyResponse fields. */
const NUMBER_TAG = 1 << 3;
const RESPONSE_TAG = (2 << 3) | 2;
const END_TAG = (3 << 3) | 2;

/** Smaller messages use the generated code. Any larger message is long enough to contain all tags and lengths. */
const MIN_BYTES = 1024;

/** A frame with its headers and the end of a partial. Smaller messages than an eighth of this get a buffer of their own. */
const REUSED_BYTES = FRAME_BYTES + 1024;
const MAX_SPARES = 8;

const encodings = new WeakMap<PullResponse, Buffer>();
/** Mapping and faulting in a new buffer costs several times as much as filling it. The garbage collector frees unused ones. */
const spares: WeakRef<Buffer>[] = [];

function takeSpare(): Buffer {
  while (spares.length > 0) {
    const spare = spares.pop()?.deref();
    if (spare !== undefined) return spare;
  }
  return Buffer.allocUnsafeSlow(REUSED_BYTES);
}

function encode(response: PullResponse, pieces: readonly Uint8Array[]): Buffer {
  const length = pieces.reduce((sum, piece) => sum + piece.length, 0);
  if (length < REUSED_BYTES / 8 || length > REUSED_BYTES) return Buffer.concat(pieces, length);
  const buffer = takeSpare();
  let at = 0;
  for (const piece of pieces) {
    buffer.set(piece, at);
    at += piece.length;
  }
  encodings.set(response, buffer);
  return buffer.subarray(0, length);
}

/** Recycles the encoding of a response that has been written. */
export function releaseEncoding(response: PullResponse): void {
  const buffer = encodings.get(response);
  if (buffer === undefined) return;
  encodings.delete(response);
  if (spares.length < MAX_SPARES) spares.push(new WeakRef(buffer));
  else releaseBuffer(buffer);
}

export function pullResponseToBytes(response: PullResponse): Buffer {
  const pieces = piecesOf(response);
  return pieces === undefined ? ExchangeService.pull.responseSerialize(response) : encode(response, pieces);
}

export function pullManyResponseToBytes(message: PullManyResponse): Buffer {
  const { number, response, end } = message;
  const pieces = response === undefined ? undefined : piecesOf(response);
  if (response === undefined || pieces === undefined) return ExchangeService.pullMany.responseSerialize(message);
  const length = pieces.reduce((sum, piece) => sum + piece.length, 0);
  const head = new BinaryWriter().uint32(NUMBER_TAG).int32(number).uint32(RESPONSE_TAG).uint32(length).finish();
  const tail =
    end === undefined ? [] : [new BinaryWriter().uint32(END_TAG).bytes(PartialEnd.encode(end).finish()).finish()];
  return encode(response, [head, ...pieces, ...tail]);
}

/** Returns the headers and data of a large chunk, or undefined if the generated code should be used. */
function piecesOf({ event }: PullResponse): readonly Uint8Array[] | undefined {
  if (event?.$case !== "chunk" || event.value.data.length < MIN_BYTES) return undefined;
  const { data } = event.value;
  const chunkHead = headOf(DATA_TAG, data.length);
  return [headOf(CHUNK_TAG, chunkHead.length + data.length), chunkHead, data];
}

const headOf = (tag: number, length: number): Uint8Array => new BinaryWriter().uint32(tag).uint32(length).finish();

/** A chunk's data is a view of `message`, which the caller owns. */
export function pullResponseFromBytes(message: Buffer): PullResponse {
  const data = message.length < MIN_BYTES ? undefined : dataOf(message);
  return data === undefined
    ? ExchangeService.pull.responseDeserialize(message)
    : { event: { $case: "chunk", value: { data } } };
}

/** Like {@link pullResponseFromBytes}, for PullMany. */
export function pullManyResponseFromBytes(message: Buffer): PullManyResponse {
  const reader = new BinaryReader(message);
  if (message.length >= MIN_BYTES && reader.uint32() === NUMBER_TAG) {
    const number = reader.int32();
    if (reader.uint32() === RESPONSE_TAG) {
      const length = reader.uint32();
      const response = message.subarray(reader.pos, reader.pos + length);
      const after = message.subarray(reader.pos + length);
      const end = after.length === 0 ? undefined : endOf(after);
      if (response.length === length && (after.length === 0 || end !== undefined)) {
        return { number, response: pullResponseFromBytes(response), end, heartbeat: [] };
      }
    }
  }
  return ExchangeService.pullMany.responseDeserialize(message);
}

/** Decodes the remaining bytes if they are exactly one `end` field. */
function endOf(after: Uint8Array): PartialEnd | undefined {
  const reader = new BinaryReader(after);
  const fillsMessage = reader.uint32() === END_TAG && reader.uint32() === reader.len - reader.pos;
  return fillsMessage ? PartialEnd.decode(reader) : undefined;
}

/** Returns the data if the message is exactly one chunk. */
function dataOf(message: Buffer): Buffer | undefined {
  const reader = new BinaryReader(message);
  const fillsMessage = (tag: number): boolean => reader.uint32() === tag && reader.uint32() === reader.len - reader.pos;
  return fillsMessage(CHUNK_TAG) && fillsMessage(DATA_TAG) ? message.subarray(reader.pos) : undefined;
}
