/** The user's country database, which `country()` uses in all queries of this process. */

import { readFileSync } from "node:fs";
import { MmdbError, readMmdb } from "../../engine/countries/read-mmdb.js";
import { NO_COUNTERS, type ResultTable } from "../../job/result.js";
import { asInputError, InputError } from "../../sources/model/input-error.js";

let path: string | undefined;
let table: ResultTable | undefined;

/** Selects a MaxMind database, which is read on first use. Undefined selects the built-in table. */
export function useCountriesOf(file: string | undefined): void {
  path = file;
  table = undefined;
}

/** Returns the database as a lookup table, or undefined if none is selected or needed. Throws an {@link InputError}. */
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
    const wayOut = "Download it again, or omit --countries to use the built-in table.";
    throw new InputError(
      "corrupt",
      file,
      `"${file}" is not a valid country database: ${error.message}. ${wayOut}`,
      error,
    );
  }
}
