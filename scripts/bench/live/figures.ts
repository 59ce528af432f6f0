/** Prints the usage of each phase as it ends, and the medians of all runs. */

import { getOrCreate } from "../../../src/base/get-or-create.js";
import { median, spreadText } from "../local/measure.js";
import type { Usage } from "./live-cluster.js";

export class Figures {
  /** By phase and then by unit, one value per run. */
  readonly #phases = new Map<string, Map<string, number[]>>();

  /** `more` has further values, by unit. */
  add(phase: string, usage: Usage, more: Readonly<Record<string, number>> = {}): void {
    const values = Object.entries({
      "% of a core": (100 * usage.cpuSeconds) / usage.seconds,
      s: usage.seconds,
      MiB: usage.mebibytes,
      "MiB at the peak": usage.peakMebibytes,
      ...more,
    });
    const units = getOrCreate(this.#phases, phase, () => new Map<string, number[]>());
    for (const [unit, value] of values) getOrCreate(units, unit, (): number[] => []).push(value);
    console.log(`${phase}: ${values.map(([unit, value]) => `${value.toFixed(1)} ${unit}`).join(", ")}`);
  }

  printMedians(): void {
    console.log("\nMedians");
    for (const [phase, units] of this.#phases) {
      const texts = [...units].map(([unit, values]) => `${median(values).toFixed(1)} ${unit}${spreadText(values)}`);
      console.log(`${phase}: ${texts.join(", ")}`);
    }
  }
}
