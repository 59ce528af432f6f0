/** Each case has one record that contradicts the sample of its file. docs/internals/architecture.md lists what a sample decides. */

import { utimesSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { runLocalQuery } from "../../../src/client/local/local-query.js";
import { searchLogs } from "../../../src/client/search/search-logs.js";
import { parseSearch } from "../../../src/engine/front/search.js";
import { removeDirectory, temporaryDirectory } from "../../support/directories.js";

const directory = temporaryDirectory("outside");
afterAll(() => removeDirectory(directory));

/** The record follows this many bytes of a file with half as many more, so it is in no part of the sample. */
const BYTES_BEFORE = 200_000;
/** A whole number of hours after the last line would show a time zone. */
const MODIFIED = new Date("2026-03-02T12:07:00Z");
const COLUMNS = "strftime(_time, '%m-%d %H:%M:%S.%g'), _level, _message";

/** Strings are Latin-1. Returns the path. */
function write(usual: string, record: string): string {
  const filler = (bytes: number): string => `${usual}\n`.repeat(Math.ceil(bytes / (usual.length + 1)));
  const path = join(directory, "test.log");
  writeFileSync(path, `${filler(BYTES_BEFORE)}${record}\n${filler(BYTES_BEFORE / 2)}`, "latin1");
  utimesSync(path, MODIFIED, MODIFIED);
  return path;
}

/** `record` must have the word `odd`. */
async function read(usual: string, record: string, columns: string, where = "_raw LIKE '%odd%'") {
  const path = write(usual, record);
  const { table, notes } = await runLocalQuery({ sql: `SELECT ${columns} WHERE ${where}`, files: [path], threads: 1 });
  const codes = [...notes.map(({ code }) => code), ...(table.counters.unparsed > 0 ? ["unparsed-lines"] : [])];
  return { rows: table.rows.map((row) => row.map(String).join("|")), codes };
}

const JSON_LINE = '{"time":"2026-03-02T10:00:00Z","level":"info","msg":"ready"}';
const LOGFMT = "time=2026-03-02T10:00:00Z level=info msg=ready";
const LOCAL_JSON = '{"time":"2026-03-02 10:00:00","level":"info","msg":"ready"}';
const AUDIT = "type=SYSCALL msg=audit(1772445600.000:7): syscall=59 auid=0 exe=ls";
const PLAIN = "web-1 | 2026-03-02 10:00:00 | INFO | ready";
const XML = '<entry time="2026-03-02T10:00:00Z" level="INFO"><message>ready</message></entry>';
const PYTHON = "2026-03-02 10:00:00,000 - shop - INFO - ready";
const DOTTED = "02.03.2026 10:00:00 INFO ready";

test.each([
  ["other spellings", JSON_LINE, '{"TimeStamp":"2026-03-02T11:00:00Z","Log-Level":"error","Message":"odd"}'],
  ["nested spellings", JSON_LINE, '{"Time":"2026-03-02T11:00:00Z","Log":{"Level":"error"},"Msg":"odd"}'],
  ["spellings in logfmt", LOGFMT, "Timestamp=2026-03-02T11:00:00Z LogLevel=error Message=odd"],
  ["a nested message", JSON_LINE, '{"time":"2026-03-02T11:00:00Z","level":"error","message":{"message":"odd"}}'],
  ["a Windows event", JSON_LINE, '{"TimeCreated":"2026-03-02T11:00:00Z","ProviderName":"a","Level":2,"Message":"odd"}'],
  ["another element", XML, '<alarm timestamp="2026-03-02T11:00:00Z" severity="ERROR"><msg>odd</msg></alarm>'],
  ["a shared line", XML, `${XML}<entry time="2026-03-02T11:00:00Z" level="ERROR"><message>odd</message></entry>`],
])("a record with %s is read", async (_, usual, record) => {
  expect(await read(usual, record, COLUMNS)).toEqual({ rows: ["03-02 11:00:00.000|error|odd"], codes: [] });
});

test.each([
  [JSON_LINE, '{"msg":"odd","Remote":{"IP":"192.0.2.7"},"USER_NAME":"ada"}', "_client, _user", "192.0.2.7|ada"],
  [JSON_LINE, '{"msg":"odd","remoteIp":"192.0.2.7"}', "_client, remoteIp", "192.0.2.7|192.0.2.7"],
  [LOGFMT, "msg=odd srcIP=192.0.2.7 User-Name=ada", "_client, _user", "192.0.2.7|ada"],
  ['{"status":200,"method":"GET","url":"/"}', '{"status":502,"RequestUri":"/odd?a"}', "path", "/odd"],
  [LOGFMT, "time=2026-03-02T11:00:00Z level='error' msg='odd a=1 \\n'", "_level, msg", "error|odd a=1 \\n"],
  [LOGFMT, "time=2026-03-02T11:00:00Z level=info msg='odd'", "msg", "odd"],
  [LOGFMT, "time=2026-03-02T11:00:00Z level=info msg='odd", "msg", "'odd"],
  [AUDIT, "type=USER_AUTH msg=audit(1772449200.000:8): auid=0 msg='op=odd exe=su res=failed'", "exe", "su"],
  [JSON_LINE, '{"@t":"2026-03-02T11:00:00Z","@mt":"odd {N}","N":"a"}', "_message, _pattern", "odd a|odd {N}"],
  [JSON_LINE, '{"MessageTemplate":"odd \\"{N}\\"","Properties":{"N":7}}', "_message", 'odd "7"'],
  [JSON_LINE, '{"@t":"2026-03-02T11:00:00Z","@m":"odd {N}","@mt":"odd {M}","M":"{N}","N":1}', "_message", "odd {N}"],
  ['{"n":1}', '{"n":"odd"}', "n", "odd"],
  [PLAIN, "web-1 | 2026-03-02 11:00:00 | \x1b[31mERROR\x1b[0m | odd", COLUMNS, "03-02 11:00:00.000|error|odd"],
  [LOGFMT, "time=2026-03-02T11:00:00Z \x1b[31mlevel=error\x1b[0m msg=odd", COLUMNS, "03-02 11:00:00.000|error|odd"],
  [PYTHON, '{"time":"2026-03-02T11:00:00Z","level":"error","msg":"odd"}', COLUMNS, "03-02 11:00:00.000|error|odd"],
  [
    '{"timestampSeconds":1772445600}',
    '{"timestampSeconds":1772449200,"timestampNanos":5000000,"odd":1}',
    "strftime(_time, '%S.%g')",
    "00.005",
  ],
])("after %s, the values of %s are read", async (usual, record, columns, row) => {
  expect(await read(usual, record, columns)).toEqual({ rows: [row], codes: [] });
});

test.each([
  ["the other date order", "03/02/2026 10:00:00 INFO ready", "13/02/2026 11:00:00 ERROR odd"],
  [
    "the other order under a key",
    '{"when":"03/02/2026 10:00:00","level":"info"}',
    '{"when":"13/02/2026 11:00:00","odd":1}',
  ],
  ["an unknown key for its time", JSON_LINE, '{"created_at":"2026-03-02T11:00:00Z","level":"error","msg":"odd"}'],
  ["an unknown key for its level", JSON_LINE, '{"time":"2026-03-02T11:00:00Z","app_level":"error","msg":"odd"}'],
  ["a key for its zone", LOCAL_JSON, '{"time":"2026-03-02 20:00:00","tz":"Asia/Tokyo","level":"info","msg":"odd"}'],
  ["a zone in logfmt", LOGFMT, "time=2026-03-02T20:00:00 timezone=+09:00 level=info msg=odd"],
  ["another start", PYTHON, "shop | web-1 | 2026-03-02 11:00:00 | ERROR | odd"],
  ["PM", DOTTED, "02.03.2026 11:00:00 PM ERROR odd"],
  ["a zone", DOTTED, "02.03.2026 12:00:00.250 CET ERROR odd"],
  ["another zone", "2026-03-02 10:00:00 Europe/Berlin INFO ready", "2026-03-02 20:00:00 Asia/Tokyo ERROR odd"],
])("a record with %s gets a note", async (_, usual, record) => {
  expect((await read(usual, record, COLUMNS)).codes).toEqual(["unlike-sample"]);
  expect((await read(usual, usual, COLUMNS)).codes).toEqual([]);
});

test.each([
  [PLAIN, "web-1 | 02.03.2026 11:00:00 | ERROR | odd"],
  [XML, '<alarm date="2026-03-02T11:00:00Z" priority="ERROR"><text>odd</text></alarm>'],
])("after %s, %s is counted as unparsed", async (usual, record) => {
  expect((await read(usual, record, COLUMNS)).codes).toEqual(["unparsed-lines"]);
});

test.each([PLAIN, PYTHON, JSON_LINE, XML])(
  "another encoding gets a note if the query has such text: %s",
  async (usual) => {
    const record = usual.replace("ready", "\xee\xf8\xe8\xe1\xea\xe0");
    expect((await read(usual, record, "count(*)", "_raw LIKE '%ошибка%'")).codes).toContain("unlike-sample");
    expect((await read(usual, record, "count(*)")).codes).not.toContain("unlike-sample");
  },
);

test.each([
  [LOCAL_JSON, '{"time":"2026-03-02 11:00:00","tz":"UTC","level":"info","msg":"odd"}'],
  [JSON_LINE, '{"time":"2026-03-02T11:00:00Z","timezone":"Asia/Tokyo","level":"info","msg":"odd"}'],
  [JSON_LINE, '{"time":"2026-03-02T11:00:00.5-05:00","tz":"Asia/Tokyo","level":"info","msg":"odd"}'],
  [JSON_LINE, '{"time":"2026-03-02T11:00:00Z","msg":"odd: several errors, eleven warnings, low level errors"}'],
])("after %s, %s gets no note", async (usual, record) => {
  expect((await read(usual, record, COLUMNS)).codes).toEqual([]);
});

const UNREAD_LEVEL = '{"time":"2026-03-02T11:00:00Z","app_level":"error","msg":"odd"}';
const SINCE = { sinceMs: Date.parse("2026-03-02T11:30:00Z") };

test.each([
  ["level:error", {}, JSON_LINE, UNREAD_LEVEL, true],
  ["level:error", {}, PYTHON, "shop | web-1 | 2026-03-02 11:00:00 | ERROR | odd", true],
  ["odd", SINCE, DOTTED, "02.03.2026 11:00:00 PM ERROR odd", true],
  ["odd", {}, JSON_LINE, UNREAD_LEVEL, false],
  ["odd", SINCE, JSON_LINE, UNREAD_LEVEL, false],
  ["level:error", {}, DOTTED, "02.03.2026 11:00:00 PM ERROR odd", false],
])(
  "a search for %s in %j has a note only if it may miss a record: %s, %s",
  async (text, range, usual, record, hasNote) => {
    const request = { search: parseSearch(text), ...range };
    const { notes } = await searchLogs({ inputs: [write(usual, record)], threads: 1 }, request, {
      onRecords: () => undefined,
    });
    expect(notes.some(({ code }) => code === "unlike-sample")).toBe(hasNote);
  },
);
