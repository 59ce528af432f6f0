/** Jobs during which holders of private files fail. All times are simulated. */

import { expect, test } from "vitest";
import { runFleetHistory } from "./fleet-history.js";
import { SimulatedFleet } from "./simulated-fleet.js";

const DROPS = { dropsHolders: true } as const;

test("With 5 of 100 members frozen, a job names exactly those within 15 s, and scans no file twice", () => {
  const fleet = new SimulatedFleet({ members: 100, filesEach: 4 });
  const frozen = fleet.nodes.filter((_, index) => index % 20 === 4);
  fleet.freezeAfterListing(frozen);
  const outcome = fleet.run("job", DROPS, 15_000);
  fleet.checkResult(
    outcome,
    frozen.map(({ id }) => id),
  );
  expect(outcome.roots).toBeLessThanOrEqual(4);
  expect(fleet.scanned).toHaveLength(95 * 4);
});

test("Any other job waits for a frozen holder, without starting a root on every member", () => {
  const fleet = new SimulatedFleet({ members: 30, filesEach: 2 });
  fleet.freezeAfterListing([fleet.nodes[7]]);
  const { job, roots } = fleet.run("job", {}, 60_000);
  expect(job).toBeUndefined();
  expect(roots).toBeLessThanOrEqual(4);
});

test("A very slow holder stays, while a frozen one is dropped", () => {
  const fleet = new SimulatedFleet({ members: 6, filesEach: 7 });
  fleet.scanMs.set(fleet.nodes[2].id, 40_000);
  fleet.freezeAfterListing([fleet.nodes[4]]);
  fleet.checkResult(fleet.run("job", DROPS, 400_000), [fleet.nodes[4].id]);
});

test("A holder whose disk hangs is dropped after 30 s", () => {
  const fleet = new SimulatedFleet({ members: 20, filesEach: 20 });
  fleet.hungDisks.add(fleet.nodes[9].id);
  const outcome = fleet.run("job", DROPS, 45_000);
  fleet.checkResult(outcome, [fleet.nodes[9].id]);
  expect(outcome.elapsedMs).toBeGreaterThanOrEqual(30_000);
});

test("A holder that has announced a restart is awaited", () => {
  const fleet = new SimulatedFleet({ members: 5, filesEach: 3 });
  const node = fleet.nodes[3];
  fleet.hungDisks.add(node.id);
  fleet.time.schedule(500, () => node.leave());
  fleet.time.schedule(50_000, () => {
    fleet.hungDisks.clear();
    node.start();
  });
  fleet.checkResult(fleet.run("job", DROPS, 90_000), []);
});

test("Whenever members fail, the result is exact for the holders that it does not name, and it names no healthy one", () => {
  for (let seed = 1; seed <= 60; seed += 1) expect(() => runFleetHistory(seed), `seed ${seed}`).not.toThrow();
});
