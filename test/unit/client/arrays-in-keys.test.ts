/** Keys of JSON logs that hold arrays in some or all records. */

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { runLocalQuery } from "../../../src/client/local/local-query.js";
import { removeDirectory, temporaryDirectory } from "../../support/directories.js";

const directory = temporaryDirectory("arrays");
afterAll(() => removeDirectory(directory));

function write(name: string, records: readonly object[]): string {
  const path = join(directory, name);
  writeFileSync(path, records.map((record) => `${JSON.stringify(record)}\n`).join(""));
  return path;
}

const columnOf = async (sql: string, ...files: readonly string[]): Promise<readonly unknown[]> =>
  (await runLocalQuery({ sql, files, threads: 1 })).table.rows.map(([value]) => value);

const tags = write("tags.json", [
  { n: 1, tags: ["no-beta"], ids: [15], quoted: "[15,25]", msg: '["a b"]', items: [{ tags: ["x", "y"] }] },
  { n: 2, tags: ["a", "b", "beta"], ids: [5, 6] },
  { n: 3, tags: "alpha beta" },
  { n: 4, tags: [] },
  { n: 5 },
]);

test.each([
  ["SELECT len(tags)", [1n, 3n, 10n, 0n, null]],
  ["SELECT contains(tags, 'beta')", [false, true, true, false, null]],
  ["SELECT n WHERE contains(tags, 'beta')", [2n, 3n]],
  ["SELECT n WHERE NOT contains(tags, 'beta')", [1n, 4n]],
  ["SELECT n WHERE contains(ids, 5)", [2n]],
  ["SELECT length(coalesce(tags, '[]'))", [1n, 3n, 10n, 0n, 0n]],
  ["SELECT len(first(tags)) WHERE n = 2", [3n]],
  ["SELECT len(t) FROM (SELECT tags AS t FROM logs) LIMIT 2", [1n, 3n]],
  ["SELECT len(t) FROM (SELECT tags AS t, min(n) AS n FROM logs GROUP BY 1) WHERE n = 2", [3n]],
  ["SELECT len(b.tags) FROM logs a JOIN logs b ON a.n + 1 = b.n WHERE a.n = 1", [3n]],
  ["SELECT len(i.tags) FROM logs, unnest(items) AS t(i)", [2n]],
  ["SELECT len(tags) GROUP BY tags HAVING min(n) = 2", [3n]],
  ["SELECT n WHERE contains(tags::VARCHAR, 'beta')", [1n, 2n, 3n]],
  ["SELECT len(CAST(tags AS TEXT)) WHERE n = 4", [2n]],
  ["SELECT len(quoted) WHERE contains(quoted, '5,2')", [7n]],
  ["SELECT len(msg) WHERE contains(msg, 'b')", [7n]],
])("%s", async (sql, expected) => {
  expect(await columnOf(sql, tags)).toEqual(expected);
});

test("an array outside the sample is a list", async () => {
  const path = write("late.json", [{ aud: "api" }, { pad: "x".repeat(150_000) }, { aud: ["api", "web"] }]);
  expect(await columnOf("SELECT len(aud)", path)).toEqual([3n, null, 2n]);
});

const OBJECT = { n: 1, Statement: { Effect: "Allow", cost: 1 } };
const ARRAY = {
  n: 2,
  Statement: [
    { Effect: "Allow", cost: 2 },
    { Effect: "Deny", cost: 4 },
  ],
};

test.each([
  ["one log", [write("both.json", [OBJECT, ARRAY])]],
  ["two logs", [write("a.json", [OBJECT]), write("b.json", [ARRAY, { n: 3 }])]],
])("a dotted name reads both objects and arrays in %s", async (_, files) => {
  expect(await columnOf("SELECT n WHERE Statement.Effect = 'Allow'", ...files)).toEqual([1n, 2n]);
  expect(await columnOf("SELECT statement.effect WHERE n < 3", ...files)).toEqual(["Allow", '["Allow","Deny"]']);
  expect(await columnOf("SELECT sum(Statement.cost)", ...files)).toEqual([7]);
});

test("an aggregate that needs one value per record reads the objects, with a note", async () => {
  const files = [write("distinct.json", [OBJECT, ARRAY])];
  const { table, notes } = await runLocalQuery({ sql: "SELECT count(DISTINCT Statement.Effect)", files });
  expect(table.rows).toEqual([[1n]]);
  expect(notes.map(({ code }) => code)).toEqual(["array-as-text"]);
});
