/** Parses lines with a regular expression, using the DFA from {@link storeTaggedDfa}. */

import type { Batch } from "../batches/batch.js";
import type { FieldOperation } from "../formats/model/format.js";
import type { Address } from "../kernels/kernel-exports.js";
import { compileLinePattern } from "../regex/line-pattern.js";
import type { FieldContext } from "./field-context.js";
import { storeTaggedDfa } from "./tagged-dfa.js";

export function patternStep(
  context: FieldContext,
  { pattern, groups }: Extract<FieldOperation, { kind: "pattern" }>,
): (rows: number) => number {
  const { batch } = context;
  const { automaton } = compileLinePattern(pattern);
  const neededGroups = groups.filter(({ field }) => context.needed.has(field));
  const outs = neededGroups.map(({ field }) => context.newColumn(field, "string"));
  const indexes = neededGroups.map(({ index }) => index);
  const table = storeTaggedDfa(batch, automaton, indexes, outs);
  return (rows) => batch.kernels.call.takePattern(batch.lines, rows, table);
}

/** Stores a pattern whose first group is a token. */
export const storeTokenPattern = (batch: Batch, pattern: string): Address =>
  batch.shared(`token ${pattern}`, () => storeTaggedDfa(batch, compileLinePattern(pattern).automaton, [1], []));
