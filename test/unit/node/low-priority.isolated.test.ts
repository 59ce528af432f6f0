import { setPriority } from "node:os";
import { expect, test, vi } from "vitest";
import { lowerThreadPriority } from "../../../src/runtime/thread-priority.js";

vi.mock("node:os", () => ({ getPriority: () => 19, setPriority: vi.fn() }));

test("A thread under `nice -n 19` does not try to raise its priority", () => {
  lowerThreadPriority();
  expect(setPriority).not.toHaveBeenCalled();
});
