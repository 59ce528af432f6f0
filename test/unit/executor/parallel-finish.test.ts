import { expect, test } from "vitest";
import type { VertexKey } from "../../../src/base/ids.js";
import type { GroupBucket } from "../../../src/engine/partial/group-bucket.js";
import { bucketCountFor, finishInParallel } from "../../../src/executor/parallel-finish.js";
import type { PartialSource } from "../../../src/ports/stored-partial.js";

const MIB = 1024 * 1024;
const stored = (mib: number): PartialSource => ({ key: `${mib}` as VertexKey, path: "file", bytes: mib * MIB });

test.each([
  ["one bucket each if there are few groups", 2, [stored(1), stored(2)], 2],
  ["several buckets each if the groups would use too much memory", 2, [stored(100), stored(100), new Uint8Array(9)], 8],
  [
    "one bucket each if in-memory partials would be copied for every bucket",
    2,
    [stored(200), new Uint8Array(2 * MIB)],
    2,
  ],
  ["no smaller buckets than files can be sliced into", 20, [stored(100_000)], 60],
  ["one bucket each if there are very many threads", 100, [stored(100_000)], 100],
])("Threads merge %s", (_, threads, partials, shares) => {
  expect(bucketCountFor(threads, partials)).toBe(shares);
});

test("The result is built once, from the first groups of all buckets", () => {
  const merged: GroupBucket[] = [];
  const results: number[][] = [];
  finishInParallel(
    3,
    (share, { onDone }) => {
      merged.push(share);
      onDone(Uint8Array.of(share.index));
      return () => undefined;
    },
    (firsts = []) => {
      results.push(firsts.flatMap((first) => [...first]));
      return () => undefined;
    },
    () => undefined,
  );
  expect(merged).toEqual([0, 1, 2].map((index) => ({ index, of: 3 })));
  expect(results).toEqual([[0, 1, 2]]);
});
