import { describe, expect, test } from "vitest";
import type { Digest } from "../../../src/base/ids.js";
import type { FileDescription } from "../../../src/ports/source-catalog.js";
import { DescriptionCache } from "../../../src/sources/catalog/description-cache.js";

const NOW_MS = 1_700_000_000_000;
const SEEN = { size: 5, mtimeMs: NOW_MS - 20_000, ctimeMs: NOW_MS - 20_000, ino: 7 };

const described = (path: string, leaves = 1): FileDescription => ({
  path,
  size: SEEN.size,
  scanSize: SEEN.size,
  sealedSize: SEEN.size,
  mtimeMs: SEEN.mtimeMs,
  format: "plain",
  leafDigests: Array.from({ length: leaves }, () => "d" as Digest),
});

describe("A file that was described before", () => {
  test("is not reread while it is unchanged", () => {
    const cache = new DescriptionCache();
    cache.set("a", SEEN, described("a"), NOW_MS);
    expect(cache.get("a", { ...SEEN })).toEqual(described("a"));
    expect(cache.get("b", SEEN)).toBeUndefined();
  });

  test.each([{ size: 6 }, { mtimeMs: SEEN.mtimeMs + 1 }, { ctimeMs: SEEN.ctimeMs + 1 }, { ino: 8 }])(
    "is reread when it shows %j",
    (change) => {
      const cache = new DescriptionCache();
      cache.set("a", SEEN, described("a"), NOW_MS);
      expect(cache.get("a", { ...SEEN, ...change })).toBeUndefined();
      expect(cache.get("a", SEEN)).toBeUndefined();
    },
  );

  test.each([
    ["was just modified", { ...SEEN, ctimeMs: NOW_MS - 9_999 }],
    ["grew while it was being described", { ...SEEN, size: 4 }],
  ])("is reread when it %s", (_what, seen) => {
    const cache = new DescriptionCache();
    cache.set("a", seen, described("a"), NOW_MS);
    expect(cache.get("a", seen)).toBeUndefined();
  });

  test("is evicted in LRU order when there are too many digests", () => {
    const cache = new DescriptionCache();
    const half = 1024 ** 2 / 2 - 8;
    for (const path of ["a", "b"]) cache.set(path, SEEN, described(path, half), NOW_MS);
    cache.get("a", SEEN);
    cache.set("c", SEEN, described("c", half), NOW_MS);
    expect(["a", "b", "c"].map((path) => cache.get(path, SEEN) !== undefined)).toEqual([true, false, true]);
    cache.set("a", SEEN, described("a", 1), NOW_MS);
    cache.set("b", SEEN, described("b", half - 9), NOW_MS);
    expect(["a", "b", "c"].map((path) => cache.get(path, SEEN) !== undefined)).toEqual([true, true, true]);
  });
});
