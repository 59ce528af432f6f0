/** Record columns that keep their text as written, and convert to numbers or timestamps where needed. */

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, describe, expect, test } from "vitest";
import { runLocalQuery } from "../../../src/client/local/local-query.js";
import { noteTexts } from "../../../src/job/note.js";
import type { Value } from "../../../src/job/result.js";
import { removeDirectory, temporaryDirectory } from "../../support/directories.js";

const directory = temporaryDirectory("text-values");
afterAll(() => removeDirectory(directory));

function write(name: string, lines: readonly string[]): string {
  const path = join(directory, name);
  writeFileSync(path, `${lines.join("\n")}\n`);
  return path;
}

async function rowsOf(sql: string, path: string): Promise<readonly (readonly Value[])[]> {
  const { table } = await runLocalQuery({ sql, files: [path], threads: 1 });
  return table.rows;
}

describe("numbers in quotes", () => {
  const path = write("quoted.jsonl", [
    '{"status":"200","took":"9.100"}',
    '{"status":"404","took":"10.006"}',
    '{"status":"500","took":"-"}',
  ]);

  test.each([
    ["compare with numbers", "SELECT status WHERE status >= 400 AND took > 1", [["404"]]],
    ["compare with text as written", "SELECT took WHERE took = '9.100' OR took = '10.0060'", [["9.100"]]],
    ["compare numerically with a quoted number", "SELECT took WHERE took < '10'", [["9.100"]]],
    ["sort numerically, with other values last", "SELECT took ORDER BY took DESC", [["10.006"], ["9.100"], ["-"]]],
    [
      "sort numerically as group keys",
      "SELECT took, count(*) GROUP BY took",
      [
        ["9.100", 1n],
        ["10.006", 1n],
        ["-", 1n],
      ],
    ],
    [
      "work in arithmetic",
      "SELECT sum(took), min(status), max(took) * 2, avg(status + 1)",
      [[19.106, 200, 20.012, 369]],
    ],
    ["match in IN lists", "SELECT status WHERE status IN (404, 500) AND status IN ('404')", [["404"]]],
    ["are converted", "SELECT took::double, round(took, 1) LIMIT 1", [[9.1, 9.1]]],
  ])("%s", async (_name, sql, rows) => {
    expect(await rowsOf(sql, path)).toEqual(rows);
  });

  test("are not counted as malformed where a value is a placeholder", async () => {
    const { notes } = await runLocalQuery({ sql: "SELECT sum(took)", files: [path], threads: 1 });
    expect(notes).toEqual([]);
  });
});

describe("durations", () => {
  const path = write("durations.log", ["at=a took=30000ms", "at=b took=1.5s", "at=c took=250µs", "at=d took=2m3s"]);

  test.each([
    ["sort by magnitude", "SELECT took ORDER BY took", [["250µs"], ["1.5s"], ["30000ms"], ["2m3s"]]],
    ["compare with other durations", "SELECT at WHERE took >= '30s'", [["a"], ["d"]]],
    ["are equal regardless of unit", "SELECT at WHERE took = '0.5m'", [["a"]]],
    ["convert to seconds", "SELECT sum(took), at WHERE took > 1 GROUP BY at HAVING sum(took) < 2", [[1.5, "b"]]],
  ])("%s", async (_name, sql, rows) => {
    expect(await rowsOf(sql, path)).toEqual(rows);
  });
});

test("timestamps with one invalid value still convert where a timestamp is needed", async () => {
  const path = write("times.jsonl", ['{"time":"2026-01-31T12:00:00+01:00"}', '{"time":"later"}']);
  const hour = BigInt(Date.UTC(2026, 0, 31, 11)) * 1000n;
  expect(await rowsOf("SELECT date_trunc('hour', time) WHERE time < '2026-01-31 11:30:00'", path)).toEqual([[hour]]);
  const options = { sql: "SELECT time", files: [path], threads: 1, sinceMs: Date.UTC(2026, 0, 31) };
  expect((await runLocalQuery(options)).table.rows).toEqual([["2026-01-31T12:00:00+01:00"]]);
});

test.each([
  ["points", ["01.12.2025 09:00", "14.03.2026 08:15"]],
  ["names of months", ["01/Dec/2025:10:00:00 +0100", "14/Mar/2026:08:15:00 +0000"]],
  ["no seconds", ["2025-12-01 09:00", "2026-03-14 08:15"]],
])("times with %s are text that is compared and sorted as times", async (name, [first = "", last = ""]) => {
  const path = write(`${name}.csv`, ["time;n", `${last};2`, `${first};1`]);
  expect(await rowsOf("SELECT time ORDER BY time", path)).toEqual([[first], [last]]);
  expect(await rowsOf("SELECT n WHERE time > '2026-01-01'", path)).toEqual([[2n]]);
  expect(await rowsOf("SELECT min(time)", path)).toEqual([[BigInt(Date.UTC(2025, 11, 1, 9)) * 1000n]]);
});

describe("dates that may start with the day or the month", () => {
  const path = write("dates.csv", ["time,n", "3/4/2026 8:15,2", "12/1/2025 9:00,1"]);

  test.each([
    "SELECT min(time)",
    "SELECT time ORDER BY time",
    "SELECT n WHERE time > '2026-01-01'",
    "SELECT n WHERE time = '2026-03-14 08:15'",
    "SELECT date_trunc('day', time)",
    "SELECT CAST(time AS TIMESTAMP)",
  ])("are not guessed: %s", async (sql) => {
    await expect(rowsOf(sql, path)).rejects.toThrow(
      "time is text with dates in which either the day or the month may come first: write strptime(time, '%d/%m/%Y')",
    );
  });

  test("are parsed with a pattern", async () => {
    const time = "strptime(time, '%m/%d/%Y %H:%M')";
    expect(await rowsOf(`SELECT time, n WHERE ${time} > '2026-01-01' ORDER BY ${time}`, path)).toEqual([
      ["3/4/2026 8:15", 2n],
    ]);
  });
});

test("numbers after spaces convert where a number is needed", async () => {
  const path = write("blanks.csv", ["room,degrees", "hall, 21.5", "cellar, 9.5"]);
  expect(await rowsOf("SELECT room ORDER BY degrees", path)).toEqual([["cellar"], ["hall"]]);
  expect(await rowsOf("SELECT sum(degrees), max(degrees) WHERE degrees > 5", path)).toEqual([[31, 21.5]]);
});

test("spaces after CSV commas are not part of values if the header has them too", async () => {
  const path = write("spaced.csv", [
    "room, degrees, note",
    'hall, 21.5, "warm, ""dry"""',
    "cellar, 9.5, ",
    "attic,30,hot",
  ]);
  expect(await rowsOf("SELECT * ORDER BY degrees", path)).toEqual([
    ["cellar", 9.5, null],
    ["hall", 21.5, 'warm, "dry"'],
    ["attic", 30, "hot"],
  ]);
});

test("numbers with commas are not compared as strings", async () => {
  const path = write("commas.csv", ["n;took", "1;3,5", "2;12,75", "3;1.500,25"]);
  for (const sql of ["SELECT max(took)", "SELECT n ORDER BY took", "SELECT n WHERE took > '2'"]) {
    await expect(rowsOf(sql, path)).rejects.toThrow("took is text with commas: if 1,5 is 1.5, write CAST(");
  }
  const sql = "SELECT sum(CAST(replace(replace(took, '.', ''), ',', '.') AS DOUBLE))";
  expect(await rowsOf(sql, path)).toEqual([[1516.5]]);
});

test("booleans with one invalid value still convert where a boolean is needed", async () => {
  const path = write("truths.jsonl", ['{"ok":true}', '{"ok":false}', '{"ok":"maybe"}']);
  expect(await rowsOf("SELECT ok WHERE ok OR ok = false", path)).toEqual([["true"], ["false"]]);
  expect(await rowsOf("SELECT count(*) FILTER (WHERE ok), count(*) WHERE ok <> 'x'", path)).toEqual([[1n, 3n]]);
});

test.each([
  ["integers beyond 64 bits", ['{"v":18446744073709551616}', '{"v":8}'], "sum() takes numbers, but v is text"],
  ["decimal commas", ['{"v":"1,5"}', '{"v":"2"}'], "with commas: if 1,5 is 1.5, write CAST(replace(replace(v, '.'"],
])("are plain strings: %s", async (name, lines, message) => {
  await expect(rowsOf("SELECT sum(v)", write(`${name}.jsonl`, lines))).rejects.toThrow(message);
});

test("a file that is not UTF-8 is named with a remedy, but not one whose sample splits a character", async () => {
  const notesOf = async (text: Buffer): Promise<readonly string[]> => {
    const path = write("letters.csv", []);
    writeFileSync(path, text);
    return noteTexts((await runLocalQuery({ sql: "SELECT count(*)", files: [path] })).notes);
  };
  expect(await notesOf(Buffer.from("name,n\n\xea\xee\xf4\xe5,1\n", "latin1"))).toEqual([
    expect.stringMatching(/letters\.csv" is not UTF-8.*iconv -f ENCODING/),
  ]);
  expect(await notesOf(Buffer.from(`name,n\n${"caf\u00e9,1\n".repeat(40_000)}`))).toEqual([]);
});

describe("identifiers and measurements", () => {
  const pairs = (key: string, values: readonly string[]): readonly string[] =>
    values.map((value) => `level=info ${key}=${value}`);
  const late = (first: string): readonly string[] => [...Array<string>(10_000).fill(first), "1.10"];

  test.each([
    ["a version", "version", pairs("version", ["1.1", "1.10"]), ["1.1", "1.10"]],
    ["a version after the sample", "appVersion", pairs("appVersion", late("1.1")), ["1.1", "1.10"]],
    ["a version after integers", "build", pairs("build", late("1")), ["1", "1.10"]],
    ["a hash that looks like an exponent", "commit", pairs("commit", ["12e3", "12000"]), ["12000", "12e3"]],
    ["versions under another name", "python", pairs("python", ["3.9", "3.10"]), ["3.10", "3.9"]],
    ["versions under a name with a digit", "k8s", pairs("k8s", ["1.1", "1.10"]), ["1.1", "1.10"]],
    ["a version in CSV", "release", ["app,release", "a,2.1", "b,2.10"], ["2.1", "2.10"]],
    ["a version in JSON", "version", ['{"version":1.1}', '{"version":1.10}'], ["1.1", "1.10"]],
    ["a JSON number", "version", ['{"version":1.1}', '{"version":2.0}'], [1.1, 2]],
    ["a duration", "took", pairs("took", ["1.1", "1.10"]), [1.1]],
    ["fixed decimals", "x", pairs("x", ["1.10", "1.25"]), [1.1, 1.25]],
  ])("%s", async (name, key, lines, expected) => {
    const rows = await rowsOf(`SELECT DISTINCT ${key} ORDER BY ${key}`, write(`${name}.log`, lines));
    expect(rows.flat()).toEqual(expected);
  });

  const users = ["bob", "1234", "zoe", "99", "ada"];
  const path = write(
    "users.jsonl",
    users.map((user) => JSON.stringify({ user, took: user, zip: `0${user.length}` })),
  );

  test.each([
    ["SELECT min(user), max(user), max(took)", [["1234", "zoe", 1234]]],
    ["SELECT user ORDER BY user", users.toSorted().map((user) => [user])],
    ["SELECT max(user) OVER () LIMIT 1", [["zoe"]]],
    ["SELECT user WHERE user > '5' AND user < 'b'", [["99"], ["ada"]]],
    ["SELECT user WHERE user = 1234 OR user IN (99, 'zoe')", [["1234"], ["zoe"], ["99"]]],
    ["SELECT sum(user), count(*) FILTER (WHERE user > 100)", [[1333, 1n]]],
    ["SELECT count(*) FILTER (WHERE zip = 3), count(*) FILTER (WHERE zip = 03)", [[0n, 3n]]],
  ])("numbers among words: %s", async (sql, expected) => {
    expect(await rowsOf(sql, path)).toEqual(expected);
  });
});
