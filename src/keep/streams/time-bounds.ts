/** Finds the earliest and latest time in a text. */

import { recordTimesOf } from "../../executor/record-times.js";
import type { ReadAt } from "../../sources/files/read-at.js";
import type { TimeBounds } from "../segments/segment-format.js";

/** `text` must start with a record. Returns undefined if no record has a time. */
export function timeBoundsOf(text: Buffer, format: string): TimeBounds | undefined {
  // At offset 0, a CSV format would take the first record for the header.
  const shifted = Buffer.concat([Buffer.from("\n"), text]);
  const read: ReadAt = (target, position) => shifted.copy(target, 0, Math.min(position, shifted.length));
  const { length } = shifted;
  const times = recordTimesOf(read, { start: 1, end: length }, { format, scanSize: length });
  return times && [Math.floor(Number(times.min) / 1000), Math.ceil(Number(times.max) / 1000)];
}
