import { expect, test } from "vitest";
import { Pace } from "../../../src/cluster/pace.js";
import { member, PROTOCOL } from "./membership-node.js";

const viewOf = (degraded: number, size: number, state = "alive") => ({
  members: Array.from({ length: size }, (_, index) =>
    index < degraded ? { ...member(`n${index}`, state), demoted: true } : member(`n${index}`),
  ),
});

test.each([
  [8, 8, "alive", 1000],
  [18, 50, "alive", 3000],
  [18, 500, "suspect", 1200],
  [50, 50, "alive", 8000],
  [40, 50, "dead", 1000],
])("With %i of %i members degraded and %s, probes are %i ms apart", (degraded, size, state, intervalMs) => {
  const pace = new Pace(PROTOCOL);
  const { protocol } = pace;
  pace.observe(viewOf(degraded, size, state));
  expect(protocol.probeIntervalMs).toBe(intervalMs);
  pace.observe(viewOf(0, size));
  expect(protocol).toEqual(PROTOCOL);
});
