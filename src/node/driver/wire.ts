/** Multiplexes the control messages of all cores over the peer network. The first byte identifies the core. */

import { decodeJson, encodeJson } from "../../base/json-bytes.js";
import { orElse } from "../../base/or-else.js";
import { decodeJobMessage, encodeJobMessage, type JobMessage } from "../../cluster/job/job-messages.js";
import { decodeHello, encodeHello, type Hello } from "../../cluster/membership/hello.js";
import {
  decodeMembershipMessage,
  encodeMembershipMessage,
  type MembershipMessage,
} from "../../cluster/membership/messages.js";
import {
  decodeReachMessage,
  encodeReachMessage,
  type ReachMessage,
} from "../../cluster/reachability/reach-messages.js";
import { type CacheHint, decodeCacheHint } from "../../cluster/reduction/cache-hints.js";
import { CONTROL_TAGS } from "../control-tags.js";

export type ControlMessage =
  | { readonly core: "membership"; readonly message: MembershipMessage }
  | { readonly core: "job"; readonly message: JobMessage }
  | { readonly core: "reach"; readonly message: ReachMessage }
  | { readonly core: "hello"; readonly message: Hello }
  | { readonly core: "reduction"; readonly message: CacheHint }
  | { readonly core: "small"; readonly message: unknown };

export function encodeControl(control: ControlMessage): Uint8Array {
  switch (control.core) {
    case "membership":
      return withFirstByte(CONTROL_TAGS.membership, encodeMembershipMessage(control.message));
    case "job":
      return withFirstByte(CONTROL_TAGS.job, encodeJobMessage(control.message));
    case "reach":
      return withFirstByte(CONTROL_TAGS.reach, encodeReachMessage(control.message));
    case "hello":
      return withFirstByte(CONTROL_TAGS.hello, encodeHello(control.message));
    case "reduction":
      return withFirstByte(CONTROL_TAGS.reduction, encodeJson(control.message));
    case "small":
      return withFirstByte(CONTROL_TAGS.small, encodeJson(control.message));
  }
}

function withFirstByte(core: number, body: Uint8Array): Uint8Array {
  const bytes = new Uint8Array(body.length + 1);
  bytes[0] = core;
  bytes.set(body, 1);
  return bytes;
}

/** Returns undefined for a malformed message. */
export function decodeControl(bytes: Uint8Array): ControlMessage | undefined {
  const body = bytes.subarray(1);
  switch (bytes[0]) {
    case CONTROL_TAGS.membership: {
      const message = decodeMembershipMessage(body);
      return message && { core: "membership", message };
    }
    case CONTROL_TAGS.job: {
      const message = decodeJobMessage(body);
      return message && { core: "job", message };
    }
    case CONTROL_TAGS.reach: {
      const message = decodeReachMessage(body);
      return message && { core: "reach", message };
    }
    case CONTROL_TAGS.hello: {
      const message = decodeHello(body);
      return message && { core: "hello", message };
    }
    case CONTROL_TAGS.reduction: {
      const message = decodeCacheHint(body);
      return message && { core: "reduction", message };
    }
    case CONTROL_TAGS.small:
      return orElse(() => ({ core: "small" as const, message: decodeJson(body) }), undefined);
    default:
      return undefined;
  }
}
