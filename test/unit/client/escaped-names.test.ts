import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { parquetWriteBuffer } from "hyparquet-writer";
import { afterAll, expect, test } from "vitest";
import { runLocalQuery } from "../../../src/client/local/local-query.js";
import { removeDirectory, temporaryDirectory } from "../../support/directories.js";

const directory = temporaryDirectory("names");
afterAll(() => removeDirectory(directory));

function file(name, content) {
  writeFileSync(join(directory, name), content);
  return join(directory, name);
}

const run = async (sql, ...files) => (await runLocalQuery({ sql, files, threads: 1 })).table;
const quoted = (name) => `"${name.replaceAll('"', '""')}"`;

test.each(["\\Memory\\Pages", 'size "MB"', "a\tb", "ends\\"])(
  "The column %j has its values in every format",
  async (name) => {
    const columnData = [
      { name: "id", data: ["007", "8"], type: "STRING" },
      { name, data: [1, 2], type: "INT32" },
    ];
    const parquet = file("a.parquet", Buffer.from(parquetWriteBuffer({ columnData })));
    const json = file("a.json", `${JSON.stringify({ id: "x", [name]: 10 })}\n`);
    const csv = file("a.csv", `id,level,status,${quoted(name)}\nx,info,200,100\ny,warn,404,200\n`);
    const sum = async (written, ...files) => (await run(`SELECT sum(${quoted(written)})`, ...files)).rows.flat();
    expect(await sum(name, parquet)).toEqual([3n]);
    expect(await sum(JSON.stringify(name).slice(1, -1), parquet)).toEqual([3n]);
    expect(await sum(name, parquet, json, csv)).toEqual([313n]);
    expect([...(await run("SELECT * LIMIT 1", parquet)).rows]).toEqual([["007", 1n]]);
  },
);

test("A key has its values whether or not a record escapes it", async () => {
  const log = file("b.json", '{"caf\\u00e9":1,"a\\/b":"x"}\n{"café":2,"a\\/b":"y"}\n');
  const { columns, rows } = await run('SELECT "café", "a/b"', log);
  expect(columns.map(({ name }) => name)).toEqual(["café", "a/b"]);
  expect(rows.flat()).toEqual([1n, "x", 2n, "y"]);
});
