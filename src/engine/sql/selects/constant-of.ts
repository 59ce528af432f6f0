/** Converts the values of a subquery result to constants in the next plan. */

import { fitsI64 } from "../../../base/fits-i64.js";
import type { RowSequence, Value } from "../../../job/result.js";
import { ConstantTable } from "../../constant-table.js";
import type { Expression } from "../../plan.js";
import { call } from "../canonical.js";
import { literalOf } from "../literals.js";
import type { FieldName } from "../scope.js";

const isWide = (value: Value | undefined): boolean => typeof value === "bigint" && !fitsI64(value);

/** Converts each column that has an integer beyond 64 bits, such as a large sum, to doubles. */
export function withoutWideIntegers(
  columns: readonly FieldName[],
  rows: RowSequence,
): { readonly columns: readonly FieldName[]; readonly rows: RowSequence } {
  const all = rows instanceof ConstantTable ? [] : [...rows];
  const areWide = columns.map(({ type }, index) => type === "i64" && all.some((row) => isWide(row[index])));
  if (!areWide.includes(true)) return { columns, rows };
  return {
    columns: columns.map((column, index) => (areWide[index] === true ? { ...column, type: "f64" } : column)),
    rows: all.map((row) =>
      row.map((value, index) => (areWide[index] === true && value !== null ? Number(value) : value)),
    ),
  };
}

/** Plans are JSON, so infinity and NaN become divisions by zero. Integers beyond 64 bits become doubles. */
export function constantOf({ type }: FieldName, value: Value): Expression {
  if (isWide(value)) return literalOf("f64", Number(value));
  if (typeof value !== "number" || Number.isFinite(value)) return literalOf(type, value);
  const sign = Number.isNaN(value) ? 0 : Math.sign(value);
  return call("div", "f64", literalOf("f64", sign), literalOf("f64", 0));
}
