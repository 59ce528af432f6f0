/** Functions that take their value from another row of the partition. */

import type { Value } from "../../../job/result.js";
import type { ValueType } from "../../plan.js";
import { type ArgumentValues, eachRow, type PartitionValues, type WindowFunction } from "./window-function.js";

const ofArgument = (argument: ValueType): ValueType => argument;

/** How far `lag` can look back into the runs before. */
export const MAX_KEPT_ROWS = 4096;

/** `lag` looks back, `lead` ahead: by one row unless told, and NULL beyond the partition unless told. */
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

const neighbour = (name: string, direction: 1 | -1): WindowFunction => ({
  name,
  least: 1,
  most: 3,
  counts: [1],
  isFramed: false,
  takesRuns: direction < 0,
  resultType: ofArgument,
  begin: () => shifted(direction),
});

function valueWithin(values: ArgumentValues, start: number, end: number, place: number): Value {
  return place >= start && place < end ? (values[place] ?? null) : null;
}

/** The value at a place of the frame; NULL where the frame is shorter. */
const framed = (
  name: string,
  arity: number,
  placeOf: (start: number, end: number, nth: number) => number,
): WindowFunction => ({
  name,
  least: arity,
  most: arity,
  counts: [1],
  isFramed: true,
  takesRuns: false,
  resultType: ofArgument,
  begin:
    () =>
    ({ length, frames }, values = [], places) =>
      eachRow(length, (row) => {
        const nth = places === undefined ? 1 : (places[row] ?? null);
        const [start, end] = [frames.starts[row] ?? 0, frames.ends[row] ?? 0];
        return nth === null ? null : valueWithin(values, start, end, placeOf(start, end, Number(nth)));
      }),
});

export const NEIGHBOURS: readonly WindowFunction[] = [
  neighbour("lag", -1),
  neighbour("lead", 1),
  framed("first_value", 1, (start) => start),
  framed("last_value", 1, (_, end) => end - 1),
  framed("nth_value", 2, (start, _, nth) => start + nth - 1),
];
