import { expect, test } from "vitest";
import { SpareKernels } from "../../../src/client/local/spare-kernels.js";
import { Kernels } from "../../../src/engine/front/bytes.js";

const MIB = 2 ** 20;

test("Kernels serve one query at a time", () => {
  const [spare, kernels] = [new SpareKernels(64 * MIB, 2), Kernels.instantiate()];
  spare.keep({ kernels, hasOtherMemory: false });
  expect(spare.take()).toBe(kernels);
  expect(spare.take()).toBeUndefined();
});

test("Kernels that exceed one thread's share of the budget are not kept", () => {
  const [spare, kernels] = [new SpareKernels(64 * MIB, 2), Kernels.instantiate()];
  kernels.memory.allocate(40 * MIB);
  spare.keep({ kernels, hasOtherMemory: false });
  expect(spare.take()).toBeUndefined();
});
