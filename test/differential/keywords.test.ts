/** Puts each of DuckDB's keywords wherever logmr could take it for an alias, or parse and drop it. */

import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { packageRoot } from "../../src/base/package-root.js";
import { runLocalQuery } from "../../src/client/local/local-query.js";
import { parseStatement, QueryError } from "../../src/engine/front/sql.js";
import { differenceOf } from "./compare-tables.js";
import { DuckDb, installedDuckDb } from "./duckdb.js";
import { SHOP_LOG } from "./shop-log.js";

const CODES = "(SELECT status AS code FROM logs WHERE status < 400)";
const GROUPS = "(SELECT status, count(*) AS n FROM logs GROUP BY 1)";
const EXPRESSIONS = [
  ...[
    "§ status",
    "status §",
    "status § 1",
    "url § 'a'",
    "url § url",
    "'1' §",
    "1 §",
    "§ '1'",
    "count(*) §",
    "count(§ status)",
  ],
  ...[
    "count(status §)",
    "status::int §",
    "status::double §",
    "url::varchar §",
    "time::timestamp §",
    "time + INTERVAL 2 §",
  ],
  ...[
    "time + INTERVAL '2' DAY §",

    "status IS §",
    "status IS NULL §",
    "trim(§ '/' FROM url)",
  ],
  ...[
    "count(*) OVER (§)",
    "count(*) OVER () §",
    "count(*) OVER (ORDER BY status §)",
    "count(*) FILTER (§ status > 200)",
  ],
  ...["count(*) OVER (ORDER BY status § 1 PRECEDING)", "status = § (200)"],
];
const SOURCES = [
  ...[
    "§ logs",
    "logs §",
    `${CODES} §`,
    `${CODES} § (code)`,
    `logs JOIN ${CODES} § ON status = code`,
    `logs JOIN ${CODES} §`,
  ],
  ...["§", "l §", "AS §", "§ LEFT", "§ INNER", "LEFT §", "§ ANTI"].map(
    (words) => `logs ${words} JOIN ${CODES} c ON status >= code + 150`,
  ),
  ...[
    `${GROUPS} § JOIN ${GROUPS} g USING (status)`,
    `logs § JOIN ${CODES} c`,
    "logs GROUP BY § status",
    "logs GROUP BY status §",
  ],
];
const TEMPLATES = [
  ...EXPRESSIONS.map((expression) => `SELECT ${expression} FROM logs ORDER BY 1`),
  ...SOURCES.map((source) => `SELECT count(*) FROM ${source} ORDER BY 1`),
  ...["§, url", "NULLS §", "LIMIT §", "LIMIT 2 §", "OFFSET 2 §"].map(
    (tail) => `SELECT url FROM logs ORDER BY url ${tail}`,
  ),
  ...["§", "UNION §"].map((words) => `SELECT status FROM logs ${words} ${CODES} ORDER BY 1`),
  ...["§ t AS", "t AS §"].map((words) => `WITH ${words} ${CODES} SELECT count(*) FROM t`),
];

const files = [join(packageRoot(), "test/query-cases/inputs/shop.log")];
const rowsOf = async (sql: string) => (await runLocalQuery({ sql, files, format: "combined", threads: 1 })).table.rows;

/** Returns undefined if logmr refuses the query. */
async function unlessRefused<Result>(run: () => Result | Promise<Result>): Promise<Result | undefined> {
  try {
    return await run();
  } catch (error) {
    if (error instanceof QueryError) return undefined;
    throw error;
  }
}

describe.skipIf(installedDuckDb() === undefined)("Each keyword (skipped without DuckDB)", () => {
  let judge: DuckDb;
  let keywords: readonly string[];
  beforeAll(async () => {
    judge = await DuckDb.open();
    await judge.load(SHOP_LOG);
    keywords = (await judge.query("SELECT upper(keyword_name) FROM duckdb_keywords()")).flat().map(String);
    expect(keywords.length).toBeGreaterThan(400);
  });
  afterAll(() => judge.close());

  test.each(TEMPLATES)("takes effect or is refused in %s", async (template) => {
    const problems: string[] = [];
    for (const keyword of keywords) {
      const sql = template.replace("§", keyword);
      if ((await unlessRefused(() => parseStatement(sql))) === undefined) continue;
      const tree = String(await judge.query(`SELECT json_serialize_sql('${sql.replaceAll("'", "''")}')::VARCHAR`));
      // The word has no meaning here if DuckDB rejects it, or takes it for a name too.
      if (JSON.parse(tree).error || tree.includes(`"alias":"${keyword}"`)) continue;
      const ours = await unlessRefused(() => rowsOf(sql));
      const problem = ours && (await judge.query(sql).then((theirs) => differenceOf(ours, theirs, [0]), String));
      if (problem !== undefined) problems.push(`${keyword}: ${problem.slice(0, 100)}`);
    }
    expect(problems).toEqual([]);
  });
});

test.each(["anti", "semi", "asof", "positional", "any"])("%s still works as a name", async (word) => {
  expect(await rowsOf(`SELECT max(${word}) ${word} FROM (SELECT status ${word} FROM logs ${word}) ${word}`)).toEqual([
    [500n],
  ]);
  expect(await rowsOf(`SELECT count(*) FROM logs ${word} JOIN ${CODES} c ON ${word}.status = code`)).toEqual([[10n]]);
  expect(await rowsOf(`SELECT count(*) FROM logs AS ${word} JOIN ${CODES} c ON status = code`)).toEqual([[10n]]);
  expect(await rowsOf(`SELECT count(*) FROM logs ANTI JOIN ${CODES} ${word} ON status = ${word}.code`)).toEqual([[4n]]);
});

test.each([
  [`SELECT 1 FROM logs ASOF JOIN ${CODES} c ON status = code`, "ASOF JOIN needs one inequality"],
  [`SELECT 1 FROM logs l ASOF FULL JOIN ${CODES} c ON status >= code`, "ASOF JOIN is not supported"],
  [`SELECT 1 FROM logs ANTI LEFT JOIN ${CODES} c ON status = code`, "write ANTI JOIN"],
  [`SELECT 1 FROM logs AS LEFT JOIN ${CODES} c ON status = code`, "expected a name after AS"],
  [`SELECT code FROM logs SEMI JOIN ${CODES} c ON status = code`, 'unknown column "code"'],
  [`SELECT 1 FROM logs JOIN ${CODES} c USING`, "expected the columns of USING"],
  [`WITH t AS NOT ${CODES} FROM t`, 'expected "("'],
  ["SELECT lower(url ORDER BY time)", "does not accept ORDER BY"],
  ["SELECT first_value(url ORDER BY bytes) OVER ()", "move it into OVER"],
  ["SELECT max_by(url, status ORDER BY bytes)", "remove ORDER BY"],
  ["SELECT list(DISTINCT url ORDER BY bytes)", "ordered by its argument"],
  ["SELECT strftime('%H', time, 'CET')", "takes 2 arguments"],
  ["SELECT rank() OVER w WINDOW w AS (), w AS (ORDER BY url)", "defined twice"],
  ["SELECT rank() OVER (w PARTITION BY url) WINDOW w AS (PARTITION BY status)", "already has PARTITION BY"],
])("no part of %s is dropped", (sql, message) => expect(rowsOf(sql)).rejects.toThrow(message));

test("PARTITION BY extends a named window", async () => {
  expect(await rowsOf("SELECT count(*) OVER (w PARTITION BY status) WINDOW w AS () LIMIT 1")).toEqual([[3n]]);
});
