/** Decodes one xz file for a thread whose own decoder is in use. See `unxz.ts`. */

import { parentPort } from "node:worker_threads";
import { assert } from "../../base/assert.js";
import { decodeHere } from "./unxz.js";

assert(parentPort !== null, "this module runs in a worker thread");
const port = parentPort;
const waiting: { next?: () => void; input?: (part: Uint8Array | undefined) => void } = {};

port.on("message", (message: "next" | { readonly input: Uint8Array | undefined }) =>
  message === "next" ? waiting.next?.() : waiting.input?.(message.input),
);

async function* input(): AsyncGenerator<Uint8Array> {
  for (;;) {
    const part = await new Promise<Uint8Array | undefined>((resolve) => {
      waiting.input = resolve;
      port.postMessage(null);
    });
    if (part === undefined) return;
    yield part;
  }
}

async function decode(): Promise<void> {
  for await (const part of decodeHere(input())) {
    await new Promise<void>((resolve) => {
      waiting.next = resolve;
      port.postMessage(part);
    });
  }
}

decode().then(
  () => port.postMessage("end"),
  (error: unknown) => port.postMessage(error),
);
