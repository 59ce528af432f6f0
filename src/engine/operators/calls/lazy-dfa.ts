/** Fills the table of assembly/lazy-dfa.ts. Ordinary text visits few states, even if the whole DFA has billions. */

import { getOrCreate } from "../../../base/get-or-create.js";
import type { Batch, Column } from "../../batches/batch.js";
import type { Address } from "../../kernels/kernel-exports.js";
import { AutomatonBuilder } from "../../regex/automaton.js";
import type { PatternProgram } from "../../regex/pattern-program.js";

const MAX_STATES = 8192;
/** Limit on the NFA steps for all transitions: a few tenths of a second. */
const MAX_WORK = 2_000_000;
/** Offsets in `LazyDfa`. */
const ROW = 0;
const STATE = 8;

export class LazyDfa {
  readonly #batch: Batch;
  readonly #builder: AutomatonBuilder;
  readonly #address: Address;
  readonly #transitions: Address;
  readonly #rowBytes: number;
  #clearedStates = 0;
  #isFull = false;

  private constructor(batch: Batch, program: PatternProgram) {
    const builder = new AutomatonBuilder(program);
    const columns = builder.classCount + 1;
    this.#batch = batch;
    this.#builder = builder;
    this.#rowBytes = columns * 2;
    this.#transitions = batch.kernels.memory.allocate(MAX_STATES * this.#rowBytes).address;
    this.#address = batch.storeWords([
      0,
      0,
      0,
      batch.storeBytes(builder.classes),
      this.#transitions,
      columns,
      builder.start,
    ]);
    this.#clearNewStates();
  }

  /** The programs of all formats share one table for a pattern. */
  static of(batch: Batch, program: PatternProgram): LazyDfa {
    const stored = batch.shared("lazy DFAs", () => new Map<PatternProgram, LazyDfa>());
    return getOrCreate(stored, program, () =>
      batch.shared(`lazy DFA ${stored.size}`, () => new LazyDfa(batch, program)),
    );
  }

  /** Tests the strings of a batch. Returns false, now and from then on, if they need too many states. */
  match(text: Column, out: Column, rows: number): boolean {
    const { call, memory } = this.#batch.kernels;
    const builder = this.#builder;
    for (const field of [ROW, STATE]) memory.view.setUint32(this.#address + field, 0, true);
    while (!this.#isFull) {
      const byteClass = call.matchLazyDfa(text.vector, this.#address, out.vector, rows);
      if (byteClass < 0) return true;
      const state = memory.view.getUint32(this.#address + STATE, true);
      const next = builder.step(state, byteClass);
      memory.view.setUint16(this.#transitions + state * this.#rowBytes + byteClass * 2, next + 1, true);
      this.#clearNewStates();
      this.#isFull = builder.stateCount >= MAX_STATES || builder.work > MAX_WORK;
    }
    return false;
  }

  #clearNewStates(): void {
    const { stateCount } = this.#builder;
    if (stateCount === this.#clearedStates) return;
    const [start, end] = [this.#clearedStates, stateCount].map((state) => this.#transitions + state * this.#rowBytes);
    this.#batch.kernels.memory.bytes.fill(0, start, end);
    this.#clearedStates = stateCount;
  }
}
