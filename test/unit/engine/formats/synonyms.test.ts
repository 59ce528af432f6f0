/** `level` and `severity` are one field, whichever of them a file has. */

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { runLocalQuery } from "../../../../src/client/local/local-query.js";
import type { Value } from "../../../../src/job/result.js";
import { removeDirectory, temporaryDirectory } from "../../../support/directories.js";

const FILES = {
  "shop.log": "2026-03-02 10:15:30,123 - shop - WARNING - late\n",
  "apache.log": "[Sun Dec 04 04:47:44 2005] [core:notice] up\n",
  "app.json": '{"level":"info","msg":"a"}\n',
  "cloud.json": '{"severity":"ALERT","msg":"b"}\n',
  "both.json": '{"level":"one","severity":"two"}\n',
  "numbers.json": '{"level":30}\n',
  "capital.json": '{"Level":"Debug"}\n',
  "app.logfmt": "severity=bad msg=x\n",
} as const;

let directory = "";
beforeAll(() => {
  directory = temporaryDirectory("level");
  for (const [name, text] of Object.entries(FILES)) writeFileSync(join(directory, name), text);
});
afterAll(() => removeDirectory(directory));

async function rowsOf(sql: string, ...names: readonly (keyof typeof FILES)[]): Promise<readonly (readonly Value[])[]> {
  const files = names.map((name) => join(directory, name));
  return (await runLocalQuery({ sql, files, threads: 1 })).table.rows;
}

describe("level and severity are the same column", () => {
  test.each([
    ["of a format with severity", ["shop.log"], [["WARNING", "WARNING"]]],
    ["of a format whose operations have a part of that name", ["apache.log"], [["notice", "notice"]]],
    ["of JSON with one of the keys", ["cloud.json"], [["ALERT", "ALERT"]]],
    ["of JSON with the key in another case", ["capital.json"], [["Debug", "Debug"]]],
    ["but not of JSON with both", ["both.json"], [["one", "two"]]],
    [
      "of files that have one or the other",
      ["app.json", "cloud.json", "app.logfmt", "shop.log"],
      [
        ["info", "info"],
        ["ALERT", "ALERT"],
        ["bad", "bad"],
        ["WARNING", "WARNING"],
      ],
    ],
    [
      "of numbers mixed with text, as text",
      ["numbers.json", "shop.log"],
      [
        ["30", "30"],
        ["WARNING", "WARNING"],
      ],
    ],
  ] as const)("%s", async (_case, names, expected) => {
    const rows = await rowsOf("SELECT level, severity", ...names);
    expect(rows.toSorted()).toEqual(expected.toSorted());
  });

  test("in every clause", async () => {
    const sql =
      "SELECT level, count(*) AS n WHERE level = 'WARNING' GROUP BY level HAVING max(level) > 'A' ORDER BY level";
    expect(await rowsOf(sql, "shop.log")).toEqual([["WARNING", 1n]]);
  });
});

test("a column is named as in the query, and SELECT * uses the format's name", async () => {
  const namesOf = async (sql: string): Promise<readonly string[]> =>
    (await runLocalQuery({ sql, files: [join(directory, "shop.log")], threads: 1 })).table.columns.map(
      ({ name }) => name,
    );
  expect(await namesOf("SELECT level, severity")).toEqual(["level", "severity"]);
  expect(await namesOf("SELECT *")).toEqual(["time", "logger", "severity", "message"]);
});

test("an alias in the query takes precedence over a field's synonym", async () => {
  const sql = "SELECT lower(severity) AS level, count(*) AS n GROUP BY level";
  expect(await rowsOf(sql, "shop.log")).toEqual([["warning", 1n]]);
});
