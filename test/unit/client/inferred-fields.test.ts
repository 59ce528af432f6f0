import { expect, test } from "vitest";
import { resolveFormat } from "../../../src/engine/front/formats.js";
import { formatOf } from "../../../src/sources/reading/sample.js";
import { query } from "./query-lines.js";

const TIME = "SELECT strftime(_time, '%Y-%m-%d %H:%M:%S.%f')";
const sampleOf = (lines: readonly string[]) => ({
  bytes: Buffer.from(`${lines.join("\n")}\n`, "latin1"),
  isWhole: true,
  referenceMs: Date.UTC(2026, 5, 1),
});

test.each([
  ["2026-03-02 10:00:00.104.221-05:00 INFO up", "15:00:00.104221"],
  ["2026-03-02 10:00:00.104.221 INFO up", "10:00:00.104221"],
  ["2026-03-02T10:00:00.104'221'950Z INFO up", "10:00:00.104221"],
  ['{"timestampSeconds":1772445600,"timestampNanos":5000000}', "10:00:00.005000"],
  ['{"timestamp":{"seconds":1772445600,"nanos":104221950}}', "10:00:00.104221"],
  ['{"at":{"secs_since_epoch":1772445600,"nanos_since_epoch":7000}}', "10:00:00.000007"],
  ['{"time":"2026-03-02T10:00:00Z","usec":42}', "10:00:00.000042"],
  ["ts_sec=1772445600 ts_usec=104221 msg=up", "10:00:00.104221"],
  ['{"timestamp":1772445600,"timestamp_ms":1772445600104}', "10:00:00.000000"],
  ['{"timestamp":1772445600.5,"timestamp_ms":500}', "10:00:00.500000"],
  ['{"time":"2026-03-02T10:00:00Z","time_ms":42,"ms":42}', "10:00:00.000000"],
])("the time of %s is %s", async (line, time) => {
  expect(await query([line, line], TIME)).toMatchObject({ rows: Array(2).fill(`2026-03-02 ${time}`) });
});

test("a fraction in groups gets no note on its time", async () => {
  expect((await query(["2026-03-02 10:00:00.104.221-05:00 INFO up"], TIME)).notes).toBe("");
});

test.each([
  [(n: number) => `gw-${n} ${1772445600 + n}.25 up`, "2026-03-02 10:00:00.250000"],
  [(n: number) => `gw-1  eth0 [${1772445600000 + n}] up`, "2026-03-02 10:00:00.000000"],
  [(n: number) => `- ${1109930400 + n} 2005.03.04 n7 Mar 4 02:00:0${n} n7/n7 up`, "2005-03-04 10:00:00.000000"],
  [(n: number) => `order ${1772445600 + n} paid`, "null"],
  [(n: number) => `wrote block ${1772445600 + n} again`, "null"],
])("a Unix time among the first words is found, unlike an ID: %#", async (lineOf, time) => {
  expect((await query([0, 1, 2].map(lineOf), TIME)).rows[0]).toBe(time);
});

const AGENTS = [
  "Mozilla/5.0 (X11; Linux) Gecko/20100101 Firefox/140.0",
  "curl/8.5.0",
  "Mozilla/5.0 (compatible; bot/2.1)",
];

test.each(["", " 0.012", ' "de"', " rt=0.012"])("an unquoted user agent is whole before %j", async (end) => {
  const lines = AGENTS.map((agent) => `[02/Mar/2026:10:00:00 +0000] 192.0.2.7 "GET / HTTP/1.1" 200 5 ${agent}${end}`);
  expect((await query(lines, "SELECT user_agent")).rows).toEqual(AGENTS);
});

test.each([
  ["ID -", "null"],
  ["ID ada", "ada"],
  ["ada ID", "ada"],
])("a request ID is not the user in %j", async (words, user) => {
  for (const id of ["5f0c1e7a9b3d4c2e8f6a1b0c9d8e7f61", "5f0c1e7a-9b3d-4c2e-8f6a-1b0c9d8e7f61"]) {
    const line = `192.0.2.7 - ${words.replace("ID", id)} [02/Mar/2026:10:00:00 +0000] "GET / HTTP/1.1" 200 5 "-" "curl/8"`;
    expect((await query([line, line], "SELECT remote_user")).rows).toEqual([user, user]);
  }
});

const audited = (n: number) => [
  ...[`--${n}a1b2c3d-A--`, `[02/Mar/2026:10:00:0${n} +0000] Zx7 192.0.2.7 50100 192.0.2.1 443`],
  ...[`--${n}a1b2c3d-B--`, "GET / HTTP/1.1", "", `--${n}a1b2c3d-Z--`, ""],
];

test.each([
  audited,
  (n: number) => ["==========", `Timestamp: 2026-03-02 10:00:0${n}`, "Message: up"],
  (n: number) => [`*** Request ${n * 5} ***`, `at 02.03.2026 10:00:0${n}`, "Path: /"],
])("a record starts at a marker before its time: %#", async (linesOf) => {
  const { rows, notes } = await query([1, 2, 3].flatMap(linesOf), "SELECT second(_time)");
  expect([rows, /_time|lines/.test(notes.replace(/.*read as plain.*/, ""))]).toEqual([["1", "2", "3"], false]);
});

test("a banner at each start of a program is not a marker", async () => {
  const run = [
    "=====",
    "a> 02.03.2026 10:00:00 INFO up",
    "02.03.2026 10:00:01 INFO ready",
    "02.03.2026 10:00:02 INFO down",
  ];
  expect((await query([...run, ...run], "SELECT count(_time)")).rows).toEqual(["6"]);
});

test("a script whose further lines have no header gets no note that they do", async () => {
  const lines = ["2026-03-02T10:00:00.1000001Z with:", "2026-03-02T10:00:00.1000002Z   run: if (a) {", "  b();", "}"];
  expect((await query(lines, "SELECT _message")).notes).not.toContain("header on every line");
});

test.each([
  ["Shift JIS", "\x83T\x81[\x83o\x81[ \x83G\x83\x89\x81[", true],
  ["Windows-1251", "\xee\xf8\xe8\xe1\xea\xe0", true],
  ["GBK", "\xc1\xac\xbd\xd3\xca\xa7\xb0\xdc", true],
  ["Windows-1252", "caf\xe9 ferm\xe9", false],
  ["UTF-8 with a truncated character", "\xd0\xbe\xd1\x88 \xd0\xb8\xd0\xb1 \xd0\xba\xd0", false],
  ["binary data", "\x16\x03\x01\xfc\xee\xab\xcd", false],
])("text in %s gets a note on its encoding: %#", (_, text, isNoted) => {
  expect(formatOf(sampleOf([`2026-03-02 10:00:00 INFO ${text}`]), undefined).hasInvalidUtf8).toBe(isNoted);
});

test.each([
  [["2026-03-02 10:00:00.104.221-05:00 up"], /%g/],
  [["gw 1772445600 up", "gw 1772445601 up"], /epochColumn/],
  [[1, 2].flatMap(audited), /<only>/],
])("the format string describes an unusual layout: %#", (lines, syntax) => {
  const { format } = resolveFormat(undefined, sampleOf(lines));
  expect(format).toMatch(syntax);
});
