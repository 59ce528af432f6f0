/** Converts plan literals to the values that functions operate on. */

import type { Value } from "../../job/result.js";
import type { LiteralExpression } from "../plan.js";

/** Plans are JSON, so they carry integers as strings. */
export function literalValue({ type, value }: LiteralExpression): Value {
  const isInteger = type === "i64" || type === "timestamp" || type === "interval";
  return isInteger && value !== null ? BigInt(value) : value;
}
