/**
 * Builds a tagged DFA (Laurikari), which finds capture groups. A state is a list of threads in priority order. A step
 * says which threads continue and which capture slots they set. A match starts where the DFA starts. The
 * kernels run the table with one lookup per byte.
 */

import { getOrCreate } from "../../base/get-or-create.js";
import {
  contextOf,
  FIRST_CONTINUATION_BYTE,
  hasBoundaries,
  isContinuation,
  NON_WORD_BYTE,
  type Surroundings,
} from "./assertions.js";
import { BYTES, byteClasses } from "./byte-classes.js";
import type { Instruction, PatternProgram } from "./pattern-program.js";
import { type CaptureSource, type Closure, closureOf, type Thread } from "./thread-closure.js";

export interface TaggedStep {
  /** The index of the next state. */
  readonly next: number;
  readonly threads: readonly CaptureSource[];
  /** The match that is complete before this byte. A later match overrides it. */
  readonly match: CaptureSource | undefined;
}

interface OpenState {
  /** The instructions that threads have reached, before assertions are evaluated. */
  readonly entered: readonly number[];
  /** Whether a match has been found on the way to this state. */
  readonly isFound: boolean;
  /** A representative of the previous byte, or undefined at the start of the text. */
  readonly before: number | undefined;
}

export interface TaggedState extends OpenState {
  /** Indexed by byte class. The last step is for the end of the text. */
  readonly steps: readonly TaggedStep[];
  /** Whether every byte loops to this state without effect, so that the kernel can skip to the end of the text. */
  readonly isRest: boolean;
}

export interface TaggedAutomaton {
  /** The equivalence class of each byte. */
  readonly classes: Uint8Array;
  /** The first two states have no threads: no match, and {@link MATCHED}. The third is the start state. */
  readonly states: readonly TaggedState[];
  /** The start state for a position other than the start of the text, indexed by the class of the preceding byte. */
  readonly laterStarts: readonly number[];
  /** The largest number of threads in any state. */
  readonly maxThreads: number;
}

export const MATCHED = 1;
export const START = 2;

const MAX_STATES = 4000;
const MAX_STEPS = 100_000;
/** Limit on the instructions visited while building: a few tenths of a second. */
const MAX_WORK = 2_000_000;

/** Every scan compiles its expressions once per format, and building a DFA can take longer than scanning a small file. */
const built = new WeakMap<PatternProgram, TaggedAutomaton | undefined>();

/** Returns undefined if the DFA would be too large, as for `(.*a){20}`. */
export function buildTaggedAutomaton(program: PatternProgram): TaggedAutomaton | undefined {
  if (!built.has(program)) built.set(program, new TaggedBuilder(program).build());
  return built.get(program);
}

class TaggedBuilder {
  readonly #instructions: readonly Instruction[];
  readonly #start: number;
  readonly #hasBoundaries: boolean;
  readonly #open: OpenState[] = [];
  readonly #numbers = new Map<string, number>();
  readonly #matchesRestCache = new Map<number, boolean>();
  #work = 0;

  constructor({ instructions, start }: PatternProgram) {
    this.#instructions = instructions;
    this.#start = start;
    this.#hasBoundaries = hasBoundaries(instructions);
  }

  build(): TaggedAutomaton | undefined {
    const { classes, samples } = byteClasses(this.#instructions, { splitsContinuations: true });
    const states: TaggedState[] = [];
    for (const isFound of [false, true]) this.#numberOf({ entered: [], isFound, before: NON_WORD_BYTE });
    this.#numberOf({ entered: [this.#start], isFound: false, before: undefined });
    const laterStarts = samples.map((byte) =>
      this.#numberOf({ entered: [this.#start], isFound: false, before: contextOf(byte, this.#hasBoundaries) }),
    );
    let maxThreads = 0;
    for (let number = 0; number < this.#open.length; number += 1) {
      const state = this.#open[number];
      const isTooLarge = this.#open.length > MAX_STATES || this.#open.length * samples.length > MAX_STEPS;
      if (state === undefined || isTooLarge || this.#work > MAX_WORK) return undefined;
      const closures = new Map<number | undefined, Closure>();
      const steps = samples.map((byte) => this.#step(state, byte, closures));
      states.push({
        ...state,
        steps: [...steps, this.#step(state, undefined, closures)],
        isRest: steps.every(
          ({ next, match, threads: [only] }) => next === number && !match && only?.slots.length === 0,
        ),
      });
      maxThreads = Math.max(maxThreads, state.entered.length);
    }
    return { classes, states, laterStarts, maxThreads };
  }

  /** `closures` caches the state's closures, which are equal for all bytes that no assertion distinguishes. */
  #step(state: OpenState, after: number | undefined, closures: Map<number | undefined, Closure>): TaggedStep {
    const kind =
      after === undefined
        ? undefined
        : isContinuation(after)
          ? FIRST_CONTINUATION_BYTE
          : contextOf(after, this.#hasBoundaries);
    const closure = getOrCreate(closures, kind, () => this.#closure(state, { before: state.before, after }));
    this.#work += closure.visited;
    const threads: Thread[] = [];
    let match: CaptureSource | undefined;
    const seen = new Set<number>();
    for (const thread of closure.active) {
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
      // This thread will match whatever follows, so threads of lower priority are irrelevant.
      if (this.#matchesRest(instruction.next)) break;
    }
    const next = {
      entered: threads.map(({ at }) => at),
      isFound: state.isFound || match !== undefined,
      before: contextOf(after ?? NON_WORD_BYTE, this.#hasBoundaries),
    };
    return { next: this.#numberOf(next), threads, match };
  }

  #closure({ entered }: OpenState, around: Surroundings): Closure {
    const threads = entered.map((at, source) => ({ at, source, slots: [] }));
    return closureOf(this.#instructions, threads, around);
  }

  /** Returns whether an instruction loops on every byte and matches at the end of the text, like a trailing `.*`. */
  #matchesRest(index: number): boolean {
    return getOrCreate(this.#matchesRestCache, index, () => {
      const state: OpenState = { entered: [index], isFound: false, before: NON_WORD_BYTE };
      const ranges = this.#closure(state, { before: NON_WORD_BYTE, after: NON_WORD_BYTE })
        .active.map(({ at }) => this.#instructions[at])
        .flatMap((entry) => (entry?.kind === "byte" && entry.next === index ? [entry.range] : []))
        .sort((left, right) => left[0] - right[0]);
      const covered = ranges.reduce((next, [first, last]) => (first <= next ? Math.max(next, last + 1) : next), 0);
      const atEnd = this.#closure(state, { before: NON_WORD_BYTE, after: undefined }).active;
      return (
        !this.#hasBoundaries && covered === BYTES && atEnd.some(({ at }) => this.#instructions[at]?.kind === "match")
      );
    });
  }

  #numberOf(state: OpenState): number {
    const key = `${state.entered.join(" ")},${state.isFound},${state.entered.length === 0 ? "" : state.before}`;
    return getOrCreate(this.#numbers, key, () => this.#open.push(state) - 1);
  }
}
