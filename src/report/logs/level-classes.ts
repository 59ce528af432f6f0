/** Groups the values of `_level` into the three classes that a report shows. */

import { isErrorLevel } from "../../analysis/error-conditions.js";
import type { AnswerRow } from "../answer-rows.js";

export type LevelClass = "error" | "warning" | "other";

export const levelClassOf = (level: string | null): LevelClass =>
  isErrorLevel(level) ? "error" : level === "warn" ? "warning" : "other";

export interface LevelCounts {
  hits: number;
  errors: number;
  warnings: number;
}

/** Sums rows of `level, hits` by key. */
export function countLevels<Key>(
  rows: readonly AnswerRow[],
  keyOf: (row: AnswerRow) => Key,
): ReadonlyMap<Key, Readonly<LevelCounts>> {
  const found = new Map<Key, LevelCounts>();
  for (const row of rows) {
    const key = keyOf(row);
    const counts = found.get(key) ?? { hits: 0, errors: 0, warnings: 0 };
    found.set(key, counts);
    const [level, hits] = [levelClassOf(row.text("level")), row.number("hits")];
    counts.hits += hits;
    if (level === "error") counts.errors += hits;
    if (level === "warning") counts.warnings += hits;
  }
  return found;
}
