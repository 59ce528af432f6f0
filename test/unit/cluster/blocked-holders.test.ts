import { expect, test } from "vitest";
import { nodeId } from "../../../src/base/ids.js";
import { FailedHolders } from "../../../src/cluster/job/failed-holders.js";
import type { JobEntry } from "../../../src/cluster/job/job-entry.js";
import type { Obstacle, View } from "../../../src/cluster/member.js";
import { protocolWith } from "../../../src/cluster/protocol.js";

const SEMANTICS = { semanticsVersion: 1, mayDropHolders: true, request: {} };
const BLOCKED: Obstacle = {
  problem: { port: "gRPC", address: "", why: "timeout" },
  relay: undefined,
  calls: "blocked",
};

/** Returns the holders that a search drops when ports become blocked at `nowMs`. The search began at 0. */
function dropped(holder: string, blocked: readonly string[], nowMs: number, progressedAtMs: number): readonly string[] {
  const members = ["self", "a", "b", "edge"].map((id) => ({
    ...{ id, name: id, state: "alive", ...SEMANTICS },
    ...(id === "edge" && { restricted: { gateways: ["a", "b"] } }),
  }));
  const view = { self: "self", members } as unknown as View;
  const manifest = { ...SEMANTICS, files: [{ source: "app", node: holder, path: "a.log", scanSize: 1 }] };
  const entry = { record: { manifest }, stalled: [], changedAtMs: 0, progressedAtMs } as unknown as JobEntry;
  const holders = new FailedHolders(view, protocolWith());
  holders.setView(nowMs, { ...view, obstacles: new Map(blocked.map((id) => [nodeId(id), BLOCKED])) });
  return holders.of(nowMs, entry).map(({ name }) => name);
}

test("A search drops a restricted holder only if all of its gateways are blocked", () => {
  expect(dropped("edge", ["a", "b"], 16_000, 0)).toEqual(["edge"]);
  expect(dropped("edge", ["a"], 16_000, 0)).toEqual([]);
});

test("A search that makes progress drops a blocked holder only if its port was failing when the search began", () => {
  expect(dropped("a", ["a"], 4_000, 4_000)).toEqual(["a"]);
  expect(dropped("a", ["a"], 6_000, 6_000)).toEqual([]);
});
