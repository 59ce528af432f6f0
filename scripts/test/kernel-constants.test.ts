import { expect, test } from "vitest";
import { sharedConstantsOf } from "../generate/kernel-constants.mjs";

test("a constant is evaluated, and may get another name", () => {
  const source = [
    "const SHIFT: u32 = 10;",
    "/** @shared */",
    "const PAGE_ROWS: u32 = 2 * (1 << SHIFT);",
    "/** An odd number. @shared HASH_FACTOR */",
    "export const FACTOR: u64 = 0x9e3779b97f4a7c15;",
  ].join("\n");
  expect(sharedConstantsOf(source)).toEqual([
    "export const PAGE_ROWS = 2048;",
    `export const HASH_FACTOR = ${0x9e3779b97f4a7c15n}n;`,
  ]);
});

test("a group ends at a blank line", () => {
  const source = "/** @sharedGroup KIND */\nconst DONE = -1;\n/** Text. */\nconst PLAIN_TEXT = 2;\n\nconst OTHER = 3;";
  expect(sharedConstantsOf(source)).toEqual(["export const KIND = { done: -1, plainText: 2 } as const;"]);
});

test("the fields of a class are aligned to their sizes", () => {
  const source =
    "/** @shared STATE */\n@unmanaged\nclass State {\n  isOpen: bool;\n  at: usize;\n  last: u8;\n  sum: f64;\n}\n";
  expect(sharedConstantsOf(source)).toEqual([
    "export const STATE = { isOpen: 0, at: 4, last: 8, sum: 16, sizeBytes: 24 } as const;",
  ]);
});

test("a value that is not integer arithmetic is refused", () => {
  expect(() => sharedConstantsOf("/** @shared */\nconst TABLE = memory.data(16);")).toThrow("memory");
});
