import { describe, expect, it } from "vitest";
import { nodeId } from "../../../src/base/ids.js";
import { MemberLoads } from "../../../src/cluster/reduction/speeds/member-loads.js";
import { viewOf } from "./cluster-cores.js";

const VIEW = viewOf("a", "a b c d e f");

/** Each of these nodes has a queue and progresses at its own rate for three seconds. */
function received(rates: Readonly<Record<string, number>>): MemberLoads {
  const loads = new MemberLoads();
  for (let nowMs = 0; nowMs <= 3000; nowMs += 500) {
    for (const [name, rate] of Object.entries(rates)) {
      const activity = 1000 + rate * nowMs;
      loads.report(nodeId(name), { doneBytes: 0, queuedBytes: 7000, isWaiting: true, activity }, nowMs);
    }
  }
  return loads;
}

describe("Queue reports from nodes", () => {
  it("give each node's time to drain its queue", () => {
    expect(received({ b: 4 }).queueOf(nodeId("b"), 3000)).toEqual({ bytes: 7000, rate: 4 });
  });

  it("expire without updates", () => {
    expect(received({ b: 4 }).queueOf(nodeId("b"), 5000)).toBeUndefined();
  });

  it("mark a node as busy for its drain time, and no longer than the report is valid", () => {
    const loads = received({ b: 4 });
    expect(loads.isBusy(nodeId("b"), 10, 3699)).toBe(true);
    expect(loads.isBusy(nodeId("b"), 10, 3700)).toBe(false);
    expect(loads.isBusy(nodeId("b"), 0, 4999)).toBe(true);
    expect(loads.isBusy(nodeId("b"), 0, 5000)).toBe(false);
    expect(loads.isBusy(nodeId("c"), 0, 3000)).toBe(false);
  });

  it("are not corrupted by reordering", () => {
    const loads = received({ b: 4 });
    loads.report(nodeId("b"), { doneBytes: 0, queuedBytes: 9000, isWaiting: true, activity: 1100 }, 3001);
    expect(loads.queueOf(nodeId("b"), 3001)).toEqual({ bytes: 7000, rate: 4 });
  });

  it("classify nodes as slow, normal or unknown", () => {
    const { slow, fast } = received({ a: 10, b: 2.4, c: 10, d: 2.5, e: 10 }).speedClasses(VIEW, 3000);
    expect([...slow]).toEqual(["b"]);
    expect([...fast]).toEqual(["a", "c", "d", "e"]);
  });

  it("classify nothing if there are too few nodes to compare", () => {
    const { slow, fast } = received({ a: 10, b: 1, c: 10 }).speedClasses(VIEW, 3000);
    expect([slow.size, fast.size]).toEqual([0, 0]);
  });

  it("classify degraded nodes as slow regardless of their rate", () => {
    const members = VIEW.members.map((member) => (member.id === "c" ? { ...member, demoted: true } : member));
    const { slow, fast } = received({ a: 10, b: 10, c: 10, d: 10 }).speedClasses({ ...VIEW, members }, 3000);
    expect([...slow]).toEqual(["c"]);
    expect(fast.has(nodeId("c"))).toBe(false);
    expect([...new MemberLoads().speedClasses({ ...VIEW, members }, 0).slow]).toEqual(["c"]);
  });

  it("stay valid for half a minute, since a slow node gets little work and is rarely measured", () => {
    const loads = received({ a: 10, b: 1, c: 10, d: 10 });
    expect(loads.speedClasses(VIEW, 32_999).slow.size).toBe(1);
    expect(loads.speedClasses(VIEW, 33_000).slow.size).toBe(0);
  });
});
