/** Converts the values of a subquery result to constants in the next plan. */

import type { Value } from "../../../job/result.js";
import type { Expression } from "../../plan.js";
import { call } from "../canonical.js";
import { literalOf } from "../literals.js";
import type { FieldName } from "../scope.js";

const I64_BITS = 64;

/** Plans are JSON, so infinity and NaN become divisions by zero. Integers beyond 64 bits become doubles. */
export function constantOf({ type }: FieldName, value: Value): Expression {
  if (typeof value === "bigint" && BigInt.asIntN(I64_BITS, value) !== value) return literalOf("f64", Number(value));
  if (typeof value !== "number" || Number.isFinite(value)) return literalOf(type, value);
  const sign = Number.isNaN(value) ? 0 : Math.sign(value);
  return call("div", "f64", literalOf("f64", sign), literalOf("f64", 0));
}
