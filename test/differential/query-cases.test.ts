/**
 * Validates the expected tables in `test/query-cases` against DuckDB. Cases where DuckDB intentionally differs, or
 * lacks the feature, are listed with the reason.
 */

import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { packageRoot } from "../../src/base/package-root.js";
import { runLocalQuery } from "../../src/client/local/local-query.js";
import { differenceOf } from "./compare-tables.js";
import { DuckDb, installedDuckDb } from "./duckdb.js";
import type { Cell } from "./generated-log.js";
import { SHOP_LOG } from "./shop-log.js";

const FOLDER = join(packageRoot(), "test/query-cases");
const MISSING = installedDuckDb() === undefined ? " (skipped: DuckDB is not installed)" : "";
const ROUNDING = 1e-9;

interface QueryCase {
  readonly title: string;
  readonly sql: string;
}

const CASES: readonly QueryCase[] = readdirSync(FOLDER)
  .filter((name) => name.endsWith(".sql"))
  .map((name) => readFileSync(join(FOLDER, name), "utf8"))
  .filter((text) => text.includes("inputs/shop.log"))
  .flatMap((text) => text.split(/\n\n+/))
  .filter((block) => block.includes("\n----\n") && !block.includes("\n----\nerror "))
  .map((block) => {
    const [title = "", ...sql] = (block.split("\n----\n")[0] ?? "").split("\n");
    return { title: title.replace(/^-- /, ""), sql: sql.join("\n") };
  });

/** FROM is optional in logmr. */
function withFrom(sql: string): string {
  if (/\bFROM (?:logs\b|\(VALUES)/i.test(sql)) return sql;
  const clause = /\s(?:WHERE|GROUP BY|HAVING|ORDER BY|LIMIT|OFFSET)\s/g;
  const outside = sql.replaceAll(/'[^']*'|\(WHERE/g, (text) => "x".repeat(text.length));
  const at = clause.exec(outside)?.index ?? sql.length;
  return `${sql.slice(0, at)} FROM logs${sql.slice(at)}`;
}

/** Sorts the rows, since DuckDB guarantees no order. */
const inOrder = (rows: readonly (readonly Cell[])[]): readonly (readonly Cell[])[] =>
  rows.toSorted((left, right) => (textOf(left) < textOf(right) ? -1 : 1));
const textOf = (row: readonly Cell[]): string => row.map((cell) => (cell === null ? "NULL" : String(cell))).join("|");

/** Titles of the cases where DuckDB differs or fails, with the reason. */
const KNOWN: ReadonlyMap<string, string> = new Map([
  ["Without rows, distinct counts are 0 and other aggregates are NULL.", "p99 is ours"],
  ["A histogram is a JSON object ordered by value.", "a histogram is a MAP there"],
  ["Approximate quantiles are within one percent of the value.", "the estimates differ"],
  ['With COLLATE "C", ILIKE ignores the case of ASCII letters only.', "its ILIKE folds all letters in any collation"],
  ["Named percentiles are exact.", "p50 and p99 are ours"],
  ["A named percentile is also a window function.", "p99 is ours"],
  ["A regular expression matches anywhere in the text.", "~ matches all of the text there"],
  ["A regular expression filters and groups.", "~ matches all of the text there"],
  ["A pattern with non-ASCII bytes.", "~ matches all of the text there"],
  ["Buckets before and after an origin.", "date_bin is PostgreSQL's"],
  ["A regular expression that ignores case.", "~* is PostgreSQL's"],
  [
    "ASOF JOIN chooses the closest row before WHERE applies, and the last of equally close ones.",
    "any of them matches there",
  ],
  ["ANY and ALL of a column are NULL if only a NULL could match.", "text is no list there"],
  ["Conversions from text.", "a text that does not convert is an error there"],
  ["Text as timestamps.", "a text that does not convert is an error there"],
  ["Numbers.", "the root of -1 is an error there"],
  ["Parts of URLs.", "url_host is ours"],
  ["Routes without the IDs in their URLs.", "url_route is ours"],
  ["Messages without their variable parts.", "message_template is ours"],
  ["Ordered string aggregation.", "string_agg takes text alone there, and a list is no JSON"],
  ["Local times, and back.", "the time of the log has a zone here, and none there"],
  ["Networks of addresses.", "ip_prefix is ours"],
  ["An IPv4 client of a server that listens on IPv6.", "ip_prefix is ours"],
  ["Countries of addresses.", "country is ours"],
  ["The kinds of sensitive values.", "sensitive_kinds is ours"],
  ["User agents.", "is_bot is ours"],
  ["Names of programs.", "ua_bot is ours"],
  ["Status classes.", "status_class is ours"],
  ["The whole line and its file.", "_raw and _file are ours"],
  [
    "count_if counts the rows that match a condition, and if() chooses by one.",
    "count_if of nothing but NULLs is NULL there",
  ],
  ["A key that is the same for a whole file leaves the filtered rows as they are.", "_file is ours"],
  ["Unparsed lines.", "unparsed() is ours"],
  ["Unparsed lines are filtered, grouped and counted like others.", "unparsed() is ours"],
]);

describe("the cases where DuckDB differs", () => {
  it("all exist", () => {
    const titles = new Set(CASES.map(({ title }) => title));
    expect([...KNOWN.keys()].filter((title) => !titles.has(title))).toEqual([]);
  });
});

describe.skipIf(MISSING !== "")(`the expected tables of the query cases${MISSING}`, () => {
  let judge: DuckDb;
  beforeAll(async () => {
    judge = await DuckDb.open();
    await judge.load(SHOP_LOG);
    await judge.query("ALTER TABLE logs DROP COLUMN rownum");
  });
  afterAll(() => judge.close());

  it.each(CASES)("$title", async ({ title, sql }) => {
    const file = join(FOLDER, "inputs/shop.log");
    const { table } = await runLocalQuery({ sql, files: [file], format: "combined", threads: 1 });
    let problem: string | undefined;
    try {
      const theirs = await judge.query(withFrom(sql));
      problem = differenceOf(
        inOrder(table.rows),
        inOrder(theirs),
        table.columns.map(() => ROUNDING),
      );
    } catch (error) {
      problem = String(error).split("\n")[0];
    }
    if (KNOWN.has(title)) expect(problem, `equal after all: ${KNOWN.get(title)}`).toBeDefined();
    else expect(problem).toBeUndefined();
  });
});
