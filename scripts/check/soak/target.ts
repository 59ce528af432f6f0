/** One bar of a soak, with the figure that the run has reached. */

import { shareText } from "./outcome.js";
import type { Attempt } from "./recorder.js";

export interface Target {
  readonly name: string;
  readonly bar: string;
  readonly figure: string;
  readonly verdict: "met" | "MISSED" | "run too short" | "machine too busy" | "not tested";
}

export const target = (name: string, bar: string, figure: string, holds: boolean): Target => ({
  ...{ name, bar, figure },
  verdict: holds ? "met" : "MISSED",
});

/** `min` is a fraction of 1. It is missed if there are no attempts. */
export function shareTarget(
  name: string,
  min: number,
  attempts: readonly Attempt[],
  holds: (attempt: Attempt) => boolean,
): Target {
  const share = attempts.filter(holds).length / attempts.length;
  return target(name, `≥ ${100 * min}%`, shareText(attempts, holds), share >= min);
}
