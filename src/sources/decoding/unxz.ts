/** Decompresses xz, including concatenated streams, with XZ Embedded compiled to WebAssembly. */

import { XzReadableStream } from "xz-decompress";
import { type Parts, UNEXPECTED_END, UnsupportedDataError } from "./parts.js";

/** The library reports errors with the codes in XZ Embedded's `xz.h`. */
const ERRORS: Readonly<Record<string, string>> = {
  5: "trailing garbage",
  7: "corrupt data",
  8: UNEXPECTED_END,
};
const UNSUPPORTED: Readonly<Record<string, string>> = {
  2: "an integrity check other than CRC",
  4: "a dictionary larger than 64 MiB",
  6: "an unsupported filter or check, such as --check=sha256",
};

/** Node's own adapter throws an uncaught error when the consumer stops early. */
function streamOf(parts: Parts): ReadableStream<Uint8Array> {
  const iterator = parts[Symbol.asyncIterator]();
  let isCancelled = false;
  return new ReadableStream({
    async pull(controller) {
      const { done, value } = await iterator.next();
      if (isCancelled) return;
      if (done === true) controller.close();
      else controller.enqueue(value);
    },
    async cancel() {
      isCancelled = true;
      await iterator.return?.();
    },
  });
}

/**
 * Decompresses an xz file. Throws if the data is corrupt or truncated. The library decodes one file at a time per
 * thread.
 */
export async function* unxz(parts: Parts): AsyncGenerator<Uint8Array> {
  try {
    yield* new XzReadableStream(streamOf(parts));
  } catch (error) {
    const code = /error code (\d+)$/.exec(error instanceof Error ? error.message : "")?.[1];
    if (code === undefined) throw error;
    const need = UNSUPPORTED[code];
    throw need === undefined ? new Error(ERRORS[code] ?? `error ${code}`) : new UnsupportedDataError(need);
  }
}
