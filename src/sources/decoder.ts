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
import { isTooCompressed, TOO_COMPRESSED } from "./decoder-limits.js";
import { decodedText } from "./decoding/decoded-text.js";
import { DecodingError, writeError } from "./decoding/decoding-error.js";
import { partsOf } from "./decoding/parts.js";
import { type BlockSink, GzipMembers } from "./gzip-members.js";
import { isBeingWritten } from "./quiet-time.js";

export interface DecoderStart {
  readonly path: string;
  readonly encoding: Encoding;
  readonly ring: SharedRing;
  /** Where the file lies in what `path` names, if that is an archive. */
  readonly within?: ByteWindow;
}

/** In the one memory that all files of this thread are handed over in. */
let kernels: Kernels | undefined;

const WHOLE: ByteWindow = { start: 0, end: Number.POSITIVE_INFINITY };

/** So many blocks of this size fit the shared memory. */
const BLOCK_BYTES = 256 * 1024;

/** Reads and decodes one file; how it ends, the ring says. */
async function decode({ path, encoding, ring, within = WHOLE }: DecoderStart): Promise<void> {
  const writer = new RingWriter(ring);
  let readBytes = 0;
  let madeBytes = 0;
  const note = (bytes: number): void => {
    madeBytes += bytes;
    if (isTooCompressed(encoding, readBytes, madeBytes)) throw new Error(TOO_COMPRESSED);
  };
  let descriptor: number | undefined;
  try {
    descriptor = openSync(path, "r");
    const onRead = (bytes: number): void => {
      readBytes += bytes;
    };
    const task: DecodingTask = { descriptor, within, ring, writer, onRead, onMade: note };
    if (encoding === "gzip") inflate(task);
    else await decodeAny(encoding, task);
    writer.end();
  } catch (error) {
    const isBomb = error instanceof Error && error.message === TOO_COMPRESSED;
    writer.fail(writeError(isBomb ? new DecodingError("gzip", error) : error));
  } finally {
    if (descriptor !== undefined) closeSync(descriptor);
  }
}

interface DecodingTask {
  readonly descriptor: number;
  readonly within: ByteWindow;
  readonly ring: SharedRing;
  readonly writer: RingWriter;
  readonly onRead: (bytes: number) => void;
  /** Throws for a file that was made to burst. */
  readonly onMade: (bytes: number) => void;
}

/** The usual case, by the kernel, which makes the text where the other thread reads it. */
function inflate({ descriptor, within, ring, writer, onRead, onMade }: DecodingTask): void {
  const sink: BlockSink = {
    waitForRoom: () => writer.waitForRoom(),
    take: (block, check) => {
      onMade(block.bytes);
      writer.take(block, check);
    },
  };
  let position = within.start;
  const read = (target: Uint8Array): number => {
    const count = readSync(descriptor, target, 0, Math.min(target.length, within.end - position), position);
    position += count;
    onRead(count);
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

async function decodeAny(encoding: Encoding, task: DecodingTask): Promise<void> {
  const { descriptor, within, ring, writer, onRead, onMade } = task;
  const memory = new Uint8Array(ring.memory.buffer);
  // The blocks overwrite what the kernels have there.
  kernels = undefined;
  const options = { isBeingWritten: isBeingWritten(fstatSync(descriptor).mtimeMs, Date.now()) };
  let blocks = 0;
  for await (const text of decodedText(encoding, partsOf(descriptor, { ...within, onRead }), options)) {
    for (let at = 0; at < text.length; at += BLOCK_BYTES) {
      const part = text.subarray(at, at + BLOCK_BYTES);
      onMade(part.length);
      writer.waitForRoom();
      const start = (blocks % BLOCKS) * BLOCK_BYTES;
      blocks += 1;
      memory.set(part, start);
      writer.take({ start, bytes: part.length });
    }
  }
}

parentPort?.on("message", decode);
