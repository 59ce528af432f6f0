/** Window functions of a row's position in its partition. */

import type { ValueType } from "../../plan.js";
import { eachRow, type PartitionValues, type Run, type WindowFunction } from "./window-function.js";

const integer = (): ValueType => "i64";
const double = (): ValueType => "f64";

const ranking = (
  name: string,
  resultType: () => ValueType,
  takesRuns: boolean,
  begin: () => PartitionValues,
): WindowFunction => ({ name, minArguments: 0, maxArguments: 0, isFramed: false, takesRuns, resultType, begin });

/** Continues the numbering from earlier runs. */
function counted(positionIn: (run: Run, row: number) => number): () => PartitionValues {
  return () => {
    let before = 0;
    return (run) => {
      const values = eachRow(run.length, (row) => BigInt(before + positionIn(run, row) + 1));
      before += run.length;
      return values;
    };
  };
}

function denseRanks(): PartitionValues {
  let groups = 0;
  return ({ length, peers }) =>
    eachRow(length, (row) => {
      if (peers.starts[row] === row) groups += 1;
      return BigInt(groups);
    });
}

/** `ntile(n)`. If the rows do not divide evenly, the first buckets get one more. */
function tileOf(row: number, length: number, tiles: number): number {
  const small = Math.floor(length / tiles);
  const large = length % tiles;
  const inLarge = large * (small + 1);
  return row < inLarge ? Math.floor(row / (small + 1)) : large + Math.floor((row - inLarge) / small);
}

export const RANKING: readonly WindowFunction[] = [
  ranking(
    "row_number",
    integer,
    true,
    counted((_, row) => row),
  ),
  ranking(
    "rank",
    integer,
    true,
    counted(({ peers }, row) => peers.starts[row] ?? row),
  ),
  ranking("dense_rank", integer, true, denseRanks),
  ranking(
    "percent_rank",
    double,
    false,
    () =>
      ({ length, peers }) =>
        eachRow(length, (row) => (length === 1 ? 0 : (peers.starts[row] ?? row) / (length - 1))),
  ),
  ranking(
    "cume_dist",
    double,
    false,
    () =>
      ({ length, peers }) =>
        eachRow(length, (row) => (peers.ends[row] ?? row) / length),
  ),
  {
    name: "ntile",
    minArguments: 1,
    maxArguments: 1,
    integerArguments: [0],
    isFramed: false,
    takesRuns: false,
    resultType: integer,
    begin:
      () =>
      ({ length }, tiles = []) =>
        eachRow(length, (row) => {
          const count = tiles[row] ?? null;
          return count === null ? null : BigInt(tileOf(row, length, Math.max(1, Number(count))) + 1);
        }),
  },
];
