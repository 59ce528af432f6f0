/** Multiplexes the control messages of all cores over the peer network. The first byte identifies the core. */

import { decodeJson, encodeJson } from "../../base/json-bytes.js";
import { orElse } from "../../base/or-else.js";
import { decodeJobMessage, type JobMessage } from "../../cluster/job/job-messages.js";
import { decodeHello, type Hello } from "../../cluster/membership/hello.js";
import { decodeMembershipMessage, type MembershipMessage } from "../../cluster/membership/messages.js";
import { decodeReachMessage, type ReachMessage } from "../../cluster/reachability/reach-messages.js";
import { type CacheHint, decodeCacheHint } from "../../cluster/reduction/cache-hints.js";
import { CONTROL_TAGS } from "../control-tags.js";

export type ControlMessage =
  | { readonly core: "membership"; readonly message: MembershipMessage }
  | { readonly core: "job"; readonly message: JobMessage }
  | { readonly core: "reach"; readonly message: ReachMessage }
  | { readonly core: "hello"; readonly message: Hello }
  | { readonly core: "reduction"; readonly message: CacheHint }
  | { readonly core: "small"; readonly message: unknown };

type MessageOf<Core> = Extract<ControlMessage, { readonly core: Core }>["message"];

const DECODERS: { readonly [Core in ControlMessage["core"]]: (body: Uint8Array) => MessageOf<Core> | undefined } = {
  membership: decodeMembershipMessage,
  job: decodeJobMessage,
  reach: decodeReachMessage,
  hello: decodeHello,
  reduction: decodeCacheHint,
  small: (body) => orElse(() => decodeJson(body), undefined),
};

const CORES = Object.keys(DECODERS) as readonly ControlMessage["core"][];

export function encodeControl({ core, message }: ControlMessage): Uint8Array {
  const body = encodeJson(message);
  const bytes = new Uint8Array(body.length + 1);
  bytes[0] = CONTROL_TAGS[core];
  bytes.set(body, 1);
  return bytes;
}

/** Returns undefined for a malformed message. */
export function decodeControl(bytes: Uint8Array): ControlMessage | undefined {
  const core = CORES.find((name) => CONTROL_TAGS[name] === bytes[0]);
  const message = core && DECODERS[core](bytes.subarray(1));
  return message === undefined ? undefined : ({ core, message } as ControlMessage);
}
