/** Scenarios with keys and values that a sample lacks. */

import { gzipSync } from "node:zlib";
import { inCri, inDocker, jsonLines, LOGFMT_HEAD, late, request, type Scenario } from "./parity-scenario.js";

const EARLY_ERROR = jsonLines({ n: 1, error: "early" });

export const KEYS_IN_ONE_SAMPLE: readonly Scenario[] = [
  {
    name: "a late key takes precedence over an alias in a later select item and in GROUP BY",
    files: { "a.json": late({ n: 2, took: 7 }, { n: 2, took: 8 }) },
    sql: "SELECT n AS took, took + 1 AS next FROM '@/*' WHERE n = 2 GROUP BY n, took ORDER BY next",
    rows: [8, 9].map((next) => ({ took: 2, next })),
  },
  {
    name: "a key in the sample of one file is read from all other JSON and logfmt files",
    files: {
      "a.json": EARLY_ERROR,
      "b.json": late({ error: "json" }),
      "c.json.gz": gzipSync(late({ error: "gzip" })),
      "d.log": `${LOGFMT_HEAD}n=1 error=logfmt\n`,
      "e.log": inDocker(late({ error: "docker" })),
      "f.log": inCri(late({ error: "cri" })),
    },
    sql: "SELECT error FROM '@/*' WHERE error IS NOT NULL",
    rows: ["early", "json", "gzip", "logfmt", "docker", "cri"].map((error) => ({ error })),
  },
  {
    name: "a late key takes precedence over an alias, and an alias without a key still works",
    files: { "a.json": late({ n: 2, took: 7 }) },
    sql: "SELECT n * 2 AS twice, n AS took FROM '@/*' WHERE twice > 0 AND took = 7",
    rows: [{ twice: 4, took: 2 }],
    onStdin: true,
  },
  {
    name: "an aggregate of a late key can have the key's name",
    files: { "a.json": late({ took: 7 }) },
    sql: "SELECT max(took) AS took FROM '@/*'",
    rows: [{ took: 7 }],
  },
  {
    name: "a late value of another type widens the column",
    files: { "a.json": jsonLines({ took: 1 }), "b.json": late({ took: 2.5 }) },
    sql: "SELECT sum(took) AS total FROM '@/*'",
    rows: [{ total: 3.5 }],
  },
  {
    name: "a key that is null in the sample takes the type of its late values",
    files: { "a.json": jsonLines({ took: null }), "b.json": late({ took: 2 }, { took: 7 }) },
    sql: "SELECT sum(took) AS total FROM '@/*' WHERE took > 1",
    rows: [{ total: 9 }],
  },
  {
    name: "a dotted name matches nested and flat keys",
    files: {
      "a.json": jsonLines({ http: { res: { status: 1 } } }) + late({ "http.res.status": 2 }),
      "b.json": late({ http: { "res.status": 4 } }, { http: { res: { status: 8 } } }, { status: 16 }),
    },
    sql: `SELECT sum("http.res.status") AS total FROM '@/*'`,
    rows: [{ total: 15 }],
  },
  {
    name: "a field of an access log is also read from JSON",
    files: { "a.log": request(500), "b.json": late({ status: 500 }) },
    sql: "SELECT count(*) AS n FROM '@/*' WHERE status = 500",
    rows: [{ n: 2 }],
  },
  {
    name: "the spelling in the query is read too if the sample has another case or a synonym",
    files: {
      "a.json": jsonLines({ Error: "x", severity: "warn" }),
      "b.json": late({ error: "y", level: "info" }),
    },
    sql: "SELECT count(error) AS errors, count(level) AS levels FROM '@/*'",
    rows: [{ errors: 2, levels: 2 }],
  },
  {
    name: "keys that differ only in case stay separate if both are columns",
    files: { "a.json": jsonLines({ id: 1, ID: 10 }), "b.json": late({ id: 2 }, { ID: 20 }) },
    sql: `SELECT sum(id) AS small, sum("ID") AS large FROM '@/*'`,
    rows: [{ small: 3, large: 30 }],
  },
  {
    name: "--since reads a time key that only one sample has",
    files: { "a.json": jsonLines({ time: "2026-03-01T10:00:00Z" }), "b.json": late({ time: "2026-03-01T11:00:00Z" }) },
    sql: "SELECT count(*) AS n FROM '@/*'",
    flags: ["--since", "2026-03-01"],
    rows: [{ n: 2 }],
    stderr: /exclude lines without a time: no time column was detected in b\.json/,
  },
];

export const KEYS_IN_NO_SAMPLE: readonly Scenario[] = [
  {
    name: "keys in no sample are found in WHERE, GROUP BY and subqueries",
    files: { "a.json": late({ user: "ada", took: 3 }, { user: "bob", took: 4.5 }, { banned: "bob" }) },
    sql: `SELECT user, sum(logs.took) AS total FROM '@/*' WHERE user IN (SELECT banned FROM '@/*') GROUP BY user`,
    rows: [{ user: "bob", total: 4.5 }],
    onStdin: true,
  },
  {
    name: "a late key is found in a compressed container log",
    files: { "a.log.gz": gzipSync(inDocker(late({ err: { code: 7 } }))) },
    sql: `SELECT max("err.code") AS code FROM '@/*'`,
    rows: [{ code: 7 }],
  },
  {
    name: "a late logfmt key is found",
    files: { "a.log": `${LOGFMT_HEAD}retries=3\n` },
    sql: "SELECT sum(retries) AS n FROM '@/*'",
    rows: [{ n: 3 }],
    onStdin: true,
  },
  {
    name: "a late key is found after nested keys and objects of the same name",
    files: { "a.json": late({ user: { id: 1 } }, { id: { part: 2 } }, { id: 4 }) },
    sql: "SELECT sum(id) AS total FROM '@/*'",
    rows: [{ total: 4 }],
    stderr: /1 value of id does not fit its type/,
  },
  {
    name: "a late key is found in another case, or with only null values",
    files: { "a.json": late({ traceId: "t1" }, { parent: null }) },
    sql: "SELECT max(traceid) AS trace, count(parent) AS parents FROM '@/*'",
    rows: [{ trace: "t1", parents: 0 }],
  },
  {
    name: "a late key is found even if the filter excludes its records",
    files: { "a.json": late({ n: 2, stack: "s" }) },
    sql: "SELECT stack FROM '@/*' WHERE n = 1 LIMIT 1",
    rows: [{ stack: null }],
  },
  {
    name: "a key beyond the first thousand is found",
    files: { "a.json": jsonLines(...Array.from({ length: 1200 }, (_, key) => ({ [`k${key}`]: key }))) },
    sql: "SELECT sum(k1199) AS total FROM '@/*'",
    rows: [{ total: 1199 }],
  },
  {
    name: "a key that exists nowhere is a usage error",
    files: { "a.json": late({ user: { error: "nested" } }) },
    sql: "SELECT count(error) FROM '@/*'",
    code: 2,
    stderr: /^logmr: unknown column "error"/,
    onStdin: true,
  },
  {
    name: "a query that does not fit the type of a late key is a usage error",
    files: { "a.json": late({ user: "ada" }) },
    sql: "SELECT sum(user) FROM '@/*'",
    code: 2,
    stderr: /^logmr: sum/,
  },
];

export const VALUES_IN_NO_SAMPLE: readonly Scenario[] = [
  {
    name: "a comparison of sampled integers with text finds that text",
    files: { "a.json": late({ n: "E_X" }) },
    sql: "SELECT count(*) AS c FROM '@/*' WHERE n = 'E_X' OR n LIKE 'E%'",
    rows: [{ c: 1 }],
  },
  {
    name: "a comparison of integers with text shows the cast",
    files: { "a.json": late({ n: 7 }) },
    sql: "SELECT count(*) AS c FROM '@/*' WHERE n = 'E_X'",
    code: 2,
    stderr: /'E_X' is not an integer; if the column also has text, write n::text instead of n\n/,
  },
  {
    name: "the cast finds text among sampled integers",
    files: { "a.json": late({ n: "E_X" }) },
    sql: "SELECT count(*) AS c FROM '@/*' WHERE n::text = 'E_X'",
    rows: [{ c: 1 }],
  },
  {
    name: "a comparison of numeric levels with a name suggests _level",
    files: { "a.json": jsonLines({ level: 50, msg: "down" }) },
    sql: "SELECT count(*) AS c FROM '@/*' WHERE level = 'error'",
    code: 2,
    stderr: /_level has the names of the levels/,
  },
];
