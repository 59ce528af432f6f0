/**
 * A crash leaves NUL bytes in a log, often after a partial line, and the next record follows them. The reference for `skipNuls`
 * and `findNulRun` in assembly/ignored-lines.ts.
 */

import type { Format } from "../model/format.js";
import type { LogRecord } from "./lines.js";

/** A shorter run inside a line may be data. */
const MIN_RUN_BYTES = 32;
/** A run starts a record only within this distance from the start of its line. */
export const MAX_PARTIAL_BYTES = 4096;

/** Text without fields is read byte for byte, and wrapped lines are parsed before they become records. */
export const skipsNuls = ({ required, optional, joins }: Format): boolean =>
  required.length + optional.length > 0 && joins === undefined;

export const splitsAtNuls = (format: Format): boolean =>
  skipsNuls(format) && format.required[0]?.kind !== "csv" && format.elements === undefined;

/** Separates a partial line from the record that starts at its first NUL byte. */
export function splitAtNuls(record: LogRecord): readonly LogRecord[] {
  const cut = record.first.indexOf(0);
  if (cut <= 0 || cut > MAX_PARTIAL_BYTES) return [record];
  const [partial, first] = [record.first.subarray(0, cut), record.first.subarray(cut)];
  if (first.findIndex((byte) => byte !== 0) < MIN_RUN_BYTES) return [record];
  return [
    { first: partial, text: partial, lines: 1 },
    { ...record, first, text: record.text.subarray(cut) },
  ];
}

/** A line that has only NUL bytes keeps them, so that it counts as unparsed. */
export function withoutNuls(record: LogRecord): LogRecord {
  const nuls = record.first.findIndex((byte) => byte !== 0);
  return nuls > 0 ? { ...record, first: record.first.subarray(nuls), text: record.text.subarray(nuls), nuls } : record;
}
