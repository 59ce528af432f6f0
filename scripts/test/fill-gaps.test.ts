import { expect, test } from "vitest";
import { CountryTable } from "../../src/engine/countries/country-table.js";
import { countryOf } from "../../src/engine/functions/scalar/countries.js";
import { fillGaps, rangesOfCsv } from "../generate/countries/fill-gaps.js";

test("A second source fills only the gaps of the first", () => {
  const known = rangesOfCsv(["1.0.0.0,1.0.0.255,AU", "1.0.2.0,1.0.2.255,CN", "2001:200::,2001:200:ffff:ffff::,JP"]);
  const more = rangesOfCsv([
    "1.0.0.128,1.0.1.255,US",
    "1.0.2.0,1.0.3.255,TH",
    "2001:1ff::,2001:2ff:ffff:ffff::,KR",
    "",
  ]);
  const table = new CountryTable(fillGaps(known, more).stored());
  const countries = {
    "0.255.255.255": null,
    "1.0.0.200": "AU",
    "1.0.1.0": "US",
    "1.0.2.9": "CN",
    "1.0.3.255": "TH",
    "1.0.4.0": null,
    "2001:1fe:ffff::": null,
    "2001:1ff::1": "KR",
    "2001:200:5::": "JP",
    "2001:201::": "KR",
    "2001:300::": null,
  };
  const found = Object.keys(countries).map((address) => [address, countryOf(address, table)]);
  expect(Object.fromEntries(found)).toEqual(countries);
});
