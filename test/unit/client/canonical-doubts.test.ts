/** Each way in which a canonical column can be wrong is either prevented or gets a note. */

import { describe, expect, test } from "vitest";
import { KLOG, PINO, POSTGRES, query } from "./query-lines.js";

const STARTED = "2026-03-02 10:15:30 INFO started";
const FAILED = "2026-03-02 10:15:30 ERROR no cart";
const FRAME = "\tat shop.Cart.load(Cart.java:17)";
const SYSLOG = "2026-03-02T10:15:30+00:00 web-1 shop[7]: ";
const many = (line: string): string[] => new Array(70).fill(line);

describe("a zone in the timestamps", () => {
  test.each([
    "2026-03-02 13:15:30.123 MSK [7] ERROR:  no cart",
    "2026/03/02 18:15:30 +08:00 [ERROR] no cart",
    "2026-03-02 05:15:30 59700 -0500 - ERROR - no cart",
    "[2026-03-02 15:45:30, +05:30] ERROR no cart",
    "Mon Mar  2 06:45:30 2026 -0330 ERROR no cart",
    "[2026-03-02 12:15:30 (UTC+2)] ERROR no cart",
    "[02-Mar-2026 11:15:30 Europe/Berlin] PHP Parse error:  no cart",
    '{"message":"no cart","level":400,"datetime":{"date":"2026-03-02 19:15:30.5","timezone_type":3,"timezone":"Asia\\/Tokyo"}}',
  ])("applies in %s", async (line) => {
    const { rows, notes } = await query([line, line]);
    expect(rows).toEqual(new Array(2).fill("2026-03-02 10:15|error|no cart"));
    expect(notes).not.toMatch(/_time|timestamps/);
  });

  test("is not the month of a second timestamp", async () => {
    const line = "2026/03/02 10:15:30 2026-03-02T10:15:30Z ERROR no cart";
    expect(await query([line])).toMatchObject({ rows: ["2026-03-02 10:15|error|no cart"], notes: "" });
  });
});

test.each([
  ["an unknown zone", ["2026-03-02 10:15:30 ICT ERROR no cart"], /_time differs .* --log-tz/],
  ["zones that change", ["+01:00", "+02:00"].map((zone) => `2026/03/02 10:15:30 ${zone} [INFO] up`), /_time differs/],
  ["a second time in another zone", ["2026-03-02 12:15:30 [2026-03-02 10:15:30] INFO up"], /differ by hours/],
  ["a zone in the message", ["2026-03-02 11:15:30 INFO up tz=+0100"], /_time differs/],
  ["several timestamps", ['{"opened":"2026-03-02T10:15:30Z","seen":"2026-03-02T10:16:31Z"}'], /several timestamps/],
  ["a vague time key", ['{"date":"2025-01-02T00:00:00Z","seen":"2026-03-02T10:16:31Z"}'], /several timestamps/],
  [
    "a time key that is out of order",
    [2021, 2019, 2024, 2020].map((year) => `{"time":"${year}-01-02T00:00:00Z","seen":"2026-03-02T10:16:31Z"}`),
    /several timestamps/,
  ],
  ["a time of day", ["10:15:30 INFO up"], /^_time is NULL[^\n]* a time of day but no date[^\n]*$/m],
  ["an indented record of another program", [STARTED, `  ${PINO}`, STARTED], /appended/],
  [
    "a stray line far from the start, the middle and the end",
    [...many(STARTED), "Shutting down", ...many(STARTED), ...many(STARTED), ...many(STARTED)],
    /appended/,
  ],
  ["a record that starts in the middle of a line", [STARTED, `  Starting...${STARTED}`], /appended/],
  ["a line after a comma", [`${STARTED}, go1.9,`, "linux/amd64", STARTED], /appended/],
  [
    "a line just after an error",
    ["2026-03-02 10:15:30.101 [error] gone", "2026-03-02 10:15:30.102 id => 7"],
    /may belong/,
  ],
  ["a time of day after a color code", ["←[0m21:25:36,451 INFO up"], /a time of day but no date/],
  ["a record of PostgreSQL in the middle of a line", [POSTGRES, ` 11: Seg${POSTGRES}`], /appended/],
  ["a guessed date", ["21-02-03 10:15:30 INFO up"], /order of day, month and year .* guess/],
  ["one missed time", [...many("a 22.03.2026 10:15:30 INFO up"), "10:15:31 INFO up"], /_time is NULL/],
  ["one missed level", [...many(STARTED), `2026-03-02 10:15:30 [${"at a ".repeat(30)}] ERROR down`], /_level is NULL/],
  ["two levels", ["2026-03-02 10:15:30 | TRACE | WARN | slow"], /two levels/],
  ["an unquoted message", ["time=2026-03-02T10:15:30Z level=info msg=cart is gone"], /only a part of the text/],
  ["a line after a stack trace", [FAILED, "shop.GoneException: 7", FRAME, FRAME, "Shutting down"], /appended/],
  [
    "a line after a traceback",
    [FAILED, "Traceback (most recent call last):", '  File "a.py"', "KeyError: 7", "Bye now"],
    /appended/,
  ],
  [
    "the rest of a message",
    ["a 22.03.2026 10:15 INFO options:", "fast", "a 22.03.2026 10:16 INFO up"],
    /may belong to the previous/,
  ],
  [
    "a detail of PostgreSQL",
    [POSTGRES, "2026-03-02 10:15:31.123 UTC [7] DETAIL:  Key exists."],
    /may belong to the previous/,
  ],
  ["text after an error", ["INFO up", "ERROR terminated", "Request: GET /"], /may belong to the previous/],
  [
    "the traceback of a crash",
    [STARTED, "Traceback (most recent call last):", '  File "a.py"', "KeyError: 7"],
    /appended/,
  ],
  [
    "the title of a CSV file",
    ["Export of March", "time,level,message", "2026-03-02T10:15:30Z,info,up"],
    /above the CSV header/,
  ],
])("%s gets a note", async (_, lines, note) => {
  expect((await query(lines)).notes).toMatch(note);
});

describe("a header on every line of a stack trace", () => {
  test.each([
    `${SYSLOG}#011at shop.Cart.load(Cart.java:17)`,
    `${SYSLOG}  File "shop.py", line 17, in load`,
    "2026-03-02T10:15:30+00:00 app[web.1]: \tfrom bin/rails:9:in `require'",
    "2026-03-02T10:15:30+00:00 app[web.1]:     at load (/app/cart.js:17:3)",
    '2026-03-02 10:15:30.123 7 ERROR shop.cart   File "shop.py", line 17, in load',
  ])("gets a note in %s", async (line) => {
    const { rows, notes } = await query([line, line]);
    expect(rows).toHaveLength(2);
    expect(notes).toMatch(/header on every line/);
  });

  test("gets a note anywhere in the sample", async () => {
    const ready = many(`${SYSLOG}ready`);
    expect((await query([...ready, SYSLOG + FRAME, ...ready, ...ready, ...ready])).notes).toMatch(
      /header on every line/,
    );
  });

  test("gets a note for an announced value in the log of a whole system", async () => {
    const others = ["cron", "sshd", "ntpd"].map((app) => `${SYSLOG.replace("shop", app)}ready`);
    const { notes } = await query([...others, `${SYSLOG}options: {`, `${SYSLOG}  fast: true`]);
    expect(notes).toMatch(/header on every line/);
  });
});

test("a request in syslog has the level of its status, unless it states one", async () => {
  const messages = ["[a1] method=GET path=/ status=500", "WARN method=GET status=200", "exited, status=143"];
  const { rows } = await query(
    messages.map((message) => SYSLOG + message),
    "SELECT _level, _message, app",
  );
  expect(rows).toEqual(["error", "warn", "null"].map((level, index) => `${level}|${messages[index]}|shop`));
});

test.each([
  [123456000, "30.123456"],
  [5000000, "30.005000"],
  [0, "30.000000"],
])("Log4j's nanoOfSecond %i is a part of _time", async (nanoOfSecond, seconds) => {
  const line = JSON.stringify({ instant: { epochSecond: 1772446530, nanoOfSecond }, level: "INFO", message: "up" });
  expect((await query([line], "SELECT strftime(_time, '%S.%f')")).rows).toEqual([seconds]);
});

test("a long panic does not hide the columns of klog", async () => {
  const trace = ["goroutine 1 [running]:", "main.main()", "\t/src/main.go:17 +0x1b4"];
  const { rows } = await query([KLOG, "panic: no cart", ...trace], "SELECT source");
  expect(rows[0]).toBe("main.go:17");
});

test.each([
  ["a frame in a sentence", ["2026-03-02 10:15:30 ERROR the cart failed: at shop.Cart.load(Cart.java:17)"]],
  ["many numbers before a frame", [`${STARTED.slice(0, 25)}${"0.1 ".repeat(45)}failed: ${FRAME}`]],
  ["a whole trace under a key", [JSON.stringify({ time: 1772446530, level: 50, msg: "no cart", stack: FRAME })]],
  ["a list at startup", ["2026-03-02 10:15:30 INFO [main] build:", "2026-03-02 10:15:30 INFO [main]     arch: x64"]],
  ["a host that starts like AM", ["2026-03-02 18:15:30 amber [INFO] up"]],
  ["a later time in a sentence", ["2026-03-02 10:15:30 INFO the token expires at 2026-03-02T11:15:30Z"]],
  ["a duration next to a Unix time", ['{"time":1772446530,"level":"info","msg":"took 00:00:07"}']],
  ["an exception with a long message", [FAILED, "shop.GoneException: 7", "Query was empty", FRAME]],
  [
    "an exception in lowercase",
    [FAILED, "Traceback (most recent call last):", '  File "a.py"', "struct.error: bad size"],
  ],
  ["an announced value", ["2026-03-02 10:15:30 INFO options:", "fast", "safe", STARTED]],
  [
    "a traceback without indentation",
    [FAILED, "Traceback (most recent call last):", 'File "a.py"', "KeyboardInterrupt"],
  ],
])("%s gets no note", async (_, lines) => {
  expect((await query(lines)).notes).toBe("");
});

test.each([
  [
    '2026/03/02 10:15:30 [info] 7#7: *1 denied, client: 192.0.2.7, server: a, login: "ada"',
    'denied, client: 192.0.2.7, server: a, login: "ada"',
  ],
  ['2026/03/02 10:15:30 [info] 7#7: *1 denied, client: 192.0.2.7, server: a, host: "a"', "denied"],
  ["2026/03/02 10:15:30 [info] 7#7: *1 timeout, client is gone", "timeout, client is gone"],
  ["[Mon Mar 02 10:15:30.5 2026] [core:error] [pid 7] no file, referenced by a", "no file, referenced by a"],
  ["2026-03-02 10:15:30.123 UTC [7] STATEMENT:  SELECT 1", "STATEMENT:  SELECT 1"],
  ["2026-03-02 10:15:30 UTC DETAIL:  Key exists.", "DETAIL:  Key exists."],
])("_message keeps the text of %s that has no column", async (line, message) => {
  expect((await query([line], "SELECT _message")).rows).toEqual([message]);
});

test("a labeled line of PostgreSQL keeps its columns and its continuation", async () => {
  const lines = [POSTGRES, "2026-03-02 10:15:30.123 UTC [7] STATEMENT:  SELECT", "\t1"];
  expect((await query(lines, "SELECT level, message, _message")).rows).toEqual([
    "LOG|ready|ready",
    "STATEMENT|SELECT\n\t1|STATEMENT:  SELECT\n\t1",
  ]);
});

test.each([
  ["[02-Mar-2026 10:15:30 UTC] PHP Fatal error:  no cart", "fatal"],
  ["2026-03-02T10:15:30Z ERR cart.go:17 > no cart", "error"],
  [`2026-03-02T10:15:30Z pid=7 class=${"Shop::".repeat(20)}Job WARN: retrying`, "warn"],
  ["2026-03-02 10:15:30.123456 C | etcdmain: no disk", "fatal"],
  ['{"created":"2020-01-01T00:00:00Z","logged_at":"2026-03-02T10:15:30Z","level":"info"}', "info"],
  ["2026-03-02T10:15:30.123Z POST /pay 502 12ms", "error"],
  ["[Mon Mar 2 11:15:30 AM CET 2026] ERROR no cart", "error"],
  ["=WARNING REPORT==== 2-Mar-2026::10:15:30 ===\nno cart", "warn"],
  ['{"time":"2026-03-02T10:15:30Z","level":4,"levelName":"ERROR","message":"no cart"}', "error"],
  ['{"timestamp":1772446530123,"message":"[ERROR] no cart"}', "error"],
  ["[shop] 2026-03-02 10:15:30: Completed /cart 502 Bad Gateway", "error"],
  ["2026-03-02 10:15:30 192.0.2.1 GET /cart - 80 - 192.0.2.7 curl/8.5.0 - 404 0 2 15", "warn"],
  ["2026-03-02 10:15:30 192.0.2.1 GET /cart - 80 - 192.0.2.7 curl/8.5.0 503 0 2 15", "error"],
  ["type=USER_LOGIN msg=audit(1772446530.579:29): pid=7 auid=0 msg='op=login res=failed'", "null"],
])("%j has a time and the level %s", async (line, level) => {
  const { rows } = await query([line], "SELECT epoch(date_trunc('second', _time)), _level");
  expect(rows).toEqual([`1772446530|${level}`]);
});

test("a key named info is not a level", async () => {
  const lines = [`${SYSLOG}check failed, code: 7, info: "refused"`, `${SYSLOG}[WARNING] down`];
  expect((await query(lines, "SELECT _level")).rows).toEqual(["null", "warn"]);
});

test.each(["main", "Camel (camel-1) thread #1", "pool(1"])(
  "JBoss's thread %s is not a part of the message",
  async (thread) => {
    const line = `2026-03-02 10:15:30,123 INFO  [shop] (${thread}) up (7 ms) again`;
    expect((await query([line], "SELECT thread, _message")).rows).toEqual([`${thread}|up (7 ms) again`]);
  },
);

test("an indented line continues a kernel message", async () => {
  const lines = ["[  503.293880] active_anon:239", "    active_file:7458", "[  503.3] done"];
  expect((await query(lines, "SELECT message")).rows).toEqual(["active_anon:239\n    active_file:7458", "done"]);
});

test("a syslog line in a plain file has a time", async () => {
  const lines = ["one", "two", "three", "Mar  2 10:15:30 box cron[1]: done"];
  expect((await query(lines)).rows.at(-1)).toBe("2026-03-02 10:15|null|done");
});

test.each([
  [["===> Launching the shop", KLOG, KLOG]],

  [[STARTED, " * Restarting with stat", STARTED]],
])("the lines of other programs in %j are rows", async (lines) => {
  expect((await query(lines, "SELECT _raw")).rows).toEqual(lines);
});

test("the output of a launcher is not a part of a two-line record", async () => {
  const record = ["Mar 02, 2026 10:15:30 AM shop.Cart load", "INFO: loaded"];
  const lines = ["Running from: /srv/shop.war", ...record, "Shop home directory: /srv", ...record];
  expect((await query(lines, "SELECT _message")).rows).toEqual([lines[0], "loaded", lines[3], "loaded"]);
});

test("a traceback continues an error that has no time", async () => {
  const lines = ["[ERROR] no cart", "Traceback (most recent call last):", '  File "a.py"', "[INFO] ready"];
  expect((await query(lines, "SELECT _level")).rows).toEqual(["error", "info"]);
});

test.each([
  ["2026-03-02 10:15:30.454+0000 [id=55]    SEVERE    shop.Cart#load: no cart", "error|shop.Cart#load: no cart"],
  ["[----] F, [2026-03-02T10:15:30.524149 #3091:11fe0a4] FATAL -- : no cart", "fatal|no cart"],
])("the level and the message of %s are found", async (line, expected) => {
  expect((await query([line, line], "SELECT _level, _message")).rows).toEqual([expected, expected]);
});

test.each([
  ["Traceback (most recent call last):", "self.run()"],
  ["thr<6> #0 0x4b47a5", "thr<6> #1 0x5f4c99"],
])("a stack trace with %j after a repeated header gets a note", async (...texts) => {
  const lines = texts.map((text) => `web-1.example [2026-03-02 10:15:30,114: WARNING/Worker-7] ${text}`);
  expect((await query(lines)).notes).toMatch(/has a header on every line/);
});

test("a viewer's local time before a timestamp with the name of a month gets a note", async () => {
  const line = "Mon, Mar 2 2026 4:15:30 am | 1:X 02 Mar 2026 10:15:30.730 # down";
  expect((await query([line, line])).notes).toMatch(/differ by hours/);
});

test("a CSV export of CloudWatch has the levels of its messages", async () => {
  const lines = ["timestamp,message", '1772446530000,"START RequestId: 7a"', '1772446530100,"[ERROR]\tno cart"'];
  expect((await query(lines, "SELECT _level")).rows).toEqual(["null", "error"]);
});

test("a single record without a level gets a note", async () => {
  const lines = [...new Array(30).fill(STARTED), "2026-03-02 10:15:40 STATUS: opened"];
  expect((await query(lines)).notes).toMatch(/^_level is NULL/);
});

test.each([
  [["Invalid host", "Traceback (most recent call last):", '  File "a.py", line 1', "KeyError: 7"], /may belong/],
  [["2026-03-02T10:15:30.233Z <Information> Contents", "2026-03-02T10:15:30.234Z PID: 1"], /may belong/],
  [
    ["   ", "NameError (no cart)"].map((text) => `F, [2026-03-02T10:15:30.1 #7] FATAL -- : [7a] ${text}`),
    /a header on/,
  ],
])("the rows %j get a note that they may be one record", async (lines, note) => {
  expect((await query(lines)).notes).toMatch(note);
});

test.each([
  ["2026/03/02 21:16:30", true],
  ["2026/03/02 10:16:30", false],
  ["2026/03/02 10:58:00", false],
])("a time without a zone, %s, next to a Unix time gets a note: %s", async (time, isNoted) => {
  const { notes } = await query([PINO, `${time} [INFO] lock is stale`, PINO]);
  expect(/differ by hours/.test(notes)).toBe(isNoted);
});

test("the messages of other CSV files have no level", async () => {
  const lines = ["timestamp,kind,message", "1772446530000,7,retry after ERROR from db"];
  expect((await query(lines, "SELECT _level")).rows).toEqual(["null"]);
});
