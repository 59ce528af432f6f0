/** Stores a tagged DFA, which extracts capture groups, as the `TaggedDfa` structure in assembly/tagged-dfa.ts. */

import { getOrCreate } from "../../../base/get-or-create.js";
import type { Batch, Column } from "../../batches/batch.js";
import type { Address } from "../../kernels/kernel-exports.js";
import { MATCHED, START, type TaggedAutomaton, type TaggedStep } from "../../regex/tagged-automaton.js";
import type { CaptureSource } from "../../regex/thread-closure.js";

const FLAG_NEXT_IS_REST = 1;
/** A move source that means the current text position rather than a register. */
const CURRENT_POSITION = -1;

/** `groups` lists the capture groups to track, and `outs` their output columns, if any. */
export function storeTaggedDfa(
  batch: Batch,
  automaton: TaggedAutomaton,
  groups: readonly number[],
  outs: readonly Column[],
): Address {
  const slots = groups.flatMap((index) => [2 * index, 2 * index + 1]);
  const writer = new MoveWriter(batch, slots, automaton.maxThreads);
  const columns = automaton.states[START]?.steps.length ?? 0;
  const steps: number[] = [];
  for (const state of automaton.states) {
    for (const step of state.steps) {
      const next = automaton.states[step.next];
      steps.push(step.next * columns, writer.addressOf(step, next?.isRest === true && next !== state));
    }
  }
  return batch.storeWords([
    batch.storeBytes(automaton.classes),
    batch.storeWords(steps),
    columns,
    START * columns,
    writer.registers,
    slots.length,
    batch.storeWords(outs.map(({ vector }) => vector)),
  ]);
}

interface Move {
  readonly target: number;
  readonly source: number;
}

/**
 * Stores the move lists of transitions. The registers of the match come first, then those of each thread, then a
 * temporary.
 */
class MoveWriter {
  readonly registers: Address;
  readonly #batch: Batch;
  readonly #slots: readonly number[];
  readonly #spare: number;
  /** The move list of the most common transition, on which the last thread dies. */
  readonly #stop: Address;
  readonly #written = new Map<string, Address>();

  constructor(batch: Batch, slots: readonly number[], maxThreads: number) {
    this.#batch = batch;
    this.#slots = slots;
    this.#spare = slots.length * (maxThreads + 2);
    this.registers = batch.storeWords(new Array<number>(this.#spare + 1).fill(0));
    this.#stop = this.#store([], MATCHED, false);
  }

  /** Returns the address of a transition's move list, or 0 if it has no moves and needs no special handling. */
  addressOf({ next, threads, match }: TaggedStep, isRest: boolean): Address {
    if (match === undefined && threads.length === 0 && !isRest && next <= MATCHED) return this.#stop;
    const moves: Move[] = [];
    if (match !== undefined) this.#addMoves(moves, match, 0);
    for (const [index, thread] of threads.entries()) this.#addMoves(moves, thread, index + 1);
    const key = `${isRest} ${next > MATCHED} ${moves.map(({ target, source }) => `${target} ${source}`)}`;
    return getOrCreate(this.#written, key, () => this.#store(sequentialize(moves, this.#spare), next, isRest));
  }

  #store(ordered: readonly Move[], next: number, isRest: boolean): Address {
    if (ordered.length === 0 && !isRest && next > MATCHED) return 0;
    const addresses = ordered.flatMap(({ target, source }) => [this.#addressOf(target), this.#addressOf(source)]);
    return this.#batch.storeWords([isRest ? FLAG_NEXT_IS_REST : 0, ordered.length, ...addresses]);
  }

  /** `area` is 0 for the match, or the thread's index plus 1. */
  #addMoves(moves: Move[], from: CaptureSource, area: number): void {
    for (const [index, slot] of this.#slots.entries()) {
      const target = area * this.#slots.length + index;
      const source = from.slots.includes(slot) ? CURRENT_POSITION : (from.source + 1) * this.#slots.length + index;
      if (target !== source) moves.push({ target, source });
    }
  }

  readonly #addressOf = (register: number): Address =>
    register === CURRENT_POSITION ? 0 : this.registers + register * 4;
}

/** Sequentializes parallel moves, breaking cycles with the `spare` register. */
function sequentialize(moves: readonly Move[], spare: number): readonly Move[] {
  const ordered: Move[] = [];
  let pending = [...moves];
  while (pending.length > 0) {
    const free = pending.find(({ target }) => !pending.some(({ source }) => source === target));
    if (free !== undefined) {
      ordered.push(free);
      pending = pending.filter((move) => move !== free);
      continue;
    }
    const [{ target } = { target: spare }] = pending;
    ordered.push({ target: spare, source: target });
    pending = pending.map((move) => (move.source === target ? { ...move, source: spare } : move));
  }
  return ordered;
}
