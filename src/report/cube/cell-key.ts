/**
 * Packs the dimensions shared by all cells into one integer, because grouping by one key is faster than by four. The
 * key is the slot's start time in microseconds, with the status class, bot flag and directory stored in the sub-second
 * part.
 */

import { sqlBucket } from "../../base/sql-text.js";
import { clock, IS_BOT, type QueryParameters } from "../report-queries.js";

/** Maximum number of directories that the page can filter by, including `/`. */
export const MAX_SECTIONS = 24;

/** The decoded key of a cell. */
export interface CellPlace {
  /** Start of the slot, in seconds since 1970 in the report's time zone. */
  readonly startSeconds: number;
  /** See {@link kindOf} and {@link sectionOf}. */
  readonly place: number;
}

/** Returns twice the first digit of the status (0 if there is none), plus 1 for bots. */
export const kindOf = (index: number): number => Math.floor(index / MAX_SECTIONS);
/** Returns the index of the directory. */
export const sectionOf = (index: number): number => index % MAX_SECTIONS;

const MICROS_PER_SECOND = 1_000_000n;
const BOT = MAX_SECTIONS;
const CLASS = 2 * MAX_SECTIONS;

const STATUS_CLASS = [
  "CASE WHEN coalesce(status, 0) NOT BETWEEN 100 AND 599 THEN 0",
  ...[2, 3, 4, 5].map((next) => `WHEN status < ${next}00 THEN ${(next - 1) * CLASS}`),
  `ELSE ${5 * CLASS} END`,
].join(" ");

/**
 * Returns the key as a SQL expression. It is an integer, because local times are returned as strings, which are slow to
 * produce. `section` is SQL for the directory index.
 */
export function cellKey(parameters: QueryParameters, slotSeconds: number, section: string): string {
  const parts = [STATUS_CLASS, section];
  if (parameters.fields.has("user_agent")) parts.push(`CASE WHEN ${IS_BOT} THEN ${BOT} ELSE 0 END`);
  const slot = sqlBucket(slotSeconds, clock(parameters));
  return `epoch_us(${slot}) + (${parts.join(" + ")})`;
}

/** Decodes a key. */
export function placeOfCell(cell: bigint): CellPlace {
  // Slots before 1970 are negative.
  const index = ((cell % MICROS_PER_SECOND) + MICROS_PER_SECOND) % MICROS_PER_SECOND;
  return { startSeconds: Number((cell - index) / MICROS_PER_SECOND), place: Number(index) };
}
