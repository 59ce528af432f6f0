import { describe, expect, it } from "vitest";
import { nodeId } from "../../../src/base/ids.js";
import { protocolWith } from "../../../src/cluster/protocol.js";
import { ReductionCore } from "../../../src/cluster/reduction/reduction-core.js";
import type { ReductionEffect } from "../../../src/cluster/reduction/reduction-events.js";
import { LEAF_BYTES, vertexName } from "../../../src/job/tree.js";
import { manifestOf, viewOf } from "./cluster-cores.js";
import { of } from "./reduction-node.js";

const NODES = "a b c d";

/**
 * A root over 16 spans, all queued on their nodes. Each node reports its queue and progresses at its own rate, in spans
 * per second. After three seconds, the core gets the reports and rebalances.
 */
function queues(paces: Readonly<Record<string, number>>, queued: Readonly<Record<string, number>>) {
  const core = new ReductionCore(
    { ...viewOf("a", NODES), self: nodeId("z") },
    {
      protocol: protocolWith(),
      scanSlots: 0,
      failFast: false,
      hasValue: () => false,
      sizeOf: () => undefined,
      finishOf: () => undefined,
      bucketBytesOf: () => 1,
      topKOrderOf: () => undefined,
      firstRowsOf: () => undefined,
      executorActivity: () => 0,
    },
  );
  const manifest = manifestOf([16]);
  const requested = [...of(core.step(0, { kind: "work", manifest, root: true, isNew: false }), "pull")];
  const effects: ReductionEffect[] = [];
  for (let nowMs = 0; nowMs <= 3000; nowMs += 500) {
    for (const { pull, from } of requested) {
      const rate = paces[from] ?? 1;
      const progress = {
        doneBytes: 0,
        queuedBytes: (queued[from] ?? 20) * LEAF_BYTES,
        isWaiting: true,
        activity: 1 + (rate * LEAF_BYTES * nowMs) / 1000,
      };
      core.step(nowMs, { kind: "pull-progress", pull, progress });
    }
    effects.push(...core.step(nowMs, { kind: "tick" }));
  }
  return { asked: requested, moved: of(effects, "pull"), withdrawn: of(effects, "cancel-pull") };
}

type Asked = ReturnType<typeof queues>["asked"];
const spansOfNode = (requested: Asked, node: string): readonly string[] =>
  requested.flatMap(({ from, vertex }) => (from === node ? [vertexName(vertex)] : []));

describe("A queue that takes far longer than the others", () => {
  it("keeps about as much as takes the typical time, and the rest moves to shorter queues", () => {
    const { asked, moved, withdrawn } = queues({ a: 0.1 }, {});
    const before = spansOfNode(asked, "a");
    expect(moved.length).toBeGreaterThanOrEqual(0.5 * before.length);
    expect(moved.every(({ from }) => from !== "a")).toBe(true);
    expect(before).toEqual(expect.arrayContaining(moved.map(({ vertex }) => vertexName(vertex))));
    const pulls = asked.filter(({ vertex }) => moved.some((other) => vertexName(other.vertex) === vertexName(vertex)));
    expect(withdrawn.map(({ pull }) => pull).sort()).toEqual(pulls.map(({ pull }) => pull).sort());
  });

  it("loses nothing at half the rate of the others", () => {
    expect(queues({ a: 0.5 }, {}).moved).toEqual([]);
  });

  it("loses nothing if it is only slightly longer", () => {
    expect(queues({ a: 10, b: 100, c: 100, d: 100 }, {}).moved).toEqual([]);
  });

  it("may belong to an equally fast node with far more work", () => {
    const { moved, asked } = queues({}, { a: 200, b: 10, c: 10, d: 10 });
    expect(moved.length).toBeGreaterThan(0);
    expect(spansOfNode(asked, "a")).toEqual(expect.arrayContaining(moved.map(({ vertex }) => vertexName(vertex))));
  });
});
