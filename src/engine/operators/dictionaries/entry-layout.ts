/**
 * What the accumulators of a dictionary's entry hold, in this order: notes of plans, 8 bytes for each result that is no bool, a
 * byte of flags for each result, and a byte that is 1 once the results are there. Each row reads its entry, so it is kept small.
 */

import type { Expression } from "../../plan.js";

const WORD_BYTES = 8;

/** Offsets are bytes from the first accumulator. */
export interface EntryLayout {
  readonly noteBytes: number;
  /** In the order of the calls. A bool has no `value`: it is one of the flags. */
  readonly results: readonly { readonly flags: number; readonly value: number | undefined }[];
  readonly known: number;
  /** A multiple of 8. */
  readonly sizeBytes: number;
}

/** `noteBytes`: a multiple of 8. */
export function entryLayout(calls: readonly Expression[], noteBytes: number): EntryLayout {
  const wide = calls.filter(({ type }) => type !== "bool");
  const flags = noteBytes + wide.length * WORD_BYTES;
  const known = flags + calls.length;
  return {
    noteBytes,
    results: calls.map((call, index) => ({
      flags: flags + index,
      value: call.type === "bool" ? undefined : noteBytes + wide.indexOf(call) * WORD_BYTES,
    })),
    known,
    sizeBytes: calls.length === 0 ? noteBytes : Math.ceil((known + 1) / WORD_BYTES) * WORD_BYTES,
  };
}
