import { mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { parseFormatsFile } from "../../../src/cli/options/formats-file.js";
import { requestOf } from "../../../src/cli/options/formats-option.js";
import { spellingsOf } from "../../../src/cli/options/glob-spellings.js";
import { detectFiles } from "../../../src/client/local/detect-files.js";
import { runLocalQuery } from "../../../src/client/local/local-query.js";
import { searchLogs } from "../../../src/client/search/search-logs.js";
import { matchesFile, withFieldSets } from "../../../src/engine/front/formats.js";
import { parseSearch } from "../../../src/engine/front/search.js";
import { ChunkScanner } from "../../../src/tail/chunk-scanner.js";
import { removeDirectory, temporaryDirectory } from "../../support/directories.js";

const directory = temporaryDirectory("computed");
afterAll(() => removeDirectory(directory));

function write(name: string, ...lines: readonly string[]): string {
  const path = join(directory, name);
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, `${lines.join("\n")}\n`);
  return path;
}

const DOOR = write(
  "door.log.1",
  "2026-03-02 10:00:00 gate|ada|192.0.2.1:4431|203.0.113.9|S3|opened took=5",
  "2026-03-02 10:00:01 gate|bob|192.0.2.2:4431|203.0.113.9|S1|denied took=50",
);
const OTHER = write("other.log", "2026-03-02 10:00:02 ERROR login from 192.0.2.7 user=eve floor=7");
const WORKER = write("worker.json", '{"ts":"2026-03-02T10:00:03Z","who":"cy","a":1,"b":2.5,"sev":"W"}');
const BILLING = write("billing.json", '{"ts":"2026-03-02T10:00:04Z","level":"info","cents":250,"user":"zed"}');
const ALL = [DOOR, OTHER, WORKER, BILLING];

const FILE = `
door:
  format: auto
  files: door.log
  fields:
    _client: { sql: "split_part(_raw, '|', 3)" }
    _user: { sql: "split_part(_raw, '|', 2)" }
    _level:
      sql: CASE floor WHEN 1 THEN 'ERROR' ELSE 'notice' END
    floor: { sql: "CAST(substr(split_part(_raw, '|', 5), 2) AS INT)" }
    slow: { sql: took > 10 }
worker:
  format: json
  fields:
    total: { sql: a + b }
    _user: { sql: upper(who) }
    level: { sql: sev }
  samples:
    - line: '{"who":"cy","a":1,"b":2.5,"sev":"W"}'
      expect: { total: 3.5, _user: CY, _level: warn, a: 1 }
billing:
  format: json
  fields:
    total: { sql: cents // 100 }
    _user: { sql: "_user || '@shop'" }
    _message: { sql: "'paid ' || cents" }
  samples:
    - line: '{"cents":100}'
`;

const formatOf = (yaml: string, name?: string) => requestOf(name, parseFormatsFile("own.yaml", yaml));
const run = async (sql: string, files = ALL, yaml = FILE) =>
  await runLocalQuery({ sql, files, format: await formatOf(yaml), threads: 1 });
const rowsOf = async (...args: Parameters<typeof run>) => [...(await run(...args)).table.rows];
const auto = (...fields: readonly string[]): string =>
  `own:\n  format: auto\n  fields:\n    ${fields.join("\n    ")}\n`;

test("each file gets the fields of its own entry, and keeps its other values", async () => {
  const { table, notes } = await run("SELECT _client, _user, _level, floor, slow, total ORDER BY _time");
  expect([...table.rows]).toEqual([
    ["192.0.2.1", "ada", "info", 3n, false, null],
    ["192.0.2.2", "bob", "error", 1n, true, null],
    ["192.0.2.7", "eve", "error", 7n, null, null],
    [null, "CY", "warn", null, null, 3.5],
    [null, "zed@shop", "info", null, null, 2],
  ]);
  expect(table.counters.malformedFields).toBe(0);
  expect(notes.filter(({ code }) => code === "no-level" || code === "missed-column")).toEqual([]);
});

test.each([
  ["SELECT _pattern, _message", [BILLING], [["paid <*>", "paid 250"]]],
  [
    "SELECT slow, count(*) GROUP BY slow ORDER BY 1",
    [DOOR],
    [
      [false, 1n],
      [true, 1n],
    ],
  ],
  ["SELECT a._user FROM logs a JOIN logs b ON a.floor = b.floor + 2", [DOOR], [["ada"]]],
  ["SELECT max(floor) FROM (SELECT * FROM records() WHERE _level = 'error')", [DOOR], [[1n]]],
])("%s", async (sql, files, rows) => {
  expect(await rowsOf(sql, files)).toEqual(rows);
});

test("SELECT * shows the fields that apply to the files, except canonical ones", async () => {
  const namesIn = async (file: string) => (await run("SELECT *", [file])).table.columns.map(({ name }) => name);
  expect(await namesIn(DOOR)).toEqual(["time", "level", "message", "floor", "slow"]);
  expect(await namesIn(OTHER)).toEqual(["time", "level", "message"]);
});

test.each([
  ["level:error", ["bob", "eve"]],
  ["_client:192.0.2.0/30 -slow:true", ["ada"]],
  ["_user:zed@shop", ["zed@shop"]],
  ["total:>3 OR floor:>5", ["eve", "CY"]],
])("the search %s tests computed values, which need not be in the text", async (text, users) => {
  const found: unknown[] = [];
  await searchLogs(
    { inputs: ALL, format: await formatOf(FILE), threads: 1 },
    { search: parseSearch(text), columns: ["_user"] },
    { onRecords: (records) => void found.push(...records.flatMap(({ values }) => values)) },
  );
  expect(found).toEqual(users);
});

test("a followed log may show the column of an expression only in a later chunk", async () => {
  const scanner = new ChunkScanner(
    parseSearch("level:error"),
    await formatOf(auto("_level: { sql: \"CASE WHEN took > 9 THEN 'error' END\" }")),
  );
  scanner.useFormat("timed");
  const count = (text: string): number =>
    scanner.match({ bytes: Buffer.from(`2026-03-02 10:00:00 ${text}\n`), offset: 0, file: "a.log", node: null }).length;
  expect(["started", "done took=50", "done took=5"].map(count)).toEqual([0, 1, 0]);
});

test("an expression finds a key that the sample lacks", async () => {
  const lines = Array.from({ length: 12_000 }, (_, n) =>
    JSON.stringify({ n, msg: "order paid", ...(n === 4000 && { rare: 21 }) }),
  );
  expect(await rowsOf("SELECT sum(twice)", [write("rare.json", ...lines)], auto("twice: { sql: rare * 2 }"))).toEqual([
    [42n],
  ]);
});

test("detect lists the computed fields, and the note's example defines the column", async () => {
  const [detected] = await detectFiles([DOOR], await formatOf(FILE));
  expect(detected?.columns).toContainEqual(expect.objectContaining({ name: "floor", type: "i64", example: 3n }));
  const path = write("calls.json", '{"ts":"2026-03-02T10:00:04Z","msg":"call","caller":{"where":"192.0.2.7:5"}}');
  const [note] = (await runLocalQuery({ sql: "SELECT _client", files: [path], threads: 1 })).notes;
  expect(await run("SELECT _client", [path], note?.parameters.example)).toMatchObject({
    table: { rows: [["192.0.2.7"]] },
    notes: [],
  });
});

test.each([
  [
    "app.log",
    ["app.log", "/var/log/app.log.2.gz", "web:app.log-20260302T101500Z"],
    ["my-app.log", "app.logs", "app.log/x"],
  ],
  ["app.log", ["app.1.log", "app-2026-03-02.log.gz", "web:app.log-20260302T101500Z-d5cc2a68"], ["app-2.log"]],
  ["app*", ["web:app-1.log"], ["app:db.log", "app/db.log"]],
  ["web:{a,b}/*.log", ["web:a/x.log"], ["api:a/x.log", "web:a/y/x.log"]],
  ["web:", ["web:a/x.log"], ["web2:x.log"]],
  ["/srv/**/[!a].log", ["/srv/b.log", "/srv/x/y/b.log"], ["/srv/a.log", "/x/srv/b.log"]],
  ["./logs/", ["logs/a/b", "./logs/a"], ["old/logs/a"]],
])("files: %s matches %j and not %j", (glob, matching, others) => {
  const set = { name: "own", fields: [], files: [glob] };
  expect([...matching, ...others].filter((file) => matchesFile(set, file))).toEqual(matching);
});

test.each([
  ["x: { sql: a + }", 'own.yaml:4: in the computed field "x": expected an expression'],
  ["x: { sql: a AS b }", "expected a single expression"],
  ["x: { sql: \"a FROM 'secret:*'\" }", "expected a single expression"],
  ["x: { sql: coalesce(a, b) }", "own.yaml:4: the expression of x has a comma"],
  [String.raw`x: { sql: "regexp_extract(a, '\bx')" }`, "as a backspace"],
  [String.raw`x: { sql: "regexp_extract(a, '\d')" }`, "write each backslash twice"],
  ["x: { sql: sum(a) }", "the aggregate sum() is not allowed"],
  ["x: { sql: lag(a) OVER () }", "a window function is not allowed"],
  ["x: { sql: \"a IN (SELECT a FROM 'secret:*')\" }", "a subquery is not allowed"],
  ["x: { sql: now() }", "the current time is not allowed"],
  ["x: { sql: uper(a) }", 'unknown function "uper"'],
  ["x: { sql: y }\n    y: { sql: x }", 'own.yaml:4: in the computed field "x": the fields form a cycle, x → y → x'],
  ["x: { sql: a, unit: ms }", 'x takes only "sql"'],
  ["_time: { sql: a }", "own.yaml:4: _time cannot be computed"],
  ["_file: { sql: a }", "_file cannot be computed"],
  ["x: { sql: b }\n  samples:\n    - line: a=1 c=2", 'own.yaml:4: in the computed field "x": unknown column "b"'],
  ["x: { sql: a + 1 }\n  samples:\n    - line: a=1 c=2\n      expect: { x: 3 }", 'own.yaml:7: x is "2", not "3"'],
])("the definition %j is refused", (field, message) => {
  expect(() => parseFormatsFile("own.yaml", auto(field))).toThrow(message);
});

test.each([
  ["SELECT x", 'own.yaml:4: in the computed field "x": unknown column "nope"'],
  ["SELECT y, count(*)", 'the column "y" in SELECT must be in GROUP BY'],
  ["SELECT 1 WHERE _level = 'ERROR'", "_level is never 'ERROR'"],
])("%s is refused", async (sql, message) => {
  const yaml = auto("x: { sql: nope }", "y: { sql: a + b }", "_level: sev");
  await expect(run(sql, [WORKER], yaml)).rejects.toThrow(message);
  expect(await rowsOf("SELECT y, _level", [WORKER], yaml)).toEqual([[3.5, "warn"]]);
});

test("the planner checks a definition again, because a client can send any format string", async () => {
  const fields = [{ name: "x", sql: `(SELECT max(_raw) FROM '${OTHER}')`, place: "here" }];
  const format = withFieldSets("json", [{ name: "own", fields, files: ["*"] }]);
  await expect(runLocalQuery({ sql: "SELECT x", files: [WORKER], format })).rejects.toThrow(
    "a subquery is not allowed",
  );
});

test.each([
  ["/srv/app/", "/srv/app", ["a.log", "x/a.log", "../app/a.log"], ["/var/a.log", "../a.log", "web:a.log"]],
  ["/srv/app", "/srv/app/x", ["a.log", "../a.log", "/srv/app/a.log"], ["../../a.log", "/srv/apps/a.log"]],
  ["/srv/**/*.log", "/srv/app", ["a.log", "x/y/a.log", "../a.log"], ["a.txt", "/a.log", "../../a.log"]],
  ["/*/app/*.log", "/srv/app", ["a.log", "./a.log"], ["x/a.log", "web:a.log"]],
  ["app/*.log", "/srv/app", ["a.log", "web:app/a.log"], ["../a.log", "web:a.log"]],
  ["../db/{a,b}.log", "/srv/app", ["../db/a.log", "/srv/db/b.log"], ["db/a.log", "a.log"]],
  ["/srv/a.log", "/", ["srv/a.log"], ["a.log"]],
])("files: %s in %s matches %j and not %j", (glob, here, matching, others) => {
  const set = { name: "own", fields: [], files: spellingsOf(glob, here) };
  expect([...matching, ...others].filter((file) => matchesFile(set, file))).toEqual(matching);
});

test("an integer field does not round the values of other files, or count its inputs as malformed", async () => {
  const files = [
    write("ms.json", '{"ts":"2026-03-02T10:00:00Z","took":"12ms","n":1}'),
    write("seconds.json", '{"ts":"2026-03-02T10:00:01Z","took":"1.5"}'),
    write("share.log", "2026-03-02 10:00:02 INFO done share=1.75"),
  ];
  const fields = auto("took: { sql: \"CAST(replace(took, 'ms', '') AS INT)\" }", "share: { sql: n * 2 }");
  const { table } = await run("SELECT took, share ORDER BY _time", files, `${fields}  files: ms.json\n`);
  expect([...table.rows]).toEqual([
    [12, 2],
    [1.5, null],
    [null, 1.75],
  ]);
  expect(table.counters.malformedFields).toBe(0);
});

test.each([
  ["_client", "pass 192.0.2.1 5 203.0.113.53 80", "pass 192.0.2.8 6 203.0.113.53 80", ["192.0.2.1", "192.0.2.8"]],
  ["_user", "LOGIN ada ok", "LOGIN bob ok", ["ada", "bob"]],
  ["_user", "saved who=ada", "saved who=bob", ["ada", "bob"]],
])("the note's example defines %s in %j", async (column, first, second, values) => {
  const lines = [first, second].map((text) => `2026-03-02 10:00:00 ${text}`);
  const files = [write(`${first.slice(0, 4)}-2026-03-02.log`, ...lines)];
  const sql = `SELECT ${column} ORDER BY 1`;
  const [note] = (await runLocalQuery({ sql, files, threads: 1 })).notes;
  expect((await rowsOf(sql, files, note?.parameters.example)).flat()).toEqual(values);
});
