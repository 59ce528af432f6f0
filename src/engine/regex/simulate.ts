/**
 * A Pike VM, which advances all threads of a program in lockstep. It finds the leftmost match, preferring earlier
 * alternatives and greedy repetitions. It is the reference implementation for the other engines.
 */

import { isWordByte } from "./code-sets.js";
import type { AssertionKind } from "./pattern.js";
import type { Instruction, PatternProgram } from "./pattern-program.js";

/** UTF-8 continuation bytes are in this half-open range. */
export const FIRST_CONTINUATION_BYTE = 0x80;
export const FIRST_LEADING_BYTE = 0xc0;

const NEWLINE = 0x0a;

const A_WORD_BYTE = 0x61;
export const NON_WORD_BYTE = 0x20;

/**
 * Maps the previous byte to a representative that no assertion distinguishes from it, so that automata have fewer
 * states.
 */
export const representativeOf = (byte: number): number =>
  byte === NEWLINE ? byte : isWordByte(byte) ? A_WORD_BYTE : NON_WORD_BYTE;

/** Returns whether a program asserts word or line boundaries. */
export const hasBoundaries = (instructions: readonly Instruction[]): boolean =>
  instructions.some((entry) => entry.kind === "assert" && /border$|^line-/.test(entry.assertion));

/** The bytes on either side of a position, undefined beyond the ends of the text. */
export interface Surroundings {
  readonly before: number | undefined;
  readonly after: number | undefined;
}

const isContinuation = (byte: number): boolean => byte >= FIRST_CONTINUATION_BYTE && byte < FIRST_LEADING_BYTE;

export function holdsAt(assertion: AssertionKind, { before, after }: Surroundings): boolean {
  if (assertion === "text-start") return before === undefined;
  if (assertion === "text-end") return after === undefined;
  if (assertion === "line-start") return before === undefined || before === NEWLINE;
  if (assertion === "line-end") return after === undefined || after === NEWLINE;
  // No boundary falls inside a UTF-8 sequence.
  if (after !== undefined && isContinuation(after)) return false;
  if (assertion === "character-start") return true;
  const isBoundary = (before !== undefined && isWordByte(before)) !== (after !== undefined && isWordByte(after));
  return isBoundary === (assertion === "word-border");
}

/** The start and end offsets of the whole match and of each group, or -1 for a group that did not participate. */
export type Captures = readonly number[];

interface Thread {
  readonly at: number;
  readonly captures: Captures;
}

/** Returns the captures of the leftmost match that starts at or after `from`, or undefined. */
export function findMatch(program: PatternProgram, text: Uint8Array, from = 0): Captures | undefined {
  let threads: readonly Thread[] = [];
  let found: Captures | undefined;
  const noCaptures = Array.from({ length: program.slots }, () => -1);
  for (let position = from; position <= text.length; position += 1) {
    const around = { before: text[position - 1], after: text[position] };
    const entered = found === undefined ? [...threads, { at: program.start, captures: noCaptures }] : threads;
    if (entered.length === 0) break;
    const active = closure(program, entered, position, around);
    const next: Thread[] = [];
    for (const { at, captures } of active) {
      const instruction = program.instructions[at];
      if (instruction?.kind === "match") {
        found = captures;
        break;
      }
      if (instruction?.kind !== "byte" || around.after === undefined) continue;
      const [first, last] = instruction.range;
      if (around.after >= first && around.after <= last) next.push({ at: instruction.next, captures });
    }
    threads = next;
  }
  return found;
}

/** Returns the threads that consume a byte or match, in priority order, with each instruction once. */
function closure(
  program: PatternProgram,
  threads: readonly Thread[],
  position: number,
  around: Surroundings,
): readonly Thread[] {
  const seen = new Set<number>();
  const active: Thread[] = [];
  const pending = [...threads].reverse();
  while (pending.length > 0) {
    const thread = pending.pop();
    if (thread === undefined || seen.has(thread.at)) continue;
    seen.add(thread.at);
    const instruction = program.instructions[thread.at];
    if (instruction === undefined) continue;
    if (instruction.kind === "fork") {
      for (const target of instruction.targets.toReversed()) pending.push({ at: target, captures: thread.captures });
    } else if (instruction.kind === "mark") {
      pending.push({ at: instruction.next, captures: thread.captures.with(instruction.slot, position) });
    } else if (instruction.kind === "assert") {
      if (holdsAt(instruction.assertion, around)) pending.push({ at: instruction.next, captures: thread.captures });
    } else {
      active.push(thread);
    }
  }
  return active;
}
