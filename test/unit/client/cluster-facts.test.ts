import { expect, test, vi } from "vitest";
import { clusterFacts } from "../../../src/client/doctor/cluster-facts.js";
import { ProbeOutcome } from "../../../src/generated/logmr/v1/cluster.js";

test.each([
  ["waits for a node that has just started", 500, undefined],
  ["reports a node that has been joining for long", 60_000, "a"],
])("doctor %s", async (_, uptimeMs, joining) => {
  const joined = { self: "a", members: [], usage: { uptimeMs } };
  const cluster = vi.fn(async () => joined).mockResolvedValueOnce({ ...joined, isJoining: true });
  expect((await clusterFacts({ cluster, call: async () => ({ nodes: [] }) })).joining).toBe(joining);
});

test.each([
  ["one member", ["alive dead alive"]],
  ["two members, one after the other", ["alive dead dead", "alive alive dead", "alive alive dead"]],
])("doctor waits for the return of %s", async (_, earlier) => {
  const listed = (states) => ({
    self: "0",
    members: states.split(" ").map((state, id) => ({ id: `${id}`, state, sources: [] })),
  });
  const cluster = vi.fn(async () => listed("alive alive alive"));
  for (const states of earlier) cluster.mockResolvedValueOnce(listed(states));
  const call = async () => ({
    nodes: [{ probes: ["1", "2"].map((id) => ({ id, outcome: ProbeOutcome.RUNNING })) }],
  });
  const { members } = await clusterFacts({ cluster, call });
  expect(members.map(({ state }) => state)).toEqual(["alive", "alive", "alive"]);
});
