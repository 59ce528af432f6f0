/**
 * The thread of an encoded reader. It decodes one file at a time and passes the blocks on through a ring. It may be
 * started before the first file is known. `workerData` may then name a zstd file that it will probably get.
 */

import { closeSync, fstatSync, openSync } from "node:fs";
import { parentPort, workerData } from "node:worker_threads";
import type { Encoding } from "../../job/manifest.js";
import type { ByteWindow, FrameTable } from "../../ports/executor.js";
import { contentReader } from "../../runtime/private-file.js";
import { type DecodingOptions, decodedText } from "../decoding/decoded-text.js";
import { serializeError } from "../decoding/decoding-error.js";
import { PART_BYTES, type Parts, partsFrom, partsOf, type SeekableBytes } from "../decoding/parts.js";
import type { ReadAt } from "../files/read-at.js";
import { FrameReader } from "../kept/frame-reader.js";
import { loadZstd } from "../kept/zstd-codec.js";
import type { RemoteObject } from "../model/object-url.js";
import { isBeingWritten } from "../model/quiet-time.js";
import { ObjectReader, type Piece } from "../objects/object-reader.js";
import { RingWriter, type SharedRing } from "./block-ring.js";

export interface DecoderStart extends Pick<DecodingOptions, "memoryBytes" | "keys"> {
  readonly path: string;
  readonly encoding: Encoding;
  readonly ring: SharedRing;
  /** The file's position inside `path`, if that is an archive. */
  readonly within?: ByteWindow | undefined;

  /** Set for a kept log. */
  readonly frames?: FrameTable | undefined;
  /** Set if `path` is a URL. */
  readonly remote?: { readonly object: RemoteObject; readonly known: readonly Piece[] } | undefined;
}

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
    for await (const text of textOf(input, start)) writer.write(text);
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

/** Returns undefined for a kept log, whose size is not known here. */
function seekable(read: ReadAt, descriptor: number | undefined, task: DecoderStart): SeekableBytes | undefined {
  const fileSize = descriptor === undefined ? task.remote?.object.size : fstatSync(descriptor).size;
  if (fileSize === undefined) return undefined;
  const { start, end } = task.within ?? { start: 0, end: fileSize };
  return { read: (target, position) => read(target, start + position), size: end - start };
}

/** Each part is valid until the next. */
function textOf({ read, descriptor }: Input, task: DecoderStart): Parts {
  const { encoding, within, memoryBytes, keys } = task;
  const mtimeMs = descriptor === undefined ? 0 : fstatSync(descriptor).mtimeMs;
  const stored = seekable(read, descriptor, task);
  const options = { isBeingWritten: isBeingWritten(mtimeMs, Date.now()), memoryBytes, stored, keys, reusesParts: true };
  // These decoders are done with a part when they ask for the next, and new memory would cost a page fault for every 4 KiB.
  const reused = encoding === "zstd" || encoding === "gzip" ? Buffer.allocUnsafe(PART_BYTES) : undefined;
  return decodedText(encoding, partsFrom(read, within, reused), options);
}

/** Runs the decoder on the start of a file, so that V8 has optimized it when the query has been planned. */
async function warmUp(path: string): Promise<void> {
  const descriptor = openSync(path, "r");
  try {
    let bytes = 0;
    for await (const text of decodedText("zstd", partsOf(descriptor), { isBeingWritten: true, reusesParts: true })) {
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
