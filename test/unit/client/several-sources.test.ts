/** Queries whose FROM clauses name different files. */

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { runLocalQuery } from "../../../src/client/local/local-query.js";
import { removeDirectory, temporaryDirectory } from "../../support/directories.js";

const directory = temporaryDirectory("sources");
afterAll(() => removeDirectory(directory));

const fileOf = (name: string, text: string): string => {
  const path = join(directory, name);
  writeFileSync(path, text);
  return path;
};

const access = fileOf(
  "access.log",
  [404, 200, 404].map((status) => `1.2.3.4 - - [02/Mar/2026:00:00:00 +0000] "GET / HTTP/1.1" ${status} 7\n`).join(""),
);
const codes = fileOf("codes.csv", "status,meaning\n404,missing\n500,broken\n");
const app = fileOf("app.json", '{"status":"up","took":5}\n{"status":"down","took":7}\n');

const runQuery = async (sql: string, files: readonly string[] = []) =>
  (await runLocalQuery({ sql, files, threads: 1 })).table;

test("each SELECT of a UNION reads its own files, with its own columns", async () => {
  const table = await runQuery(
    `SELECT method, count(*) AS n FROM '${access}' GROUP BY 1 UNION ALL SELECT status, took FROM '${app}'`,
  );
  expect(table.rows).toEqual([
    ["GET", 3n],
    ["up", 5n],
    ["down", 7n],
  ]);
  expect(table.counters.lines).toBe(5);
});

test("groups of two logs are joined", async () => {
  const hits = `SELECT status, count(*) AS hits FROM '${access}' GROUP BY status`;
  const table = await runQuery(
    `SELECT * FROM (${hits}) AS a FULL JOIN (SELECT status, meaning FROM '${codes}') AS b USING (status)`,
  );
  expect(table.rows).toEqual([
    [200n, 1n, null],
    [404n, 2n, "missing"],
    [500n, null, "broken"],
  ]);
});

test("a column of another file is unknown", async () => {
  const sql = `SELECT took FROM '${access}' UNION ALL SELECT took FROM '${app}'`;
  await expect(runQuery(sql)).rejects.toThrow('unknown column "took"');
});

test("files on the command line cannot be mixed with others", async () => {
  const sql = `SELECT count(*) FROM logs UNION ALL SELECT count(*) FROM '${app}'`;
  await expect(runQuery(sql, [access])).rejects.toThrow("name all of them in FROM");
});
