/** `SELECT *` has a column for every key of the selected records, wherever they are in a file. */

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { afterAll, describe, expect, test } from "vitest";
import { runLocalQuery } from "../../../src/client/local/local-query.js";
import { removeDirectory, temporaryDirectory } from "../../support/directories.js";

const directory = temporaryDirectory("star");
afterAll(() => removeDirectory(directory));

/** The sample of a compressed file is its start, and has at most 4 MiB. */
const USUAL_RECORDS = 4400;
const PAD = "x".repeat(1000);

function write(name: string, usual: (n: number) => string, late: readonly string[]): string {
  const path = join(directory, `${name}.gz`);
  const lines = [...Array.from({ length: USUAL_RECORDS }, (_, n) => usual(n)), ...late];
  writeFileSync(path, gzipSync(`${lines.join("\n")}\n`));
  return path;
}

async function recordsOf(sql: string, ...files: readonly string[]): Promise<readonly Record<string, unknown>[]> {
  const { table, notes } = await runLocalQuery({ sql, files, threads: 1 });
  expect(notes.map(({ code }) => code)).not.toContain("sampled-columns");
  return table.rows.map((row) => Object.fromEntries(table.columns.map(({ name }, index) => [name, row[index]])));
}

const usualJson = (n: number): string => JSON.stringify({ n, user: { id: 1 }, pad: PAD });
const LATE_JSON = ['{"n":-1,"stack":"at pay","user":{"id":2,"n":1.5}}', '{"n":-2,"größe":7,"level":"error"}'];
const inDocker = (line: string): string =>
  JSON.stringify({ log: `${line}\n`, stream: "stdout", time: "2026-03-02T10:00:00Z" });

describe.each([
  ["JSON", write("app.json", usualJson, LATE_JSON)],
  ["Docker's JSON", write("docker.log", (n) => inDocker(usualJson(n)), LATE_JSON.map(inDocker))],
])("in %s", (_, path) => {
  test("late keys become typed columns, also inside an object", async () => {
    expect(await recordsOf("SELECT * EXCLUDE (pad) WHERE n < 0", path)).toMatchObject([
      { n: -1n, stack: "at pay", "user.id": 2n, "user.n": 1.5, größe: null },
      { n: -2n, stack: null, größe: 7n },
    ]);
  });

  test("a key that a canonical column reads is found too", async () => {
    const [record] = await recordsOf("SELECT *, _level WHERE n = -2", path);
    expect(record).toMatchObject({ level: "error" });
  });

  test.each(["WHERE n = -2", "WHERE n + 1 <> 0 LIMIT 4401", "LIMIT 4400"])(
    "records outside of %s add no column",
    async (clauses) => {
      const [record] = await recordsOf(`SELECT * ${clauses}`, path);
      expect(record).not.toHaveProperty("stack");
    },
  );

  test.each(["SELECT * ORDER BY n LIMIT 2", "SELECT * FROM (SELECT * FROM logs) WHERE n < 0 ORDER BY n"])(
    "%s has the keys of its rows",
    async (sql) => {
      expect(await recordsOf(sql, path)).toMatchObject([{ größe: 7n }, { stack: "at pay" }]);
    },
  );
});

test("a key of logfmt that many late records have gets a type that fits all of them", async () => {
  const late = Array.from({ length: 500 }, (_, n) => `n=-${n + 1} took=${n === 499 ? 0.5 : n}`);
  const records = await recordsOf(
    "SELECT * WHERE n < 0",
    write("app.log", (n) => `n=${n} pad=${PAD}`, late),
  );
  expect(records.map(({ took }) => took)).toEqual([...late.keys()].with(499, 0.5));
});

test("a late key is NULL in the other logs", async () => {
  const other = join(directory, "other.json");
  writeFileSync(other, '{"n":-3}\n');
  const records = await recordsOf("SELECT * WHERE n < 0 ORDER BY n", write("one.json", usualJson, LATE_JSON), other);
  expect(records.map(({ stack }) => stack)).toEqual([null, null, "at pay"]);
});

test("a late key that differs from another only in case is a column of its own", async () => {
  const path = join(directory, "cases.json");
  writeFileSync(path, `{"n":1,"status":200}\n{"pad":"${PAD.repeat(150)}"}\n{"n":2,"Status":"ok"}\n`);
  expect(await recordsOf("SELECT * WHERE n > 0", path)).toMatchObject([
    { status: 200n, Status: null },
    { status: null, Status: "ok" },
  ]);
});
