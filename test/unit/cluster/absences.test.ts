import { describe, expect, it } from "vitest";
import type { Member } from "../../../src/cluster/member.js";
import type { MembershipEffect } from "../../../src/cluster/membership/membership-events.js";
import { dials, member, node, PROTOCOL, sync } from "./membership-node.js";

const away = (id: string, incarnation: number, returnMs = PROTOCOL.returnMs): Member => ({
  ...member(id, "dead", incarnation),
  away: { returnMs },
});

/** Node a, which knows b as alive. */
const pair = () => {
  const a = node("a");
  a.meet("b");
  a.hear("b", sync(member("b")));
  const awaited = (): readonly string[] => [...(a.core.view.awaited ?? [])];
  const pass = (ms: number): void => {
    for (let passed = 0; passed < ms; passed += PROTOCOL.idleTickMs) a.tickAfter(PROTOCOL.idleTickMs);
  };
  return { ...a, awaited, pass };
};

const _published = (effects: readonly MembershipEffect[]): readonly Member[] =>
  effects.flatMap((effect) =>
    effect.kind === "publish" && effect.message.kind === "news" ? effect.message.members : [],
  );

describe("A member that is away", () => {
  it("is awaited for its announced time, counted in this node's uptime", () => {
    const a = pair();
    a.hear("b", { kind: "news", members: [away("b", 2)] });
    expect(a.awaited()).toEqual(["b"]);
    a.pass(PROTOCOL.returnMs - 5000);
    // The machine slept for an hour.
    a.tickAfter(3_600_000);
    expect(a.awaited()).toEqual(["b"]);
    a.pass(5000);
    expect(a.awaited()).toEqual([]);
    expect(a.core.absentMs.get("b" as never)).toBeGreaterThanOrEqual(PROTOCOL.returnMs);
  });

  it("is present again with its next generation", () => {
    const a = pair();
    a.hear("b", { kind: "news", members: [away("b", 2)] });
    a.hear("c", { kind: "news", members: [member("b", "alive", 1_000_000)] });
    a.pass(1000);
    expect([a.awaited(), a.core.absentMs.get("b" as never)]).toEqual([[], undefined]);
  });
});

describe("A member that has left", () => {
  it("is accepted as leaving if the node was never seen", () => {
    const a = pair();
    a.hear("b", sync(member("c", "left")));
    expect(a.states()).toBe("a=alive@1 b=alive@1 c=left@1");
  });

  it("does not stop redials, since two halves may have declared each other gone", () => {
    const a = pair();
    expect(dials(a.hear("b", sync(member("c", "left"))))).toEqual(["c:7400"]);
  });
});

describe("After a restart of all nodes", () => {
  const restarted = () => {
    const a = node("a");
    a.step({ kind: "remembered", members: [member("b"), member("c", "dead")] });
    return { ...a, awaited: () => [...(a.core.view.awaited ?? [])] };
  };

  it("previously present members are awaited, but dead ones are not", () => {
    expect(restarted().awaited()).toEqual(["b"]);
  });

  it("they stay awaited while their addresses do not respond", () => {
    const a = restarted();
    a.step({ kind: "dial-failed", address: "b:7400" });
    for (let ms = 0; ms < 30_000; ms += 250) a.tickAfter(250);
    expect(a.states()).toBe("a=alive@1 b=dead@1 c=dead@1");
    expect(a.awaited()).toEqual(["b"]);
  });

  it("they are not awaited once a peer knows that they died", () => {
    const a = restarted();
    a.meet("d");
    a.hear("d", sync(member("b", "dead"), member("d")));
    expect(a.awaited()).toEqual([]);
  });
});
