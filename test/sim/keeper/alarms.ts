/** The oracle for gaps and notes: each must have a cause in the history. Times are Unix milliseconds. */

import type { Gap } from "../../../src/job/gaps.js";
import type { Answer } from "./ledger.js";

/** A gap starts at the last commit before its fault, and an idle keeper commits once per minute. */
const BEFORE_MS = 70_000;
/** It ends when the keeper gives up on a file. */
const AFTER_MS = 10_000;

/** A time in which lines may have been lost, in the directory `team` or anywhere. */
interface Hazard {
  readonly team: string | undefined;
  readonly fromMs: number;
  toMs: number;
}

export const NOTES = {
  copy: "has the same lines as",
  replica: "so their common lines count once",
  rerun: "was replaced by similar text",
  damaged: "cannot be decoded",
  temporary: "is off in --keep, but",
  erased: "has forgotten records, and a new version",
  uncompared: "is still being compared",
} as const;

export class Alarms {
  readonly #hazards: Hazard[] = [];
  readonly #doubts = new Set<{ readonly team: string; readonly text: string }>();

  /** The caller extends `toMs` of the result if the hazard lasts. */
  allowGap(team: string | undefined, fromMs: number, toMs = fromMs): Hazard {
    const hazard = { team, fromMs, toMs };
    this.#hazards.push(hazard);
    return hazard;
  }

  /** Returns a function to call if the cause of the note ends. */
  allowNote(team: string, kind: keyof typeof NOTES): () => void {
    const doubt = { team, text: NOTES[kind] };
    this.#doubts.add(doubt);
    return () => void this.#doubts.delete(doubt);
  }

  /** Returns the first false alarm. `ageMsOf` returns the retention of a file. */
  check({ gaps, notes }: Answer, ageMsOf: (path: string) => number): string | undefined {
    const gap = gaps.find((one) => !this.#isBounded(one, one.path === undefined ? 0 : ageMsOf(one.path)));
    if (gap !== undefined) return `false gap: ${JSON.stringify(gap)}`;
    const note = notes.find(
      (one) => ![...this.#doubts].some(({ team, text }) => one.startsWith(`"${team}/`) && one.includes(text)),
    );
    return note && `false note: ${note}`;
  }

  #isBounded({ path, fromMs, toMs }: Gap, ageMs: number): boolean {
    const hazards = this.#hazards.filter(({ team }) => team === undefined || path?.startsWith(`${team}/`));
    const isNear = (timeMs: number): boolean =>
      hazards.some((one) => one.fromMs - BEFORE_MS <= timeMs && timeMs <= one.toMs + AFTER_MS);
    // The lines of a file that was never read may be as old as the retention.
    return isNear(toMs) && (isNear(fromMs) || isNear(fromMs + ageMs));
  }
}
