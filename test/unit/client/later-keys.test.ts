/** JSON and logfmt with keys that do not occur in the initial sample. */

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { afterAll, describe, expect, test } from "vitest";
import { explainLocalQuery } from "../../../src/client/local/explain.js";
import { runLocalQuery } from "../../../src/client/local/local-query.js";
import { removeDirectory, temporaryDirectory } from "../../support/directories.js";

const directory = temporaryDirectory("keys");
afterAll(() => removeDirectory(directory));

const LINES = 10_000;
const LATE = LINES - 100;
const jsonLine = (n: number): string =>
  JSON.stringify({ level: "info", n, user: { id: n }, ...(n === LATE ? { error: "full", disk: { free: 1.5 } } : {}) });
const logfmtLine = (n: number): string =>
  `level=info n=${n} user.id=${n}${n === LATE ? ' error="full" disk.free=1.5' : ""}`;
const textOf = (lineOf: (n: number) => string): string =>
  Array.from({ length: LINES }, (_, n) => `${lineOf(n)}\n`).join("");

describe.each([
  ["a.json", Buffer.from(textOf(jsonLine))],
  ["a.json.gz", gzipSync(textOf(jsonLine))],
  ["spaced.json", Buffer.from(textOf(jsonLine).replaceAll('":', '" : '))],
  ["a.logfmt", Buffer.from(textOf(logfmtLine))],
])("%s", (name, bytes) => {
  const path = join(directory, name);
  writeFileSync(path, bytes);
  const rowsOf = async (sql: string): Promise<readonly unknown[]> =>
    (await runLocalQuery({ sql, files: [path], threads: 1 })).table.rows;

  test("has a column that one line has", async () => {
    expect(
      await rowsOf("SELECT count(*), count(error), max(\"disk.free\") WHERE error IS NULL OR error <> 'x'"),
    ).toEqual([[BigInt(LINES), 1n, 1.5]]);
  });

  test("prefers that column to an alias in a later select item", async () => {
    expect(await rowsOf(`SELECT level AS error, upper(error) WHERE n = ${LATE}`)).toEqual([["info", "FULL"]]);
    expect(await rowsOf(`SELECT level AS kind, upper(kind) WHERE n = ${LATE}`)).toEqual([["info", "INFO"]]);
  });

  test.each([
    "SELECT upper(level) AS kind, count(*) AS hits GROUP BY kind HAVING hits > 1 ORDER BY -hits",
    "SELECT n + 1 AS next, next * 2 FROM (SELECT max(n) AS n FROM logs)",
  ])("is not searched for a key that cannot change the result of %s", async (sql) => {
    const { rows } = await explainLocalQuery({ sql, files: [path] });
    expect(rows.map(([step]) => step)).not.toContain("search");
  });

  test("shows it among all columns", async () => {
    const { table } = await runLocalQuery({ sql: `SELECT * WHERE n = ${LATE}`, files: [path], threads: 1 });
    expect(table.columns.map((column) => column.name)).toEqual(["level", "n", "user.id", "error", "disk.free"]);
    expect(table.rows).toEqual([["info", BigInt(LATE), BigInt(LATE), "full", 1.5]]);
  });

  test("rejects a column that no line has, even if it occurs as a value or a key suffix", async () => {
    await expect(rowsOf("SELECT info")).rejects.toMatchObject({ code: "unknown-column", column: "info" });
    await expect(rowsOf('SELECT "cpu.free"')).rejects.toMatchObject({ code: "unknown-column" });
  });
});

describe("a record outside the sample", () => {
  const rowsWith = async (sql: string, ...records: readonly string[]): Promise<readonly unknown[]> => {
    const path = join(directory, "between.json");
    const filler = textOf((n) => `{"n":${n},"text":"${"x".repeat(40)}"}`);
    writeFileSync(path, `${filler}${records.join("\n")}\n${filler.repeat(2)}`);
    const { rows } = await explainLocalQuery({ sql, files: [path] });
    expect(rows.map(([step]) => step)).toContain("search");
    return (await runLocalQuery({ sql, files: [path], threads: 1 })).table.rows;
  };

  test("supplies all members of an object that the query names, in any case", async () => {
    const sql = `SELECT max("disk.free"), max("disk.id"), max("disk.ID")`;
    expect(await rowsWith(sql, '{"disk":{"free":3,"id":1,"ID":2}}')).toEqual([[3n, 1n, 2n]]);
  });

  test("does not supply a key that the query only uses as an alias", async () => {
    const sql = `SELECT lower(a) AS "b", count(*) WHERE a IS NOT NULL GROUP BY "b"`;
    expect(await rowsWith(sql, '{"a":"X","b":"other"}')).toEqual([["x", 1n]]);
  });

  test("supplies a key that first holds an empty object", async () => {
    expect(await rowsWith("SELECT count(*) WHERE d = '7'", '{"d":{}}', '{"d":7}')).toEqual([[1n]]);
  });
});
