/**
 * Noise, and behind it the question whether the peer is of this cluster: nothing else of libp2p runs before it is answered.
 * A node of another protocol, such as an open one, finds none in common.
 */

import type { ConnectionEncrypter, MessageStream, SecureConnectionOptions, SecuredConnection } from "@libp2p/interface";
import { byteStream } from "@libp2p/utils";
import { formatHostPort } from "../../../base/host-port.js";
import { nodeId } from "../../../base/ids.js";
import { decodeJson, encodeJson } from "../../../base/json-bytes.js";
import type { Dialogue } from "../../security/admission.js";
import { MEMBER_PROTOCOL } from "./dial-problem.js";
import { encodeFrame, PREFIX_BYTES } from "./framing.js";
import { type EncrypterFactory, noiseInWholeWrites } from "./whole-writes.js";

/** `meet` throws an Error for a peer that gets no connection. */
export function memberEncrypter(meet: (dialogue: Dialogue) => Promise<void>): EncrypterFactory {
  const open = noiseInWholeWrites();
  return (...components) => {
    const noise = open(...components);
    const secure =
      (inner: ConnectionEncrypter["secureInbound"]): ConnectionEncrypter["secureInbound"] =>
      async (connection, options) => {
        const secured = await inner(connection, options);
        const { dialogue, unwrap } = dialogueOn(connection, secured, options);
        await meet(dialogue);
        return { ...secured, connection: unwrap() };
      };
    return {
      protocol: MEMBER_PROTOCOL,
      secureInbound: secure(noise.secureInbound.bind(noise)),
      secureOutbound: secure(noise.secureOutbound.bind(noise)),
    };
  };
}

/** `unwrap` gives the connection back, with what was not heard yet. */
function dialogueOn(
  bare: MessageStream,
  { connection, remotePeer }: SecuredConnection,
  options: SecureConnectionOptions = {},
): { readonly dialogue: Dialogue; readonly unwrap: () => MessageStream } {
  const bytes = byteStream(connection);
  const read = async (count: number): Promise<Uint8Array> => {
    const found = await bytes.read({ ...options, bytes: count });
    return found.subarray();
  };
  const dialogue: Dialogue = {
    peer: nodeId(remotePeer.toString()),
    address: addressOf(bare),
    say: (message) => bytes.write(encodeFrame(encodeJson(message)), options),
    hear: async (mostBytes) => {
      const prefix = await read(PREFIX_BYTES);
      const length = new DataView(prefix.buffer, prefix.byteOffset).getUint32(0);
      if (length > mostBytes) throw new Error(`a message of ${length} bytes is too long here`);
      return decodeJson(await read(length));
    },
    ended: async () => {
      await read(1).catch(() => undefined);
    },
  };
  return { dialogue, unwrap: () => bytes.unwrap() };
}

/** `HOST:PORT` of the other end. */
function addressOf(connection: MessageStream): string {
  const text = "remoteAddr" in connection ? String(connection.remoteAddr) : "";
  const [, host, port] = /^\/ip[46]\/([^/]+)\/tcp\/(\d+)/.exec(text) ?? [];
  return host === undefined ? "an unknown address" : formatHostPort({ host, port: Number(port) });
}
