/** Jobs during which holders of private files fail. All times are simulated. */

import fc from "fast-check";
import { expect, test } from "vitest";
import { inMemory } from "../../src/job/result.js";
import { oracleTable, textOf } from "./oracle.js";
import { type FleetOutcome, SimulatedFleet } from "./simulated-fleet.js";

const DROPS = { dropsHolders: true } as const;

function expectExactWithout(fleet: SimulatedFleet, { job }: FleetOutcome, absent: readonly string[]) {
  const present = fleet.files.filter(({ node }) => !absent.includes(node ?? ""));
  expect(job?.status.state).toBe(absent.length === 0 ? "COMPLETED" : "INCOMPLETE");
  expect(job?.status.absentHolders.toSorted()).toEqual(absent.toSorted());
  expect(job?.status.missing).toHaveLength(fleet.files.length - present.length);
  expect(job?.status.coverage).toBeCloseTo(present.length / fleet.files.length);
  expect(job?.table && textOf(inMemory(job.table))).toBe(textOf(oracleTable(present)));
}

test("With 5 of 100 members frozen, a job names exactly those within 15 s, and scans no file twice", () => {
  const fleet = new SimulatedFleet({ members: 100, filesEach: 4 });
  const frozen = fleet.nodes.filter((_, index) => index % 20 === 4);
  for (const node of frozen) node.process.freeze();
  const outcome = fleet.run("job", DROPS, 15_000);
  expectExactWithout(
    fleet,
    outcome,
    frozen.map(({ id }) => id),
  );
  expect(outcome.roots).toBeLessThanOrEqual(4);
  expect(fleet.scanned).toHaveLength(95 * 4);
});

test("Any other job waits for a frozen holder, without starting a root on every member", () => {
  const fleet = new SimulatedFleet({ members: 30, filesEach: 2 });
  fleet.nodes[7].process.freeze();
  const { job, roots } = fleet.run("job", {}, 60_000);
  expect(job).toBeUndefined();
  expect(roots).toBeLessThanOrEqual(4);
});

test("A very slow holder stays, while a frozen one is dropped", () => {
  const fleet = new SimulatedFleet({ members: 6, filesEach: 5 });
  fleet.scanMs.set(fleet.nodes[2].id, 40_000);
  fleet.nodes[4].process.freeze();
  expectExactWithout(fleet, fleet.run("job", DROPS, 400_000), [fleet.nodes[4].id]);
});

test("A holder whose disk hangs is dropped after 30 s", () => {
  const fleet = new SimulatedFleet({ members: 20, filesEach: 20 });
  fleet.hungDisks.add(fleet.nodes[9].id);
  const outcome = fleet.run("job", DROPS, 45_000);
  expectExactWithout(fleet, outcome, [fleet.nodes[9].id]);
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
  expectExactWithout(fleet, fleet.run("job", DROPS, 90_000), []);
});

test("Whenever members fail, the result is exact for the holders that it does not name, and it names no healthy one", () => {
  const options = fc.record({
    members: fc.integer({ min: 4, max: 9 }),
    filesEach: fc.integer({ min: 1, max: 35 }),
    seed: fc.nat(),
    zones: fc.integer({ min: 1, max: 3 }),
    spanLevel: fc.constantFrom({ kind: "files", level: 1 } as const, { kind: "range", level: 0 } as const),
  });
  const fault = fc.record({
    victim: fc.nat(),
    atMs: fc.oneof(fc.nat(400), fc.nat(9000)),
    kind: fc.constantFrom("freeze", "crash", "hang"),
  });
  fc.assert(
    fc.property(options, fc.array(fault, { maxLength: 3 }), (chosen, faults) => {
      const fleet = new SimulatedFleet(chosen);
      const victims = faults.map(({ victim, atMs, kind }) => {
        const node = fleet.nodes[1 + (victim % (chosen.members - 1))];
        const actions = {
          freeze: () => node.process.freeze(),
          crash: () => node.crash(),
          hang: () => fleet.hungDisks.add(node.id),
        };
        fleet.time.schedule(atMs, actions[kind]);
        return node.id;
      });
      const outcome = fleet.run(`job ${chosen.seed}`, DROPS, 120_000);
      const absent = outcome.job?.status.absentHolders ?? [];
      expect(victims).toEqual(expect.arrayContaining([...absent]));
      expectExactWithout(fleet, outcome, absent);
    }),
    { numRuns: 60, endOnFailure: true },
  );
});
