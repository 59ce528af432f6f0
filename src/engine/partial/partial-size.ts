/** What is known of a sealed partial without its rows; and whether partials of a plan can be cut by the hashes of their groups. */

import { digestOf } from "../../base/digest.js";
import type { PartialSize } from "../../job/hash-part.js";
import type { MapPlan } from "../plan.js";
import { type PartialBytes, partialEndsOf, partialHeaderBytes } from "./partial-format.js";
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
