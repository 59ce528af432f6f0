/** Chooses the periods to compare: the selection or the end of the log, and an earlier period of the same length. */

import { DAY, HOUR, type SlotGrid, WEEK } from "../time-slots.js";
import { lengthText } from "./times.js";

/** A half-open range of slots. */
export type SlotRange = readonly [from: number, to: number];

export interface Periods {
  readonly now: SlotRange;
  readonly before: SlotRange;
  readonly isWeekBefore: boolean;
  /** Whether the log covers both the previous week's period and the directly preceding one. */
  readonly hasBoth: boolean;
  /** The name of `now`, such as `the last 24 hours`. */
  readonly subject: string;
  /** For example, `the last 24 hours vs. a week earlier`. */
  readonly text: string;
}

const LENGTHS = [28 * DAY, WEEK, DAY, 6 * HOUR, HOUR, HOUR / 2, HOUR / 4, HOUR / 12];
/** The last slot is excluded if it extends past the log by more than this fraction of the period. */
const MAX_MISSING = 0.05;

/** A log with fewer records is judged as a whole, because its last period may have none of them. */
export const MIN_COMPARED_RECORDS = 100;

/**
 * Returns undefined if the log is too short. `selected` is the reader's selection. `isNear` prefers the directly
 * preceding period to the previous week.
 */
export function periodsOf(grid: SlotGrid, selected?: SlotRange, isNear = false): Periods | undefined {
  const { slotSeconds, slotCount, start, lastTime } = grid;
  if (selected !== undefined) return against(grid, selected, isNear, "the selection");
  for (const seconds of LENGTHS) {
    const slots = seconds / slotSeconds;
    const isCutOff = start + slotCount * slotSeconds - lastTime > MAX_MISSING * seconds;
    const end = isCutOff ? slotCount - 1 : slotCount;
    if (!Number.isInteger(slots) || slots * 2 > end) continue;
    return against(grid, [end - slots, end], isNear, `the last ${lengthText(seconds)}`);
  }
  return undefined;
}

function against({ slotSeconds }: SlotGrid, now: SlotRange, isNear: boolean, subject: string): Periods | undefined {
  const [from, to] = now;
  const length = to - from;
  const week = WEEK / slotSeconds;
  const hasNear = from - length >= 0;
  const hasWeek = Number.isInteger(week) && length < week && from - week >= 0;
  if (!hasNear && !hasWeek) return undefined;
  const isWeekBefore = hasWeek && !(isNear && hasNear);
  const distance = isWeekBefore ? week : length;
  const before = isWeekBefore ? "a week earlier" : `the previous ${lengthText(length * slotSeconds)}`;
  return {
    now,
    before: [from - distance, to - distance],
    isWeekBefore,
    hasBoth: hasWeek && hasNear,
    subject,
    text: `${subject} vs. ${before}`,
  };
}
