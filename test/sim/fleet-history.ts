/** A random series of small queries and jobs over private files, during which members freeze, crash, restart and lose their disks. */

import { ok } from "node:assert";
import { definedOnly } from "../../src/base/defined-only.js";
import type { JobRequest } from "../../src/job/request.js";
import { RandomStream } from "../support/random-stream.js";
import { FleetSearch } from "./fleet-search.js";
import { SimulatedFleet } from "./simulated-fleet.js";
import type { SimulatedNode } from "./simulated-node.js";

const FAULTS = ["freeze", "crash", "hang", "restart", "power-cut", "new-disk"] as const;
type Fault = (typeof FAULTS)[number];

/** Throws unless every result is exact for the holders that it does not name, and names no healthy one. */
export function runFleetHistory(seed: number): void {
  const random = new RandomStream(seed, "fleet");
  const members = random.chance(0.1) ? random.integer(17, 20) : random.integer(4, 9);
  const fleet = new SimulatedFleet({
    ...{ seed, members, filesEach: random.integer(1, 35), zones: random.integer(1, 3) },
    leavesEach: random.integer(1, 2),
    // Every partial is then merged by hash bucket.
    protocol: random.chance(0.3) ? { inlineBytes: 10, partBytes: 400 } : {},
  });
  const faults = new Map<string, Fault>();
  let series: Pick<JobRequest, "continues" | "series"> = {};
  const ways = new RandomStream(seed, "ways");
  const isSmall = ways.chance(0.5);
  let search = new FleetSearch(fleet, "first");
  for (let number = 0; number < (isSmall ? 5 : 3); number += 1) {
    if (ways.chance(0.4)) search = new FleetSearch(fleet, `search ${number}`);
    const victim = random.pick(fleet.nodes.slice(1));
    if (random.chance(0.6) && !faults.has(victim.id)) {
      const [fault, downMs] = [random.pick(FAULTS), random.between(100, 9000)];
      faults.set(victim.id, fault);
      fleet.time.schedule(random.between(0, random.pick([10, 400, 9000])), () => inject(fleet, victim, fault, downMs));
    }
    const outcome = isSmall
      ? search.next(120_000)
      : fleet.run(`job ${seed} ${number}`, { dropsHolders: true, ...series }, 120_000);
    const { id, absentHolders = [], hasInputChanged, error } = outcome.job?.status ?? {};
    if (hasInputChanged) {
      const hasLostList = [...faults].some(
        ([node, fault]) => ["power-cut", "new-disk"].includes(fault) && error?.includes(node),
      );
      ok(hasLostList, error ?? "");
      series = {};
      search = new FleetSearch(fleet, `again ${number}`);
      continue;
    }
    ok(
      absentHolders.every((name) => faults.has(name)),
      `a healthy holder is among ${absentHolders}`,
    );
    fleet.checkResult(outcome, absentHolders);
    series = definedOnly({ continues: id, series: series.series ?? id });
  }
}

function inject(fleet: SimulatedFleet, node: SimulatedNode, fault: Fault, downMs: number): void {
  if (fault === "freeze") node.process.freeze();
  else if (fault === "hang") fleet.hungDisks.add(node.id);
  else if (fault === "restart") node.leave();
  else node.crash();
  if (fault === "new-disk") node.disk.wipe();
  if (fault === "restart") fleet.time.schedule(8000 + downMs, () => node.start());
  if (fault === "power-cut" || fault === "new-disk") fleet.time.schedule(downMs, () => node.start());
}
