import { expect, test, vi } from "vitest";
import { clusterFacts } from "../../../src/client/doctor/cluster-facts.js";

test.each([
  ["waits for a node that has just started", 500, undefined],
  ["reports a node that has been joining for long", 60_000, "a"],
])("doctor %s", async (_, uptimeMs, joining) => {
  const joined = { self: "a", members: [], usage: { uptimeMs } };
  const cluster = vi.fn(async () => joined).mockResolvedValueOnce({ ...joined, isJoining: true });
  expect((await clusterFacts({ cluster })).joining).toBe(joining);
});
