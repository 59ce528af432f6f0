import { rmSync, statSync } from "node:fs";
import { join } from "node:path";
import fc from "fast-check";
import { afterEach, beforeEach, expect, test } from "vitest";
import { closeEnvironment, openEnvironment } from "../../../src/node/adapters/lmdb/environment.js";
import { removeDirectory, temporaryDirectory } from "../../support/directories.js";

let directory = "";
beforeEach(() => {
  directory = temporaryDirectory("room");
});
afterEach(() => removeDirectory(directory));

const write = fc.record({
  key: fc.nat({ max: 40 }).map((number) => `${number}`.repeat(1 + (number % 9))),
  bytes: fc.oneof(fc.nat({ max: 5_000 }), fc.nat({ max: 3 * 1024 ** 2 })),
  isRemoval: fc.boolean(),
});

test("A commit never grows a preallocated file, so a full disk cannot fail it", async () => {
  let run = 0;
  await fc.assert(
    fc.asyncProperty(fc.array(fc.array(write, { minLength: 1, maxLength: 6 }), { maxLength: 30 }), async (commits) => {
      run += 1;
      const path = join(directory, `${run}.lmdb`);
      const environment = openEnvironment(path, true);
      const table = environment.root.openDB({ name: "values", encoding: "binary" });
      for (const writes of commits) {
        const bytes = writes.reduce((sum, one) => sum + (one.isRemoval ? 0 : one.bytes), 0);
        environment.preallocator.extendFor(bytes);
        const before = statSync(path).size;
        environment.root.transactionSync(() => {
          for (const { key, bytes, isRemoval } of writes)
            if (isRemoval) table.removeSync(key);
            else table.putSync(key, Buffer.alloc(bytes, 1));
        });
        expect(statSync(path).size).toBe(before);
      }
      await closeEnvironment(environment);
      rmSync(path);
    }),
    { numRuns: 30 },
  );
});
