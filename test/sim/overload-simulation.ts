/** Runs searches on a fleet with finite CPUs: at half of its capacity, through a surge, a flood or a slow node, and afterward. */

import { FleetSearch } from "./fleet-search.js";
import { OpenLoopClients } from "./open-loop-clients.js";
import type { OverloadMutation } from "./overload-mutations.js";
import { FLOODER, figuresOf, type History, type OverloadFigures, violationsOf } from "./overload-oracle.js";
import { capacityOf, costsOf, LEAVES, type OverloadPlan } from "./overload-plan.js";
import { SimulatedFleet } from "./simulated-fleet.js";

const PHASES_MS = { calm: 10_000, trouble: 80_000, recovery: 30_000, drain: 21_000 };
/** Shares of the capacity: the normal load, and that of the other users during a flood. */
const LOAD = { normal: 0.5, others: 0.3 };
/** Enough that none reaches the limit on a user's jobs before the cluster is full. */
const USERS = Array.from({ length: 30 }, (_, index) => `user-${index}`);

export interface OverloadOutcome {
  readonly violations: readonly string[];
  readonly figures: OverloadFigures;
}

export function simulateOverload(plan: OverloadPlan, mutation?: OverloadMutation): OverloadOutcome {
  const { members, seed } = plan;
  const fleet = new SimulatedFleet({ members, seed, filesEach: 1, leavesEach: LEAVES, cpu: costsOf(plan) });
  // An entry node's first search takes a second request.
  for (let via = 0; via < plan.entryNodes; via += 1) new FleetSearch(fleet, `warm-up ${via}`).next(10_000, via);
  const restore = mutation?.patch(fleet.time);
  try {
    const history = run(fleet, plan);
    return { violations: violationsOf(history), figures: figuresOf(history) };
  } finally {
    restore?.();
  }
}

function run(fleet: SimulatedFleet, plan: OverloadPlan): History {
  const { time, nodes } = fleet;
  const clients = new OpenLoopClients(fleet, plan);
  const send = (users: readonly string[], load: number, fromMs: number, untilMs: number): void =>
    clients.send({ users, perSecond: load * capacityOf(plan), fromMs, untilMs });
  const fromMs = time.nowMs + PHASES_MS.calm;
  const untilMs = fromMs + PHASES_MS.trouble;
  const slow = plan.trouble === "slow-node" ? nodes[plan.slowMember] : undefined;
  send(USERS, LOAD.normal, time.nowMs, fromMs);
  send(USERS, { surge: plan.load, flood: LOAD.others, "slow-node": LOAD.normal }[plan.trouble], fromMs, untilMs);
  if (plan.trouble === "flood") send([FLOODER], plan.load, fromMs, untilMs);
  send(USERS, LOAD.normal, untilMs, untilMs + PHASES_MS.recovery);
  time.runUntil(fromMs);
  slow?.cpu?.throttle(plan.slowSearchMs / plan.searchMs);
  time.runUntil(untilMs);
  slow?.cpu?.throttle(1);
  time.runUntil(untilMs + PHASES_MS.recovery + PHASES_MS.drain);
  const jobs = new Set(nodes.flatMap(({ driver }) => driver?.jobs().map(({ id }) => id) ?? [])).size;
  return { plan, searches: clients.searches, fromMs, untilMs, slowNode: slow?.id, jobs };
}
