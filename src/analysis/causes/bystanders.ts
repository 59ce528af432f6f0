/** Drops the values that stand out only because they accompany another, such as the region in which a failing node runs. */

import type { ResultTable, Value } from "../../job/result.js";
import type { Ask } from "../run-named.js";
import { ADDRESS_FIELD, type FieldValue, valueSql } from "../series/dimensions.js";
import { type Proportion, sum } from "../series/statistics.js";
import { windowSql } from "../series/time-windows.js";
import type { CrossTable } from "./count-values.js";
import { isEnriched, MIN_GAP, MIN_OTHERS, type RankedValue, shareOf } from "./rank-values.js";
import type { Selection } from "./target.js";

/** Each value can triple the number of groups. */
const MAX_VALUES = 8;
/** A value can explain another only if it occurs in this share of the other's matches. */
const MIN_COVERAGE = 0.8;

/** The machine and new values are always kept. */
const isSuspect = ({ isNew, counts }: RankedValue): boolean => !isNew && counts.dimension.field !== "node";

/** Each row has a count in the window, whether its records match, and whether they have each value. Scans unless a table has all. */
async function occurrencesOf(
  ask: Ask,
  { condition, window }: Selection,
  values: readonly FieldValue[],
  tables: readonly CrossTable[],
): Promise<ResultTable["rows"]> {
  const table = tables.find(({ dimensions }) => values.every(({ dimension }) => dimensions.includes(dimension.sql)));
  if (table === undefined) {
    const tests = values.map(valueSql).join(", ");
    const sql = `SELECT count(*), (${condition}) IS TRUE, ${tests} FROM records() WHERE ${windowSql(window)} GROUP BY ALL`;
    return (await ask(sql, window)).table.rows;
  }
  return table.combinations
    .filter(({ isInWindow }) => isInWindow)
    .map(({ count, isMatch, values: own }) => {
      const tests = values.map(({ dimension, value }) => {
        const found = own[table.dimensions.indexOf(dimension.sql)];
        return found === null ? null : found === value;
      });
      return [count, isMatch, ...tests];
    });
}

/** `tables` have the counts from which the values were ranked. Scans at most once. */
export async function withoutBystanders(
  ask: Ask,
  selection: Selection,
  ranked: readonly RankedValue[],
  tables: readonly CrossTable[],
): Promise<readonly RankedValue[]> {
  const values = ranked.filter(({ baseline }) => baseline === "same-time").slice(0, MAX_VALUES);
  if (values.length < 2 || !values.some(isSuspect)) return ranked;
  const counted = values.map(({ counts }) => counts);
  const rows = await occurrencesOf(ask, selection, counted, tables);
  /** How many of the matches or other records with the value `given` also have `value`. */
  const within = (given: RankedValue, value: RankedValue, isMatch: boolean): Proportion => {
    const has = (row: readonly Value[], one: RankedValue): Value | undefined => row[2 + values.indexOf(one)];
    const own = rows.filter((row) => row[1] === isMatch && has(row, given) === true);
    const count = (answer: boolean): number => sum(own.map((row) => (has(row, value) === answer ? Number(row[0]) : 0)));
    return [count(true), count(true) + count(false)];
  };
  const explains = (cause: RankedValue, suspect: RankedValue): boolean => {
    const [covered, others] = [within(suspect, cause, true), within(cause, suspect, false)];
    const addsNothing = others[1] >= MIN_OTHERS && shareOf(within(cause, suspect, true)) - shareOf(others) < MIN_GAP;
    return (
      cause.isMajor &&
      // An error log names the server that failed, and does not explain it.
      !(cause.counts.dimension.field === "file" && ADDRESS_FIELD.test(suspect.counts.dimension.field)) &&
      addsNothing &&
      shareOf(covered) >= MIN_COVERAGE &&
      isEnriched(covered, within(suspect, cause, false))
    );
  };
  return ranked.filter(
    (one) => !(values.includes(one) && isSuspect(one) && values.some((other) => explains(other, one))),
  );
}
