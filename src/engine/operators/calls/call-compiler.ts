/** Types and helpers for compiling scalar function calls to kernel calls. */

import type { Batch, Column } from "../../batches/batch.js";
import type { Step } from "../../batches/step.js";
import { PlanError } from "../../errors/plan-error.js";
import type { VectorAddress } from "../../kernels/kernel-exports.js";
import type { CallExpression, Expression, ValueType } from "../../plan.js";

/** A program under construction, to which call compilers add steps. */
export interface Compilation {
  readonly batch: Batch;
  /** Collects the calls that run in JavaScript, for `--explain`. */
  readonly memoized?: CallExpression[];
  /** Compiles another expression, and returns the column that holds its values. */
  compile(expression: Expression): Column;
  addStep(step: Step): void;
  /** Starts a separate program on the same batch, whose inputs the caller defines. */
  nested?(): Compilation & { define(expression: Expression, column: Column): void; takeSteps(): readonly Step[] };
}

/** Adds the steps that compute a call, and returns the result column. Throws a `PlanError` for unsupported types. */
export type CallCompiler = (compiler: Compilation, call: CallExpression) => Column;

/** Returns a new column, and adds the step that fills it. */
export function addColumn(
  compiler: Pick<Compilation, "batch" | "addStep">,
  type: ValueType,
  fill: (out: VectorAddress, rows: number) => void,
): Column {
  const column = compiler.batch.newColumn(type);
  compiler.addStep((rows) => fill(column.vector, rows));
  return column;
}

/** Compiles a function of one argument that a kernel computes directly. */
export const unaryKernel =
  (kernel: "notBools" | "testNull" | "secondsToTimes"): CallCompiler =>
  (compiler, call) => {
    const { vector } = compiler.compile(argumentOf(call, 0));
    return addColumn(compiler, call.type, (out, rows) => compiler.batch.kernels.call[kernel](vector, out, rows));
  };

/** Returns the argument at `index`. The binder has already checked the argument count. */
export function argumentOf(call: CallExpression, index: number): Expression {
  const argument = call.arguments[index];
  if (argument !== undefined) return argument;
  throw new Error(`Assertion failed: ${call.function} has an argument ${index}`);
}

/** Builds a call, for a function that is compiled in terms of others. */
export const callOf = (name: string, type: ValueType, ...parts: readonly Expression[]): CallExpression => ({
  kind: "call",
  type,
  function: name,
  arguments: parts,
});

export const integerOf = (value: bigint): Expression => ({ kind: "literal", type: "i64", value: String(value) });

export const textOf = (value: string): Expression => ({ kind: "literal", type: "string", value });

export function unsupportedTypes(call: CallExpression): PlanError {
  const types = call.arguments.map((argument) => argument.type).join(", ");
  return new PlanError(
    "unsupported-type",
    `${call.function}(${types}) → ${call.type} is not supported in per-row expressions`,
  );
}
