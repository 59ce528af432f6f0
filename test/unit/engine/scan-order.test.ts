import { expect, it } from "vitest";
import { Kernels } from "../../../src/engine/kernels/kernels.js";
import { VertexAccumulator } from "../../../src/engine/vertex-accumulator.js";
import { aggregate, bytesOf, memoryReader, plan, wholeRange } from "./plans.js";

it("finds the first unparsed line when the ranges of a file are scanned from its end", () => {
  const text = bytesOf("first\nsecond\n");
  const accumulator = new VertexAccumulator(Kernels.instantiate(), plan({ aggregates: [aggregate("count")] }));
  accumulator.scan(memoryReader(text), { ...wholeRange(text), start: 6 });
  accumulator.scan(memoryReader(text), { ...wholeRange(text), end: 6 });
  expect(accumulator.firstUnparsed).toMatchObject({ position: 0n, line: 1 });
});
