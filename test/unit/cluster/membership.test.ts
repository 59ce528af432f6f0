import { describe, expect, it } from "vitest";
import { nodeId } from "../../../src/base/ids.js";
import { encodeJson } from "../../../src/base/json-bytes.js";
import type { Member } from "../../../src/cluster/member.js";
import { replaces } from "../../../src/cluster/membership/member-table.js";
import type { MembershipEffect, MembershipInput } from "../../../src/cluster/membership/membership-events.js";
import {
  decodeMembershipMessage,
  MAX_MESSAGE_BYTES,
  MAX_SYNC_MEMBERS,
  type MembershipMessage,
} from "../../../src/cluster/membership/messages.js";
import { decodeMembers, encodeMembers } from "../../../src/cluster/membership/stored-members.js";

import { comparisons, dials, member, node, PROTOCOL, sync } from "./membership-node.js";

describe("A member's own record", () => {
  const saysItself = (effects: readonly MembershipEffect[]): boolean =>
    effects.some(
      (effect) =>
        effect.kind === "publish" &&
        effect.message.kind === "news" &&
        effect.message.members.some(({ id }) => id === "b"),
    );

  it("is published as long as some member has no connection to it", () => {
    const b = node("b", ["a:7400"]);
    b.tickAfter(0);
    b.meet("a");
    b.hear("a", sync(member("a"), member("c")));
    expect(b.core.audience).toBeUndefined();
    expect(saysItself(b.tickAfter(PROTOCOL.announceMs))).toBe(true);
    b.meet("c");
    expect(b.core.audience).toEqual(["a", "c"]);
    expect(saysItself(b.tickAfter(PROTOCOL.announceMs))).toBe(false);
    b.step({ kind: "disconnected", peer: nodeId("a") });
    expect(saysItself(b.tickAfter(PROTOCOL.announceMs))).toBe(true);
  });

  it("is also sent to peers that are not known as members yet", () => {
    const a = node("a");
    expect(a.core.audience).toEqual([]);
    a.meet("b");
    expect(a.core.audience).toBeUndefined();
  });
});

describe("The merge rule", () => {
  it.each([
    ["a higher incarnation", member("a", "alive", 2), member("a", "dead", 1), true],
    ["a lower incarnation", member("a", "left", 1), member("a", "alive", 2), false],
    ["suspect at the same incarnation", member("a", "suspect"), member("a", "alive"), true],
    ["alive after suspect at the same incarnation", member("a", "alive"), member("a", "suspect"), false],
    ["dead after suspect", member("a", "dead"), member("a", "suspect"), true],
    ["left after dead", member("a", "left"), member("a", "dead"), true],
    ["an identical record", member("a"), member("a"), false],
  ])("%s: replaces is %4$s", (_what, record, known, expected) => {
    expect(replaces(record, known)).toBe(expected);
  });
});

describe("Joining", () => {
  it("dials its seeds at once, and is complete when a peer's list arrives", () => {
    const b = node("b", ["a:7400"]);
    expect(dials(b.tickAfter(0))).toEqual(["a:7400"]);
    expect(b.core.joined).toBe(false);
    expect(comparisons(b.meet("a"))).toEqual(["a"]);
    const view = b.hear("a", sync(member("a"))).find((effect) => effect.kind === "view-changed");
    expect(view).toMatchObject({ joined: true });
    expect(b.states()).toBe("a=alive@1 b=alive@1");
  });

  it("requests a missing list again", () => {
    const b = node("b", ["a:7400"]);
    b.meet("a");
    expect(comparisons(b.tickAfter(PROTOCOL.syncRetryMs))).toEqual(["a"]);
    b.hear("a", sync(member("a")));
    expect(comparisons(b.tickAfter(PROTOCOL.syncRetryMs))).toEqual([]);
  });

  it.each([
    ["a host name is resolved again later, since it may point to other nodes", "a:7400", ["a:7400"]],
    ["an IPv4 address is not resolved again", "10.0.0.1:7400", []],
    ["an IPv6 address is not resolved again", "[fd00::1]:7400", []],
  ])("of a seed that is connected %s", (_what, seed, expected) => {
    const b = node("b", [seed]);
    expect(dials(b.tickAfter(0))).toEqual([seed]);
    b.step({ kind: "connected", peer: nodeId("a"), address: seed });
    b.hear("a", sync(member("a")));
    expect(dials(b.tickAfter(PROTOCOL.rediscoverMs - 1))).toEqual([]);
    expect(dials(b.tickAfter(1))).toEqual(expected);
  });

  it("switches to new seeds when they are changed", () => {
    const b = node("b", ["a:7400"]);
    b.tickAfter(0);
    expect(dials(b.step({ kind: "seeds", seeds: ["c:7400", "b:7400"] }))).toEqual(["c:7400"]);
    b.step({ kind: "dial-failed", address: "a:7400" });
    b.step({ kind: "dial-failed", address: "c:7400" });
    expect(dials(b.tickAfter(PROTOCOL.redialMaxMs))).toEqual(["c:7400"]);
  });

  it("redials a seed with a short backoff while alone or until first contact, however often that fails", () => {
    const b = node("b", ["x:7400"]);
    b.tickAfter(0);
    const isDialledAgain = (): void => {
      b.step({ kind: "dial-failed", address: "x:7400" });
      expect(dials(b.tickAfter(PROTOCOL.redialMinMs))).toEqual(["x:7400"]);
    };
    for (let round = 0; round < 20; round += 1) isDialledAgain();
    b.meet("a");
    for (let round = 0; round < 20; round += 1) isDialledAgain();
  });

  it("redials a known seed with a growing backoff while it has other peers", () => {
    const b = node("b", ["x:7400"]);
    b.tickAfter(0);
    b.meet("a");
    b.step({ kind: "connected", peer: nodeId("x"), address: "x:7400" });
    b.step({ kind: "disconnected", peer: nodeId("x") });
    for (let round = 0; round < 4; round += 1) {
      b.step({ kind: "dial-failed", address: "x:7400" });
      b.tickAfter(PROTOCOL.redialMaxMs);
    }
    b.step({ kind: "dial-failed", address: "x:7400" });
    expect(dials(b.tickAfter(PROTOCOL.redialMinMs))).toEqual([]);
  });

  it("is complete from the start without seeds, or with only its own address", () => {
    expect(node("a").core.joined).toBe(true);
    expect(node("a", ["a:7400"]).core.joined).toBe(true);
  });

  it("dials new members at once if its ID is lower, and after a delay otherwise", () => {
    const b = node("b");
    b.meet("x");
    expect(dials(b.hear("x", sync(member("a"), member("c"), member("x"))))).toEqual(["c:7400"]);
    expect(dials(b.tickAfter(PROTOCOL.higherIdDialDelayMs))).toEqual(["a:7400"]);
  });

  it("notifies existing members of a newcomer directly", () => {
    const a = node("a");
    a.meet("b");
    a.hear("b", sync(member("b")));
    a.meet("c");
    expect(a.hear("c", sync(member("c")))).toContainEqual({
      kind: "send",
      to: "b",
      message: { kind: "news", members: [member("c")] },
    });
  });
});

describe("A node's stored member list", () => {
  const remembered = (...members: readonly Member[]): MembershipInput => ({ kind: "remembered", members });
  const written = (effects: readonly MembershipEffect[]): readonly string[] =>
    effects.flatMap((effect) => (effect.kind === "remember" ? effect.members.map(({ id }) => id) : []));

  it("has every known member but itself, and is written at most once per second", () => {
    const a = node("a");
    a.meet("b");
    a.hear("b", sync(member("b"), member("c", "dead")));
    expect(written(a.tickAfter(0))).toEqual(["b", "c"]);
    a.step({ kind: "disconnected", peer: nodeId("b") });
    expect(written(a.tickAfter(999))).toEqual([]);
    expect(written(a.tickAfter(1))).toEqual(["b", "c"]);
    expect(written(a.tickAfter(1000))).toEqual([]);
  });

  it("is written without delay when the node shuts down", () => {
    const a = node("a");
    a.meet("b");
    a.hear("b", sync(member("b")));
    expect(written(a.tickAfter(0))).toEqual(["b"]);
    a.hear("b", sync(member("b"), member("c")));
    expect(written(a.step({ kind: "leave", returnMs: 1000 }))).toEqual(["b", "c"]);
  });

  it("lets it rejoin through any member when its seed is gone", () => {
    const b = node("b", ["gone:7400"]);
    expect(dials(b.step(remembered(member("a"), member("b"), member("c"))))).toEqual(["gone:7400", "a:7400", "c:7400"]);
    expect(b.states()).toBe("a=alive@1 b=alive@1 c=alive@1");
    expect(b.core.joined).toBe(false);
    b.meet("c");
    b.hear("c", sync(member("c", "alive", 2)));
    expect(b.core.joined).toBe(true);
  });

  it("marks an unreachable member as suspect, unless another node confirms it", () => {
    const c = node("c");
    c.step(remembered(member("d"), member("e"), member("f", "dead")));
    c.meet("x");
    c.hear("x", sync(member("x"), member("e")));
    c.step({ kind: "dial-failed", address: "d:7400" });
    c.step({ kind: "dial-failed", address: "e:7400" });
    expect(c.states()).toBe("c=alive@1 d=suspect@1 e=alive@1 f=dead@1 x=alive@1");
  });

  it("round-trips, dropping invalid entries", () => {
    const bytes = encodeMembers([member("a"), { ...member("b"), name: "x".repeat(300) }, member("c", "left", 7)]);
    expect(decodeMembers(bytes)).toEqual([member("a"), member("c", "left", 7)]);
    expect(decodeMembers(new TextEncoder().encode("{"))).toEqual([]);
  });
});

describe("Membership messages", () => {
  it("keep a full list of long names under the size limit", () => {
    const long = "x".repeat(40);
    const members = Array.from({ length: MAX_SYNC_MEMBERS }, (_, index) => member(`${long}${index}`));
    const message = sync(...members);
    const bytes = encodeJson(message);
    expect(bytes.length).toBeLessThan(MAX_MESSAGE_BYTES);
    expect(decodeMembershipMessage(bytes)).toEqual(message);
  });

  it("round-trip, including pings and acks with a member record", () => {
    const [known, suspected] = [member("a"), member("a", "suspect", 3)];
    const messages: readonly MembershipMessage[] = [
      { kind: "ping", number: 1, about: null },
      { kind: "ping", number: 2, about: known },
      { kind: "ping", number: 3, about: known },
      { kind: "ping", number: 4, about: suspected },
      { kind: "ack", number: 4, from: known },
      { kind: "ping", number: 5, about: null, incarnation: 1 },
      { kind: "ack", number: 5 },
      { kind: "health", incarnation: 2, demoted: true },
    ];
    expect(messages.map((message) => decodeMembershipMessage(encodeJson(message)))).toEqual(messages);
  });

  it.each([
    ["not JSON", "{"],
    ["not an object", "7"],
    ["of an unknown kind", '{"kind":"shout"}'],
    ["a list that is not an array", '{"kind":"news","members":{}}'],
    ["a member without a state", JSON.stringify({ kind: "news", members: [{ ...member("a"), state: "odd" }] })],
    ["a negative incarnation", JSON.stringify({ kind: "news", members: [member("a", "alive", -1)] })],
    ["an overlong name", JSON.stringify({ kind: "news", members: [{ ...member("a"), name: "x".repeat(300) }] })],
    ["a message over the size limit", " ".repeat(MAX_MESSAGE_BYTES + 1)],
  ])("are ignored when they are %s", (_what, text) => {
    expect(decodeMembershipMessage(new TextEncoder().encode(text))).toBeUndefined();
  });
});

describe("A new node whose seed leads only to itself", () => {
  it("waits for peers, keeps dialing, and then continues alone", () => {
    const { core, step, tickAfter } = node("a", ["nodes.internal:7400"]);
    tickAfter(0);
    step({ kind: "dial-failed", address: "nodes.internal:7400", isSelf: true });
    expect(core.isReady).toBe(false);
    expect(dials(tickAfter(PROTOCOL.awaitPeersMs))).toEqual(["nodes.internal:7400"]);
    expect([core.joined, core.isAwaitingPeers]).toEqual([true, false]);
  });

  it("does not continue alone while another seed is unreachable", () => {
    const { core, step } = node("a", ["nodes.internal:7400", "b:7400"]);
    step({ kind: "dial-failed", address: "nodes.internal:7400", isSelf: true });
    step({ kind: "dial-failed", address: "b:7400" });
    expect(core.joined).toBe(false);
  });
});
