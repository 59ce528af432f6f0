/** Values that do not fit the type inferred from a file's sample give the result for the wider type. */

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, describe, expect, test } from "vitest";
import { runLocalQuery } from "../../../src/client/local/local-query.js";
import { exceedsEncoded } from "../../../src/cluster/job/result-codec.js";
import { noteTexts } from "../../../src/job/note.js";
import type { Value } from "../../../src/job/result.js";
import { removeDirectory, temporaryDirectory } from "../../support/directories.js";

const directory = temporaryDirectory("wider");
afterAll(() => removeDirectory(directory));

/** Larger than the initial sample. */
const FILLER = "x".repeat(150_000);

function write(name: string, text: string): string {
  const path = join(directory, name);
  writeFileSync(path, text);
  return path;
}

/** JSON lines that start with only integers. The `late` values are beyond the sample. */
const jsonOf = (early: readonly string[], late: readonly string[]): string =>
  [
    ...early.map((value, index) => `{"n":${index},"v":${value}}`),
    `{"filler":"${FILLER}"}`,
    ...late.map((value, index) => `{"n":${early.length + index},"v":${value}}`),
  ].join("\n");

async function rowsOf(sql: string, ...files: readonly string[]): Promise<readonly (readonly Value[])[]> {
  const { table } = await runLocalQuery({ sql, files, threads: 1 });
  return table.rows;
}

describe("integers that turn into fractions", () => {
  const path = write("fractions.jsonl", jsonOf(["1", "2", "3"], ["2.5", "4"]));

  test.each([
    ["are summed", "SELECT sum(v), max(v), count(v)", [[12.5, 4, 5n]]],
    ["are found by WHERE", "SELECT v WHERE v > 2.2 AND v < 3", [[2.5]]],
    [
      "form groups",
      "SELECT v, count(*) GROUP BY v HAVING v > 2 ORDER BY v",
      [
        [2.5, 1n],
        [3, 1n],
        [4, 1n],
      ],
    ],
    [
      "are sorted",
      "SELECT n, v WHERE v IS NOT NULL ORDER BY v DESC LIMIT 3",
      [
        [4n, 4],
        [2n, 3],
        [3n, 2.5],
      ],
    ],
  ])("%s", async (_name, sql, rows) => {
    expect(await rowsOf(sql, path)).toEqual(rows);
  });

  test("are numbers in another file too", async () => {
    const other = write("others.jsonl", '{"v":7}\n{"v":8}\n');
    expect(await rowsOf("SELECT sum(v)", other, path)).toEqual([[27.5]]);
  });

  test("do not matter after the last row of a result", async () => {
    expect(await rowsOf("SELECT v LIMIT 3", path)).toEqual([[1n], [2n], [3n]]);
    expect(await rowsOf("SELECT v WHERE v IS NOT NULL LIMIT 4", path)).toEqual([[1], [2], [3], [2.5]]);
  });

  test("keep their type if the format declares it", async () => {
    const { table, notes } = await runLocalQuery({ sql: "SELECT sum(v)", files: [path], format: 'json:[["v","i64"]]' });
    expect(table.rows).toEqual([[10n]]);
    expect(noteTexts(notes).join()).toContain("1 value of v does not fit");
    expect(exceedsEncoded(table, 10)).toBe(true);
  });
});

test.each([
  ["text behind numbers", ["1", "2"], ['"n/a"'], ["1", "2", "n/a"]],
  ["text behind booleans", ["true", "false"], ['"maybe"'], ["true", "false", "maybe"]],
  ["text behind times", ['"2026-01-31T12:00:00Z"'], ['"later"'], ["2026-01-31T12:00:00Z", "later"]],
  ["numbers behind nothing", ["null"], ["5"], [null, 5n]],
  ["text behind nothing", ["null"], ['"a"'], [null, "a"]],
  ["a zero in front behind numbers", ["1099"], ['"01099"'], ["1099", "01099"]],
  ["an id beyond 64 bits", ["5"], ["18446744073709551615"], ["5", "18446744073709551615"]],
])("no value is lost: %s", async (name, early, late, values) => {
  const path = write(`${name}.jsonl`, jsonOf(early, late));
  const rows = await rowsOf("SELECT v WHERE n IS NOT NULL", path);
  expect(rows).toEqual(values.map((value) => [value]));
});

test.each([
  ["-35", "SELECT to_base(abs(v), 36) WHERE v IS NOT NULL", "Z"],
  ["7", "SELECT to_base(v * v, 10) WHERE v IS NOT NULL", "49"],
])("a column that is empty in the sample, and then has %s, is a number in %s", async (late, sql, value) => {
  const rows = Array.from({ length: 3000 }, (_, n) => `${n},${n === 1405 ? late : ""},${"x".repeat(500)}\n`);
  expect([...(await rowsOf(sql, write(`late${late}.csv`, `n,v,filler\n${rows.join("")}`)))]).toEqual([[value]]);
});

test("a type error remains if the column is empty everywhere", async () => {
  const path = write("empty.csv", "n,v\n1,\n2,\n3,\n");
  await expect(rowsOf("SELECT to_base(n + 0.5, 2), v", path)).rejects.toThrow(/an integer is needed/);
});
