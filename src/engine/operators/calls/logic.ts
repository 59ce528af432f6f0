/** Compiles AND, OR, NOT, coalesce and CASE. */

import type { Column } from "../../batches/batch.js";
import type { KernelExports } from "../../kernels/kernel-exports.js";
import type { PairKernel } from "../../kernels/kernel-types.js";
import type { CallExpression } from "../../plan.js";
import { addColumn, argumentOf, type CallCompiler, type Compilation, unaryKernel } from "./call-compiler.js";

/** Left-folds a binary kernel over all arguments. */
const folded =
  (kernelOf: (call: KernelExports, first: Column) => PairKernel): CallCompiler =>
  (compiler, call) => {
    const [first, ...others] = call.arguments;
    if (first === undefined) throw new Error(`Assertion failed: ${call.function} has arguments`);
    let result = compiler.compile(first);
    const kernel = kernelOf(compiler.batch.kernels.call, result);
    for (const other of others) {
      const left = result;
      const right = compiler.compile(other);
      result = addColumn(compiler, call.type, (out, rows) => kernel(left.vector, right.vector, out, rows));
    }
    return result;
  };

/**
 * Compiles `case(condition, value, …, otherwise)` from the last branch to the first. Every branch is evaluated for
 * every row.
 */
function compileCase(compiler: Compilation, call: CallExpression): Column {
  const kernels = compiler.batch.kernels.call;
  const choose = call.type === "bool" ? kernels.chooseBools : kernels.chooseWide;
  let result = compiler.compile(argumentOf(call, call.arguments.length - 1));
  for (let at = call.arguments.length - 3; at >= 0; at -= 2) {
    const condition = compiler.compile(argumentOf(call, at));
    const value = compiler.compile(argumentOf(call, at + 1));
    const otherwise = result;
    result = addColumn(compiler, call.type, (out, rows) =>
      choose(condition.vector, value.vector, otherwise.vector, out, rows),
    );
  }
  return result;
}

function compileNearMatch(compiler: Compilation, call: CallExpression): Column {
  const { batch } = compiler;
  const [condition, before, after] = [0, 2, 3].map((index) => compiler.compile(argumentOf(call, index)).vector);
  const { markNearRows } = batch.kernels.call;
  return addColumn(compiler, "bool", (out, rows) =>
    markNearRows(condition ?? 0, before ?? 0, after ?? 0, batch.live, out, rows),
  );
}

export const LOGIC: Readonly<Record<string, CallCompiler>> = {
  and: folded((call) => call.andBools),
  or: folded((call) => call.orBools),
  not: unaryKernel("notBools"),
  case: compileCase,
  near_match: compileNearMatch,
  coalesce: folded((call, first) => (first.type === "bool" ? call.coalesceBools : call.coalesceWide)),
};
