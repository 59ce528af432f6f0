/** The `logmr.v1.Link` service. The gate has already checked the kind of each caller. */

import { setTimeout as sleep } from "node:timers/promises";
import { type ServerDuplexStream, status } from "@grpc/grpc-js";
import { assert } from "../../../../base/assert.js";
import type { NodeId } from "../../../../base/ids.js";
import { messageOf } from "../../../../base/message-of.js";
import type { RestrictedIdentity } from "../../../../credentials/restricted-identity.js";
import type { LinkServer } from "../../../../generated/logmr/v1/link.js";
import { FrameJoiner } from "../../../../wire/frames.js";
import type { Gate } from "../../grpc/services/gate.js";
import { linkStatusOf } from "../guard/status-rules.js";
import { CALL_HEADER, endOf, InvalidReply, MAX_CALL_BYTES, writeTo } from "../link-protocol.js";
import type { Gateway } from "./gateway.js";
import { type AttachStream, Link } from "./link.js";
import type { SegmentService } from "./segment-service.js";

/** Each open stream can make this node buffer a message. */
const MAX_STREAMS_PER_NODE = 12;
const STATUS_PAUSE_MS = 20;

export function linkService(gateway: Gateway, segments: SegmentService, gate: Gate): LinkServer {
  const streams = new Map<NodeId, number>();
  const callerOf = (call: Parameters<Gate["permit"]>[0]): RestrictedIdentity => {
    const node = gate.permit(call).restrictedNode;
    assert(node !== undefined, "only restricted nodes may make this call");
    return node;
  };
  const counted =
    <Request, Response>(
      serve: (call: ServerDuplexStream<Request, Response>, node: RestrictedIdentity) => Promise<void>,
    ) =>
    async (call: ServerDuplexStream<Request, Response>): Promise<void> => {
      const node = callerOf(call);
      const count = (change: number): unknown => streams.set(node.id, (streams.get(node.id) ?? 0) + change);
      if ((streams.get(node.id) ?? 0) >= MAX_STREAMS_PER_NODE)
        return void call.emit("error", {
          code: status.RESOURCE_EXHAUSTED,
          details: "the node has too many open calls",
        });
      count(1);
      endOf(call).addEventListener("abort", () => count(-1));
      await serve(call, node);
    };
  return {
    attach: counted((call, node) => attach(gateway, call, node)),
    segments: counted((call, node) => segments.serve(call, node)),
    reply: (frames, callback) => {
      const end = (): void => callback(null, {});
      const number = Number(frames.metadata.get(CALL_HEADER)[0]);
      if (!gateway.linkOf(callerOf(frames).id)?.answer(number, { frames, end })) end();
    },
    relay: (call) => relay(gateway, call),
  };
}

async function attach(gateway: Gateway, call: AttachStream, node: RestrictedIdentity): Promise<void> {
  const link = new Link(call);
  link.lifetime.own(() => gateway.take({ kind: "closed", link }));
  try {
    // A link-local address ends in the name of an interface.
    const host = call.getPeer().replace(/(?:%.*)?:\d+$/, "");
    if (!link.lifetime.isOver) gateway.take({ kind: "opened", link, node });
    for await (const request of call.iterator({ destroyOnReturn: false })) {
      if (link.lifetime.isOver) return;
      gateway.take({ kind: "status", link, status: linkStatusOf(request.status), host });
      await sleep(STATUS_PAUSE_MS);
    }
    link.close("unavailable", "the link was closed");
  } catch (error) {
    link.close(error instanceof InvalidReply ? "invalid" : "unavailable", messageOf(error));
  }
}

/** The caller's guard checks the reply, and notices if it is incomplete. */
async function relay(gateway: Gateway, call: Parameters<LinkServer["relay"]>[0]): Promise<void> {
  const [ended, request] = [endOf(call), new FrameJoiner(MAX_CALL_BYTES)];
  try {
    let link: Link | undefined;
    for await (const { member, data } of call.iterator({ destroyOnReturn: false })) {
      link = gateway.linkOf(member);
      if (!request.push(data)) throw new Error("the call is too large");
    }
    for await (const frame of link?.call(request.join(), ended) ?? []) await writeTo(call, { frame }, ended);
    call.end();
  } catch (error) {
    call.emit("error", { code: status.UNAVAILABLE, details: messageOf(error) });
  }
}
