/** Functions of numbers. Where a number has no value (the root of -1), it is NULL. */

import type { Value } from "../../../job/result.js";
import { ScalarError } from "../scalar-error.js";
import type { ScalarFunction } from "../scalar-function.js";
import { documented, onPresent } from "./lifted.js";

/** Of the largest double. */
const MAX_DIGITS = 308;
const MAX_INTEGER_DIGITS = 19n;

/** Half away from zero, as DuckDB rounds; never -0. */
function roundTo(value: number, digits: number): number {
  const bounded = Math.max(-MAX_DIGITS, Math.min(MAX_DIGITS, digits));
  // `10 ** n` is not always the nearest double.
  const scale = Number(`1e${Math.abs(bounded)}`);
  const scaled = bounded < 0 ? value / scale : value * scale;
  if (!Number.isFinite(scaled)) return value;
  const rounded = Math.sign(scaled) * Math.round(Math.abs(scaled));
  return (bounded < 0 ? rounded * scale : rounded / scale) + 0;
}

/** Half away from zero, to a multiple of ten, a hundred, …; behind the point an integer has nothing to round. */
function roundInteger(value: bigint, digits: bigint): bigint {
  if (digits >= 0n) return value;
  if (digits < -MAX_INTEGER_DIGITS) return 0n;
  const unit = 10n ** -digits;
  const half = value < 0n ? -unit / 2n : unit / 2n;
  const rounded = ((value + half) / unit) * unit;
  if (BigInt.asIntN(64, rounded) === rounded) return rounded;
  throw new ScalarError("overflow", `round(${value}, ${digits}) does not fit into a 64-bit integer`);
}

function greatestDivisor(left: bigint, right: bigint): bigint {
  let [divisor, rest] = [left, right];
  while (rest !== 0n) [divisor, rest] = [rest, divisor % rest];
  return divisor < 0n ? -divisor : divisor;
}

function fitting(name: string, value: bigint): bigint {
  if (BigInt.asIntN(64, value) === value) return value;
  throw new ScalarError("overflow", `the result of ${name}() does not fit into a 64-bit integer`);
}

function leastMultiple(left: bigint, right: bigint): bigint {
  if (left === 0n || right === 0n) return 0n;
  const multiple = (left / greatestDivisor(left, right)) * right;
  return fitting("lcm", multiple < 0n ? -multiple : multiple);
}

/** Of the largest factorial that is an integer of 64 bits. */
const MAX_FACTORS = 20n;

function factorial(count: bigint): bigint | null {
  if (count < 0n) return null;
  if (count > MAX_FACTORS) throw new ScalarError("overflow", `factorial(${count}) does not fit into a 64-bit integer`);
  let product = 1n;
  for (let factor = 2n; factor <= count; factor += 1n) product *= factor;
  return product;
}

/** NULL where a number has no value; what is computed of NaN, as of 0 / 0, stays that. -0, as of ceil(-0.5), is 0. */
const numberOrNull = (value: number, isOfNaN: boolean): Value => (Number.isNaN(value) && !isOfNaN ? null : value + 0);

/** A function of one number, with an example. */
const onNumber = (
  name: string,
  about: string,
  [example, value]: readonly [argument: string, value: string],
  compute: (value: number) => number,
  ...synonyms: readonly string[]
): ScalarFunction =>
  documented(
    [`${name}(x)`, about, `${name}(${example})`, value],
    onPresent(name, ["f64"], "f64", (number) => numberOrNull(compute(Number(number)), Number.isNaN(number))),
    ...synonyms,
  );

const MIN_I64 = -(2n ** 63n);

const absolute: ScalarFunction = {
  name: "abs",
  rule: { kind: "same", least: 1, most: 1, among: ["i64", "f64"] },
  resultType: ([operand = "i64"]) => operand,
  evaluate: ([value = null]) => {
    if (typeof value === "number") return Math.abs(value);
    if (typeof value !== "bigint") return null;
    if (value === MIN_I64) throw new ScalarError("overflow", `abs(${value}) does not fit into a 64-bit integer`);
    return value < 0n ? -value : value;
  },
  inKernels: false,
};

const logarithm = (value: number): number => (value > 0 ? Math.log10(value) : Number.NaN);

/** Of `log(b, x)` the first is the base, as DuckDB has it. */
function logarithmTo(base: number, value: number): number {
  const result = logarithm(value) / logarithm(base);
  return base === 1 ? Number.NaN : result;
}

const DEGREES = 180 / Math.PI;

const TRIGONOMETRY: readonly ScalarFunction[] = [
  onNumber("sin", "The sine of an angle in radians.", ["0", "0"], Math.sin),
  onNumber("cos", "The cosine of an angle in radians.", ["0", "1"], Math.cos),
  onNumber("tan", "The tangent of an angle in radians.", ["0", "0"], Math.tan),
  onNumber("cot", "The cotangent of an angle in radians; NULL of 0.", ["pi() / 4", "1.0000000000000002"], (value) =>
    value === 0 ? Number.NaN : 1 / Math.tan(value),
  ),
  onNumber("asin", "The angle of a sine, in radians.", ["0", "0"], Math.asin),
  onNumber("acos", "The angle of a cosine, in radians.", ["1", "0"], Math.acos),
  onNumber("atan", "The angle of a tangent, in radians.", ["0", "0"], Math.atan),
  documented(
    ["atan2(y, x)", "The angle of a point, in radians.", "degrees(atan2(1, 1))", "45"],
    onPresent("atan2", ["f64", "f64"], "f64", (y, x) => Math.atan2(Number(y) + 0, Number(x) + 0) + 0),
  ),
  onNumber("sinh", "The hyperbolic sine.", ["0", "0"], Math.sinh),
  onNumber("cosh", "The hyperbolic cosine.", ["0", "1"], Math.cosh),
  onNumber("tanh", "The hyperbolic tangent.", ["0", "0"], Math.tanh),
  onNumber("asinh", "The inverse of `sinh`.", ["0", "0"], Math.asinh),
  onNumber("acosh", "The inverse of `cosh`.", ["1", "0"], Math.acosh),
  onNumber("atanh", "The inverse of `tanh`.", ["0", "0"], Math.atanh),
  onNumber("degrees", "Radians as degrees.", ["pi()", "180"], (value) => value * DEGREES),
  onNumber("radians", "Degrees as radians.", ["180", "3.141592653589793"], (value) => value / DEGREES),
  documented(
    ["pi()", "The number π.", "pi()", "3.141592653589793"],
    onPresent("pi", [], "f64", () => Math.PI),
  ),
];

export const MATHEMATICS: readonly ScalarFunction[] = [
  documented(["abs(x)", "A number without its sign.", "abs(-5)", "5"], absolute),
  onNumber("floor", "The next whole number below.", ["-1.5", "-2"], Math.floor),
  onNumber("ceil", "The next whole number above.", ["1.2", "2"], Math.ceil, "ceiling"),
  onNumber("trunc", "A number without its fraction.", ["-1.5", "-1"], Math.trunc),
  documented(
    [
      "round(x [, digits])",
      "Rounds to a number of digits behind the point; negative ones are before it.",
      "round(2.345, 2)",
      "2.35",
    ],
    onPresent("round", ["f64", "i64"], "f64", (value, digits = 0n) => roundTo(Number(value), Number(digits)), 1),
  ),
  {
    ...onPresent("round_integer", ["i64", "i64"], "i64", (value, digits) =>
      roundInteger(BigInt(value), BigInt(digits)),
    ),
  },
  onNumber("even", "The next even number away from zero.", ["2.1", "4"], (value) => {
    const whole = Math.ceil(Math.abs(value));
    return Math.sign(value) * (whole % 2 === 0 ? whole : whole + 1);
  }),
  documented(
    ["sign(x)", "-1, 0 or 1.", "sign(-2.5)", "-1"],
    onPresent("sign", ["f64"], "i64", (value) => BigInt(Math.sign(Number(value)) || 0)),
  ),
  onNumber("sqrt", "The square root; NULL of a number below 0.", ["16", "4"], Math.sqrt),
  onNumber("cbrt", "The cube root.", ["27", "3"], Math.cbrt),
  onNumber("exp", "e to the power of x.", ["0", "1"], Math.exp),
  documented(
    ["power(x, y)", "x to the power of y.", "power(2, 10)", "1024"],
    onPresent("power", ["f64", "f64"], "f64", (base, exponent) =>
      numberOrNull((Number(base) + 0) ** Number(exponent), Number.isNaN(base) || Number.isNaN(exponent)),
    ),
    "pow",
  ),
  onNumber("ln", "The natural logarithm; NULL of 0 and below.", ["exp(2)", "2"], (value) =>
    value > 0 ? Math.log(value) : Number.NaN,
  ),
  onNumber("log10", "The logarithm to base 10.", ["1000", "3"], logarithm),
  onNumber("log2", "The logarithm to base 2.", ["8", "3"], (value) => (value > 0 ? Math.log2(value) : Number.NaN)),
  documented(
    ["log([base,] x)", "The logarithm to a base, or to base 10.", "log(2, 8)", "3"],
    onPresent(
      "log",
      ["f64", "f64"],
      "f64",
      (first, second) =>
        numberOrNull(
          second === undefined ? logarithm(Number(first)) : logarithmTo(Number(first), Number(second)),
          Number.isNaN(first) || Number.isNaN(second),
        ),
      1,
    ),
  ),
  documented(
    ["gcd(a, b)", "The greatest common divisor.", "gcd(12, 18)", "6"],
    onPresent("gcd", ["i64", "i64"], "i64", (left, right) =>
      fitting("gcd", greatestDivisor(BigInt(left), BigInt(right))),
    ),
    "greatest_common_divisor",
  ),
  documented(
    ["lcm(a, b)", "The least common multiple.", "lcm(4, 6)", "12"],
    onPresent("lcm", ["i64", "i64"], "i64", (left, right) => leastMultiple(BigInt(left), BigInt(right))),
    "least_common_multiple",
  ),
  documented(
    [
      "factorial(n)",
      "The product of the whole numbers up to n, of which 20 is the last that fits.",
      "factorial(5)",
      "120",
    ],
    onPresent("factorial", ["i64"], "i64", (count) => factorial(BigInt(count))),
  ),
  documented(
    ["isnan(x)", "Whether it is the result of 0 / 0 or the like.", "isnan(0 / 0)", "true"],
    onPresent("isnan", ["f64"], "bool", (value) => Number.isNaN(value)),
  ),
  documented(
    ["isinf(x)", "Whether it is infinite.", "isinf(1 / 0)", "true"],
    onPresent("isinf", ["f64"], "bool", (value) => Math.abs(Number(value)) === Number.POSITIVE_INFINITY),
  ),
  documented(
    ["isfinite(x)", "Whether it is a number, and not infinite.", "isfinite(1 / 0)", "false"],
    onPresent("isfinite", ["f64"], "bool", (value) => Number.isFinite(value)),
  ),
  ...TRIGONOMETRY,
];
