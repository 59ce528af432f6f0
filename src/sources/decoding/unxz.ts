/** xz data to what was compressed: all streams of a file, by xz's own small decoder as WebAssembly. */

import { ReadableStream } from "node:stream/web";
import { XzReadableStream } from "xz-decompress";
import { type Parts, UNEXPECTED_END, UnsupportedDataError } from "./parts.js";

/** Codes of `xz.h` of XZ Embedded, in which the library reports errors. */
const ERRORS: Readonly<Record<string, string>> = {
  5: "other data behind the end",
  7: "corrupt data",
  8: UNEXPECTED_END,
};
const UNSUPPORTED: Readonly<Record<string, string>> = {
  2: "a check that is no CRC",
  4: "a dictionary above 64 MiB",
  6: "a filter or check that only xz itself knows, such as --check=sha256",
};

/** That of Node throws outside of everything when its reader stops early. */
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

/** What is in an xz file. Throws an Error for what is damaged or cut off. One at a time in a thread: the library waits else. */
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
