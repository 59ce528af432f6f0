/** The epsilon closure with capture tracking, shared by the tagged DFA, the lazy DFA and the bit-parallel NFA. */

import { holdsAt, type Surroundings } from "./assertions.js";
import type { Instruction } from "./pattern-program.js";

/**
 * The thread of the previous state whose captures are inherited, and the slots that are set to the current position.
 */
export interface CaptureSource {
  readonly source: number;
  readonly slots: readonly number[];
}

export interface Thread extends CaptureSource {
  /** The index of its instruction. */
  readonly at: number;
}

export interface Closure {
  /** The threads that consume a byte or match, in priority order, with each instruction once. */
  readonly active: readonly Thread[];
  /** The number of instructions visited. */
  readonly visited: number;
}

export function closureOf(
  instructions: readonly Instruction[],
  entered: readonly Thread[],
  around: Surroundings,
): Closure {
  const seen = new Set<number>();
  const active: Thread[] = [];
  const pending = entered.toReversed();
  for (let thread = pending.pop(); thread !== undefined; thread = pending.pop()) {
    const instruction = instructions[thread.at];
    if (instruction === undefined || seen.has(thread.at)) continue;
    seen.add(thread.at);
    if (instruction.kind === "fork") {
      for (const at of instruction.targets.toReversed()) pending.push({ ...thread, at });
    } else if (instruction.kind === "mark") {
      pending.push({ ...thread, at: instruction.next, slots: [...thread.slots, instruction.slot] });
    } else if (instruction.kind === "assert") {
      if (holdsAt(instruction.assertion, around)) pending.push({ ...thread, at: instruction.next });
    } else {
      active.push(thread);
    }
  }
  return { active, visited: seen.size };
}
