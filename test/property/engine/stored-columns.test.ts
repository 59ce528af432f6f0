/** When a scan reads text despite stored columns. `ColumnLog` also compares each result with that of the text. */

import { readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, expect, test } from "vitest";
import { resolveFormat, widenOwnTypes } from "../../../src/engine/front/formats.js";
import { formatsToScan } from "../../../src/planner/columns/query-state.js";
import { loadZstd } from "../../../src/sources/kept/zstd-codec.js";
import { ColumnLog, runHistory } from "./column-log.js";

beforeAll(() => loadZstd());

const corpusLog = (name: string): Buffer =>
  readFileSync(join(import.meta.dirname, "../../unit/engine/formats/corpus", name, "input.log"));

/** The format is detected in the first 20 lines. */
function logOf(count: number, lineOf: (n: number) => string): ColumnLog {
  const lines = Array.from({ length: count }, (_, n) => `${lineOf(n)}\n`);
  const { format } = resolveFormat(undefined, {
    bytes: Buffer.from(lines.slice(0, 20).join("")),
    isWhole: false,
    referenceMs: 0,
  });
  return new ColumnLog(Buffer.from(lines.join("")), formatsToScan([format], undefined)[0] ?? format);
}

const orders = (): ColumnLog =>
  logOf(1000, (n) => `{"time":${1_772_409_600 + n},"level":"info","price":${n === 900 ? '"x"' : "1.10"},"n":${n}}`);

const journal = (): ColumnLog =>
  logOf(200, (n) =>
    JSON.stringify({
      __CURSOR: `s=1;i=${n}`,
      __REALTIME_TIMESTAMP: String(1_772_409_600_000_000 + n * 100),
      PRIORITY: "6",
      _PID: "7",
      _SYSTEMD_UNIT: "shop.service",
      SYSLOG_IDENTIFIER: "shop",
      MESSAGE: [`ERROR order=${n} failed`, "\tat shop.Orders.pay(Orders.java:1)", '{"level":"warn","msg":"slow"}'][
        n % 3
      ],
    }),
  );

const LOGS: Readonly<Record<string, () => ColumnLog>> = {
  orders,
  journal,
  ...Object.fromEntries(
    ["cri-json", "docker-color-codes", "journal-multiline", "syslog-requests", "compose-mixed-formats"].map((name) => [
      name,
      () => ColumnLog.mutated(corpusLog(name), name),
    ]),
  ),
};

test.each(Object.entries(LOGS))("Built columns serve the first histogram of %s", (name, create) => {
  const log = create();
  log.build();
  for (const from of ["logs", "records()"])
    expect(log.compare(`SELECT date_trunc('hour', _time), _level, count(*) FROM ${from} GROUP BY 1, 2`).reads).toBe(0);
  expect(runHistory(log, name, 10).compared).toBeGreaterThan(0);
});

test("Findings are replayed, and a widened type invalidates only its own column", () => {
  const log = orders();
  const sql = "SELECT price, count(*) GROUP BY 1";
  log.build();
  const { reads, findings } = log.compare(sql);
  expect([reads, findings]).toMatchObject([0, [{ field: "price" }]]);
  log.format = widenOwnTypes(log.format, findings, false);
  expect(["SELECT sum(n), max(_time)", sql, sql].map((one) => log.compare(one).reads > 0)).toEqual([
    false,
    true,
    false,
  ]);
});

test("A plan that needs text reads only the leaves with a match", () => {
  const log = orders();
  log.build();
  // One read finds the record before the leaf, which a crash could continue.
  expect([500, -1].map((n) => log.compare(`SELECT _raw, _message FROM records() WHERE n = ${n}`).reads)).toEqual([
    2, 0,
  ]);
});

test("Keys that share a path do not share a column", () => {
  const log = logOf(100, (n) =>
    n < 50 ? '{"level":"info","log":{"level":"warn"}}' : '{"LEVEL":"error","log.level":"debug"}',
  );
  const lists = ["level", "_level", '"LEVEL", _level', '"LEVEL"', '"log.level", _level'];
  for (const list of lists) log.compare(`SELECT ${list}`);
  expect(lists.map((list) => log.compare(`SELECT ${list}`).reads)).toEqual(lists.map(() => 0));
});

test("Extreme values and leaves of several batches survive", () => {
  const doubles = ["-0.0", "0.0", "1e308", "5e-324", "null"];
  const log = logOf(
    100_000,
    (n) =>
      `{"i":${n % 2 ? -n : 2 ** 52},"d":${doubles[n % 5]},"b":${n % 3 ? n % 2 === 0 : null},"s":"${"é".repeat(n % 4)}"}`,
  );
  const sql = "SELECT d, b, s, min(i), max(i), sum(_offset) GROUP BY 1, 2, 3";
  log.compare(sql);
  expect(log.compare(sql, { start: 2 * log.limits.leafBytes }).reads).toBe(0);
});

test("A column that is too large is refused once", () => {
  const log = orders();
  log.limits = { ...log.limits, columnShare: 0 };
  log.compare("SELECT sum(n)");
  // Each block is read once, and all but the first also look back for a crash.
  expect(log.compare("SELECT sum(n)").reads).toBe(2 * log.files.length - 1);
});

test("Nothing is stored without room, or after the directory was deleted", () => {
  const log = orders();
  log.place.roomKib[0] = 0;
  log.compare("SELECT sum(n)");
  expect(log.files).toEqual([]);
  log.place.roomKib[0] = 1000;
  rmSync(log.place.directory, { recursive: true });
  log.compare("SELECT sum(n)");
  expect(() => log.files).toThrow("ENOENT");
});

test("Stored exceptions serve later queries, except those of lines that do not parse", () => {
  const stack = String.raw`"stack":"TypeError: no cart\n    at pay (/srv/shop.js:1:2)"`;
  const log = logOf(
    1000,
    (n) => `{"time":${1_772_409_600 + n}${n % 100 === 0 ? `,${stack}` : ""}${n === 900 ? "" : "}"}`,
  );
  const readsOf = (from: string): readonly boolean[] =>
    [1, 2].map(() => log.compare(`SELECT _exception_signature, count(*) FROM ${from} GROUP BY 1`).reads > 0);
  expect([readsOf("logs"), readsOf("records()")]).toEqual([
    [true, false],
    [true, true],
  ]);
});

test("Records without a level are counted from stored columns, and lines that do not parse from their text", () => {
  const lineOf = (n: number): string =>
    `{"time":${1_772_409_600 + n},${n % 50 === 30 ? "" : '"level":"info",'}"n":${n}}`;
  const sql = "SELECT _raw FROM records() WHERE _level = 'error'";
  const whole = logOf(1000, (n) => (n === 500 ? "" : lineOf(n)));
  whole.build();
  expect(whole.compare(sql)).toMatchObject({ reads: 0, dropped: [{ cause: "no-level", count: 20 }] });
  const cut = logOf(1000, (n) => lineOf(n).slice(0, n === 500 ? -1 : undefined));
  cut.build();
  expect(cut.compare(sql).dropped).toMatchObject([{ count: 20 }, { cause: "unparsed", count: 1 }]);
});

test("Values in another case are counted from stored columns, and only a repeated message needs its text", () => {
  const log = logOf(1000, (n) => {
    const [host, message] = [n % 100 === 50 ? "GATE" : "web", n === 700 ? "message repeated 5 times: [ up]" : "up"];
    return `2026-03-02T10:00:00Z ${host} sshd[7]: ${message}`;
  });
  const [rows, count] = ["SELECT _raw WHERE host = 'gate'", "SELECT count(*) GROUP BY app"];
  const textReads = [rows, count].map((sql) => log.compare(sql).reads);
  expect(log.compare(rows)).toMatchObject({ reads: 0, dropped: [{ cause: "case", count: 10, example: "GATE" }] });
  const { reads, dropped } = log.compare(count);
  expect(dropped).toMatchObject([{ cause: "repeated", count: 1 }]);
  expect(reads).toBeLessThan(Math.min(...textReads) / 4);
});

test("Rows without a level are counted from stored columns, and only a record of another format needs its text", () => {
  const log = logOf(1000, (n) =>
    n === 900
      ? "2026-03-02 10:15:30,123 - shop - ERROR - no cart"
      : `{"time":${1_772_409_600 + n},${n % 50 === 30 ? "" : '"level":"info",'}"n":${n}}`,
  );
  log.build();
  const levels = log.compare("SELECT _level, count(*) GROUP BY 1");
  expect(levels).toMatchObject({ reads: 0, dropped: [{ cause: "levelless", count: 20 }] });
  const numbers = log.compare("SELECT sum(n)");
  expect(numbers.dropped).toMatchObject([{ cause: "foreign", count: 1 }]);
  expect(numbers.reads).toBeGreaterThan(0);
});
