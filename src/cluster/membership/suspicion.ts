/**
 * The time that a suspect has to refute before it is declared dead (SWIM: Das, Gupta, Motivala, 2002). Independent
 * confirmations shorten it, because a single accuser may be the faulty one (Lifeguard: Dadgar, Phillips, Currey, 2018).
 */

import type { NodeId } from "../../base/ids.js";
import type { Protocol } from "../protocol.js";

/** Returns suspicionFactor × max(1, log10(members)) × probe interval. Gossip takes longer in a larger cluster. */
export const suspicionTimeoutMs = (
  members: number,
  protocol: Pick<Protocol, "suspicionFactor" | "probeIntervalMs">,
): number => protocol.suspicionFactor * Math.max(1, Math.log10(Math.max(1, members))) * protocol.probeIntervalMs;

/** Confirmations needed for the minimum timeout. Small clusters need fewer. */
const CONFIRMATIONS = 3;

/**
 * Returns max - (max - min) × log(confirmations + 1) / log(expected + 1), where max is `suspicionStretch` times the
 * minimum timeout. Returns the minimum if no other member could confirm.
 */
export function confirmedTimeoutMs(
  members: number,
  confirmations: number,
  protocol: Pick<Protocol, "suspicionFactor" | "suspicionStretch" | "probeIntervalMs">,
): number {
  const minMs = suspicionTimeoutMs(members, protocol);
  const expected = Math.min(CONFIRMATIONS, members - 2);
  if (expected < 1) return minMs;
  const maxMs = minMs * protocol.suspicionStretch;
  const share = Math.log(confirmations + 1) / Math.log(expected + 1);
  return Math.max(minMs, maxMs - (maxMs - minMs) * share);
}

interface Suspicion {
  readonly incarnation: number;
  readonly sinceMs: number;
  readonly by: Set<NodeId>;
}

/** The known accusers of each suspect. */
export class Suspicions {
  readonly #suspicions = new Map<NodeId, Suspicion>();

  /** Returns true if this is the first time that `by` suspects this incarnation. */
  add(suspect: NodeId, incarnation: number, by: NodeId, nowMs: number): boolean {
    const known = this.#suspicions.get(suspect);
    if (known === undefined || known.incarnation < incarnation) {
      this.#suspicions.set(suspect, { incarnation, sinceMs: nowMs, by: new Set([by]) });
      return true;
    }
    if (known.incarnation > incarnation || known.by.has(by)) return false;
    known.by.add(by);
    return true;
  }

  forget(member: NodeId): void {
    this.#suspicions.delete(member);
  }

  /** Tests whether a suspicion has timed out. `sinceMs` is its start if no accuser is known. */
  hasExpired(suspect: NodeId, members: number, sinceMs: number, nowMs: number, protocol: Protocol): boolean {
    const known = this.#suspicions.get(suspect);
    const confirmations = Math.max(0, (known?.by.size ?? 1) - 1);
    return nowMs - (known?.sinceMs ?? sinceMs) >= confirmedTimeoutMs(members, confirmations, protocol);
  }
}
