import { execFileSync } from "node:child_process";
import { expect, test } from "vitest";
import { rowsOf, wrapCommand, wrapWords } from "../../../src/base/wrap-words.js";

test.each([
  ["one two", "one two"],
  ["one two three four", "one two\n  three\n  four"],
  ["    at one two\nnext", "    at one\n  two\nnext"],
  ["a 0123456789abc de", "a 0123456789abc de"],
  ["\u001b[1;33mone\u001b[0m two si", "\u001b[1;33mone\u001b[0m two si"],
  ["one 123456789", "one\n 123456789"],
  ["✅✅✅ 🟢🟢", "✅✅✅\n  🟢🟢"],
  ["日本語 日本語", "日本語\n  日本語"],
])("%j is wrapped as %j", (text, wrapped) => expect(wrapWords(text, 10, 2)).toBe(wrapped));

test.each([
  `printf '<%s>' "SELECT a,  b WHERE c = 'd e f' ORDER BY 1 DESC" app.log --since 1h`,
  String.raw`printf '<%s>' 'it'\''s a b c d e' $'x \' y z' a\ b -e 'one two three'`,
])("the shell reads %s the same after wrapping", (command) => {
  const wrapped = wrapCommand(command, 30);
  const run = (text: string): string => execFileSync("bash", ["-c", text], { encoding: "utf8" });
  expect(run(wrapped)).toBe(run(command));
  expect(wrapped.split("\n").filter((line) => line.length > 30)).toEqual([]);
});

test("a line takes as many rows as the terminal needs", () => {
  expect(rowsOf(`\n${"x".repeat(10)}\n${"x".repeat(11)}\n`, 10)).toBe(4);
});
