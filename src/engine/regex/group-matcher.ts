/**
 * Finds capture groups with a lazy DFA that caches the steps of `simulate`. A state is a list of threads in priority
 * order. A step records which thread each new one descends from, and which capture slots it sets. States and steps are
 * built on first use.
 */

import { getOrCache } from "../../base/get-or-create.js";
import { type Captures, NON_WORD_BYTE, representativeOf, type Surroundings } from "./assertions.js";
import type { PatternProgram } from "./pattern-program.js";
import { type CaptureSource, closureOf, type Thread } from "./thread-closure.js";

/** The cache is cleared when it reaches this many states. */
const MAX_STATES = 1000;
/** The pseudo-byte for the end of the text. */
const END = 256;

interface State {
  /** Instruction indexes, highest priority first. */
  readonly threads: readonly number[];
  /** How many of the first threads are known never to match. See {@link GroupMatcher.findAll}. */
  readonly deadThreads: number;
  /** Whether a match has been found. No new threads start after that. */
  readonly isFound: boolean;
  /** A representative of the previous byte, or undefined at the start of the text. */
  readonly before: number | undefined;
  /** Indexed by byte, or by {@link END}. */
  readonly steps: (Step | undefined)[];
}

interface Step {
  readonly next: State;
  /** A source equal to the state's thread count denotes a new thread, which has no captures. */
  readonly descents: readonly CaptureSource[];
  /** The thread that completes a match in this step. */
  readonly match: CaptureSource | undefined;
  /** The active threads that are preferred over that match. */
  readonly preferred: readonly number[];
  /** Whether the step leaves all captures unchanged. */
  readonly keepsCaptures: boolean;
}

export class GroupMatcher {
  readonly #program: PatternProgram;
  readonly #states = new Map<string, State>();
  /** The capture slots of all threads, concatenated. */
  #captures: Int32Array;
  #nextCaptures: Int32Array;
  readonly #found: Int32Array;
  /** The threads that were preferred over the last match at its end, and then failed. */
  #failed: readonly number[] = [];

  constructor(program: PatternProgram) {
    this.#program = program;
    this.#found = new Int32Array(program.slots);
    this.#captures = new Int32Array(0);
    this.#nextCaptures = this.#captures;
  }

  /** Returns the captures of the leftmost match in the first `length` bytes, or undefined. */
  find(text: Uint8Array, length = text.length): Captures | undefined {
    return this.#search(text, length, 0, this.#stateOf([], 0, false, undefined));
  }

  /**
   * Yields all nonoverlapping matches, in linear time. A search may read far past its match to rule out a preferred one, as
   * `a*b|a` does in a run of `a`. The threads that failed there are carried into the next search, where they eliminate any new
   * thread that reaches the same instruction. So each byte is read at most once per instruction.
   */
  *findAll(text: Uint8Array, length = text.length): Generator<Captures> {
    let lastEnd = -1;
    for (let captures = this.find(text, length); captures !== undefined; ) {
      const [start = 0, end = 0] = captures;
      // As in RE2, an empty match cannot directly follow another match.
      if (start < end || start !== lastEnd) yield captures;
      lastEnd = end;
      const from = start < end ? end : nextCharacter(text, length, end);
      if (from > length) return;
      const before = end === 0 ? undefined : representativeOf(text[end - 1] ?? END);
      let state = this.#stateOf(this.#failed, this.#failed.length, from > end, before);
      if (from > end) {
        for (const byte of text.subarray(end, from)) state = (state.steps[byte] ?? this.#addStep(state, byte)).next;
        state = this.#stateOf(state.threads, state.deadThreads, false, state.before);
      }
      captures = this.#search(text, length, from, state);
    }
  }

  #search(text: Uint8Array, length: number, from: number, start: State): Captures | undefined {
    let state = start;
    for (let position = from; position <= length; position += 1) {
      const byte = position < length ? (text[position] ?? END) : END;
      const step = state.steps[byte] ?? this.#addStep(state, byte);
      if (!step.keepsCaptures) this.#follow(step, state.threads.length, position);
      state = step.next;
      if (state.isFound && state.threads.length === state.deadThreads) break;
    }
    return state.isFound ? Array.from(this.#found) : undefined;
  }

  #follow({ descents, match, preferred }: Step, fresh: number, position: number): void {
    const { slots } = this.#program;
    if (match !== undefined) {
      this.#descend(match, fresh, position, this.#found, 0);
      this.#failed = preferred;
    }
    if (this.#nextCaptures.length < descents.length * slots) {
      this.#nextCaptures = new Int32Array(2 * descents.length * slots);
    }
    for (let thread = 0; thread < descents.length; thread += 1) {
      const descent = descents[thread];
      if (descent !== undefined) this.#descend(descent, fresh, position, this.#nextCaptures, thread * slots);
    }
    [this.#captures, this.#nextCaptures] = [this.#nextCaptures, this.#captures];
  }

  #descend({ source, slots }: CaptureSource, fresh: number, position: number, target: Int32Array, at: number): void {
    const count = this.#program.slots;
    const from = source * count;
    for (let slot = 0; slot < count; slot += 1) {
      target[at + slot] = source === fresh ? -1 : (this.#captures[from + slot] ?? -1);
    }
    for (const slot of slots) target[at + slot] = position;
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
    const before = after === undefined ? NON_WORD_BYTE : representativeOf(after);
    const step: Step = {
      next: this.#stateOf(
        next.map(({ at }) => at),
        next.filter(({ source }) => source < state.deadThreads).length,
        state.isFound || match !== undefined,
        before,
      ),
      descents: next,
      match,
      preferred: match === undefined ? [] : active.slice(0, active.indexOf(match)).map(({ at }) => at),
      keepsCaptures:
        match === undefined && next.every(({ source, slots }, index) => source === index && slots.length === 0),
    };
    state.steps[byte] = step;
    return step;
  }

  /** Returns the threads that consume a byte or match, in priority order, with each instruction once. */
  #closure({ threads, isFound }: State, around: Surroundings): readonly Thread[] {
    const { instructions, start } = this.#program;
    const entered: Thread[] = threads.map((at, source) => ({ at, source, slots: [] }));
    if (!isFound) entered.push({ at: start, source: threads.length, slots: [] });
    return closureOf(instructions, entered, around).active;
  }

  #stateOf(threads: readonly number[], deadThreads: number, isFound: boolean, before: number | undefined): State {
    const name = `${threads.join(" ")},${deadThreads},${isFound},${before}`;
    return getOrCache(this.#states, MAX_STATES, name, () => ({ threads, deadThreads, isFound, before, steps: [] }));
  }
}

/** Returns the offset of the character after the one at `at`. After the last character, that is beyond the text. */
function nextCharacter(text: Uint8Array, length: number, at: number): number {
  let next = at + 1;
  while (next < length && ((text[next] ?? 0) & 0xc0) === 0x80) next += 1;
  return next;
}
