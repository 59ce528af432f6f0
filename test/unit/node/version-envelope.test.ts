import { expect, test } from "vitest";
import { CONTROL_TAGS } from "../../../src/node/control-tags.js";
import { withVersionEnvelope } from "../../../src/node/version-envelope.js";
import type { PeerNetworkHandlers } from "../../../src/ports/peer-network.js";

const CROSSING = ["membership", "reach", "hello", "revocations", "clock", "tokens", "sso"];
const PROTOCOLS = Object.keys(CONTROL_TAGS).filter((name) => name !== "envelope");

/** Returns the protocols whose messages arrive intact. A version of `undefined` is a node that has no envelope. */
function delivered(sender: number | undefined, receiver: number | undefined, way: "send" | "publish"): string[] {
  let handlers: PeerNetworkHandlers;
  const wire = {
    start: (given) => (handlers = given),
    send: (_to, bytes) => handlers.onMessage("sender", bytes),
    publish: (bytes) => handlers.onGossip("sender", bytes),
  };
  const [from, to] = [sender, receiver].map((version) => (version ? withVersionEnvelope(wire, version) : wire));
  const received: string[] = [];
  const receive = (_from, bytes) => received.push(Buffer.from(bytes).toString("hex"));
  to.start({ [way === "send" ? "onMessage" : "onGossip"]: receive });
  return PROTOCOLS.filter((name) => {
    const message = Buffer.of(CONTROL_TAGS[name], 12, 0, 7);
    if (way === "send") from.send("receiver", message);
    else from.publish(message);
    return received.pop() === message.toString("hex");
  });
}

test.each(["send", "publish"] as const)("With %s, work stays within a version, and membership does not", (way) => {
  expect(delivered(12, 12, way)).toEqual(PROTOCOLS);
  for (const [sender, receiver] of [
    [12, 13],
    [12, 12 + 256],
    [undefined, 12],
    [12, undefined],
  ])
    expect(delivered(sender, receiver, way)).toEqual(CROSSING);
});

test("Each protocol has a tag of its own", () => {
  expect(new Set(Object.values(CONTROL_TAGS)).size).toBe(Object.keys(CONTROL_TAGS).length);
});
