/**
 * Compiles rounding, `abs`, `greatest` and `least`. Logarithms, powers and trigonometry have no kernels: a second
 * implementation would differ in the last bit, and a result would then depend on the phase that computes it.
 */

import type { Column } from "../../batches/batch.js";
import { powerOfTen } from "../../functions/scalar/mathematics.js";
import { DOUBLE_FUNCTION } from "../../kernels/layout.js";
import type { CallExpression, Expression } from "../../plan.js";
import { calculate } from "./arithmetic.js";
import { addColumn, argumentOf, type CallCompiler, type Compilation, callOf, integerOf } from "./call-compiler.js";
import { compileMemoized } from "./memoized.js";

const onDoubles =
  (name: keyof typeof DOUBLE_FUNCTION): CallCompiler =>
  (compiler, call) => {
    const { vector } = compiler.compile(argumentOf(call, 0));
    return addColumn(compiler, "f64", (out, rows) =>
      compiler.batch.kernels.call.mapDoubles(DOUBLE_FUNCTION[name], vector, out, rows),
    );
  };

function compileAbsolute(compiler: Compilation, call: CallExpression): Column {
  if (call.type === "f64") return onDoubles("abs")(compiler, call);
  const value = argumentOf(call, 0);
  const isNegative = callOf("lt", "bool", value, integerOf(0n));
  const sign = compiler.compile(callOf("case", "i64", isNegative, integerOf(-1n), integerOf(1n)));
  return calculate(compiler, "mul", compiler.compile(value), sign, call);
}

function compileRound(compiler: Compilation, call: CallExpression): Column {
  const digits = call.arguments[1] ?? integerOf(0n);
  if (digits.kind !== "literal" || digits.value === null) return compileMemoized(compiler, call);
  const scale = powerOfTen(Math.abs(Number(digits.value)));
  const [factor, divisor] = Number(digits.value) < 0 ? [1, scale] : [scale, 1];
  const { vector } = compiler.compile(argumentOf(call, 0));
  return addColumn(compiler, "f64", (out, rows) =>
    compiler.batch.kernels.call.roundDoubles(vector, factor, divisor, out, rows),
  );
}

/** The expression below doubles in size with each argument. */
const MAX_COMPARED = 5;

/** Compiles `greatest` or `least` as a CASE per argument. `isBetter` names the comparison. */
const extreme =
  (isBetter: "gt" | "lt"): CallCompiler =>
  (compiler, call) => {
    if (call.arguments.length > MAX_COMPARED) return compileMemoized(compiler, call);
    const better = (best: Expression, next: Expression): Expression =>
      callOf("case", call.type, callOf(isBetter, "bool", next, best), next, callOf("coalesce", call.type, best, next));
    return compiler.compile(call.arguments.reduce(better));
  };

export const MATHEMATICS: Readonly<Record<string, CallCompiler>> = {
  abs: compileAbsolute,
  floor: onDoubles("floor"),
  ceil: onDoubles("ceil"),
  trunc: onDoubles("trunc"),
  round: compileRound,
  greatest: extreme("gt"),
  least: extreme("lt"),
};
