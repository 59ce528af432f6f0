/** `--since` over logs with differently named timestamp columns, or none. */

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { runLocalQuery } from "../../../src/client/local/local-query.js";
import { noteTexts } from "../../../src/job/note.js";
import { removeDirectory, temporaryDirectory } from "../../support/directories.js";

const directory = temporaryDirectory("times");
afterAll(() => removeDirectory(directory));

function write(name: string, lines: readonly string[]): string {
  const path = join(directory, name);
  writeFileSync(path, lines.map((line) => `${line}\n`).join(""));
  return path;
}

const HOURS = ["09", "10", "11"];
const hourly = (name: string, lineOf: (hour: string) => string): string => write(name, HOURS.map(lineOf));
const access = hourly("access.log", (hour) => `192.0.2.7 - - [02/Mar/2026:${hour}:00:00 +0000] "GET / HTTP/1.1" 200 5`);
const logstash = hourly("logstash.json", (hour) => `{"@timestamp":"2026-03-02T${hour}:00:00Z","n":1}`);
const spelled = hourly("spelled.json", (hour) => `{"date":"02.03.2026 ${hour}:00","n":1}`);
const both = hourly("both.json", (hour) => `{"ts":"2020-01-01T00:00:00Z","time":"2026-03-02T${hour}:00:00Z"}`);
const docker = hourly("docker.log", (hour) =>
  JSON.stringify({ log: '{"n":1}\n', stream: "stdout", time: `2026-03-02T${hour}:00:00Z` }),
);
const epoch = hourly("epoch.json", (hour) => `{"ts":${Date.UTC(2026, 2, 2, Number(hour)) / 1000}.5,"n":1}`);
const ambiguous = hourly("ambiguous.json", (hour) => `{"date":"02/03/2026 ${hour}:00"}`);
const timeless = hourly("timeless.json", () => '{"n":1}');

const runQuery = async (files: readonly string[]) =>
  await runLocalQuery({ sql: "SELECT count(*)", files, threads: 1, sinceMs: Date.UTC(2026, 2, 2, 10) });

test.each([
  ["the time column has another name", [logstash], 2n],
  ["the time is a string", [spelled], 2n],
  ["one column is named time, and another has a similar name", [both], 2n],
  ["only the container runtime wrote timestamps", [docker], 2n],
  ["the time is a number", [epoch], 2n],
  ["each file names its time column differently", [access, logstash, spelled, both], 8n],
])("counts the rows of a range where %s", async (_what, files, count) => {
  const { table, notes } = await runQuery(files);
  expect(table.rows).toEqual([[count]]);
  expect(notes.map(({ code }) => code)).toEqual(files.includes(spelled) ? ["zone-unknown"] : []);
});

test("names files without timestamps among others", async () => {
  const { table, notes } = await runQuery([access, timeless, ambiguous]);
  expect(table.rows).toEqual([[2n]]);
  expect(noteTexts(notes)).toEqual([
    `--since and --until exclude lines without a time: dates in ${ambiguous} have an ambiguous order of day and month. Declare their layout in a file for --formats, as in dates: { format: auto, fields: { time: { sql: "strptime(KEY, '%d/%m/%Y %H:%M:%S')" } } }.`,
    `--since and --until exclude lines without a time: no time column was detected in ${timeless}. If there is one, describe it with --formats FILE.`,
    expect.stringMatching(/^3 values of _time do not fit/),
  ]);
});

test("recommends a format that reads ambiguous dates in text", async () => {
  const files = [hourly("ambiguous.log", (hour) => `02/03/2026 ${hour}:00:00 card declined`)];
  const request = { sql: "SELECT min(_time)", files, threads: 1 };
  const [, format] = /--format '(%[^']+)'/.exec(noteTexts((await runLocalQuery(request)).notes).join()) ?? [];
  const { table } = await runLocalQuery({ ...request, format });
  expect(table.rows).toEqual([[BigInt(Date.UTC(2026, 2, 2, 9)) * 1000n]]);
});

test("is rejected if no file has timestamps", async () => {
  await expect(runQuery([timeless])).rejects.toThrow(
    'a time range needs the column "time", which these files do not have',
  );
  await expect(runQuery([ambiguous])).rejects.toThrow(/"date" to be a timestamp, .* write strptime/);
});
