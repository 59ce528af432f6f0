/** Decompresses zstd, including concatenated frames, with the reference decoder compiled to WebAssembly. */

import { ZSTDDecoder } from "zstddec/stream";
import { type Parts, UNEXPECTED_END, UnsupportedDataError } from "./parts.js";

const INPUT_BYTES = 128 * 1024;
const OUTPUT_BYTES = 256 * 1024;

/** The exports of the library's module: zstd's streaming C API. Sizes and addresses have 32 bits. */
type ZstdExports = {
  readonly memory: WebAssembly.Memory;
  malloc(bytes: number): number;
  free(address: number): void;
  ZSTD_createDCtx(): number;
  ZSTD_freeDCtx(context: number): void;
  /** Returns 0 at the end of a frame, a negative error code, or a hint for the size of the next input. */
  ZSTD_decompressStream(context: number, output: number, input: number): number;
};

/** The size of zstd's buffer struct, `{ address, size, position }`. */
const BUFFER_BYTES = 12;

/** Codes from `zstd_errors.h`. */
const ERRORS: Readonly<Record<number, string>> = {
  10: "trailing garbage",
  20: "corrupt data",
  22: "incorrect data check",
};
const UNSUPPORTED: Readonly<Record<number, string>> = {
  16: "a window larger than 128 MiB (--long=28 or higher)",
  32: "a custom dictionary",
};
const LOWEST_ERROR = -120;

let loaded: Promise<ZstdExports> | undefined;

function load(): Promise<ZstdExports> {
  loaded ??= new Promise((resolve, reject) => {
    const decoder = new ZSTDDecoder();
    const begin = decoder._init;
    decoder._init = (source) => {
      begin(source);
      resolve(source.instance.exports as ZstdExports);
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
  readonly #buffers: number;
  /** Whether the last frame has ended and all its output was consumed. */
  isComplete = true;

  constructor(zstd: ZstdExports) {
    this.#zstd = zstd;
    this.#context = zstd.ZSTD_createDCtx();
    this.#buffers = zstd.malloc(2 * BUFFER_BYTES + INPUT_BYTES + OUTPUT_BYTES);
  }

  /** Decompresses up to {@link INPUT_BYTES}. Each result is valid until the next. Throws if the data is corrupt. */
  *run(part: Uint8Array): Generator<Uint8Array> {
    const outputBuffer = this.#buffers;
    const inputBuffer = outputBuffer + BUFFER_BYTES;
    const input = inputBuffer + BUFFER_BYTES;
    const output = input + INPUT_BYTES;
    const { memory } = this.#zstd;
    // Unlike `set`, `fill` copies shared memory at full speed.
    Buffer.from(memory.buffer, input, part.length).fill(part);
    new Uint32Array(memory.buffer, inputBuffer, 3).set([input, part.length, 0]);
    for (let produced = 0, consumed = 0; consumed < part.length || (produced === OUTPUT_BYTES && !this.isComplete); ) {
      new Uint32Array(memory.buffer, outputBuffer, 3).set([output, OUTPUT_BYTES, 0]);
      const outcome = this.#zstd.ZSTD_decompressStream(this.#context, outputBuffer, inputBuffer) | 0;
      if (outcome < 0 && outcome >= LOWEST_ERROR) throw errorOf(-outcome);
      this.isComplete = outcome === 0;
      // The call may have grown the memory, which detaches earlier views.
      produced = new Uint32Array(memory.buffer, outputBuffer, 3)[2] ?? 0;
      consumed = new Uint32Array(memory.buffer, inputBuffer, 3)[2] ?? 0;
      if (produced > 0) yield new Uint8Array(memory.buffer, output, produced);
    }
  }

  close(): void {
    this.#zstd.ZSTD_freeDCtx(this.#context);
    this.#zstd.free(this.#buffers);
  }
}

/** Decompresses a zstd file. With `reusesParts`, each part is valid only until the next. Throws if the data is corrupt or truncated. */
export async function* unzstd(parts: Parts, reusesParts = false): AsyncGenerator<Uint8Array> {
  const decompressor = new Decompressor(await load());
  try {
    for await (const part of parts) {
      for (let at = 0; at < part.length; at += INPUT_BYTES) {
        for (const text of decompressor.run(part.subarray(at, at + INPUT_BYTES)))
          yield reusesParts ? text : text.slice();
      }
    }
    if (!decompressor.isComplete) throw new Error(UNEXPECTED_END);
  } finally {
    decompressor.close();
  }
}

/** Returns a synchronous decompressor for data of a known size in bytes. It throws if the data is corrupt or has another size. */
export async function loadBlockDecompressor(): Promise<
  (block: Uint8Array, bytes: number, output?: Uint8Array) => Uint8Array
> {
  const zstd = await load();
  return (block, bytes, output = new Uint8Array(bytes)) => {
    const decompressor = new Decompressor(zstd);
    let filled = 0;
    try {
      for (let at = 0; at < block.length; at += INPUT_BYTES) {
        for (const part of decompressor.run(block.subarray(at, at + INPUT_BYTES))) {
          if (filled + part.length > bytes) throw new Error("oversized zstd frame");
          Buffer.from(output.buffer, output.byteOffset + filled, part.length).fill(part);
          filled += part.length;
        }
      }
      if (filled < bytes || !decompressor.isComplete) throw new Error("incomplete zstd frame");
      return output;
    } finally {
      decompressor.close();
    }
  };
}
