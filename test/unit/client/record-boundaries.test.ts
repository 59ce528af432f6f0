/** Where a record's header ends, and which lines continue the record. */

import { describe, expect, test } from "vitest";
import { KLOG, PINO, POSTGRES, query } from "./query-lines.js";

describe("the header of a line", () => {
  test.each([
    ["[INF] | | /\\ | |", "| | /\\ | |"],
    ["[INF] |__| art", "|__| art"],
    ["[INF] ::1 connected", "::1 connected"],
    ["[INF] >>> step 2", ">>> step 2"],
    ["INFO: - first item", "- first item"],
    ["INFO - - first item", "- first item"],
    ["INFO  | ready", "ready"],
    ["|INFO|ready", "ready"],
    ["INFO expected ] in line 2", "expected ] in line 2"],
  ])("ends after one separator in %j", async (text, message) => {
    expect((await query([`[7] 2026/03/02 10:15:30.5 ${text}`], "SELECT _message")).rows).toEqual([message]);
  });

  test.each([
    ["[10:15:30 WRN] no cart", "10:15:30 no cart"],
    ["10:15:30.123 [main] WARN  shop.Cart - no cart", "10:15:30.123 no cart"],
    ["10:15:30.123 [warning] no cart", "10:15:30.123 [warning] no cart"],
  ])("keeps the time of day of %j in the message", async (line, message) => {
    expect((await query([line, line])).rows[0]).toBe(`null|warn|${message}`);
  });

  test("is not a prompt", async () => {
    expect((await query(["> shop start", "[INFO] ready"], "SELECT _message")).rows).toEqual(["> shop start", "ready"]);
  });

  test("can end with a PM that is joined to the message", async () => {
    expect((await query(["3/22/2026 4:15:30 PMcart is gone"])).rows).toEqual(["2026-03-22 16:15|null|cart is gone"]);
  });

  test("is not a date in a sentence", async () => {
    const line = "[7] 2026/03/02 10:15:30 [INF] ready";
    const { rows } = await query(["Shop was built on 2024/01/05 08:00:00", line, line], "SELECT year(_time)");
    expect(rows).toEqual(["null", "2026", "2026"]);
  });

  test("can be a line of its own in java.util.logging", async () => {
    const lines = ["Mar 02, 2026 10:15:30 AM shop.Cart load", "SEVERE: cart is gone"];
    expect(await query(lines)).toMatchObject({ rows: ["2026-03-02 10:15|error|cart is gone"], notes: "" });
  });

  test("is absent from the platform lines of AWS Lambda", async () => {
    const line = "2026-03-02T10:15:30.123Z\t7a\tINFO\tready";
    const lines = [line, "START RequestId: 7a Version: 3", line, line, "REPORT RequestId: 7a\tDuration: 2 ms", line];
    const { rows, unparsed } = await query(lines, "SELECT _raw");
    expect({ rows, unparsed }).toEqual({ rows: lines, unparsed: 0 });
  });
});

describe("syslog", () => {
  test.each([
    'time="2026-03-02T10:16:30+02:00" level=info msg=ready',
    '{"time":"2026-03-02T10:16:30+02:00","level":"info","msg":"ready"}',
  ])("takes _time from the record %s among other messages", async (record) => {
    const lines = [SYSTEMD, `Mar  2 10:16:30 box shop[7]: ${record}`, SYSTEMD];
    expect((await query(lines, "SELECT hour(_time), hour(time)")).rows).toEqual(["10|10", "8|10", "10|10"]);
  });

  test("says that the year is a guess unless the file was modified with its last line", async () => {
    expect((await query(["May 20 10:15:30 box cron[1]: done"])).notes).toMatch(/have no year/);
    expect((await query(["May 31 23:15:30 box cron[1]: done"])).notes).not.toMatch(/have no year/);
    expect((await query([`Mar  2 10:17:30 box k3s[7]: ${KLOG}`])).notes).toMatch(/have no year/);
  });

  test("needs no zone if every message has one", async () => {
    const line = 'Mar  2 10:16:30 box dockerd[7]: time="2026-03-02T10:16:30.5-07:00" level=info msg="ready"';
    expect(await query([line, line])).toMatchObject({ notes: "" });
  });

  test("needs no year if every message has one", async () => {
    const line = 'Mar  2 10:16:30 box containerd[7]: time="2026-03-02T10:16:30Z" level=info msg="ready"';
    expect(await query([line, line])).toMatchObject({ notes: "" });
  });

  const SYSTEMD = "Mar  2 10:15:30 box systemd[1]: Started shop.service.";

  test("takes the level, the message and the year from a record in a message", async () => {
    const inner = 'Mar  2 10:16:30 box shop[7]: time=2023-03-02T10:16:30.5Z level=ERROR msg="cart is gone"';
    const { rows, notes } = await query([SYSTEMD, inner, SYSTEMD]);
    expect(rows.slice(0, 2)).toEqual([
      "2023-03-02 10:15|null|Started shop.service.",
      "2023-03-02 10:16|error|cart is gone",
    ]);
    expect(notes).not.toMatch(/year|--log-tz/);
  });

  test("says if the year is a guess, or the zone is evidently not UTC", async () => {
    expect((await query([SYSTEMD])).notes).toMatch(/have no year/);
    const inner = "Mar  2 10:16:30 box shop[7]: 2026-03-02T08:16:30Z ERR cart is gone";
    expect((await query([SYSTEMD, inner, SYSTEMD])).notes).toMatch(/differ by hours .* --log-tz/);
  });

  test.each([
    ["error: connection reset", "error"],
    ["imap(ada): Warning: disk is full", "warn"],
    ["debug2: channel 0 is open", "debug"],
    ["[system] Activating service", "null"],
    ["Error counters were reset", "null"],
    ["finished without error: 17 files", "null"],
  ])("the level of %j is %s", async (message, level) => {
    expect((await query([`May 30 10:15:30 box app[7]: ${message}`], "SELECT _level")).rows).toEqual([level]);
  });
});

test.each([
  ["NOTICE   agent started", "info|agent started"],
  ["[system] [ERROR] no disk", "error|no disk"],
  ["W | etcdserver: slow", "warn|etcdserver: slow"],
  ["4711 E cart: not found", "error|cart: not found"],
  ["W/Cart: slow", "warn|Cart: slow"],
  ["12 W used", "null|12 W used"],
  ["ERR_NO_CART was returned", "null|ERR_NO_CART was returned"],
  ["[main notice] scan done", "info|scan done"],
  ["Error reading the cart", "error|Error reading the cart"],
  ["Got ERROR from the bank", "error|Got ERROR from the bank"],
])("after a timestamp, %j has the level and message %j", async (text, expected) => {
  expect((await query([`2026-03-02 10:15:30 ${text}`], "SELECT _level, _message")).rows).toEqual([expected]);
});

test.each([
  ["15.03.2018-09:23:41.430 ERROR no cart", "2018-03-15 09:23:41.430"],
  ["[5/30/26 9:50:04:362 EDT] 00000117 Services   E   no cart", "2026-05-30 13:50:04.362"],
  ["<2020.05.02 13:50:32 +0200><E> no cart", "2020-05-02 11:50:32.000"],
  ["shop Mar 2, 2026 @ 10:15:30 PM ERROR no cart", "2026-03-02 22:15:30.000"],
  ["2026-03-02 10:15:30.123 PM error: no cart", "2026-03-02 22:15:30.123"],
  ["[Nest] 7 - 17/03/2026, 10:15:30 p.\u00a0m.   ERROR no cart", "2026-03-17 22:15:30.000"],
  ["[Nest] 7 - 03/02/2026, 10:15:30\u202fPM   ERROR no cart", "2026-03-02 22:15:30.000"],
  ["[Nest] 7 - 03/02/2026, 22:15:30   ERROR no cart", "2026-02-03 22:15:30.000"],
  ['[17/Mar/2026 10:15:30] "GET /cart HTTP/1.1" 502 80', "2026-03-17 10:15:30.000"],
  ["[47:48:0302/101530.123456:ERROR:cart.cc(17)] no cart", "2026-03-02 10:15:30.123"],
  ["  4711:20260302:101530.123 ERROR no cart", "2026-03-02 10:15:30.123"],
  ["11:15:30 [ERROR] 2026-03-02T10:15:30.123Z no cart", "2026-03-02 10:15:30.123"],
  ["02-Mär-2026 10:15:30.123 SEVERE no cart", "2026-03-02 10:15:30.123"],
  ["March 2, 2026 10:15:30 ERROR no cart", "2026-03-02 10:15:30.000"],
  ["2026-03-02T10:15:30.485Z 2026-03-02T10:15:30Z ERR no cart", "2026-03-02 10:15:30.485"],
  ["ERROR 05-30 10:15:30 no cart", "2026-05-30 10:15:30.000"],
])("the layout of %j is inferred", async (line, time) => {
  const { rows } = await query([line], "SELECT strftime(_time, '%Y-%m-%d %H:%M:%S.%g'), _level");
  expect(rows).toEqual([`${time}|error`]);
});

test("a long stack trace continues its record", async () => {
  const trace = new Array(6).fill(["shop.(*Cart).load", "\t/src/cart.go:17"]).flat();
  expect((await query(["2026-03-02T10:15:30Z\terror\tno cart", ...trace], "SELECT count(*)")).rows).toEqual(["1"]);
});

test("a level in a multiline value is not the level of the record", async () => {
  const lines = ["2026-03-02T10:15:30Z 7", "{", '  "state": "ERROR"', "}"];
  expect((await query(lines, "SELECT _level, _message")).rows).toEqual([`null|7\n${lines.slice(1).join("\n")}`]);
});

test("an audit record has a time", async () => {
  const line = "type=SYSCALL msg=audit(1772446530.579:2995): syscall=59 success=yes";
  expect((await query([line])).rows).toEqual([`2026-03-02 10:15|null|${line}`]);
});

test.each([
  ["SELECT _time", ["16:24:23 box systemd[1]: Stopped."], /_time is NULL .* a time of day but no date/],
  [
    "SELECT _time",
    ["[Nest] 7 - 03/02/2026 10:15:30 pm LOG started"],
    /_time is NULL .* ambiguous order of day and month/,
  ],
  ["SELECT _time", ["[Nest] 7 - 03/02/2026, 10:15:30 LOG started"], /order of day, month and year .* a guess/],
  ["SELECT _time", ["10:15:30.123 [info] migrated 20260302101530"], /a time of day but no date/],
  ["SELECT _time", ["kiosk 22.03.2026 10:15:30 open", "kiosk closed"], /appended to the previous record/],
  ["SELECT _time", ["kiosk ready", "kiosk 22.03.2026 10:15:30 open"], /_time is NULL .* some records/],
  ["SELECT _level", [PINO, '{"level":"loud","msg":"hello"}'], /_level is NULL .* some records/],
  ["SELECT msg", [PINO, '{"level":"loud","msg":"hello"}'], /^$/],
  ["SELECT _time, _level", [PINO], /^$/],
])("%s over %j has the note %s", async (sql, lines, note) => {
  expect((await query(lines, sql)).notes).toMatch(note);
});

test.each([
  ['{"timestamp":"2026-03-02 10:15:30.424 Z","level":"warn","msg":"no cart"}', "warn|no cart"],
  [
    '{"type":"log","@timestamp":"2026-03-02T10:15:30Z","tags":["http","warning"],"pid":7,"message":"no cart"}',
    "warn|no cart",
  ],
  ['{"T":"2026-03-02T10:15:30.123Z","L":"WARN","M":"no cart"}', "warn|no cart"],
  ['{"date":"Mon Mar 02 2026 11:15:30 GMT+0100 (CET)","level":"warn","message":"no cart"}', "warn|no cart"],
  ["Mon Mar 02 2026 11:15:30 GMT+0100 WARN no cart", "warn|no cart"],
  ["2026-03-02 12:15:30 GMT+0200 WARN no cart", "warn|no cart"],
  ["2026-03-02 12:15:30 GMT+2 WARN no cart", "warn|no cart"],
  ["2026-03-02 15:45:30 GMT+5:30 WARN no cart", "warn|no cart"],
  ["[Mar 2, 2026, 2:15:30 AM GMT-8] WARN no cart", "warn|no cart"],
  ["2026-03-02 10:15:30,009 DEBG no cart", "debug|no cart"],
  ["2026-03-02 10:15:30 Help: [More Information]", "null|Help: [More Information]"],
  ["2026-03-02 10:15:30 health(all): error: no cart", "error|health(all): error: no cart"],
  ["2026-03-02T10:15:30.123Z [INFO]  agent: started", "info|agent: started"],
])("%s has a time, and the level and message %j", async (line, expected) => {
  expect((await query([line, line])).rows).toEqual(new Array(2).fill(`2026-03-02 10:15|${expected}`));
});

describe("a line that starts with a level", () => {
  test("is a record, and a request has the level of its status", async () => {
    const request = 'INFO:     192.0.2.7:4167 - "POST /cart HTTP/1.1" 404 Not Found';
    const lines = [request, "ERROR 05-30 10:15:30 [cart.py:17] no cart", request, request];
    expect((await query(lines, "SELECT _level")).rows).toEqual(["warn", "error", "warn", "warn"]);
  });

  test("does not continue a record of PHP", async () => {
    const php = "[02-Mar-2026 10:15:30 UTC] PHP Warning:  no cart";
    expect((await query([php, php, "Error: no user"], "SELECT _level")).rows).toEqual(["warn", "warn", "error"]);
    const deprecated = await query([php, php, "Deprecated: old call"], "SELECT _message");
    expect(deprecated).toMatchObject({ rows: ["no cart", "no cart"], unparsed: 1 });
  });

  test("keeps its own stack trace", async () => {
    const { rows } = await query([POSTGRES, POSTGRES, "Trace: no pool", "    at run (a.js:1:2)"], "SELECT _message");
    expect(rows).toEqual(["ready", "ready", "no pool\n    at run (a.js:1:2)"]);
  });
});

test("appended script output gets a note, even if a line of it is indented", async () => {
  expect((await query([POSTGRES, " done", "server started", POSTGRES])).notes).toMatch(/appended to the previous/);
});

test.each([
  "Caused by: java.io.IOException: closed",
  "Suppressed: java.io.IOException: closed",
  "Wrapped by: java.io.IOException: closed",
  "... 6 more",
  "created by main.serve in goroutine 1",
  "--- End of stack trace from previous location ---",
  "During handling of the above exception, another exception occurred:",
])("%j continues a record", async (line) => {
  const frame = "\tat shop.Cart.load(Cart.java:17)";
  const lines = ["10:15:30,123 ERROR [shop] (main) no cart", frame, line, frame, "10:15:31,123 INFO  [shop] (main) ok"];
  expect((await query(lines, "SELECT _level")).rows).toEqual(["error", "info"]);
});

test("indented lines after a line without a header get a note, unless they are a stack trace", async () => {
  const notesOf = async (...start: string[]) =>
    (await query([...start, ...new Array(4).fill("shop 2026-03-02 10:15:30 cart saved")])).notes;
  expect(await notesOf("Schema is current", " Serving the shop")).toMatch(/appended to the previous/);
  expect(await notesOf("Cannot start", "    at run (a.js:1:2)")).not.toMatch(/appended/);
});

test("a rare request among other syslog records has the level of its status", async () => {
  const header = "2026-03-02T10:15:30+00:00 lb1 haproxy[7]:";
  const lines = new Array(40).fill(`${header} Proxy shop started.`);
  lines[1] = `${header} 192.0.2.7:4167 [02/Mar/2026:10:15:30.655] in shop/s1 0/0/1/2/3 503 80 - - ---- 1/1/1/1/0 0/0 "GET / HTTP/1.1"`;
  expect((await query(lines, "SELECT _level WHERE _level IS NOT NULL")).rows).toEqual(["error"]);
});

test.each(["[7] 02 Mar", "7:M 02 Mar", "7:M 02 Mar 2026"])("Redis has four level marks after %j", async (start) => {
  const { rows } = await query([..."#*-."].map((mark) => `${start} 10:15:30.123 ${mark} saved`));
  expect(rows).toEqual(["warn", "info", "debug", "debug"].map((level) => `2026-03-02 10:15|${level}|saved`));
});

test("a W3C log whose columns change gets a note only if some of them lack a value", async () => {
  const first = ["#Fields: date time cs-method cs-uri-stem sc-status", "2026-03-02 10:15:30 GET / 200"];
  const notesOf = async (...rest: string[]) => (await query([...first, ...rest])).notes;
  expect(await notesOf("#Fields: date time sc-status cs-method", "2026-03-02 10:15:31 500 GET")).toBe("");
  expect(await notesOf("#Fields: date time cs-method", "2026-03-02 10:15:31 GET")).toMatch(/^_level is NULL/);
});

test("a message that is an object supplies its own message", async () => {
  const lines = ['{"level":"info","message":"saved"}', '{"level":"error","message":{"Code":7,"Message":"no cart"}}'];
  expect((await query(lines, "SELECT _message")).rows).toEqual(["saved", "no cart"]);
});

test("the first line of a Ruby log is a comment, and a request's tag continues a record", async () => {
  const tag = "[e0b5c3a1-7f00-4c1d-9a55-0123456789ab]";
  const header = "F, [2026-03-02T10:15:30.123456 #7] FATAL -- :";
  const lines = ["# Logfile created on 2026-03-02 by logger.rb", `${header} ${tag} no cart`, `${tag}     17: cart`];
  expect(await query(lines, "SELECT _level")).toMatchObject({ rows: ["fatal"], unparsed: 0 });
});

test("RabbitMQ's console output is a row, and a message with repeated headers gets a note", async () => {
  const header = "2026-03-02 10:15:30.123456+00:00 [info] <0.7.0>";
  const { rows, notes } = await query(
    [`${header} listening`, " completed with 2 plugins.", `${header} 1 plugin started.`, `${header}  * shovel`],
    "SELECT trim(_message)",
  );
  expect(rows).toEqual(["listening", "completed with 2 plugins.", "1 plugin started.", "* shovel"]);
  expect(notes).toMatch(/has a header on every line/);
});

test("an exception of Rails is one row, even without frames", async () => {
  const exception = ["ActionView::Template::Error (no method `cart'", "Did you mean?  card):", "    1: <div>"];
  const lines = ["Completed 500 Internal Server Error in 14ms", "", ...exception];
  expect((await query(lines, "SELECT _raw")).rows).toEqual([lines[0], exception.join("\n")]);
});

test("a row with the same timestamp as an unfinished line gets a note", async () => {
  const lines = ["closing connection <0.7.1>:", "client left"].map((text) => `2026-03-02 10:15:30.123456Z ${text}`);
  expect((await query(lines)).notes).toMatch(/has a header on every line/);
});
