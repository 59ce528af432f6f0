/** The user's own database of countries, which `country()` reads in all queries of this process. */

import { readFileSync } from "node:fs";
import { MmdbError, readMmdb } from "../../engine/countries/read-mmdb.js";
import { NO_COUNTERS, type ResultTable } from "../../job/result.js";
import { asInputError, InputError } from "../../sources/input-error.js";

let path: string | undefined;
let table: ResultTable | undefined;

/** `file`: in MaxMind's format, read when a query needs it; undefined for the table that comes with logmr. */
export function useCountriesOf(file: string | undefined): void {
  path = file;
  table = undefined;
}

/** As queries take it along; undefined if they need none, or the user has none. Throws an {@link InputError}. */
export function ownCountries(queries: readonly string[]): ResultTable | undefined {
  if (path === undefined || !queries.some((sql) => /\bcountry\s*\(/i.test(sql))) return undefined;
  table ??= readTable(path);
  return table;
}

function readTable(file: string): ResultTable {
  const stored = storedOf(file).toString("base64");
  return { columns: [{ name: "countries", type: "string" }], rows: [[stored]], counters: NO_COUNTERS };
}

function storedOf(file: string): Buffer {
  try {
    return readMmdb(readFileSync(file)).stored();
  } catch (error) {
    if (!(error instanceof MmdbError)) throw asInputError(error, file);
    const wayOut = "Download it again, or leave out --countries: logmr has a table of its own.";
    throw new InputError("corrupt", file, `"${file}" gives no countries: ${error.message}. ${wayOut}`, error);
  }
}
