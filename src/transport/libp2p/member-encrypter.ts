/**
 * A connection encrypter that runs Noise and then the admission handshake, before any other libp2p protocol. It has its
 * own protocol id, so nodes with and without credentials cannot connect to each other.
 */

import type { ConnectionEncrypter, MessageStream, SecureConnectionOptions, SecuredConnection } from "@libp2p/interface";
import { byteStream } from "@libp2p/utils";
import { formatHostPort } from "../../base/host-port.js";
import { nodeId } from "../../base/ids.js";
import { decodeJson, encodeJson } from "../../base/json-bytes.js";
import type { HandshakeChannel } from "../../credentials/handshake.js";
import { hostPortOf } from "./addresses.js";
import { coalescingNoise, type EncrypterFactory } from "./coalesced-writes.js";
import { MEMBER_PROTOCOL } from "./dial-problem.js";
import { encodeFrame, PREFIX_BYTES } from "./framing.js";

/** `handshake` throws to reject the peer. */
export function memberEncrypter(handshake: (channel: HandshakeChannel) => Promise<void>): EncrypterFactory {
  const open = coalescingNoise();
  return (...components) => {
    const noise = open(...components);
    const secure =
      (inner: ConnectionEncrypter["secureInbound"]): ConnectionEncrypter["secureInbound"] =>
      async (connection, options) => {
        const secured = await inner(connection, options);
        const { channel, unwrap } = channelOn(connection, secured, options);
        await handshake(channel);
        return { ...secured, connection: unwrap() };
      };
    return {
      protocol: MEMBER_PROTOCOL,
      secureInbound: secure(noise.secureInbound.bind(noise)),
      secureOutbound: secure(noise.secureOutbound.bind(noise)),
    };
  };
}

/** `unwrap` returns the connection, including any bytes that were received but not read. */
function channelOn(
  bare: MessageStream,
  { connection, remotePeer }: SecuredConnection,
  options: SecureConnectionOptions = {},
): { readonly channel: HandshakeChannel; readonly unwrap: () => MessageStream } {
  const bytes = byteStream(connection);
  const read = async (count: number): Promise<Uint8Array> => {
    const found = await bytes.read({ ...options, bytes: count });
    return found.subarray();
  };
  const channel: HandshakeChannel = {
    peer: nodeId(remotePeer.toString()),
    address: addressOf(bare),
    send: (message) => bytes.write(encodeFrame(encodeJson(message)), options),
    receive: async (maxBytes) => {
      const prefix = await read(PREFIX_BYTES);
      const length = new DataView(prefix.buffer, prefix.byteOffset).getUint32(0);
      if (length > maxBytes) throw new Error(`a message of ${length} bytes exceeds the size limit`);
      return decodeJson(await read(length));
    },
    closed: async () => {
      await read(1).catch(() => undefined);
    },
  };
  return { channel, unwrap: () => bytes.unwrap() };
}

/** Returns the remote `HOST:PORT`. */
function addressOf(connection: MessageStream): string {
  const address = "remoteAddr" in connection ? hostPortOf(String(connection.remoteAddr)) : undefined;
  return address === undefined ? "an unknown address" : formatHostPort(address);
}
