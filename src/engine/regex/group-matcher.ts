/**
 * Finds the groups of a match as `simulate` does, with what it would do at each byte worked out once: a state is the list of
 * its threads in the order of preference, and a step says which threads come of which, and which marks they set. States
 * and steps are made when a text first needs them, so that a pattern costs as many as its texts do.
 */

import type { PatternProgram } from "./pattern-program.js";
import { type MatchMarks, NO_WORD_BYTE, type Surroundings, standInFor } from "./simulate.js";
import { closureOf, type Descent, type Thread } from "./thread-closure.js";

/** States that are kept; then all are forgotten and made anew. */
const MAX_STATES = 1000;
/** The number behind those of bytes. */
const END = 256;

interface State {
  /** Places in the program, of which the first is preferred. */
  readonly threads: readonly number[];
  /** How many of the first threads are known never to match. See {@link GroupMatcher.findAll}. */
  readonly doomed: number;
  /** Whether there is a match already: no more threads begin. */
  readonly isFound: boolean;
  /** A byte that stands for the one before; undefined at the start of the text. */
  readonly before: number | undefined;
  /** By byte, and {@link END}. */
  readonly steps: (Step | undefined)[];
}

interface Step {
  readonly next: State;
  /** One whose source is the number behind those of the state's threads is new, and has no marks. */
  readonly descents: readonly Descent[];
  /** Of the match that is completed here. */
  readonly match: Descent | undefined;
  /** The active threads that are preferred over that match. */
  readonly preferred: readonly number[];
  /** Every thread stays as it is. */
  readonly isStill: boolean;
}

export class GroupMatcher {
  readonly #program: PatternProgram;
  readonly #states = new Map<string, State>();
  /** Marks of the threads, those of one behind those of the other. */
  #marks: Int32Array;
  #nextMarks: Int32Array;
  readonly #found: Int32Array;
  /** The threads that were preferred over the last match at its end, and then failed. */
  #failed: readonly number[] = [];

  constructor(program: PatternProgram) {
    this.#program = program;
    this.#found = new Int32Array(program.slots);
    this.#marks = new Int32Array(0);
    this.#nextMarks = this.#marks;
  }

  /** Returns the marks of the leftmost match in the first `length` bytes, or undefined. */
  find(text: Uint8Array, length = text.length): MatchMarks | undefined {
    return this.#search(text, length, 0, this.#stateOf([], 0, false, undefined));
  }

  /**
   * Yields all nonoverlapping matches, in linear time. A search may read far past its match to rule out a preferred one, as
   * `a*b|a` does in a run of `a`. The threads that failed there are carried into the next search, where they eliminate any new
   * thread that reaches the same instruction. So each byte is read at most once per instruction.
   */
  *findAll(text: Uint8Array, length = text.length): Generator<MatchMarks> {
    let lastEnd = -1;
    for (let marks = this.find(text, length); marks !== undefined; ) {
      const [start = 0, end = 0] = marks;
      // As in RE2, an empty match cannot directly follow another match.
      if (start < end || start !== lastEnd) yield marks;
      lastEnd = end;
      const from = start < end ? end : nextCharacter(text, length, end);
      if (from > length) return;
      const before = end === 0 ? undefined : standInFor(text[end - 1] ?? END);
      let state = this.#stateOf(this.#failed, this.#failed.length, from > end, before);
      if (from > end) {
        for (const byte of text.subarray(end, from)) state = (state.steps[byte] ?? this.#addStep(state, byte)).next;
        state = this.#stateOf(state.threads, state.doomed, false, state.before);
      }
      marks = this.#search(text, length, from, state);
    }
  }

  #search(text: Uint8Array, length: number, from: number, start: State): MatchMarks | undefined {
    let state = start;
    for (let place = from; place <= length; place += 1) {
      const byte = place < length ? (text[place] ?? END) : END;
      const step = state.steps[byte] ?? this.#addStep(state, byte);
      if (!step.isStill) this.#follow(step, state.threads.length, place);
      state = step.next;
      if (state.isFound && state.threads.length === state.doomed) break;
    }
    return state.isFound ? Array.from(this.#found) : undefined;
  }

  #follow({ descents, match, preferred }: Step, fresh: number, place: number): void {
    const { slots } = this.#program;
    if (match !== undefined) {
      this.#descend(match, fresh, place, this.#found, 0);
      this.#failed = preferred;
    }
    if (this.#nextMarks.length < descents.length * slots) {
      this.#nextMarks = new Int32Array(2 * descents.length * slots);
    }
    for (let thread = 0; thread < descents.length; thread += 1) {
      const descent = descents[thread];
      if (descent !== undefined) this.#descend(descent, fresh, place, this.#nextMarks, thread * slots);
    }
    [this.#marks, this.#nextMarks] = [this.#nextMarks, this.#marks];
  }

  #descend({ source, slots }: Descent, fresh: number, place: number, target: Int32Array, at: number): void {
    const count = this.#program.slots;
    const from = source * count;
    for (let slot = 0; slot < count; slot += 1) {
      target[at + slot] = source === fresh ? -1 : (this.#marks[from + slot] ?? -1);
    }
    for (const slot of slots) target[at + slot] = place;
  }

  #addStep(state: State, byte: number): Step {
    const after = byte === END ? undefined : byte;
    const active = this.#closure(state, { before: state.before, after });
    const next: Thread[] = [];
    let match: Thread | undefined;
    for (const thread of active) {
      const instruction = this.#program.instructions[thread.at];
      if (instruction?.kind === "match") {
        match = thread;
        break;
      }
      if (instruction?.kind !== "byte" || after === undefined) continue;
      const [first, last] = instruction.range;
      if (after >= first && after <= last) next.push({ ...thread, at: instruction.next });
    }
    const before = after === undefined ? NO_WORD_BYTE : standInFor(after);
    const step: Step = {
      next: this.#stateOf(
        next.map(({ at }) => at),
        next.filter(({ source }) => source < state.doomed).length,
        state.isFound || match !== undefined,
        before,
      ),
      descents: next,
      match,
      preferred: match === undefined ? [] : active.slice(0, active.indexOf(match)).map(({ at }) => at),
      isStill: match === undefined && next.every(({ source, slots }, index) => source === index && slots.length === 0),
    };
    state.steps[byte] = step;
    return step;
  }

  /** Threads that read a byte or match, in the order of preference, each instruction once. */
  #closure({ threads, isFound }: State, around: Surroundings): readonly Thread[] {
    const { instructions, start } = this.#program;
    const entered: Thread[] = threads.map((at, source) => ({ at, source, slots: [] }));
    if (!isFound) entered.push({ at: start, source: threads.length, slots: [] });
    return closureOf(instructions, entered, around).active;
  }

  #stateOf(threads: readonly number[], doomed: number, isFound: boolean, before: number | undefined): State {
    const name = `${threads.join(" ")},${doomed},${isFound},${before}`;
    const known = this.#states.get(name);
    if (known !== undefined) return known;
    if (this.#states.size >= MAX_STATES) this.#states.clear();
    const state: State = { threads, doomed, isFound, before, steps: [] };
    this.#states.set(name, state);
    return state;
  }
}

/** Returns the offset of the character after the one at `at`. After the last character, that is beyond the text. */
function nextCharacter(text: Uint8Array, length: number, at: number): number {
  let next = at + 1;
  while (next < length && ((text[next] ?? 0) & 0xc0) === 0x80) next += 1;
  return next;
}
