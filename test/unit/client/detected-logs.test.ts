/** Queries over logs whose format, encoding and time zone are detected. */

import { utimesSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { afterAll, describe, expect, test } from "vitest";
import { runLocalQuery } from "../../../src/client/local/local-query.js";
import { requestInZone } from "../../../src/engine/formats/detection/detect-custom.js";
import { noteTexts } from "../../../src/job/note.js";
import { removeDirectory, temporaryDirectory } from "../../support/directories.js";

const directory = temporaryDirectory("detected");
afterAll(() => removeDirectory(directory));

interface Options {
  readonly format?: string | undefined;
  readonly modified?: string;
}

/** Returns the rows with their values as text, separated by `|`. */
async function query(
  sql: string,
  content: readonly string[] | Buffer,
  { format, modified = "2026-06-01" }: Options = {},
) {
  const path = join(directory, "test.log");
  writeFileSync(path, Buffer.isBuffer(content) ? content : `${content.join("\n")}\n`);
  utimesSync(path, new Date(modified), new Date(modified));
  const { table, notes } = await runLocalQuery({ sql, files: [path], threads: 1, ...(format && { format }) });
  return {
    rows: table.rows.map((row) => row.map(String).join("|")),
    notes: noteTexts(notes),
    unparsed: table.counters.unparsed,
  };
}

const rowsOf = async (...parameters: Parameters<typeof query>): Promise<readonly string[]> =>
  (await query(...parameters)).rows;
const times = (count: number, line: string): readonly string[] => new Array<string>(count).fill(line);

const TIME = "strftime(time, '%Y-%m-%d %H:%M:%S')";
const ACCESS = '192.0.2.7 - - [02/Mar/2026:10:15:30 +0000] "GET /a HTTP/1.1" 502 80 "-" "curl/8.5.0"';
const JSON_LINE = '{"level":"error","msg":"no cart","status":502}';
const PYTHON = "2026-03-02 10:15:30,123 - shop - ERROR - no cart";

describe("a log that starts in another format", () => {
  test.each([
    ["a short access log", 120, 400, ACCESS, 120],
    ["a long access log", 3000, 9000, ACCESS, 3000],
    ["a long JSON log", 3000, 9000, JSON_LINE, 0],
  ])("is read by its middle and end: %s", async (_name, before, count, line, unparsed) => {
    const result = await query("SELECT count(*) WHERE status = 502", [...times(before, PYTHON), ...times(count, line)]);
    expect(result).toMatchObject({ rows: [String(count)], unparsed });
  });
});

describe("among multiline records", () => {
  test.each([
    ACCESS,
    JSON_LINE,
    "level=info msg=started",
    "E0302 10:15:30.123456 1 a.go:1] no pod",
    "Mar  2 10:15:30 box su: no",
  ])("a record of another format is a row of its own, or unparsed with --format: %s", async (line) => {
    const lines = [...times(5, PYTHON), line, PYTHON];
    expect(await rowsOf("SELECT _raw", lines)).toEqual(lines);
    const result = await query("SELECT DISTINCT message", lines, { format: "python" });
    expect(result).toMatchObject({ rows: ["no cart"], unparsed: 1 });
  });

  test("a JSON payload continues its message", async () => {
    expect(await rowsOf("SELECT message", [PYTHON, '{"cart":17}', PYTHON])).toEqual([
      'no cart\n{"cart":17}',
      "no cart",
    ]);
  });
});

describe("a log of no known format", () => {
  test.each([
    ["web-1/7 ERROR 2026-03-22T10:15:30Z no cart", "ERROR"],
    ["<shop> 22.03.2026 10:15:30 [error] no cart", "error"],
    ["03/22/2026 10:15:30 AM shop error no cart", "error"],
    ["7 Sun Mar 22 11:15:30 CET 2026 level=warn no cart", "warn"],
    ["7 Sun Mar 22 10:15:30 2026 WARN no cart", "WARN"],
    ["1774174530123 WARN no cart", "WARN"],
    ["shop: Mar 22 10:15:30 (FATAL) no cart", "FATAL"],
  ])("has the time and the level of %s", async (line, level) => {
    expect(await rowsOf(`SELECT ${TIME}, level`, [line, "  at Cart.java:42", line])).toEqual([
      `2026-03-22 10:15:30|${level}`,
      `2026-03-22 10:15:30|${level}`,
    ]);
    expect(await rowsOf("SELECT *", [line])).toEqual([line]);
  });

  test("keeps afternoon times if a few lines lack AM or PM", async () => {
    const lines = ["7:32:47 PM", "7:34:03 PM", "7:35:00"].map(
      (clock) => `[Nest] 7 - 08/02/2023, ${clock} WARN no cart`,
    );
    expect(await rowsOf(`SELECT ${TIME}`, lines)).toEqual(["2023-08-02 19:32:47", "2023-08-02 19:34:03", "null"]);
  });

  test.each([
    ["W | etcdserver: slow", "warn"],
    ["auth.go:200:SignIn() [E] no user", "error"],
    ["heroku[router]: at=error code=H12", "error"],
    ["client @0x7f security: error: denied", "error"],
    ["in serve_clients(log)", "null"],
    ["I think that plan E has no error in it", "null"],
  ])("finds the level of a message after a timestamp: %s", async (message, level) => {
    expect(await rowsOf("SELECT _level", [`2026-03-02 10:15:30 ${message}`], { format: "timed" })).toEqual([level]);
  });

  test("keeps the first words of a sentence after a timestamp, which are not a syslog host and program", async () => {
    const messages = ["selecting default time zone ... UTC", "creating configuration files ... ok"];
    const lines = messages.map((message) => `2026-03-02T10:15:30.849879404Z ${message}`);
    expect(await rowsOf("SELECT _message", lines)).toEqual(messages);
  });

  test("does not join lines that each have a level because one quotes another log", async () => {
    const messages = ["2026-03-02 10:15:30.485 UTC [39] LOG:  ready", "done", "server started"];
    const lines = messages.map((message) => `10:15:30.493 INFO  db [postgres:latest] - STDOUT: ${message}`);
    expect(await rowsOf("SELECT count(*)", lines)).toEqual(["3"]);
  });

  test("reads a date that starts with the year", async () => {
    expect(await rowsOf(`SELECT ${TIME}`, ["2024 Aug 28 10:09:42 (agent) started"])).toEqual(["2024-08-28 10:09:42"]);
  });

  test("reads a line from Redis's signal handler as a row instead of hiding it in a message", async () => {
    const line = "4711:M 02 Mar 2026 10:15:30.123 * Ready";
    const lines = [line, "4711:signal-handler (1772446531) Received SIGTERM", line];
    expect(await query("SELECT _message", lines)).toMatchObject({
      rows: ["Ready", "Received SIGTERM", "Ready"],
      unparsed: 0,
    });
  });

  test("has no time if day and month could be swapped", async () => {
    await expect(query("SELECT time", ["03/02/2026 10:15:30 ERROR no cart"])).rejects.toThrow('unknown column "time"');
  });
});

describe("the same records result from", () => {
  const LINES = [
    "2026-03-02T10:15:30.125Z ERROR shop: 5 € for Müller",
    "  at pay.rs:17",
    "2026-03-02T10:15:31.125Z  INFO shop: ok",
  ];
  const colored = LINES.map((line) => line.replace(/^\S+|ERROR|INFO|shop|pay/g, "\x1b[1;31m$&\x1b[0m"));
  const windows = (lines: readonly string[]): Buffer =>
    Buffer.from(`${lines.join("\r\n")}\r\n`.replace("€", "\x80").replace("\r\n  ", "\n  "), "latin1");
  const docker = (log: string): string =>
    JSON.stringify({ log: `${log}\n`, stream: "stdout", time: "2026-03-02T10:15:30Z" });
  const utf16 = (): Buffer => Buffer.from(`${LINES.join("\n")}\n`, "utf16le");
  const padded = Buffer.concat(LINES.flatMap((line) => [gzipSync(`${line}\n`), Buffer.alloc(9)]));

  test.each([
    ["color codes", colored],
    ["color codes in Docker's JSON", colored.map(docker)],
    ["color codes after a prefix", colored.map((line) => `\x1b[36mweb-1  |\x1b[0m ${line}`)],
    ["Windows-1252", windows(LINES)],
    ["Windows-1252 with color codes", windows(colored)],
    ["UTF-16LE without a byte order mark", utf16()],
    ["UTF-16BE without a byte order mark", utf16().swap16()],
    ["gzip members with padding", padded],
    ["the prefix of aws logs tail", LINES.map((line) => `2026-03-02T10:15:39.000000+00:00 ecs/shop/1f ${line}`)],
  ])("%s", async (_name, content) => {
    expect(await rowsOf(`SELECT ${TIME}, level, logger, message`, content)).toEqual([
      "2026-03-02 10:15:30|ERROR|shop|5 € for Müller\n  at pay.rs:17",
      "2026-03-02 10:15:31|INFO|shop|ok",
    ]);
  });

  test("gzip members with padding, inside another encoding", async () => {
    const halves = [utf16().subarray(0, 40), utf16().subarray(40)];
    const content = Buffer.concat(halves.flatMap((half) => [gzipSync(half), Buffer.alloc(300_000)]));
    expect(await rowsOf("SELECT _raw", content)).toEqual(await rowsOf("SELECT _raw", LINES));
  });

  test("_raw with and without color codes", async () => {
    expect(await rowsOf("SELECT _raw", colored)).toEqual(await rowsOf("SELECT _raw", LINES));
    expect(await rowsOf("SELECT count(*) WHERE _raw LIKE '%big cart%'", ["a \x1b[1mbig\x1b[0m cart"])).toEqual(["1"]);
  });
});

describe.each([
  "2026-03-02T10:15:30.000000+00:00 app[web.1]: ",
  "2026-03-02T10:15:30.125000+00:00 shop-stream ",
  "2026-03-02T10:15:30.12+0000 [APP/PROC/WEB/0] OUT ",
  "2026-03-02T10:15:30 ",
  "10:15:30 web.1  | ",
  "0|shop  | ",
])("the prefix %s", (prefix) => {
  test.each([JSON_LINE, "at=error path=/a status=502"])("is skipped before %s", async (line) => {
    expect(await rowsOf("SELECT sum(status)", times(2, prefix + line))).toEqual(["1004"]);
  });

  test("is skipped before an access log line", async () => {
    expect(await rowsOf("SELECT remote_addr, remote_user, status", [prefix + ACCESS])).toEqual(["192.0.2.7|null|502"]);
  });
});

describe("an access log", () => {
  const PAIRS = [
    `${ACCESS} rt=0.250 urt="0.100, 0.125" note="a rt=9" host=a.example`,
    `${ACCESS} rt=10.5 urt=- note=x host=b`,
    ACCESS,
  ];

  test("has its trailing pairs as columns", async () => {
    expect(await rowsOf("SELECT rt, request_time, upstream_time, note, host", PAIRS)).toEqual([
      "0.250|0.25|0.225|a rt=9|a.example",
      "10.5|10.5|null|x|b",
      "null|null|null|null|null",
    ]);
    expect(await rowsOf("SELECT count(*) WHERE rt > 9", PAIRS)).toEqual(["1"]);
    expect(await rowsOf("SELECT took", [ACCESS.replace(/ "-".*/, " took=7")])).toEqual(["7"]);
  });

  test("in an unknown order has the standard fields", async () => {
    const line =
      '[02/Mar/2026:10:15:30 +0000] | a.example | 192.0.2.7 | "GET /a?b HTTP/2.0" | 502 | 80 | "curl/8.5.0" | 0.25';
    expect(await rowsOf(`SELECT ${TIME}, client_addr, path, status, bytes, user_agent, field8`, [line])).toEqual([
      "2026-03-02 10:15:30|192.0.2.7|/a|502|80|curl/8.5.0|0.25",
    ]);
  });

  test("keeps a control sequence that a client sent", async () => {
    expect(await rowsOf("SELECT url", [ACCESS.replace("/a", "/\x1b[2J")])).toEqual(["/\x1b[2J"]);
  });

  test("in LTSV has the standard fields", async () => {
    const line =
      "time:[02/Mar/2026:19:15:30 +0900]\thost:192.0.2.7\treq:GET /a?b HTTP/1.1\tstatus:502\tsize:80\treqtime:0.5";
    expect(await rowsOf(`SELECT ${TIME}, remote_addr, path, status, bytes, request_time`, [line])).toEqual([
      "2026-03-02 10:15:30|192.0.2.7|/a|502|80|0.5",
    ]);
  });

  test("has one client address per request", async () => {
    const forwarded = ['"198.51.100.2, 10.0.0.1"', '"unknown, [2001:db8::8]:443"', '"-"'].map(
      (list) => `${ACCESS} ${list}`,
    );
    expect(await rowsOf("SELECT client_addr", forwarded)).toEqual(["198.51.100.2", "2001:db8::8", "192.0.2.7"]);
    expect(await rowsOf("SELECT client_addr", [`198.51.100.2, ${ACCESS}`])).toEqual(["198.51.100.2"]);
  });

  test("from a template keeps the values that nginx logged", async () => {
    const format = `log_format a escape=json '$uri $status "$http_user_agent" $upstream_response_time $request_time';`;
    expect(
      await rowsOf("SELECT path, user_agent, upstream_time, request_time", ['/a 1 b.pdf 200 "x \\"y\\""  0.5'], {
        format,
      }),
    ).toEqual(['/a 1 b.pdf|x "y"|null|0.5']);
  });
});

test.each(["# Time: 2026-03-02T10:15:30.000000Z", "# Time: 260302 10:15:30"])(
  "a slow query log has one row per statement: %s",
  async (heading) => {
    const record = [
      heading,
      "# User@Host: ada[ada] @  [192.0.2.7]  Id: 12",
      "# Query_time: 2.5  Lock_time: 0.1 Rows_sent: 1  Rows_examined: 90",
    ];
    const lines = [...record, "SET timestamp=1772446530;", "SELECT 1", "FROM carts;"];
    expect(
      await query(`SELECT ${TIME}, "user", client, query_time, rows_examined, statement`, [...lines, ...lines]),
    ).toMatchObject({
      rows: times(2, "2026-03-02 10:15:30|ada|192.0.2.7|2.5|90|SELECT 1\nFROM carts;"),
      unparsed: 0,
    });
  },
);

test("journalctl's indented lines continue a message, and its headings are ignored", async () => {
  const lines = [
    "Mar 02 10:15:30 box shop[7]: no cart",
    "      caused by: x",
    "-- Boot 3f1c --",
    "Mar 02 10:17:00 box kernel: up",
  ];
  expect(await query("SELECT app, message", lines)).toMatchObject({
    rows: ["shop|no cart\n      caused by: x", "kernel|up"],
    unparsed: 0,
  });
});

describe("timestamps without a zone", () => {
  const format = requestInZone(undefined, "Europe/Berlin");

  test.each([
    [PYTHON, "2026-03-02 09:15:30"],
    [PYTHON.replace("03-02", "05-02"), "2026-05-02 08:15:30"],
    ["Mar  2 10:15:30 box su: no", "2026-03-02 09:15:30"],
    ["E0302 10:15:30.123456 1 a.go:1] no pod", "2026-03-02 09:15:30"],
    ['{"time":"2026-03-02 10:15:30"}', "2026-03-02 09:15:30"],
    ['{"time":"2026-03-02T10:15:30Z"}', "2026-03-02 10:15:30"],
    [ACCESS, "2026-03-02 10:15:30"],
  ])("are read in the log's zone, unlike those with one: %s", async (line, time) => {
    expect(await rowsOf(`SELECT ${TIME}`, [line], { format })).toEqual([time]);
  });

  test.each([
    [PYTHON, "2026-03-02T09:15:31Z", "2026-03-02 09:15:30", false],
    [PYTHON, "2026-03-02T04:45:31Z", "2026-03-02 04:45:30", false],
    [PYTHON, "2026-03-02T15:15:31Z", "2026-03-02 15:15:30", false],
    [PYTHON, "2026-03-02T10:15:31Z", "2026-03-02 10:15:30", false],
    [PYTHON, "2026-03-02T15:29:00Z", "2026-03-02 10:15:30", true],
    [ACCESS, "2026-03-02T09:15:31Z", "2026-03-02 10:15:30", false],
  ])("get their zone from the modification time, or else a note: %s, %s", async (line, modified, time, isNoted) => {
    expect(await rowsOf(`SELECT ${TIME}`, [line], { modified })).toEqual([time]);
    const sql = "SELECT count(*) WHERE time > '2026-03-02'";
    const { notes } = await query(sql, [line], { modified });
    expect(notes).toEqual(isNoted ? [expect.stringContaining("name it with --log-tz")] : []);
    expect((await query(sql, [line], { modified, format })).notes).toEqual([]);
    expect((await query("SELECT count(*)", [line], { modified })).notes).toEqual([]);
  });
});

test.each([
  ["Dec 31", "Jan  1", "2026-01-01", "2025|2026"],
  ["Dec 31", "Jan  1", "2026-12-20", "2025|2026"],
  ["Dec 10", "Jan  1", "2026-12-20", "2025|2026"],
  ["Feb 20", "Apr  2", "2027-03-10", "2026|2026"],
  ["Apr  1", "Mar 31", "2026-04-02", "2026|2026"],
])("syslog from %s to %s, modified on %s, is of the years %s", async (first, last, modified, years) => {
  const lines = [first, last].map((day) => `${day} 10:15:30 box su: no`);
  expect((await rowsOf("SELECT year(time)", lines, { modified })).join("|")).toBe(years);
});

test.each([
  ["192.0.2.77", "192.0.2.64/26", "true"],
  ["192.0.2.63", "192.0.2.64/26", "false"],
  ["::ffff:192.0.2.77", "192.0.2.9/24", "true"],
  ["192.0.2.77", "::ffff:192.0.2.0/120", "true"],
  ["2001:db8::8", "2001:DB8::/32", "true"],
  ["2001:db8::8", "0.0.0.0/0", "false"],
  ["192.0.2.7", "192.0.2.7", "true"],
  ["example.org", "0.0.0.0/0", "false"],
])("ip_in_network('%s', '%s') is %s", async (address, network, expected) => {
  expect(await rowsOf(`SELECT ip_in_network(_raw, '${network}')`, [address])).toEqual([expected]);
});

test.each(["10.0.0.0/33", "10.0.0/8", ""])("ip_in_network rejects the network '%s'", async (network) => {
  await expect(query(`SELECT count(*) WHERE ip_in_network(_raw, '${network}')`, ["10.0.0.1"])).rejects.toThrow(
    "needs a network",
  );
});
