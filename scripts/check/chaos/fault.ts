/** The interface of a fault: it is drawn from the seed, injected, and later ended. */

import type { SeededRandom } from "../../../src/base/seeded-random.js";
import type { Arena } from "./arena.js";
import type { ChaosNode } from "./chaos-node.js";
import type { Capability } from "./host.js";
import type { LiveLog } from "./live-log.js";

/** When the old member of each replaced node was retired, by node name. Uses the same clock as the live log. */
export type Retirements = Map<string, number>;

export interface FaultContext {
  readonly arena: Arena;
  readonly liveLog: LiveLog;
  readonly retirements: Retirements;
  /**
   * If known: the node that accepted the query that triggered the fault, and the node that computes its root vertex.
   */
  readonly entryNode: ChaosNode | undefined;
  readonly root: ChaosNode | undefined;
}

/** A fault with all its random choices made. */
export interface DrawnFault {
  readonly kind: string;
  readonly detail: string;
  /** Whether a node may lose stored data. */
  readonly losesDisk: boolean;
  /** If a schedule has only such faults, they last until its jobs and searches have ended. */
  readonly isFirewall?: boolean;
  /** Injects the fault and returns a function that ends it. Faults may end in any order. */
  begin(context: FaultContext): Promise<() => Promise<void>>;
}

export interface FaultKind {
  readonly kind: string;
  readonly needs: readonly Capability[];
  /** Limits the fault to one per schedule. More could destroy every replica of an acknowledged job. */
  readonly isExclusive: boolean;
  draw(random: SeededRandom, nodes: number): DrawnFault;
}

/** Selects the node that a fault hits, by role or by index. */
export type Victim = { readonly kind: "entry node" | "root" | "number"; readonly number: number };

export function drawVictim(random: SeededRandom, nodes: number): Victim {
  const number = random.below(nodes);
  return { kind: (["entry node", "root", "number", "number"] as const)[random.below(4)] ?? "number", number };
}

export function victimOf({ kind, number }: Victim, { arena, entryNode, root }: FaultContext): ChaosNode | undefined {
  const bound = kind === "entry node" ? entryNode : kind === "root" ? root : undefined;
  return bound ?? arena.nodes[number];
}

export const victimText = ({ kind, number }: Victim): string =>
  kind === "number" ? `node ${number}` : `the ${kind}, or node ${number}`;
