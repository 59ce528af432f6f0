/** Compiles `= <> < <= > >=`, IN and IS NULL. */

import { assert } from "../../../base/assert.js";
import type { Column } from "../../batches/batch.js";
import type { CompareKernel } from "../../kernels/kernel-types.js";
import { COMPARISON } from "../../kernels/layout.js";
import type { CallExpression, ValueType } from "../../plan.js";
import { groupable } from "../group-lookup.js";
import { literalValue } from "../literals.js";
import { addColumn, argumentOf, type CallCompiler, type Compilation, callOf, unaryKernel } from "./call-compiler.js";
import { storeList } from "./stored-lists.js";

function comparisonKernel(compiler: Compilation, type: ValueType): CompareKernel {
  const { call } = compiler.batch.kernels;
  switch (type) {
    case "string":
      return call.compareStrings;
    case "f64":
      return call.compareDoubles;
    case "bool":
      return call.compareBools;
    default:
      return call.compareIntegers;
  }
}

const comparison =
  (operator: number): CallCompiler =>
  (compiler, call) => {
    const left = compiler.compile(argumentOf(call, 0));
    const right = compiler.compile(argumentOf(call, 1));
    const compare = comparisonKernel(compiler, left.type);
    return addColumn(compiler, "bool", (out, rows) => compare(operator, left.vector, right.vector, out, rows));
  };

/** Compiles `in(x, a, b, …)` to a list lookup if all candidates are literals, and otherwise to `x = a OR x = b …`. */
function compileIn(compiler: Compilation, call: CallExpression): Column {
  const { batch } = compiler;
  const kernels = batch.kernels.call;
  const [subject, ...candidates] = call.arguments;
  assert(subject !== undefined && candidates.length > 0, "IN has a subject and a list");
  const literals = candidates.filter((candidate) => candidate.kind === "literal");
  if (subject.type === "bool" || literals.length < candidates.length) {
    return compiler.compile(
      callOf("or", "bool", ...candidates.map((candidate) => callOf("eq", "bool", subject, candidate))),
    );
  }
  const column = groupable(compiler, compiler.compile(subject));
  const list = storeList(batch, literals.map(literalValue));
  const search = column.type === "string" ? kernels.stringsIn : kernels.integersIn;
  return addColumn(compiler, "bool", (out, rows) => search(column.vector, list, out, rows));
}

export const COMPARISONS: Readonly<Record<string, CallCompiler>> = {
  eq: comparison(COMPARISON.eq),
  ne: comparison(COMPARISON.ne),
  lt: comparison(COMPARISON.lt),
  le: comparison(COMPARISON.le),
  gt: comparison(COMPARISON.gt),
  ge: comparison(COMPARISON.ge),
  in: compileIn,
  is_null: unaryKernel("testNull"),
};
