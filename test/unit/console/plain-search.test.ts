import { expect, test } from "vitest";
import { isPlainSearch } from "../../../src/service/plain-search.js";

test.each([
  [undefined, true],
  ['timeout level:error path:/api/checkout -"a*b" conn*', true],
  ["(unclosed", true],
  ["done OR /a.*z|a/", false],
  ["msg:/a.*z/", false],
  ["a*z", false],
  ["url:*z", false],
  [Array.from({ length: 17 }, (_, n) => `word${n}`).join(" OR "), false],
])("Whether the search %j may run in the console's own process", (text, expected) => {
  expect(isPlainSearch(text)).toBe(expected);
});
