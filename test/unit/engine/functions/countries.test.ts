import { readFileSync } from "node:fs";
import { expect, it, test } from "vitest";
import { digestOf } from "../../../../src/base/digest.js";
import { builtFile } from "../../../../src/base/package-root.js";
import { scalarFunction } from "../../../../src/engine/functions/catalog.js";
import { SEMANTICS_VERSION } from "../../../../src/job/manifest.js";

it.each([
  ["8.8.8.8", "US"],
  ["91.0.0.1", "DE"],
  ["::ffff:91.0.0.1", "DE"],
  ["2a01:4f8::1", "DE"],
  ["2002:5b00:1::1", "DE"],
  ["2002:c0a8:101::1", null],
  ["10.1.2.3", null],
  ["192.168.1.1", null],
  ["127.0.0.1", null],
  ["::1", null],
  ["fe80::1", null],
  ["224.0.0.1", null],
  ["example.com", null],
  ["", null],
])("country('%s') is %s", (address, country) => {
  const types = { arguments: ["string"], result: "string" } as const;
  expect(scalarFunction("country")?.evaluate([address], types)).toBe(country);
});

test("nodes of one semantics version have the same countries", () => {
  // A different table changes query results: raise SEMANTICS_VERSION.
  const digest = digestOf(readFileSync(builtFile("countries.bin")));
  expect({ SEMANTICS_VERSION, digest }).toEqual({ SEMANTICS_VERSION: 12, digest: "d7571287063a53b64047fd703cb53f6d" });
});
