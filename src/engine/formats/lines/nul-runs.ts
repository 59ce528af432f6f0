/** A power loss leaves NUL bytes in a log, and the next record follows them. The reference for `skipNuls` in assembly/ignored-lines.ts. */

import type { Format } from "../model/format.js";
import type { LogRecord } from "./lines.js";

/** Plain text is read byte for byte, and wrapped lines are parsed before they become records. */
export const skipsNuls = ({ isPlain, isLegacy, joins }: Format): boolean =>
  isPlain !== true && isLegacy !== true && joins === undefined;

/** A line that has only NUL bytes keeps them, so that it counts as unparsed. */
export function withoutNuls(record: LogRecord): LogRecord {
  const start = record.first.findIndex((byte) => byte !== 0);
  return start > 0 ? { ...record, first: record.first.subarray(start), text: record.text.subarray(start) } : record;
}
