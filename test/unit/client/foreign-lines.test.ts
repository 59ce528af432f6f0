import { describe, expect, test } from "vitest";
import { fileWriter, rowsOf } from "../../support/query-text.js";

const write = fileWriter("foreign-lines");

const POSTGRES = "2026-03-02 10:15:30.125 UTC [812] LOG:  checkpoint complete";
const JSON_RECORD = '{"time":"2026-03-02T10:15:30.125Z","level":"info","msg":"order placed"}';

describe.each([
  [POSTGRES, "[7] 2026/03/02 10:16:30.123456 [WRN] slow", "2026-03-02 10:16:30.123456|warn"],
  [POSTGRES, "pool 3 2026-03-02 10:16:30 ERROR no connection", "2026-03-02 10:16:30|error"],
  [JSON_RECORD, "[mysql] 2026/03/02 10:16:30 packets.go:37: unexpected EOF", "2026-03-02 10:16:30|none"],
])("among %s, the line %s", (usual, line, values) => {
  test.each([1, 6000])("is a row with its own time and level after %d lines", async (before) => {
    const path = write("app.log", `${`${usual}\n`.repeat(before)}${line}\n${`${usual}\n`.repeat(16_000 - before)}`);
    const sql = `SELECT CAST(_time AS VARCHAR), coalesce(_level, 'none') WHERE _offset = ${(usual.length + 1) * before}`;
    expect(await rowsOf(sql, path)).toEqual([values]);
  });
});
