import { describe, expect, it, test } from "vitest";
import { CountryTable } from "../../../../src/engine/countries/country-table.js";
import { readMmdb } from "../../../../src/engine/countries/read-mmdb.js";
import { type MmdbOptions, mmdbFile, v4Bits } from "../../../support/mmdb-file.js";

const TEN = "00001010";
const iso = (code: string) => ({ continent: { code: "EU" }, country: { geoname_id: 7, iso_code: code } });

describe("a database in MaxMind's format", () => {
  it.each([24, 28, 32] as const)("is read with records of %i bits", (recordBits) => {
    const networks = { [TEN]: iso("DE"), "00001011": iso("AT"), "110000001010100000000001": iso("FR") };
    const table = new CountryTable(readMmdb(mmdbFile(networks, { version: 4, recordBits })).stored());
    const found = [0x0900_0000, 0x0a00_0000, 0x0aff_ffff, 0x0b00_0000, 0x0c00_0000, 0xc0a8_0101, 0xc0a8_0201];
    expect(found.map((address) => table.find(0, address))).toEqual([null, "DE", "DE", "AT", null, "FR", null]);
  });

  it("stores IPv4 under the zero prefix of IPv6", () => {
    const networks = { [v4Bits(10)]: iso("DE"), "0010101000000001": iso("NL") };
    const table = new CountryTable(readMmdb(mmdbFile(networks, { version: 6, recordBits: 28 })).stored());
    expect(table.find(0, 0x0a01_0203)).toBe("DE");
    expect(table.find(0x2002_0a01, 0x0203_0000), "6to4").toBe("DE");
    expect(table.find(0x2a01_04f8, 5)).toBe("NL");
    expect(table.find(0x2a02_0000, 0)).toBeNull();
  });

  it.each([{ country_code: "de" }, { country: "DE" }, { country: { iso_code: "DE" } }])("may contain %j", (record) => {
    const table = new CountryTable(readMmdb(mmdbFile({ [TEN]: record }, V4)).stored());
    expect(table.find(0, 0x0a00_0000)).toBe("DE");
  });
});

const V4: MmdbOptions = { version: 4, recordBits: 24 };

test("a database without countries is rejected, and a damaged one does not hang", () => {
  const good = mmdbFile({ [TEN]: iso("DE"), "00001011": iso("AT") }, V4);
  expect(() => readMmdb(Buffer.from("nothing"))).toThrow("not a MaxMind database");
  expect(() => readMmdb(mmdbFile({ [TEN]: { autonomous_system_number: 7 } }, V4))).toThrow("has no countries");
  expect(() => readMmdb(good.subarray(100))).toThrow("damaged");
  // All branches lead back to the first node.
  expect(() => readMmdb(Buffer.concat([Buffer.alloc(48), good.subarray(48)]))).toThrow("damaged");
  for (let at = 0; at < good.length; at += 1) {
    const changed = Buffer.from(good);
    changed[at] = (changed[at] ?? 0) ^ 0xff;
    try {
      readMmdb(changed);
    } catch (error) {
      expect(error).toMatchObject({ name: "MmdbError" });
    }
  }
});
