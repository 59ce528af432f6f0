/**
 * The thread of an encoded reader. It decodes one file at a time and passes the blocks on through a ring. It may be
 * started before the first file is known. `workerData` may then name a zstd file that it will probably get.
 */

import { closeSync, fstatSync, openSync } from "node:fs";
import { parentPort, workerData } from "node:worker_threads";
import { copyInto } from "../../base/copy-into.js";
import { compileKernels, Inflater, Kernels } from "../../engine/front/bytes.js";
import type { Encoding } from "../../job/manifest.js";
import type { ByteWindow, FrameTable } from "../../ports/executor.js";
import { contentReader } from "../../runtime/private-file.js";
import { decodedText } from "../decoding/decoded-text.js";
import { DecodingError, serializeError } from "../decoding/decoding-error.js";
import { ExpansionGuard } from "../decoding/expansion-guard.js";
import { nativeZstd } from "../decoding/native-unzstd.js";
import { PART_BYTES, type Parts, partsFrom, partsOf, type SeekableBytes } from "../decoding/parts.js";
import type { ReadAt } from "../files/read-at.js";
import { FrameReader } from "../kept/frame-reader.js";
import { loadZstd } from "../kept/zstd-codec.js";
import type { RemoteObject } from "../model/object-url.js";
import { isBeingWritten } from "../model/quiet-time.js";
import { FetchError } from "../objects/fetch-error.js";
import { ObjectReader, type Piece } from "../objects/object-reader.js";
import { BLOCKS, RingWriter, type SharedRing } from "./block-ring.js";
import { type BlockSink, GzipMembers } from "./gzip-members.js";

export interface DecoderStart {
  readonly path: string;
  readonly encoding: Encoding;
  readonly ring: SharedRing;
  /** The file's position inside `path`, if that is an archive. */
  readonly within?: ByteWindow | undefined;
  /** Limit on the window of a decompressor, in bytes. */
  readonly memoryBytes?: number | undefined;
  /** See `DecodingOptions`. */
  readonly keys?: readonly string[] | undefined;
  /** Set for a kept log. */
  readonly frames?: FrameTable | undefined;
  /** Set if `path` is a URL. */
  readonly remote?: { readonly object: RemoteObject; readonly known: readonly Piece[] } | undefined;
}

/** Instantiated in the shared memory of the ring, which all files of this thread use. */
let kernels: Kernels | undefined;

const WHOLE: ByteWindow = { start: 0, end: Number.POSITIVE_INFINITY };

/** {@link BLOCKS} blocks of this size fit in the shared memory. */
const BLOCK_BYTES = 256 * 1024;

const WARM_UP_BYTES = 4 * 1024 * 1024;
/** Whether the first file has been requested, which ends the warm-up. */
let hasWork = false;

/** Decodes one file, and reports success or failure through the ring. */
async function decode(start: DecoderStart): Promise<void> {
  const writer = new RingWriter(start.ring);
  let input: Input | undefined;
  try {
    if (start.frames !== undefined) await loadZstd();
    input = openInput(start);
    if (start.encoding === "gzip") inflate(input.read, start, writer);
    else await decodeAny(input, start, writer);
    writer.end();
  } catch (error) {
    writer.fail(serializeError(error));
  } finally {
    input?.close();
  }
}

interface Input {
  readonly read: ReadAt;
  /** Undefined for an object. */
  readonly descriptor?: number;
  close(): void;
}

function openInput({ path, within, remote, frames }: DecoderStart): Input {
  if (frames !== undefined) return new FrameReader({ frames }, path);
  if (remote !== undefined) return new ObjectReader(remote.object, remote.known);
  const descriptor = openSync(path, "r");
  return { read: contentReader(descriptor, within?.key), descriptor, close: () => closeSync(descriptor) };
}

/** The common case: the kernel inflates directly into the memory that the other thread reads. */
function inflate(readAt: ReadAt, { ring, within = WHOLE }: DecoderStart, writer: RingWriter): void {
  const memory = new Uint8Array(ring.memory.buffer);
  const guard = new ExpansionGuard();
  const sink: BlockSink = {
    waitForSpace: () => writer.waitForSpace(),
    take: (block, check) => {
      guard.check(memory.subarray(block.start, block.start + block.bytes), position - within.start);
      writer.take(block, check);
    },
  };
  let position = within.start;
  const read = (target: Uint8Array): number => {
    const count = readAt(target.subarray(0, within.end - position), position);
    position += count;
    return count;
  };
  kernels ??= Kernels.instantiate(compileKernels(), ring.memory);
  kernels.memory.releaseAll();
  const inflater = new Inflater(kernels);
  try {
    new GzipMembers(inflater, read, sink).run();
  } catch (error) {
    throw error instanceof FetchError ? error : new DecodingError("gzip", error);
  }
}

/** Returns undefined for a kept log, whose size is not known here. */
function seekable(read: ReadAt, descriptor: number | undefined, task: DecoderStart): SeekableBytes | undefined {
  const fileSize = descriptor === undefined ? task.remote?.object.size : fstatSync(descriptor).size;
  if (fileSize === undefined) return undefined;
  const { start, end } = task.within ?? { start: 0, end: fileSize };
  return { read: (target, position) => read(target, start + position), size: end - start };
}

async function decodeAny({ read, descriptor }: Input, task: DecoderStart, writer: RingWriter): Promise<void> {
  const { encoding, within, ring, memoryBytes } = task;
  // The blocks overwrite the kernels' data.
  kernels = undefined;
  const mtimeMs = descriptor === undefined ? 0 : fstatSync(descriptor).mtimeMs;
  const stored = seekable(read, descriptor, task);
  const options = { isBeingWritten: isBeingWritten(mtimeMs, Date.now()), memoryBytes, stored, keys: task.keys };
  let blocks = 0;
  // The bundled zstd decoder copies each part at once, and new memory would cost it a page fault for every 4 KiB.
  const reused = encoding === "zstd" && nativeZstd() === undefined ? Buffer.allocUnsafe(PART_BYTES) : undefined;
  const reread = (): Parts => partsFrom(read, within, reused);
  for await (const text of decodedText(encoding, reread(), { ...options, reread, reusesParts: true })) {
    for (let at = 0; at < text.length; at += BLOCK_BYTES) {
      const part = text.subarray(at, at + BLOCK_BYTES);
      writer.waitForSpace();
      const start = (blocks % BLOCKS) * BLOCK_BYTES;
      blocks += 1;
      copyInto(new Uint8Array(ring.memory.buffer, start, part.length), part);
      writer.take({ start, bytes: part.length });
    }
  }
}

/** Runs the decoder on the start of a file, so that V8 has optimized it when the query has been planned. */
async function warmUp(path: string): Promise<void> {
  const descriptor = openSync(path, "r");
  try {
    const reread = (): Parts => partsOf(descriptor);
    let bytes = 0;
    for await (const text of decodedText("zstd", reread(), { isBeingWritten: true, reread, reusesParts: true })) {
      bytes += text.length;
      if (hasWork || bytes >= WARM_UP_BYTES) return;
    }
  } finally {
    closeSync(descriptor);
  }
}

// The scan reports any problem with the file.
const warmedUp = typeof workerData === "string" ? warmUp(workerData).catch(() => undefined) : undefined;

parentPort?.on("message", async (start: DecoderStart) => {
  hasWork = true;
  // Two decoders must not take turns: one may grow the memory that holds the other's output.
  await warmedUp;
  await decode(start);
});
