/** Stores compiled regular expressions in the layouts of assembly/regex.ts and assembly/bit-nfa.ts. */

import type { Batch } from "../../batches/batch.js";
import { type Automaton, DEAD_STATE, FOUND_STATE } from "../../regex/automaton.js";
import type { BitNfa } from "../../regex/bit-nfa.js";
import type { RequiredLiteral } from "../../regex/required-literal.js";

const POSITION_SET_BYTES = 16;

/** Stores the `BitNfa` structure in assembly/bit-nfa.ts. */
export function storeBitNfa(batch: Batch, positions: BitNfa, literal: RequiredLiteral | undefined): number {
  const literalBytes = new TextEncoder().encode(literal?.text);
  const storeSets = (sets: readonly bigint[]): number => {
    const bytes = new Uint8Array(sets.length * POSITION_SET_BYTES);
    const view = new DataView(bytes.buffer);
    sets.forEach((set, index) => {
      view.setBigUint64(index * POSITION_SET_BYTES, BigInt.asUintN(64, set), true);
      view.setBigUint64(index * POSITION_SET_BYTES + 8, set >> 64n, true);
    });
    return batch.storeBytes(bytes);
  };
  return batch.storeWords([
    storeSets(positions.entered),
    storeSets(positions.completing),
    storeSets(positions.following),
    Math.ceil(positions.count / 8),
    storeSets(positions.accepting),
    batch.storeWords(positions.rangeStarts),
    positions.rangeStarts.length,
    batch.storeBytes(literalBytes),
    literalBytes.length,
  ]);
}

const LITERAL_MODE = { none: 0, anywhere: 1, atStart: 2 } as const;

/** Stores the `Dfa` structure in assembly/regex.ts. */
export function storeDfa(batch: Batch, automaton: Automaton, literal: RequiredLiteral | undefined): number {
  const { classes, classCount, transitions, start, matchesAtEnd } = automaton;
  const literalBytes = new TextEncoder().encode(literal?.text);
  const literalMode = literal?.isAtStart === true ? LITERAL_MODE.atStart : LITERAL_MODE.anywhere;
  const mode = literalBytes.length === 0 ? LITERAL_MODE.none : literalMode;
  const idle = idleState(automaton);
  return batch.storeWords([
    batch.storeBytes(classes),
    batch.storeBytes(new Uint8Array(transitions.buffer, transitions.byteOffset, transitions.byteLength)),
    classCount,
    start,
    batch.storeBytes(matchesAtEnd),
    mode,
    batch.storeBytes(literalBytes),
    literalBytes.length,
    idle?.state ?? DEAD_STATE,
    batch.storeBytes(Uint8Array.from(idle?.exits ?? [0, 0, 0])),
  ]);
}

const MAX_EXITS = 3;

/** Returns the state in which the DFA idles until a match starts, if at most three byte values leave that state. */
function idleState(automaton: Automaton): { readonly state: number; readonly exits: readonly number[] } | undefined {
  const { classes, classCount, transitions, start } = automaton;
  const next = (state: number, byte: number): number => transitions[state * classCount + (classes[byte] ?? 0)] ?? 0;
  // A byte that is invalid in UTF-8 cannot start a match, so it leads to the idle state.
  const state = next(start, INVALID_BYTE);
  if (state === DEAD_STATE || state === FOUND_STATE || next(state, INVALID_BYTE) !== state) return undefined;
  const exits = Array.from({ length: 256 }, (_, byte) => byte).filter((byte) => next(state, byte) !== state);
  const [first = 0] = exits;
  if (exits.length > MAX_EXITS) return undefined;
  return { state, exits: [...exits, first, first, first].slice(0, MAX_EXITS) };
}

const INVALID_BYTE = 0xff;
