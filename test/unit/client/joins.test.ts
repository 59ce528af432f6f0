/** Joins of two logs that are too large for a lookup, compared with a join in plain JavaScript. */

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, describe, expect, test } from "vitest";
import { runLocalQuery } from "../../../src/client/local/local-query.js";
import { noteTexts } from "../../../src/job/note.js";
import type { Value } from "../../../src/job/result.js";
import { removeDirectory, temporaryDirectory } from "../../support/directories.js";
import { RandomStream } from "../../support/random-stream.js";

const directory = temporaryDirectory("joins");
afterAll(() => removeDirectory(directory));

const write = (name: string, lines: readonly string[]): string => {
  const path = join(directory, name);
  writeFileSync(path, `${lines.join("\n")}\n`);
  return path;
};

interface Entry {
  readonly n: number;
  readonly id: string | null;
  readonly ms: number;
}

const ROWS = 18_000;
const LITTLE_MEMORY = 8 * 2 ** 20;
const START_MS = Date.UTC(2026, 2, 1);
const timeOf = (n: number): string => new Date(START_MS + n * 1000).toISOString();

/** Both sides have duplicate, unmatched and NULL keys. */
function entriesOf(name: string): readonly Entry[] {
  const random = new RandomStream(7, name);
  return Array.from({ length: ROWS }, (_, n) => {
    const id = random.chance(0.05) ? null : `request-${random.integer(0, ROWS)}-${"x".repeat(80)}`;
    return { n, id, ms: random.integer(0, 99) };
  });
}

const [web, app] = [entriesOf("web"), entriesOf("app")];
const webLog = write(
  "web.json",
  web.map((entry) => JSON.stringify({ time: timeOf(entry.n), level: "info", ...entry })),
);
const appLog = write(
  "app.log",
  app.map(({ n, id, ms }) => `time=${timeOf(n)} level=info n=${n}${id === null ? "" : ` id=${id}`} ms=${ms}`),
);

type Pair = readonly [Entry | undefined, Entry | undefined];

/** Returns the pairs in the order of the left side, and then of the right side. */
function expected(kind: string, left: readonly Entry[], right: readonly Entry[], on = (_a: Entry, _b: Entry) => true) {
  const byId = new Map<string | null, Entry[]>();
  for (const entry of right) if (entry.id !== null) byId.set(entry.id, [...(byId.get(entry.id) ?? []), entry]);
  const pairs = left.flatMap((a): readonly Pair[] => {
    const matches = (byId.get(a.id) ?? []).filter((b) => on(a, b));
    return matches.length === 0 && /LEFT|FULL/.test(kind) ? [[a, undefined]] : matches.map((b) => [a, b]);
  });
  const matched = new Set(pairs.map(([, b]) => b));
  const rest = /RIGHT|FULL/.test(kind) ? right.filter((b) => !matched.has(b)) : [];
  return [...pairs, ...rest.map((b): Pair => [undefined, b])];
}

const textOf = (rows: readonly (readonly (Value | undefined)[])[]): string => rows.map((row) => row.join()).join("\n");
const numbersOf = (pairs: readonly Pair[]): string => textOf(pairs.map(([a, b]) => [a?.n, b?.n]));

const query = (sql: string, options: { readonly memoryBytes?: number; readonly sinceMs?: number } = {}) =>
  runLocalQuery({ sql, files: [webLog], threads: 1, ...options });

test.each(["INNER", "LEFT", "RIGHT", "FULL"])("a %s JOIN that spills has the right rows, in order", async (kind) => {
  const sql = `SELECT a.n, b.n FROM logs a ${kind} JOIN '${appLog}' b ON a.id = b.id AND a.ms <= b.ms + 50 AND a.ms > 9 AND b.ms > 4`;
  const { table, stats } = await query(sql, { memoryBytes: LITTLE_MEMORY });
  expect(stats.spilledBytes).toBeGreaterThan(0);
  expect(table.counters.lines).toBe(2 * ROWS);
  expect(textOf(table.rows)).toBe(
    numbersOf(expected(kind, web, app, (a, b) => a.ms <= b.ms + 50 && a.ms > 9 && b.ms > 4)),
  );
});

test.each([
  [">=", "LEFT", (a: Entry, b: Entry) => a.ms - b.ms],
  [">", "INNER", (a: Entry, b: Entry) => a.ms - b.ms - 1],
  ["<=", "INNER", (a: Entry, b: Entry) => b.ms - a.ms],
  ["<", "LEFT", (a: Entry, b: Entry) => b.ms - a.ms - 1],
])("an ASOF JOIN with %s finds the closest row, whichever sides spill", async (operator, kind, distance) => {
  const closest = new Map<Entry | undefined, Pair>();
  for (const [a, b] of expected(kind, web, app, (a, b) => distance(a, b) >= 0)) {
    const [, best] = closest.get(a) ?? [];
    if (a === undefined || b === undefined || best === undefined || distance(a, b) <= distance(a, best))
      closest.set(a, [a, b]);
  }
  for (const [rows, memoryBytes] of [
    [ROWS, 64 * LITTLE_MEMORY],
    [ROWS, LITTLE_MEMORY],
    [300, LITTLE_MEMORY],
  ] as const) {
    const on = `a.id = b.id AND a.ms ${operator} b.ms`;
    const sql = `SELECT a.n, b.n FROM logs a ASOF ${kind} JOIN '${appLog}' b ON ${on} WHERE a.n < ${rows}`;
    const { table } = await query(sql, { memoryBytes });
    expect(textOf(table.rows)).toBe(numbersOf([...closest.values()].filter(([a]) => (a?.n ?? 0) < rows)));
  }
});

test("a subscript of text has a note that names substring, and that of an array has none", async () => {
  const files = [write("subscripts.json", ['{"trace":"abc","tags":["a"]}'])];
  const notesOf = async (sql: string) => JSON.stringify((await runLocalQuery({ sql, files, threads: 1 })).notes);
  expect(await notesOf("SELECT trace[1]")).toContain("substring(trace, n, 1)");
  expect(await notesOf("SELECT tags[1]")).not.toContain("substring");
  expect(await notesOf("SELECT trace[1] FROM (SELECT tags AS trace FROM logs)")).not.toContain("substring");
});

describe.each(["SEMI", "ANTI"])("%s JOIN", (kind) => {
  test.each([
    ["true", () => true],
    ["a.ms > 9 AND b.ms > 40", (a: Entry, b: Entry) => a.ms > 9 && b.ms > 40],
    ["a.ms <= b.ms", (a: Entry, b: Entry) => a.ms <= b.ms],
  ])("returns each left row at most once, in order, with the condition %s", async (condition, on) => {
    for (const rows of [ROWS, 5000, 0]) {
      const right = `(SELECT * FROM '${appLog}' WHERE n < ${rows})`;
      const sql = `SELECT n FROM logs a ${kind} JOIN ${right} b ON a.id = b.id AND ${condition} WHERE ms < 90`;
      const matched = new Set(expected("INNER", web, app.slice(0, rows), on).map(([a]) => a));
      const kept = web.filter((a) => a.ms < 90 && matched.has(a) === (kind === "SEMI"));
      const { table } = await query(sql, { memoryBytes: LITTLE_MEMORY });
      expect(textOf(table.rows)).toBe(textOf(kept.map(({ n }) => [n])));
    }
  });
});

test("WHERE applies after the unmatched rows are added, and --since before", async () => {
  const sql = `SELECT a.n, b.n FROM logs a LEFT JOIN '${appLog}' b USING (id) WHERE a.ms < 50 AND b.ms IS NULL`;
  const { table, notes } = await query(sql, { sinceMs: START_MS + 1_000_000 });
  expect(noteTexts(notes)).toContainEqual(expect.stringContaining(`also apply to the joined log ${appLog}`));
  const pairs = expected("LEFT", web.slice(1000), app.slice(1000));
  expect(textOf(table.rows)).toBe(numbersOf(pairs.filter(([a, b]) => (a?.ms ?? 0) < 50 && b === undefined)));
});

test("a log is joined with itself, and then with a grouped subquery", async () => {
  const sql = `WITH slowest AS (SELECT id, max(ms) AS most FROM '${appLog}' GROUP BY id)
    SELECT count(*), sum(most) FROM '${webLog}' a JOIN '${webLog}' b ON a.id = b.id AND a.n < b.n JOIN slowest s ON s.id = b.id`;
  const most = new Map(app.toSorted((one, other) => one.ms - other.ms).map(({ id, ms }) => [id, ms]));
  const values = expected("INNER", web, web, (a, b) => a.n < b.n).flatMap(([a]) => most.get(a?.id ?? "") ?? []);
  const { table } = await runLocalQuery({ sql, files: [], threads: 1 });
  expect(textOf(table.rows)).toBe(textOf([[values.length, values.reduce((sum, ms) => sum + ms)]]));
});

test("windows and first() see the joined rows in order", async () => {
  const from = `FROM logs a JOIN '${appLog}' b USING (id)`;
  const pairs = expected("INNER", web, app);
  const numbered = await query(`SELECT a.n, b.n ${from} QUALIFY row_number() OVER () <= 5`);
  expect(textOf(numbered.table.rows)).toBe(numbersOf(pairs.slice(0, 5)));
  const ends = await query(`SELECT first(b.n), last(b.n) ${from}`);
  expect(textOf(ends.table.rows)).toBe(textOf([[pairs[0]?.[1]?.n, pairs.at(-1)?.[1]?.n]]));
});

test("sides with more columns than a row has keys are joined", async () => {
  const columns = Array.from({ length: 40 }, (_, index) => `ms + ${index} AS c${index}`).join(", ");
  const side = (from: string): string => `(SELECT id, ${columns} FROM ${from})`;
  const sql = `SELECT * FROM ${side(`'${webLog}'`)} a JOIN ${side(`'${appLog}'`)} b USING (id) WHERE a.c0 = 7 LIMIT 3`;
  const cells = (entry: Entry | undefined) => Array.from({ length: 40 }, (_, index) => (entry?.ms ?? 0) + index);
  const pairs = expected("INNER", web, app).filter(([a]) => a?.ms === 7);
  const { table } = await runLocalQuery({ sql, files: [], threads: 1 });
  expect(textOf(table.rows)).toBe(textOf(pairs.slice(0, 3).map(([a, b]) => [a?.id, ...cells(a), ...cells(b)])));
});

test("a key with more rows on both sides than fit in memory is refused", async () => {
  const sql = `SELECT max(a.id), max(b.id) FROM logs a JOIN '${appLog}' b USING (level)`;
  await expect(query(sql, { memoryBytes: LITTLE_MEMORY })).rejects.toThrow(
    /Both sides of a JOIN have .* for the same keys/,
  );
});

test("a lookup finds keys of every type, in the kernels and over groups", async () => {
  const table = write("speeds.csv", ["ms,half,even,name", "1,0.5,false,one", "2,1.0,true,", "3,9.5,false,three"]);
  const on = "a.ms = t.ms AND a.ms / 2 = t.half AND (a.ms % 2 = 0) = t.even";
  const count = (ms: number): number => web.filter((entry) => entry.ms === ms).length;
  const rows = await query(`SELECT name, half, even, count(*) FROM logs a JOIN '${table}' t ON ${on} GROUP BY ALL`);
  expect(textOf(rows.table.rows)).toBe(`one,0.5,false,${count(1)}\n,1,true,${count(2)}`);
  const groups = await query(`SELECT name, half FROM logs a JOIN '${table}' t ON a.ms = t.ms GROUP BY a.ms`);
  expect(textOf(groups.table.rows)).toBe("one,0.5\n,1\nthree,9.5");
});

test("a log that was just rotated has every column and no rows", async () => {
  const empty = join(directory, "empty.log");
  writeFileSync(empty, "");
  const { table } = await query(`SELECT count(time), count(b.anything) FROM logs LEFT JOIN '${empty}' b USING (id)`);
  expect(textOf(table.rows)).toBe(`${ROWS},0`);
});

const small = (name: string, key: string, ...values: readonly string[]): string =>
  write(
    name,
    values.map((value, n) => JSON.stringify({ time: timeOf(n), [key]: value, msg: `${name} ${n}` })),
  );
const rowsOf = async (sql: string): Promise<string> =>
  textOf((await runLocalQuery({ sql, files: [], threads: 1 })).table.rows);

test("a USING column has the right side's values if the left side has only a synonym, or is empty", async () => {
  const [left, right] = [small("synonym.json", "severity", "info"), small("levels.json", "level", "info", "warn")];
  expect(await rowsOf(`SELECT level FROM '${left}' a FULL JOIN '${right}' b USING (level)`)).toBe("info\nwarn");
  const [empty, orders] = [join(directory, "rotated.log"), small("orders.json", "order_no", "x", "y")];
  writeFileSync(empty, "");
  expect(await rowsOf(`SELECT order_no FROM '${empty}' a RIGHT JOIN '${orders}' b USING (order_no)`)).toBe("x\ny");
});

test.each(["", "LEFT", "FULL"])("table.* has the USING column of each side of a %s JOIN", async (kind) => {
  const [left, right] = [write("asked.csv", ["id,path", "1,/a"]), write("owners.csv", ["owner,id", "ada,1"])];
  for (const table of [`'${right}'`, `(SELECT * FROM '${right}')`]) {
    const from = `FROM '${left}' r ${kind} JOIN ${table} k USING (id)`;
    expect(await rowsOf(`SELECT k.*, r.* ${from}`)).toBe(textOf([["ada", 1, 1, "/a"]]));
  }
});

test("an unqualified name that both logs have means what it did in 0.1", async () => {
  const [left, right] = [small("left", "id", "x"), small("right", "id", "y", "x")];
  expect(await rowsOf(`SELECT msg, _file FROM '${left}' JOIN '${right}' b USING (id)`)).toBe(`right 1,${left}`);
  const aliased = `FROM '${left}' a JOIN '${right}' b USING (id)`;
  expect(await rowsOf(`SELECT _file, b._file ${aliased}`)).toBe(`${left},${right}`);
  await expect(rowsOf(`SELECT msg ${aliased}`)).rejects.toThrow('several tables have a column "msg"');
});

describe("a lookup", () => {
  /** More than one batch, with NULLs, negative doubles, and strings that are empty or not ASCII. */
  const rows = Array.from({ length: 9000 }, (_, n) => ({
    part: n % 3,
    name: n === 1 ? "" : `größe-${Math.floor(n / 3)}`,
    ratio: n % 7 === 0 ? null : (n - 4500) / 4,
    odd: n % 5 === 0 ? null : n % 2 === 1,
    at: timeOf(n),
  }));
  const table = write(
    "table.json",
    rows.map((row) => JSON.stringify(row)),
  );
  const values = "ratio, odd, at, name";

  test.each([
    ["file", `'${table}'`],
    ["subquery", `(SELECT * FROM '${table}' LIMIT 10000)`],
    ["subquery that computes its columns in JavaScript", `(SELECT *, ln(part + 1) AS x FROM '${table}' LIMIT 10000)`],
  ])("in a %s has values of every type, by keys of every type", async (_kind, right) => {
    const joined = (on: string) =>
      rowsOf(`SELECT b.ratio, b.odd, b.at, b.name FROM (SELECT * FROM '${table}') a JOIN ${right} b ON ${on}`);
    const where = (condition: string) => rowsOf(`SELECT ${values} FROM '${table}' WHERE ${condition}`);
    expect(await joined("a.part = b.part AND a.name = b.name")).toBe(await where("true"));
    expect(await joined("a.ratio = b.ratio")).toBe(await where("ratio IS NOT NULL"));
    expect(await joined("a.at = b.at AND a.odd = b.odd AND b.part = 1")).toBe(
      await where("odd IS NOT NULL AND part = 1"),
    );
    const repeated = `SELECT count(*) FROM (SELECT * FROM '${table}') a JOIN ${right} b USING (name)`;
    expect(await rowsOf(repeated)).toBe(String(2999 * 9 + 4 + 1));
  });
});

test("a joined sum beyond 64 bits becomes a double", async () => {
  const log = write("wide.json", [
    '{"k":"a","v":9000000000000000000}',
    '{"k":"a","v":9000000000000000000}',
    '{"k":"b","v":5}',
  ]);
  const total = `SELECT DISTINCT s FROM '${log}' a CROSS JOIN (SELECT sum(v) AS s FROM '${log}') t`;
  expect(await rowsOf(total)).toBe("18000000000000000000");
  const byKey = `SELECT k, s FROM '${log}' a JOIN (SELECT k, sum(v) AS s FROM '${log}' GROUP BY k) t USING (k)`;
  expect(await rowsOf(byKey)).toBe("a,18000000000000000000\na,18000000000000000000\nb,5");
});

test("a canonical column needs a qualifier if both sides are logs", async () => {
  const [left, right] = [small("left", "id", "x"), small("right", "id", "y", "x")];
  const codes = write("ids.csv", ["id,name", "x,first"]);
  for (const name of ["_time", "_LEVEL", "_message"]) {
    const hint = `several tables have a column "${name}"; write a.${name} or b.${name}`;
    await expect(rowsOf(`SELECT ${name} FROM '${left}' a JOIN '${right}' b USING (id)`)).rejects.toThrow(hint);
  }
  const inCondition = `SELECT count(*) FROM '${webLog}' JOIN '${appLog}' b ON logs.id = b.id AND _level = 'info'`;
  await expect(rowsOf(inCondition)).rejects.toThrow("write logs._level or b._level");
  expect(await rowsOf(`SELECT a._message, b._message FROM '${left}' a JOIN '${right}' b USING (id)`)).toBe(
    "left 0,right 1",
  );
  expect(await rowsOf(`SELECT b.id FROM '${left}' a JOIN '${right}' b USING (_time) WHERE _time IS NOT NULL`)).toBe(
    "y",
  );
  expect(await rowsOf(`SELECT _message, name FROM '${left}' a JOIN '${codes}' b USING (id)`)).toBe("left 0,first");
});

test.each([
  ["text = id", "same small"],
  ["id <> text", "above fraction negative"],
  ["text > id", "above"],
  ["id > text", "fraction negative"],
  ["text BETWEEN id AND id", "same small"],
  ["id IN (SELECT text FROM LOG WHERE name <> 'small')", "same above"],
  ["text IN (id, 99)", "same small"],
  ["id NOT IN (text, 2)", "above negative"],
  ["text IS DISTINCT FROM id", "above fraction negative word"],
  ["nullif(id, text) IS NULL", "same small"],
  ["CASE text WHEN id THEN true END", "same small"],
  ["text IN (1234567890123456002, 2)", "above small"],
])("numeric strings and integers are compared exactly in %s", async (condition, names) => {
  const rows = [
    ["same", "1234567890123456001", "1234567890123456001"],
    ["above", "1234567890123456002", "1234567890123456001"],
    ["small", "2", "2"],
    ["fraction", "1.6", "2"],
    ["negative", "-1234567890123456002", "-1234567890123456001"],
    ["word", "n/a", "3"],
  ];
  const log = write(
    "ids.json",
    rows.map(([name, text, id]) => `{"name":"${name}","text":"${text}","id":${id}}`),
  );
  expect(await rowsOf(`SELECT name FROM '${log}' WHERE ${condition.replace("LOG", `'${log}'`)}`)).toBe(
    names.replaceAll(" ", "\n"),
  );
});

test("long IDs are compared exactly if one side has them as text", async () => {
  const [numbers, strings] = [join(directory, "numbers.json"), join(directory, "strings.json")];
  const ids = ["1234567890123456001", "1234567890123456002", "2"];
  writeFileSync(numbers, ids.map((id) => `{"id":${id}}\n`).join(""));
  writeFileSync(
    strings,
    [...ids, "1.5", "n/a"].map((id) => `{"time":"2026-03-02T10:00:00Z","msg":"m","id":"${id}"}\n`).join(""),
  );
  const rowsOf = async (sql: string) =>
    [...(await runLocalQuery({ sql, files: [], threads: 1 })).table.rows].flat().map(String);
  expect(await rowsOf(`SELECT a.id FROM '${strings}' a JOIN '${numbers}' b ON a.id = b.id`)).toEqual(ids);
  expect(await rowsOf(`SELECT b.id FROM '${numbers}' a JOIN '${strings}' b USING (id)`)).toEqual(ids);
  expect(await rowsOf(`SELECT id FROM '${strings}' WHERE id = ${ids[1]}`)).toEqual([ids[1]]);
  expect(await rowsOf(`SELECT id FROM '${strings}' WHERE id IN (${ids[0]}, 7)`)).toEqual([ids[0]]);
});

test.each([1, 32, 33])("A lookup in a table with %i different values finds those of each key", async (count) => {
  const planOf = (n: number): string | null => (n % 41 === 0 ? null : "p".repeat(n % count));
  const plans = new Map(app.slice(0, 6000).map(({ n }) => [`u${3 * n}`, planOf(n)]));
  const path = write(
    `plans-${count}.json`,
    [...plans].map(([user, plan]) => JSON.stringify({ user, plan })),
  );
  const sums = new Map<string | null, bigint>();
  for (const { n, id } of web) {
    const plan = id === null ? null : (plans.get(`u${n}`) ?? null);
    sums.set(plan, (sums.get(plan) ?? 0n) + BigInt(n));
  }
  const { table } = await query(
    `SELECT plan, sum(n) FROM logs LEFT JOIN '${path}' ON user = CASE WHEN id IS NOT NULL THEN 'u' || n END GROUP BY plan`,
  );
  expect(new Map(Array.from(table.rows, ([plan, sum]) => [plan, sum]))).toEqual(sums);
});

test("the _time of a joined table is an unknown column, with the reason", async () => {
  const path = write("shifts.csv", ["time,team", `${timeOf(0)},red`]);
  await expect(query(`SELECT team FROM logs AS a JOIN '${path}' AS b ON a._time = b._time`)).rejects.toThrow(
    'unknown column "b._time"; a table, a CSV file or a subquery has no _time',
  );
});
