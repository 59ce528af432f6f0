/**
 * Layout of a dictionary entry's accumulators, in order: 8 bytes per non-boolean result, one flags byte
 * per result, and one byte that is 1 once the results are computed. Every row reads its entry, so the layout is
 * compact.
 */

import type { Expression } from "../../plan.js";

const WORD_BYTES = 8;

/** Offsets are in bytes from the start of the accumulators. */
export interface EntryLayout {
  /** One per call, in order. A boolean is stored in its flags and has no `value`. */
  readonly results: readonly { readonly flags: number; readonly value: number | undefined }[];
  readonly isComputed: number;
  /** A multiple of 8. */
  readonly sizeBytes: number;
}

export function entryLayout(calls: readonly Expression[]): EntryLayout {
  const wide = calls.filter(({ type }) => type !== "bool");
  const flags = wide.length * WORD_BYTES;
  const isComputed = flags + calls.length;
  return {
    results: calls.map((call, index) => ({
      flags: flags + index,
      value: call.type === "bool" ? undefined : wide.indexOf(call) * WORD_BYTES,
    })),
    isComputed,
    sizeBytes: calls.length === 0 ? 0 : Math.ceil((isComputed + 1) / WORD_BYTES) * WORD_BYTES,
  };
}
