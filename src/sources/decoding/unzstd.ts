/**
 * zstd data to what was compressed: all frames of a file, by Facebook's own decoder as WebAssembly. Node has one since 22.15,
 * but those before 24.21 take a truncated file for whole, and those before 24.22 drop all frames behind the first.
 */

import { ZSTDDecoder } from "zstddec/stream";
import { type Parts, UNEXPECTED_END, UnsupportedDataError } from "./parts.js";

const INPUT_BYTES = 128 * 1024;
const OUTPUT_BYTES = 256 * 1024;

/** What the library's module exports: zstd's streaming interface in C. Sizes and addresses are 32 bits. */
interface ZstdExports {
  readonly memory: WebAssembly.Memory;
  malloc(bytes: number): number;
  free(address: number): void;
  ZSTD_createDCtx(): number;
  ZSTD_freeDCtx(context: number): void;
  /** Returns 0 at the end of a frame, a negative error, or how many bytes it would like next. */
  ZSTD_decompressStream(context: number, output: number, input: number): number;
}

/** `{ address, size, position }`, which zstd calls a buffer. */
const BUFFER_BYTES = 12;

/** Codes of `zstd_errors.h`. */
const ERRORS: Readonly<Record<number, string>> = {
  10: "other data behind the end",
  20: "corrupt data",
  22: "incorrect data check",
};
const UNSUPPORTED: Readonly<Record<number, string>> = {
  16: "a window above 128 MiB (--long=28 and more)",
  32: "a dictionary of its own",
};
const LOWEST_ERROR = -120;

let loaded: Promise<ZstdExports> | undefined;

function load(): Promise<ZstdExports> {
  loaded ??= new Promise((resolve, reject) => {
    const decoder = new ZSTDDecoder();
    const begin = decoder._init;
    decoder._init = (source) => {
      begin(source);
      resolve(source.instance.exports as unknown as ZstdExports);
    };
    decoder.init().catch(reject);
  });
  return loaded;
}

function errorOf(code: number): Error {
  const need = UNSUPPORTED[code];
  return need === undefined ? new Error(ERRORS[code] ?? `error ${code}`) : new UnsupportedDataError(need);
}

class Decompressor {
  readonly #zstd: ZstdExports;
  readonly #context: number;
  readonly #room: number;
  /** Whether the last frame has ended, and all of it was taken. */
  isComplete = true;

  constructor(zstd: ZstdExports) {
    this.#zstd = zstd;
    this.#context = zstd.ZSTD_createDCtx();
    this.#room = zstd.malloc(2 * BUFFER_BYTES + INPUT_BYTES + OUTPUT_BYTES);
  }

  /** What up to {@link INPUT_BYTES} stand for. Throws an Error for what is damaged. */
  *run(part: Uint8Array): Generator<Uint8Array> {
    const outputBuffer = this.#room;
    const inputBuffer = outputBuffer + BUFFER_BYTES;
    const input = inputBuffer + BUFFER_BYTES;
    const output = input + INPUT_BYTES;
    const { memory } = this.#zstd;
    new Uint8Array(memory.buffer).set(part, input);
    new Uint32Array(memory.buffer, inputBuffer, 3).set([input, part.length, 0]);
    for (let made = 0, taken = 0; taken < part.length || (made === OUTPUT_BYTES && !this.isComplete); ) {
      new Uint32Array(memory.buffer, outputBuffer, 3).set([output, OUTPUT_BYTES, 0]);
      const outcome = this.#zstd.ZSTD_decompressStream(this.#context, outputBuffer, inputBuffer) | 0;
      if (outcome < 0 && outcome >= LOWEST_ERROR) throw errorOf(-outcome);
      this.isComplete = outcome === 0;
      // The call may have moved the memory.
      made = new Uint32Array(memory.buffer, outputBuffer, 3)[2] ?? 0;
      taken = new Uint32Array(memory.buffer, inputBuffer, 3)[2] ?? 0;
      if (made > 0) yield new Uint8Array(memory.buffer).slice(output, output + made);
    }
  }

  close(): void {
    this.#zstd.ZSTD_freeDCtx(this.#context);
    this.#zstd.free(this.#room);
  }
}

/** What is in a zstd file. Throws an Error for what is damaged or cut off. */
export async function* unzstd(parts: Parts): AsyncGenerator<Uint8Array> {
  const decompressor = new Decompressor(await load());
  try {
    for await (const part of parts) {
      for (let at = 0; at < part.length; at += INPUT_BYTES)
        yield* decompressor.run(part.subarray(at, at + INPUT_BYTES));
    }
    if (!decompressor.isComplete) throw new Error(UNEXPECTED_END);
  } finally {
    decompressor.close();
  }
}
