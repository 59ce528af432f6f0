import { expect, test } from "vitest";
import { MemoryShares } from "../../../src/service/memory-shares.js";

const MIB = 2 ** 20;
const { signal } = new AbortController();

test.each([
  [64, [64]],
  [255, [255]],
  [256, [128, 128]],
  [1024, [512, 128, 128, 128, 128]],
  [14_336, [7168, 1024, 1024, 1024, 1024, 1024, 1024, 1024]],
])("a budget of %d MiB has the shares %j, and the next request waits", async (budget, expected) => {
  const shares = new MemoryShares(budget * MIB, 8);
  const taken = await Promise.all(expected.map(() => shares.take(signal)));
  expect(taken.map(({ bytes }) => bytes / MIB)).toEqual(expected);
  const next = shares.take(signal);
  expect(shares.waiting).toBe(1);
  taken.at(-1)?.release();
  expect((await next).bytes / MIB).toBe(expected.at(-1));
});

test("requests take turns in order, and one that was canceled loses its turn", async () => {
  const shares = new MemoryShares(64 * MIB, 8);
  const first = await shares.take(signal);
  const leaving = new AbortController();
  const [canceled, second, third] = [shares.take(leaving.signal), shares.take(signal), shares.take(signal)];
  leaving.abort(new Error("gone"));
  await expect(canceled).rejects.toThrow("gone");
  first.release();
  const share = await second;
  expect(shares.waiting).toBe(1);
  share.release();
  expect((await third).bytes).toBe(64 * MIB);
});

test("a request that runs alone gets the largest share", async () => {
  const shares = new MemoryShares(1024 * MIB, 8);
  const [large, small] = [await shares.take(signal), await shares.take(signal)];
  small.release();
  large.release();
  expect((await shares.take(signal)).bytes).toBe(512 * MIB);
});
