/** `country`, which looks up an IP address in the built-in table or a custom one. */

import { readFileSync } from "node:fs";
import { builtFile } from "../../../base/package-root.js";
import { CountryTable } from "../../countries/country-table.js";
import type { ScalarFunction } from "../scalar-function.js";
import { wordsOfAddress } from "./addresses.js";
import { documented, inKernels, strictFunction, stringFunction } from "./define-function.js";

/** Caches the most recent table. A query uses only one. */
let last: { readonly stored: string | undefined; readonly table: CountryTable } | undefined;

/** `stored` is a custom table in base64, or undefined for the built-in table. */
export function countryTable(stored?: string): CountryTable {
  if (last === undefined || last.stored !== stored) {
    const bytes = stored === undefined ? readFileSync(builtFile("countries.bin")) : Buffer.from(stored, "base64");
    last = { stored, table: new CountryTable(bytes) };
  }
  return last.table;
}

export function countryOf(address: string, table: CountryTable): string | null {
  const words = wordsOfAddress(address);
  return words === undefined ? null : table.find(...words);
}

export const COUNTRIES: readonly ScalarFunction[] = [
  documented(
    [
      "country(address)",
      "The two-letter country code of an IP address, or NULL if the address is private or unknown.",
      "country('8.8.8.8')",
      "US",
    ],
    inKernels(stringFunction("country", "string", (address) => countryOf(address, countryTable()))),
  ),
];

/** `country` with a custom table in base64. The binder generates it for `--countries`, and queries cannot call it. */
export const COUNTRY_IN: ScalarFunction = inKernels(
  strictFunction("country_in", ["string", "string"], "string", (address, stored) =>
    countryOf(address, countryTable(stored)),
  ),
);
