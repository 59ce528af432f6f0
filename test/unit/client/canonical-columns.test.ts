import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, describe, expect, test } from "vitest";
import { runLocalQuery } from "../../../src/client/local/local-query.js";
import { openClient } from "../../../src/client/open-client.js";
import { noteTexts } from "../../../src/job/note.js";
import { buildReport } from "../../../src/report/build-report.js";
import { removeDirectory, temporaryDirectory } from "../../support/directories.js";
import { APPLICATION_RECORDS, REQUEST_RECORDS, TIME_MS } from "../engine/formats/structured-lines.js";

const directory = temporaryDirectory("canonical");
afterAll(() => removeDirectory(directory));

let fileCount = 0;

/** Writes objects as JSON and strings as they are. */
function write(...lines: readonly (object | string)[]): string {
  fileCount += 1;
  const path = join(directory, `${String(fileCount).padStart(3, "0")}.log`);
  writeFileSync(path, lines.map((line) => `${typeof line === "string" ? line : JSON.stringify(line)}\n`).join(""));
  return path;
}

const run = async (sql: string, files: readonly string[], options: { format?: string; sinceMs?: number } = {}) =>
  (await runLocalQuery({ sql, files, threads: 1, ...options })).table;
const rowsOf = async (...parameters: Parameters<typeof run>) => (await run(...parameters)).rows;

const TIME = BigInt(TIME_MS) * 1000n;
const ALL = "SELECT _time, _level, _message";
const ACCESS_LINE = '192.0.2.7 - - [02/Mar/2026:10:15:30 +0000] "GET / HTTP/1.1" 404 5';

describe("application logs", () => {
  const records = APPLICATION_RECORDS.map(([, record]) => record);
  const expected = APPLICATION_RECORDS.map(([, , level]) => [TIME, level, "cart is gone"]);

  test("every profile resolves its records when each is a file", async () => {
    expect(
      await rowsOf(
        ALL,
        records.map((record) => write(record)),
      ),
    ).toEqual(expected);
  });

  test("every profile resolves its records in one file whose sample has none of them", async () => {
    const filler = Array.from({ length: 3000 }, () => ({ filler: "x".repeat(60) }));
    const path = write(...filler, ...records, ...filler);
    expect(await rowsOf(`${ALL} WHERE filler IS NULL`, [path])).toEqual(expected);
  });

  test("the raw keys keep their values when a query reads both", async () => {
    const path = write({ level: 40, time: TIME_MS, msg: "slow" });
    expect(await rowsOf("SELECT *, _time, _level", [path])).toEqual([[40n, BigInt(TIME_MS), "slow", TIME, "warn"]]);
  });

  test.each([
    ["other spellings", [{ TimeStamp: TIME_MS, LogLevel: "Error", Message: "a" }]],
    [
      "unknown keys",
      [{ expires: "2030-01-01T00:00:00Z", when: "2026-03-02T10:15:30.25Z", app_level: "E", log_msg: "a" }],
    ],
    ["a separate date and time", ["Date,Time,Level,Content", '2026-03-02,"10:15:30,250",ERROR,a']],
    ["logfmt", [`ts=${TIME_MS} lvl=error msg=a`]],
    ["CSV", ["Date,Severity,Message", "2026-03-02 10:15:30.25,ERROR,a"]],
    ["a text format", ["2026-03-02 10:15:30,250 ERROR [main] shop.Cart - a"]],
    ["a container's time", ['2026-03-02T10:15:30.25Z stdout F {"level":"error","msg":"a"}']],
    ["a syslog header", ['<11>1 2026-03-02T10:15:30.25Z box shop 1 - - {"msg":"a","n":1}']],
  ])("resolves %s", async (_, lines) => {
    expect(await rowsOf(ALL, [write(...lines)])).toEqual([[TIME, "error", "a"]]);
  });

  test("keys with unknown names are recognized by their values", async () => {
    const record = { order_id: TIME_MS + 5, result: "success", at: TIME_MS, kind: "WARN", what: "cart is gone" };
    expect(await rowsOf(ALL, [write(record), write({ result: "success", note: "not a log" })])).toEqual([
      [TIME, "warn", "cart is gone"],
      [null, null, '{"result":"success","note":"not a log"}'],
    ]);
  });

  test("OTLP's batches become one row per log record, even if a batch is larger than the sample", async () => {
    const attributes = (key: string, stringValue: string) => [{ key, value: { stringValue } }];
    const record = {
      timeUnixNano: `${TIME_MS}000000`,
      severityNumber: 17,
      body: { stringValue: "a" },
      attributes: attributes("user.id", "x"),
    };
    const resourceOf = (name: string, count: number) => ({
      resource: { attributes: attributes("service.name", name) },
      scopeLogs: [{ scope: { name: "unused" } }, { scope: {}, logRecords: Array(count).fill(record) }],
    });
    const path = write(
      { resourceLogs: [resourceOf("shop", 3000), resourceOf("bank", 1)] },
      { resourceLogs: [resourceOf("bank", 2)] },
    );
    const sql = `${ALL}, "attributes.user.id", "resource.attributes.service.name", count(*) GROUP BY ALL ORDER BY 6`;
    expect(await rowsOf(sql, [path])).toEqual([
      [TIME, "error", "a", "x", "bank", 3n],
      [TIME, "error", "a", "x", "shop", 3000n],
    ]);
  });

  test("a record without a message is its own message, without the wrapper", async () => {
    const path = write({ log: '{"msg":"","n":1}\n', stream: "stdout", time: "2026-03-02T10:15:30.25Z" });
    expect(await rowsOf(ALL, [path])).toEqual([[TIME, null, '{"msg":"","n":1}']]);
  });

  test("a small number is a level only if its scale is clear", async () => {
    const path = write({ level: 1 }, { level: 3 }, { severity: 1 });
    expect(await rowsOf("SELECT _level", [path])).toEqual([[null], ["error"], ["fatal"]]);
  });

  test("an invalid time is NULL and counts as malformed", async () => {
    const { rows, counters } = await run("SELECT _time", [write({ time: TIME_MS }, { time: 12345 }, { n: 1 })]);
    expect(rows).toEqual([[TIME], [null], [null]]);
    expect(counters.malformedFields).toBe(1);
  });

  test("a log's own key of a canonical name keeps its value and its place", async () => {
    const path = write({ n: 1, _time: TIME_MS, _level: "LOUD" });
    expect(await rowsOf("SELECT *, _time", [path], { sinceMs: TIME_MS })).toEqual([
      [1n, BigInt(TIME_MS), "LOUD", BigInt(TIME_MS)],
    ]);
  });

  test("commands get the canonical values even if a log has keys of those names", async () => {
    const path = write({ _time: "yesterday", _level: 5, _offset: "x", ts: TIME_MS, level: "warn", msg: "a" });
    const client = await openClient({ inputs: [path], threads: 1 });
    const { table } = await client.snapshot("test", ({ query }) => query({ sql: `${ALL}, _offset`, sinceMs: TIME_MS }));
    expect(table.rows).toEqual([[TIME, "warn", "a", 0n]]);
  });

  test("level is another name for the key that holds the level", async () => {
    expect(await rowsOf("SELECT level, *", [write({ "log.level": "WARN" })])).toEqual([["WARN", "WARN"]]);
  });
});

describe("access logs", () => {
  const sql = "SELECT _time, _level, remote_addr, method, url, status, bytes";
  const row = [TIME, "error", "192.0.2.7", "GET", "/pay?id=1", 502n, 150n];

  test.each(REQUEST_RECORDS)("the JSON of %s has the access log fields", async (_, record) => {
    expect(await rowsOf(sql, [write(record)])).toEqual([row]);
  });

  test("a derived field merges with another file's key of a wider type", async () => {
    const files = [write({ EdgeResponseStatus: 502 }), write({ status: "open" })];
    expect(await rowsOf("SELECT status", files)).toEqual([["502"], ["open"]]);
  });

  test("an application's level takes precedence over a status that it logs", async () => {
    const path = write({ level: "info", msg: "a", method: "GET", url: "/", status: 500 });
    expect(await rowsOf("SELECT _level", [path, write(ACCESS_LINE)])).toEqual([["info"], ["warn"]]);
  });
});

describe("the report of a structured access log", () => {
  const request = { time: TIME_MS, ClientIP: "192.0.2.7", ClientRequestURI: "/", EdgeResponseStatus: 200 };
  const message = { time: TIME_MS, level: "error", msg: "no certificate" };

  async function reportOf(path: string) {
    const notes: string[] = [];
    const client = await openClient({ inputs: [path], threads: 1 });
    const { report } = await client.snapshot("test", (snapshot) =>
      buildReport(snapshot, {
        ...{ kind: "data", top: 5, times: {}, isLive: false, panels: undefined, command: { arguments: "", range: "" } },
        onFirstResult: (result) => notes.push(...noteTexts(result.notes)),
      }),
    );
    return { summary: report.summary, notes };
  }

  test("omits the records that are not requests, with a note", async () => {
    expect(await reportOf(write(message, request, request))).toMatchObject({
      summary: { requests: 2 },
      notes: [expect.stringContaining("omits 1 record that is not a request (errors: 1)")],
    });
  });

  test("is an application report if few records are requests", async () => {
    const { summary } = await reportOf(write(request, ...Array(20).fill(message)));
    expect(summary).toMatchObject({ records: 21, errors: 20 });
  });
});

describe("_offset", () => {
  const second = BigInt(ACCESS_LINE.length + 1);
  const files = [write(ACCESS_LINE, "junk", ACCESS_LINE), write(ACCESS_LINE)];

  test("starts at 0 in each file", async () => {
    expect(await rowsOf("SELECT _offset", files)).toEqual([[0n], [second + 5n], [0n]]);
    expect(await rowsOf("SELECT sum(_offset)", files)).toEqual([[second + 5n]]);
  });

  test("locates unparsed lines", async () => {
    const rows = await rowsOf("SELECT _offset, _message, _time, _level FROM unparsed()", files);
    expect(rows).toEqual([[second, "junk", null, null]]);
  });

  test("locates plain lines that a prefilter selects", async () => {
    const rows = await rowsOf("SELECT _offset, _message WHERE _raw LIKE '%junk%'", files, { format: "plain" });
    expect(rows).toEqual([[second, "junk"]]);
  });
});
