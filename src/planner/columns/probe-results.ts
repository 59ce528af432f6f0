/** Where a query's state has the results of the probes for unknown columns. See `unknown-columns.ts`. */

import { murmur3 } from "../../base/ring-hash.js";
import type { RowSequence } from "../../job/result.js";
import type { QueryState } from "./query-state.js";

/** An unknown column in the files of one FROM clause. */
export interface Lookup {
  readonly state: QueryState;
  readonly from: string | null;
  readonly name: string;
}

export type ProbeName =
  | "words"
  | "keyText"
  | "key"
  | "array"
  | "pair"
  | "anyEmbedded"
  | "embedded"
  | "emptyEmbedded"
  | "values"
  | "numbers"
  | "misfit";

/** Subqueries have positive IDs. These negative ones are in the manifests of released versions, so they cannot change. */
export function probeId({ state: { filesByFrom }, from, name }: Lookup, probe: ProbeName): number {
  const clauses = [...(filesByFrom?.keys() ?? [from])];
  const slot = murmur3(name.toLowerCase(), 0) * clauses.length + clauses.indexOf(from);
  return {
    keyText: -2 * slot - 1,
    key: -2 * slot - 2,
    embedded: -(2 ** 48) - slot,
    array: -(2 ** 49) - murmur3(`${filesByFrom && (from ?? "")}\0${name.toLowerCase()}`, 0),
    anyEmbedded: -(2 ** 45) - slot,
    emptyEmbedded: -(2 ** 44) - slot,
    values: -(2 ** 46) - slot,
    numbers: -(2 ** 41) - slot,
    pair: -(2 ** 42) - slot,
    misfit: -(2 ** 43) - slot,
    words: -(2 ** 47) - slot,
  }[probe];
}

/** Whether the `part` of a plan identifies a probe, and not a subquery. */
export const isProbeId = (part: number): boolean => part < 0;

/** Returns undefined if the probe has not run. */
export const probeRows = (lookup: Lookup, probe: ProbeName): RowSequence | undefined =>
  lookup.state.results.get(probeId(lookup, probe))?.rows;

/** Identifies the probe for a value of a column's variant that has this problem. See `misfits.ts`. */
export const misfitLookup = (state: QueryState, from: string | null, problem: string, variant: string): Lookup => ({
  state,
  from,
  name: `${problem} ${variant}`,
});
