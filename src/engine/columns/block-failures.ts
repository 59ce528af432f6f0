/**
 * The malformed values and findings of a block. The parser does not attribute them to fields, and fields share steps, so a count
 * holds only for the fields that were read together. Fields without failures can be added to any such set.
 */

import type { BlockHead, LeafFailures } from "./column-cache.js";

/** A block has the counts of this many sets of fields. */
const MAX_SETS = 32;

export const NO_FAILURES: LeafFailures = { malformedFields: 0, findings: [], dropped: [] };

export const isClean = ({ malformedFields, findings, dropped = [] }: LeafFailures): boolean =>
  malformedFields === 0 && findings.length === 0 && dropped.length === 0;

/** Returns the failures of each leaf, or undefined if no scan has counted them. `keys` must be sorted. */
export function failuresOf(head: BlockHead, keys: readonly string[]): readonly LeafFailures[] | undefined {
  const othersIn = (some: readonly string[]): string => some.filter((key) => !head.clean.includes(key)).join();
  const others = othersIn(keys);
  if (others === "") return head.leaves.map(() => NO_FAILURES);
  // A count without the dropped values must be made again.
  const complete = head.failures.filter(({ leaves }) => leaves.every(({ dropped }) => dropped !== undefined));
  return complete.find((known) => othersIn(known.keys) === others)?.leaves;
}

/** Adds what a scan of `keys` has counted. */
export function withFailures(head: BlockHead, keys: readonly string[], leaves: readonly LeafFailures[]): BlockHead {
  if (failuresOf(head, keys) !== undefined) return head;
  if (leaves.every(isClean)) return { ...head, clean: [...new Set([...head.clean, ...keys])] };
  return { ...head, failures: [...head.failures, { keys, leaves }].slice(-MAX_SETS) };
}
