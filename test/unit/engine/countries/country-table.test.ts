import { deflateRawSync } from "node:zlib";
import { describe, expect, it, test } from "vitest";
import { CountryRanges, CountryTable } from "../../../../src/engine/countries/country-table.js";
import { CUSTOM_COUNTRIES } from "../../../../src/engine/sql/compile-options.js";
import { compileQuery } from "../../../../src/engine/sql/compile-query.js";
import { NO_COUNTERS } from "../../../../src/job/result.js";
import { fieldsOfFormats } from "../../../../src/sources/model/format-fields.js";

const ranges = new CountryRanges();
ranges.add(0, 0x0a00_0000, "AT");
const GOOD = ranges.stored();

/** A table with one country and one range, which refers to the country at this index. */
function tableOf(code: string, place: number): Buffer {
  const head = Buffer.alloc(12);
  head.writeUInt32LE(1, 0);
  head.writeUInt32LE(1, 4);
  return deflateRawSync(Buffer.concat([head, Buffer.from(code), Buffer.alloc(4), Buffer.of(place)]));
}

const DAMAGED = [
  { what: "other bytes", stored: Buffer.from("no table") },
  { what: "too few of them", stored: deflateRawSync(Buffer.alloc(5)) },
  {
    what: "a range less than it says",
    stored: deflateRawSync(Buffer.from([1, 0, 0, 0, 9, 0, 0, 0, 0, 0, 0, 0, 65, 84])),
  },
  { what: "a country that it does not name", stored: tableOf("AT", 2) },
  { what: "a name that is none", stored: tableOf("\n\n", 1) },
  { what: "more than fits the memory", stored: deflateRawSync(Buffer.alloc(65 * 1024 * 1024)) },
];

test("a table has the countries of its ranges", () => {
  expect([GOOD, tableOf("AT", 1)].map((stored) => new CountryTable(stored).find(0, 0x0a00_0001))).toEqual(["AT", "AT"]);
});

describe("a table sent with a query", () => {
  const planWith = (stored: Buffer) => {
    const columns = [{ name: "countries", type: "string" as const }];
    const table = { columns, rows: [[stored.toString("base64")]], counters: NO_COUNTERS };
    const lookups = new Map([[CUSTOM_COUNTRIES, table]]);
    return compileQuery("SELECT country(remote_addr)", { nowMs: 0, fields: fieldsOfFormats(["combined"]), lookups });
  };

  it("is accepted if it is intact", () => expect(() => planWith(GOOD)).not.toThrow());
  it.each(DAMAGED)("is rejected before a scan if it has $what", ({ stored }) => {
    expect(() => planWith(stored)).toThrow("the country table sent with the query is corrupt");
  });
});
