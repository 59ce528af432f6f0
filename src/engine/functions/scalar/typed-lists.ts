/** The internal functions that build a list from the results of aggregates. Their first argument has the type of the elements. */

import type { Value } from "../../../job/result.js";
import type { ValueType } from "../../plan.js";
import type { ScalarFunction } from "../scalar-function.js";
import { castValue } from "./cast.js";
import { compareValues } from "./compare-values.js";
import { type Cell, valueOfCell } from "./packing.js";

/** One key of an aggregate's ORDER BY. */
export interface PackedSortKey {
  readonly type: ValueType;
  readonly descending: boolean;
  readonly nullsFirst: boolean;
}

/** Spells the elements as the aggregate `list` does. */
function jsonList(values: readonly Value[], type: ValueType): string {
  const items = values.map((value) => {
    if (value === null || type === "i64" || type === "bool" || Number.isFinite(value)) return String(value);
    return JSON.stringify(type === "string" ? value : castValue(value, type, "string"));
  });
  return `[${items.join()}]`;
}

function compareRows(keys: readonly PackedSortKey[], left: readonly Value[], right: readonly Value[]): number {
  for (const [index, { descending, nullsFirst }] of keys.entries()) {
    const [first, second] = [left[index] ?? null, right[index] ?? null];
    const order =
      first === null || second === null
        ? (Number(first === null) - Number(second === null)) * (nullsFirst ? -1 : 1)
        : compareValues(first, second) * (descending ? -1 : 1);
    if (order !== 0) return order;
  }
  return 0;
}

const typedList = (name: string, evaluate: ScalarFunction["evaluate"]): ScalarFunction => ({
  name,
  rule: { kind: "same", min: 1, max: Number.POSITIVE_INFINITY },
  resultType: () => "string",
  evaluate,
  inKernels: false,
});

export const TYPED_LISTS: readonly ScalarFunction[] = [
  // `quantile_list(a, b, …)` is NULL if there were no values.
  typedList("quantile_list", (values, { arguments: [type = "f64"] }) =>
    values[0] === null ? null : jsonList(values, type),
  ),
  // In `sorted_list(NULL, rows, keys)`, each row packs its sort keys and then its value. `keys` is JSON of PackedSortKey[].
  typedList("sorted_list", ([, list = null, order], { arguments: [type = "string"] }) => {
    if (list === null) return null;
    const keys = JSON.parse(String(order)) as readonly PackedSortKey[];
    const rows = (JSON.parse(String(list)) as readonly string[]).map((row) =>
      (JSON.parse(row) as readonly Cell[]).map((cell, index) => valueOfCell(cell, keys[index]?.type ?? type)),
    );
    rows.sort((left, right) => compareRows(keys, left, right));
    return jsonList(
      rows.map((row) => row.at(-1) ?? null),
      type,
    );
  }),
];
