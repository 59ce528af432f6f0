/** Queries that must give the same rows, notes and exit code locally and on a cluster. */

import { gzipSync } from "node:zlib";
import { KEYS_IN_NO_SAMPLE, KEYS_IN_ONE_SAMPLE, VALUES_IN_NO_SAMPLE } from "./parity-keys.js";
import { NESTED_VALUES } from "./parity-nested.js";
import { JSON_HEAD, jsonLines, late, PADDING, request, type Scenario } from "./parity-scenario.js";

const events = (...ids: readonly number[]): string =>
  jsonLines(...ids.map((id) => ({ time: "2026-03-01T10:00:00Z", level: "info", id })));

const NOTES: readonly Scenario[] = [
  {
    name: "SELECT * has a key that is outside the sample",
    files: { "a.json.gz": gzipSync(JSON_HEAD.repeat(30) + jsonLines({ n: -1, stack: "at pay" })) },
    sql: "SELECT * EXCLUDE (pad) FROM '@/*' WHERE n < 0",
    rows: [{ n: -1, stack: "at pay" }],
  },
  {
    name: "SELECT * notes that a file has too many keys",
    files: { "a.json": jsonLines(...Array.from({ length: 3000 }, (_, key) => ({ [`k${key}`]: key }))) },
    sql: "SELECT * FROM '@/*' WHERE k0 = 1",
    rows: [],
    stderr: /SELECT \* may omit columns/,
  },
  {
    name: "a file of unknown format is named",
    files: { "a.log": request(200), "b.log": "200|GET|/a|an unknown layout\n<>\n" },
    sql: "SELECT count(*) AS n FROM '@/*' WHERE status = 200",
    rows: [{ n: 1 }],
    stderr: /"b\.log" has no known format and is read as plain/,
  },
  {
    name: "values that do not fit a declared type are counted",
    files: { "a.json": jsonLines({ took: 1 }, { took: "slow" }) },
    sql: "SELECT sum(took) AS total FROM '@/*'",
    flags: ["--format", 'json:[["took","i64"]]'],
    rows: [{ total: 1 }],
    stderr: /1 value of took does not fit its type and is NULL/,
  },
];

const backups = (...sizes: readonly string[]): string =>
  sizes.map((size) => `Dec  3 02:00:01 db1 backup[811]: table done size=${size}\n`).join("");

const VALUES_AND_RANGES: readonly Scenario[] = [
  {
    name: "the values that several text logs drop are counted together, with one example",
    files: { "a.log": backups("1", "2", "1,250,000"), "b.log": backups("4", "8", "some") },
    sql: "SELECT sum(size) AS total FROM '@/*'",
    rows: [{ total: 15 }],
    stderr: /2 values of size do not fit their type and are NULL, such as 'some'/,
  },
];

const SEVERAL_INPUTS: readonly Scenario[] = [
  {
    name: "a JOIN reads a small file and a subquery over other logs",
    files: {
      "a.log": request(200) + request(404),
      "codes.csv": "code,meaning\n404,not found\n500,failed\n",
      "b.json": late({ n: 404 }),
    },
    sql: `SELECT meaning, seen FROM '@/a.log' JOIN '@/codes.csv' ON status = code
      JOIN (SELECT n, count(*) AS seen FROM '@/b.json' GROUP BY n) AS b ON status = n`,
    rows: [{ meaning: "not found", seen: 1 }],
  },
  {
    name: "a hash join reads two logs in one scan, and widens a column of only one of them",
    files: {
      "a.json": jsonLines(...[200, 404, 404, 500].map((kind) => ({ kind, weight: 5 }))),
      "b.json":
        jsonLines({ time: "2026-03-01T10:00:00Z", level: "info", weight: 1, kind: 404 }).repeat(20_000) +
        jsonLines({ time: "2026-03-01T10:00:00Z", level: "warn", weight: "many", kind: 200 }),
    },
    sql: `SELECT kind AS status, count(b.kind) AS n, sum(a.weight) AS sent, first(b.weight) AS most
      FROM '@/a.json' AS a LEFT JOIN '@/b.json' AS b USING (kind) GROUP BY 1`,
    rows: [
      { status: 200, n: 1, sent: 5, most: "many" },
      { status: 404, n: 40_000, sent: 200_000, most: "1" },
      { status: 500, n: 0, sent: 5, most: null },
    ],
  },
  {
    name: "--since applies to a joined log, but not to a joined table",
    files: {
      "a.log": request(200),
      "b.json": jsonLines(
        ...["09", "10"].map((hour) => ({ time: `2026-03-01T${hour}:00:00Z`, level: "info", code: 200, hour })),
      ),
      "deploys.json": jsonLines({ time: "2026-01-01T00:00:00Z", serves: 200, version: "v1" }),
    },
    sql: "SELECT hour, version FROM '@/a.log' JOIN '@/b.json' ON status = code JOIN '@/deploys.json' ON status = serves",
    flags: ["--since", "2026-03-01T09:30:00Z"],
    rows: [{ hour: "10", version: "v1" }],
    stderr: /^.*--since and --until do not apply to .*deploys.json.*\n.*also apply to the joined log .*b.json.*\n$/,
  },
  {
    name: "a compressed or UTF-16 file is read only for its own FROM clause",
    files: {
      "a.json.gz": gzipSync(events(1, 2, 3)),
      "b.json.gz": gzipSync(events(2, 3, 4, 5)),
      "c.json": Buffer.from(`\ufeff${events(6)}`, "utf16le"),
    },
    sql: `SELECT count(*) AS n FROM '@/a.json.gz' AS a JOIN '@/b.json.gz' AS b USING (id)
      UNION ALL SELECT (SELECT count(*) FROM '@/c.json') * 10 + count(*) FROM '@/b.json.gz'`,
    rows: [{ n: 2 }, { n: 14 }],
  },
  {
    name: "--seek skips no part of a joined table",
    files: {
      "a.json": events(1),
      // Its first rows are older than --since, and further from the recent ones than the margin of seeking.
      "b.csv": `time,id,pad\n${`2026-01-01T00:00:00Z,1,${PADDING}\n`.repeat(6000)}${`2026-03-01T11:00:00Z,2,${PADDING}\n`.repeat(200)}`,
    },
    sql: "SELECT count(*) AS n FROM '@/a.json' JOIN '@/b.csv' USING (id)",
    flags: ["--since", "2026-03-01T00:00:00Z", "--seek"],
    rows: [{ n: 6000 }],
    stderr: /--since and --until do not apply to .*b.csv/,
  },
  {
    name: "a conversion that fails after a hash join is noted",
    files: { "a.json": events(1, 2), "b.json": events(1, 1) },
    sql: "SELECT count(CAST(a.level || b.level AS INTEGER)) AS n FROM '@/a.json' AS a JOIN '@/b.json' AS b USING (id)",
    rows: [{ n: 0 }],
    stderr: /2 values of a joined table do not fit their type and are NULL/,
  },
  {
    name: "each FROM clause reads its own files",
    files: { "a.log": request(200) + request(500), "b.json": jsonLines({ status: "ok" }) },
    sql: "SELECT count(*) AS n FROM '@/a.log' WHERE status = 500 UNION ALL SELECT count(*) + 10 FROM '@/b.json' WHERE status = 'ok'",
    rows: [{ n: 1 }, { n: 11 }],
  },
  {
    name: "a late key and a late type are found in the second FROM clause",
    files: { "a.json": late({ n: 2 }), "b.json": late({ wanted: 2, n: 0.5 }) },
    sql: "SELECT sum(n) AS total FROM '@/a.json' WHERE n IN (SELECT wanted FROM '@/b.json' WHERE n < 1)",
    rows: [{ total: 2 }],
  },
];

/** What `copytruncate` leaves in the log of a program that was started with `>`. */
const HOLE = "\0".repeat(300_000);

const LEADING_NULS: readonly Scenario[] = [
  {
    name: "NUL bytes at the start of a log are skipped",
    files: {
      "a.log": request(200),
      "b.log": HOLE + request(200) + request(500),
      "c.log": `\0\0\0${request(200)}`,
      "d.log.gz": gzipSync(HOLE + request(200)),
      "e.log": HOLE,
    },
    sql: "SELECT status, count(*) AS n, max(length(_raw)) AS longest FROM '@/*' GROUP BY status ORDER BY status",
    rows: [
      { status: 200, n: 4, longest: request(200).length - 1 },
      { status: 500, n: 1, longest: request(500).length - 1 },
    ],
  },
  {
    name: "a log of several ranges is read in full after its NUL bytes",
    files: { "a.json": HOLE.repeat(5) + JSON_HEAD.repeat(20) + jsonLines({ n: 2, last: 7 }) },
    sql: "SELECT sum(n) AS total, max(last) AS latest FROM '@/*'",
    rows: [{ total: 3002, latest: 7 }],
  },
  {
    name: "a file of unknown format after NUL bytes is named",
    files: { "a.log": request(200), "b.log": `${HOLE}200|GET|/a|an unknown layout\n<>\n` },
    sql: "SELECT count(*) AS n FROM '@/*' WHERE status = 200",
    rows: [{ n: 1 }],
    stderr: /^[^\n]*"b\.log" has no known format and is read as plain[^\n]*\n$/,
  },
];

const SAMPLED_BY_THE_HOLDER: readonly Scenario[] = [
  {
    name: "a compressed empty log has no format",
    files: { "a.log.1.gz": gzipSync("") },
    sql: "SELECT count(status) AS n FROM '@/*'",
    rows: [{ n: 0 }],
  },
  {
    name: "SELECT * shows a key after the first 128 KiB, also of a compressed file",
    files: { "a.json": late({ n: 2, plain: 1 }), "b.json.gz": gzipSync(late({ n: 3, compressed: 1 })) },
    sql: "SELECT * EXCLUDE (pad) FROM '@/*' WHERE n > 1",
    rows: [
      { n: 2, plain: 1, compressed: null },
      { n: 3, plain: null, compressed: 1 },
    ],
  },
  {
    name: "--format infers columns from a file that is detected as another format",
    files: { "a.csv": "word\nup\ndown\n" },
    sql: "SELECT word FROM '@/*'",
    flags: ["--format", "csv"],
    rows: [{ word: "up" }, { word: "down" }],
  },
  {
    name: "--format that does not fit a file is a usage error",
    files: { "a.log": request(200) },
    sql: "SELECT count(*) FROM '@/*'",
    flags: ["--format", "w3c"],
    code: 2,
    stderr: /w3c/,
  },
  {
    name: "detection tries user-defined formats, and still reads JSON documents",
    files: { "a.log": "200|/a\n404|/b\n", "b.json": '[\n{"code": "500"},\n{"code": "503"}\n]\n' },
    sql: "SELECT code FROM '@/*'",
    formats: JSON.stringify({
      piped: {
        format: "re:^(?<code>[^|]{3})[|](?<target>.*)$",
        samples: [{ line: "200|/a", expect: { target: "/a" } }],
      },
    }),
    rows: ["200", "404", "500", "503"].map((code) => ({ code })),
  },
  {
    name: "a JSON log in neither UTF-8 nor Windows-1252 is read with a note",
    files: { "a.json": Buffer.from('{"n":1,"city":"\xcc\xe8\xed\xf1\xea"}\n', "latin1") },
    sql: "SELECT n FROM '@/*'",
    rows: [{ n: 1 }],
    stderr: /"a\.json" is not UTF-8/,
  },
];

export const SCENARIOS: readonly Scenario[] = [
  ...KEYS_IN_ONE_SAMPLE,
  ...KEYS_IN_NO_SAMPLE,
  ...VALUES_IN_NO_SAMPLE,
  ...NOTES,
  ...VALUES_AND_RANGES,
  ...NESTED_VALUES,
  ...LEADING_NULS,
  ...SAMPLED_BY_THE_HOLDER,
  ...SEVERAL_INPUTS,
];
