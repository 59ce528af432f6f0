/** Sends byte strings of any length over a message stream, with framing, backpressure and a size limit. */

/** A quarter of the message size limit, which leaves ample room for other fields. */
export const FRAME_BYTES = 1024 * 1024;

/** Maximum size of a job record, or of a partial in memory. A peer that sends more is broken or malicious. */
export const MAX_RECORD_BYTES = 1024 * 1024 * 1024;

/** The writable side of a client or server stream. */
export interface MessageSink<Message> {
  write(message: Message): boolean;
  once(event: "drain", listener: () => void): unknown;
}

/** Writes each message, pausing while the stream is full. Stops if `isOpen` returns false; otherwise calls `onWritten` after the last. */
export function writeAll<Message>(
  sink: MessageSink<Message>,
  messages: Iterator<Message>,
  isOpen: () => boolean,
  onWritten: () => void,
): void {
  while (isOpen()) {
    const next = messages.next();
    if (next.done === true) {
      onWritten();
      return;
    }
    if (!sink.write(next.value)) {
      sink.once("drain", () => writeAll(sink, messages, isOpen, onWritten));
      return;
    }
  }
}

/** Sends the response of a server stream, unless its caller leaves. By default, the call then ends successfully. */
export function respondWith<Message>(
  call: MessageSink<Message> & { readonly cancelled: boolean; end(): unknown },
  messages: Iterable<Message>,
  end: () => unknown = () => call.end(),
): void {
  writeAll(call, messages[Symbol.iterator](), () => !call.cancelled, end);
}

/** Returns the frames as the messages of a stream. */
export const framedMessages = (bytes: Uint8Array): { data: Buffer }[] =>
  Array.from(framesOf(bytes), (data) => ({ data }));

/** Yields views of at most `frameBytes` bytes. Empty input yields one empty frame. */
export function* framesOf(bytes: Uint8Array, frameBytes = FRAME_BYTES): Generator<Buffer, void> {
  let start = 0;
  do {
    const end = Math.min(start + frameBytes, bytes.length);
    yield Buffer.from(bytes.buffer, bytes.byteOffset + start, end - start);
    start = end;
  } while (start < bytes.length);
}

/** Collects frames. `push` drops the frame and returns false if it would exceed the limit. */
export class FrameJoiner {
  readonly #frames: Uint8Array[] = [];
  readonly #maxBytes: number;
  #lengthBytes = 0;

  constructor(maxBytes: number) {
    this.#maxBytes = maxBytes;
  }

  push(frame: Uint8Array): boolean {
    if (this.#lengthBytes + frame.length > this.#maxBytes) return false;
    this.#frames.push(frame);
    this.#lengthBytes += frame.length;
    return true;
  }

  join(): Uint8Array {
    return this.#frames.length === 1 && this.#frames[0] !== undefined ? this.#frames[0] : Buffer.concat(this.#frames);
  }
}
