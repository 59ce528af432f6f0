/** Every function and aggregate over a name that passes through an array agrees with `unnest`, or is refused. */

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, describe, expect, test } from "vitest";
import { runLocalQuery } from "../../../src/client/local/local-query.js";
import { QueryError } from "../../../src/engine/errors/query-error.js";
import { ScalarError } from "../../../src/engine/errors/scalar-error.js";
import { AGGREGATE_NAMES } from "../../../src/engine/functions/aggregate-catalog.js";
import { CALLABLE_FUNCTIONS, scalarFunction } from "../../../src/engine/functions/catalog.js";
import { removeDirectory, temporaryDirectory } from "../../support/directories.js";

const directory = temporaryDirectory("arrays");
afterAll(() => removeDirectory(directory));

const FULL = { s: "Ab", n: 3, x: 2.5, ok: true, at: "2026-03-02T10:00:00Z", q: "2s", in: { n: 1 } };
const OTHER = { s: "c,d", n: 10, x: -0.25, ok: false, at: "2025-01-31T23:00:00Z", q: "n/a", in: { n: 4 } };
const LOGS = {
  "several values": [[FULL, OTHER, {}], [{ n: 1, s: null }, FULL], [OTHER], [{}, {}]],
  "one value among several elements": [[FULL, {}], [{ s: null, n: null }, OTHER], [FULL]],
  "single elements": [[FULL], [OTHER], [{}]],
};

const AGGREGATES = [
  ...["bool_and(@ok)", "bool_or(@ok)", "bool_and(NOT @ok)", "bool_or(NOT @ok)", "bool_and(@n > 1)", "bool_and(@n < 5)"],
  ...["bool_or(@ok AND @n > 5)", "bool_and(@ok OR @n > 5)", "bool_or(@n IS NULL)", "bool_and(@s IS NOT NULL)"],
  ...["bool_and(coalesce(@ok, false))", "bool_and(@in.n < 3)", "avg(coalesce(@n, 0))", "avg(coalesce(@x, 0))"],
  ...["avg(coalesce(@in.n, 0))", "avg(coalesce(@n, @x, 1))", "count(coalesce(@s, '-'))", "count(concat(@s, 'x'))"],
  ...[
    "min(coalesce(@n, 0))",
    "max(coalesce(@x, 7))",
    "sum(greatest(@n, 2))",
    "sum(least(@x, 1))",
    "count(nullif(@n, 3))",
  ],
  ...["sum(CASE WHEN @n > 5 THEN @x END)", "avg(CASE WHEN @ok THEN 1 ELSE 0 END)", "sum(if(@in.n = 1, @n, 0))"],
  ...[
    "avg(CASE WHEN @n IS NULL THEN 0 ELSE @n END)",
    "avg(coalesce(@n * 2, 1) + 1)",
    "sum(greatest(@n, @in.n, 4))",
    "sum(greatest(@n, @x))",
    "sum(@in.n * @n)",
    "sum(coalesce(@x, @n) * 2)",
    "avg(@q)",
    "sum(@q)",
  ],
];

function logOf(name, records) {
  const path = join(directory, `${name}.json`);
  writeFileSync(path, records.map((items, id) => `${JSON.stringify({ id, items })}\n`).join(""));
  return async (sql) => [...(await runLocalQuery({ sql, files: [path], threads: 1 })).table.rows];
}

const orRefusal = (rows) =>
  rows.catch((error) =>
    error instanceof QueryError || error instanceof ScalarError ? undefined : Promise.reject(error),
  );
const direct = (expression) => expression.replaceAll("@", "items.");
const unnested = (expression) => `${expression.replaceAll("@", "i.")} FROM logs, unnest(items) AS t(i)`;
const plain = (value) => (value !== null && value !== "" && !Number.isNaN(Number(value)) ? Number(value) : value);

describe.each(Object.entries(LOGS))("With %s", (name, records) => {
  const run = logOf(name, records);

  test.each(AGGREGATES)("%s equals the result after unnest", async (aggregate) => {
    const [[wanted]] = await run(`SELECT ${unnested(aggregate)}`);
    expect((await run(`SELECT ${direct(aggregate)}`)).flat().map(plain)).toEqual([plain(wanted)]);
  });

  // These return the values of one record, or one entry per record.
  const perRecord = ["first", "last", "any_value", "list", "min_by", "max_by"];

  test("every aggregate equals the result after unnest, or is refused", async () => {
    for (const aggregate of AGGREGATE_NAMES.filter((one) => !perRecord.includes(one))) {
      for (const argument of ["@n", "@s", "coalesce(@x, 1)", "@n, 0.5", "DISTINCT @n"]) {
        const call = `${aggregate}(${argument})`;
        const rows = await orRefusal(run(`SELECT ${direct(call)}`));
        const wanted = rows && (await orRefusal(run(`SELECT ${unnested(call)}`)));
        if (wanted !== undefined) expect(rows.flat().map(plain), call).toEqual(wanted.flat().map(plain));
      }
    }
  });

  test("every scalar function has the values that it has after unnest, or is refused", async () => {
    const keys = { string: "@s", i64: "@n", f64: "@x", bool: "@ok", timestamp: "@at::timestamp" };
    const constants = { string: "'b'", i64: "2", f64: "1.5", bool: "true", timestamp: "TIMESTAMP '2026-01-01'" };
    let compared = 0;
    for (const scalar of CALLABLE_FUNCTIONS.filter((one) => !/^(?:list|array|json)_|split|_all$|^pi$/.test(one))) {
      const { rule } = scalarFunction(scalar);
      const same = rule.among?.[0] ?? "string";
      const types = rule.kind === "same" ? Array(Math.min(rule.max, Math.max(2, rule.min))).fill(same) : rule.types;
      const call = `${scalar}(${types.map((type, at) => (at === 0 ? keys : constants)[type]).join()})`;
      const wanted = await orRefusal(run(`SELECT ${unnested(`id, (${call})::varchar, typeof(${call})`)}`));
      const rows = wanted && (await orRefusal(run(`SELECT (${direct(call)})::varchar`)));
      if (rows === undefined) continue;
      compared += 1;
      for (const [id, [text]] of rows.entries()) {
        const values = wanted.flatMap(([record, value]) => (Number(record) === id && value !== null ? value : []));
        if (wanted[0][2] === "BOOLEAN") expect.soft(text === "true", call).toBe(values.includes("true"));
        else {
          const found = text === null ? [] : values.length > 1 ? [JSON.parse(text)].flat() : [text];
          expect.soft(found.map(plain), call).toEqual(values.map(plain));
        }
      }
    }
    expect(compared).toBeGreaterThan(70);
  });
});

const run = logOf("shapes", [
  [{ n: 1, flags: [true, false], parts: [{ n: 2 }, {}] }, { flags: [true] }],
  [{ n: 5, flags: [true], parts: [{ n: 4 }] }, null],
]);

test.each([
  ["SELECT bool_and(items.flags), bool_or(NOT items.flags)", [false, true]],
  ["SELECT avg(coalesce(items.parts.n, 0)), avg(coalesce(items.n, 0))", [2, 1.5]],
  ["SELECT coalesce(items.n, 0)", ["[1,0]", "[5,0]"]],
  ["SELECT coalesce(items.n, 0) AS n WHERE n + id = 1", ["[1,0]", "[5,0]"]],
  ["SELECT id WHERE items.flags IS FALSE", [0n]],
  ["SELECT count_if(items.flags)", [2n]],
  ["SELECT bool_and(flags) FROM (SELECT items.flags AS flags FROM logs LIMIT 9)", [false]],
  ["SELECT bool_and(items.flags) OVER (ORDER BY id DESC) ORDER BY id", [false, true]],
  ["SELECT coalesce(items.n, 0) GROUP BY items.n ORDER BY 1", [1n, 5n]],
  ["SELECT sum(coalesce(items.n, 0) / list_sum(items.n))", [2]],
])("%s has the right values", async (sql, values) => {
  expect((await run(sql)).flat()).toEqual(values);
});

test("bool_and refuses the keys of different arrays", async () => {
  await expect(run("SELECT bool_and(items.n > 0 AND items.flags)")).rejects.toThrow(/one bool_and for each array/);
});

test("an expression over elements is valid in a time range without records", async () => {
  const path = join(directory, "quiet.json");
  writeFileSync(path, '{"ts":"2026-03-02T10:00:00Z","items":[{"ok":true,"n":1},{"ok":false,"n":2}]}\n'.repeat(2));
  const sql = "SELECT sum(coalesce(CASE WHEN items.ok THEN items.n END, 5))";
  const { table } = await runLocalQuery({ sql, files: [path], threads: 1, sinceMs: Date.parse("2026-04-01") });
  expect([...table.rows]).toEqual([[null]]);
});
