/** Decompresses gzip with zlib, which stops at zero padding even if more members follow. */

import { createGunzip, type Gunzip } from "node:zlib";
import { messageOf } from "../../base/message-of.js";
import { releaseBuffer } from "../../runtime/release-buffer.js";
import { type Parts, UNEXPECTED_END } from "./parts.js";

/** Each chunk of output is a round trip to another thread. */
const CHUNK_BYTES = 1024 * 1024;
const FIRST_MAGIC_BYTE = 0x1f;
const NEWLINE = 0x0a;
/** Limits the memory for text without line breaks. */
const MAX_HELD_PARTS = 64;

/** One run of members. A write completes only when its output has been read, so memory stays bounded. */
class Members {
  readonly stream: Gunzip = createGunzip({ chunkSize: CHUNK_BYTES });
  #failure: Error | undefined;
  #wake = (): void => undefined;

  constructor() {
    this.stream.on("readable", () => this.#wake());
    this.stream.on("error", (error) => {
      this.#failure = error;
      this.#wake();
    });
  }

  /** Yields the output until `start` calls back. */
  async *outputOf(start: (done: () => void) => void): Parts {
    let isDone = false;
    start(() => {
      isDone = true;
      this.#wake();
    });
    while (true) {
      const part: Buffer | null = this.stream.read();
      if (part !== null) yield part;
      else if (this.#failure !== undefined) throw this.#failure;
      else if (isDone) return;
      else
        await new Promise<void>((resolve) => {
          this.#wake = resolve;
        });
    }
  }
}

/** Throws zlib's error for corrupt or truncated data. Data after padding that is not a member is ignored. */
export async function* gunzip(parts: Parts): Parts {
  let members: Members | undefined = new Members();
  try {
    for await (const part of parts) {
      let rest = part;
      while (rest.length > 0) {
        if (members === undefined) {
          const start = rest.findIndex((byte) => byte !== 0);
          if (start < 0) break;
          if (rest[start] !== FIRST_MAGIC_BYTE) return;
          rest = rest.subarray(start);
          members = new Members();
        }
        const { stream }: Members = members;
        const before = stream.bytesWritten;
        yield* members.outputOf((done) => stream.write(rest, (error) => error ?? done()));
        rest = rest.subarray(stream.bytesWritten - before);
        if (rest.length === 0) break;
        stream.destroy();
        members = undefined;
      }
    }
    const last = members?.stream;
    if (members !== undefined) yield* members.outputOf((done) => last?.once("end", done).end());
  } finally {
    members?.stream.destroy();
  }
}

/** Like {@link gunzip}, but each part is valid only until the next. Freeing the chunks at once saves a third of zlib's CPU time. */
export async function* gunzipReusing(parts: Parts): Parts {
  for await (const part of gunzip(parts)) {
    const endsChunk = part.buffer.byteLength === CHUNK_BYTES && part.byteOffset + part.length === CHUNK_BYTES;
    yield part;
    if (endsChunk) releaseBuffer(new Uint8Array(part.buffer));
  }
}

/** Like {@link gunzip}, but truncated data ends the text after its last complete line. */
export async function* gunzipPrefix(parts: Parts): Parts {
  const unfinished: Uint8Array[] = [];
  try {
    for await (const part of gunzip(parts)) {
      const end = part.lastIndexOf(NEWLINE) + 1;
      if (end > 0 || unfinished.length >= MAX_HELD_PARTS) yield* unfinished.splice(0);
      if (end > 0) yield part.subarray(0, end);
      if (end < part.length) unfinished.push(part.subarray(end));
    }
    yield* unfinished;
  } catch (error) {
    if (messageOf(error) !== UNEXPECTED_END) throw error;
  }
}
