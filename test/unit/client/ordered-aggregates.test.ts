import { mkdtempSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { runLocalQuery } from "../../../src/client/local/local-query.js";
import { FORMATS } from "../../../src/engine/front/formats.js";
import { removeDirectory, temporaryDirectory } from "../../support/directories.js";

const directory = temporaryDirectory("ordered");
afterAll(() => removeDirectory(directory));

/** Writes one file for each number from 1 to 6. Neither the names nor their hashes are in that order. */
function filesOf(textOf: (n: number) => string): readonly string[] {
  const own = mkdtempSync(join(directory, "logs-"));
  return [4, 1, 6, 3, 5, 2].map((n, index) => {
    writeFileSync(join(own, `app-${index}.log`), `${textOf(n)}\n`);
    return join(own, `app-${index}.log`);
  });
}

const daily = (template: string) =>
  filesOf((n) => template.replace("TIME", `2026-03-0${n}T10:00:00Z`).replace("STATE", String(n)));
const rowsOf = async (sql: string, files: readonly string[]) =>
  (await runLocalQuery({ sql, files, threads: 1 })).table.rows;
const ORDERED = "SELECT first(n), last(n), any_value(n), string_agg(n, ''), list(n)";
const IN_ORDER = [[1n, 6n, 1n, "123456", "[1,2,3,4,5,6]"]];

test.each([
  '{"time":"TIME","n":STATE}',
  '{"@timestamp":"TIME","time":0.25,"n":STATE}',
  '{"_time":"TIME","n":STATE}',
  "ts=TIME level=info n=STATE",
  "timestamp,level,n\nTIME,info,STATE",
  'TIME stdout F {"n":STATE}',
  String.raw`{"log":"{\"n\":STATE}\n","stream":"stdout","time":"TIME"}`,
])("aggregates order the records of %j by _time", async (template) => {
  expect(await rowsOf(ORDERED, daily(template))).toEqual(IN_ORDER);
});

test.each([
  "records()",
  "(SELECT n FROM logs WHERE n > 0)",
  "(SELECT n, _time FROM logs LIMIT 100)",
  "(SELECT n, _time FROM logs WHERE n > 3 UNION ALL SELECT n, _time FROM logs WHERE n <= 3)",
  "logs, unnest(tags) AS t(tag)",
  "logs JOIN (SELECT n AS m FROM logs) AS b ON n = m",
  "logs FULL JOIN (SELECT n AS m FROM logs) AS b ON n = m",
])("aggregates order the rows of %s by _time", async (from) => {
  expect(await rowsOf(`${ORDERED} FROM ${from}`, daily('{"ts":"TIME","n":STATE,"tags":["a"]}'))).toEqual(IN_ORDER);
});

test("aggregates keep the order of a sorted subquery", async () => {
  const sql = "SELECT string_agg(n, '') FROM (SELECT * FROM (SELECT n, _time FROM logs ORDER BY n DESC))";
  expect(await rowsOf(sql, daily('{"ts":"TIME","n":STATE}'))).toEqual([["654321"]]);
});

test("the first time is the earliest in every format whose sample has a time of day", async () => {
  const clock = /(\d\d:\d\d):\d\d(?!:)/g;
  let compared = 0;
  for (const { name, sample = "" } of FORMATS) {
    if (sample.search(clock) < 0) continue;
    const files = filesOf((n) => sample.replace(clock, `$1:0${n}`));
    const sql = "SELECT count(DISTINCT _time), first(_time) = min(_time) AND last(_time) = max(_time)";
    const [[times, isOrdered] = []] = await rowsOf(sql, files);
    if (times !== 6n) continue;
    compared += 1;
    expect(isOrdered, name).toBe(true);
  }
  expect(compared).toBeGreaterThan(70);
});
