/** Parses lines with a regular expression, using the DFA from {@link storeTaggedDfa}. */

import type { Batch } from "../../batches/batch.js";
import type { Address } from "../../kernels/kernel-exports.js";
import { LINE_BYTES } from "../../kernels/layout.js";
import { compileLinePattern } from "../../regex/line-pattern.js";
import type { FieldContext, Operation, Take } from "./field-context.js";
import { storeTaggedDfa } from "./tagged-dfa.js";

export function patternStep(context: FieldContext, { pattern, groups }: Operation<"pattern">): Take {
  const { batch } = context;
  const { automaton } = compileLinePattern(pattern);
  const neededGroups = groups.filter(({ field }) => context.needed.has(field));
  const outs = neededGroups.map(({ field }) => context.newColumn(field, "string"));
  const indexes = neededGroups.map(({ index }) => index);
  const table = storeTaggedDfa(batch, automaton, indexes, outs);
  return (rows) => batch.kernels.call.takePattern(batch.lines, rows, table);
}

export function matchStep(
  context: FieldContext,
  { pattern, usual, field }: Operation<"match">,
  optional: number,
): Take {
  const { batch } = context;
  const { call, memory } = batch.kernels;
  const table = storeTokenPattern(batch, usual ?? pattern);
  const out = context.outOf(field, "string");
  if (usual === undefined) return (rows) => call.takeMatch(batch.lines, rows, table, optional, out);
  const saved = batch.allocateSpans();
  let fullTable: Address | undefined;
  return (rows) => {
    if (fullTable === undefined) {
      memory.bytes.copyWithin(saved, batch.lines, batch.lines + rows * LINE_BYTES);
      if (call.takeMatch(batch.lines, rows, table, optional, out) === 0) return 0;
      memory.bytes.copyWithin(batch.lines, saved, saved + rows * LINE_BYTES);
      fullTable = storeTokenPattern(batch, pattern);
    }
    return call.takeMatch(batch.lines, rows, fullTable, optional, out);
  };
}

/** Stores a pattern whose first group is a token. */
export const storeTokenPattern = (batch: Batch, pattern: string): Address =>
  batch.shared(`token ${pattern}`, () => storeTaggedDfa(batch, compileLinePattern(pattern).automaton, [1], []));
