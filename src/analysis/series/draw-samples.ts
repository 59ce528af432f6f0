/** Draws random samples of records. Where the wanted records are plentiful, it reads only some blocks of the large files. */

import { groupsOf } from "../../base/group-by.js";
import { sqlString } from "../../base/sql-text.js";
import type { ResultTable } from "../../job/result.js";
import { filesSql, limitsOf, MAX_LISTED_FILES, scopeOfAll } from "../run-named.js";
import type { RunQuery } from "../run-query.js";
import { whereClause } from "./buckets.js";
import type { Part } from "./origins-query.js";
import { sum } from "./statistics.js";
import { windowSql } from "./time-windows.js";
import type { TimeWindow } from "./why-model.js";

/** A sample of less than this share is drawn before any field is parsed. */
const SELECTIVE = 0.25;
/** A pseudorandom number for each record of a file, from 0 up to `SHUFFLE_RANGE`. */
const SHUFFLE_RANGE = 1_000_003;
const SHUFFLED = `((_offset + 1) % ${SHUFFLE_RANGE} * 618041 % ${SHUFFLE_RANGE})`;

/** A reduced read has one record in `REDUCTION`: the first block of each period of a large file, and scattered records of the others. */
const REDUCTION = 16;
const BLOCK_BYTES = 16 * 1024;
const PERIOD_BYTES = REDUCTION * BLOCK_BYTES;
/** A file is large if each sampled window has this much of it, or nothing. Fewer blocks would not represent it. */
const MIN_LARGE_BYTES = 8 * PERIOD_BYTES;
/** A stratum with fewer records needs a full read. */
const MIN_PLENTIFUL_RECORDS = 10_000;

/** Returns a condition for about one record in `stride`. Scans parse the other fields only of those that pass it. */
export const sampledSql = (stride: number): string => `${SHUFFLED} < ${Math.ceil(SHUFFLE_RANGE / stride)}`;

/** Records that get a sample of their own. */
export interface Stratum {
  readonly condition: string;
  readonly window: TimeWindow;
  /** An estimate of their number. A lower one makes the scan slower, and a higher one the sample smaller. */
  readonly records: number;
  readonly size: number;
  /** The only values of `_file` that can have such records. The default is all files. */
  readonly files?: readonly string[] | undefined;
  /** Set if a reduced read will do, however few records there are. */
  readonly mayBeShort?: boolean;
}

type Rows = ResultTable["rows"];

/** Returns the sample of each stratum, with the given columns. A record that is in several samples may be the same row in each. */
export async function drawSamples(
  run: RunQuery,
  parts: readonly Part[],
  strata: readonly Stratum[],
  columns: readonly string[],
): Promise<readonly Rows[]> {
  const sparse = strata.filter(({ records, mayBeShort }) => records < MIN_PLENTIFUL_RECORDS && !mayBeShort);
  const isReadAnyway = ({ window: { fromMs, untilMs } }: Stratum): boolean =>
    sparse.some(({ window, files }) => files === undefined && window.fromMs <= fromMs && window.untilMs >= untilMs);
  const reducible = strata.filter((one) => !sparse.includes(one));
  const large = reducible.every(isReadAnyway) ? [] : largeFiles(parts, reducible);
  const reduced = await draw(run, large.length > 0 ? reducible : [], columns, large);
  // The blocks can miss a burst.
  const isMissed = (one: Stratum): boolean =>
    2 * (reduced.get(one)?.length ?? -1) < Math.min(one.size, Math.floor(one.records / REDUCTION));
  const full = await draw(run, strata.filter(isMissed), columns, []);
  return strata.map((one) => full.get(one) ?? reduced.get(one) ?? []);
}

/** Assumes that each file grew at a steady rate. */
function largeFiles(parts: readonly Part[], strata: readonly Stratum[]): readonly string[] {
  const isLarge = ({ firstMs, lastMs, bytes }: Part): boolean =>
    strata.every(({ window }) => {
      const sharedMs = Math.min(lastMs + 1, window.untilMs) - Math.max(firstMs, window.fromMs);
      return sharedMs <= 0 || (bytes * sharedMs) / (lastMs + 1 - firstMs) >= MIN_LARGE_BYTES;
    });
  const large = groupsOf(parts, ({ file }) => file).filter(
    (own) => own[0].bytes >= MIN_LARGE_BYTES && own.every(isLarge),
  );
  return large.slice(0, MAX_LISTED_FILES).map(([{ file }]) => file);
}

/** The read is reduced if there are `large` files. */
async function draw(
  run: RunQuery,
  strata: readonly Stratum[],
  columns: readonly string[],
  large: readonly string[],
): Promise<ReadonlyMap<Stratum, Rows>> {
  if (strata.length === 0) return new Map();
  const isLarge = `_file IN (${large.map(sqlString).join(", ")})`;
  const isRead = `${isLarge} AND _offset % ${PERIOD_BYTES} < ${BLOCK_BYTES} OR NOT ${isLarge} AND ${SHUFFLED} % ${REDUCTION} = 0`;
  const [shuffled, reduction] = large.length > 0 ? [`(${SHUFFLED} // ${REDUCTION})`, isRead] : [SHUFFLED, undefined];
  const tests = strata.map(({ condition, window, records, size }) => {
    const cutoff = Math.ceil(SHUFFLE_RANGE * Math.min(1, size / records));
    const chosen = `(${shuffled} < ${cutoff} AND ${windowSql(window)} AND ${condition})`;
    return {
      chosen,
      // The scan evaluates this first. Where the offset alone rejects most records, it needs no field.
      coarse: cutoff < SELECTIVE * SHUFFLE_RANGE ? `${shuffled} < ${cutoff}` : chosen,
      // If an estimate is too low, the limit must not starve the other strata.
      rank: `WHEN ${chosen} THEN ${shuffled} * ${SHUFFLE_RANGE} / ${cutoff}`,
    };
  });
  const [chosen, coarse] = [tests.map((test) => test.chosen), tests.map((test) => test.coarse)];
  const scope = scopeOfAll(strata.map(({ window, files }) => ({ ...window, files })));
  const conditions = [filesSql(scope), coarse.join(" OR "), chosen.join(" OR "), reduction];
  const sql = `SELECT ${[...columns, ...chosen].join(", ")} FROM records() ${whereClause(...conditions)}
    ORDER BY CASE ${tests.map(({ rank }) => rank).join(" ")} END LIMIT ${sum(strata.map(({ size }) => size))}`;
  const { rows } = (await run({ sql, ...limitsOf(scope) })).table;
  return new Map(strata.map((one, index) => [one, rows.filter((row) => row[columns.length + index] === true)]));
}
