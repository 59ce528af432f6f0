/** Compiles `+ - * / // %` and unary minus. Timestamps and intervals are integers in microseconds. */

import type { Column } from "../../batches/batch.js";
import { PlanError } from "../../errors/plan-error.js";
import { OPERATION } from "../../kernels/layout.js";
import type { CallExpression } from "../../plan.js";
import { addColumn, argumentOf, type CallCompiler, type Compilation } from "./call-compiler.js";

const SYMBOLS = { add: "+", sub: "-", mul: "*", div: "//", mod: "%" } as const;

const operation =
  (name: keyof typeof SYMBOLS): CallCompiler =>
  (compiler, call) => {
    const left = compiler.compile(argumentOf(call, 0));
    const right = compiler.compile(argumentOf(call, 1));
    return calculate(compiler, name, left, right, call);
  };

/** `call` supplies the result type, and the function that an overflow is reported in. */
export function calculate(
  compiler: Compilation,
  name: keyof typeof SYMBOLS,
  left: Column,
  right: Column,
  call: CallExpression,
): Column {
  const { batch } = compiler;
  const kernels = batch.kernels.call;

  const operator = OPERATION[name];
  if (left.type === "f64")
    return addColumn(compiler, call.type, (out, rows) =>
      kernels.calculateDoubles(operator, left.vector, right.vector, out, rows),
    );
  return addColumn(compiler, call.type, (out, rows) => {
    const overflows = kernels.calculateIntegers(operator, left.vector, right.vector, batch.live, out, rows);
    if (overflows > 0) {
      const [operation, operand] = call.function === "abs" ? ["abs", "its argument"] : [SYMBOLS[name], "one side"];
      throw new PlanError(
        "overflow",
        `The result of ${operation} does not fit in a 64-bit integer in ${overflows} rows; cast ${operand} to DOUBLE`,
      );
    }
  });
}

function compileDivision(compiler: Compilation, call: CallExpression): Column {
  const left = compiler.compile(argumentOf(call, 0));
  const divisor = compiler.compile(argumentOf(call, 1));
  // Adding 0 turns -0 into 0, as grouping does.
  const right = calculate(compiler, "add", divisor, compiler.batch.constant("f64", 0), call);
  return calculate(compiler, "div", left, right, call);
}

/** Multiplies doubles by -1, so that negating 0 yields -0. Subtracts integers from 0. */
function compileNegation(compiler: Compilation, call: CallExpression): Column {
  const operand = compiler.compile(argumentOf(call, 0));
  if (operand.type === "f64") return calculate(compiler, "mul", compiler.batch.constant("f64", -1), operand, call);
  return calculate(compiler, "sub", compiler.batch.constant("i64", 0n), operand, call);
}

export const ARITHMETIC: Readonly<Record<string, CallCompiler>> = {
  add: operation("add"),
  sub: operation("sub"),
  mul: operation("mul"),
  mod: operation("mod"),
  div: compileDivision,
  int_div: operation("div"),
  neg: compileNegation,
};
