import { randomBytes } from "node:crypto";
import { expect, onTestFinished, test, vi } from "vitest";
import { GrpcExchange } from "../../../src/node/adapters/grpc/peers/exchange.js";
import { openGrpcServer } from "../../../src/node/adapters/grpc/services/server.js";
import { member } from "../cluster/membership-node.js";

async function nodeWith(name: string, handlers) {
  const exchange = new GrpcExchange();
  const server = await openGrpcServer("127.0.0.1:0", exchange.server);
  exchange.start(handlers);
  onTestFinished(() => server.stop(0));
  return { ...member(name), grpc: server.address };
}

/** The caller has an address for the target at which another node listens, so only a relayed call can succeed. */
async function relayed(record: Buffer, isMember = true) {
  const received = [];
  const real = await nodeWith("target", {
    onFetchRecord: (_id, done) => done(record),
    onReplicate: (bytes, done) => done(received.push(bytes) > 0),
  });
  const relay = await nodeWith("relay", { onCarry: (id) => (isMember && id === real.id ? real.grpc : undefined) });
  const target = { ...real, grpc: relay.grpc };
  const caller = new GrpcExchange();
  onTestFinished(() => caller.close());
  caller.dialer.reroute(
    new Map([
      [target.id, { problem: { port: "gRPC", address: target.grpc, why: "timeout" }, relay, calls: "blocked" }],
    ]),
  );
  await vi.waitFor(() => expect(caller.dialer.addressOf(target)).not.toBe(target.grpc));
  const fetch = () => new Promise((resolve) => caller.fetchRecord(target, "0".repeat(20), resolve));
  return { caller, target, received, fetch };
}

test("A relay carries more than a flow control window in both directions", async () => {
  const record = randomBytes(12 * 2 ** 20);
  const { caller, target, received, fetch } = await relayed(record);
  expect(await new Promise((resolve) => caller.replicate(target, record, resolve))).toBe(true);
  expect([record.equals(received[0]), record.equals(await fetch())]).toEqual([true, true]);
});

test("A relay connects only to members", async () => {
  expect(await (await relayed(Buffer.from("record"), false)).fetch()).toBe("unreachable");
});
