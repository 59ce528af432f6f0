/**
 * Batches yamux window updates. By default yamux sends one per message, which doubles the number of frames to encrypt,
 * send and read. Here an update is sent once a quarter of the window is consumed, so the sender never stalls.
 */

import type { MessageStream } from "@libp2p/interface";

/** The initial window of a stream. */
const WINDOW_BYTES = 256 * 1024;
const MAX_HELD_BYTES = WINDOW_BYTES / 4;

/** The yamux frame header: version, type, flags, stream id and length, all big-endian. */
const HEADER_BYTES = 12;
const WINDOW_UPDATE = 1;
const HEADER = { type: 1, flags: 2, stream: 4, length: 8 } as const;

/** Patches a connection to batch the window updates sent on it. */
export function withBatchedWindowUpdates(connection: MessageStream): MessageStream {
  /** Consumed bytes not yet reported, by stream id. */
  const held = new Map<number, number>();
  const send = connection.send.bind(connection);
  connection.send = (data) => {
    if (!(data instanceof Uint8Array) || data.length !== HEADER_BYTES || data[HEADER.type] !== WINDOW_UPDATE) {
      return send(data);
    }
    const view = new DataView(data.buffer, data.byteOffset, data.length);
    const stream = view.getUint32(HEADER.stream);
    const bytes = view.getUint32(HEADER.length) + (held.get(stream) ?? 0);
    const isPlain = view.getUint16(HEADER.flags) === 0;
    if (isPlain && bytes < MAX_HELD_BYTES) {
      held.set(stream, bytes);
      return true;
    }
    held.delete(stream);
    view.setUint32(HEADER.length, bytes);
    return send(data);
  };
  return connection;
}
