import { expect, test } from "vitest";
import { checkStringLength } from "../../../../src/engine/errors/scalar-error.js";
import { scalarFunction } from "../../../../src/engine/functions/catalog.js";
import { BATCH_ROWS } from "../../../../src/engine/kernels/layout.js";

test("a string that exceeds the runtime's limit is a query error", () => {
  const [text, part, other] = ["a".repeat(2 ** 16), "a", "b".repeat(2 ** 14)];
  const types = { arguments: ["string", "string", "string"], result: "string" } as const;
  expect(() => scalarFunction("replace")?.evaluate([text, part, other], types)).toThrowError(
    expect.objectContaining({ name: "ScalarError", message: "the result of replace is longer than 64 MiB" }),
  );
});

test("the strings of a full batch may be longer together than one string may be", () => {
  const total = BATCH_ROWS * 10_000;
  expect(() => checkStringLength("lpad", total, BATCH_ROWS)).not.toThrow();
  expect(() => checkStringLength("lpad", total)).toThrow("longer than 64 MiB");
  expect(() => checkStringLength("lpad", 4 * total, BATCH_ROWS)).toThrow("longer than 256 MiB");
});
