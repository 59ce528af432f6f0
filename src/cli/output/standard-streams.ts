/**
 * Standard output and standard error. Node's stream classes take 5 to 8 ms to load, a noticeable part of a short query,
 * so files and pipes are written directly. Only terminals use Node's streams.
 */

import { fstatSync, statSync } from "node:fs";
import { devNull } from "node:os";
import { lazy } from "../../base/lazy.js";
import { EXIT } from "../../client/exit-codes.js";
import { writeFully } from "../../runtime/write-fully.js";

/** A standard stream, or a substitute in tests. */
export interface OutputStream {
  readonly isTTY?: boolean;
  /** The size of a terminal. */
  readonly columns?: number;
  readonly rows?: number;
  /** `onWritten` is called when the stream can accept more. */
  write(text: string | Uint8Array, onWritten?: () => void): unknown;
  /** Only for a terminal. */
  hasColors?(): boolean;
}

type OnError = (error: NodeJS.ErrnoException) => void;

/** A file or a pipe. */
export class DescriptorOutput implements OutputStream {
  readonly isTTY = false;
  readonly #descriptor: number;
  readonly #onError: OnError;

  constructor(descriptor: number, onError: OnError) {
    this.#descriptor = descriptor;
    this.#onError = onError;
  }

  write(text: string | Uint8Array, onWritten?: () => void): void {
    const failure = writeFully(this.#descriptor, typeof text === "string" ? Buffer.from(text) : text);
    if (failure === undefined) onWritten?.();
    else this.#onError(failure);
  }
}

/** Exits after a write error. A closed pipe, such as after `head`, is not a failure. */
export function endWithOutput(reason: string): never {
  if (reason === "EPIPE") process.exit(process.exitCode ?? EXIT.done);
  standardError().write(`logmr: cannot write the output: ${reason}\n`);
  process.exit(EXIT.internal);
}

const endWithError: OnError = (error) => endWithOutput(error.code === "EPIPE" ? error.code : error.message);

/** A failure to write notes or progress must not fail the command. */
const ignoreError = (): void => undefined;

function open(descriptor: 1 | 2, onError: OnError): OutputStream {
  if (!isTerminal(descriptor)) return new DescriptorOutput(descriptor, onError);
  const stream = descriptor === 1 ? process.stdout : process.stderr;
  return stream.on("error", onError);
}

/**
 * True for a closed descriptor and for any character device but the null device. Node's streams then determine whether it
 * really is a terminal.
 */
function isTerminal(descriptor: number): boolean {
  try {
    const stats = fstatSync(descriptor);
    return stats.isCharacterDevice() && stats.rdev !== statSync(devNull).rdev;
  } catch {
    return true;
  }
}

export const standardOutput = lazy((): OutputStream => open(1, endWithError));

/** Standard output for binary data. */
export const binaryOutput = (): DescriptorOutput => new DescriptorOutput(1, endWithError);

export const standardError = lazy((): OutputStream => open(2, ignoreError));
