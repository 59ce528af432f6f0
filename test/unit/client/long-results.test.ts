/** Compares the output of long results, which the kernels write by column, with that of the same rows in JavaScript. */

import { expect, test } from "vitest";
import { withLocalTimes } from "../../../src/cli/output/local-times.js";
import { formatTable, OUTPUT_FORMATS, type OutputFormat } from "../../../src/cli/output/print-table.js";
import { streamLocalQuery } from "../../../src/client/local/local-query.js";
import { searchLogs } from "../../../src/client/search/search-logs.js";
import { formatRows } from "../../../src/engine/front/output.js";
import { type LogRecord, parseSearch, recordJson } from "../../../src/engine/front/search.js";
import { inMemory, type LazyResultTable } from "../../../src/job/result.js";
import { fileWriter } from "../../support/query-text.js";

const ROWS = 3000;
const TEXTS = [
  "",
  " ",
  "=1+1",
  "-",
  "-5",
  'a "b", c\\',
  "\u001b[31m\n",
  "|*_`<>#&[]{}~",
  "\u007f",
  "漢字",
  "😀\u200b",
  "x".repeat(40),
];
const INTEGERS = ["0", "-9223372036854775808", "9007199254740993", "null"];
const DOUBLES = ["1.5", "-0.25", "1e21", "0.1234567891", "null"];

const pick = (items: readonly string[], index: number): string => items[index % items.length] ?? "";

function lineOf(row: number): string {
  const time = new Date(Date.UTC(2026, 2, 29) + row * 7321).toISOString();
  const text = JSON.stringify(pick(TEXTS, row) + pick(TEXTS, Math.floor(row / TEXTS.length)));
  const numbers = `"n":${pick(INTEGERS, row >> 2)},"f":${pick(DOUBLES, row)},"ok":${row % 3 === 0 ? null : row % 2 === 0}`;
  return `{"time":"${time}","row":${row},${numbers},"${row % 7 === 0 ? "other" : "msg"}":${text}}\n`;
}

const lines = Array.from({ length: ROWS }, (_, row) => lineOf(row));
const invalid = Buffer.from('{"time":"2026-03-30T00:00:00Z","row":-1,"msg":"\xff \xe2\x82"}\n', "latin1");
const path = fileWriter("long-results")("odd.json", Buffer.concat([Buffer.from(lines.join("")), invalid]));

const textOf = (table: LazyResultTable, format: OutputFormat, width: number): string =>
  Array.from(formatTable(withLocalTimes(table, format, "Europe/Berlin"), format, width), String).join("");

test.each(["SELECT *, 7 AS seven", "SELECT msg ORDER BY row DESC", "SELECT row, count(*), sum(f) GROUP BY row"])(
  "%s has the same text in every format",
  async (sql) => {
    await streamLocalQuery({ sql, files: [path], threads: 1 }, async ({ table }) => {
      expect(table.rows.batches).toBeDefined();
      const rows = inMemory(table);
      for (const format of OUTPUT_FORMATS) {
        for (const width of [Number.POSITIVE_INFINITY, 140])
          expect(textOf(table, format, width)).toBe(textOf(rows, format, width));
      }
    });
  },
);

test("A long result keeps sums beyond 64 bits", async () => {
  const sql =
    "SELECT row // 2, sum(CASE WHEN row IN (0, 1) THEN 9223372036854775807 ELSE 1 END) GROUP BY 1 ORDER BY 2 DESC";
  const [first] = await streamLocalQuery({ sql, files: [path], threads: 1 }, async ({ table }) => [...table.rows]);
  expect(first).toEqual([0n, 2n ** 64n - 1n]);
});

test("The columns of a search have the keys of its records", async () => {
  const [options, request] = [{ inputs: [path], threads: 1 }, { search: parseSearch("") }];
  const records: LogRecord[] = [];
  const onRecords = (found: readonly LogRecord[]): void => void records.push(...found);
  let text = "";
  await searchLogs(options, request, { onRecords });
  const { matches } = await searchLogs(options, request, {
    onRecords,
    async onColumns(table) {
      text = Array.from(formatRows(table, "ndjson"), String).join("");
    },
  });
  expect(matches).toBe(ROWS + 1);
  expect(text).toBe(records.map((record) => `${JSON.stringify(recordJson(record))}\n`).join(""));
});
