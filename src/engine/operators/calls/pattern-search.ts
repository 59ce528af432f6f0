/** Prepares the search for a pattern's leftmost match, which assembly/find-match.ts runs. */

import type { Batch, Column } from "../../batches/batch.js";
import { ScratchBuffer } from "../../batches/scratch-buffer.js";
import { storeTaggedDfa } from "../../formats/steps/tagged-dfa.js";
import type { Address } from "../../kernels/kernel-exports.js";
import type { CompiledPattern } from "../../regex/compiled-pattern.js";
import { literalPrefixOf, requiredLiteral } from "../../regex/required-literal.js";
import { buildTaggedAutomaton, START, type TaggedAutomaton } from "../../regex/tagged-automaton.js";

export interface PatternSearch {
  /** The `PatternSearch` structure. */
  readonly address: Address;
  /** Returns the scratch buffer for searching the first `rows` strings of a column. */
  checkpoints(text: Column, rows: number): Address;
}

/** Most attempts end before they reach a checkpoint. A redundant one reads at most this far. */
const MIN_CHECKPOINT_DISTANCE = 64;
const VECTOR_BITS = 128;

/** `groups` lists the capture groups to track. Returns undefined if the DFA would be too large. */
export function storeSearch(
  batch: Batch,
  pattern: CompiledPattern,
  groups: readonly number[],
): PatternSearch | undefined {
  // The programs of all formats use the same copy, because storing a DFA can take longer than scanning a small file.
  const stored = batch.shared(`searches ${groups}`, () => new Map<CompiledPattern, PatternSearch | undefined>());
  if (!stored.has(pattern)) stored.set(pattern, newSearch(batch, pattern, groups));
  return stored.get(pattern);
}

function newSearch(
  batch: Batch,
  { node, program }: CompiledPattern,
  groups: readonly number[],
): PatternSearch | undefined {
  const automaton = buildTaggedAutomaton(program);
  if (automaton === undefined) return undefined;
  const { states, laterStarts } = automaton;
  const columns = laterStarts.length + 1;
  const isAnchored = laterStarts.every((start) => states[start]?.steps.every(({ next }) => next === 0));
  const required = requiredLiteral(node);
  const literals = [literalPrefixOf(node), required?.isAtStart === false ? required.text : ""];
  const checkpointBytes = (Math.ceil(states.length / VECTOR_BITS) * VECTOR_BITS) / 8;
  const address = batch.storeWords([
    storeTaggedDfa(batch, automaton, groups, []),
    isAnchored ? 0 : batch.storeWords(laterStarts.map((start) => start * columns)),
    batch.storeBytes(Uint8Array.from(states, ({ isFound }) => Number(isFound))),
    batch.storeBytes(Uint8Array.from(stepsCoveringStart(automaton), Number)),
    ...literals.flatMap((text) => [batch.storeBytes(Buffer.from(text)), Buffer.byteLength(text)]),
    Math.ceil(Math.log2(Math.max(MIN_CHECKPOINT_DISTANCE, checkpointBytes))),
    checkpointBytes,
    batch.storeBytes(skippedBytes(automaton)),
  ]);
  const buffer = new ScratchBuffer(batch);
  return {
    address,
    checkpoints: (text, rows) =>
      buffer.take(batch.kernels.call.checkpointBufferBytes(text.vector, address, rows) >>> 0),
  };
}

/** Returns the set of ASCII bytes that end every new attempt without a match, in the layout of `PatternSearch`. */
function skippedBytes({ classes, states, laterStarts }: TaggedAutomaton): Uint8Array {
  const starts = [...new Set([START, ...laterStarts])];
  const set = new Uint8Array(16);
  for (const [byte, column] of classes.subarray(0, 128).entries()) {
    const isSkipped = starts.every((start) => states[start]?.steps[column]?.next === 0);
    set[byte & 15] = (set[byte & 15] ?? 0) | (Number(isSkipped) << (byte >> 4));
  }
  return set;
}

/** Returns for each step whether it continues all threads that a new attempt would start with the same byte. */
function stepsCoveringStart({ states, laterStarts }: TaggedAutomaton): readonly boolean[] {
  const starts = new Map(laterStarts.map((start) => [states[start]?.before, states[start]]));
  return states.flatMap(({ before, steps }) =>
    steps.map(({ next }, column) => {
      const fresh = starts.get(before)?.steps[column];
      if (fresh === undefined || fresh.match !== undefined) return false;
      return states[fresh.next]?.entered.every((at) => states[next]?.entered.includes(at)) === true;
    }),
  );
}
