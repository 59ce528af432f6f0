import { describe, expect, test } from "vitest";
import { fileWriter, matchCountOf, rowsOf } from "../../support/query-text.js";

const write = fileWriter("foreign-lines");

const POSTGRES = "2026-03-02 10:15:30.125 UTC [812] LOG:  checkpoint complete";
const JSON_RECORD = '{"time":"2026-03-02T10:15:30.125Z","level":"info","msg":"order placed"}';

describe.each([
  [POSTGRES, "[7] 2026/03/02 10:16:30.123456 [WRN] slow", "2026-03-02 10:16:30.123456|warn"],
  [POSTGRES, "pool 3 2026-03-02 10:16:30 ERROR no connection", "2026-03-02 10:16:30|error"],
  [POSTGRES, "[mysql] 2026/03/02 10:16:30 packets.go:37: unexpected EOF", "2026-03-02 10:16:30|none"],
  [JSON_RECORD, "[mysql] 2026/03/02 10:16:30 packets.go:37: unexpected EOF", "2026-03-02 10:16:30|none"],
])("among %s, the line %s", (usual, line, values) => {
  test.each([1, 6000])("is a row with its own time and level after %d lines", async (before) => {
    const path = write("app.log", `${`${usual}\n`.repeat(before)}${line}\n${`${usual}\n`.repeat(16_000 - before)}`);
    const sql = `SELECT CAST(_time AS VARCHAR), coalesce(_level, 'none') WHERE _offset = ${(usual.length + 1) * before}`;
    expect(await rowsOf(sql, path)).toEqual([values]);
  });
});

test.each([1, 6000])("a Unix time of pino fills the column time of a text log, after %i lines", async (count) => {
  const pino = '{"level":50,"time":1772446590000,"msg":"no cart"}\n';
  const path = write("pino.log", `${POSTGRES}\n`.repeat(count) + pino + `${POSTGRES}\n`.repeat(3 * count));
  expect(await rowsOf("SELECT count(*) = count(time)", path)).toEqual(["true"]);
});

test.each([1, 6000])("klog keeps its own time in syslog inside a container, after %i lines", async (count) => {
  const wrap = (message) => `2023-03-02T10:17:31Z stdout F Mar  2 10:17:30 box k3s[7]: ${message}\n`;
  const usual = wrap('time="2023-03-02T10:16:30Z" level=info msg="ready"');
  const klog = wrap("W0302 10:17:30.123456       7 main.go:17] no config");
  const path = write("klog.log", usual.repeat(count) + klog + usual.repeat(16_000 - count));
  expect(
    await rowsOf("SELECT CAST(_time AS VARCHAR) LIKE '2023-03-02%10:17:30.123456' WHERE _level = 'warn'", path),
  ).toEqual(["true"]);
});

test("a search finds a Serilog template that the sample lacks", async () => {
  const rendered = '{"@t":"2026-03-02T10:00:00Z","@m":"order placed by a customer"}\n';
  const template = '{"@t":"2026-03-02T10:00:00Z","@mt":"User {Name} failed","Name":"ada","@l":"Error"}\n';
  const path = write("serilog.json", rendered.repeat(5000) + template + rendered.repeat(15_000));
  expect(await matchCountOf('"ada failed"', path)).toBe(1);
});

describe("headers, comments and empty lines match only a positive term", () => {
  const LOGS = {
    "iis.log":
      "#Version: 1.0\n#Fields: date time c-ip sc-status\n2026-03-14 10:00:00 192.0.2.1 200\n2026-03-14 10:00:01 192.0.2.1 500\n",
    "export.csv": "time,status,text\n2026-03-14T10:00:00Z,200,paid\n\n2026-03-14T10:00:01Z,500,lost\n",
    "app.json": '{"status":200}\n\n{"status":500}\n',
  } as const;

  test.each([
    ["iis.log", "-status:200", 1],
    ["iis.log", "-500", 1],
    ["iis.log", "", 2],
    ["iis.log", "Fields", 1],
    ["iis.log", "Fields -500", 1],
    ["iis.log", "Version OR -status:200", 2],
    ["export.csv", "-status:200", 1],
    ["export.csv", "", 2],
    ["export.csv", "*", 2],
    ["iis.log", "* -status:200", 1],
    ["app.json", "-status:200", 1],
  ] as const)("in %s, %j has %d matches", async (name, search, count) => {
    expect(await matchCountOf(search, write(name, LOGS[name]))).toBe(count);
  });
});
