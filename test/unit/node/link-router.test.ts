import { createServer } from "node:net";
import { Channel, credentials } from "@grpc/grpc-js";
import { expect, onTestFinished, test } from "vitest";
import type { Member, Obstacle, View } from "../../../src/cluster/member.js";
import type { Gateway } from "../../../src/node/adapters/links/gateway/gateway.js";
import { LinkRouter } from "../../../src/node/adapters/links/gateway/link-router.js";
import { member } from "../cluster/membership-node.js";

const BLOCKED: Obstacle = {
  problem: { port: "gRPC", address: "", why: "timeout" },
  relay: undefined,
  calls: "blocked",
};

test("A gateway without a connection has all gateways checked, and those that are blocked are not called", async () => {
  const server = createServer((socket) => socket.destroy());
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  const { port } = server.address() as { port: number };
  const channel = new Channel(`127.0.0.1:${port}`, credentials.createInsecure(), {});
  onTestFinished(() => {
    channel.close();
    server.close();
  });
  const gateways = [member("b"), member("c")];
  const edge = { ...member("edge"), restricted: { gateways: gateways.map(({ id }) => id) } } as unknown as Member;
  const obstacles = new Map<Member["id"], Obstacle>();
  const view: View = { self: member("a").id, members: [member("a"), ...gateways, edge], obstacles };
  const called: string[] = [];
  const channelTo = ({ id }: Member): Channel => {
    called.push(id);
    return channel;
  };
  const gateway = { view, linkOf: () => undefined } as unknown as Gateway;
  const router = new LinkRouter(gateway, channelTo, ({ id }) => obstacles.set(id, BLOCKED));
  const reply = router.send(edge, Buffer.from("call"), new AbortController().signal);
  await expect(reply.next()).rejects.toThrow("no gateway has a working link");
  expect([called, [...obstacles.keys()]]).toEqual([["b"], ["b", "c"]]);
});
