import { utimesSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { constants, gzipSync } from "node:zlib";
import { afterAll, expect, test } from "vitest";
import { runLocalQuery } from "../../../src/client/local/local-query.js";
import { doubtsOf, resolveFormat } from "../../../src/engine/front/formats.js";
import { removeDirectory, temporaryDirectory } from "../../support/directories.js";

type Case = readonly [name: string, lines: readonly string[], columns: string, rows: readonly string[]];

const MODIFIED = new Date("2026-06-01T00:00:00Z");
const directory = temporaryDirectory("layouts");
afterAll(() => removeDirectory(directory));

async function expectRows(...[name, lines, columns, rows]: Case): Promise<void> {
  const path = join(directory, `${name.replace(/\W/g, "-")}.log`);
  writeFileSync(path, `${lines.join("\n")}\n`);
  utimesSync(path, MODIFIED, MODIFIED);
  const { table } = await runLocalQuery({ sql: `SELECT ${columns}`, files: [path], threads: 1 });
  expect(table.rows.map((row) => row.map(String).join("|"))).toEqual(rows);
  expect(table.counters.unparsed).toBe(0);
}

test.each<Case>([
  ["sudo", ["[2026-05-02 08:00:00] app.INFO: ran a=x y ; b=env K=1 make"], "a, b", ["x y|env K=1 make"]],
  ["tabs", ["[2026-05-02 08:00:00] app.INFO: got a=x y\tb=z w"], "a, b", ["x y|z w"]],
  ["commas", ["[2026-05-02 08:00:00] app.INFO: got n=1, a=x y, b=z at last"], "a, b", ["x y|z"]],
  ["CEF", ["[2026-05-02 08:00:00] app.INFO: CEF:0|A|B c|1|2|d|3|a=x (y) e= b=z w"], "a, b", ["x (y)|z w"]],
  ["single quotes", [`level=info a='it's "x" y' b="k='v w' z" c=1`], "a, b, c", [`it's "x" y|k='v w' z|1`]],
  ["escapes", ["[2026-05-02 08:00:00] app.INFO: CEF:0|A|B|1|2|d|3|a=x k\\=v b=c\\\\d"], "a, b", ["x k=v|c\\d"]],
  ["units", ["[2026-05-02 08:00:00] app.INFO: got n=1, a=12 ms, b=1 Elm St, c=2"], "a + 1, b", ["13|1 Elm St"]],
  ["prose", ["[2026-05-02 08:00:00] app.INFO: user a=x signed in, b=z again"], "a, b", ["x|z"]],
  [
    "auditd",
    ["type=USER_CMD msg=audit(1777708800.100:7): auid=0 msg='op=run res=failed'\u001dWHO=\"eve\""],
    "op, res, WHO, contains(_raw, 'msg=''op')",
    ["run|failed|eve|true"],
  ],
])("a value ends at its separator: %s", expectRows);

test.each<Case>([
  [
    "general query log",
    ["260502  8:00:00\t     7 Query\tSELECT a", "FROM t", "\t\t     8 Query\tCOMMIT"],
    "strftime(_time, '%m-%d %H:%M'), thread, message",
    ["05-02 08:00|7|SELECT a\nFROM t", "05-02 08:00|8|COMMIT"],
  ],
  [
    "blocks",
    [
      "[20-May-2026 08:00:00]  job 1",
      "step one",
      "step two",
      "",
      "[20-May-2026 08:05:00]  job 2",
      "step one",
      "step two",
    ],
    "strftime(_time, '%m-%d %H:%M')",
    ["05-20 08:00", "05-20 08:05"],
  ],
  [
    "NUL bytes",
    [
      '192.0.2.1 - - [02/May/2026:08:00:00 +0000] "GET / HTTP/1.1" 200 1 "-" "a"',
      '\u0000\u0000192.0.2.2 - - [02/May/2026:08:00:00 +0000] "GET / HTTP/1.1" 200 1 "-" "a"',
    ],
    "remote_addr",
    ["192.0.2.1", "192.0.2.2"],
  ],
  [
    "NUL bytes after a partial line",
    [`[2026-05-02 08:00:00] app.INFO: sav${"\0".repeat(40)}[2026-05-02 08:05:00] app.ERROR: up`, "  more"],
    "_offset, _level, _message",
    ["0|info|sav", "35|error|up\n  more"],
  ],
  [
    "NUL bytes in plain text",
    ["* 20-May-2026 08:00:00 a", "* 20-May-2026 08:01:00 b", `${"\0".repeat(300)}* 20-May-2026 08:02:00 c`],
    "strftime(_time, '%H:%M')",
    ["08:00", "08:01", "08:02"],
  ],
  [
    "panic",
    ["worker crashed", "goroutine 1 [running]:", "panic({0x1, 0x2})", "\t/go/panic.go:7 +0x1"],
    "count(*)",
    ["1"],
  ],
])("records have their boundaries: %s", expectRows);

test.each<Case>([
  [
    "Spring",
    ["2026-05-02 08:00:00.000  INFO [pay,ab12,cd34] 1 --- [main] a.B : ok"],
    "application, trace",
    ["pay|ab12"],
  ],
  [
    "Traefik",
    ['192.0.2.1 - - [02/May/2026:08:00:00 +0000] "GET / HTTP/1.1" 200 1 "-" "a "b" c" 1 "r" "http://s" 20ms'],
    "user_agent, request_time",
    ['a "b" c|0.02'],
  ],
  [
    "W3C",
    ["#Fields: date time cs-ip sc-status", "2026-05-02  08:00:00   192.0.2.1  404"],
    "strftime(_time, '%m-%d %H:%M'), remote_addr, cs_ip, status",
    ["05-02 08:00|192.0.2.1|192.0.2.1|404"],
  ],
  [
    "Flask",
    ['::1 - - [02/May/2026 08:00:00] "\u001b[33mGET /x HTTP/1.1\u001b[0m" 404 -'],
    "method, _level",
    ["GET|warn"],
  ],
  [
    "CMTrace",
    ["<![LOG[one", 'two]LOG]!><time="08:00:00.1234567" date="5-2-2026" component="A" type="3">'],
    "strftime(_time, '%m-%d %H:%M'), _level, _message",
    ["05-02 08:00|error|one\ntwo"],
  ],
])("another layout is read: %s", expectRows);

test.each<Case>([
  [
    "event",
    ['{"involvedObject":{"kind":"Pod"},"reason":"Pulled","type":"Normal","lastTimestamp":"2026-05-02T08:00:00Z"}'],
    "strftime(_time, '%m-%d %H:%M'), _level",
    ["05-02 08:00|info"],
  ],
  [
    "JSON message",
    ['{"timestamp": 1777708800000, "message": "{\\"level\\":40,\\"msg\\":\\"ERROR page\\"}"}'],
    "_level",
    ["warn"],
  ],
  [
    "fraction",
    ['{"response_flags":"-","response_code":502.0,"bytes_sent":10.0}'],
    "status, bytes, _level",
    ["502|10|error"],
  ],
  [
    "Unix time",
    ["a|7|1777708800000|x", "b|8|1777708860000|y"],
    "strftime(_time, '%m-%d %H:%M')",
    ["05-02 08:00", "05-02 08:01"],
  ],
  [
    "several layouts",
    ['{"time":"2026-05-02T08:00:00Z"}', '{"time":"5/2/2026 1:00:00 PM"}', '{"time":"05/02/2026 14:00:00"}'],
    "strftime(_time, '%m-%d %H:%M')",
    ["05-02 08:00", "05-02 13:00", "05-02 14:00"],
  ],
])("canonical columns are found: %s", expectRows);

test.each<Case>([
  [
    "stern",
    [
      "+ db-0 › db",
      'db-0 db {"level":"info","msg":"up"}',
      'db-0 db {"level":"info","msg":"up"}',
      'db-0 db {"level":"info","msg":"up"}',
      "- db-0 › db",
    ],
    "count(*)",
    ["3"],
  ],
])("notices are not records: %s", expectRows);

test.each([
  ["/srv/a.rb:1:in `run'\n/srv/b.rb:2:in `call'", false],
  ["/srv/a.rb:1:in `run'", true],
])("whether the message %j suggests a header on every line: %s", (msg, expected) => {
  const sample = { bytes: Buffer.from(`${JSON.stringify({ level: "warn", msg })}\n`), isWhole: true, referenceMs: 0 };
  expect(doubtsOf(resolveFormat(undefined, sample).format, sample).includes("repeated-header")).toBe(expected);
});

test.each([12, 40, 100])("a CSV header is found below %i lines", async (length) => {
  const legend = Array.from({ length }, (_, code) => `Code ${code} is reserved`);
  await expectRows(`legend ${length}`, [...legend, "id,a,b,c", "1,x,y,z", "2,x,y,z"], "sum(id)", ["3"]);
});

test.each(["", "thi"])("a gzip file that is cut after two lines and %j gives those lines", async (rest) => {
  const path = join(directory, `cut-${rest}.gz`);
  writeFileSync(path, gzipSync(`first\nsecond\n${rest}`, { finishFlush: constants.Z_SYNC_FLUSH }));
  const options = { sql: "SELECT _raw", files: [path], threads: 1 };
  await expect(runLocalQuery(options)).rejects.toThrow("ends in the middle");
  const { table, status } = await runLocalQuery({ ...options, allowIncomplete: true });
  expect([status.state, table.rows]).toEqual(["INCOMPLETE", [["first"], ["second"]]]);
});
