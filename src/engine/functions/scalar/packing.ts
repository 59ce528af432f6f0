/**
 * `pack` and `unpack` convert between a list of values and one string. The binder generates them when a query selects
 * more columns than a row has keys. Queries cannot call them.
 */

import type { Value } from "../../../job/result.js";
import { PartialError } from "../../errors/partial-error.js";
import type { ValueType } from "../../plan.js";
import type { ScalarFunction } from "../scalar-function.js";
import { defineFunction, exactly, kernelFunction, sameType } from "./define-function.js";

export type Cell = string | boolean | null;

const word = new DataView(new ArrayBuffer(8));

/** An integer is stored as a string of digits, which keeps all 64 bits. A double is stored as the integer of its bits. */
function cellOf(value: Value): Cell {
  if (typeof value !== "number") return typeof value === "bigint" ? String(value) : value;
  word.setFloat64(0, Number.isNaN(value) ? Number.NaN : value + 0);
  return String(word.getBigInt64(0));
}

export function valueOfCell(cell: Cell, type: ValueType): Value {
  if (typeof cell !== "string" || type === "string") return cell;
  if (type !== "f64") return BigInt(cell);
  word.setBigInt64(0, BigInt(cell));
  return word.getFloat64(0);
}

/** Encodes values as a JSON array, as assembly/pack.ts does. */
const packed = (values: readonly Value[]): string => JSON.stringify(values.map(cellOf));

/** Caches the last parse, because consecutive columns of a row usually come from the same string. */
let lastText = "";
let lastCells: readonly Cell[] = [];

function cellsOf(text: string): readonly Cell[] {
  if (text === lastText) return lastCells;
  try {
    lastCells = JSON.parse(text) as readonly Cell[];
    lastText = text;
    return lastCells;
  } catch {
    throw new PartialError("malformed", "A partial has malformed packed columns; run the query again");
  }
}

export const PACKING: readonly ScalarFunction[] = [
  kernelFunction("pack", sameType(1), "string", packed),
  defineFunction("unpack", exactly("string", "i64"), "string", ([text = null, index = null], { result }) =>
    typeof text === "string" ? valueOfCell(cellsOf(text)[Number(index)] ?? null, result) : null,
  ),
];
