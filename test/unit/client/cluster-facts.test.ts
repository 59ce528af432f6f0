import { expect, test, vi } from "vitest";
import { clusterFacts } from "../../../src/client/doctor/cluster-facts.js";
import { ProbeOutcome } from "../../../src/generated/logmr/v1/cluster.js";
import { OWN_REVISIONS } from "../../../src/planner/revisions/own-revisions.js";

test.each([
  ["waits for a node that has just started", 500, undefined],
  ["reports a node that has been joining for long", 60_000, "a"],
])("doctor %s", async (_, uptimeMs, joining) => {
  const joined = { self: "a", members: [], usage: { uptimeMs } };
  const cluster = vi.fn(async () => joined).mockResolvedValueOnce({ ...joined, isJoining: true });
  expect((await clusterFacts({ cluster })).joining).toBe(joining);
});

test("doctor does not call a member cut off that rejoins while it is probed", async () => {
  const listed = (...states) => ({
    self: "0",
    members: states.map((state, id) => ({ id: `${id}`, state, sources: [], revisions: OWN_REVISIONS })),
  });
  const cluster = vi.fn(async () => listed("alive", "alive")).mockResolvedValueOnce(listed("alive", "dead"));
  const service = async () => ({ nodes: [{ probes: [{ id: "1", outcome: ProbeOutcome.RUNNING }] }] });
  expect((await clusterFacts({ cluster, service })).members.map(({ state }) => state)).toEqual(["alive", "alive"]);
});
