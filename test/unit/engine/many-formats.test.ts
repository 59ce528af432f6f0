import { expect, test } from "vitest";
import { Kernels } from "../../../src/engine/kernels/kernels.js";
import { VertexAccumulator } from "../../../src/engine/vertex-accumulator.js";
import { aggregate, field, memoryReader, plan, tableOf, wholeRange } from "./plans.js";

const KEYS = Array.from({ length: 20 }, (_, index) => `k${index}`);
const FORMATS = 200;

test("the programs of many formats share their columns, and can run in any order", () => {
  const map = plan({ keys: KEYS.map((key) => field(key, "string")), aggregates: [aggregate("count")] });
  const files = Array.from({ length: FORMATS }, (_, index) => {
    const keys = KEYS.filter((_key, bit) => ((index >> bit) & 1) === 0);
    const line = JSON.stringify(Object.fromEntries(keys.map((key) => [key, `${key} of "${index}"`])));
    return { text: Buffer.from(`${line}\n`), format: `json:${JSON.stringify(keys.map((key) => [key, "string"]))}` };
  });
  const scanned = (kernels: Kernels, order: typeof files) => {
    const accumulator = new VertexAccumulator(kernels, map);
    for (const { text, format } of order) accumulator.scan(memoryReader(text), wholeRange(text, format));
    return tableOf(accumulator, map);
  };
  const kernels = Kernels.instantiate();
  const interleaved = scanned(kernels, [...files, ...files.toReversed()]);
  expect(kernels.memory.bytes.length / FORMATS).toBeLessThan(512 * 1024);
  expect(interleaved).toEqual(
    scanned(
      Kernels.instantiate(),
      files.flatMap((file) => [file, file]),
    ),
  );
  expect(interleaved).toContainEqual([...KEYS.map((key) => `${key} of "0"`), 2n]);
});
