/** The time axis of a report. */

/** Slots of equal width that cover a log. Times are seconds since 1970 in the report's time zone. */
export interface SlotGrid {
  /** Start of the first slot. */
  readonly start: number;
  readonly slotSeconds: number;
  readonly slotCount: number;
  readonly lastTime: number;
}

export const MINUTE = 60;
export const HOUR = 60 * MINUTE;
export const DAY = 24 * HOUR;
export const WEEK = 7 * DAY;

/** Slot widths in seconds, with the longest log that each is used for. This gives at most a few hundred slots. */
const SLOTS: readonly { readonly seconds: number; readonly upTo: number }[] = [
  { seconds: MINUTE, upTo: 3 * HOUR },
  { seconds: 5 * MINUTE, upTo: 12 * HOUR },
  { seconds: 15 * MINUTE, upTo: 2 * DAY },
  { seconds: HOUR, upTo: 11 * DAY },
  { seconds: 6 * HOUR, upTo: 65 * DAY },
  { seconds: DAY, upTo: 430 * DAY },
  { seconds: WEEK, upTo: Number.POSITIVE_INFINITY },
];

export const slotSecondsOf = (spanSeconds: number): number =>
  SLOTS.find(({ upTo }) => spanSeconds <= upTo)?.seconds ?? WEEK;

/** Returns the next slot width, or undefined after the widest. */
export const widerSlots = (seconds: number): number | undefined =>
  SLOTS[SLOTS.findIndex((slot) => slot.seconds === seconds) + 1]?.seconds;
