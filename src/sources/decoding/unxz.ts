/** Decompresses xz, including concatenated streams, with XZ Embedded compiled to WebAssembly. */

import { on } from "node:events";
import { Worker } from "node:worker_threads";
import { XzReadableStream } from "xz-decompress";
import { builtFile } from "../../base/package-root.js";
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

/** An abandoned decoder finishes the input that it has, so it gets little at a time. */
const INPUT_BYTES = 16 * 1024;

/** The library decodes one file at a time per thread. */
let isBusy = false;

async function* inPieces(parts: Parts): AsyncGenerator<Uint8Array> {
  for await (const part of parts)
    for (let at = 0; at < part.length; at += INPUT_BYTES) yield part.subarray(at, at + INPUT_BYTES);
}

/** Canceling the library's stream can free its state twice, so a decoder is abandoned by failing its input. */
export async function* decodeHere(parts: Parts): AsyncGenerator<Uint8Array> {
  const pieces = inPieces(parts);
  let abandon = (): void => undefined;
  const input = new ReadableStream<Uint8Array>(
    {
      start(controller) {
        abandon = () => controller.error(new Error("abandoned"));
      },
      async pull(controller) {
        const { done, value } = await pieces.next();
        if (done === true) controller.close();
        else controller.enqueue(value);
      },
    },
    { highWaterMark: 0 },
  );
  const reader = new XzReadableStream(input).getReader();
  isBusy = true;
  try {
    for (let read = await reader.read(); !read.done; read = await reader.read()) yield read.value;
  } finally {
    abandon();
    while (!(await reader.read().catch(() => ({ done: true }))).done);
    isBusy = false;
    await pieces.return(undefined);
  }
}

/** Decodes in a thread of its own, which asks for each part of the input with `null`. */
async function* decodeInThread(parts: Parts): AsyncGenerator<Uint8Array> {
  const input = parts[Symbol.asyncIterator]();
  const thread = new Worker(builtFile("bin/unxz.js"));
  try {
    for await (const [message] of on(thread, "message") as AsyncIterable<[Uint8Array | Error | null | "end"]>) {
      if (message === "end") return;
      if (message instanceof Error) throw message;
      if (message === null) thread.postMessage({ input: (await input.next()).value });
      else {
        thread.unref();
        yield message;
        thread.ref();
        thread.postMessage("next");
      }
    }
  } finally {
    await Promise.all([thread.terminate(), input.return?.()]);
  }
}

/** Decompresses an xz file. Throws if the data is corrupt or truncated. Decoders are independent, and can be abandoned. */
export async function* unxz(parts: Parts): AsyncGenerator<Uint8Array> {
  try {
    yield* isBusy ? decodeInThread(parts) : decodeHere(parts);
  } catch (error) {
    const code = /error code (\d+)$/.exec(error instanceof Error ? error.message : "")?.[1];
    if (code === undefined) throw error;
    const need = UNSUPPORTED[code];
    throw need === undefined ? new Error(ERRORS[code] ?? `error ${code}`) : new UnsupportedDataError(need);
  }
}
