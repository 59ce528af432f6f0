/** Mathematical functions. A result that is undefined, such as the square root of -1, is NULL. */

import type { Value } from "../../../job/result.js";
import { ScalarError } from "../../errors/scalar-error.js";
import type { ScalarFunction } from "../scalar-function.js";
import { documented, inKernels, kernelFunction, sameType, strictFunction } from "./define-function.js";

/** The decimal exponent of the largest double. */
const MAX_DIGITS = 308;
const MAX_INTEGER_DIGITS = 19n;

/** Returns the nearest double, which `10 ** exponent` is not always, or at most the largest finite power. */
export const powerOfTen = (exponent: number): number => Number(`1e${Math.min(MAX_DIGITS, exponent)}`);

/** Rounds half away from zero, as DuckDB does. Never returns -0. */
function roundTo(value: number, digits: number): number {
  const scale = powerOfTen(Math.abs(digits));
  const scaled = digits < 0 ? value / scale : value * scale;
  if (!Number.isFinite(scaled)) return value;
  const rounded = Math.sign(scaled) * Math.round(Math.abs(scaled));
  return (digits < 0 ? rounded * scale : rounded / scale) + 0;
}

/** Rounds half away from zero to a multiple of 10, 100 and so on. Nonnegative `digits` leave an integer unchanged. */
function roundInteger(value: bigint, digits: bigint): bigint {
  if (digits >= 0n) return value;
  if (digits < -MAX_INTEGER_DIGITS) return 0n;
  const unit = 10n ** -digits;
  const half = value < 0n ? -unit / 2n : unit / 2n;
  const rounded = ((value + half) / unit) * unit;
  if (BigInt.asIntN(64, rounded) === rounded) return rounded;
  throw new ScalarError("overflow", `round(${value}, ${digits}) does not fit in a 64-bit integer`);
}

function greatestCommonDivisor(left: bigint, right: bigint): bigint {
  let [divisor, rest] = [left, right];
  while (rest !== 0n) [divisor, rest] = [rest, divisor % rest];
  return divisor < 0n ? -divisor : divisor;
}

function checked(name: string, value: bigint): bigint {
  if (BigInt.asIntN(64, value) === value) return value;
  throw new ScalarError("overflow", `the result of ${name}() does not fit in a 64-bit integer`);
}

function leastCommonMultiple(left: bigint, right: bigint): bigint {
  if (left === 0n || right === 0n) return 0n;
  const multiple = (left / greatestCommonDivisor(left, right)) * right;
  return checked("lcm", multiple < 0n ? -multiple : multiple);
}

/** The largest n whose factorial fits in 64 bits. */
const MAX_FACTORS = 20n;

function factorial(count: bigint): bigint | null {
  if (count < 0n) return null;
  if (count > MAX_FACTORS) throw new ScalarError("overflow", `factorial(${count}) does not fit in a 64-bit integer`);
  let product = 1n;
  for (let factor = 2n; factor <= count; factor += 1n) product *= factor;
  return product;
}

/** Turns an undefined result into NULL, unless an argument was already NaN. Turns -0, as from ceil(-0.5), into 0. */
const numberOrNull = (value: number, hasNaNArgument: boolean): Value =>
  Number.isNaN(value) && !hasNaNArgument ? null : value + 0;

/** Defines and documents a function of one number. */
const onNumber = (
  name: string,
  description: string,
  [example, value]: readonly [argument: string, value: string],
  compute: (value: number) => number,
  ...synonyms: readonly string[]
): ScalarFunction =>
  documented(
    [`${name}(x)`, description, `${name}(${example})`, value],
    strictFunction(name, ["f64"], "f64", (number) => numberOrNull(compute(number), Number.isNaN(number))),
    ...synonyms,
  );

const absolute: ScalarFunction = kernelFunction(
  "abs",
  sameType(1, 1, ["i64", "f64"]),
  ([operand = "i64"]) => operand,
  ([value = null]) => {
    if (typeof value === "number") return Math.abs(value);
    if (typeof value !== "bigint") return null;
    if (value === -(2n ** 63n)) throw new ScalarError("overflow", `abs(${value}) does not fit in a 64-bit integer`);
    return value < 0n ? -value : value;
  },
);

const logarithm = (value: number): number => (value > 0 ? Math.log10(value) : Number.NaN);

/** In `log(b, x)`, the base comes first, as in DuckDB. */
function logarithmTo(base: number, value: number): number {
  const result = logarithm(value) / logarithm(base);
  return base === 1 ? Number.NaN : result;
}

const DEGREES = 180 / Math.PI;

const TRIGONOMETRY: readonly ScalarFunction[] = [
  onNumber("sin", "The sine of an angle in radians.", ["0", "0"], Math.sin),
  onNumber("cos", "The cosine of an angle in radians.", ["0", "1"], Math.cos),
  onNumber("tan", "The tangent of an angle in radians.", ["0", "0"], Math.tan),
  onNumber("cot", "The cotangent of an angle in radians. NULL for 0.", ["pi() / 4", "1.0000000000000002"], (value) =>
    value === 0 ? Number.NaN : 1 / Math.tan(value),
  ),
  onNumber("asin", "The arcsine, in radians.", ["0", "0"], Math.asin),
  onNumber("acos", "The arccosine, in radians.", ["1", "0"], Math.acos),
  onNumber("atan", "The arctangent, in radians.", ["0", "0"], Math.atan),
  documented(
    ["atan2(y, x)", "The angle of the point (x, y), in radians.", "degrees(atan2(1, 1))", "45"],
    strictFunction("atan2", ["f64", "f64"], "f64", (y, x) => Math.atan2(y + 0, x + 0) + 0),
  ),
  onNumber("sinh", "The hyperbolic sine.", ["0", "0"], Math.sinh),
  onNumber("cosh", "The hyperbolic cosine.", ["0", "1"], Math.cosh),
  onNumber("tanh", "The hyperbolic tangent.", ["0", "0"], Math.tanh),
  onNumber("asinh", "The inverse of `sinh`.", ["0", "0"], Math.asinh),
  onNumber("acosh", "The inverse of `cosh`.", ["1", "0"], Math.acosh),
  onNumber("atanh", "The inverse of `tanh`.", ["0", "0"], Math.atanh),
  onNumber("degrees", "Converts radians to degrees.", ["pi()", "180"], (value) => value * DEGREES),
  onNumber("radians", "Converts degrees to radians.", ["180", "3.141592653589793"], (value) => value / DEGREES),
  documented(
    ["pi()", "The number π.", "pi()", "3.141592653589793"],
    strictFunction("pi", [], "f64", () => Math.PI),
  ),
];

export const MATHEMATICS: readonly ScalarFunction[] = [
  documented(["abs(x)", "The absolute value.", "abs(-5)", "5"], absolute),
  inKernels(onNumber("floor", "Rounds down.", ["-1.5", "-2"], Math.floor)),
  inKernels(onNumber("ceil", "Rounds up.", ["1.2", "2"], Math.ceil, "ceiling")),
  inKernels(onNumber("trunc", "Rounds toward zero.", ["-1.5", "-1"], Math.trunc)),
  documented(
    [
      "round(x [, digits])",
      "Rounds to a number of decimal places. Negative values round to tens, hundreds and so on.",
      "round(2.345, 2)",
      "2.35",
    ],
    inKernels(
      strictFunction("round", ["f64", "i64"], "f64", (value, digits = 0n) => roundTo(value, Number(digits)), 1),
    ),
  ),
  strictFunction("round_integer", ["i64", "i64"], "i64", roundInteger),
  onNumber("even", "Rounds away from zero to an even number.", ["2.1", "4"], (value) => {
    const whole = Math.ceil(Math.abs(value));
    return Math.sign(value) * (whole % 2 === 0 ? whole : whole + 1);
  }),
  documented(
    ["sign(x)", "The sign: -1, 0 or 1.", "sign(-2.5)", "-1"],
    strictFunction("sign", ["f64"], "i64", (value) => BigInt(Math.sign(value) || 0)),
  ),
  onNumber("sqrt", "The square root. NULL for a negative number.", ["16", "4"], Math.sqrt),
  onNumber("cbrt", "The cube root.", ["27", "3"], Math.cbrt),
  onNumber("exp", "e to the power of x.", ["0", "1"], Math.exp),
  documented(
    ["power(x, y)", "x to the power of y.", "power(2, 10)", "1024"],
    strictFunction("power", ["f64", "f64"], "f64", (base, exponent) =>
      numberOrNull((base + 0) ** exponent, Number.isNaN(base) || Number.isNaN(exponent)),
    ),
    "pow",
  ),
  onNumber("ln", "The natural logarithm. NULL unless x is positive.", ["exp(2)", "2"], (value) =>
    value > 0 ? Math.log(value) : Number.NaN,
  ),
  onNumber("log10", "The base-10 logarithm.", ["1000", "3"], logarithm),
  onNumber("log2", "The base-2 logarithm.", ["8", "3"], (value) => (value > 0 ? Math.log2(value) : Number.NaN)),
  documented(
    ["log([base,] x)", "The logarithm to a base, which defaults to 10.", "log(2, 8)", "3"],
    strictFunction(
      "log",
      ["f64", "f64"],
      "f64",
      (first, second?: number) =>
        numberOrNull(
          second === undefined ? logarithm(first) : logarithmTo(first, second),
          Number.isNaN(first) || Number.isNaN(second),
        ),
      1,
    ),
  ),
  documented(
    ["gcd(a, b)", "The greatest common divisor.", "gcd(12, 18)", "6"],
    strictFunction("gcd", ["i64", "i64"], "i64", (left, right) => checked("gcd", greatestCommonDivisor(left, right))),
    "greatest_common_divisor",
  ),
  documented(
    ["lcm(a, b)", "The least common multiple.", "lcm(4, 6)", "12"],
    strictFunction("lcm", ["i64", "i64"], "i64", leastCommonMultiple),
    "least_common_multiple",
  ),
  documented(
    ["factorial(n)", "The factorial, for n up to 20.", "factorial(5)", "120"],
    strictFunction("factorial", ["i64"], "i64", factorial),
  ),
  documented(
    ["isnan(x)", "Whether x is NaN.", "isnan(0 / 0)", "true"],
    strictFunction("isnan", ["f64"], "bool", (value) => Number.isNaN(value)),
  ),
  documented(
    ["isinf(x)", "Whether x is infinite.", "isinf(1 / 0)", "true"],
    strictFunction("isinf", ["f64"], "bool", (value) => Math.abs(value) === Number.POSITIVE_INFINITY),
  ),
  documented(
    ["isfinite(x)", "Whether x is neither NaN nor infinite.", "isfinite(1 / 0)", "false"],
    strictFunction("isfinite", ["f64"], "bool", (value) => Number.isFinite(value)),
  ),
  ...TRIGONOMETRY,
];
