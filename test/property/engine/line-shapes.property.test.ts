/** Lines of a few shapes, each read with the pattern derived from its first occurrence. */

import fc from "fast-check";
import { expect, it } from "vitest";
import { inferJson } from "../../../src/engine/formats/inference/infer-records.js";

const SHAPES = [
  (value: () => string) => `{"a":${value()},"time":${value()}}`,
  (value: () => string) => `{"a":${value()},"b":{"c":${value()},"é.x":${value()}},"b.c":${value()}}`,
  (value: () => string) => `{"a": ${value()}, "(d)": ${value()}}`,
  (value: () => string) => `{"a":${value()}}`,
  (value: () => string) => `{"a":${value()},"a":${value()}}`,
];

const jsonValue = fc.oneof(
  fc.constantFrom(
    "null",
    "true",
    "false",
    '""',
    '"x"',
    '"10.0.0.1"',
    '"3f"',
    '"n/a"',
    '"-"',
    '"9ms"',
    '"1,5"',
    '"007"',
  ),
  fc.constantFrom(
    "0",
    "-0",
    "1.0",
    "1.50",
    "-1.5",
    "1e3",
    "9007199254740993",
    "12345678901234567890",
    "0.1234567890123",
  ),
  fc.constantFrom('"2026-03-02T00:00:01.123Z"', '"2026-02-30T00:00:00Z"', '"03/04/2026"', '"2 Mar 2026 10:00:00"'),
  fc.constantFrom('"12"', '"q\\""', '"\\u00e9"', '"é"', "[]", "[1,2]", "{}", '{"e":1}', '"a\tb"', "+1", "nul", '"}"'),
  fc.integer().map(String),
  fc.double({ noNaN: true, noDefaultInfinity: true }).map((value) => JSON.stringify(value)),
);

const line = fc
  .tuple(fc.constantFrom(...SHAPES), fc.array(jsonValue, { minLength: 5, maxLength: 5 }))
  .map(([shape, values]) => {
    let next = 0;
    return shape(() => values[next++] ?? "1");
  });

it("have the same columns as on the slow path", () => {
  fc.assert(
    fc.property(fc.array(line, { minLength: 1, maxLength: 20 }), (lines) => {
      const bytesOf = (texts: readonly string[]): readonly Uint8Array[] => texts.map((text) => Buffer.from(text));
      // A leading space leaves the tokens unchanged, but forces the slow path.
      const slowPath = inferJson(bytesOf(lines.map((text) => ` ${text}`)));
      expect(inferJson(bytesOf(lines))).toEqual(slowPath);
    }),
    { numRuns: 3000 },
  );
});
