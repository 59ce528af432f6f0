/** Compiles `lookup` and `lookup_value`. Their tables are stored in kernel memory, once for the programs of all formats. */

import type { Batch, Column } from "../../batches/batch.js";
import { CELL_BYTES } from "../../constant-table.js";
import { LOOKUP_HEADER_BYTES } from "../../functions/scalar/lookup.js";
import type { Address } from "../../kernels/kernel-exports.js";
import { OUTPUT_TYPE } from "../../kernels/layout.js";
import type { CallExpression, ValueType } from "../../plan.js";
import { groupable } from "../group-lookup.js";
import { literalText } from "../literals.js";
import { addColumn, argumentOf, type CallCompiler, type Compilation } from "./call-compiler.js";

/** A low load factor, so that most lookups end at the first slot. */
const SLOTS_PER_ROW = 2;
/** A column with this few values is dictionary-encoded, so that it fits in the cache and is grouped by address. */
const MAX_ENCODED_VALUES = 32;
/** The offset of `rowCount` in a `LookupTable`. */
const ROW_COUNT_AT = 8;

/** Returns the `LookupTable` of assembly/lookup.ts for the call's first argument. Only the table of `lookup` has an index. */
function storeTable(batch: Batch, call: CallExpression, types: readonly ValueType[]): Address {
  const text = literalText(call.arguments[0], call.function);
  const stored = batch.shared(`${call.function} ${types.join()}`, () => new Map<string, Address>());
  const known = stored.get(text);
  if (known !== undefined) return known;
  const { memory } = batch.kernels;
  const bytes = Buffer.from(text, "base64");
  const rowCount = bytes.readUInt32LE(0);
  const cells = batch.storeBytes(bytes) + LOOKUP_HEADER_BYTES;
  const nulls = cells + rowCount * types.length * CELL_BYTES;
  const slotCount = call.function === "lookup" ? 2 ** Math.ceil(Math.log2(1 + rowCount * SLOTS_PER_ROW)) : 0;
  const slots = memory.allocate(slotCount * 4).address;
  batch.kernels.call.clearMemory(slots, Math.ceil(slotCount / 4) * 16);
  const codes = batch.storeWords(types.map((type) => OUTPUT_TYPE[type]));
  const table = batch.storeWords([cells, nulls, rowCount, types.length, codes, slots, slotCount, 0]);
  if (slotCount > 0) batch.kernels.call.indexLookup(table);
  stored.set(text, table);
  return table;
}

function compileLookup(compiler: Compilation, call: CallExpression): Column {
  const { batch } = compiler;
  const keys = call.arguments.slice(1);
  const types = keys.map(({ type }) => type);
  const table = storeTable(batch, call, types);
  const vectors = batch.storeWords(keys.map((key) => groupable(compiler, compiler.compile(key)).vector));
  return addColumn(compiler, "i64", (out, rows) =>
    batch.kernels.call.findLookupRows(table, vectors, batch.live, out, rows),
  );
}

/** Returns undefined if the table has too many values. */
function encodeValues(
  { kernels: { memory, call } }: Batch,
  table: Address,
): Readonly<Record<"codes" | "spans", Address>> | undefined {
  const codes = memory.allocate(1 + memory.view.getUint32(table + ROW_COUNT_AT, true)).address;
  const spans = memory.allocate((1 + MAX_ENCODED_VALUES) * CELL_BYTES).address;
  return call.encodeLookupValues(table, codes, spans, MAX_ENCODED_VALUES) === 0 ? undefined : { codes, spans };
}

function compileLookupValue(compiler: Compilation, call: CallExpression): Column {
  const { batch } = compiler;
  const table = storeTable(batch, call, [call.type]);
  const numbers = compiler.compile(argumentOf(call, 1));
  const out = batch.newColumn(call.type);
  const encoded =
    call.type === "string" ? batch.shared(`encoded ${table}`, () => encodeValues(batch, table)) : undefined;
  if (encoded !== undefined) {
    const { codes, spans } = encoded;
    compiler.addStep((rows) =>
      batch.kernels.call.readEncodedValues(table, codes, spans, numbers.vector, out.vector, rows),
    );
    return { ...out, isInterned: true };
  }
  compiler.addStep((rows) => batch.kernels.call.readLookupValues(table, numbers.vector, out.vector, rows));
  return out;
}

export const LOOKUPS: Readonly<Record<string, CallCompiler>> = {
  lookup: compileLookup,
  lookup_value: compileLookupValue,
};
