/**
 * Noise emits each frame as a 2-byte length and a payload, and the TCP transport writes them separately. Coalescing
 * them halves the number of system calls.
 */

import type { ConnectionEncrypter, MessageStream } from "@libp2p/interface";
import { noise } from "@libp2p/noise";

export type EncrypterFactory = (...components: Parameters<ReturnType<typeof noise>>) => ConnectionEncrypter;

export function coalescingNoise(): EncrypterFactory {
  const open = noise();
  return (...components) => {
    const encrypter = open(...components);
    const outbound = encrypter.secureOutbound.bind(encrypter);
    const inbound = encrypter.secureInbound.bind(encrypter);
    encrypter.secureOutbound = (connection, options) => outbound(withCoalescedWrites(connection), options);
    encrypter.secureInbound = (connection, options) => inbound(withCoalescedWrites(connection), options);
    return encrypter;
  };
}

/** Patches a connection to copy the buffers of each `send` into one. */
export function withCoalescedWrites(connection: MessageStream): MessageStream {
  const send = connection.send.bind(connection);
  connection.send = (data) => send(data instanceof Uint8Array ? data : data.subarray());
  return connection;
}
