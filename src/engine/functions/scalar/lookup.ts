/**
 * `lookup` finds the row of a small table that has the given keys, and returns it packed as a string, or NULL. The
 * binder generates it for JOIN, and queries cannot call it.
 */

import type { Value } from "../../../job/result.js";
import type { ScalarFunction } from "../scalar-function.js";
import { packed } from "./packing.js";

type Entries = ReadonlyMap<string, string>;

/** Caches parsed tables. A query has only a few. */
const cache = new Map<string, Entries>();
const MAX_CACHED = 8;

function entriesOf(text: string): Entries {
  const found = cache.get(text);
  if (found !== undefined) return found;
  if (cache.size >= MAX_CACHED) cache.clear();
  const entries: Entries = new Map(JSON.parse(text) as readonly (readonly [string, string])[]);
  cache.set(text, entries);
  return entries;
}

/** Encodes the join keys of a row. */
export const keyOfLookup = (values: readonly Value[]): string => packed(values);

/** Serializes a table as the first argument of `lookup`. */
export const lookupText = (rows: ReadonlyMap<string, readonly Value[]>): string =>
  JSON.stringify([...rows].map(([key, row]) => [key, packed(row)]));

export const LOOKUP: ScalarFunction = {
  name: "lookup",
  rule: { kind: "same", min: 2, max: Number.POSITIVE_INFINITY },
  resultType: () => "string",
  evaluate: ([table = null, ...values]) =>
    typeof table !== "string" || values.includes(null) ? null : (entriesOf(table).get(keyOfLookup(values)) ?? null),
  inKernels: false,
};
