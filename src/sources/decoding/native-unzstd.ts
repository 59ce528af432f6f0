/**
 * Decompresses zstd with `node:zlib`, which is faster than the bundled decoder and decodes independent frames in parallel on
 * libuv's threads. Only the bundled decoder reports corrupt data (docs/internals/decisions/0125-decompression.md).
 */

import { once } from "node:events";
import { PassThrough, type Transform } from "node:stream";
import { availableCpus } from "../../runtime/cgroup-limits.js";
import { FastDecoderError, type Parts } from "./parts.js";
import { FrameEnds } from "./zstd-frames.js";

/** The part of `node:zlib` that Node 22.15 added. */
interface NativeZstd {
  createZstdDecompress(options: {
    chunkSize: number;
    readableHighWaterMark: number;
    writableHighWaterMark: number;
  }): Transform;
  zstdCompressSync(text: string): Buffer;
  zstdDecompressSync(frames: Uint8Array): Buffer;
}

const MIB = 2 ** 20;
/** Each part is a round trip to another thread. */
const PART_BYTES = 4 * MIB;
/** A decoder takes whole frames until it has this many compressed bytes. */
const RUN_BYTES = MIB / 2;
/** The input and the text that a decoder may hold while it waits for its turn. */
const WAITING_INPUT_BYTES = 4 * MIB;
const WAITING_TEXT_BYTES = 16 * MIB;
/** The waiting bytes, and the window of zstd's level 19. */
const DECODER_BYTES = WAITING_INPUT_BYTES + WAITING_TEXT_BYTES + 8 * MIB;
/** libuv has four threads. */
const MAX_DECODERS = 4;

/** Returns Node's decoder, unless it is missing or drops all frames after the first, as it does before Node 24.22. */
export function nativeZstd(): NativeZstd | undefined {
  const zlib: object = process.getBuiltinModule("node:zlib");
  if (!("createZstdDecompress" in zlib)) return undefined;
  const native = zlib as NativeZstd;
  const frame = native.zstdCompressSync("a");
  return native.zstdDecompressSync(Buffer.concat([frame, frame])).length === 2 ? native : undefined;
}

/** Throws a {@link FastDecoderError} if the data is corrupt, truncated or unreadable. */
export async function* nativeUnzstd(zlib: NativeZstd, parts: Parts, memoryBytes = Number.POSITIVE_INFINITY): Parts {
  const maxDecoders = Math.max(1, Math.min(MAX_DECODERS, availableCpus(), Math.floor(memoryBytes / DECODER_BYTES)));
  const decoders = new Decoders(zlib, maxDecoders);
  const fed = feed(parts, decoders).catch((error: Error) => decoders.close(error));
  try {
    yield* decoders.text();
  } catch (cause) {
    throw new FastDecoderError("node:zlib could not decode the file", { cause });
  } finally {
    decoders.close();
    await fed;
  }
}

async function feed(parts: Parts, decoders: Decoders): Promise<void> {
  const frameEnds = new FrameEnds();
  let runBytes = 0;
  for await (const part of parts) {
    const end = frameEnds.in(part).find((at) => runBytes + at >= RUN_BYTES);
    await decoders.write(part.subarray(0, end));
    runBytes += part.length;
    if (end === undefined) continue;
    decoders.endRun();
    await decoders.write(part.subarray(end));
    runBytes = part.length - end;
  }
  frameEnds.finish();
  decoders.end();
}

/** Decodes each run of frames with a stream of its own, and returns their text in order. */
class Decoders {
  readonly #zlib: NativeZstd;
  readonly #max: number;
  /** The decoders in the order of their runs. It emits `finished` when the text of one has been read. */
  readonly #queue = new PassThrough({ objectMode: true });
  readonly #open = new Set<Transform>();
  readonly #closed = new AbortController();
  #current: Transform | undefined;

  constructor(zlib: NativeZstd, max: number) {
    this.#zlib = zlib;
    this.#max = max;
  }

  async *text(): Parts {
    for await (const decoder of this.#queue as AsyncIterable<Transform>) {
      yield* decoder;
      this.#open.delete(decoder);
      this.#queue.emit("finished");
    }
  }

  /** Waits while the decoders are busy. Throws once they are closed. */
  async write(bytes: Uint8Array): Promise<void> {
    if (bytes.length === 0) return;
    const { signal } = this.#closed;
    if (this.#current === undefined && this.#open.size >= this.#max) await once(this.#queue, "finished", { signal });
    signal.throwIfAborted();
    this.#current ??= this.#start();
    if (!this.#current.write(bytes)) await once(this.#current, "drain", { signal });
  }

  endRun(): void {
    this.#current?.end();
    this.#current = undefined;
  }

  end(): void {
    this.endRun();
    this.#queue.end();
  }

  /** With an error, {@link text} throws it. */
  close(error?: Error): void {
    if (this.#closed.signal.aborted) return;
    this.#closed.abort();
    for (const stream of [this.#queue, ...this.#open]) stream.on("error", () => undefined).destroy(error);
  }

  #start(): Transform {
    const decoder = this.#zlib.createZstdDecompress({
      chunkSize: PART_BYTES,
      readableHighWaterMark: WAITING_TEXT_BYTES,
      writableHighWaterMark: WAITING_INPUT_BYTES,
    });
    decoder.on("error", (error) => this.close(error));
    this.#open.add(decoder);
    this.#queue.write(decoder);
    return decoder;
  }
}
