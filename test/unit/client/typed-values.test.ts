import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { runLocalQuery } from "../../../src/client/local/local-query.js";
import { removeDirectory, temporaryDirectory } from "../../support/directories.js";

const directory = temporaryDirectory("typed");
afterAll(() => removeDirectory(directory));

const path = join(directory, "orders.json");
writeFileSync(
  path,
  String.raw`{"id":1,"tags":["a", "b"],"items":[{"sku":"B","n":1,"price":5,"ok":false,"at":"2026-03-02T10:00:00Z"},{"sku":"A","n":2,"price":10,"off":3,"ok":true,"at":"2026-03-02T11:00:00Z"}],"to":[{"n":1},{"n":2}]}
{"id":2,"tags":["\u0061","b"],"items":[{"sku":"A","n":1,"price":10}],"grid":[[1.0, 2]]}
{"id":3,"tags":["é","\u00e9",null],"items":[]}
`,
);

const run = (sql: string) => runLocalQuery({ sql, files: [path], threads: 1 });

test.each([
  ["lower(items.sku) = 'a'", [1, 2]],
  ["NOT lower(items.sku) = 'b'", [2]],
  ["starts_with(items.sku, 'A')", [1, 2]],
  ["contains(items.sku, ',')", []],
  ["items.sku || id IN ('A1', 'x')", [1]],
  ["regexp_matches(items.sku, '^A$')", [1, 2]],
  ["-items.n < -1", [1]],
  ["items.n::int BETWEEN 2 AND 3", [1]],
  ["items.n * items.price = 10", [2]],
  ["items.price - items.off = 2", []],
  ["items.price > items.n", [1, 2]],
  ["items.ok", [1]],
  ["hour(items.at::timestamp + INTERVAL 1 HOUR) = 12", [1]],
  ["coalesce(items.sku, 'B') = 'B'", [1, 3]],
  ["if(id = 1, items.sku, 'x') = 'A'", [1]],
  ["items.sku IS NOT DISTINCT FROM 'A'", [1, 2]],
  ["lower(items.sku) IS NULL", [3]],
  ["items.price = list_sum(items.price)", [2]],
  ["items.sku = ['B', 'A']", [1]],
  ["tags = ['a', 'b']", [1, 2]],
  ["tags <> string_split('a,b', ',')", [3]],
  ["tags IN (['a', 'b'], ['c'])", [1, 2]],
  ["tags IN (SELECT ['a', 'b'] FROM logs)", [1, 2]],
  ["list_contains(grid, [1, 2])", [2]],
  ["len(list_distinct(tags)) = 1", [3]],
  ["strlen(tags) = 10", [1]],
  ["len(tags) = 2", [1, 2]],
  ["[9, 10][id] > 9", [2]],
  ["string_split('a,b', ',')[id] > 'a'", [2]],
])("WHERE %s selects the records %j", async (condition, ids) => {
  for (const from of ["logs", "records()"])
    expect((await run(`SELECT id FROM ${from} WHERE ${condition}`)).table.rows.flat().map(Number), from).toEqual(ids);
});

test.each([
  ["SELECT sum(items.n * items.price)", [35]],
  ["SELECT sum(items.price - coalesce(items.off, 0))", [22]],
  ["SELECT avg(items.n * 3), count(upper(items.sku))", [4, 3n]],
  ["SELECT sum(total) FROM (SELECT items.n * items.price AS total FROM logs LIMIT 9)", [35]],
  ["SELECT lower(items.sku)", ['["b","a"]', "a", null]],
  ["SELECT list_sum(items.n * items.price)", [25, 10, null]],
  ["SELECT id, items.sku AS s WHERE lower(s) = 'b'", [1n, '["B","A"]']],
  ["SELECT lower(first(items.sku)) = 'a'", [true]],
  ["SELECT max(items.off * 2) FROM records()", [6n]],
  ["SELECT len(list(id)), contains(list(id * 10), '1')", [3n, false]],
  ["SELECT len(l), len(coalesce(l, [])) FROM (SELECT list(id) AS l FROM logs)", [3n, 3n]],
  ["SELECT len((SELECT list(DISTINCT id) FROM logs)) LIMIT 1", [3n]],
  ["SELECT count(*) FROM logs JOIN (SELECT ['a', 'b'] AS tags FROM logs LIMIT 1) b USING (tags)", [2n]],
  [
    "SELECT INTERVAL '1 hour' / 4, INTERVAL '1 hour' / 1.5, INTERVAL '1 hour' / 0 LIMIT 1",
    ["00:15:00", "00:40:00", null],
  ],
  ["SELECT INTERVAL '1 hour' / id", ["01:00:00", "00:30:00", "00:20:00"]],
  ["SELECT max(INTERVAL '1 hour' * id / INTERVAL '2 hours')", [1.5]],
])("%s has the right values", async (sql, values) => {
  const { table } = await run(sql);
  expect(table.rows.flat()).toEqual(values);
  expect(table.counters.malformedFields).toBe(0);
});

test.each([
  ["SELECT sum(items.n * to.n)", "not keys of the same objects"],
  ["SELECT string_agg(items.sku)", "unnest(items.sku)"],
  ["SELECT len(items.sku)", "array_length()"],
  ["SELECT sum(items.n) OVER ()", "list_sum()"],
  ["SELECT id ORDER BY items.n * 2", "list_sum()"],
  ["SELECT median(items.n * 2)", "unnest(items.n * 2)"],
  ["SELECT [10] > [9]", "tested for equality"],
  ["SELECT id WHERE tags <= ['a']", "tested for equality"],
  ["SELECT list(id) BETWEEN [1] AND [10]", "tested for equality"],
  ["SELECT sqrt(INTERVAL '1 hour')", "is an interval"],
  ["SELECT TIMESTAMP '2026-03-02' / 2", "is a timestamp"],
])("%s is refused", async (sql, message) => {
  await expect(run(sql)).rejects.toThrow(message);
});

test("a field inside text wins over the alias of an aggregate", async () => {
  const log = join(directory, "text.log");
  writeFileSync(log, [1, 7, 9].map((n) => `2026-03-02T10:00:0${n}Z INFO paid for the order with n=${n}\n`).join(""));
  const count = (alias: string) =>
    runLocalQuery({ sql: `SELECT count(*) AS ${alias} WHERE ${alias} > 5`, files: [log], threads: 1 });
  expect([...(await count("n")).table.rows].map(String)).toEqual(["2"]);
  await expect(count("total")).rejects.toThrow("use HAVING");
});

test.each([
  [["", "denied", "timeout"], "max(result)", "timeout"],
  [["-", "900ms", "2s", "cached"], "max_by(result, result)", "2s"],
])("the files with the values %j have the same maximum as one file", async (values, largest, expected) => {
  const lines = values.map((result, id) => `${JSON.stringify({ id, result })}\n`);
  const [whole, ...parts] = [lines.join(""), ...lines].map((text, index) => {
    writeFileSync(join(directory, `part${index}.json`), text);
    return join(directory, `part${index}.json`);
  });
  const rowsOf = async (files, sql) => [...(await runLocalQuery({ sql, files, threads: 1 })).table.rows];
  expect(await rowsOf(parts, "SELECT max(result)")).toEqual(await rowsOf([whole], "SELECT max(result)"));
  expect(await rowsOf(parts, `SELECT ${largest}`)).toEqual([[expected]]);
});

test("a row without a timestamp is the earliest for every ordered aggregate", async () => {
  const log = join(directory, "untimed.json");
  writeFileSync(log, '{"time":"2026-03-02T10:00:02Z","v":"c"}\n{"v":"a"}\n{"time":"2026-03-02T10:00:01Z","v":"b"}\n');
  const sql = "SELECT first(v), last(v), list(v), string_agg(v), string_agg(v ORDER BY _time)";
  const { table } = await runLocalQuery({ sql, files: [log], threads: 1 });
  expect(table.rows.flat()).toEqual(["a", "c", '["a","b","c"]', "a,b,c", "b,c,a"]);
});
