/**
 * The client's standard output and error. Node's own streams take 5 to 8 ms to load, which is a good part of a short query:
 * files and pipes are written to without them. Only terminals need Node's.
 */

import { fstatSync, writeSync } from "node:fs";
import { EXIT } from "../../client/exit-codes.js";

/** What is written to: a standard stream, or a test's. */
export interface OutputStream {
  readonly isTTY?: boolean;
  /** Size of a terminal. */
  readonly columns?: number;
  readonly rows?: number;
  /** `taken` is called when there is room for more. */
  write(text: string, taken?: () => void): unknown;
  /** Of a terminal. */
  hasColors?(): boolean;
}

type OnError = (error: NodeJS.ErrnoException) => void;

/** How long a reader is waited for that has left no room in a pipe that does not block. */
const FULL_PIPE_MS = 1;
const pause = new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT));

/** A file or a pipe. */
export class DescriptorOutput implements OutputStream {
  readonly isTTY = false;
  readonly #descriptor: number;
  readonly #onError: OnError;

  constructor(descriptor: number, onError: OnError) {
    this.#descriptor = descriptor;
    this.#onError = onError;
  }

  write(text: string, taken?: () => void): void {
    const bytes = Buffer.from(text);
    for (let at = 0; at < bytes.length; ) {
      try {
        at += writeSync(this.#descriptor, bytes, at);
      } catch (error) {
        const failure = error as NodeJS.ErrnoException;
        if (failure.code !== "EAGAIN") {
          this.#onError(failure);
          return;
        }
        Atomics.wait(pause, 0, 0, FULL_PIPE_MS);
      }
    }
    taken?.();
  }
}

/** A reader that went away, such as `head`, has all it wanted: that is no error. */
export function endWithOutput(reason: string): never {
  if (reason === "EPIPE") process.exit(process.exitCode ?? EXIT.done);
  standardError().write(`logmr: cannot write the output: ${reason}\n`);
  process.exit(EXIT.internal);
}

const endWithError: OnError = (error) => endWithOutput(error.code === "EPIPE" ? error.code : error.message);

/** Notes and progress that nobody reads must not cost the answer. */
const goOn = (): void => undefined;

function open(descriptor: 1 | 2, onError: OnError): OutputStream {
  if (!isTerminal(descriptor)) return new DescriptorOutput(descriptor, onError);
  const stream = descriptor === 1 ? process.stdout : process.stderr;
  return stream.on("error", onError);
}

/** Or may be one: Node tells terminals from other devices. A descriptor that is closed is Node's to deal with. */
function isTerminal(descriptor: number): boolean {
  try {
    return fstatSync(descriptor).isCharacterDevice();
  } catch {
    return true;
  }
}

let output: OutputStream | undefined;
let errorOutput: OutputStream | undefined;

export function standardOutput(): OutputStream {
  output ??= open(1, endWithError);
  return output;
}

export function standardError(): OutputStream {
  errorOutput ??= open(2, goOn);
  return errorOutput;
}
