import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { explainLocalQuery } from "../../../src/client/local/explain.js";
import { runLocalQuery } from "../../../src/client/local/local-query.js";
import type { Value } from "../../../src/job/result.js";
import { removeDirectory, temporaryDirectory } from "../../support/directories.js";

const directory = temporaryDirectory("subqueries");
afterAll(() => removeDirectory(directory));

const write = (name: string, text: string): string => {
  const path = join(directory, name);
  writeFileSync(path, text);
  return path;
};
const LINES = 300;
const log = write("n.jsonl", Array.from({ length: LINES }, (_, n) => `{"n":${n === 7 ? null : n}}\n`).join(""));
const names = write("names.csv", "code,name\n1,one\n2,two\n");

const rowsOf = async (sql: string): Promise<readonly (readonly Value[])[]> =>
  (await runLocalQuery({ sql, files: [log], threads: 1 })).table.rows;

test("a list of hundreds of values from a subquery means the same as a short one", async () => {
  const even = "(SELECT n FROM logs WHERE n % 2 = 0)";
  const sql = `SELECT count(*) FILTER (WHERE n IN ${even}), count(*) FILTER (WHERE n NOT IN ${even}) FROM logs`;
  // NULL is neither.
  expect(await rowsOf(sql)).toEqual([[150n, 149n]]);
  expect(
    await rowsOf("SELECT count(*) FROM logs WHERE n NOT IN (SELECT n FROM logs WHERE n > 9 OR n IS NULL)"),
  ).toEqual([[0n]]);
});

test("a file on the right of a JOIN is read in its own format, and a missing one is named", async () => {
  expect(await rowsOf(`SELECT n, name FROM logs JOIN '${names}' ON n = code ORDER BY n`)).toEqual([
    [1n, "one"],
    [2n, "two"],
  ]);
  await expect(rowsOf("SELECT n FROM logs JOIN '/no/such.csv' ON n = code")).rejects.toThrow("/no/such.csv");
});

test("--explain says that a subquery comes first", async () => {
  const { rows } = await explainLocalQuery({
    sql: "SELECT n FROM logs WHERE n = (SELECT max(n) FROM logs)",
    files: [log],
    threads: 1,
  });
  expect(rows.at(-1)).toEqual(["then", "the outer query continues with this subquery result"]);
});
