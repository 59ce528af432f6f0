/**
 * `pack` and `unpack` convert between a list of values and one string. The binder generates them when a query selects
 * more columns than a row has keys. Queries cannot call them.
 */

import type { Value } from "../../../job/result.js";
import { PartialError } from "../../partial/partial-error.js";
import type { ValueType } from "../../plan.js";
import type { ScalarFunction } from "../scalar-function.js";

type Cell = string | boolean | null;

/** Numbers are stored as strings, so that 64-bit integers, NaN and infinity round-trip through JSON. */
const cellOf = (value: Value): Cell => (typeof value === "bigint" || typeof value === "number" ? String(value) : value);

function valueOfCell(cell: Cell, type: ValueType): Value {
  if (typeof cell !== "string" || type === "string") return cell;
  return type === "f64" ? Number(cell) : BigInt(cell);
}

/** Encodes values as one string, unambiguously. */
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
  {
    name: "pack",
    rule: { kind: "same", min: 1, max: Number.POSITIVE_INFINITY },
    resultType: () => "string",
    evaluate: packed,
    inKernels: false,
  },
  {
    name: "unpack",
    rule: { kind: "exactly", types: ["string", "i64"] },
    resultType: () => "string",
    evaluate: ([text = null, index = null], { result }) =>
      typeof text === "string" ? valueOfCell(cellsOf(text)[Number(index)] ?? null, result) : null,
    inKernels: false,
  },
];
