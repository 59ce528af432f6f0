/**
 * A program as a table of states that finds groups: a state is the list of its threads in the order of preference, and each
 * step says which thread goes on where, and which places of the text it notes (tagged automaton, after Laurikari). A match
 * begins at the start of the text. The kernel `takePattern` runs the table with one lookup a byte.
 */

import type { Instruction, PatternProgram } from "./pattern-program.js";
import {
  FIRST_CONTINUATION_BYTE,
  FIRST_LEADING_BYTE,
  looksAround,
  NO_WORD_BYTE,
  type Surroundings,
  standInFor,
} from "./simulate.js";
import { closureOf, type Descent, type Thread } from "./thread-closure.js";

export interface TaggedStep {
  /** Number of a state. */
  readonly next: number;
  readonly threads: readonly Descent[];
  /** Of the match that is complete before this byte; later ones count more. */
  readonly match: Descent | undefined;
}

export interface TaggedState {
  /** By class of bytes; the last one is for the end of the text. */
  readonly steps: readonly TaggedStep[];
  /** Whether no byte changes anything: only the end of the text is left to look at. */
  readonly isRest: boolean;
}

export interface TaggedAutomaton {
  /** Class of each byte. */
  readonly classes: Uint8Array;
  /** The first two have no threads: there is no match, or there was one ({@link MATCHED}). The third is the start. */
  readonly states: readonly TaggedState[];
  /** The most threads that a state has. */
  readonly mostThreads: number;
}

export const MATCHED = 1;
export const START = 2;

const MAX_STATES = 4000;
const MAX_STEPS = 100_000;
/** Instructions that are looked at: some tenths of a second. */
const MAX_WORK = 2_000_000;
const BYTES = 256;

/** Undefined where the table would be too large: `(.*a){20}` has more states than anybody counts. */
export function buildTaggedAutomaton(program: PatternProgram): TaggedAutomaton | undefined {
  return new TaggedBuilder(program).build();
}

interface OpenState {
  /** Places in the program that are entered, before what they assert is looked at. */
  readonly entered: readonly number[];
  readonly isFound: boolean;
  /** A byte that stands for the one before; undefined at the start of the text. */
  readonly before: number | undefined;
}

class TaggedBuilder {
  readonly #instructions: readonly Instruction[];
  readonly #start: number;
  readonly #looksAround: boolean;
  readonly #open: OpenState[] = [];
  readonly #numbers = new Map<string, number>();
  readonly #takingAll = new Map<number, boolean>();
  #work = 0;

  constructor({ instructions, start }: PatternProgram) {
    this.#instructions = instructions;
    this.#start = start;
    this.#looksAround = looksAround(instructions);
  }

  build(): TaggedAutomaton | undefined {
    const { classes, samples } = this.#byteClasses();
    const states: TaggedState[] = [];
    for (const isFound of [false, true]) this.#numberOf({ entered: [], isFound, before: NO_WORD_BYTE });
    this.#numberOf({ entered: [this.#start], isFound: false, before: undefined });
    let mostThreads = 0;
    for (let number = 0; number < this.#open.length; number += 1) {
      const state = this.#open[number];
      const isTooLarge = this.#open.length > MAX_STATES || this.#open.length * samples.length > MAX_STEPS;
      if (state === undefined || isTooLarge || this.#work > MAX_WORK) return undefined;
      const steps = samples.map((byte) => this.#step(state, byte));
      states.push({
        steps: [...steps, this.#step(state, undefined)],
        isRest: steps.every(
          ({ next, match, threads: [only] }) => next === number && !match && only?.slots.length === 0,
        ),
      });
      mostThreads = Math.max(mostThreads, state.entered.length);
    }
    return { classes, states, mostThreads };
  }

  #step(state: OpenState, after: number | undefined): TaggedStep {
    const threads: Thread[] = [];
    let match: Descent | undefined;
    const seen = new Set<number>();
    for (const thread of this.#closure(state, { before: state.before, after })) {
      const instruction = this.#instructions[thread.at];
      if (instruction?.kind === "match") {
        match = thread;
        break;
      }
      if (instruction?.kind !== "byte" || after === undefined || seen.has(instruction.next)) continue;
      const [first, last] = instruction.range;
      if (after < first || after > last) continue;
      seen.add(instruction.next);
      threads.push({ ...thread, at: instruction.next });
      // It will match, whatever follows: threads that are less preferred have no say any more.
      if (this.#takesAll(instruction.next)) break;
    }
    const next = {
      entered: threads.map(({ at }) => at),
      isFound: state.isFound || match !== undefined,
      before: this.#looksAround && after !== undefined ? standInFor(after) : NO_WORD_BYTE,
    };
    return { next: this.#numberOf(next), threads, match };
  }

  /** Threads that read a byte or match, in the order of preference, each instruction once. */
  #closure({ entered }: OpenState, around: Surroundings): readonly Thread[] {
    const threads = entered.map((at, source) => ({ at, source, slots: [] }));
    const { active, visited } = closureOf(this.#instructions, threads, around);
    this.#work += visited;
    return active;
  }

  /** Whether every byte leads from a place of the program back to it, and the end of the text to a match: `.*` at the end. */
  #takesAll(place: number): boolean {
    const known = this.#takingAll.get(place);
    if (known !== undefined) return known;
    const state: OpenState = { entered: [place], isFound: false, before: NO_WORD_BYTE };
    const ranges = this.#closure(state, { before: NO_WORD_BYTE, after: NO_WORD_BYTE })
      .map(({ at }) => this.#instructions[at])
      .flatMap((entry) => (entry?.kind === "byte" && entry.next === place ? [entry.range] : []))
      .sort((left, right) => left[0] - right[0]);
    const behind = ranges.reduce((next, [first, last]) => (first <= next ? Math.max(next, last + 1) : next), 0);
    const atEnd = this.#closure(state, { before: NO_WORD_BYTE, after: undefined });
    const takesAll =
      !this.#looksAround && behind === BYTES && atEnd.some(({ at }) => this.#instructions[at]?.kind === "match");
    this.#takingAll.set(place, takesAll);
    return takesAll;
  }

  #numberOf(state: OpenState): number {
    const key = `${state.entered.join(" ")},${state.isFound},${state.entered.length === 0 ? "" : state.before}`;
    const known = this.#numbers.get(key);
    if (known !== undefined) return known;
    const number = this.#open.length;
    this.#numbers.set(key, number);
    this.#open.push(state);
    return number;
  }

  /** Bytes that no instruction tells apart are one class; one of each class stands for it. */
  #byteClasses(): { readonly classes: Uint8Array; readonly samples: readonly number[] } {
    const borders = new Set<number>([0]);
    for (const instruction of this.#instructions) {
      if (instruction.kind === "byte") borders.add(instruction.range[0]).add(instruction.range[1] + 1);
    }
    for (let byte = 1; this.#looksAround && byte < BYTES; byte += 1) {
      if (standInFor(byte) !== standInFor(byte - 1)) borders.add(byte);
    }
    borders.add(FIRST_CONTINUATION_BYTE).add(FIRST_LEADING_BYTE);
    const classes = new Uint8Array(BYTES);
    const samples: number[] = [];
    for (let byte = 0; byte < BYTES; byte += 1) {
      if (borders.has(byte)) samples.push(byte);
      classes[byte] = samples.length - 1;
    }
    return { classes, samples };
  }
}

/**
 * Returns whether a search can read arbitrarily far past its last match, as `a*b|a` does in a run of `a`. Restarting such a
 * search after each match would take quadratic time.
 */
export function readsFarPastMatches({ states }: TaggedAutomaton): boolean {
  const onPath = new Set<number>();
  const visited = new Set<number>();
  const reachesCycle = (state: number): boolean => {
    if (state < START || visited.has(state)) return onPath.has(state);
    visited.add(state);
    onPath.add(state);
    const isFound = states[state]?.steps.some(({ match, next }) => match === undefined && reachesCycle(next));
    onPath.delete(state);
    return isFound === true;
  };
  return states.some(({ steps }) => steps.some(({ match, next }) => match !== undefined && reachesCycle(next)));
}
