/** Window functions that return a value from another row of the partition. */

import type { Value } from "../../../job/result.js";
import type { ValueType } from "../../plan.js";
import { type ArgumentValues, eachRow, type PartitionValues, type WindowFunction } from "./window-function.js";

const ofArgument = (argument: ValueType): ValueType => argument;

/** How far `lag` can look back into earlier runs. */
export const MAX_KEPT_ROWS = 4096;

/** `lag` and `lead`. The offset defaults to 1, and the value outside the partition to NULL. */
function shifted(direction: 1 | -1): PartitionValues {
  let before: ArgumentValues = [];
  return ({ length }, values = [], offsets, otherwise) => {
    const known = [...before, ...values];
    const first = before.length;
    before = known.slice(-MAX_KEPT_ROWS);
    return eachRow(length, (row) => {
      const offset = offsets === undefined ? 1n : (offsets[row] ?? null);
      if (offset === null) return null;
      const from = first + row + direction * Number(offset);
      return from >= 0 && from < known.length ? (known[from] ?? null) : (otherwise?.[row] ?? null);
    });
  };
}

const offsetFunction = (name: string, direction: 1 | -1): WindowFunction => ({
  name,
  minArguments: 1,
  maxArguments: 3,
  integerArguments: [1],
  isFramed: false,
  takesRuns: direction < 0,
  resultType: ofArgument,
  begin: () => shifted(direction),
});

function valueWithin(values: ArgumentValues, start: number, end: number, position: number): Value {
  return position >= start && position < end ? (values[position] ?? null) : null;
}

/** Defines a function that returns the value at a position in the frame, or NULL if the frame is too short. */
const framed = (
  name: string,
  arity: number,
  positionOf: (start: number, end: number, nth: number) => number,
): WindowFunction => ({
  name,
  minArguments: arity,
  maxArguments: arity,
  integerArguments: [1],
  isFramed: true,
  takesRuns: false,
  resultType: ofArgument,
  begin:
    () =>
    ({ length, frames }, values = [], positions) =>
      eachRow(length, (row) => {
        const nth = positions === undefined ? 1 : (positions[row] ?? null);
        const [start, end] = [frames.starts[row] ?? 0, frames.ends[row] ?? 0];
        return nth === null ? null : valueWithin(values, start, end, positionOf(start, end, Number(nth)));
      }),
});

export const NAVIGATION: readonly WindowFunction[] = [
  offsetFunction("lag", -1),
  offsetFunction("lead", 1),
  framed("first_value", 1, (start) => start),
  framed("last_value", 1, (_, end) => end - 1),
  framed("nth_value", 2, (start, _, nth) => start + nth - 1),
];
