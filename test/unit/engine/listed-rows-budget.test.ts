import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { Kernels } from "../../../src/engine/kernels/kernels.js";
import type { MapPlan } from "../../../src/engine/plan.js";
import { VertexAccumulator } from "../../../src/engine/vertex-accumulator.js";
import { defaultListedBytes } from "../../../src/runtime/memory-size.js";
import { SpillFile } from "../../../src/runtime/spill-file.js";
import { removeDirectory, temporaryDirectory } from "../../support/directories.js";
import { bytesOf, field, memoryReader, plan, wholeRange } from "./plans.js";

const directory = temporaryDirectory("listed-rows");
afterAll(() => removeDirectory(directory));

const LINES = 50_000;
const TEXT = bytesOf(Array.from({ length: LINES }, (_, line) => `${"line ".repeat(10)}${line}\n`).join(""));
const GROUPS = plan({ keys: [field("_raw")] });
const ROWS = plan({ keys: [field("_raw")], aggregates: [], rows: { orderBy: [], limit: null } });

test.each([
  ["rows spill at the lower limit", ROWS, directory, true],
  ["groups keep their whole budget", GROUPS, directory, false],
  ["rows keep their whole budget if nothing can be spilled", ROWS, join(directory, "missing"), false],
])("%s", (_, map: MapPlan, spillDirectory, isSpilled) => {
  const space = new SpillFile(spillDirectory, "");
  const budget = { bytes: 64 * 2 ** 20, listedBytes: 2 ** 20, space };
  const accumulator = new VertexAccumulator(Kernels.instantiate(), map, undefined, budget);
  accumulator.scan(memoryReader(TEXT), wholeRange(TEXT, "plain"));
  const spilled = accumulator.spilledGroups();
  expect([spilled !== undefined, spilled?.count() ?? accumulator.groupCount]).toEqual([isSpilled, LINES]);
  space.close();
});

test("the lower limit applies only if the directory has room for the whole budget", () => {
  expect(defaultListedBytes(1, directory)).toBe(208 * 2 ** 20);
  expect(defaultListedBytes(Number.MAX_SAFE_INTEGER, directory)).toBeUndefined();
  expect(defaultListedBytes(1, join(directory, "missing"))).toBeUndefined();
});
