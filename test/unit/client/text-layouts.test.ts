import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { runLocalQuery } from "../../../src/client/local/local-query.js";
import { removeDirectory, temporaryDirectory } from "../../support/directories.js";
import { searched } from "../search/matchers.js";

const directory = temporaryDirectory("layouts");
afterAll(() => removeDirectory(directory));

let fileCount = 0;

function write(lines: readonly string[]): string {
  fileCount += 1;
  const path = join(directory, `${fileCount}.log`);
  writeFileSync(path, `${lines.join("\n")}\n`);
  return path;
}

const run = (sql: string, lines: readonly string[]) => runLocalQuery({ sql, files: [write(lines)], threads: 1 });
const rowsOf = async (sql: string, ...lines: readonly string[]) => (await run(sql, lines)).table.rows;

const micros = (time: string): bigint => BigInt(Date.parse(`2026-03-14T${time}Z`)) * 1000n;

test.each([
  ["<2026.03.14 13:50:32 451 +0200> up", "11:50:32.451"],
  ["2026-03-14 13:50:32 451 +0200 INFO up", "11:50:32.451"],
  ["2026-03-14 13:50:32.451 [+02:00] INFO up", "11:50:32.451"],
  ["2026/03/14 13:50:32 (UTC+02:00) up", "11:50:32"],
  ["14.03.2026 13:50:32_451 CET up", "12:50:32.451"],
  ["03/14/2026 01:50:32 451 PM up", "13:50:32.451"],
  ["2026-03-14 13:50:32 45 +0200 up", "11:50:32"],
  ["2026-03-14 13:50:32.451.000-05:00 INFO up", "18:50:32.451"],
  ["14.03.2026 13:50:32,451,000,950 CET up", "12:50:32.451"],
  ["2026-03-14 13:50:32 451 000 +0200 up", "11:50:32.451"],
  ['{"time":"2026-03-14T13:50:32.451_000+02:00","msg":"up"}', "11:50:32.451"],
  ["2026-03-14 13:50:32.451 200 OK", "13:50:32.451"],
  ["2026-03-14 13:50:32.451,200,OK", "13:50:32.451"],
  ["2026-03-14 13:50:32 451 items", "13:50:32"],
  ['{"time":"2026-03-14 13:50:32 451 +0200","msg":"up"}', "11:50:32.451"],
  ["####<Mar 14, 2026 1:50:32 PM UTC> <Error> <up>\njava.lang.Error: x\n\tat a.B(B.java:1)\n>", "13:50:32"],
  ["# 2026-03-14 13:50:32 INFO up", "13:50:32"],
  ["\nStart-Date: 2026-03-14  13:50:32\nInstall: a\nEnd-Date: 2026-03-14  13:50:39", "13:50:32"],
])("the time of %j is %s", async (record, time) => {
  expect(await rowsOf("SELECT _time WHERE _raw <> ''", record, record)).toEqual([[micros(time)], [micros(time)]]);
});

test("a detached offset can change within a file", async () => {
  const rows = await rowsOf("SELECT _time", "2026-03-14 13:00:00 [+01:00] up", "2026-03-14 15:00:00 [+02:00] up");
  expect(rows.flat()).toEqual([micros("12:00:00"), micros("13:00:00")]);
});

test.each([
  ["2026-03-14 09:00:01.120 47 ERROR ", "cannot reach the bank"],
  ["2026-03-14 09:00:01.120 47 ERROR nova.api ", "cannot reach the bank"],
  ["2026-03-14 09:00:01.120 47 ERROR nova [-] ", "cannot reach the bank"],
  ["14-Mar-2026 09:00:01.120 SEVERE [main] ", "Cannot reach the bank"],
  ["2026-03-14 09:00:01, Error ", "cannot reach the bank"],
])("the message after %j is whole", async (header, message) => {
  expect(await rowsOf("SELECT _message", header + message)).toEqual([[message]]);
});

test.each([
  ["- ada", "ada"],
  ["- Ada King", "Ada King"],
  ["- ada@example.org", "ada@example.org"],
  ["- ada 0.013", "ada"],
  ["- 10.0.0.1", null],
  ["- www.example.org -", null],
])("the user of a request with %j is %j", async (words, user) => {
  const line = `192.0.2.7 ${words} [14/Mar/2026:10:15:30 +0000] "GET /a HTTP/1.1" 200 5 "-" "curl/8"`;
  expect(await rowsOf("SELECT _user, _client, path, user_agent", line, line)).toEqual(
    [[user, "192.0.2.7", "/a", "curl/8"]].flatMap((row) => [row, row]),
  );
});

test("a label starts any clause, and its value ends with the clause", async () => {
  const messages = [
    "id: ada",
    "Refused. id: ada. Sorry",
    "Locked (n: 3, id: ada)",
    "x [id: ada] y",
    "x; id: ada; y",
    "x - id: ada - n: 1",
    "x | id: 'ada' | y",
    "id: ada n=1",
    "id=ada (id: bob)",
    "x, id: ada. id: bob",
  ];
  const rows = await rowsOf(
    "SELECT id",
    ...[...messages, "cannot parse id: too long"].map((text) => `2026-03-14 09:00:00 WARN ${text}`),
  );
  expect(rows.flat()).toEqual([...messages.map(() => "ada"), null]);
});

test.each([" - ", " | ", "|", "\t", ";"])("an access log can have %j between its values", async (separator) => {
  const rows = [
    ["GET", "/a", 200n, "curl/8"],
    ["POST", "/b", 502n, "Mozilla/5.0 (X11) Firefox/9"],
  ] as const;
  const lines = rows.map(([method, path, status, agent]) =>
    ["[2026-03-14T10:00:00Z]", "192.0.2.7", 443, status, "-", method, "HTTP/2.0", agent, `"${path}"`].join(separator),
  );
  expect(await rowsOf("SELECT method, path, status, user_agent", ...lines)).toEqual(rows);
});

test("an inferred column that has a rival gets a note", async () => {
  const lines = ['[14/Mar/2026:10:15:30 +0000] 10.0.0.1 192.0.2.7 "GET / HTTP/1.1" 200 404'];
  const codesOf = async (sql: string) => (await run(sql, lines)).notes.map(({ code }) => code);
  expect(await codesOf("SELECT remote_addr")).toEqual(["column-guessed"]);
  expect(await codesOf("SELECT status")).toEqual([]);
});

test.each(["", "Mar 14 09:00:00 fw "])("the values of LEEF after %j end at tabs", async (header) => {
  const line = `${header}LEEF:1.0|Acme|FW|1.0|deny|src=192.0.2.1\tusrName=Ada King\tcat=Policy Change`;
  expect(await rowsOf("SELECT DISTINCT src, _user, cat", line, line.replace("deny", "pass"))).toEqual([
    ["192.0.2.1", "Ada King", "Policy Change"],
  ]);
});

test("a line of syslog needs no program", async () => {
  const lines = ["a[1]: x", "a: x", "a: x", "[DROP] y", "[7]: y", ""].map((rest) =>
    `Mar 14 09:00:00 gw ${rest}`.trim(),
  );
  expect(await rowsOf("SELECT host, pid, message WHERE app IS NULL", ...lines)).toEqual([
    ["gw", null, "[DROP] y"],
    ["gw", "7", "y"],
    ["gw", null, null],
  ]);
});

test("XML records expand only predefined and numeric entities", async () => {
  const event = `<Event><Level>2</Level><TimeCreated SystemTime='2026-03-14T09:00:01Z'/><Data Name='Path'>&lt;&#233;&own;</Data><File dir="C:\\"/></Event>`;
  const lines = ['<!DOCTYPE x [<!ENTITY own "text">]>', event];
  expect(await rowsOf("SELECT _time, _level, Path, dir WHERE Level = 2", ...lines)).toEqual([
    [micros("09:00:01"), "error", "<é&own;", "C:\\"],
  ]);
});

test("an XML record can have several lines", async () => {
  const record =
    "<record>\n  <date>2026-03-14T09:00:01Z</date>\n  <level>SEVERE</level>\n  <thread>7</thread>\n  <message><![CDATA[a <b>]]></message>\n</record>";
  const { table } = await run("SELECT _time, _level, _message, thread, count(*) GROUP BY ALL", [
    '<?xml version="1.0"?>',
    "<log>",
    record,
    record,
    "</log>",
  ]);
  expect([table.rows, table.counters.unparsed]).toEqual([[[micros("09:00:01"), "error", "a <b>", 7n, 2n]], 0]);
});

test("A search finds text that an XML record writes with entities, but not in other logs", async () => {
  const event = (text: string) => `<record><date>2026-03-14T13:50:32Z</date><message>${text}</message></record>`;
  const events = ["&lt;a&amp;b&gt;", "&lt;a&amp;b>", "ab"].map(event);
  const { records } = await searched('"<a&b>"', [write(events), write(["sent &lt;a&amp;b&gt;"]), write(["idle"])]);
  expect(records.map(({ raw }) => raw)).toEqual(events.slice(0, 2));
});
