/** What is known of a sealed partial without its rows; and whether partials of a plan can be cut by the hashes of their groups. */

import { digestOf } from "../../base/digest.js";
import type { PartialSize } from "../../job/hash-part.js";
import { MAX_PART_BITS } from "../../job/hash-part.js";
import { ROW } from "../kernels/layout.js";
import type { MapPlan } from "../plan.js";
import { rowPlaces } from "./group-share.js";
import { type PartialBytes, partialEndsOf, partialHeaderBytes, singleHeaderOf } from "./partial-format.js";
import { partialSchemaOf } from "./partial-schema.js";

/** Row queries have their LIMIT in every partial and need no cutting. */
export const isSliceable = ({ keys, rows, also }: MapPlan): boolean =>
  keys.length > 0 && rows === undefined && also === undefined;

export const hasDetails = (plan: MapPlan): boolean => partialSchemaOf(plan).sides.length > 0;

/** Throws a {@link PartialError} for other than a partial. */
export function partialSize(partial: PartialBytes): PartialSize {
  const { groups, header, end } = partialEndsOf(partial);
  return { bytes: partial.length, groups, basis: basisOf(header, end) };
}

/** A digest of the first header and of what is behind the rows: the checksum there is of every byte. */
export const basisOf = (header: Uint8Array, end: Uint8Array): string =>
  digestOf(header.subarray(0, partialHeaderBytes(1)), end);

/** Whether the groups of a partial of one table are all of those whose hash begins with one of these numbers of so many bits. */
export function hasNoOthers(partial: Uint8Array, prefixes: readonly number[]): boolean {
  const { accumulatorBytes, rowsBytes } = singleHeaderOf(partial);
  const start = partial.byteOffset + partialHeaderBytes(1);
  const rows = new DataView(partial.buffer, start, rowsBytes);
  for (const row of rowPlaces(rows, accumulatorBytes)) {
    if (!prefixes.includes(rows.getUint32(row + ROW.hashHigh, true) >>> (32 - MAX_PART_BITS))) return false;
  }
  return true;
}
