/** Which table of a JOIN the name `logs` means. */

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { runLocalQuery } from "../../../src/client/local/local-query.js";
import { removeDirectory, temporaryDirectory } from "../../support/directories.js";

const directory = temporaryDirectory("table-names");
afterAll(() => removeDirectory(directory));

function write(name: string, numbers: readonly number[]): string {
  const path = join(directory, name);
  writeFileSync(path, numbers.map((n) => `{"n":${n}}\n`).join(""));
  return path;
}

const low = write("low.jsonl", [1, 2]);
const high = write("high.jsonl", [2, 3]);

async function rowsOf(sql: string): Promise<string> {
  const files = sql.includes(low) ? [] : [low];
  const { table } = await runLocalQuery({ sql: `${sql} ORDER BY ALL`, files, threads: 1 });
  return table.rows.join(" ");
}

test.each([
  ["SELECT * FROM logs a JOIN logs ON a.n < logs.n", "1,2"],
  ["SELECT logs.* FROM logs a JOIN logs ON a.n < logs.n", "2"],
  ["SELECT * FROM logs a ANTI JOIN logs ON logs.n > a.n + 5 ANTI JOIN logs ON logs.n > a.n", "2"],
  ["SELECT logs.* FROM LOW a SEMI JOIN HIGH logs ON a.n = logs.n JOIN HIGH c ON c.n = 3", "2"],
  ["SELECT n FROM LOW JOIN HIGH ON table2.n = 3 JOIN (SELECT 1 AS one FROM LOW LIMIT 1) logs ON true", "3 3"],
  ["SELECT * FROM logs a SEMI JOIN logs ON a.n < logs.n", "1"],
  ["SELECT * FROM LOW a JOIN HIGH logs ON a.n + 2 = logs.n", "1,3"],
  ["SELECT * FROM LOW JOIN HIGH logs ON logs.n = 3", "1,3 2,3"],
  ["SELECT * FROM LOW JOIN (SELECT n FROM HIGH) logs ON logs.n = 3", "1,3 2,3"],
  ["SELECT * FROM LOW a JOIN HIGH ON a.n = table2.n JOIN HIGH logs ON logs.n > a.n", "2,2,3"],
])("a table that is explicitly named logs has that name: %s", async (sql, rows) => {
  expect(await rowsOf(sql.replaceAll("LOW", `'${low}'`).replaceAll("HIGH", `'${high}'`))).toBe(rows);
});

test("otherwise, the first table has it", async () => {
  expect(await rowsOf("SELECT * FROM logs JOIN logs b ON logs.n < b.n")).toBe("1,2");
  expect(await rowsOf(`SELECT logs.* FROM '${low}' a JOIN '${high}' ON logs.n + 2 = table2.n`)).toBe("1");
});

test("a query that uses the name table2 means the first table by logs", async () => {
  expect(await rowsOf("SELECT * FROM logs a JOIN logs ON logs.n < table2.n")).toBe("1,2");
});

test.each(["b", "logs"])("records is the table without an alias, and not %s", async (alias) => {
  const from = `records('${low}') JOIN records('${high}') ${alias} ON ${alias}.n = 3`;
  expect(await rowsOf(`SELECT records.n, ${alias}.n FROM ${from}`)).toBe("1,3 2,3");
});

test.each([
  ["logs JOIN logs b", "logs.n", "b.n"],
  ["logs a JOIN logs", "a.n", "logs.n"],
  ["logs a JOIN logs", "a.n", "table2.n"],
])("ROLLUP tells the tables of %s apart", async (from, first, second) => {
  const sql = `SELECT ${first}, ${second}, count(*) FROM ${from} ON ${first} < ${second} GROUP BY ROLLUP (${first}, ${second})`;
  expect(await rowsOf(sql)).toBe("1,2,1 1,,1 ,,1");
});

test("EXISTS can select the * of the enclosing query", async () => {
  expect(await rowsOf("SELECT n FROM logs a WHERE EXISTS (SELECT a.* FROM logs b JOIN logs c ON b.n < c.n)")).toBe(
    "1 2",
  );
});

test("the * of an unknown table is an error", async () => {
  await expect(rowsOf("SELECT c.*, a.n FROM logs a JOIN logs b ON a.n < b.n")).rejects.toThrow('unknown table "c"');
});
