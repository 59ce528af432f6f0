import { writeSync } from "node:fs";

/** Delay before retrying a write to a full non-blocking pipe. */
const FULL_PIPE_MS = 1;
const pause = new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT));

/** Writes all bytes to a file or a pipe, and blocks while the pipe is full. Returns the error of a failed write. */
export function writeFully(descriptor: number, bytes: Uint8Array): NodeJS.ErrnoException | undefined {
  for (let at = 0; at < bytes.length; ) {
    try {
      at += writeSync(descriptor, bytes, at);
    } catch (error) {
      const failure = error as NodeJS.ErrnoException;
      if (failure.code !== "EAGAIN") return failure;
      Atomics.wait(pause, 0, 0, FULL_PIPE_MS);
    }
  }
  return undefined;
}
