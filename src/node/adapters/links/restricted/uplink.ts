/** A restricted node's end of one link. */

import { once } from "node:events";
import { type ClientDuplexStream, Metadata, type ServiceError } from "@grpc/grpc-js";
import { decodeJson, encodeJson } from "../../../../base/json-bytes.js";
import { Lifetime } from "../../../../base/lifetime.js";
import type { GatewayMessage, LinkStatus } from "../../../../cluster/links/link-messages.js";
import type { Credential } from "../../../../credentials/certificates.js";
import {
  type AttachRequest,
  type AttachResponse,
  LinkCall,
  LinkClient,
  type NumberedFrame,
} from "../../../../generated/logmr/v1/link.js";
import { CHANNEL_OPTIONS } from "../../../../transport/grpc/channel.js";
import { readStream } from "../../../../transport/grpc/read-stream.js";
import { channelSecurity } from "../../../../transport/grpc/secure-channel.js";
import { cancelUnlessConnected } from "../../grpc/peers/dialer.js";
import { SAME_VERSION } from "../../grpc/peers/same-version.js";
import { CALL_HEADER, linkFramesOf } from "../link-protocol.js";
import type { Replying } from "./answer-call.js";

const CONNECT_TIMEOUT_MS = 10_000;

/** The pings also keep the entry of a NAT alive. */
const OPTIONS = {
  ...CHANNEL_OPTIONS,
  "grpc.keepalive_time_ms": 10_000,
  "grpc.keepalive_timeout_ms": 10_000,
  "grpc.use_local_subchannel_pool": 1,
};

export interface UplinkEvents {
  onMessage(message: GatewayMessage): void;
  onCall(call: LinkCall, reply: Replying): Promise<void>;
  /** Called once, unless the link is closed from this end. */
  onLost(error: ServiceError | null): void;
}

export class Uplink {
  readonly client: LinkClient;
  readonly #stream: ClientDuplexStream<AttachRequest, AttachResponse>;
  readonly #lifetime = new Lifetime();
  readonly #replies = new Set<{ cancel(): void }>();
  /** The frames of a call arrive in sequence. */
  #frames: Uint8Array[] = [];

  constructor(address: string, credential: Credential, events: UplinkEvents) {
    const { credentials, options } = channelSecurity(credential);
    this.client = new LinkClient(address, credentials, { ...OPTIONS, ...SAME_VERSION, ...options });
    this.#stream = this.client.attach();
    this.#lifetime.own(cancelUnlessConnected(this.client, this.#stream, CONNECT_TIMEOUT_MS));
    this.#lifetime.own(() => {
      for (const stream of [this.#stream, ...this.#replies]) stream.cancel();
      this.client.close();
    });
    const onMessage = ({ event }: AttachResponse): void => {
      if (event?.$case === "call") this.#receive(event.value, events);
      else if (event !== undefined) events.onMessage(decodeJson(event.value) as GatewayMessage);
    };
    readStream(this.#stream, this.#lifetime.guard(onMessage), this.#lifetime.endWith(events.onLost));
  }

  report(status: LinkStatus): void {
    if (!this.#lifetime.isOver) this.#stream.write({ status: Buffer.from(encodeJson(status)) });
  }

  close(): void {
    this.#lifetime.end();
  }

  #receive({ number, frame }: NumberedFrame, { onCall }: UplinkEvents): void {
    this.#frames.push(frame?.data ?? new Uint8Array());
    if (!frame?.isLast) return;
    const bytes = Buffer.concat(this.#frames.splice(0));
    const [withdrawn, metadata] = [new AbortController(), new Metadata()];
    const { signal } = withdrawn;
    metadata.set(CALL_HEADER, String(number));
    const stream = this.client.reply(metadata, () => {
      this.#replies.delete(stream);
      withdrawn.abort(null);
    });
    this.#replies.add(stream.on("error", () => undefined));
    const send = async (message: Uint8Array): Promise<void> => {
      const hasRoom =
        signal.aborted || Array.from(linkFramesOf(message), (part) => stream.write({ frame: part })).every(Boolean);
      if (!hasRoom) await once(stream, "drain", { signal }).catch(() => undefined);
    };
    Promise.resolve(bytes)
      .then((call) => onCall(LinkCall.decode(call), { signal, send }))
      .catch(() => stream.cancel());
  }
}
