/** The internal functions that build a list from the results of aggregates. Their first argument has the type of the elements. */

import type { Value } from "../../../job/result.js";
import type { ValueType } from "../../plan.js";
import type { ScalarFunction } from "../scalar-function.js";
import { castValue } from "./cast.js";
import { compareValues } from "./compare-values.js";
import { defineFunction, sameType } from "./define-function.js";
import { type Cell, valueOfCell } from "./packing.js";

/** One key of an aggregate's ORDER BY. */
export interface PackedSortKey {
  readonly type: ValueType;
  readonly descending: boolean;
  readonly nullsFirst: boolean;
}

/** Spells the elements as the aggregate `list` does. */
function jsonList(values: readonly Value[], type: ValueType): string {
  if (type === "string") return JSON.stringify(values);
  const items = values.map((value) => {
    if (value === null || type === "i64" || type === "bool" || Number.isFinite(value)) return String(value);
    return JSON.stringify(castValue(value, type, "string"));
  });
  return `[${items.join()}]`;
}

function compareRows(keys: readonly PackedSortKey[], left: readonly Value[], right: readonly Value[]): number {
  for (let index = 0; index < keys.length; index += 1) {
    const first = left[index] ?? null;
    const second = right[index] ?? null;
    if (first === second) continue;
    const order =
      first === null || second === null
        ? (Number(first === null) - Number(second === null)) * (keys[index]?.nullsFirst ? -1 : 1)
        : compareValues(first, second) * (keys[index]?.descending ? -1 : 1);
    if (order !== 0) return order;
  }
  return 0;
}

/** Every group has the same keys. */
let latest: { readonly text: string; readonly keys: readonly PackedSortKey[] } | undefined;

function sortKeysOf(text: string): readonly PackedSortKey[] {
  if (latest?.text !== text) latest = { text, keys: JSON.parse(text) };
  return latest.keys;
}

export const TYPED_LISTS: readonly ScalarFunction[] = [
  // `quantile_list(a, b, …)` is NULL if there were no values.
  defineFunction("quantile_list", sameType(1), "string", (values, { arguments: [type = "f64"] }) =>
    values[0] === null ? null : jsonList(values, type),
  ),
  // In `sorted_list(NULL, rows, keys)`, each row packs its sort keys and then its value. `keys` is JSON of PackedSortKey[].
  defineFunction("sorted_list", sameType(1), "string", ([, list = null, order], { arguments: [type = "string"] }) => {
    if (list === null) return null;
    const keys = sortKeysOf(String(order));
    const packed = JSON.parse(`[${JSON.parse(String(list))}]`) as readonly (readonly Cell[])[];
    const rows = packed.map((cells) => cells.map((cell, index) => valueOfCell(cell, keys[index]?.type ?? type)));
    rows.sort((left, right) => compareRows(keys, left, right));
    return jsonList(
      rows.map((row) => row.at(-1) ?? null),
      type,
    );
  }),
];
