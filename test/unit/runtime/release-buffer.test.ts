import { expect, test } from "vitest";
import { releaseBuffer } from "../../../src/runtime/release-buffer.js";

test("a large buffer is given up at once, and one from Node's pool is left alone", () => {
  const [large, pooled] = [Buffer.allocUnsafe(2 ** 20), Buffer.from("pooled")];
  releaseBuffer(large);
  releaseBuffer(pooled);
  expect([large.length, pooled.toString()]).toEqual([0, "pooled"]);
});
