/**
 * The arithmetic operators. Integer overflow is an error. `/` divides as doubles, so 5 / 2 is 2.5 and 1 / 0 is
 * infinite. `%` takes the sign of its left operand, and is NULL for an integer divisor of zero. Timestamps and
 * intervals are integers in microseconds.
 */

import { fitsI64 } from "../../../base/fits-i64.js";
import type { Value } from "../../../job/result.js";
import { ScalarError } from "../../errors/scalar-error.js";
import type { ValueType } from "../../plan.js";
import type { ScalarFunction } from "../scalar-function.js";
import { exactly, kernelFunction, sameType } from "./define-function.js";

function checked(result: bigint, shown: string): bigint {
  if (fitsI64(result)) return result;
  throw new ScalarError("overflow", `${shown} does not fit in a 64-bit integer; cast one side to DOUBLE`);
}

interface Operation {
  readonly name: string;
  readonly symbol: string;
  onIntegers(left: bigint, right: bigint): bigint | null;
  onDoubles(left: number, right: number): number;
}

const OPERATIONS: readonly Operation[] = [
  { name: "add", symbol: "+", onIntegers: (left, right) => left + right, onDoubles: (left, right) => left + right },
  { name: "sub", symbol: "-", onIntegers: (left, right) => left - right, onDoubles: (left, right) => left - right },
  { name: "mul", symbol: "*", onIntegers: (left, right) => left * right, onDoubles: (left, right) => left * right },
  {
    name: "mod",
    symbol: "%",
    onIntegers: (left, right) => (right === 0n ? null : left % right),
    onDoubles: (left, right) => left % right,
  },
];

function evaluateOperation(operation: Operation, left: Value, right: Value): Value {
  if (typeof left === "bigint" && typeof right === "bigint") {
    const result = operation.onIntegers(left, right);
    return result === null ? null : checked(result, `${left} ${operation.symbol} ${right}`);
  }
  if (typeof left === "number" && typeof right === "number") return operation.onDoubles(left, right);
  return null;
}

/** Returns the result type when timestamps or intervals are involved. Otherwise both operands have one type. */
function operationType(name: string, [left = "i64", right = "i64"]: readonly ValueType[]): ValueType {
  if (name === "sub" && left === "timestamp" && right === "timestamp") return "interval";
  if (left === "timestamp" || right === "timestamp") return "timestamp";
  if (left === "interval" || right === "interval") return "interval";
  return left;
}

/** Adding 0 turns -0 into 0. Grouping does the same, so the sign of a zero must not affect a result. */
const divide: ScalarFunction = kernelFunction("div", exactly("f64", "f64"), "f64", ([left = null, right = null]) =>
  typeof left === "number" && typeof right === "number" ? left / (right + 0) : null,
);

/** `//` on integers: rounds toward zero, and is NULL for a zero divisor. */
const divideWhole: ScalarFunction = kernelFunction("int_div", sameType(2, 2), "i64", ([left = null, right = null]) => {
  if (typeof left !== "bigint" || typeof right !== "bigint" || right === 0n) return null;
  return checked(left / right, `${left} // ${right}`);
});

const negate: ScalarFunction = kernelFunction(
  "neg",
  sameType(1, 1),
  ([operand = "i64"]) => operand,
  ([operand = null]) => {
    if (typeof operand === "bigint") return checked(-operand, `-(${operand})`);
    return typeof operand === "number" ? -operand : null;
  },
);

export const ARITHMETIC: readonly ScalarFunction[] = [
  ...OPERATIONS.map(
    (operation): ScalarFunction =>
      kernelFunction(
        operation.name,
        sameType(2, 2),
        (types) => operationType(operation.name, types),
        ([left = null, right = null]) => evaluateOperation(operation, left, right),
      ),
  ),
  divide,
  divideWhole,
  negate,
];
