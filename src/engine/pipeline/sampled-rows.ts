/**
 * Late materialization for samples. A condition such as `_level = 'error' OR _offset % 100 = 0` reads few fields and rejects most
 * records. It is evaluated first, and the other fields are parsed only for the records that pass.
 */

import type { Batch } from "../batches/batch.js";
import { noFailures, type Step } from "../batches/step.js";
import { RECORD_OFFSET } from "../formats/canonical/canonical-fields.js";
import type { Address } from "../kernels/kernel-exports.js";
import { BATCH_ROWS } from "../kernels/layout.js";
import { conjunctsOf } from "../operators/conditions.js";
import { fieldsOf } from "../operators/dictionaries/string-uses.js";
import { ExpressionCompiler, type FieldSource } from "../operators/expressions.js";
import { SavedRows } from "../operators/saved-rows.js";
import { type Expression, inputOrderLimit, type MapPlan } from "../plan.js";

const hasOffsetModulo = (expression: Expression): boolean =>
  expression.kind === "call" &&
  (expression.function === "mod"
    ? fieldsOf(expression).some(({ name }) => name === RECORD_OFFSET)
    : expression.arguments.some(hasOffsetModulo));

const fieldCountOf = (expression: Expression): number => new Set(fieldsOf(expression).map(({ name }) => name)).size;

/**
 * Only `FROM records()` qualifies, because other scans count the failures in the records that they reject. Of several conditions,
 * it returns the one with the fewest fields.
 */
export function sampleConditionOf(plan: MapPlan): Expression | undefined {
  const isPlain = (plan.code ?? plan.unnests ?? plan.input?.files ?? inputOrderLimit(plan)) === undefined;
  return isPlain && plan.withUnparsed === true && plan.countsNearMisses !== true
    ? conjunctsOf(plan.filter)
        .filter(hasOffsetModulo)
        .sort((left, right) => fieldCountOf(left) - fieldCountOf(right))[0]
    : undefined;
}

export class SampledRows {
  readonly #batch: Batch;
  readonly #unparsed: SavedRows;
  /** One byte per row, which is 1 if it passes. */
  readonly #chosen: Address;
  readonly #condition: Address;
  readonly #steps: readonly Step[];

  constructor(batch: Batch, fields: FieldSource, condition: Expression) {
    const compiler = new ExpressionCompiler(batch, fields);
    this.#batch = batch;
    this.#unparsed = new SavedRows(batch);
    this.#chosen = batch.kernels.memory.allocate(BATCH_ROWS).address;
    this.#condition = compiler.compile(condition).vector;
    this.#steps = compiler.takeSteps();
  }

  /** Call it before the rows are parsed. */
  save(rows: number): void {
    this.#unparsed.save(rows);
  }

  /** Call it after the condition's fields are parsed. The sampled plans evaluate it again, and report its failures. */
  choose(rows: number): void {
    const { call } = this.#batch.kernels;
    const failures = noFailures();
    for (const step of this.#steps) step(rows, failures);
    call.copyMemory(this.#chosen, this.#batch.live, rows);
    call.keepTrue(this.#condition, this.#chosen, rows);
  }

  /** Leaves only the chosen rows in the batch, unparsed, and returns their number. */
  keepChosen(rows: number): number {
    const { kernels, lines, records, joinedTexts, joinedRaws } = this.#batch;
    this.#unparsed.restore(rows);
    const { bytes } = kernels.memory;
    const chosen = bytes.subarray(this.#chosen, this.#chosen + rows);
    let count = 0;
    // An entry is two words.
    const words = new Int32Array(bytes.buffer);
    const starts = [lines, records, joinedTexts, joinedRaws].map((address) => address / Int32Array.BYTES_PER_ELEMENT);
    for (let row = 0; row < rows; row += 1) {
      if (chosen[row] === 0) continue;
      for (const start of starts) {
        words[start + 2 * count] = words[start + 2 * row] ?? 0;
        words[start + 2 * count + 1] = words[start + 2 * row + 1] ?? 0;
      }
      count += 1;
    }
    return count;
  }
}
