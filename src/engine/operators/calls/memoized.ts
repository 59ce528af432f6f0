/**
 * Memoized evaluation for functions without a kernel. The JavaScript implementation runs once per distinct argument
 * list, because log values such as user agents, hosts and days repeat heavily. The results live in a dedicated group
 * table, so a row whose arguments were seen before creates no JavaScript values.
 *
 * Evaluating such functions only over group keys, after the scan, would rule out `WHERE is_bot(user_agent)`.
 */

import type { Value } from "../../../job/result.js";
import type { Batch, Column } from "../../batches/batch.js";
import type { ScanFailures } from "../../batches/step.js";
import { PlanError } from "../../errors/plan-error.js";
import { checkStringLength } from "../../errors/scalar-error.js";
import { isPlaceholder } from "../../formats/inference/token-classes.js";
import { scalarFunction } from "../../functions/catalog.js";
import { callTypesOf } from "../../functions/element-function.js";
import { literalValue } from "../../functions/literal-value.js";
import type { CallTypes, ScalarFunction } from "../../functions/scalar-function.js";
import { GroupTable } from "../../kernels/group-table.js";
import type { VectorAddress } from "../../kernels/kernel-exports.js";
import { RESULT, RESULT_FLAG } from "../../kernels/layout.js";
import type { LinearMemory, Region } from "../../kernels/linear-memory.js";
import { KeyReader } from "../../partial/key-reader.js";
import { type RowSchema, rowSchema } from "../../partial/row-schema.js";
import type { CallExpression } from "../../plan.js";
import { compileGroupLookup, type GroupLookup } from "../group-lookup.js";
import type { Compilation } from "./call-compiler.js";
import { MemoLimit } from "./memo-limit.js";

/** The memo is cleared when its result strings exceed this size. */
const MAX_TEXT_BYTES = 16 * 1024 * 1024;
const SLOT_SEED = 0x9e37_79b9_7f4a_7c15n;

/** `inputs` replaces the columns of the arguments that are not literals. */
export function compileMemoized(compiler: Compilation, call: CallExpression, inputs?: readonly Column[]): Column {
  const definition = scalarFunction(call.function);
  if (definition === undefined) {
    throw new PlanError(
      "unsupported-function",
      `The function ${call.function} is not supported in per-row expressions`,
    );
  }
  const { batch } = compiler;
  compiler.memoized?.push(call);
  const varying = call.arguments.filter((argument) => argument.kind !== "literal");
  const columns = varying.map((argument, index) => inputs?.[index] ?? compiler.compile(argument));
  const table = new GroupTable(batch.kernels, RESULT.accumulatorBytes, SLOT_SEED);
  const schema = {
    ...rowSchema(
      varying.map((argument) => argument.type),
      [],
    ),
    accumulatorBytes: RESULT.accumulatorBytes,
  };
  const lookup = compileGroupLookup(compiler, table, columns, batch.selection);
  const out = batch.newColumn(call.type);
  const results = new MemoizedResults(batch, table, schema, call, definition);
  compiler.addStep((rows, failures) => results.fill(rows, failures, lookup, out));
  return out;
}

/**
 * Compiles a call of one string whose kernel handles only the usual values. `usual` fills `out`, copies the other strings
 * to `rest` and returns their count. Those are memoized.
 */
export function compileWithRest(
  compiler: Compilation,
  call: CallExpression,
  usual: (out: VectorAddress, rest: VectorAddress, rows: number) => number,
): Column {
  const { batch } = compiler;
  const [out, rest] = [batch.newColumn(call.type), batch.newColumn("string")];
  let restRows = 0;
  compiler.addStep((rows) => {
    restRows = usual(out.vector, rest.vector, rows);
  });
  const ifNeeded: Compilation = {
    batch,
    compile: () => rest,
    addStep: (step) => compiler.addStep((rows, failures) => (restRows === 0 ? undefined : step(rows, failures))),
  };
  const others = compileMemoized(ifNeeded, call);
  ifNeeded.addStep((rows) => batch.kernels.call.coalesceWide(out.vector, others.vector, out.vector, rows));
  return out;
}

class MemoizedResults {
  readonly #batch: Batch;
  readonly #table: GroupTable;
  readonly #schema: RowSchema;
  readonly #definition: ScalarFunction;
  readonly #types: CallTypes;
  /** Each argument is a constant or the index of a key column. */
  readonly #arguments: readonly ({ readonly constant: Value } | { readonly key: number })[];
  readonly #texts: StringArena;
  readonly #limit = new MemoLimit();

  constructor(batch: Batch, table: GroupTable, schema: RowSchema, call: CallExpression, definition: ScalarFunction) {
    this.#batch = batch;
    this.#table = table;
    this.#schema = schema;
    this.#definition = definition;
    this.#types = callTypesOf(call);
    let key = -1;
    this.#arguments = call.arguments.map((argument) => {
      if (argument.kind === "literal") return { constant: literalValue(argument) };
      key += 1;
      return { key };
    });
    this.#texts = new StringArena(batch.kernels.memory);
  }

  /** Fills `out` for the live rows of the batch. */
  fill(rows: number, failures: ScanFailures, lookup: GroupLookup, out: Column): void {
    const { live, selection, groups, sources } = this.#batch;
    const { call } = this.#batch.kernels;
    const isFull = this.#table.rowCount > this.#limit.results && !this.#limit.grow();
    if (isFull || this.#texts.usedBytes > MAX_TEXT_BYTES) {
      this.#table.reset();
      this.#texts.reset();
    }
    const count = call.selectLive(live, rows, selection);
    if (count > 0) lookup(count);
    const uncomputed = call.listUncomputed(groups, count, sources);
    this.#limit.record(count, count - uncomputed);
    if (uncomputed > 0) this.#compute(sources, uncomputed);
    const isBool = out.type === "bool" ? 1 : 0;
    const malformed = call.loadMemoizedResults(groups, 0, selection, count, isBool, out.vector, rows);
    failures.malformedFields += malformed;
  }

  #compute(list: number, count: number): void {
    const { memory } = this.#batch.kernels;
    const rows = Array.from({ length: count }, (_, index) => memory.view.getUint32(list + index * 4, true));
    // Evaluate all rows before storing any result, because storing may grow the memory and invalidate the reader's
    // views.
    const keys = new KeyReader(this.#batch.kernels, this.#schema);
    let length = 0;
    const results = rows.map((row) => {
      const result = this.#evaluate(row, keys);
      if (typeof result.value === "string") length += result.value.length;
      checkStringLength(this.#definition.name, length, count);
      return result;
    });
    rows.forEach((row, index) => {
      const { value, isMalformed } = results[index] ?? { value: null, isMalformed: false };
      this.#store(row, value);
      const flags =
        RESULT_FLAG.known | (value === null ? RESULT_FLAG.isNull : 0) | (isMalformed ? RESULT_FLAG.malformed : 0);
      memory.view.setUint32(row + RESULT.flags, flags, true);
    });
  }

  #evaluate(row: number, keys: KeyReader): { readonly value: Value; readonly isMalformed: boolean } {
    const values = this.#arguments.map((argument) =>
      "key" in argument ? keys.keyValue(row, argument.key) : argument.constant,
    );
    const value = this.#definition.evaluate(values, this.#types);
    return { value, isMalformed: value === null && isMalformed(this.#definition.name, values[0]) };
  }

  #store(row: number, result: Value): void {
    const at = row + RESULT.value;
    if (typeof result === "string") {
      const { address, length } = this.#texts.store(result);
      const { view } = this.#batch.kernels.memory;
      view.setUint32(at, address, true);
      view.setUint32(at + 4, length, true);
      return;
    }
    const { view } = this.#batch.kernels.memory;
    if (typeof result === "bigint") view.setBigInt64(at, result, true);
    else if (typeof result === "number") view.setFloat64(at, result, true);
    else if (typeof result === "boolean") view.setBigUint64(at, result ? 1n : 0n, true);
  }
}

/** Whether a NULL result means that a conversion failed. A placeholder such as `n/a` is not a malformed quantity. */
function isMalformed(conversion: string, value: Value | undefined): boolean {
  if (value === null || value === undefined) return false;
  return (
    conversion === "cast" ||
    (["quantity", "written_time", "time_of_day"].includes(conversion) && !isPlaceholder(String(value)))
  );
}

const ARENA_BLOCK_BYTES = 256 * 1024;
/** Maximum UTF-8 size of one UTF-16 code unit. */
const MAX_UNIT_BYTES = 3;

/** An arena for strings in kernel memory, freed all at once. */
class StringArena {
  readonly #memory: LinearMemory;
  readonly #regions: Region[] = [];
  #current = 0;
  #used = 0;
  usedBytes = 0;

  constructor(memory: LinearMemory) {
    this.#memory = memory;
  }

  store(text: string): { readonly address: number; readonly length: number } {
    const maxBytes = text.length * MAX_UNIT_BYTES;
    const address = this.#reserve(maxBytes);
    const length = this.#memory.texts.write(text, address, maxBytes, "utf8");
    this.#used -= maxBytes - length;
    this.usedBytes += length;
    return { address, length };
  }

  reset(): void {
    this.#current = 0;
    this.#used = 0;
    this.usedBytes = 0;
  }

  #reserve(length: number): number {
    while ((this.#regions[this.#current]?.sizeBytes ?? Number.POSITIVE_INFINITY) < this.#used + length) {
      this.#current += 1;
      this.#used = 0;
    }
    let region = this.#regions[this.#current];
    if (region === undefined) {
      region = this.#memory.allocate(Math.max(ARENA_BLOCK_BYTES, length));
      this.#regions.push(region);
    }
    const address = region.address + this.#used;
    this.#used += length;
    return address;
  }
}
