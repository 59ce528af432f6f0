import { expect, test } from "vitest";
import { recentFormats } from "../../../src/sources/catalog/recent-formats.js";
import { formatOf } from "../../../src/sources/reading/sample.js";

const sampleOf = (line: string) => ({ bytes: Buffer.from(`${line}\n`), isWhole: true, referenceMs: 1e12 });

test("a format is reused only for the same sample and request", () => {
  const cached = recentFormats();
  const sample = sampleOf('{"a":1}');
  const first = cached(sample, undefined);
  expect(cached(sampleOf('{"a":1}'), undefined)).toBe(first);
  expect(cached(sampleOf('{"b":1}'), undefined)).toEqual(formatOf(sampleOf('{"b":1}'), undefined));
  expect(cached(sample, "plain")).toEqual(formatOf(sample, "plain"));
  for (const change of [{ isWhole: false }, { referenceMs: 2e12 }, { middle: sample.bytes, end: sample.bytes }])
    expect(cached({ ...sample, ...change }, undefined)).not.toBe(first);
});
