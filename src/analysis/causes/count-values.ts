/**
 * Counts candidate values exactly, in a window and in its baseline period. One query groups by several dimensions,
 * which costs less than a query for each, and also shows how their values occur together.
 */

import { sqlString, sqlTime } from "../../base/sql-text.js";
import { msOf } from "../../base/time-units.js";
import type { Value } from "../../job/result.js";
import type { Ask } from "../run-named.js";
import type { FieldValue } from "../series/dimensions.js";
import type { Candidates } from "../series/sample-values.js";
import { windowSql } from "../series/time-windows.js";
import { comparedPeriod, type Selection } from "./target.js";

/** The combinations of values that a query can have, unless its dimensions are correlated. */
const MAX_COMBINATIONS = 2000;
/** Correlated dimensions share one query, up to these limits. */
const MAX_CORRELATED = { dimensions: 24, groups: 20_000 };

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

/**
 * Scans once, or twice if the dimensions turn out not to be correlated. `areCorrelated` says that those which are independent of
 * the matches have been removed, so that few combinations occur.
 */
export async function crossTables(
  ask: Ask,
  candidates: readonly Candidates[],
  selection: Selection,
  areCorrelated: boolean,
): Promise<readonly CrossTable[]> {
  const bounded = partitioned(candidates);
  const isJoint = areCorrelated && bounded.length > 1 && candidates.length <= MAX_CORRELATED.dimensions;
  const parts = isJoint ? [candidates] : bounded;
  const limit = isJoint ? ` LIMIT ${MAX_CORRELATED.groups + 1}` : "";
  const queries = new Map(parts.map((part) => [part, countingSql(part, selection) + limit]));
  const answers = [...(await ask(queries, comparedPeriod(selection)))];
  if (isJoint && answers.some(([, { table }]) => table.rows.length > MAX_CORRELATED.groups))
    return await crossTables(ask, candidates, selection, false);
  return answers.map(([part, { table }]) => ({
    dimensions: part.map(({ dimension }) => dimension.sql),
    combinations: table.rows.map(([count, first, isInWindow, isMatch, ...values]) => ({
      count: Number(count),
      firstMs: msOf(first),
      isInWindow: isInWindow === true,
      isMatch: isMatch === true,
      values,
    })),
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

function countingSql(part: readonly Candidates[], selection: Selection): string {
  const keys = part.map(
    ({ dimension: { sql }, values }) =>
      `CASE WHEN ${sql} IN (${values.map(sqlString).join(", ")}) THEN ${sql} WHEN ${sql} IS NOT NULL THEN '' END`,
  );
  return `SELECT count(*), min(_time), _time >= ${sqlTime(selection.window.fromMs)}, (${selection.condition}) IS TRUE, ${keys.join(", ")}
    FROM records() WHERE ${windowSql(comparedPeriod(selection))} GROUP BY ALL`;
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
