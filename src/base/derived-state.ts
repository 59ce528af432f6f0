/**
 * The registry of what a thread has derived from logs and can derive again. `logmr cache clear` resets all of it. Every `Cache` and
 * every `ServiceThread` registers itself, so only state with another container needs a call of {@link registerDerived}.
 */

/** `memory` spares the state that keeps work on disk usable. */
export type ResetScope = "all" | "memory";

export interface DerivedState {
  /** Afterward, the owner answers as it would after a restart. Running queries must still finish. */
  resetDerived(scope: ResetScope): void | Promise<void>;
}

const owners = new Set<WeakRef<DerivedState>>();
let pruneAtCount = 256;

/** The registry does not keep the owner alive. */
export function registerDerived(owner: DerivedState): void {
  if (owners.add(new WeakRef(owner)).size < pruneAtCount) return;
  for (const reference of owners) if (reference.deref() === undefined) owners.delete(reference);
  pruneAtCount = Math.max(pruneAtCount, 2 * owners.size);
}

export const derivedStates = (): readonly DerivedState[] => [...owners].flatMap((reference) => reference.deref() ?? []);

/** Resets the state of this thread and of its service threads. */
export async function resetDerivedState(scope: ResetScope = "all"): Promise<void> {
  await Promise.all(derivedStates().map((owner) => owner.resetDerived(scope)));
}
