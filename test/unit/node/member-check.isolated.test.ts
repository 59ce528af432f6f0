import { expect, test, vi } from "vitest";
import { MemberCheckOverTcp } from "../../../src/node/adapters/grpc/peers/member-check.js";
import { member } from "../cluster/membership-node.js";

const clock = vi.hoisted(() => ({ nowMs: 0 }));
vi.mock("../../../src/runtime/clock.js", () => ({ monotonicMs: () => clock.nowMs }));
vi.mock("../../../src/node/adapters/grpc/peers/node-identity.js", () => ({ identityAt: async () => ({ id: "x" }) }));
vi.mock("../../../src/transport/grpc/probe-port.js", async (original) => ({
  ...(await original<object>()),
  probePort: async () => ({ kind: "silent" }),
}));

test("routine checks identify a member every two minutes, and other checks at once", async () => {
  const checker = new MemberCheckOverTcp();
  const check = (id: string, isRoutine: boolean) => new Promise((done) => checker.check(member(id), done, isRoutine));
  const wrongNode = { why: "a different node responded: x" };
  expect(await check("a", true)).toMatchObject(wrongNode);
  expect(await check("b", true)).toBeUndefined();
  expect(await check("b", false)).toMatchObject(wrongNode);
  clock.nowMs += 120_000;
  expect(await check("c", true)).toMatchObject(wrongNode);
});
