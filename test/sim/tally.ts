/** Counts events over any number of runs, and reports expected events that never occurred. */

import { FAILPOINTS, FAULT_KINDS, FIREWALLS, NUISANCES } from "./sim-options.js";

/** Client-visible outcomes. A run without results has checked nothing. */
const OUTCOMES = [
  "acknowledgements",
  "answers",
  "incomplete results",
  "previews",
  "failed jobs",
  "canceled jobs",
  "vertices",
  "slices",
  "parts",
  "COMPLETED small queries",
  "INCOMPLETE small queries",
  "COMPLETED jobs of snapshots",
  "INCOMPLETE jobs of snapshots",
  "guessed snapshots",
  "refuted snapshots",
];

export const EXPECTED: readonly string[] = [...FAULT_KINDS, ...FAILPOINTS, ...NUISANCES, ...FIREWALLS, ...OUTCOMES];

export class Tally {
  readonly #counts = new Map<string, number>();

  add(kind: string, times = 1): void {
    this.#counts.set(kind, (this.#counts.get(kind) ?? 0) + times);
  }

  of(kind: string): number {
    return this.#counts.get(kind) ?? 0;
  }

  addAll(other: Tally): void {
    for (const [kind, times] of other.#counts) this.add(kind, times);
  }

  /** Events that were expected over many seeds but never occurred. */
  missed(): readonly string[] {
    return EXPECTED.filter((kind) => this.of(kind) === 0);
  }

  toString(): string {
    return EXPECTED.map((kind) => `${this.of(kind)} ${kind}`).join(", ");
  }
}
