import { describe, expect, test } from "vitest";
import { fieldsOfRecord } from "../../../src/client/search/record-fields.js";
import { query } from "./query-lines.js";

function entry(message: string, { unit = "shop", priority = 6, second = 0 } = {}): string {
  const time = String(1_772_446_530_000_000 + second * 1_000_000);
  const own = { __CURSOR: "s=1", __REALTIME_TIMESTAMP: time, _SYSTEMD_UNIT: unit, PRIORITY: String(priority) };
  return JSON.stringify({ ...own, MESSAGE: message });
}

describe("the message of a journal entry", () => {
  test.each([
    ['{"level":"error","msg":"no cart"}', 6, "error|no cart"],
    ['{"level":40,"msg":"no cart"}', 6, "warn|no cart"],
    ['{"level":"error","msg":"no cart"}', 5, "info|no cart"],
    ['{"level":"debug","msg":"no cart"}', 3, "error|no cart"],
    ['{"cart":7}', 6, 'info|{"cart":7}'],
    ["level=debug msg=x", 6, "debug|level=debug msg=x"],
    ["\x1b[31mERROR\x1b[0m no cart", 6, "error|ERROR no cart"],
    ["ERROR no cart", 4, "warn|ERROR no cart"],
    ["W0302 10:15:30.123456 7 a.go:1] slow", 6, "warn|W0302 10:15:30.123456 7 a.go:1] slow"],
    ["fail: Shop.Cart[0]", 6, "error|fail: Shop.Cart[0]"],
    ["Recovered from an error", 6, "info|Recovered from an error"],
  ])("%j with the priority %i is %j", async (message, priority, expected) => {
    expect((await query([entry(message, { priority })], "SELECT _level, _message")).rows).toEqual([expected]);
  });

  test.each(["_level = 'error'", "_pattern = 'no cart'"])("is read if a query names only %s", async (condition) => {
    const lines = [entry('{"level":"error","msg":"no cart"}'), entry("started")];
    expect((await query(lines, `SELECT count(*) WHERE ${condition}`)).rows).toEqual(["1"]);
  });

  test("has fields, whatever the format of its unit", async () => {
    const lines = [entry('{"status":500}'), entry("served status=502", { unit: "api" }), entry("started")];
    expect((await query(lines, "SELECT _SYSTEMD_UNIT, status WHERE status >= 500")).rows).toEqual([
      "shop|500",
      "api|502",
    ]);
  });

  test("shows its fields instead of its JSON", () => {
    const record = { raw: entry('{"msg":"no cart","status":500}'), message: "no cart", level: null, time: null };
    expect(fieldsOfRecord({ ...record, node: null, file: "", offset: 0, match: true })).toEqual([
      { name: "status", value: "500" },
      { name: "_SYSTEMD_UNIT", value: "shop" },
    ]);
  });
});

describe("a stack trace in the journal", () => {
  const java = ["java.io.IOException: gone", "\tat a.B.c(B.java:1)", "Caused by: a.Gone: x", "\t... 3 more"];
  const python = ["Traceback (most recent call last):", '  File "a.py", line 1', "ValueError: x"];
  const entries = (messages: readonly string[], options = {}): readonly string[] =>
    messages.map((one) => entry(one, options));

  // biome-ignore format: one case per line
  test.each<[string, readonly string[], readonly (readonly string[])[]]>([
    ["continues its message", entries(["ERROR failed", ...java]), [["ERROR failed", ...java]]],
    ["may start a record", entries(python), [python]],
    ["is one record despite other units", java.flatMap((line) => [entry(line), entry("tick", { unit: "cron" })]), [java, ...java.map(() => ["tick"])]],
    ["does not continue another trace", entries([...java, ...java, ...python, ...python]), [java, java, python, python]],
    ["does not continue JSON", entries(['{"msg":"up"}', ...java]), [['{"msg":"up"}'], java]],
    ["does not continue an old message", [entry("up"), ...entries(python, { second: 2 })], [["up"], python]],
    ["keeps a priority of its own", [entry("up"), ...entries(python, { priority: 3 })], [["up"], python]],
  ])("%s", async (_, lines, records) => {
    const { rows, notes } = await query(lines, "SELECT MESSAGE WHERE _level IS NOT NULL");
    expect({ rows, notes }).toEqual({ rows: records.map((record) => record.join("\n")), notes: "" });
  });

  test("stays apart with --format json", async () => {
    expect((await query(entries(java), "SELECT count(*)", "json")).rows).toEqual(["4"]);
  });
});

test("the message of an OTLP record comes from a body that is a map", async () => {
  const record = (key: string) => ({
    timeUnixNano: "1772446530000000000",
    body: { kvlistValue: { values: [{ key, value: { stringValue: "ada" } }] } },
  });
  const batch = { resourceLogs: [{ scopeLogs: [{ logRecords: ["message", "msg", "user"].map(record) }] }] };
  expect((await query([JSON.stringify(batch)], "SELECT _message")).rows).toEqual(["ada", "ada", '{"user":"ada"}']);
});
