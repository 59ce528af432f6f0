/**
 * The thread of encoded readers: reads a file, makes text of it, and hands the blocks over, then the next file. It may be
 * started before the first is known.
 */

import { closeSync, fstatSync, openSync, readSync } from "node:fs";
import { parentPort } from "node:worker_threads";
import { Inflater } from "../engine/kernels/inflater.js";
import { compileKernels, Kernels } from "../engine/kernels/kernels.js";
import type { Encoding } from "../job/manifest.js";
import type { ByteWindow } from "../ports/executor.js";
import { BLOCKS, RingWriter, type SharedRing } from "./block-ring.js";
import { decodedText } from "./decoding/decoded-text.js";
import { DecodingError, writeError } from "./decoding/decoding-error.js";
import { ExpansionGuard } from "./decoding/expansion-guard.js";
import { partsOf } from "./decoding/parts.js";
import { type BlockSink, GzipMembers } from "./gzip-members.js";
import { isBeingWritten } from "./quiet-time.js";

export interface DecoderStart {
  readonly path: string;
  readonly encoding: Encoding;
  readonly ring: SharedRing;
  /** Where the file lies in what `path` names, if that is an archive. */
  readonly within?: ByteWindow | undefined;
  /** Limit on the window of a decompressor, in bytes. */
  readonly memoryBytes?: number | undefined;
}

/** In the one memory that all files of this thread are handed over in. */
let kernels: Kernels | undefined;

const WHOLE: ByteWindow = { start: 0, end: Number.POSITIVE_INFINITY };

/** So many blocks of this size fit the shared memory. */
const BLOCK_BYTES = 256 * 1024;

/** Reads and decodes one file; how it ends, the ring says. */
async function decode(start: DecoderStart): Promise<void> {
  const writer = new RingWriter(start.ring);
  let descriptor: number | undefined;
  try {
    descriptor = openSync(start.path, "r");
    if (start.encoding === "gzip") inflate(descriptor, start, writer);
    else await decodeAny(descriptor, start, writer);
    writer.end();
  } catch (error) {
    writer.fail(writeError(error));
  } finally {
    if (descriptor !== undefined) closeSync(descriptor);
  }
}

/** The common case: the kernel inflates directly into the memory that the other thread reads. */
function inflate(descriptor: number, { ring, within = WHOLE }: DecoderStart, writer: RingWriter): void {
  const memory = new Uint8Array(ring.memory.buffer);
  const guard = new ExpansionGuard();
  const sink: BlockSink = {
    waitForRoom: () => writer.waitForRoom(),
    take: (block, check) => {
      guard.check(memory.subarray(block.start, block.start + block.bytes), position - within.start);
      writer.take(block, check);
    },
  };
  let position = within.start;
  const read = (target: Uint8Array): number => {
    const count = readSync(descriptor, target, 0, Math.min(target.length, within.end - position), position);
    position += count;
    return count;
  };
  kernels ??= Kernels.instantiate(compileKernels(), ring.memory);
  kernels.memory.releaseAll();
  const inflater = new Inflater(kernels);
  try {
    new GzipMembers(inflater, read, sink).run();
  } catch (error) {
    throw new DecodingError("gzip", error);
  }
}

async function decodeAny(descriptor: number, task: DecoderStart, writer: RingWriter): Promise<void> {
  const { encoding, within, ring, memoryBytes } = task;
  const memory = new Uint8Array(ring.memory.buffer);
  // The blocks overwrite what the kernels have there.
  kernels = undefined;
  const options = { isBeingWritten: isBeingWritten(fstatSync(descriptor).mtimeMs, Date.now()), memoryBytes };
  let blocks = 0;
  for await (const text of decodedText(encoding, partsOf(descriptor, within), options)) {
    for (let at = 0; at < text.length; at += BLOCK_BYTES) {
      const part = text.subarray(at, at + BLOCK_BYTES);
      writer.waitForRoom();
      const start = (blocks % BLOCKS) * BLOCK_BYTES;
      blocks += 1;
      memory.set(part, start);
      writer.take({ start, bytes: part.length });
    }
  }
}

parentPort?.on("message", decode);
