/** A label outranks a position, a labeled value ends where it should, and a guess that has a rival gets a note. */

import { describe, expect, test } from "vitest";
import { actorOrigins, formatByName } from "../../../src/engine/front/formats.js";
import { ACCESS, query } from "./query-lines.js";

const postgres = (...messages: readonly string[]): readonly string[] =>
  messages.map((message) => `2026-03-02 10:00:01.000 UTC [71] shop@shop ${message}`);
const application = (message: string): readonly string[] => [`2026-03-02 10:15:30,123 - shop - INFO - ${message}`];

test.each([
  [postgres("LOG:  duration: 8250.000 ms  execute <unnamed>: SELECT 1"), "duration", "8250.000 ms"],
  [postgres("LOG:  duration: 0.087 ms  parse S_1/C_2: SELECT 1"), "duration", "0.087 ms"],
  [postgres("LOG:  duration: 1.5 ms  statement: UPDATE calls SET duration=60"), "duration", "1.5 ms"],
  [
    postgres("LOG:  duration: 1.5 ms  statement: SELECT a, b. c; SELECT 'x, y: z'"),
    "statement",
    "SELECT a, b. c; SELECT 'x, y: z'",
  ],
  [postgres("LOG:  statement: SELECT a,\n\tb FROM t"), "statement", "SELECT a,\n\tb FROM t"],
  [postgres("STATEMENT:  insert into t values (1, 2)"), "statement", "insert into t values (1, 2)"],
  [postgres("DETAIL:  parameters: $1 = 'a', $2 = '2'"), "parameters", "$1 = 'a', $2 = '2'"],
  [
    application("sql: SELECT a, b FROM t WHERE id=5 AND c=1, took: 5ms"),
    "sql",
    "SELECT a, b FROM t WHERE id=5 AND c=1",
  ],
  [
    application("query: update t set a=1, b=2 where c='d, e: f' rows=3"),
    "query",
    "update t set a=1, b=2 where c='d, e: f'",
  ],
  [postgres("LOG:  duration: 1.5 ms  plan:\n\tQuery Text: SELECT 1"), "duration", "1.5 ms"],
  [application("name: 12  Main St"), "name", "12  Main St"],
  [application("name: 12 Elm  Street, size: 3"), "name", "12 Elm  Street"],
  [application("tags: [a, b], size: 3"), "tags", "[a, b]"],
  [application("tags: [a, size: 3"), "tags", "[a"],
  [application("name: 'Doe, John', size: 3"), "name", "Doe, John"],
  [application("action: update failed, retrying"), "action", "update failed"],
])("%j has the field %s", async (lines, name, expected) => {
  expect((await query(lines, `SELECT "${name}"`)).rows).toEqual([expected]);
});

describe("a request time without a label", () => {
  test.each([
    ['"-" "0.400" "0.002" "0.110"', '"-" "0.100" "-" "-"', false],
    ['"0.400" "0.110"', '"0.100" "-"', false],
    ['"0.400"', '"0.100"', false],
    ["0.400 0.390 .", "0.100 - .", false],
    ['"-" "0.390" "0.400"', '"-" "-" "0.100"', false],
    ["0.100, 0.290 0.400", "0.090 0.100", undefined],
    ["0.200 0.400", "0.050 0.100", true],
    ["0.400 0.002", "0.100 0.300", true],
    ["0.400 duration=7", "0.100 duration=9", true],
    ["0.400 duration:0.700", "0.100 duration:0.900", true],
    ["0.002 rt:0.400", "0.003 rt:0.100", false],
    ["0.002 urt:0.001 request_time: 0.400", "0.003 urt:0.002 request_time: 0.100", false],
    ["0.400 upstream:8080", "0.100 upstream:8080", false],
    ["0.002 rt=0.400", "0.003 rt=0.100", false],
  ])("is found in %s and %s", async (first, second, isGuess) => {
    const tails = isGuess === undefined ? [first, second, second] : [first, second];
    const { rows, notes } = await query(
      tails.map((tail) => `${ACCESS} ${tail}`),
      "SELECT request_time LIMIT 2",
    );
    expect(rows).toEqual(["0.4", "0.1"]);
    expect(notes.includes("could be request_time")).toBe(isGuess ?? true);
  });
});

describe("an inferred access log", () => {
  const START = '[22/Nov/2026:09:06:01 +0000] "GET /a HTTP/1.1"';
  const twice = (text: string): readonly string[] => [`${START} ${text}`, `${START} ${text}`];

  test.each([
    ["status=200 request_time=0.010 upstream_response_time=0.004, 2.000", "request_time, upstream_time", "0.01|2.004"],
    ["upstream_status=502 status=200 request_length=660 size=738", "status, bytes, request_length", "200|738|660"],
    [
      "server=10.0.0.1 ip=192.0.2.7 code=200 rt=0.5 trace-id=ab",
      "remote_addr, request_time, trace_id",
      "192.0.2.7|0.5|ab",
    ],
    ['200 origin="https://a.example" ref="-" time=12', "referer, origin, time_text", "null|https://a.example|12"],
    ["status:200 rt:0.250 shard:7", "status, request_time, shard", "200|0.25|7"],
    ["status: 200 rt: 0.250 shard: 7", "status, request_time, shard", "200|0.25|7"],
    ["status=200 rt=0.250 shard=7", "field4, field5", "0.250|7"],
  ])("with %s has %s", async (text, columns, expected) => {
    expect(await query(twice(text), `SELECT ${columns} LIMIT 1`)).toMatchObject({ rows: [expected], notes: "" });
  });

  test("does not take a labeled number for the size", async () => {
    await expect(query(twice("status=200 took=12"), "SELECT bytes")).rejects.toThrow('unknown column "bytes"');
  });

  test("notes a referer that has a rival", async () => {
    const { notes } = await query(twice('200 5 "https://a.example" "https://b.example"'), "SELECT referer");
    expect(notes).toContain("could be referer");
  });
});

test.each([
  [["[a1] Completed 200 OK in 10ms", "[a2] Completed 500 Internal Server Error in 2310ms"]],
  [[200, 500].map((code) => `I, [2026-03-02T10:15:30.123456 #7]  INFO -- : [a1] Completed ${code} OK in 10ms`)],
  [["[a1] Completed 200 OK in 10ms", "[a2] Payment failed with status=500"]],
  [[200, 500].map((code) => `INFO 2026-03-02 10:15:30,123 basehttp 4711 1402 "GET / HTTP/1.1" ${code} 5`)],
])("the requests in %j have a status", async (lines) => {
  expect((await query(lines, "SELECT status + 0")).rows).toEqual(["200", "500"]);
});

test("Django's verbose format joins a traceback to its record", async () => {
  const lines = [
    "CRITICAL 2026-03-02 10:15:31,123 log 4711 1402 Internal Server Error: /pay",
    "KeyError: 5",
    "INFO 2026-03-02 10:15:32,123 views 4711 1402 paid",
  ];
  const { rows } = await query(lines, "SELECT _level, logger, pid, message");
  expect(rows).toEqual(["fatal|log|4711|Internal Server Error: /pay\nKeyError: 5", "info|views|4711|paid"]);
});

describe("a second program that no sample shows", () => {
  const GUNICORN = "[2026-03-02 11:00:00 +0100] [80] [CRITICAL] WORKER TIMEOUT (pid:90)";
  const FLASK = "[2026-03-02 10:00:00,100] INFO in shop: Order 1 placed by customer 5";
  const JSON_LINE = '{"time":"2026-03-02T10:00:00Z","level":"info","message":"Order 1 placed by customer 5"}';
  const inCri = (line: string): string => `2026-03-02T10:00:00.000000000Z stderr F ${line}`;
  const among = (usual: string, stray: string): readonly string[] =>
    Array.from({ length: 9000 }, (_, at) => (at === 3000 ? stray : usual));
  const SQL = "SELECT strftime(_time, '%H:%M'), _level, _message FROM records() WHERE _level <> 'info'";

  test.each([
    ["Flask", among(FLASK, GUNICORN)],
    ["JSON", among(JSON_LINE, GUNICORN)],
    ["a container", among(FLASK, GUNICORN).map(inCri)],
  ])("has records with a time and a level in %s", async (_, lines) => {
    const expected = ["10:00|fatal|WORKER TIMEOUT (pid:90)"];
    expect((await query(lines, SQL)).rows).toEqual(expected);
    expect(await query(lines, SQL.replace("FROM records()", ""))).toMatchObject({ rows: expected, unparsed: 0 });
    expect((await query(lines, "SELECT count(*)")).rows).toEqual(["9000"]);
    expect((await query(lines, "SELECT count(*) FROM unparsed()")).rows).toEqual(["0"]);
  });

  test("has the log's own columns for the level and the message", async () => {
    const { rows } = await query(among(JSON_LINE, GUNICORN), "SELECT level, message WHERE level <> 'info'");
    expect(rows).toEqual(["CRITICAL|WORKER TIMEOUT (pid:90)"]);
  });

  test("has the log's own column for the time", async () => {
    const sql = "SELECT strftime(time, '%H:%M'), count(*) WHERE time >= '2026-03-02' GROUP BY 1";
    expect((await query(among(JSON_LINE, GUNICORN), sql)).rows).toEqual(["10:00|9000"]);
  });

  test("leaves other lines unparsed, and all of them with --format", async () => {
    const lines = among(JSON_LINE, `${GUNICORN}\nShutting down`);
    expect(await query(lines, "SELECT count(*)")).toMatchObject({ rows: ["9000"], unparsed: 1 });
    expect(await query(lines, "SELECT count(*)", "json")).toMatchObject({ rows: ["8999"], unparsed: 2 });
  });

  test("is not confused with a damaged record", async () => {
    expect((await query(among(JSON_LINE, '{"time":"2026-03-02T10:00:00Z","level":"ERROR","mess'), SQL)).rows).toEqual(
      [],
    );
  });
});

test.each([
  ["combined", { _client: ["remote_addr"], _user: ["remote_user"] }],
  ['json:[["clientIp","string"],["n","i64"]]', { _client: ["clientIp"], _user: [] }],
])("the sources of the client and the user in %s are listed", (format, expected) => {
  expect(actorOrigins(formatByName(format))).toEqual(expected);
});
