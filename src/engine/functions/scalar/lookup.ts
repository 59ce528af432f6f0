/**
 * `lookup`: the row of a small table that has the given values, packed as one text; NULL if there is none. The planner writes
 * these calls for JOIN; no query does.
 */

import type { Value } from "../../../job/result.js";
import type { ScalarFunction } from "../scalar-function.js";
import { packed } from "./packing.js";

type Entries = ReadonlyMap<string, string>;

/** Tables that were read, of which a query has few. */
const known = new Map<string, Entries>();
const MAX_KNOWN = 8;

function entriesOf(text: string): Entries {
  const found = known.get(text);
  if (found !== undefined) return found;
  if (known.size >= MAX_KNOWN) known.clear();
  const entries: Entries = new Map(JSON.parse(text) as readonly (readonly [string, string])[]);
  known.set(text, entries);
  return entries;
}

/** What a row is found by. */
export const keyOfLookup = (values: readonly Value[]): string => packed(values);

/** The table as the first argument of `lookup`. */
export const lookupText = (rows: ReadonlyMap<string, readonly Value[]>): string =>
  JSON.stringify([...rows].map(([key, row]) => [key, packed(row)]));

export const LOOKUP: ScalarFunction = {
  name: "lookup",
  rule: { kind: "same", least: 2, most: Number.POSITIVE_INFINITY },
  resultType: () => "string",
  evaluate: ([table = null, ...values]) =>
    typeof table !== "string" || values.includes(null) ? null : (entriesOf(table).get(keyOfLookup(values)) ?? null),
  inKernels: false,
};
