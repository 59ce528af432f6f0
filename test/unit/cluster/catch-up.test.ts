import { describe, expect, it } from "vitest";
import type { MembershipEffect } from "../../../src/cluster/membership/membership-events.js";
import { comparisons, member, node, PROTOCOL, sync } from "./membership-node.js";

const begun = (effects: readonly MembershipEffect[]): readonly number[] =>
  effects.flatMap((effect) => (effect.kind === "caught-up" ? effect.numbers : []));

/** `a` of a cluster with `b`, at rest. */
function memberOfTwo(): ReturnType<typeof node> {
  const a = node("a");
  a.tickAfter(0);
  a.meet("b");
  a.hear("b", sync(member("b")));
  return a;
}

describe("A query is planned", () => {
  it("at once by a node that was there all the time, or has nobody", () => {
    expect(begun(memberOfTwo().step({ kind: "catch-up", number: 1 }))).toEqual([1]);
    expect(begun(node("a").step({ kind: "catch-up", number: 1 }))).toEqual([1]);
  });

  it("by one that was frozen when it has a peer's list, not by what was sent before", () => {
    const a = memberOfTwo();
    expect(comparisons(a.tickAfter(PROTOCOL.staleAfterMs))).toEqual(["b"]);
    expect(begun(a.step({ kind: "catch-up", number: 1 }))).toEqual([]);
    expect(begun(a.hear("b", { kind: "news", members: [member("b")] }))).toEqual([]);
    expect(begun(a.hear("c", sync(member("b"))))).toEqual([]);
    const effects = a.hear("b", sync(member("c")));
    expect(begun(effects)).toEqual([1]);
    expect(effects.findIndex(({ kind }) => kind === "view-changed")).toBeLessThan(
      effects.findIndex(({ kind }) => kind === "caught-up"),
    );
  });

  it("by one that was alone, or restarts, when it has met a peer", () => {
    const alone = memberOfTwo();
    alone.step({ kind: "disconnected", peer: member("b").id });
    for (let passedMs = 0; passedMs < PROTOCOL.staleAfterMs; passedMs += 1000) alone.tickAfter(1000);
    expect(comparisons(alone.meet("b"))).toEqual(["b"]);
    const restarted = node("z");
    restarted.step({ kind: "remembered", members: [member("b")] });
    for (const a of [alone, restarted]) {
      expect(begun(a.step({ kind: "catch-up", number: 1 }))).toEqual([]);
      a.meet("b");
      expect(begun(a.hear("b", sync()))).toEqual([1]);
    }
  });

  it("without any list when nobody answers", () => {
    const a = memberOfTwo();
    a.tickAfter(PROTOCOL.staleAfterMs);
    a.step({ kind: "catch-up", number: 1 });
    expect(begun(a.tickAfter(PROTOCOL.catchUpMs / 2))).toEqual([]);
    expect(begun(a.tickAfter(PROTOCOL.catchUpMs / 2))).toEqual([1]);
  });
});
