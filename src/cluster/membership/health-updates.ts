/**
 * Reports that a node became degraded or recovered, without its record. One job can degrade every member, and gossiping all
 * their records would cost more than the job. Probes and anti-entropy repair a lost update.
 */

import type { NodeId } from "../../base/ids.js";
import type { Member } from "../member.js";
import { isPlaced } from "../placement/ring.js";
import type { HealthMessage } from "./messages.js";
import type { Outgoing } from "./prober.js";

/** Returns undefined if the record must be gossiped, because some member is not connected. */
export function healthUpdatesOf(
  { incarnation, demoted = false }: Member,
  audience: readonly NodeId[] | undefined,
): readonly Outgoing[] | undefined {
  return audience?.map((to) => ({ to, message: { kind: "health", incarnation, demoted } }));
}

/** Returns the sender's new record, or nothing if the previous one is not known. */
export function applyHealth(known: Member | undefined, { incarnation, demoted }: HealthMessage): readonly Member[] {
  if (known?.incarnation !== incarnation - 1 || !isPlaced(known)) return [];
  const { demoted: _demoted, ...unchanged } = known;
  return [{ ...unchanged, incarnation, state: "alive", ...(demoted && { demoted }) }];
}
