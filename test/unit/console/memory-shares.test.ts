import { expect, test } from "vitest";
import { MemoryShares } from "../../../src/service/memory-shares.js";

const MIB = 2 ** 20;

test.each([
  [64, [64]],
  [255, [255]],
  [256, [128, 128]],
  [1024, [512, 128, 128, 128, 128]],
  [14_336, [7168, 1024, 1024, 1024, 1024, 1024, 1024, 1024]],
])("a budget of %d MiB has the shares %j", (budget, expected) => {
  const shares = new MemoryShares(budget * MIB, 8);
  const taken = Array.from({ length: shares.count }, () => shares.take());
  expect(taken.map(({ bytes }) => bytes / MIB)).toEqual(expected);
  taken.at(-1)?.release();
  expect(shares.take().bytes / MIB).toBe(expected.at(-1));
});

test("a request that runs alone gets the largest share", () => {
  const shares = new MemoryShares(1024 * MIB, 8);
  const [large, small] = [shares.take(), shares.take()];
  small.release();
  large.release();
  expect(shares.take().bytes).toBe(512 * MIB);
});
