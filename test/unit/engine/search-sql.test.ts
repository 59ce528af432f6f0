import { expect, test } from "vitest";
import { matchFinder } from "../../../src/engine/search/match-ranges.js";
import { parseSearch } from "../../../src/engine/search/parse-search.js";
import { fieldNamesOf, searchPredicate } from "../../../src/engine/search/search-sql.js";

/** Omits the second test of each term, on the decoded text. The fields are columns without arrays. */
const sqlOf = (text: string): string =>
  searchPredicate(
    parseSearch(text),
    (name) => !["db", "node", "container text", "filled message", "ignored line"].includes(name),
    { hasNodes: true, hasStructuredLog: false, columns: new Set(fieldNamesOf(parseSearch(text))) },
    false,
  );

test("a term is also tested on the decoded text, where an escaped line break does not start a line", () => {
  expect(searchPredicate(parseSearch("Pool /^A/"))).toBe(
    "(contains(_raw, 'Pool') OR contains(decode_escapes(_raw), 'Pool')) AND (_raw ~ '(?m)^A' OR decode_escapes(_raw) ~ '^A')",
  );
});

test("a search for a thousand IDs still fits in a query", () => {
  const ids = Array.from({ length: 1000 }, (_, index) => `123e4567-e89b-12d3-a456-4266141${10_000 + index}`);
  expect(searchPredicate(parseSearch(ids.join(" OR "))).length).toBeLessThan(63 * 1024);
});

test.each([
  ["", "true"],
  ["timeout Pool", `_raw ILIKE '%timeout%' COLLATE "C" AND contains(_raw, 'Pool')`],
  ['"pool exhausted"', "_raw ILIKE '%pool exhausted%'"],
  ["1 2 OR 3", "((contains(_raw, '1') AND contains(_raw, '2')) OR contains(_raw, '3'))"],
  ["1 AND (2 OR 3)", "contains(_raw, '1') AND (contains(_raw, '2') OR contains(_raw, '3'))"],
  ["-1 NOT(2)", "(contains(_raw, '1')) IS NOT TRUE AND (contains(_raw, '2')) IS NOT TRUE"],
  ["--Force", "contains(_raw, '--Force')"],
  ["or", "_raw ILIKE '%or%'"],
  ["It's", String.raw`_raw ~ 'It(?:''|\\u0027|\\x27)s'`],
  ["user_id", "_raw ~ '(?i)user_id'"],
  ["100%", "contains(_raw, '100%')"],
  ["a.b*c*", String.raw`_raw ~ '(?i)a\.b.*c'`],
  ['"A*"', "contains(_raw, 'A*')"],
  ["(Run(1))", "contains(_raw, 'Run(1)')"],
  [String.raw`/\Sa+$/`, String.raw`_raw ~ '(?im)\Sa+(?:\r?$)'`],
  ["/A b/", "_raw ~ '(?m)A b'"],
  ["/A/b", String.raw`_raw ~ '(?:/|\\/|\\u002f|\\u002F|\\x2F)A(?:/|\\/|\\u002f|\\u002F|\\x2F)b'`],
  ["Error: std::Map", "contains(_raw, 'Error:') AND contains(_raw, 'std::Map')"],
  ["db:5432", "_raw ILIKE '%db:5432%'"],
  ["status:500", `"status" = '500'`],
  ["status:>=500 bytes<1.5", `"status" >= 500 AND "bytes" < 1.5`],
  ["status:[400 TO 499]", `"status" >= 400 AND "status" <= 499`],
  ["status:5xx", `CAST("status" AS VARCHAR) ILIKE '5%'`],
  ["took:>1.5s", `"took" > '1.5s'`],
  ["http.path:/api/*", `CAST("http.path" AS VARCHAR) ILIKE '/api/%' COLLATE "C"`],
  ["user:A_b", `CAST("user" AS VARCHAR) ~ '(?s)^(?:A_b)$'`],
  ["-stack:*", `("stack" IS NOT NULL) IS NOT TRUE`],
  ["level:(ERROR OR warning)", "(_level = 'error' OR _level = 'warn')"],
  ["level:>=warn", "_level IN ('warn', 'error', 'fatal')"],
  ["ip:10.0.0.0/8", `(ip_in_network(CAST("ip" AS VARCHAR), '10.0.0.0/8') OR CAST("ip" AS VARCHAR) ILIKE '10.0.0.0/8')`],
  ['ip:"10.0.0.0/33"', `CAST("ip" AS VARCHAR) ILIKE '10.0.0.0/33'`],
  ["node:web-1", "CAST(_node AS VARCHAR) ILIKE 'web-1'"],
])("%s compiles to %s", (text, sql) => {
  expect(sqlOf(text)).toBe(sql);
});

test.each([
  ['a "b', "no closing quote", 2],
  ["a (b OR c", '"(" is not closed', 2],
  ["a) b", '")" has no matching', 1],
  ["a OR", "expected a word", 4],
  ["AND a", "AND needs a term on each side", 0],
  ["a ()", "expected a word", 3],
  ["x /a(b/", "", 4],
  ["level:eror", '"eror" is not a level', 6],
  ["ip:10.0.0.0/33", '"10.0.0.0/33" is not a valid CIDR range', 3],
  ["ip:10.0.0/8", "is not a valid CIDR range", 3],
  ["ip:2001:db8::/129", "is not a valid CIDR range", 3],
  ["status:>5*", "needs a plain value", 8],
  [`${"(".repeat(40)}a`, "nested more than", 32],
])("the mistake in %s is pointed out", (text, problem, position) => {
  expect(() => sqlOf(text)).toThrow(expect.objectContaining({ message: expect.stringContaining(problem), position }));
});

test("only names that may be missing count as field names", () => {
  expect(fieldNamesOf(parseSearch("a:1 -b:(2 OR 3) level:info https://c"))).toEqual(["a", "b"]);
});

test("highlights merge, skip negated terms, and count UTF-16 code units", () => {
  const text = "😀 Époch timeout, not this";
  const ranges = matchFinder(parseSearch("époch time /meo\\w+/ -this"))(text);
  expect(ranges.map(([start, end]) => text.slice(start, end))).toEqual(["Époch", "timeout"]);
});
