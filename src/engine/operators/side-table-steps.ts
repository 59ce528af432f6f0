/** Compiles the steps that fill the side tables of variable-size aggregates, one batch at a time. */

import { assert, unreachable } from "../../base/assert.js";
import type { Column } from "../batches/batch.js";
import { ScratchBuffer } from "../batches/scratch-buffer.js";
import { REGISTER_BITS } from "../functions/aggregates/approximate-distinct.js";
import { COUNT_KEY } from "../functions/aggregates/exact-parts.js";
import type { SideTableName } from "../functions/aggregates/listed-aggregate.js";
import type { VectorAddress } from "../kernels/kernel-exports.js";
import type { SideTable } from "../partial/partial-schema.js";
import type { PartialTable } from "../partial/partial-table.js";
import { addColumn } from "./calls/call-compiler.js";
import type { ExpressionCompiler } from "./expressions.js";
import { compileGroupLookup, groupable } from "./group-lookup.js";
import type { LocationColumns } from "./location-columns.js";
import { SideRowMemo } from "./side-row-memo.js";

/** Fills a side table from the first `count` selected rows. */
export interface SideTableSteps {
  /**
   * Captures the selected rows' groups from `batch.groups`. Call it before any side table is filled, which overwrites
   * them.
   */
  captureGroups(count: number): void;
  fill(count: number): void;
}

type SideTablePass = (count: number) => void;

/** The columns that produce one side-table row per input row: its extra key and the value to accumulate. */
interface SideRowColumns {
  readonly key: Column;
  /** Input rows where this column is NULL are skipped. */
  readonly present: VectorAddress;
  readonly value: VectorAddress | null;
}

/** Side tables with few rows per group and many repeated lookups, which benefit from a memo. */
const MEMOIZED: readonly SideTableName[] = ["bins", "registers", "parts", "moments"];

/** `keys` are the group key columns. `locations` is required for side tables that depend on row locations. */
export function compileSideTable(
  compiler: ExpressionCompiler,
  side: SideTable,
  tables: { readonly groups: PartialTable; readonly sideTable: PartialTable },
  keys: readonly Column[],
  locations: LocationColumns | undefined,
): SideTableSteps {
  const { groups, sideTable } = tables;
  const { name } = side.tableKind;
  if (name === "firsts" || name === "lasts") return compileContenders(compiler, side, sideTable, keys, locations);
  // A histogram has few values, and a key with strings is slow to build.
  const isHistogram =
    name === "counts" && side.argument.type !== "string" && keys.some(({ type }) => type === "string");
  const memo =
    MEMOIZED.includes(name) || isHistogram
      ? new SideRowMemo(compiler.batch, [groups.groups, sideTable.groups])
      : undefined;
  const passes = sideRowColumns(compiler, name, side, locations).map((columns) =>
    compilePass(compiler, sideTable, keys, columns, memo),
  );
  return {
    captureGroups: (count) => memo?.setMemoGroups(count),
    fill: (count) => {
      for (const pass of passes) pass(count);
    },
  };
}

/** Only the first or last value of a group matters, so a row that another in its batch beats is not stored. */
function compileContenders(
  compiler: ExpressionCompiler,
  side: SideTable,
  table: PartialTable,
  keys: readonly Column[],
  locations: LocationColumns | undefined,
): SideTableSteps {
  assert(locations !== undefined, "row locations are computed for side tables that need them");
  const { batch } = compiler;
  const { selection, groups, kernels } = batch;
  const value = groupable(compiler, compiler.compile(side.argument));
  // NULL is a value here too, so skip only the rows that FILTER rejects.
  const present = filtered(compiler, side, one(compiler)).vector;
  const isLast = Number(side.tableKind.name === "lasts");
  const contenders = batch.newList();
  const lookup = compileGroupLookup(compiler, table.groups, [...keys, value], contenders);
  const [accumulator] = table.schema.accumulators;
  const { address } = locations;
  let rows = 0;
  return {
    captureGroups: (count) => {
      rows = kernels.call.selectContenders(
        groups,
        selection,
        count,
        address,
        present,
        value.vector,
        isLast,
        contenders,
      );
    },
    fill: () => {
      if (rows === 0) return;
      lookup(rows);
      const found = { groups, selection: contenders, count: rows };
      accumulator?.aggregate.update(kernels.call, found, address, accumulator.offset);
    },
  };
}

function compilePass(
  compiler: ExpressionCompiler,
  table: PartialTable,
  keys: readonly Column[],
  { key, present, value }: SideRowColumns,
  memo: SideRowMemo | undefined,
): SideTablePass {
  const { selection, nonNullSelection, groups, kernels } = compiler.batch;
  const lookup = compileGroupLookup(compiler, table.groups, [...keys, key], memo?.missed ?? nonNullSelection);
  const [accumulator] = table.schema.accumulators;
  return (count) => {
    const rows = kernels.call.selectNonNull(present, selection, count, nonNullSelection);
    if (rows === 0) return;
    if (memo === undefined) lookup(rows);
    else memo.find(key.vector, nonNullSelection, rows, lookup);
    const found = { groups: memo?.found ?? groups, selection: nonNullSelection, count: rows };
    accumulator?.aggregate.update(kernels.call, found, value, accumulator.offset);
  };
}

function sideRowColumns(
  compiler: ExpressionCompiler,
  name: Exclude<SideTableName, "firsts" | "lasts">,
  side: SideTable,
  locations: LocationColumns | undefined,
): readonly SideRowColumns[] {
  const { batch } = compiler;
  switch (name) {
    case "values":
    case "counts": {
      const key = filtered(compiler, side, groupable(compiler, compiler.compile(side.argument)));
      return [{ key, present: key.vector, value: null }];
    }
    case "bins": {
      const ordered = groupable(compiler, filtered(compiler, side, doubles(compiler, side)));
      const key = batch.newColumn("i64");
      compiler.addStep((rows) => batch.kernels.call.binDoubles(ordered.vector, key.vector, rows));
      return [{ key, present: key.vector, value: null }];
    }
    case "registers":
      return [registers(compiler, side)];
    case "parts":
      return [sumParts(compiler, filtered(compiler, side, doubles(compiler, side)))];
    case "moments": {
      const value = filtered(compiler, side, doubles(compiler, side));
      const count = { key: batch.constant("i64", COUNT_KEY), present: value.vector, value: one(compiler).vector };
      return [count, sumParts(compiler, value), squareParts(compiler, value, 0), squareParts(compiler, value, 1)];
    }
    case "entries":
      assert(locations !== undefined, "row locations are computed for side tables that need them");
      return [
        {
          key: entries(compiler, side, locations),
          present: filtered(compiler, side, one(compiler)).vector,
          value: null,
        },
      ];
    default:
      return unreachable(name);
  }
}

/** Adds a step that derives the extra key and the value to accumulate, both integers. */
function keyedValues(
  compiler: ExpressionCompiler,
  fill: (key: VectorAddress, value: VectorAddress, rows: number) => void,
): SideRowColumns {
  const [key, value] = [compiler.batch.newColumn("i64"), compiler.batch.newColumn("i64")];
  compiler.addStep((rows) => fill(key.vector, value.vector, rows));
  return { key, present: key.vector, value: value.vector };
}

/** Encodes each row's value as a string prefixed with its location. */
function entries(compiler: ExpressionCompiler, { argument }: SideTable, locations: LocationColumns): Column {
  const { batch } = compiler;
  const { call } = batch.kernels;
  const isString = argument.type === "string";
  const text = compiler.compile(
    isString ? argument : { kind: "call", type: "string", function: "cast", arguments: [argument] },
  );
  const buffer = new ScratchBuffer(batch);
  return addColumn(compiler, "string", (out, rows) => {
    const target = buffer.take(Number(call.stringBytes(text.vector, rows)) + call.entryBytes(rows));
    call.composeEntries(locations.address, text.vector, target, out, rows);
  });
}

const one = (compiler: ExpressionCompiler): Column => compiler.batch.constant("i64", 1n);

/** Returns an 8-byte column that is NULL wherever FILTER is not true. */
function filtered(compiler: ExpressionCompiler, { filter }: SideTable, column: Column): Column {
  if (filter === null) return column;
  const { batch } = compiler;
  const condition = compiler.compile(filter);
  return addColumn(compiler, column.type === "bool" ? "i64" : column.type, (out, rows) =>
    batch.kernels.call.nullUnless(condition.vector, column.vector, out, rows),
  );
}

/** Returns the aggregate's argument as doubles. */
function doubles(compiler: ExpressionCompiler, { argument }: SideTable): Column {
  const column = compiler.compile(argument);
  if (column.type === "f64") return column;
  const { batch } = compiler;
  return addColumn(compiler, "f64", (out, rows) => batch.kernels.call.integersToDoubles(column.vector, out, rows));
}

function registers(compiler: ExpressionCompiler, side: SideTable): SideRowColumns {
  const { type, vector } = filtered(compiler, side, groupable(compiler, compiler.compile(side.argument)));
  return keyedValues(compiler, (register, rank, rows) =>
    compiler.batch.kernels.call.rankValues(vector, Number(type === "string"), REGISTER_BITS, register, rank, rows),
  );
}

const sumParts = (compiler: ExpressionCompiler, value: Column): SideRowColumns =>
  keyedValues(compiler, (key, part, rows) => compiler.batch.kernels.call.splitDoubles(value.vector, key, part, rows));

/** `half` selects the low (0) or high (1) bits of the squares. */
const squareParts = (compiler: ExpressionCompiler, value: Column, half: number): SideRowColumns =>
  keyedValues(compiler, (key, part, rows) =>
    compiler.batch.kernels.call.splitSquares(value.vector, half, key, part, rows),
  );
