/**
 * Reads an encoded file sequentially. A separate thread decodes it, so that decoding and scanning overlap. The shared
 * buffer takes 8 MiB, however large the text is. The thread is reused for the next file.
 */

import { Worker } from "node:worker_threads";
import { assert } from "../../base/assert.js";
import { builtFile } from "../../base/package-root.js";
import type { ByteReader } from "../../engine/front/bytes.js";
import type { Encoding } from "../../job/manifest.js";
import type { Locator } from "../../ports/executor.js";
import type { OpenedFile } from "../../ports/source-catalog.js";
import { takePrestarted } from "../../runtime/prestarted-threads.js";
import { inputErrorOf, serializeError } from "../decoding/decoding-error.js";
import { readPastLeadingNuls } from "../decoding/leading-nuls.js";
import { namingObject } from "../objects/fetch-error.js";
import { expectedAt, objectOf } from "../objects/read-ahead.js";
import { newSharedRing, RingReader, type SharedRing } from "./block-ring.js";
import type { DecoderStart } from "./decoder.js";

const DECODER_FILE = builtFile("bin/decoder.js");
/** An idle thread exits after this time. The next file follows at once, and a node has other uses for the memory. */
const IDLE_MS = 2000;

export interface EncodedFile extends OpenedFile {
  readonly encoding: Encoding;
  /** See `DecodingOptions`. */
  readonly keys?: readonly string[] | undefined;
}

/** A decoding thread and its shared buffer. */
interface Decoder {
  readonly worker: Worker;
  readonly ring: SharedRing;
}

let idle: (Decoder & { readonly ending: NodeJS.Timeout }) | undefined;

function takeDecoder(): Decoder {
  const known = idle;
  idle = undefined;
  if (known !== undefined) {
    clearTimeout(known.ending);
    return known;
  }
  const worker = takePrestarted("decode") ?? new Worker(DECODER_FILE);
  worker.unref();
  worker.once("exit", () => {
    if (idle?.worker === worker) idle = undefined;
  });
  return { worker, ring: newSharedRing() };
}

/** Keeps at most one thread for the next file. */
function keepIdle(decoder: Decoder): void {
  const { worker } = decoder;
  if (idle !== undefined) {
    void worker.terminate();
    return;
  }
  const end = (): void => {
    // Termination is asynchronous, and the thread must not be reused in the meantime.
    idle = undefined;
    void worker.terminate();
  };
  idle = { ...decoder, ending: setTimeout(end, IDLE_MS).unref() };
}

/** The decoder does not download an object again that this thread has read ahead. */
function remoteStart(locator: Locator, name: string): DecoderStart["remote"] {
  const object = objectOf(locator);
  if (object === undefined) return undefined;
  try {
    const download = expectedAt(object, 0);
    return { object, known: download === undefined ? [] : [{ start: 0, bytes: download.bytes }] };
  } catch (error) {
    throw namingObject(error, name);
  }
}

export class EncodedReader implements ByteReader {
  readonly #name: string;
  readonly #decoder: Decoder;
  readonly #ring: RingReader;
  #position = 0;
  #isAtEnd = false;

  /** `name` appears in errors. */
  constructor({ locator, encoding, keys }: EncodedFile, name = locator.path, memoryBytes?: number) {
    const { path, within, frames } = locator;
    const remote = remoteStart(locator, name);
    this.#decoder = takeDecoder();
    const { ring, worker } = this.#decoder;
    const start: DecoderStart = { path, encoding, ring, within, memoryBytes, remote, frames, keys };
    this.#name = name;
    this.#ring = new RingReader(ring);
    worker.postMessage(start);
  }

  /** Throws an InputError if the file is corrupt, truncated or a decompression bomb. */
  read(target: Uint8Array, position: number): number {
    assert(position === this.#position, "an encoded file is read in order");
    if (target.length === 0) return 0;
    try {
      const read = (into: Uint8Array): number => this.#ring.read(into);
      const count = position === 0 ? readPastLeadingNuls(read, target) : read(target);
      this.#position += count;
      this.#isAtEnd = count === 0;
      return count;
    } catch (error) {
      throw inputErrorOf(this.#name, serializeError(error));
    }
  }

  close(): void {
    if (this.#isAtEnd) keepIdle(this.#decoder);
    else void this.#decoder.worker.terminate();
    this.#isAtEnd = false;
  }
}
