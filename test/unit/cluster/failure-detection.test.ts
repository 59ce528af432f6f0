import { describe, expect, it } from "vitest";
import { nodeId } from "../../../src/base/ids.js";
import { announceFactor } from "../../../src/cluster/membership/announcing.js";
import { Awareness } from "../../../src/cluster/membership/awareness.js";
import type { MembershipEffect } from "../../../src/cluster/membership/membership-events.js";
import type { MembershipMessage } from "../../../src/cluster/membership/messages.js";
import { Redial, redialDelayMs } from "../../../src/cluster/membership/redial.js";
import { confirmedTimeoutMs, suspicionTimeoutMs } from "../../../src/cluster/membership/suspicion.js";

import { dials, member, node, PROTOCOL, sync } from "./membership-node.js";

describe("Formulas", () => {
  it.each([
    [1, 1],
    [7, 1],
    [16, 16 / 12],
    [64, 64 / 18],
    [1024, 1024 / 30],
  ])("with %i members, announcements are %d times less frequent than in a small cluster", (members, stretch) => {
    expect(announceFactor(members)).toBeCloseTo(stretch);
  });

  it.each([
    [1, 4000],
    [10, 4000],
    [100, 8000],
    [1000, 12_000],
  ])("a suspect among %i members has %i ms", (members, timeoutMs) => {
    expect(suspicionTimeoutMs(members, PROTOCOL)).toBeCloseTo(timeoutMs, 6);
  });

  it.each([
    [1, 5000],
    [2, 10_000],
    [3, 20_000],
    [4, 30_000],
    [400, 30_000],
  ])("after %i failures the backoff is under %i ms, with full jitter", (failures, boundMs) => {
    expect(redialDelayMs(failures, 0, PROTOCOL)).toBe(0);
    expect(redialDelayMs(failures, 0.5, PROTOCOL)).toBe(boundMs / 2);
  });
});

describe("Failure detection", () => {
  const pair = () => {
    const a = node("a");
    a.meet("b");
    a.hear("b", sync(member("b")));
    return a;
  };

  it("suspects a member whose first record was sent before its connection was lost", () => {
    const a = node("a");
    a.meet("b");
    a.step({ kind: "disconnected", peer: nodeId("b") });
    a.hear("b", sync(member("b")));
    expect(a.states()).toBe("a=alive@1 b=suspect@1");
    a.meet("b");
    a.hear("b", sync(member("b", "alive", 2)));
    expect(a.states()).toBe("a=alive@1 b=alive@2");
  });

  it("suspects a disconnected member, redials it at once, and declares it dead after the timeout", () => {
    const a = pair();
    const effects = a.step({ kind: "disconnected", peer: nodeId("b") });
    expect(dials(effects)).toEqual(["b:7400"]);
    expect(effects).toContainEqual({ kind: "publish", message: { kind: "news", members: [member("b", "suspect")] } });
    expect(a.states()).toBe("a=alive@1 b=suspect@1");
    a.tickAfter(3999);
    expect(a.states()).toBe("a=alive@1 b=suspect@1");
    a.tickAfter(1);
    expect(a.states()).toBe("a=alive@1 b=dead@1");
  });

  it("suspects a member that leaves a ping unanswered for a period, and not one that answers", () => {
    const a = pair();
    const ping = a.tickAfter(1000).find((effect) => effect.kind === "send" && effect.message.kind === "ping");
    expect(ping).toMatchObject({ to: "b", message: { number: 1, about: null } });
    a.hear("b", { kind: "ack", number: 1, from: member("b") });
    a.tickAfter(PROTOCOL.probeTimeoutMs);
    expect(a.states()).toBe("a=alive@1 b=alive@1");
    a.tickAfter(500);
    a.tickAfter(PROTOCOL.probeIntervalMs - 1);
    expect(a.states()).toBe("a=alive@1 b=alive@1");
    a.tickAfter(1);
    expect(a.states()).toBe("a=alive@1 b=suspect@1");
  });

  it("refutes a suspicion about itself with a higher incarnation", () => {
    const a = pair();
    const effects = a.hear("b", { kind: "ping", number: 7, about: member("a", "suspect") });
    expect(effects).toContainEqual({
      kind: "send",
      to: "b",
      message: { kind: "ack", number: 7, from: member("a", "alive", 2) },
    });
    expect(effects).toContainEqual({ kind: "publish", message: { kind: "news", members: [member("a", "alive", 2)] } });
  });

  it("omits its record from an ack only if the prober has the current one", () => {
    const a = pair();
    const ack = (incarnation: number) => a.hear("b", { kind: "ping", number: 7, about: null, incarnation })[0];
    expect(ack(1)).toEqual({ kind: "send", to: "b", message: { kind: "ack", number: 7 } });
    expect(ack(0)).toEqual({ kind: "send", to: "b", message: { kind: "ack", number: 7, from: member("a") } });
  });

  it("treats a refutation as proof of life", () => {
    const a = pair();
    a.step({ kind: "disconnected", peer: nodeId("b") });
    a.tickAfter(10_000);
    a.step({ kind: "gossip", from: nodeId("b"), message: { kind: "news", members: [member("b", "alive", 2)] } });
    expect(a.states()).toBe("a=alive@1 b=alive@2");
  });

  it("redials dead members forever, within the maximum backoff", () => {
    const a = pair();
    a.step({ kind: "disconnected", peer: nodeId("b") });
    for (let round = 0; round < 20; round += 1) {
      a.step({ kind: "dial-failed", address: "b:7400" });
      expect(dials(a.tickAfter(PROTOCOL.redialMaxMs))).toEqual(["b:7400"]);
    }
  });

  it("redials many dead members less often each, so that the total rate is bounded", () => {
    const pauseMs = (dead: number): number => {
      const redial = new Redial(PROTOCOL);
      redial.count(dead);
      redial.begin("b:7400", 0, 0.5);
      redial.failed("b:7400", 0, 0.5);
      let ms = 0;
      while (!redial.begin("b:7400", ms, 0.5)) ms += 1;
      return ms;
    };
    expect(pauseMs(64)).toBe(pauseMs(1));
    expect(pauseMs(640) / pauseMs(64)).toBeCloseTo(10, 1);
  });

  it("announces its shutdown to all members, and does not refute it", () => {
    const a = pair();
    const effects = a.step({ kind: "leave", returnMs: 60_000 });
    expect(effects).toContainEqual({
      kind: "send",
      to: "b",
      message: { kind: "news", members: [{ ...member("a", "dead", 2), away: { returnMs: 60_000 } }] },
    });
    a.hear("b", { kind: "ping", number: 1, about: member("a", "suspect", 5) });
    expect(a.states()).toBe("a=dead@2 b=alive@1");
  });
});

describe("Indirect probes", () => {
  const others = ["b", "c", "d", "e", "f"];
  const messages = (effects: readonly MembershipEffect[], kind: string) =>
    effects.flatMap((effect) => (effect.kind === "send" && effect.message.kind === kind ? [effect] : []));
  const crowd = () => {
    const a = node("a");
    for (const id of others) a.meet(id);
    a.hear("b", sync(...others.map((id) => member(id))));
    return a;
  };

  it("go through three others after half a period without a response, and their response counts", () => {
    const a = crowd();
    const [ping] = messages(a.tickAfter(1000), "ping");
    const target = ping?.to ?? nodeId("");
    const requests = messages(a.tickAfter(PROTOCOL.probeTimeoutMs), "ping-request");
    expect(requests).toHaveLength(3);
    expect(requests.map(({ to }) => to)).not.toContain(target);
    a.hear(requests[0]?.to ?? "", { kind: "ack", number: 1, from: member(target) });
    a.tickAfter(PROTOCOL.probeIntervalMs);
    expect(a.core.view.members.map(({ state }) => state)).not.toContain("suspect");
  });

  it("are relayed for others, and the response carries the requester's number", () => {
    const a = crowd();
    const effects = a.hear("b", { kind: "ping-request", number: 77, target: nodeId("c") });
    const [ping] = messages(effects, "ping");
    expect(ping).toMatchObject({ to: "c", message: { about: member("c") } });
    const number = ping?.message.kind === "ping" ? ping.message.number : -1;
    const result = a.hear("c", { kind: "ack", number, from: member("c") });
    expect(messages(result, "ack")).toEqual([
      { kind: "send", to: "b", message: { kind: "ack", number: 77, from: member("c") } },
    ]);
    expect(messages(a.hear("b", { kind: "ping-request", number: 78, target: nodeId("stranger") }), "ping")).toEqual([]);
  });

  it("reach a member without a direct connection, and cover all members before repeating", () => {
    const a = crowd();
    a.hear("b", sync(member("far")));
    const turns: string[] = [];
    for (let period = 1; period <= 12; period += 1) {
      const effects = a.tickAfter(1000);
      const [ping] = messages(effects, "ping");
      const [request] = messages(effects, "ping-request");
      const sent = ping ?? request;
      if (sent?.message.kind !== "ping" && sent?.message.kind !== "ping-request") throw new Error("expected a probe");
      const target = sent.message.kind === "ping" ? sent.to : sent.message.target;
      turns.push(target);
      a.hear(sent.to, { kind: "ack", number: sent.message.number, from: member(target) });
    }
    const everyone = [...others, "far"].sort();
    expect([turns.slice(0, 6).sort(), turns.slice(6).sort()]).toEqual([everyone, everyone]);
    expect(a.states()).not.toContain("suspect");
  });
});

describe("Suspicion", () => {
  it.each([
    [2, 0, 4000],
    [3, 0, 24_000],
    [3, 1, 4000],
    [10, 0, 24_000],
    [10, 1, 14_000],
    [10, 3, 4000],
    [10, 9, 4000],
    [100, 0, 48_000],
  ])("among %i members, with %i confirmations, lasts %i ms", (members, confirmations, timeoutMs) => {
    expect(confirmedTimeoutMs(members, confirmations, PROTOCOL)).toBeCloseTo(timeoutMs, 6);
  });

  it("is gossiped even if others had it first, and each of them shortens it once", () => {
    const a = node("a");
    for (const id of ["b", "c", "d", "e"]) a.meet(id);
    a.hear("b", sync(...["b", "c", "d", "e"].map((id) => member(id))));
    const rumour: MembershipMessage = { kind: "news", members: [member("e", "suspect")] };
    for (const from of ["b", "b", "c"]) a.step({ kind: "gossip", from: nodeId(from), message: rumour });
    const own = a.step({ kind: "disconnected", peer: nodeId("e") });
    expect(own).toContainEqual({ kind: "publish", message: rumour });
    const twoAgree = confirmedTimeoutMs(5, 2, PROTOCOL);
    a.tickAfter(twoAgree - 1);
    expect(a.states()).toContain("e=suspect");
    a.tickAfter(1);
    expect(a.states()).toContain("e=dead");
  });
});

describe("A degraded node", () => {
  it("stretches its probe interval up to ninefold, and recovers with each response", () => {
    const awareness = new Awareness();
    for (let failure = 0; failure < 20; failure += 1) awareness.worse();
    expect(awareness.factor).toBe(9);
    awareness.better();
    expect(awareness.factor).toBe(8);
  });

  it("reports two event loop lags of 0.4 s, and recovers after two seconds without lag", () => {
    const a = node("a");
    a.step({ kind: "lagged", lateMs: 400 });
    a.step({ kind: "lagged", lateMs: 400 });
    expect(a.core.view.members[0]).toMatchObject({ demoted: true, incarnation: 2 });
    a.tickAfter(1000);
    a.step({ kind: "lagged", lateMs: 400 });
    expect(a.core.view.members[0]).toMatchObject({ demoted: true, incarnation: 2 });
    a.tickAfter(1999);
    expect(a.core.view.members[0]?.demoted).toBe(true);
    a.tickAfter(1);
    expect(a.core.view.members[0]).toEqual(member("a", "alive", 3));
  });

  it("dials only four members at a time while it is degraded, and recovers later among 40", () => {
    const a = node("a");
    a.step({ kind: "lagged", lateMs: 400 });
    a.step({ kind: "lagged", lateMs: 400 });
    a.meet("b0");
    const others = Array.from({ length: 39 }, (_, index) => member(`b${index}`));
    expect(dials(a.hear("b0", sync(...others)))).toHaveLength(4);
    a.tickAfter(9999);
    expect(a.core.view.members[0]?.demoted).toBe(true);
    a.tickAfter(1);
    expect(a.core.view.members[0]?.demoted).toBeUndefined();
  });

  it("reports its health without its record", () => {
    const expected = { kind: "send", to: "b", message: { kind: "health", incarnation: 2, demoted: true } };
    const a = node("a");
    a.meet("b");
    a.hear("b", sync(member("b")));
    a.step({ kind: "lagged", lateMs: 400 });
    expect(a.step({ kind: "lagged", lateMs: 400 }).filter((effect) => "message" in effect)).toEqual([expected]);
  });

  it("applies a health update only to the record before it", () => {
    const a = node("a");
    a.meet("b");
    a.hear("b", sync(member("b")));
    const recordAfter = (incarnation: number, demoted: boolean) => {
      a.hear("b", { kind: "health", incarnation, demoted });
      return a.core.view.members[1];
    };
    expect(recordAfter(3, true)).toEqual(member("b"));
    expect(recordAfter(2, true)).toEqual({ ...member("b", "alive", 2), demoted: true });
    expect(recordAfter(3, false)).toEqual(member("b", "alive", 3));
  });

  it("is degraded by a series of long pauses", () => {
    const a = node("a");
    for (let pause = 0; pause < 2; pause += 1) {
      a.tickAfter(1750);
      a.step({ kind: "lagged", lateMs: 1500 });
    }
    expect(a.core.view.members[0]?.demoted).toBe(true);
  });

  it("is not degraded by a single pause of any length", () => {
    const a = node("a");
    a.step({ kind: "lagged", lateMs: 30_000 });
    expect(a.core.view.members[0]).toEqual(member("a"));
  });

  it("is not degraded by occasional event loop lag", () => {
    const a = node("a");
    for (let pause = 0; pause < 20; pause += 1) {
      a.step({ kind: "lagged", lateMs: 390 });
      a.tickAfter(1000);
    }
    expect(a.core.view.members[0]).toEqual(member("a"));
  });

  it("reports repeated event loop lag", () => {
    const a = node("a");
    for (let pause = 0; pause < 2; pause += 1) {
      expect(a.core.view.members[0]).toEqual(member("a"));
      a.step({ kind: "lagged", lateMs: 240 });
      a.tickAfter(100);
    }
    expect(a.core.view.members[0]).toMatchObject({ demoted: true, incarnation: 2 });
  });
});
