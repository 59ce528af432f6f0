import { expect, test } from "vitest";
import { rowsOf, wrapWords } from "../../../src/base/wrap-words.js";

test.each([
  ["one two", "one two"],
  ["one two three four", "one two\n  three\n  four"],
  ["    at one two\nnext", "    at one\n  two\nnext"],
  ["a 0123456789abc de", "a 0123456789abc de"],
  ["\u001b[1;33mone\u001b[0m two si", "\u001b[1;33mone\u001b[0m two si"],
  ["日本語 日本語", "日本語\n  日本語"],
])("%j is wrapped as %j", (text, wrapped) => expect(wrapWords(text, 10, 2)).toBe(wrapped));

test("a line takes as many rows as the terminal needs", () => {
  expect(rowsOf(`\n${"x".repeat(10)}\n${"x".repeat(11)}\n`, 10)).toBe(4);
});
