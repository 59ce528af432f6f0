/** Cells as a query gives them. There may be hundreds of thousands: they are columns of numbers, and no objects. */

import type { ResultTable, Value } from "../../job/result.js";
import { type CellPlace, placeOfCell } from "./cell-key.js";

/** A column each, all of one length; and the labels. */
export interface CellRows {
  /** Each member once, as the query has it; empty for no member. */
  readonly labels: readonly string[];
  /** When the slot begins, in seconds since 1970 in the zone of the report. */
  readonly starts: Float64Array;
  /** See `cell-key.ts`. */
  readonly places: Uint32Array;
  /** Places in `labels`. */
  readonly members: Uint32Array;
  readonly hits: Float64Array;
  readonly bytes: Float64Array;
  /** Of response times; undefined where the query does not tell. */
  readonly buckets: Uint32Array | undefined;
}

/** Of rows `cell, member, [bucket,] hits[, bytes]`; those without a time are left out. */
export function cellRows({ columns, rows }: ResultTable): CellRows {
  const column = (name: string): number => columns.findIndex((one) => one.name === name);
  const [cell, member, bucket] = [column("cell"), column("member"), column("bucket")];
  const [hits, bytes] = [column("hits"), column("bytes")];
  const timed = rows.filter((row) => row[cell] !== null);
  const found = emptyColumns(timed.length, bucket >= 0);
  const members = new Map<Value | undefined, number>();
  // Rows come in the order of their cells.
  let [key, place]: [Value, CellPlace] = [null, placeOfCell(0n)];
  timed.forEach((row, index) => {
    if (row[cell] !== key) {
      key = row[cell] ?? null;
      place = placeOfCell(BigInt(key ?? 0));
    }
    const known = members.get(row[member]);
    found.members[index] = known ?? members.size;
    if (known === undefined) members.set(row[member], members.size);
    found.starts[index] = place.startSeconds;
    found.places[index] = place.place;
    found.hits[index] = Number(row[hits] ?? 0);
    if (bytes >= 0) found.bytes[index] = Number(row[bytes] ?? 0);
    if (found.buckets !== undefined) found.buckets[index] = Number(row[bucket] ?? 0);
  });
  return { ...found, labels: [...members.keys()].map((value) => String(value ?? "")) };
}

const emptyColumns = (length: number, hasBuckets: boolean): Omit<CellRows, "labels"> => ({
  starts: new Float64Array(length),
  places: new Uint32Array(length),
  members: new Uint32Array(length),
  hits: new Float64Array(length),
  bytes: new Float64Array(length),
  buckets: hasBuckets ? new Uint32Array(length) : undefined,
});
