/** Compiles `country`, whose lookup table is stored in kernel memory. */

import { getOrCreate } from "../../../base/get-or-create.js";
import type { Batch, Column } from "../../batches/batch.js";
import type { CountryTable } from "../../countries/country-table.js";
import { countryOf, countryTable } from "../../functions/scalar/countries.js";
import type { Address } from "../../kernels/kernel-exports.js";
import { SPAN_BYTES, VECTOR } from "../../kernels/layout.js";
import type { CallExpression } from "../../plan.js";
import { literalText } from "../literals.js";
import { argumentOf, type CallCompiler, type Compilation } from "./call-compiler.js";
import { textAt } from "./text-columns.js";

/** Number of IPv4 /16 prefixes. */
const PREFIXES = 2 ** 16;

interface StoredTable {
  /** The `Countries` structure in assembly/countries.ts. */
  readonly address: Address;
  /** Spans of the country codes, by index. */
  readonly codes: Address;
}

/** The tables already stored for each batch. There is usually only one. */
const stored = new WeakMap<Batch, Map<CountryTable, StoredTable>>();

function storeTable(batch: Batch, table: CountryTable): StoredTable {
  const { memory, call } = batch.kernels;
  const count = table.v4Countries.length;
  const codes = batch.storeSpans(table.codes.map((code) => Buffer.from(code ?? "")));
  const countries = batch.storeBytes(table.v4Countries);
  const [starts, prefixes] = [count, PREFIXES + 1].map((words) => memory.allocate(words * 4).address);
  const { v6Countries, v6Planes } = table;
  const v6Starts = memory.allocate(v6Planes.length).address;
  const v6 = [v6Starts, batch.storeBytes(v6Countries), v6Countries.length, batch.storeBytes(v6Planes)];
  const found = { address: batch.storeWords([starts ?? 0, countries, codes, prefixes ?? 0, ...v6]), codes };
  const planes = memory.allocate(table.v4Planes.length);
  memory.bytes.set(table.v4Planes, planes.address);
  call.decodeCountryTable(found.address, planes.address, count);
  memory.release(planes);

  return found;
}

function compileCountry(compiler: Compilation, call: CallExpression): Column {
  const { batch } = compiler;
  const addresses = compiler.compile(argumentOf(call, 0));
  const tableArgument = call.arguments[1];
  const table = countryTable(tableArgument === undefined ? undefined : literalText(tableArgument, call.function));
  const tables = getOrCreate(stored, batch, () => new Map());
  const { address, codes } = getOrCreate(tables, table, () => storeTable(batch, table));
  const out = { ...batch.newColumn("string"), isInterned: true };
  const fallback = batch.newList();
  compiler.addStep((rows) => {
    const count = batch.kernels.call.findCountries(addresses.vector, address, out.vector, fallback, rows);
    for (let index = 0; index < count; index += 1)
      lookUpFallback(batch, fallback + index * 4, { addresses, out, codes, table });
  });
  return out;
}

interface FallbackContext {
  readonly addresses: Column;
  readonly out: Column;
  readonly codes: Address;
  readonly table: CountryTable;
}

/** Looks up one row's country in JavaScript. `entry` is the address of its row number. */
function lookUpFallback({ kernels }: Batch, entry: Address, { addresses, out, codes, table }: FallbackContext): void {
  const { view, bytes } = kernels.memory;
  const row = view.getUint32(entry, true);
  const code = countryOf(textAt(kernels.memory, addresses, row), table);
  if (code === null) return;
  const to = view.getUint32(out.vector + VECTOR.values, true) + row * SPAN_BYTES;
  view.setBigUint64(to, view.getBigUint64(codes + table.codes.indexOf(code) * SPAN_BYTES, true), true);
  bytes[view.getUint32(out.vector + VECTOR.nulls, true) + row] = 0;
}

export const COUNTRIES: Readonly<Record<string, CallCompiler>> = {
  country: compileCountry,
  country_in: compileCountry,
};
