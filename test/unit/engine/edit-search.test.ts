import { writeFileSync } from "node:fs";
import { join } from "node:path";
import fc from "fast-check";
import { expect, onTestFinished, test } from "vitest";
import { LocalQueryClient } from "../../../src/client/local/local-client.js";
import { fieldTerm, phraseTerm, withTerm, withValue } from "../../../src/engine/search/edit-search.js";
import { parseSearch } from "../../../src/engine/search/parse-search.js";
import { searchPredicate } from "../../../src/engine/search/search-sql.js";
import { removeDirectory, temporaryDirectory } from "../../support/directories.js";

test.each([
  ["", "node:a", false, "node:a"],
  ["timeout node:a", "node:b", false, "timeout node:(a OR b)"],
  ["node:(a OR b) AND timeout", "node:a", false, "timeout node:b"],
  ['node:"a"', "node:a", false, ""],
  ["node:a", "node:a", true, "-node:a"],
  ["NOT node:a", "node:b", true, "-node:(a OR b)"],
  ["-node:(a OR b)", "node:a", false, "-node:b node:a"],
  ["x OR y", "node:a", false, "(x OR y) node:a"],
  ["node:a OR node:b", "node:c", false, "node:(a OR b OR c)"],
  ["node:web-*", "node:a", false, "node:web-* node:a"],
  ["/api", 'path:"/ x"', false, 'path:"/ x" /api'],
])("%j with %j (excluded: %j) becomes %j", (text, term, isExcluded, expected) => {
  expect(withValue(parseSearch(text), term, isExcluded)).toBe(expected);
});

test("a name or value never becomes search syntax", () => {
  const text = fc.string({ unit: fc.constantFrom(..."aB1 /\\\"`'()[]*:<>=-\n", "OR", " TO "), maxLength: 6 });
  const start = fc.constantFrom("", "/api", "a:/b", "-/c", "x OR y", '"/"', "/a b/");
  fc.assert(
    fc.property(start, text, text, fc.boolean(), (given, name, value, matchesCase) => {
      const [search, term] = [parseSearch(given), fieldTerm(`k${name}`, value, matchesCase)];
      expect(parseSearch(term).root).toMatchObject({ kind: "field", name: `k${name}`, operator: ":" });
      const span = { start: 0, end: phraseTerm(value).length };
      expect(parseSearch(phraseTerm(value)).root).toEqual({ kind: "phrase", text: value, span });
      const terms = parseSearch(withTerm(search, term)).terms.map((one) => one.text);
      expect(terms.sort()).toEqual([...search.terms.map((one) => one.text), term].sort());
    }),
    { seed: 1, numRuns: 2000 },
  );
});

test("each field term matches its own record, in a scan of records() that all terms share", async () => {
  const values = ["", "OR", "a*", "ab", "AB", "/x/", "a b", "a\nb", "a\\", '"', "100%", "[1 TO 2]", "é", "1", "01"];
  const name = "it's a `key`";
  const directory = temporaryDirectory("terms");
  onTestFinished(() => removeDirectory(directory));
  const file = join(directory, "app.log");
  writeFileSync(file, `${values.map((value) => JSON.stringify({ [name]: value })).join("\n")}\nnot JSON\n`);
  const count = (text: string): string => `SELECT count(*) FROM records() WHERE ${searchPredicate(parseSearch(text))}`;
  const also = ["", "not", ...values.map((value) => fieldTerm(name, value, value === "ab"))].map(count);
  const result = await new LocalQueryClient({ inputs: [file], threads: 1 }).snapshot("", (snapshot) =>
    snapshot.query({ sql: count("_offset:0"), also }),
  );
  const counts = [result, ...result.also].map(({ table }) => Number(table.rows[0]?.[0]));
  expect(counts).toEqual([1, values.length + 1, 1, ...values.map(() => 1)]);
});
