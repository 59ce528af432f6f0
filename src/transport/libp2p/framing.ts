/** Frames messages on a byte stream with a 4-byte big-endian length prefix. */

/** Larger than any control message. A peer that exceeds it is broken or malicious. */
export const MAX_FRAME_BYTES = 256 * 1024;

export const PREFIX_BYTES = 4;

export function encodeFrame(message: Uint8Array): Uint8Array {
  const frame = new Uint8Array(PREFIX_BYTES + message.length);
  new DataView(frame.buffer).setUint32(0, message.length);
  frame.set(message, PREFIX_BYTES);
  return frame;
}

/** Splits a byte stream into messages. */
export class FrameDecoder {
  #pending: Uint8Array = new Uint8Array(0);

  /** Returns the messages that `bytes` completes. Throws a RangeError if a frame exceeds the limit. */
  push(bytes: Uint8Array): readonly Uint8Array[] {
    const data = this.#pending.length === 0 ? bytes : Buffer.concat([this.#pending, bytes]);
    const messages: Uint8Array[] = [];
    let offset = 0;
    while (data.length - offset >= PREFIX_BYTES) {
      const length = new DataView(data.buffer, data.byteOffset + offset).getUint32(0);
      if (length > MAX_FRAME_BYTES) throw new RangeError(`a frame of ${length} bytes exceeds the size limit`);
      const end = offset + PREFIX_BYTES + length;
      if (end > data.length) break;
      messages.push(data.slice(offset + PREFIX_BYTES, end));
      offset = end;
    }
    this.#pending = data.slice(offset);
    return messages;
  }
}
