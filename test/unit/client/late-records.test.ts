/** Crashes and other unusual records have the same values within a file's sample and after it. */

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, onTestFinished, test } from "vitest";
import { runLocalQuery } from "../../../src/client/local/local-query.js";
import { removeDirectory, temporaryDirectory } from "../../support/directories.js";
import { recordedTrace } from "../engine/traces/recorded-traces.js";
import { ACCESS, PINO, query } from "./query-lines.js";

const timeOf = (second: number): string => new Date(Date.UTC(2026, 2, 2, 10, 0, second)).toISOString();
const PADDING = "x".repeat(200);

const USUAL = {
  json: (second: number) => `{"time":"${timeOf(second)}","level":"info","msg":"served ${PADDING}"}`,
  logfmt: (second: number) => `time=${timeOf(second)} level=info msg="served ${PADDING}"`,
  text: (second: number) => `${timeOf(second).replace(/T(.*)\.(.*)Z/, " $1,$2")} - shop - INFO - served ${PADDING}`,
};

/** The first is within the sample. The second is after its start, and before its middle. */
const PLACES = [20, 700];
const USUAL_RECORDS = 2000;

function logWith(usual: (second: number) => string, lines: readonly string[], place: number): readonly string[] {
  return Array.from({ length: USUAL_RECORDS }, (_, second) => usual(second)).toSpliced(place, 0, ...lines);
}

const CRASHES = [
  ["go-index", "panic", "fatal"],
  ["java-uncaught", "com.shop.Cart$OutOfStock", "error"],
  ["node-uncaught", "TypeError", "error"],
  ["dotnet-uncaught", "System.Net.Sockets.SocketException", "error"],
  ["ruby-uncaught", "Errno::ECONNREFUSED", "error"],
  ["php-uncaught", "DivisionByZeroError", "fatal"],
  ["python-uncaught", "KeyError", "error"],
] as const;

const CRASH = "SELECT _exception, _level, strftime(_time, '%H:%M:%S'), _raw WHERE _raw NOT LIKE '%served%'";

describe.each(["json", "logfmt", "text"] as const)("among %s records", (kind) => {
  // Python's loggers print a traceback in the same words, so it continues a text record.
  const crashes = CRASHES.filter(([name]) => kind !== "text" || name !== "python-uncaught");

  test.each(crashes)("%s is one row with the time of the preceding record", async (name, type, level) => {
    const trace = recordedTrace(name).trim();
    for (const place of PLACES) {
      const { rows, unparsed } = await query(logWith(USUAL[kind], trace.split("\n"), place), CRASH);
      const time = timeOf(place - 1).slice(11, 19);
      expect({ rows, unparsed }).toEqual({ rows: [[type, level, time, trace].join("|")], unparsed: 0 });
    }
  });

  test.each(CRASHES)("%s on a container's stderr has the time and the stream of its wrapper", async (name, type) => {
    const usual = (second: number): string => `${timeOf(second)} stdout F ${USUAL[kind](second)}`;
    const lines = recordedTrace(name)
      .split("\n")
      .flatMap((line) => [`2026-03-02T12:00:00Z stderr F ${line}`, usual(0)]);
    const sql = "SELECT _exception, strftime(_time, '%H:%M'), stream WHERE _raw NOT LIKE '%served%'";
    const { rows, unparsed } = await query(logWith(usual, lines, 700), sql);
    expect({ rows, unparsed }).toEqual({ rows: [`${type}|12:00|stderr`], unparsed: 0 });
  });

  test.each([
    ["a record of pino", PINO],
    ["a request", ACCESS],
    ["a record of env_logger", "[2026-03-02T10:15:30Z WARN  shop::stock] 17 items are missing"],
    ["a record with color codes", USUAL[kind](5).replace("served", "\x1b[31mdone\x1b[0m").replace(/^\{/, "\x1b[0m{")],
  ])("%s has the same values everywhere", async (_, line) => {
    const sql = "SELECT _time, _level, _message, _raw WHERE _raw NOT LIKE '%served%'";
    const [early, late] = await Promise.all(PLACES.map((place) => query(logWith(USUAL[kind], [line], place), sql)));
    expect(early?.rows).toHaveLength(1);
    expect(late?.rows).toEqual(early?.rows);
  });
});

test("a search finds the whole crash by any of its lines", async () => {
  const trace = recordedTrace("go-index");
  const sql = "SELECT _raw FROM records() WHERE contains(_raw, 'goroutine')";
  expect((await query(logWith(USUAL.json, trace.split("\n"), 700), sql)).rows).toEqual([trace]);
});

test("the record of another program has the fields inside its text everywhere", async () => {
  const line = "[2026-03-02T10:15:30Z WARN  shop::stock] msg=late";
  for (const place of PLACES)
    expect((await query(logWith(USUAL.json, [line], place), "SELECT _level WHERE msg = 'late'")).rows).toEqual([
      "warn",
    ]);
});

test("a request after the sample has the pairs at its end, if another log has that column", async () => {
  const lines = Array.from({ length: 2 * USUAL_RECORDS }, (_, index) =>
    index === 1800 ? `${ACCESS} rt=2.500` : ACCESS,
  );
  const directory = temporaryDirectory("pairs");
  onTestFinished(() => removeDirectory(directory));
  writeFileSync(join(directory, "access.log.1"), `${lines.join("\n")}\n`);
  writeFileSync(join(directory, "access.log"), `${ACCESS} rt=0.500\n`);
  const { table } = await runLocalQuery({ sql: "SELECT sum(request_time)", files: [directory], threads: 1 });
  expect([...table.rows]).toEqual([[3]]);
});

test("an audit record after the sample has the pairs inside its quotes", async () => {
  const usual = (second: number): string =>
    `type=SYSCALL msg=audit(1772445600.000:${second}): pid=7 auid=0 op=${PADDING}`;
  const line = "type=USER_LOGIN msg=audit(1772445600.000:1): pid=8 msg='op=login res=failed'";
  for (const place of PLACES)
    expect((await query(logWith(usual, [line], place), "SELECT op WHERE pid = 8")).rows).toEqual(["login"]);
});

test("sentences, indented lines and damaged records among JSON stay unparsed", async () => {
  const lines = ["Error: no frames follow", "a sentence", "  url: db.example.com", '{"time":"2026-03-02T10'];
  const { rows, unparsed } = await query(logWith(USUAL.json, lines, 700), "SELECT count(*)");
  expect({ rows, unparsed }).toEqual({ rows: [String(USUAL_RECORDS)], unparsed: lines.length });
});

const TRACEBACK = ["Traceback (most recent call last):", '  File "a.py", line 3, in main', "    pay()", "KeyError: 7"];
const repeated = (lines: readonly string[], times: number): string[] => Array(times).fill(lines).flat();
const SERVED = "SELECT count(*) FROM records() WHERE contains(_raw, 'served')";

describe.each([
  ["a file", ""],
  ["a container", `${timeOf(0)} stdout F `],
])("ordinary records of %s", (_, wrapper) => {
  const countServed = async (lines: readonly string[]) =>
    (
      await query(
        lines.map((line) => wrapper + line),
        SERVED,
      )
    ).rows;

  test.each([
    [["--- FAIL: TestCart served (0.00s)", "    cart_test.go:12: got 1"]],
    [["not served: connection failed", "  host: db.example.com:5432", "retrying soon"]],
    [["not served: request failed", "main.pay", "\t/app/cart.go:3", "retrying soon"]],
    [["Top clients served", "#1   10.0.0.1 500", "#2 /api/cart 400"]],
  ])("stay apart around %j", async (lines) => {
    expect(await countServed(repeated(lines, 50))).toEqual(["50"]);
  });

  test.each(["goroutine 7 served", "at node-a:8080 served", 'File "a.csv", line 3: served'])(
    "do not take %j after the sample for a frame",
    async (line) => {
      const lines = logWith(() => `request served ${PADDING}`, repeated(["request served", line], 10), 700);
      expect(await countServed(lines)).toEqual([String(USUAL_RECORDS + 20)]);
    },
  );

  test.each([
    "INFO: request served",
    "[worker-1] request served",
    "[1772445600001] INFO (12 on web): request served",
    "request served",
    '{ "time": "2026-03-02T10:00:00Z", "level": "info", "msg": "served" }',
  ])("such as %j do not continue a traceback", async (line) => {
    expect(await countServed([...repeated([line], 300), ...TRACEBACK, ...repeated([line], 100)])).toEqual(["400"]);
  });
});

test("a traceback among JSON takes the details of a database driver, but not the records of another program", async () => {
  const crash = [...TRACEBACK, "DETAIL:  Key (id)=(7) already exists.", "[SQL: INSERT INTO carts]"];
  const sql = "SELECT _raw WHERE _exception IS NOT NULL";
  for (const next of ["INFO: ready", "[worker-1] ready"])
    expect((await query(logWith(USUAL.json, [...crash, next], 700), sql)).rows).toEqual([crash.join("\n")]);
});

test.each([
  ["before", ['vel":"error","msg":"torn"}', "TypeError: x", "    at f (/app/a.js:3:1)"]],
  ["after", [...TRACEBACK, 'vel":"error","msg":"torn"}']],
])("a torn record directly %s a crash stays unparsed", async (_, lines) => {
  const { rows, unparsed } = await query(logWith(USUAL.json, lines, 700), "SELECT count(_exception)");
  expect({ rows, unparsed }).toEqual({ rows: ["1"], unparsed: 1 });
});

test("the lines of a crash are unparsed with --format", async () => {
  const lines = recordedTrace("java-uncaught").split("\n");
  expect((await query(logWith(USUAL.json, lines, 700), "SELECT count(*)", "json")).unparsed).toBe(lines.length);
});

describe.each([
  ["syslog", []],
  ["the output of journalctl", ["Mar  2 10:00:00 web-1 cron[9]: two", "                              lines"]],
])("in %s", (_, first) => {
  test.each(CRASHES)("the lines of %s stay rows, and the first one has the exception", async (name, type) => {
    const trace = recordedTrace(name).split("\n").filter(Boolean);
    const lines = trace.flatMap((line) => [
      `Mar  2 10:00:01 web-1 shop[7]: ${line.replace(/^\t/, "#011")}`,
      "Mar  2 10:00:01 web-1 sshd[8]: Accepted publickey for ada",
    ]);
    const sql = "SELECT count(*), count(_exception), max(_exception), min(_raw) FILTER (WHERE _exception IS NOT NULL)";
    const count = lines.length + first.length / 2;
    expect((await query([...first, ...lines], sql)).rows).toEqual([[count, 1, type, lines[0]].join("|")]);
  });
});

test("a field is found on a later line of its record, but not in the source code of a traceback", async () => {
  const header = "2026-03-02 10:15:30,123 - shop - ERROR - ";
  const traceback = ["Traceback (most recent call last):", '  File "a.py", line 1', "    pay(user=eve)", "KeyError: 7"];
  const lines = [
    `${header}no key`,
    "DETAIL: user=ada",
    `${header}user=bob`,
    "user=eve",
    `${header}failed`,
    ...traceback,
  ];
  expect((await query(lines, 'SELECT "user"')).rows).toEqual(["ada", "bob", "null"]);
});

/** Returns the rows of the lines for both places, which must be equal. */
async function rowsEverywhere(usual: (second: number) => string, lines: readonly string[], columns: string) {
  const sql = `SELECT ${columns} WHERE _raw NOT LIKE '%served%'`;
  const [early, late] = await Promise.all(PLACES.map((place) => query(logWith(usual, lines, place), sql)));
  expect({ rows: late?.rows, unparsed: late?.unparsed }).toEqual({ rows: early?.rows, unparsed: 0 });
  return late?.rows;
}

describe("a message of syslog", () => {
  const header = "2026-03-02T10:15:30+00:00 box";
  const usual = (): string => `${header} sshd[7]: served ${PADDING}`;

  test.each([
    ['{"level":50,"time":1772446590125,"msg":"cart is gone"}', "error|cart is gone"],
    ['time="2026-03-02T10:16:30Z" level=warning msg="failed to pull" image=x', "warn|failed to pull"],
    ["E0302 10:15:30.123456       7 pod_workers.go:1298] cannot sync", "error|cannot sync"],
    ["2026/03/02 10:15:30 [error] 1#1: *1 connect() failed", "error|1#1: *1 connect() failed"],
    ["[a1] method=GET path=/ status=500", "error|[a1] method=GET path=/ status=500"],
    ["INFO:shop::cart: ready", "info|INFO:shop::cart: ready"],
  ])("%s has its own level and text", async (message, row) => {
    const sql = "SELECT _level, _message WHERE app = 'shop'";
    for (const wrapper of ["", `${timeOf(0)} stdout F `]) {
      const lines = logWith(() => wrapper + usual(), [`${wrapper}${header} shop[8]: ${message}`], 700);
      expect((await query(lines, sql)).rows).toEqual([row]);
    }
  });

  test("is a row even if most programs write JSON", async () => {
    const json = (second: number): string => `${header} shop[8]: ${USUAL.json(second)}`;
    const rows = await rowsEverywhere(json, [`${header} sshd[7]: Accepted publickey for ada`], "app, _message");
    expect(rows).toEqual(["sshd|Accepted publickey for ada"]);
  });
});

test("a record of klog takes its year from the preceding record", async () => {
  const usual = (second: number): string => USUAL.json(second).replace("2026-03-02", "2024-01-01");
  const line = "W1231 23:59:59.000000       1 reflector.go:539] watch ended";
  const { rows } = await query(
    logWith(usual, [line], 700),
    "SELECT strftime(_time, '%F'), _message WHERE _level = 'warn'",
  );
  expect(rows).toEqual(["2023-12-31|watch ended"]);
});

test.each([
  ["ERROR:shop.stock:17 items are missing", "error|17 items are missing"],
  ["WARNING:  Invalid HTTP request received.", "warn|Invalid HTTP request received."],
])("%s is a row among JSON, although it has no time", async (line, row) => {
  expect(await rowsEverywhere(USUAL.json, [line], "_level, _message")).toEqual([row]);
});

test("indented lines continue a record of plain text with a time", async () => {
  const usual = (second: number): string => `shop ${timeOf(second)} served ${PADDING}`;
  const lines = [`shop ${timeOf(0)} settings:`, "  port 80"];
  expect(await rowsEverywhere(usual, lines, "_raw")).toEqual([lines.join("\n")]);
});

test("the banner of a restart is a record of its own", async () => {
  const banner = ["  .   ____          _", " /\\\\ / ___'_ __ _ _(_)_ __"];
  expect(await rowsEverywhere(USUAL.text, banner, "_raw")).toEqual([banner.join("\n")]);
});

test.each([
  ["rt=2.500", "sum(request_time)", "2.5"],
  ["took=17", "sum(took)", "17"],
  ["host=shop.example", "max(host)", "shop.example"],
])("the pair %s is a column although no sample has it", async (pair, column, value) => {
  const lines = Array.from({ length: 4 * USUAL_RECORDS }, (_, index) =>
    index === 2500 ? `${ACCESS} ${pair}` : ACCESS,
  );
  expect((await query(lines, `SELECT ${column}`)).rows).toEqual([value]);
});

test("a request that is cut short has lost its user agent, but no host", async () => {
  const lines = [...repeated([ACCESS], 20), ACCESS.slice(0, -3)];
  const { notes } = await query(lines, "SELECT count(host), count(user_agent)");
  expect(notes.match(/\d+ values? of \w+/g)).toEqual(["1 value of user_agent"]);
});

test("a zone that every record names also applies inside a container's wrapper", async () => {
  const record = '{"message":"a","datetime":{"date":"2026-03-02 19:15:30","timezone_type":3,"timezone":"Asia/Tokyo"}}';
  const lines = repeated([`2026-03-02T10:15:31Z stdout F ${record}`], 2);
  expect((await query(lines, `SELECT DISTINCT strftime("datetime.date", '%T')`)).rows).toEqual(["10:15:30"]);
});

test.each([
  ['{"level":"error","time":"2026-03-05T08:00:00Z","msg":"no cart"}', "2026-03-05|error|no cart"],
  ["Completed 500 Internal Server Error in 5ms", "|error|Completed 500 Internal Server Error in 5ms"],
])("%s has its own values in plain text", async (line, row) => {
  const usual = (second: number): string => `shop ${timeOf(second)} served ${PADDING}`;
  const sql = "SELECT coalesce(strftime(_time, '%F'), ''), _level, _message WHERE _raw NOT LIKE '%served%'";
  expect((await query(logWith(usual, [line], 700), sql)).rows).toEqual([row]);
});

test("a record with a right-aligned name is a row in plain text", async () => {
  const usual = (second: number): string => `checkout ${timeOf(second)} served ${PADDING}`;
  const line = `    cart ${timeOf(1)} saved`;
  expect(await rowsEverywhere(usual, [line], "_raw")).toEqual([line]);
});

test("a traceback is one row in plain text whose records are right-aligned", async () => {
  const usual = (second: number): string => `${second % 2 ? "    cart" : "checkout"} ${timeOf(second)} served`;
  const { rows } = await query(logWith(usual, TRACEBACK, 700), "SELECT _exception WHERE _raw NOT LIKE '%served%'");
  expect(rows).toEqual(["KeyError"]);
});

test("a labeled line among JSON is a row, but the rest of a torn record is not", async () => {
  const lines = ["FATAL: out of memory", USUAL.json(0), 'failed: connection refused","level":"error"}'];
  const { rows, unparsed } = await query(
    logWith(USUAL.json, lines, 700),
    "SELECT _level WHERE _raw NOT LIKE '%served%'",
  );
  expect({ rows, unparsed }).toEqual({ rows: ["fatal"], unparsed: 1 });
});
