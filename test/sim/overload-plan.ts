/** Draws a cluster with finite CPUs, and the trouble that it gets into. */

import { RandomStream } from "../support/random-stream.js";
import type { CpuCosts } from "./simulated-cpu.js";

/**
 * - `surge`: searches arrive several times faster than the cluster answers them.
 * - `flood`: one user causes that, while others search at a modest rate.
 * - `slow-node`: one node loses most of its CPU, at half of the capacity.
 */
export const TROUBLES = ["surge", "flood", "slow-node"] as const;
export type Trouble = (typeof TROUBLES)[number];

export interface OverloadPlan {
  readonly seed: number;
  readonly trouble: Trouble;
  readonly members: number;
  /** The first of the members take searches. */
  readonly entryNodes: number;
  /** The searches of a console may omit a late node, and those of commands wait for it. */
  readonly client: "console" | "command";
  readonly queriesPerSearch: number;
  /** The CPU time that a search takes on each holder. */
  readonly searchMs: number;
  /** The rate of a surge or flood, as a multiple of the capacity. */
  readonly load: number;
  /** The index of the slow member, which may be an entry node. */
  readonly slowMember: number;
  /** How long the slow member takes for its part of one search. */
  readonly slowSearchMs: number;
}

/** Each member has one file of this many leaves. */
export const LEAVES = 4;

/** Three consecutive seeds have one trouble each. `fixed` overrides what is drawn. */
export function drawOverload(seed: number, fixed: Partial<OverloadPlan> = {}): OverloadPlan {
  const random = new RandomStream(seed, "overload");
  const trouble = fixed.trouble ?? (TROUBLES[seed % TROUBLES.length] as Trouble);
  const size = random.pick([3, 3, 5, 20]);
  const members = fixed.members ?? size;
  return {
    seed,
    trouble,
    members,
    entryNodes: random.chance(0.25) && members < 20 ? 1 : members,
    client: random.chance(0.3) && trouble !== "slow-node" ? "command" : "console",
    queriesPerSearch: random.integer(1, 2),
    searchMs: random.integer(200, 1000),
    load: random.integer(2, 6),
    slowMember: random.integer(0, members - 1),
    slowSearchMs: random.integer(3000, 15_000),
    ...fixed,
  };
}

/** A search lists the files once, and scans them for each query. */
export const costsOf = ({ searchMs, queriesPerSearch }: OverloadPlan): CpuCosts => ({
  listMs: 0.3 * searchMs,
  leafMs: (0.7 * searchMs) / queriesPerSearch / LEAVES,
  planMs: 0.02 * searchMs,
  finishMs: 0.02 * searchMs,
});

/** The searches per second that use all the CPU time of an entry node. It plans a search's listing, and each of its queries. */
export function capacityOf(plan: OverloadPlan): number {
  const { planMs, finishMs } = costsOf(plan);
  const entryMs = planMs + plan.queriesPerSearch * (planMs + finishMs);
  return 1000 / (plan.searchMs + entryMs / plan.entryNodes);
}
