/** The grouping operator: finds each selected row's group, with a strategy chosen by key type. */

import { assert } from "../../base/assert.js";
import type { Batch, Column } from "../batches/batch.js";
import { ScratchBuffer } from "../batches/scratch-buffer.js";
import type { GroupTable } from "../kernels/group-table.js";
import { DISTINCT_KEYS_BYTES } from "../kernels/kernel-constants.js";
import type { Address } from "../kernels/kernel-exports.js";
import { KEY_KIND } from "../kernels/layout.js";
import type { ValueType } from "../plan.js";
import type { Compilation } from "./calls/call-compiler.js";
import { addColumn } from "./calls/call-compiler.js";

/** Looks up the first `count` rows of its selection, and writes their group row addresses to `batch.groups`. */
export type GroupLookup = (count: number) => void;

/** Above this size, a table no longer fits in the CPU's inner caches, and a multipass lookup is faster. */
const LARGE_TABLE_ROWS = 4096;

/** `selection` lists the rows to look up. */
export function compileGroupLookup(
  compiler: Compilation,
  table: GroupTable,
  keys: readonly Column[],
  selection: Address,
): GroupLookup {
  const { batch } = compiler;
  if (keys.length === 0) return (count) => table.lookupSingle(batch.groups, count);
  const lookUp = distinctLookup(compiler, table, keys, selection);
  if (!keys.every(({ isConstant }) => isConstant === true)) return lookUp;
  const { memory } = batch.kernels;
  return (count) => {
    lookUp(1);
    const groups = new Uint32Array(memory.bytes.buffer, batch.groups, count);
    groups.fill(groups[0] ?? 0);
  };
}

function lookupOf(compiler: Compilation, table: GroupTable, keys: readonly Column[], selection: Address): GroupLookup {
  const { batch } = compiler;
  const [only] = keys;
  assert(only !== undefined, "a lookup has at least one key");
  if (keys.length > 1) return composedLookup(compiler, table, keys, selection);
  const column = groupable(compiler, only);
  const { call } = batch.kernels;
  if (column.type === "string") return stringLookup(batch, table, column, selection);
  return (count) => {
    if (table.rowCount < LARGE_TABLE_ROWS && !table.isAppendOnly) {
      table.lookupFixed(column.vector, selection, batch.groups, count);
    } else {
      call.probeFixed(column.vector, selection, count, batch.probe);
      table.lookup(batch.probe, count);
    }
  };
}

/** Like {@link compileGroupLookup}, for a single string key. */
export function stringLookup(batch: Batch, table: GroupTable, { vector }: Column, selection: Address): GroupLookup {
  const { call } = batch.kernels;
  return (count) => {
    call.probeStrings(vector, selection, count, batch.probe);
    table.lookup(batch.probe, count);
  };
}

/** Fewer rows are not worth clearing that memory. */
const MIN_DISTINCT_ROWS = 128;
/** After a batch with too many keys or a long one, this many batches are looked up directly. */
const PAUSED_BATCHES = 32;

/** If strings are short, or equal ones share an address, looks up each distinct key of a batch only once, which is several times faster. */
function distinctLookup(
  compiler: Compilation,
  table: GroupTable,
  keys: readonly Column[],
  selection: Address,
): GroupLookup {
  const { batch } = compiler;
  const { call, memory } = batch.kernels;
  const lookUpAll = lookupOf(compiler, table, keys, selection);
  const strings = keys.filter(({ type }) => type === "string");
  if (strings.length === 0 || keys.some(({ type }) => type === "f64" || type === "bool")) return lookUpAll;
  const { seen, distinct, ids } = batch.shared("distinct keys", () => ({
    seen: memory.allocate(DISTINCT_KEYS_BYTES).address,
    distinct: batch.newList(),
    ids: batch.newList(),
  }));
  const lookUpDistinct = lookupOf(compiler, table, keys, distinct);
  let pause = 0;
  let wasStored = false;
  return (count) => {
    // Long strings are no obstacle in stored columns.
    pause = batch.isStored === wasStored ? Math.max(0, pause - 1) : 0;
    wasStored = batch.isStored;
    if (pause > 0 || count < MIN_DISTINCT_ROWS || table.isAppendOnly) return lookUpAll(count);
    call.clearMemory(ids, Math.ceil(count / 4) * 16);
    const listed = keys.reduce((known, { type, vector, isInterned }) => {
      const refine =
        type !== "string" || isInterned === true || batch.isStored ? call.refineKeys : call.refineShortKeys;
      return known && refine(vector, selection, count, seen, distinct, ids);
    }, 1);
    if (listed === 0) {
      pause = PAUSED_BATCHES;
      return lookUpAll(count);
    }
    lookUpDistinct(listed);
    call.copyMemory(distinct, batch.groups, listed * 4);
    call.gatherGroups(distinct, ids, count, batch.groups);
  };
}

/**
 * Converts a column for use as a key or in `min` and `max`: doubles become order-preserving integers, and booleans are
 * widened.
 */
export function groupable(compiler: Compilation, column: Column): Column {
  if (column.type !== "f64" && column.type !== "bool") return column;
  const { batch } = compiler;
  const { call } = batch.kernels;
  const convert = column.type === "f64" ? call.orderDoubles : call.widenBools;
  return addColumn(compiler, "i64", (out, rows) => convert(column.vector, out, rows));
}

function composedLookup(
  compiler: Compilation,
  table: GroupTable,
  keys: readonly Column[],
  selection: Address,
): GroupLookup {
  const { batch } = compiler;
  const { call } = batch.kernels;
  const numbered = keys.map((key, position) => ({
    column: key.type === "f64" ? groupable(compiler, key) : key,
    position,
  }));
  const fixed = numbered.filter(({ column }) => column.type !== "string");
  const strings = numbered.filter(({ column }) => column.type === "string");
  const columns = batch.storeWords(
    [...fixed, ...strings].flatMap(({ column, position }) => [column.vector, kindOf(column.type), position]),
  );
  const scratch = new ScratchBuffer(batch);
  return (count) => {
    const neededBytes = Number(call.composedBytes(columns, keys.length, selection, count));
    call.composeKeys(columns, keys.length, fixed.length, selection, count, scratch.take(neededBytes), batch.probe);
    table.lookup(batch.probe, count);
  };
}

function kindOf(type: ValueType): number {
  if (type === "string") return KEY_KIND.string;
  return type === "bool" ? KEY_KIND.bool : KEY_KIND.wide;
}
