/** The rules that read layouts without a definition: types from values, widths of CSV, levels by place, and the starts of records. */

import { describe, expect, test } from "vitest";
import { query } from "./query-lines.js";

const clockOf = (index) =>
  `10:${String(Math.floor(index / 60)).padStart(2, "0")}:${String(index % 60).padStart(2, "0")}`;
const linesOf = (lineOf, length = 100) => Array.from({ length }, (_, index) => lineOf(clockOf(index), index));
const isError = (index) => index % 10 === 3;
const TOOK = [950, 87000, 1200000, 4300];

describe("a column of a text format with numbers", () => {
  const ACCESS = linesOf(
    (clock, index) =>
      `192.0.2.7 - - [14/Mar/2026:${clock} +0000] ${TOOK[index % 4] + index} "GET /p${index} HTTP/1.1" 200 512 "-" "curl/8.5.0"`,
  );

  test.each([
    ["SELECT max(field5), min(field5)", "1200098|950"],
    ["SELECT path ORDER BY field5 DESC LIMIT 1", "/p98"],
    ["SELECT path FROM (SELECT * FROM logs ORDER BY 5 DESC LIMIT 1)", "/p98"],
    ["SELECT count(*) WHERE field5 > 5000", "50"],
    ["SELECT count(*) WHERE field5 > '5000'", "50"],
    ["SELECT sum(field5) WHERE path IN ('/p0', '/p1')", "87951"],
    ["WITH seen AS (SELECT field5 AS took, count(*) FROM logs GROUP BY 1) SELECT max(took) FROM seen", "1200098"],
    ["SELECT max(field5 || '')", "998"],
    ["SELECT field5 || '!' LIMIT 1", "950!"],
  ])("%s", async (sql, row) => {
    expect(await query(ACCESS, sql)).toMatchObject({ rows: [row], notes: "" });
  });

  test("the group of a pattern is typed by its values, whatever its shape", async () => {
    const format = String.raw`re:[^]]+\] (?<took>\S+) "(?<verb>\S+)`;
    expect((await query(ACCESS, "SELECT max(took), max(verb)", format)).rows).toEqual(["1200098|GET"]);
  });

  test("process IDs are ordered as numbers, and names of threads as text", async () => {
    const syslog = [998, 12000, 7].map((pid) => `2026-03-14T10:00:00Z web cron[${pid}]: started`);
    expect((await query(syslog, "SELECT pid ORDER BY pid")).rows).toEqual(["7", "998", "12000"]);
    const java = ["pool-2", "main"].map((name) => `2026-03-14 10:00:00.123 [${name}] INFO shop.Cart - started`);
    expect((await query(java, "SELECT max(thread)")).rows).toEqual(["pool-2"]);
  });
});

describe("thousands separators", () => {
  test.each([
    [["12.50", "1,200.75", "999.00"], "1200.75"],
    [["12", "1,200,098.5"], "1200098.5"],
    [["-1,200.5", "-3,000.25"], "-1200.5"],
    [["12ms", "1,203.75ms"], "1.20375"],
  ])("%j has the maximum %s", async (values, max) => {
    const csv = ["id,elapsed", ...values.map((value, index) => `${index},"${value}"`)];
    expect((await query(csv, "SELECT max(elapsed)")).rows).toEqual([max]);
  });

  test("a value after the sample is read too", async () => {
    const lines = [...Array(9000).fill('{"level":"info","took":12.5}'), '{"level":"info","took":"1,200.75"}'];
    expect((await query(lines, "SELECT max(took)")).rows).toEqual(["1200.75"]);
  });

  test("1,200 alone stays ambiguous", async () => {
    await expect(query(["id,elapsed", "1,12", '2,"1,200"'], "SELECT max(elapsed)")).rejects.toThrow(/with commas/);
  });
});

describe("a CSV header names the leading cells", () => {
  const HEADER = "Level,Date and Time,Source,Event ID,Task Category";
  const eventOf = (clock, index, rest) =>
    `${isError(index) ? "Error" : "Information"},3/14/2026 ${clock} AM,disk,7${rest}`;
  const COUNTS = `SELECT count(*), count("Task Category"), count(*) FILTER (_level = 'error')`;

  test.each([undefined, "csv"])("further cells get default names, with the format %s", async (format) => {
    const rest = (index) => (isError(index) ? ',None,"A bad block, again: \r\nIt cannot be read."' : ",None,Started.");
    const lines = [HEADER, ...linesOf((clock, index) => eventOf(clock, index, rest(index)))];
    expect(await query(lines, `${COUNTS}, min(column5)`, format)).toMatchObject({
      rows: ["100|100|10|A bad block, again: \r\nIt cannot be read."],
      unparsed: 0,
    });
  });

  test("every message may have several lines", async () => {
    const lines = [HEADER, ...linesOf((clock, index) => eventOf(clock, index, ',Logon,"Logged on.\n\nID: 1, 2\nEnd"'))];
    expect(await query(lines, COUNTS)).toMatchObject({ rows: ["100|100|10"], unparsed: 0 });
  });

  test("short lines with a number in place of the time stay unparsed", async () => {
    const rows = linesOf((clock, index) => (isError(index) ? "1,2" : `2026-03-14T${clock}Z,${index},fine`));
    expect(await query(["time,id,message", ...rows], "SELECT count(time)")).toMatchObject({
      rows: ["90"],
      unparsed: 10,
    });
  });

  test.each([
    ["time,took,message,user,ip,code,detail", "0.5", ",a,b,c,d"],
    ["time,took,message,detail", "1e-05", ",a"],
    ["time,took,message,detail", "5ms", ",a"],
  ])("short rows below %s parse with the value %s", async (header, took, rest) => {
    const rows = linesOf(
      (clock, index) => `2026-03-14T${clock}Z,${index % 4 === 0 ? `${took},tick` : `1,done${rest}`}`,
    );
    expect(await query([header, ...rows], "SELECT count(time)", "csv")).toMatchObject({ rows: ["100"], unparsed: 0 });
  });

  test("missing cells are NULL", async () => {
    const lines = [HEADER, ...linesOf((clock, index) => eventOf(clock, index, index % 4 === 0 ? "" : ",None"))];
    expect(await query(lines, COUNTS)).toMatchObject({ rows: ["100|75|10"], unparsed: 0 });
  });

  test.each([
    ["a comma in a sentence", "3,200,not found, again"],
    ["a comma that shifts a number", "3,a,b,200"],
    ["a comma that shifts a word", "3,200,5,fine"],
  ])("rows with %s stay unparsed", async (_, row) => {
    const lines = ["id,status,message", ...linesOf((_clock, index) => (isError(index) ? row : `${index},200,fine`))];
    expect(await query(lines, "SELECT count(*)")).toMatchObject({ rows: ["90"], unparsed: 10 });
  });
});

describe("a line starts a record if it has a time", () => {
  const HEADERS = ["2026-03-14 T L", "L 2026-03-14 T", "Sat Mar 14 T 2026 L", "shop-api/3 14.03.2026 T L"];
  const headerOf = (header, clock, level) => header.replace("T", clock).replace("L", level);

  test.each(HEADERS)("%s", async (header) => {
    const statement =
      "failed:\nSELECT id\nFROM carts\nWHERE added > '2026-03-01 00:00:00'\nAND paid >= 2026-03-01 09:00:00";
    const lines = linesOf((clock, index) =>
      isError(index) ? `${headerOf(header, clock, "ERROR")} ${statement}` : `${headerOf(header, clock, "INFO")} done`,
    );
    const sql = "SELECT count(*), count(*) FILTER (_level = 'error' AND _raw LIKE '%WHERE%')";
    expect((await query(lines, sql)).rows).toEqual(["100|10"]);
  });

  test.each(HEADERS)("%s, after the sample", async (header) => {
    const usual = Array(6000).fill(`${headerOf(header, "10:00:00", "INFO")} the step is done`);
    const late = [`${headerOf(header, "10:00:00", "CRITICAL")} failed:`, "SELECT id", "FROM carts"];
    const sql = "SELECT count(*), count(*) FILTER (_level = 'fatal' AND _raw LIKE '%carts%')";
    expect((await query([...usual, ...late, ...usual, ...usual], sql)).rows).toEqual(["18001|1"]);
  });
});

test("a time inside a sentence does not make the next lines continue it", async () => {
  const started = Array(3).fill('Started GET "/cart" for ::1 at 2026-03-02 11:15:30 +0100');
  expect((await query([...started, "Processing by Carts#show as HTML"], "SELECT count(*)")).rows).toEqual(["4"]);
});

test("a time after a level and a preposition starts a record", async () => {
  const lines = linesOf(
    (clock, index) => `ERROR at 2026-03-14 ${clock} job ran${isError(index) ? "\nSELECT a\nFROM b" : ""}`,
  );
  expect((await query(lines, "SELECT count(*)")).rows).toEqual(["100"]);
});

test("a query can use one unnamed column as a number and another as text", async () => {
  const lines = linesOf(
    (clock, index) =>
      `[02/Mar/2026:${clock} +0000] | a${index % 10}.example | 192.0.2.7 | "GET /a HTTP/2.0" | 502 | 80 | "curl/8.5.0" | 7`,
  );
  expect((await query(lines, "SELECT sum(field8) = 700, upper(max(field2))")).rows).toEqual(["true|A9.EXAMPLE"]);
});

describe("a place that keeps holding level names is the level", () => {
  test.each([
    ["2026-03-14 T 4100 L CartView", "Info Debug Warning", "Error"],
    ["2026-03-14 T.120 4120-4188/com.example.shop L/CartView:", "I D W", "E"],
    ["2026-03-14 T.120000+0100 0x1a2b     L   0x0   151    0    WindowServer:", "Default Default Info", "Error"],
    ["[cart:L,2026-03-14TT.750Z,n1@host]", "info warn", "error"],
  ])("%s", async (header, usual, error) => {
    const levels = usual.split(" ");
    const lines = linesOf((clock, index) => {
      const level = isError(index) ? error : levels[index % levels.length];
      return `${header.replace("L", level).replace(/T(?=[. ])/, clock)} step ${index} ${index % 7 === 0 ? "found no ERROR" : "done"}`;
    });
    const sql = "SELECT count(*), count(_time) WHERE _level = 'error' AND _raw NOT LIKE '%Default%'";
    expect((await query(lines, sql)).rows).toEqual(["10|10"]);
  });

  test.each([
    ["[Sat Mar 14 T 2026] L", ["", "[ERR] "]],
    ["Mar 14 T c2s55d0a1\tL\t", ["info", "error"]],
  ])("%j is not taken for a system log without levels", async (header, [usual, error]) => {
    const lines = linesOf(
      (clock, index) => `${header.replace("T", clock).replace("L", isError(index) ? error : usual)}Handled a request`,
    );
    expect((await query(lines, "SELECT count(_time) WHERE _level = 'error'")).rows).toEqual(["10"]);
  });

  test("an error after a sample of only Info is found", async () => {
    const usual = Array(6000).fill("2026-03-14 10:00:00 4100 Info     CartView the step is done");
    const lines = [...usual, "2026-03-14 10:00:00 4100 Error    CartView failed", ...usual, ...usual];
    expect((await query(lines, "SELECT count(*) WHERE _level = 'error'")).rows).toEqual(["1"]);
  });

  test("letters that stand for operations are not levels", async () => {
    const lines = linesOf((clock, index) => `2026-03-14 ${clock} carts ${"IDU"[index % 3]} row ${index}`);
    expect((await query(lines, "SELECT count(_level)")).rows).toEqual(["0"]);
  });
});

describe("fields inside text", () => {
  test.each(["host: 'db1' (timeout)", "host='db1' (timeout)", 'host: "db1" (timeout)'])("%s", async (text) => {
    const lines = [`2026-03-14 10:00:00 7 [Warning] Aborted connection 7 to db: 'shop' user: 'o'brien' ${text}`];
    expect((await query(lines, 'SELECT "user", host')).rows).toEqual(["o'brien|db1"]);
  });

  test("a closing angle bracket is not a part of the last value", async () => {
    const lines = ["998", "1200"].map((took) => `2026-03-14 10:00:00 <Info> <Handled next=<a> took=${took}>`);
    expect((await query(lines, 'SELECT max(took), max("next")')).rows).toEqual(["1200|a"]);
  });

  const SYSLOG = [
    "2026-03-14T10:00:00Z vps kernel: [UFW BLOCK] LEN=52 TTL=51 PROTO=UDP LEN=32",
    "2026-03-14T10:00:01Z vps backup[7]: cannot connect to host=shop.example",
  ];

  test.each([
    ["SELECT sum(LEN)", /have LEN=… twice/],
    ["SELECT count(*) WHERE host = 'shop.example'", /write "_fields.host"/],
    ["SELECT sum(TTL)", /^$/],
    ["SELECT host, count(*) GROUP BY host", /^$/],
  ])("%s has the note %s", async (sql, note) => {
    expect((await query(SYSLOG, sql)).notes).toMatch(note);
  });

  test("the error for an unknown column says how to get one", async () => {
    await expect(query(["2026-03-14T10:00:00Z GET 200 /list"], "SELECT path")).rejects.toThrow(
      /regexp_extract\(message/,
    );
  });
});
