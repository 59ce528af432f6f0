/**
 * Counts candidate values exactly, in several windows and in the baseline period of each. One query groups by several dimensions,
 * which costs less than a query for each, and also shows how their values occur together.
 */

import { sqlString, sqlTime } from "../../base/sql-text.js";
import { msOf } from "../../base/time-units.js";
import type { Value } from "../../job/result.js";
import type { Ask } from "../run-named.js";
import type { FieldValue } from "../series/dimensions.js";
import type { Candidates } from "../series/sample-values.js";
import type { TimeWindow } from "../series/why-model.js";

/** The combinations of values that a query can have, unless its dimensions are correlated. */
const MAX_COMBINATIONS = 2000;
/** Correlated dimensions share one query, up to these limits. */
const MAX_CORRELATED = { dimensions: 16, groups: 20_000 };

/** The matches in a window. */
export interface Selection {
  readonly condition: string;
  readonly window: TimeWindow;
  /** The start of the baseline period, which ends with the start of the window. */
  readonly baselineMs: number;
}

/** Each pair counts the baseline period and the window. */
export interface Counts {
  readonly matches: [before: number, now: number];
  readonly others: [before: number, now: number];
}

export interface ValueCounts extends Counts, FieldValue {
  /** The records that have any value in this dimension. */
  readonly withField: Counts;
  /** The time of the value's first record, and that of its first match in the window. */
  firstMs: number;
  firstMatchMs: number;
}

/** The records with one combination of values, in one period of a selection. */
export interface Combination {
  readonly count: number;
  readonly firstMs: number;
  readonly isInWindow: boolean;
  readonly isMatch: boolean;
  /** One per dimension: a candidate, the empty string for any other value, or null if the records lack the field. */
  readonly values: readonly Value[];
}

/** The joint counts of some dimensions. */
export interface CrossTable {
  /** The SQL of each dimension. */
  readonly dimensions: readonly string[];
  readonly combinations: readonly Combination[];
}

/** What one scan counts for all selections. */
export interface Counting {
  readonly candidates: readonly Candidates[];
  readonly selections: readonly Selection[];
  /** Whether the dimensions that are independent of the matches have been removed, so that few combinations occur. */
  readonly areCorrelated: boolean;
}

/** Returns the counts for one of the selections. Scans once, or twice if the dimensions turn out not to be correlated. */
export async function crossTables(ask: Ask, counting: Counting, selection: Selection): Promise<readonly CrossTable[]> {
  const { candidates, selections, areCorrelated } = counting;
  const { window, baselineMs } = selection;
  const bounded = partitioned(candidates);
  const isJoint = areCorrelated && bounded.length > 1 && candidates.length <= MAX_CORRELATED.dimensions;
  const parts = isJoint ? [candidates] : bounded;
  const limit = isJoint ? ` LIMIT ${MAX_CORRELATED.groups + 1}` : "";
  const queries = new Map(parts.map((part) => [part, countingSql(part, selections) + limit]));
  const answers = [...(await ask(queries, { ...window, fromMs: baselineMs }))];
  if (isJoint && answers.some(([, { table }]) => table.rows.length > MAX_CORRELATED.groups))
    return await crossTables(ask, { ...counting, areCorrelated: false }, selection);
  const position = selections.indexOf(selection);
  return answers.map(([part, { table }]) => ({
    dimensions: part.map(({ dimension }) => dimension.sql),
    combinations: table.rows.flatMap(([count, first, ...keys]) => {
      const [firstMs, isMatch] = [msOf(first), keys[part.length + position] === true];
      if (firstMs < baselineMs || firstMs >= window.untilMs) return [];
      const values = keys.slice(0, part.length);
      return { count: Number(count), firstMs, isInWindow: firstMs >= window.fromMs, isMatch, values };
    }),
  }));
}

/** Divides the dimensions into parts with at most {@link MAX_COMBINATIONS} each. */
function partitioned(candidates: readonly Candidates[]): readonly (readonly Candidates[])[] {
  const parts: Candidates[][] = [];
  let combinations = Number.POSITIVE_INFINITY;
  for (const next of candidates) {
    // A record may also have another value, or none.
    const keys = next.values.length + 2;
    if (combinations * keys > MAX_COMBINATIONS) {
      parts.push([]);
      combinations = 1;
    }
    parts.at(-1)?.push(next);
    combinations *= keys;
  }
  return parts;
}

/** Groups by the periods between the edges of all selections. A group's first time then tells which ones contain it. */
function countingSql(part: readonly Candidates[], selections: readonly Selection[]): string {
  const edges = selections.flatMap(({ baselineMs, window }) => [baselineMs, window.fromMs, window.untilMs]);
  const periods = [...new Set(edges)]
    .sort((left, right) => left - right)
    .map((edgeMs, index) => `WHEN _time < ${sqlTime(edgeMs)} THEN ${index}`);
  const keys = part.map(
    ({ dimension: { sql }, values }) =>
      `CASE WHEN ${sql} IN (${values.map(sqlString).join(", ")}) THEN ${sql} WHEN ${sql} IS NOT NULL THEN '' END`,
  );
  const tests = selections.map(({ condition }) => `(${condition}) IS TRUE`);
  return `SELECT count(*), min(_time), ${[...keys, ...tests].join(", ")}, CASE ${periods.join(" ")} END
    FROM records() GROUP BY ALL`;
}

/** Returns nothing if the dimension was not counted. */
export function valueCountsOf(
  { dimension, values }: Candidates,
  tables: readonly CrossTable[],
): readonly ValueCounts[] {
  const table = tables.find(({ dimensions }) => dimensions.includes(dimension.sql));
  if (table === undefined) return [];
  const column = table.dimensions.indexOf(dimension.sql);
  const empty = (): Counts => ({ matches: [0, 0], others: [0, 0] });
  const [withField, never] = [empty(), Number.POSITIVE_INFINITY];
  const all = values.map(
    (value): ValueCounts => ({ ...empty(), dimension, value, withField, firstMs: never, firstMatchMs: never }),
  );
  for (const { count, firstMs, isInWindow, isMatch, values: own } of table.combinations) {
    if (own[column] === null) continue;
    const period = isInWindow ? 1 : 0;
    const kind = isMatch ? "matches" : "others";
    withField[kind][period] += count;
    const counts = all.find((one) => one.value === own[column]);
    if (counts === undefined) continue;
    counts[kind][period] += count;
    counts.firstMs = Math.min(counts.firstMs, firstMs);
    if (isMatch && isInWindow) counts.firstMatchMs = Math.min(counts.firstMatchMs, firstMs);
  }
  return all;
}
