import { expect, test } from "vitest";
import { Cache, cacheSizes, ENTRY_BYTES } from "../../../src/base/cache.js";
import { resetDerivedState } from "../../../src/base/derived-state.js";
import { SeededRandom } from "../../../src/base/seeded-random.js";

const newCache = (name: string, maxBytes: number): Cache<number, string> =>
  new Cache({ name, maxBytes, bytesOf: ({ length }) => length });

test("A full cache drops its least recently used entries, but never the newest", () => {
  const cache = newCache("full", 3 * (ENTRY_BYTES + 1));
  for (const key of [1, 2, 3]) cache.set(key, "a");
  cache.get(1);
  cache.set(4, "a");
  expect([...cache].map(([key]) => key)).toEqual([3, 1, 4]);
  cache.set(5, "a".repeat(1000));
  expect([...cache].map(([key]) => key)).toEqual([5]);
});

test.each([1, 2, 3])("A cache returns the latest value or none, and counts what it has (seed %d)", (seed) => {
  const [random, cache, latest] = [new SeededRandom(seed), newCache("random", 2000), new Map<number, string>()];
  for (let step = 0; step < 1000; step += 1) {
    const [key, value] = [random.below(30), "a".repeat(random.below(200))];
    if (random.chance(0.2)) for (const map of [cache, latest]) map.delete(key);
    else if (random.chance(0.5)) for (const map of [cache, latest]) map.set(key, value);
    expect([undefined, latest.get(key)]).toContain(cache.get(key));
    expect(cache.bytes).toBe([...cache].reduce((sum, [, { length }]) => sum + ENTRY_BYTES + length, 0));
    expect(cache.bytes).toBeLessThanOrEqual(2000);
  }
});

test("The sizes of caches with one name are added up", () => {
  const caches = [newCache("twice", 1000), newCache("twice", 1000)];
  for (const cache of caches) cache.set(1, "abc");
  expect(cacheSizes().twice).toBe(caches.length * (ENTRY_BYTES + 3));
});

test("Resetting the derived state empties every cache, except those of running queries", async () => {
  const caches = [false, true].map(
    (servesRunningQueries) =>
      new Cache<string, number>({ name: "reset", maxBytes: 1000, bytesOf: () => 1, servesRunningQueries }),
  );
  for (const cache of caches) cache.set("key", 1);
  await resetDerivedState();
  expect(caches.map(({ size }) => size)).toEqual([0, 1]);
});
