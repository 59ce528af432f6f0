import { expect, test } from "vitest";
import { loadFormat, storeFormat } from "../../../src/keep/segments/stored-formats.js";

test.each([
  ["combined", "combined"],
  ['tz(UTC):audit-pairs:logfmt:[["a","i64"]]', 'tz(UTC):logfmt:[["a","i64"]]'],
  ['single-quotes:logfmt:[["a","i64"]]', 'logfmt:[["a","i64"]]'],
  ['plain:{"epochColumn":"||"}', "plain"],
  ['json:[["t","string"],["iso","_otherLayout"]]', 'json:[["t","string"]]'],
  ["docker:cmtrace", 'docker:plain:{"level":"marked"}'],
  ['or(["cmtrace","gin"]):spring', 'or(["gin"]):spring'],
])("version 0.3.0 finds %s stored as %s", (format, legacy) => {
  const stream = { id: "a", format: { format, timedFrom: 0 } };
  expect(storeFormat(stream).format.format).toBe(legacy);
  expect(loadFormat(storeFormat(stream))).toEqual(stream);
});
