/**
 * Builds a DFA that tests whether a text matches anywhere. A state is a set of NFA threads plus the context of the
 * previous byte. A small table is built eagerly. Otherwise, each transition is added when a text first takes it.
 */

import { getOrCreate } from "../../base/get-or-create.js";
import {
  contextOf,
  FIRST_CONTINUATION_BYTE,
  hasBoundaries,
  holdsAt,
  isContinuation,
  NON_WORD_BYTE,
} from "./assertions.js";
import { BYTES, byteClasses } from "./byte-classes.js";
import type { PatternNode } from "./pattern.js";
import type { PatternProgram } from "./pattern-program.js";

/** In the dead state no match is possible. In the found state a match has occurred. */
export const DEAD_STATE = 0;
export const FOUND_STATE = 1;

const MAX_STATES = 1024;
/** Limit on the NFA steps for building a DFA: a few tens of milliseconds. */
const MAX_WORK = 200_000;
/** Testing a byte against a range costs this share of a step. */
const TEST_WORK = 1 / 32;

export interface Automaton {
  /** The equivalence class of each byte. */
  readonly classes: Uint8Array;
  readonly classCount: number;
  /** The next state, indexed by state × classCount + class. */
  readonly transitions: Uint16Array;
  readonly start: number;
  /** 1 for states that match at the end of the text. */
  readonly matchesAtEnd: Uint8Array;
}

interface State {
  /** The instructions that threads have reached, before assertions are evaluated. */
  readonly entered: readonly number[];
  /** A representative of the previous byte, or undefined at the start of the text. */
  readonly before: number | undefined;
}

/** Every scan compiles its expressions once per format. */
const built = new WeakMap<PatternProgram, Automaton | undefined>();

/** Returns undefined if the DFA would be too large. */
export function buildAutomaton(program: PatternProgram): Automaton | undefined {
  if (!built.has(program)) built.set(program, new AutomatonBuilder(program).build());
  return built.get(program);
}

/** A repetition of this many characters of almost any kind overlaps with itself in too many ways for an eager DFA. */
const MIN_GAP = 8;
const MIN_GAP_CODE_POINTS = 0x10000;

/** Whether a pattern has a long gap, such as `.{0,20}`. */
export function hasLongGap(node: PatternNode): boolean {
  if (node.kind === "sequence") return node.parts.some(hasLongGap);
  if (node.kind === "choice") return node.options.some(hasLongGap);
  if (node.kind !== "repeat") return node.kind === "group" && hasLongGap(node.node);
  const isWide =
    node.node.kind === "set" && node.node.ranges.some(([first, last]) => last - first > MIN_GAP_CODE_POINTS);
  return (isWide && (node.max ?? node.min) >= MIN_GAP) || hasLongGap(node.node);
}

export class AutomatonBuilder {
  /** The equivalence class of each byte. */
  readonly classes: Uint8Array;
  readonly start: number;
  /** One byte of each class. */
  readonly #samples: readonly number[];
  /** By state and kind of the next byte. */
  readonly #closures = new Map<number, readonly number[] | "found">();
  readonly #program: PatternProgram;
  readonly #hasBoundaries: boolean;
  readonly #isAnchored: boolean;
  readonly #states: State[] = [];
  readonly #numbers = new Map<string, number>();
  #work = 0;

  constructor(program: PatternProgram) {
    this.#program = program;
    const assertions = program.instructions.flatMap((entry) => (entry.kind === "assert" ? [entry.assertion] : []));
    this.#hasBoundaries = hasBoundaries(program.instructions);
    this.#isAnchored = assertions.includes("text-start");
    const { classes, samples } = byteClasses(program.instructions, { splitsContinuations: this.#hasBoundaries });
    this.classes = classes;
    this.#samples = samples;
    this.#states.push({ entered: [], before: undefined }, { entered: [], before: undefined });
    this.start = this.#numberOf({ entered: [program.start], before: undefined });
  }

  get classCount(): number {
    return this.#samples.length;
  }

  get stateCount(): number {
    return this.#states.length;
  }

  /** The NFA steps so far. */
  get work(): number {
    return this.#work;
  }

  /** Returns the state after a byte of a class. The class `classCount` is the end of the text, and leads to a final state. */
  step(number: number, byteClass: number): number {
    const [state, byte] = [this.#states[number], this.#samples[byteClass]];
    if (state === undefined || number <= FOUND_STATE) return number;
    if (byte === undefined) return this.#closure(state, undefined) === "found" ? FOUND_STATE : DEAD_STATE;
    // Assertions distinguish only a few kinds of bytes, and the others share their closure.
    const kind = isContinuation(byte) ? FIRST_CONTINUATION_BYTE : contextOf(byte, this.#hasBoundaries);
    return this.#next(
      getOrCreate(this.#closures, number * BYTES + kind, () => this.#closure(state, byte)),
      byte,
    );
  }

  build(): Automaton | undefined {
    const { classes, classCount, start } = this;
    const rows: number[][] = [];
    const matchesAtEnd: number[] = [];
    for (let number = 0; number < this.#states.length; number += 1) {
      if (this.#states.length > MAX_STATES || this.#work > MAX_WORK) return undefined;
      rows.push(this.#samples.map((_, byteClass) => this.step(number, byteClass)));
      matchesAtEnd.push(Number(this.step(number, classCount) === FOUND_STATE));
    }
    const transitions = Uint16Array.from(rows.flat());
    return { classes, classCount, transitions, start, matchesAtEnd: Uint8Array.from(matchesAtEnd) };
  }

  #next(consumers: readonly number[] | "found", byte: number): number {
    if (consumers === "found") return FOUND_STATE;
    this.#work += consumers.length * TEST_WORK;
    const entered = new Set<number>();
    for (const index of consumers) {
      const instruction = this.#program.instructions[index];
      if (instruction?.kind !== "byte") continue;
      const [first, last] = instruction.range;
      if (byte >= first && byte <= last) entered.add(instruction.next);
    }
    // A match may start anywhere.
    entered.add(this.#program.start);
    const before = contextOf(byte, this.#hasBoundaries);
    return this.#numberOf({ entered: [...entered].sort((left, right) => left - right), before });
  }

  /** Returns the epsilon closure as the instructions that consume a byte, or `found` if it contains the match. */
  #closure(state: State, after: number | undefined): readonly number[] | "found" {
    const seen = new Set<number>();
    const reading: number[] = [];
    const pending = [...state.entered];
    while (pending.length > 0) {
      const index = pending.pop();
      if (index === undefined || seen.has(index)) continue;
      seen.add(index);
      this.#work += 1;
      const instruction = this.#program.instructions[index];
      if (instruction?.kind === "match") return "found";
      if (instruction?.kind === "fork") pending.push(...instruction.targets);
      else if (instruction?.kind === "mark") pending.push(instruction.next);
      else if (instruction?.kind === "byte") reading.push(index);
      else if (instruction?.kind === "assert" && holdsAt(instruction.assertion, { before: state.before, after })) {
        pending.push(instruction.next);
      }
    }
    return reading;
  }

  #numberOf(state: State): number {
    const key = `${state.before ?? "start"} ${state.entered.join(" ")}`;
    return getOrCreate(this.#numbers, key, () => {
      // Past the start of the text, an anchored pattern cannot start new threads.
      const number = this.#isDead(state) ? DEAD_STATE : this.#states.length;
      if (number !== DEAD_STATE) this.#states.push(state);
      return number;
    });
  }

  /** Returns whether a state can never match, because all its threads require the start of the text. */
  #isDead(state: State): boolean {
    if (!this.#isAnchored || state.before === undefined) return false;
    if (this.#hasBoundaries) return false;
    const consumers = this.#closure(state, undefined);
    const others = this.#closure(state, NON_WORD_BYTE);
    return consumers !== "found" && others !== "found" && consumers.length === 0 && others.length === 0;
  }
}
