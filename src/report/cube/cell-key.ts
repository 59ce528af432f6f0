/**
 * What all cells are told apart by, as one key: the time at which the slot begins, and behind it as microseconds the status
 * class, whether a program asked, and the directory. A scan finds groups by one key sooner than by four.
 */

import { clock, IS_BOT, type Question } from "../report-queries.js";

/** Directories by which the page filters, `/` among them. */
export const MAX_SECTIONS = 24;

/** Where a cell belongs. */
export interface CellPlace {
  /** When its slot begins, in seconds since 1970 in the zone of the report. */
  readonly startSeconds: number;
  /** See {@link kindOf} and {@link sectionOf}. */
  readonly place: number;
}

/** The first digit of the status, 0 for none, times 2; plus 1 for bots. */
export const kindOf = (place: number): number => Math.floor(place / MAX_SECTIONS);
/** The number of the directory. */
export const sectionOf = (place: number): number => place % MAX_SECTIONS;

const MICROS_PER_SECOND = 1_000_000n;
const BOT = MAX_SECTIONS;
const CLASS = 2 * MAX_SECTIONS;

const STATUS_CLASS = [
  "CASE WHEN coalesce(status, 0) NOT BETWEEN 100 AND 599 THEN 0",
  ...[2, 3, 4, 5].map((next) => `WHEN status < ${next}00 THEN ${(next - 1) * CLASS}`),
  `ELSE ${5 * CLASS} END`,
].join(" ");

/** The key in SQL: an integer, since an answer has local times as texts, which take long to make. `section`: the number of the directory, in SQL. */
export function cellKey(question: Question, slotSeconds: number, section: string): string {
  const parts = [STATUS_CLASS, section];
  if (question.fields.has("user_agent")) parts.push(`CASE WHEN ${IS_BOT} THEN ${BOT} ELSE 0 END`);
  const slot = `time_bucket('${slotSeconds} seconds', ${clock(question)})`;
  return `epoch_us(${slot}) + (${parts.join(" + ")})`;
}

/** Of the key in an answer. */
export function placeOfCell(cell: bigint): CellPlace {
  // Slots before 1970 are negative.
  const place = ((cell % MICROS_PER_SECOND) + MICROS_PER_SECOND) % MICROS_PER_SECOND;
  return { startSeconds: Number((cell - place) / MICROS_PER_SECOND), place: Number(place) };
}
