/** Draws random samples of records. Where the wanted records are plentiful, it reads only some blocks of each file. */

import type { ResultTable } from "../../job/result.js";
import { filesSql, limitsOf, scopeOfAll } from "../run-named.js";
import type { RunQuery } from "../run-query.js";
import { whereClause } from "./buckets.js";
import { sum } from "./statistics.js";
import { windowSql } from "./time-windows.js";
import type { TimeWindow } from "./why-model.js";

/** A sample of less than this share is drawn before any field is parsed. */
const SELECTIVE = 0.25;
/** A pseudorandom number for each record of a file, from 0 up to `SHUFFLE_RANGE`. */
const SHUFFLE_RANGE = 1_000_003;
const SHUFFLED = `((_offset + 1) % ${SHUFFLE_RANGE} * 618041 % ${SHUFFLE_RANGE})`;

/** A sample of blocks has the first block of each period. It has all of the first period, so that small files are represented. */
const BLOCK_BYTES = 16 * 1024;
const BLOCKS_PER_PERIOD = 16;
const PERIOD_BYTES = BLOCKS_PER_PERIOD * BLOCK_BYTES;
const IS_IN_BLOCK = `_offset < ${PERIOD_BYTES} OR _offset % ${PERIOD_BYTES} < ${BLOCK_BYTES}`;
const SHUFFLED_IN_BLOCK = `CASE WHEN _offset < ${PERIOD_BYTES} THEN ${SHUFFLED} ELSE ${SHUFFLED} // ${BLOCKS_PER_PERIOD} END`;
/** Fewer records are in too few blocks. */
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
  /** Set if a smaller sample will do, so that it never justifies reading more than the others need. */
  readonly mayBeShort?: boolean;
}

type Rows = ResultTable["rows"];

/** Returns the sample of each stratum, with the given columns. A record that is in several samples may be the same row in each. */
export async function drawSamples(
  run: RunQuery,
  strata: readonly Stratum[],
  columns: readonly string[],
): Promise<readonly Rows[]> {
  const sparse = strata.filter(({ records, mayBeShort }) => records < MIN_PLENTIFUL_RECORDS && !mayBeShort);
  const isCovered = ({ window: { fromMs, untilMs } }: Stratum): boolean =>
    sparse.some(({ window, files }) => files === undefined && window.fromMs <= fromMs && window.untilMs >= untilMs);
  // Blocks save nothing if their period must be read whole anyway.
  const readsBlocks = strata.some((one) => one.records >= MIN_PLENTIFUL_RECORDS && !isCovered(one));
  const blocks = await draw(run, readsBlocks ? strata.filter((one) => !sparse.includes(one)) : [], columns, true);
  // The blocks can miss a burst.
  const rest = strata.filter((one) => (blocks.get(one)?.length ?? -1) < (one.mayBeShort ? 0 : one.size / 2));
  const whole = await draw(run, rest, columns, false);
  return strata.map((one) => whole.get(one) ?? blocks.get(one) ?? []);
}

async function draw(
  run: RunQuery,
  strata: readonly Stratum[],
  columns: readonly string[],
  readsBlocks: boolean,
): Promise<ReadonlyMap<Stratum, Rows>> {
  if (strata.length === 0) return new Map();
  const shuffled = readsBlocks ? SHUFFLED_IN_BLOCK : SHUFFLED;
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
  const conditions = [filesSql(scope), coarse.join(" OR "), chosen.join(" OR "), readsBlocks ? IS_IN_BLOCK : undefined];
  const sql = `SELECT ${[...columns, ...chosen].join(", ")} FROM records() ${whereClause(...conditions)}
    ORDER BY CASE ${tests.map(({ rank }) => rank).join(" ")} END LIMIT ${sum(strata.map(({ size }) => size))}`;
  const { rows } = (await run({ sql, ...limitsOf(scope) })).table;
  return new Map(strata.map((one, index) => [one, rows.filter((row) => row[columns.length + index] === true)]));
}
