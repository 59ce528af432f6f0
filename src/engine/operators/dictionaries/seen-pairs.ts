/**
 * Fills a side table whose argument depends on two fields, such as a visitor computed from an address and a user agent.
 * Only rows whose pair of fields is new to their group are evaluated, because the others cannot change the result.
 */

import { assert } from "../../../base/assert.js";
import type { GroupTable } from "../../kernels/group-table.js";
import type { Address } from "../../kernels/kernel-exports.js";
import type { Expression, FieldExpression } from "../../plan.js";
import { Batch, type Column } from "../batch.js";
import { ExpressionCompiler } from "../expressions.js";
import type { SideTableSteps } from "../side-table-steps.js";
import { noFailures, type Step } from "../step.js";
import type { NewPairs } from "./dictionary.js";
import type { KeyMemo } from "./key-memo.js";

interface SeenFields {
  /** The aggregate's argument. It must not be a boolean. */
  readonly argument: Expression;
  readonly fields: readonly [FieldExpression, FieldExpression];
  /** The two fields as interned strings. */
  readonly columns: readonly [Column, Column];
  /**
   * The group table, the side table and the second field's dictionary. Resetting any of them invalidates the seen
   * pairs.
   */
  readonly sources: readonly Pick<GroupTable, "resetCount">[];
  /** Fast check in the first field's dictionary. Most strings keep appearing with the same second string. */
  readonly newPairs: NewPairs | undefined;
}

export class SeenPairs implements SideTableSteps {
  readonly #batch: Batch;
  readonly #seen: SeenFields;
  readonly #memo: KeyMemo;
  readonly #pairs: Column;
  /** Group row addresses, indexed by row. */
  readonly #groups: Address;
  readonly #compute: (count: number, rows: number) => void;
  readonly #steps: readonly Step[];
  readonly #sideSteps: SideTableSteps;
  readonly #found: Address;
  readonly #missedRows: Address;
  readonly #missedIndexes: Address;
  readonly #selection: Address;
  #rows = 0;
  #resetCount = -1;

  /**
   * `compile` builds the steps for rows with new pairs. It must compile the argument with the compiler that it
   * receives.
   */
  constructor(
    batch: Batch,
    seen: SeenFields,
    memo: KeyMemo,
    compile: (compiler: ExpressionCompiler) => SideTableSteps,
  ) {
    this.#batch = batch;
    this.#seen = seen;
    this.#memo = memo;
    this.#pairs = batch.newColumn("i64");
    this.#groups = batch.newList();
    this.#found = batch.newList();
    this.#missedRows = batch.newList();
    this.#missedIndexes = batch.newList();
    this.#selection = batch.newList();
    const argument = batch.newColumn(seen.argument.type);
    this.#compute = compileForSelection(batch, seen, argument);
    const compiler = new ExpressionCompiler(batch, { column: () => argument });
    compiler.define(seen.argument, argument);
    this.#sideSteps = compile(compiler);
    this.#steps = compiler.takeSteps();
  }

  captureGroups(count: number, rows: number): void {
    const { kernels, selection, groups } = this.#batch;
    kernels.call.scatterGroups(selection, groups, count, this.#groups);
    this.#rows = rows;
  }

  fill(count: number): void {
    this.#clearIfStale();
    const { kernels, selection, groups } = this.#batch;
    const { call, memory } = kernels;
    const { address } = this.#memo;
    const { vector } = this.#pairs;
    const rowGroups = this.#groups;
    const [found, missedRows, missedIndexes] = [this.#found, this.#missedRows, this.#missedIndexes];
    const missed = this.#listMissed(count);
    if (missed === 0) return;
    call.copyMemory(this.#selection, selection, count * 4);
    call.copyMemory(selection, missedRows, missed * 4);
    call.gatherGroups(rowGroups, selection, missed, groups);
    this.#compute(missed, this.#rows);
    for (const step of this.#steps) step(this.#rows, noFailures());
    this.#sideSteps.captureGroups(missed, this.#rows);
    this.#sideSteps.fill(missed);
    // Any nonzero value marks a pair as seen.
    memory.bytes.fill(1, groups, groups + missed * 4);
    call.fillKeyMemo(address, rowGroups, vector, found, missedRows, missedIndexes, groups, missed);
    call.copyMemory(selection, this.#selection, count * 4);
  }

  /** Lists the rows whose pair may be new to their group, and returns their count. */
  #listMissed(count: number): number {
    const { kernels, selection } = this.#batch;
    const { call } = kernels;
    const { columns, newPairs } = this.#seen;
    const [first, second] = columns;
    const { address } = this.#memo;
    const { vector } = this.#pairs;
    const rowGroups = this.#groups;
    const [found, rows, indexes] = [this.#found, this.#missedRows, this.#missedIndexes];
    const pairs = { others: second.vector, groups: rowGroups, generation: this.#resetCount, count };
    const changed = newPairs?.(pairs, { rows, indexes });
    if (changed === 0) return 0;
    call.pairStrings(first.vector, second.vector, vector, this.#rows);
    return changed === undefined
      ? call.probeKeyMemo(address, rowGroups, vector, selection, count, found, rows, indexes)
      : call.reprobeMissed(address, rowGroups, vector, found, rows, indexes, 0, changed);
  }

  #clearIfStale(): void {
    const resetCount = this.#seen.sources.reduce((sum, source) => sum + source.resetCount, 0);
    if (resetCount !== this.#resetCount) this.#memo.reset();
    this.#resetCount = resetCount;
  }
}

/**
 * Compiles a function that evaluates the argument on the `count` selected rows, as a separate batch. It sets the other
 * rows of `out` to NULL.
 */
function compileForSelection(batch: Batch, seen: SeenFields, out: Column): (count: number, rows: number) => void {
  const { call, memory } = batch.kernels;
  const subBatch = new Batch(batch.kernels);
  const copies = seen.columns.map((from) => ({ from, to: subBatch.newColumn(from.type) }));
  const compiler = new ExpressionCompiler(subBatch, {
    column: (name) => {
      const copy = copies[seen.fields.findIndex((field) => field.name === name)];
      assert(copy !== undefined, `the aggregate's argument reads the field ${name}`);
      return copy.to;
    },
  });
  const computed = compiler.compile(seen.argument);
  const steps = compiler.takeSteps();
  return (count, rows) => {
    for (const { from, to } of copies) call.gatherWide(from.vector, batch.selection, count, to.vector);
    memory.bytes.fill(1, subBatch.live, subBatch.live + count);
    for (const step of steps) step(count, noFailures());
    call.scatterWide(computed.vector, batch.selection, count, out.vector, rows);
  };
}
