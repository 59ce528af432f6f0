import { mkdirSync, readdirSync, utimesSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { afterAll, assert, expect, test } from "vitest";
import { columnsDirectory, deleteColumns } from "../../../src/keep/columns/column-directory.js";
import { ColumnStore } from "../../../src/keep/columns/column-store.js";
import { blocksOf } from "../../../src/keep/columns/stream-blocks.js";
import { ColumnFiles, hasBlock } from "../../../src/sources/kept/column-files.js";
import { removeDirectory, temporaryDirectory } from "../../support/directories.js";

const MIB = 2 ** 20;
const dataDir = temporaryDirectory("column-store");
afterAll(() => removeDirectory(dataDir));

test.each([
  ["all text", [[0, 17]], [0, 4, 8, 12, 16]],
  ["an expired start", [[3, 17]], [8, 12, 16]],
  [
    "a removed record",
    [
      [0, 9],
      [9.5, 17],
    ],
    [0, 12, 16],
  ],
  ["little text", [[0, 0.01]], []],
] as const)("With %s, only the blocks whose surroundings are kept have columns", (_, runs, expected) => {
  const blocks = blocksOf(runs.map(([start, end]) => ({ offset: start * MIB, bytes: (end - start) * MIB })));
  expect([0, 4, 8, 12, 16, 20].filter((start) => hasBlock(blocks, start * MIB))).toEqual(expected);
});

test("The store deletes other versions, orphans and the least recently used blocks, and never reuses a cleared directory", async () => {
  const store = new ColumnStore({ dataDir, maxBytes: 3 * 4096, minFreeShare: 0 });
  const place = (): string => store.placeOf("a", [{ start: 0, end: 1 }])?.directory ?? "";
  const directory = place();
  mkdirSync(join(columnsDirectory(dataDir), "another-version"));
  for (const [seconds, name] of ["a.8.x", "a.0.x", "a.4.x", "b.0.x", "a.0.x.1.new"].entries()) {
    writeFileSync(join(directory, name), "columns");
    utimesSync(join(directory, name), seconds, seconds);
  }
  await store.retain(({ stream }) => stream === "a");
  await store.trim();
  expect([readdirSync(directory).sort(), store.usedBytes]).toEqual([["a.0.x", "a.4.x"], 2 * 4096]);
  expect(readdirSync(columnsDirectory(dataDir))).toEqual([basename(directory)]);
  await deleteColumns(dataDir);
  expect([readdirSync(columnsDirectory(dataDir)), place() === directory, store.usedBytes]).toEqual([[], false, 0]);
  expect([store.takeCleared(), store.takeCleared()]).toEqual([true, false]);
});

test("A block that a scan stores after its text was removed causes another sweep", async () => {
  const store = new ColumnStore({ dataDir, maxBytes: MIB, minFreeShare: 0 });
  const place = store.placeOf("a", [{ start: 0, end: 1 }]);
  assert(place !== undefined);
  const files = new ColumnFiles(structuredClone(place));
  const write = (): void =>
    files.write("x", 0, { scanSize: 1, leaves: [], areAllParsed: true, clean: [], failures: [] }, []);
  const blocksAfterTick = async (): Promise<readonly string[]> => {
    if (store.takeSweepDue()) await store.retain(() => false);
    return readdirSync(place.directory);
  };
  write();
  expect(await blocksAfterTick()).toEqual(["a.0.x"]);
  store.noteRemoval();
  expect(await blocksAfterTick()).toEqual([]);
  write();
  expect([readdirSync(place.directory), await blocksAfterTick()]).toEqual([["a.0.x"], []]);
});
