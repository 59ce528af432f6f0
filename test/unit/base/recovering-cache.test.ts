import { expect, test } from "vitest";
import { RecoveringCache, withTransientValues } from "../../../src/base/recovering-cache.js";
import { formatByName } from "../../../src/engine/front/formats.js";

test("An evicted value is found within the same run, until the cache is cleared", () => {
  const cache = new RecoveringCache<number, object>({ name: "test", maxBytes: 1_000, bytesOf: () => 400 });
  for (let key = 0; key < 10; key += 1) cache.set(key, { key });
  expect(cache.bytes).toBeLessThanOrEqual(1_000);
  expect(cache.get(0)).toEqual({ key: 0 });
  cache.resetDerived();
  expect(cache.get(0)).toBeUndefined();
});

test("A pass over more formats than their cache holds builds each one once", () => {
  const texts = Array.from({ length: 8 }, (_, index) => `json:[["${String(index).repeat(100_000)}","i64"]]`);
  const first = texts.map(formatByName);
  expect(texts.filter((text, index) => formatByName(text) !== first[index])).toHaveLength(0);
});

test("A transient value lasts only as long as its call, and displaces nothing", () => {
  const cache = new RecoveringCache<number, object>({ name: "test", maxBytes: 1_000, bytesOf: () => 400 });
  cache.set(0, { key: 0 });
  const found = withTransientValues(() => {
    for (let key = 1; key < 10; key += 1) cache.set(key, { key });
    return [cache.get(0), cache.get(1)];
  });
  expect(found).toEqual([{ key: 0 }, { key: 1 }]);
  expect([cache.has(0), cache.get(1)]).toEqual([true, undefined]);
});
