/** The severity of a line, normalized across logging conventions. */

import type { AnswerRow } from "../answer-rows.js";

export type LevelClass = "error" | "warning" | "other";

const ERRORS =
  /^(?:err|error|erro|eror|e|fatal|ftl|f|crit|critical|c|severe|alert|alrt|emerg|emergency|emgc|panic|pnc|fail|failure)$/i;
const WARNINGS = /^(?:warn|warning|wrn|w)$/i;
/** Numeric levels of pino and Bunyan. */
const FIRST_WARNING = 40;
const FIRST_ERROR = 50;
/** Syslog severities, where lower is worse. */
const SYSLOG_LEVELS = 8;
const SYSLOG_WARNING = 4;

export function levelClassOf(level: string | null): LevelClass {
  if (level === null || level === "") return "other";
  const number = Number(level);
  if (Number.isInteger(number)) {
    if (number < SYSLOG_LEVELS)
      return number < SYSLOG_WARNING ? "error" : number === SYSLOG_WARNING ? "warning" : "other";
    return number >= FIRST_ERROR ? "error" : number >= FIRST_WARNING ? "warning" : "other";
  }
  return ERRORS.test(level) ? "error" : WARNINGS.test(level) ? "warning" : "other";
}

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
