import { expect, test } from "vitest";
import { OwnClock } from "../../../src/cluster/links/own-clock.js";

const CLUSTER_MS = 1_700_000_000_000;

test.each([
  [7_200_000, 100, 7_200_000],
  [-6_000, 100, -6_000],
  [4_000, 100, undefined],
  [0, 1_900, undefined],
  [7_200_000, 30_000, undefined],
])("A clock that is %d ms ahead, with a round trip of %d ms, has the skew %s", (aheadMs, roundTripMs, skewMs) => {
  const clock = new OwnClock();
  const now = { nowMs: roundTripMs, wallMs: CLUSTER_MS + roundTripMs / 2 + aheadMs };
  expect([clock.record(now, 0, CLUSTER_MS), clock.skewMs]).toEqual([skewMs !== undefined, skewMs]);
});

test("A clock is measured again after a step, and otherwise once a minute", () => {
  const clock = new OwnClock();
  const at = (nowMs: number, stepMs = 0) => ({ nowMs, wallMs: CLUSTER_MS + nowMs + stepMs });
  expect(clock.beginProbe(at(0))).toBe(true);
  clock.record(at(0), 0, CLUSTER_MS);
  expect([at(59_000), at(60_000), at(60_001), at(60_002, 9_000)].map((now) => clock.beginProbe(now))).toEqual([
    false,
    true,
    false,
    true,
  ]);
});
