import { expect, test, vi } from "vitest";
import { Batch } from "../../../src/engine/batches/batch.js";
import { parseSearch } from "../../../src/engine/front/search.js";
import { ChunkScanner, releaseKernels } from "../../../src/tail/chunk-scanner.js";

const TURNS = 3;

test.each([
  [4, 4],
  [6, 6 * TURNS],
])("%i searches that take turns find their own lines, and compile %i programs", (searches, programs) => {
  releaseKernels();
  const words = Array.from({ length: searches }, (_, index) => `word${index}`);
  const scanners = words.map((word) => new ChunkScanner(parseSearch(word), "plain"));
  const compile = vi.spyOn(Batch.prototype, "compileProgram");
  for (let turn = 0; turn < TURNS; turn += 1) {
    const lines = words.map((word) => `${word} in turn ${turn}`);
    const chunk = { bytes: Buffer.from(`${lines.join("\n")}\n`), offset: 0, file: "app.log", node: null };
    expect(scanners.flatMap((scanner) => scanner.match(chunk).map(({ raw }) => raw))).toEqual(lines);
  }
  const { length } = compile.mock.calls;
  compile.mockRestore();
  expect(length).toBe(programs);
});
