/** Logs of common programs whose values once were missing or wrong. */

import { describe, expect, test } from "vitest";
import { query } from "./query-lines.js";

const TIMES = "SELECT strftime(_time, '%H:%M:%S.%f')";

describe("ModSecurity 2", () => {
  const NO_NOTE_ON_TIMES = /^(?:.*is read as plain.*)?$/;
  const SPELLINGS = [
    ["10:15:30.123456 +0100", "09:15:30.123456"],
    ["10:15:30.123456 --0500", "15:15:30.123456"],
    ["10:15:30 --0500", "15:15:30.000000"],
    ["10:15:30 --03-30", "13:45:30.000000"],
  ];
  const audit = (clock: string): readonly string[] => [
    "--c7036611-A--",
    `[02/Mar/2026:${clock}] ZeLx0Q 192.0.2.7 50022 192.0.2.1 443`,
    "--c7036611-B--",
    "GET / HTTP/1.1",
    "--c7036611-Z--",
    "",
  ];
  const LOGS = {
    audit,
    debug: (clock: string) => [
      `[02/Mar/2026:${clock}] [shop/sid#55d0][rid#7f3a][/][4] Starting phase REQUEST_HEADERS.`,
    ],
    json: (clock: string) => [`{"transaction":{"time":"02/Mar/2026:${clock}","remote_address":"192.0.2.7"}}`],
  };

  test.each(Object.keys(LOGS).flatMap((name) => SPELLINGS.map((spelling) => [name, ...spelling])))(
    "the %s log has the offset of %s",
    async (name, clock, utc) => {
      const record = LOGS[name](clock);
      const notes = expect.stringMatching(NO_NOTE_ON_TIMES);
      expect(await query([...record, ...record], TIMES)).toEqual({ rows: [utc, utc], notes, unparsed: 0 });
    },
  );

  test("the spelling can change after the sample", async () => {
    const lines = [
      ...Array(3000).fill(audit("09:15:30 +0000")).flat(),
      ...SPELLINGS.flatMap(([clock]) => audit(clock)),
    ];
    const { rows, notes } = await query(lines, TIMES);
    expect(rows.slice(3000)).toEqual(SPELLINGS.map(([, utc]) => utc));
    expect(notes).toMatch(NO_NOTE_ON_TIMES);
  });
});

test.each([0, 1, 2, 3])("java.util.logging has no note on levels, wherever its sample is cut (%d)", async (extra) => {
  const record = ["Mar 02, 2026 10:15:30 AM a.B start", "INFO: started"];
  const lines = [...record, ...Array(extra).fill("  detail"), ...Array(200).fill(record).flat()];
  expect(await query(lines, "SELECT count(_level)")).toEqual({ rows: ["201"], notes: "", unparsed: 0 });
});

describe("a W3C log", () => {
  const firewall = (format: string): readonly string[] => [
    `#Time Format: ${format}`,
    "#Fields: date time action src-ip",
    "2026-03-02 10:00:00 DROP 192.0.2.7",
    "#Fields: date time action src-ip pid",
    "2026-03-02 11:00:00 DROP 192.0.2.7 4",
  ];
  const SQL = "SELECT hour(_time), pid";

  test.each([
    ["Local", ["9|null", "10|4"]],
    ["GMT", ["10|null", "11|4"]],
  ])("with the time format %s takes --log-tz only if its times are local", async (format, rows) => {
    expect(await query(firewall(format), SQL, "tz(Europe/Berlin):w3c")).toEqual({ rows, notes: "", unparsed: 0 });
  });

  test.each([3, 5])("in local time has a note without a zone (%d lines)", async (count) => {
    expect((await query(firewall("Local").slice(0, count), TIMES)).notes).toMatch(/local time.*--log-tz/);
  });
});

const message = (text: string): string => `[2026-03-02 10:15:30] shop.INFO: ${text}`;

test.each([
  ["SRC=own TYPE=3 [SRC=quoted LEN=60 ]", "own"],
  ["SRC=own retried (attempt=2 SRC=quoted)", "own"],
  ["SRC=own peer=Peer(id=1, SRC=quoted)", "own"],
  ["SRC: own (SRC=quoted)", "own"],
  ["[SRC=outer [SRC=inner]]", "outer"],
  ["[SRC=first] SRC=own", "own"],
  ['SRC=first error="(" SRC=last', "last"],
])("in %j, the field has the value %s", async (text, value) => {
  expect((await query([message(text)], "SELECT SRC")).rows).toEqual([value]);
});

test.each([
  ["SRC=own TYPE=3 [LEN=60 SRC=quoted DPT=53 ]", "own|53"],
  ["SRC=own [LEN=60 INCOMPLETE [8 bytes] SRC=quoted SRC ] DPT=1 DPT=53", "own|53"],
  ["SRC=own (cause: DPT=1 DPT=53 SRC=quoted)", "own|53"],
  ["SRC=first (DPT=1 a=b) SRC=last DPT=53", "last|53"],
])("in the logfmt record %j, the keys have the values %s", async (text, row) => {
  const lines = [...Array(200).fill("IN=eth0 SRC=own TYPE=0 DPT=22"), ...Array(200).fill(`IN=eth0 ${text}`)];
  expect((await query(lines, "SELECT DISTINCT SRC, DPT WHERE DPT <> 22")).rows).toEqual([row]);
});

test.each(["DEBUG", "ERROR"])(
  "a logfmt record with any first key does not continue a record of level %s",
  async (level) => {
    const lines = [
      `2026-03-02 10:15:30.123 [main] ${level} com.shop.Cart - first`,
      '@timestamp="2026-03-02 10:15:31.123" severity=warn message=second',
    ];
    const { rows } = await query(lines, "SELECT _level, _message");
    expect(rows).toEqual([`${level.toLowerCase()}|first`, "warn|second"]);
  },
);

test("a label of several words ends a value that is a number", async () => {
  const lines = [message("Query Time: 5.5 Lock Time: 6 Last Error: code 7 Access Denied: twice")];
  const { rows } = await query(lines, 'SELECT "Query Time", "Lock Time", "Last Error"');
  expect(rows).toEqual(["5.5|6|code 7 Access Denied: twice"]);
});

describe("Lambda's reports", () => {
  const report = (gap: string, ms: number): string =>
    `2026-03-02T10:15:30Z REPORT RequestId: 7a42\t${[`Duration: ${ms}.5 ms`, `Billed Duration: ${ms + 1} ms`, "Max Memory Used: 80 MB"].join(gap)}`;
  const lines = [report("\t", 120), report("\t", 1830)];

  test.each(["\t", " ", "   ", ", "])("have labels of several words, separated by %j", async (gap) => {
    const { rows } = await query([report(gap, 120)], 'SELECT Duration, "billed duration", "Max Memory Used"');
    expect(rows).toEqual(["120.5 ms|121 ms|80 MB"]);
  });

  test("a misspelled label is not mistaken for a string", async () => {
    await expect(query(lines, `SELECT 1 WHERE "Max Memory" > '9MB'`)).rejects.toThrow(
      /unknown column.*the columns are/,
    );
  });

  test.each([
    ["SELECT count(*) WHERE Duration > 1000", /1000 seconds.*'1000ms'/],
    ["SELECT count(*) WHERE Duration BETWEEN 0 AND 500", /500 seconds/],
    ["SELECT count(*) WHERE Duration > '1000'", /1000 seconds/],
    ["SELECT count(*) WHERE Duration::double > 1000", /1000 seconds/],
    ["SELECT 1 HAVING 100 < avg(Duration)", /100 seconds/],
    ["SELECT round(max(Duration), 1)", /Duration are in seconds/],
    ['SELECT count(*) WHERE "Max Memory Used" > 90', /90 bytes.*'90MB'/],
    ["SELECT count(Duration), max(Duration) * 1000 WHERE Duration > '1s' AND Duration > 0", /^$/],
  ])("%s has the note %s", async (sql, note) => {
    expect((await query(lines, sql)).notes).toMatch(note);
  });
});

test.each([
  [["level=info took=90ms", "level=info took=1500ms"], /1000 seconds/],
  [['{"id":"a1","took":"90 ms"}'], /1000 seconds/],
  [["id,took", "a,90ms", "b,7ms"], /1000 seconds/],
  [["level=info took=1.5s", "level=info took=2s"], /^$/],
  [['{"took":"90","msg":"after 5ms"}'], /^$/],
])("a bare number against the column in %j has the note %s", async (lines, note) => {
  expect((await query(lines, "SELECT count(*) WHERE took > 1000")).notes).toMatch(note);
});

describe("a field that is always empty", () => {
  test.each([
    message("IN=eth0 OUT= LEN=40"),
    message("IN=eth0 OUT="),
    message('sent {"in":1,"out":null}'),
    '<e time="2026-03-02T10:15:30Z"><Data Name="OUT"/></e>',
    '<e time="2026-03-02T10:15:30Z"><out></out></e>',
  ])("is NULL in %s", async (line) => {
    const sql = "SELECT count(*), count(OUT), count_if(OUT > 5 OR OUT = 'eth1') WHERE coalesce(OUT, '') = ''";
    expect((await query([line, line], sql)).rows[0]).toMatch(/^2\|0\|(?:0|null)$/);
  });

  test("at first gets the type of its later values", async () => {
    const lines = [...Array(200).fill(message("LEN= x")), message("LEN=9"), message("LEN=10")];
    expect((await query(lines, "SELECT max(LEN)")).rows).toEqual(["10"]);
  });

  test("differs from a word in a message", async () => {
    await expect(query([message("timed out after TIMEOUT= 5")], "SELECT OUT")).rejects.toThrow(/unknown column/);
  });
});

describe("an export with a timestamp before each event", () => {
  const event = (text: string): string =>
    `2026-03-02T10:15:30.000Z 2026-03-02 10:15:30 UTC:192.0.2.7(5000):ada@shop:[20]:LOG:  statement: ${text}`;
  const SQL = "SELECT session, message WHERE message LIKE '%FROM%'";

  test.each([0, 3000])("has the further lines of an event in its message, after %d others", async (count) => {
    const statement = [event("SELECT"), "\ta,", "\tb,", "", "\tc", "FROM t"];
    const row = "ada@shop|statement: SELECT\n\ta,\n\tb,\n\n\tc\nFROM t";
    const lines = [...Array(count).fill(event("BEGIN")), ...statement, ...statement];
    expect(await query(lines, SQL)).toEqual({ rows: [row, row], notes: "", unparsed: 0 });
  });

  test("of MySQL's slow query log has a row for each statement", async () => {
    const slow = [
      "2026-03-02T10:15:30.000Z # Time: 2026-03-02T10:15:30.123456Z",
      "# User@Host: ada[ada] @  [192.0.2.7]  Id:     8",
      "# Query_time: 2.5  Lock_time: 0.000100 Rows_sent: 1  Rows_examined: 100",
      "SET timestamp=1772446530;",
      "SELECT a",
      "FROM t;",
    ];
    const rows = Array(2).fill("ada|2.5|SELECT a\nFROM t;");
    const result = await query([...slow, ...slow], "SELECT user, query_time, statement");
    expect(result).toEqual({ rows, notes: "", unparsed: 0 });
  });
});

test.each([
  ["duration_ms", 250],
  ["responseTimeMicros", 250_000],
  ["latency_seconds", 0.25],
  ["execution_time_ms", 250],
])("the key %s of an access log supplies request_time", async (key, value) => {
  const line = JSON.stringify({ method: "GET", url: "/", status: 200, [key]: value });
  expect((await query([line], "SELECT request_time")).rows).toEqual(["0.25"]);
});

test("a filter on XML keeps every match while matches change between rare and frequent", async () => {
  const isMatch = (id: number): boolean => id % 1000 === 0 || (id > 12_000 && id < 20_000);
  const ids = Array.from({ length: 26_000 }, (_, id) => id);
  const lines = ids.map(
    (id) => `<e time="2026-03-02T10:15:30Z" id="${id}"><m>${isMatch(id) ? "needle" : ""}${"x".repeat(400)}</m></e>`,
  );
  const matches = ids.filter(isMatch);
  const { rows } = await query(lines, "SELECT count(*), sum(id) FROM records() WHERE _raw LIKE '%needle%'");
  expect(rows).toEqual([`${matches.length}|${matches.reduce((sum, id) => sum + id)}`]);
});
