/** Scenarios with nested values, series and durations. */

import { inDocker, jsonLines, late, type Scenario } from "./parity-scenario.js";

const ORDERS = jsonLines(
  { time: "2026-03-28T10:00:00Z", id: 1, user: { name: "ada" }, tags: ["b", "a", "b"], items: [{ n: 2 }, { n: 1 }] },
  { time: "2026-03-30T12:30:00Z", id: 2, user: { name: "eve" }, tags: [], items: [{ n: 5 }] },
);
const files = { "a.json": ORDERS };
const LONG = { "a.json": jsonLines({ list: Array.from({ length: 20_000 }, (_, n) => n) }) };
const THOUSAND = { "a.json": jsonLines({ list: Array.from({ length: 1000 }, (_, index) => index) }) };
const MIXED = { "a.json": jsonLines({ r: { n: 1 } }, { r: [{ n: 2 }, { n: 3 }] }) };

export const NESTED_VALUES: readonly Scenario[] = [
  {
    name: "unnest keeps equal elements, in order",
    files,
    sql: "SELECT user.name, unnest(tags) AS tag FROM '@/*'",
    rows: ["b", "a", "b"].map((tag) => ({ "user.name": "ada", tag })),
    onStdin: true,
  },
  {
    name: "LIMIT counts elements",
    files: LONG,
    sql: "SELECT unnest(list) AS n FROM '@/*' LIMIT 2 OFFSET 8191",
    rows: [{ n: 8191 }, { n: 8192 }],
  },
  {
    name: "a list can be longer than a batch",
    files: LONG,
    sql: "SELECT sum(n) AS sum, last(n) AS last FROM '@/*', unnest(list) AS t(n)",
    rows: [{ sum: 199_990_000, last: 19_999 }],
  },
  {
    name: "a late fraction makes all elements numbers",
    files: { "a.json": jsonLines({ list: [1] }).repeat(20_000) + jsonLines({ list: [0.5] }) },
    sql: "SELECT sum(list[1]) AS n FROM '@/*'",
    rows: [{ n: 20_000.5 }],
    onStdin: true,
  },
  {
    name: "a late second value makes a name a list",
    files: {
      "a.json": jsonLines({ id: 1, to: [{ k: "a" }] }).repeat(99) + jsonLines({ id: 2, to: [{ k: "a" }, { k: "b" }] }),
    },
    sql: "SELECT count(*) AS n FROM '@/*' WHERE to.k = 'b'",
    rows: [{ n: 1 }],
  },
  {
    name: "a late word makes the elements of all rows text",
    files: { "a.json": jsonLines({ list: [1] }).repeat(99) + jsonLines({ list: ["x"] }) },
    sql: "SELECT list[1] AS n FROM '@/*' LIMIT 1",
    rows: [{ n: "1" }],
  },
  {
    name: "len of the list aggregate counts its elements",
    files,
    sql: "SELECT len(list(id)) AS n FROM '@/*'",
    rows: [{ n: 2 }],
  },
  {
    name: "an operator applies to each of several values",
    files,
    sql: "SELECT sum(items.n * id) AS n FROM '@/*' WHERE abs(items.n) > 1",
    rows: [{ n: 13 }],
  },
  {
    name: "the hint for a joined column names it",
    files: { ...files, "b.csv": "id;budget\n1;1250,5\n2;20,25\n" },
    sql: "SELECT sum(budget) FROM '@/a.json' JOIN '@/b.csv' USING (id)",
    code: 2,
    stderr: /replace\(budget,/,
  },
  {
    name: "a condition can keep the combinations within the limit",
    files: THOUSAND,
    sql: "SELECT count(*) AS n FROM '@/*', unnest(list) WITH ORDINALITY a(x, i), unnest(list) b, unnest(list) c WHERE i = 1",
    rows: [{ n: 1_000_000 }],
  },
  {
    name: "a dotted name reads objects and arrays under one key",
    files: MIXED,
    sql: "SELECT sum(r.n) AS n FROM '@/*'",
    rows: [{ n: 6 }],
  },
  {
    name: "arrays under the key of an object have a note if one value is needed",
    files: MIXED,
    sql: "SELECT count(DISTINCT r.n) AS n FROM '@/*'",
    rows: [{ n: 1 }],
    stderr: /use x.n FROM logs, unnest\(r\) AS t\(x\)/,
  },
  {
    name: "objects and arrays under one key are unnested",
    files: MIXED,
    sql: "SELECT sum(x.n) AS n FROM '@/*', unnest(r) AS t(x)",
    rows: [{ n: 6 }],
  },
  {
    name: "too many lists are refused",
    files: LONG,
    sql: "SELECT count(*) FROM '@/*', unnest(list) a, unnest(list) b, unnest(list) c, unnest(list) d, unnest(list) e, unnest(list) f, unnest(list) g, unnest(list) h, unnest(list) i",
    code: 2,
    stderr: /at most 8 lists/,
  },
  {
    name: "long IDs in arrays stay exact",
    files: { "a.json": '{"ids":[9007199254740993,9007199254740992]}\n' },
    sql: "SELECT ids[1] - ids[2] AS n, list_contains(ids, 9007199254740994) AS has FROM '@/*'",
    rows: [{ n: 1, has: false }],
  },
  {
    name: "a name through an array has all values, in any kind of log",
    files: {
      "a.json": late({ items: [{ n: 10 }, { n: 20 }] }),
      "b.log": inDocker(ORDERS),
      "c.log": '[2026-03-02 10:15:30] shop.INFO: Paid {"items":[{"n":100},{"n":200}]} []\n',
    },
    sql: "SELECT sum(items.n) AS sum, count(items.n) AS n, count_if(items.n = 2) AS twos FROM '@/*'",
    rows: [{ sum: 338, n: 7, twos: 1 }],
  },
  {
    name: "single values in arrays are a plain column",
    files: { "a.json": jsonLines({ id: 1, items: [{ n: 5 }] }, { id: 2, items: [] }) },
    sql: `SELECT max("items.n") + 1 AS n FROM '@/*'`,
    rows: [{ n: 6 }],
  },
  {
    name: "a join matches any of several values",
    files,
    sql: "SELECT id, k FROM '@/*' JOIN range(3) AS r(k) ON items.n = k",
    rows: [
      { id: 1, k: 1 },
      { id: 1, k: 2 },
    ],
  },
  {
    name: "an aggregate that cannot take several values has a rewrite",
    files,
    sql: "SELECT median(items.n) FROM '@/*'",
    code: 2,
    stderr: /write median\(x\) FROM logs, unnest\(items.n\)/,
  },
  {
    name: "nested names pass through a CTE",
    files,
    sql: "WITH t AS (FROM '@/*') SELECT max(user ->> 'name') AS name, sum(items.n) AS n FROM t",
    rows: [{ name: "eve", n: 8 }],
  },
  {
    name: "an object is read where the sample has only null",
    files: { "a.json": jsonLines({ n: 1, reply: null }) + late({ reply: { code: 7 } }) },
    sql: "SELECT count(*) AS n FROM '@/*' WHERE reply ->> 'code' = 7",
    rows: [{ n: 1 }],
  },
  {
    name: "len of an array counts its elements",
    files,
    sql: "SELECT max(len(tags)) AS n FROM '@/*'",
    rows: [{ n: 3 }],
  },
  { name: "len of a string has no note", files, sql: "SELECT min(len(user.name)) AS n FROM '@/*'", rows: [{ n: 3 }] },
  {
    name: "a series of days follows daylight saving time",
    files,
    flags: ["--tz", "Europe/Berlin"],
    sql: "SELECT day(d) AS day, count(id) AS n FROM generate_series(DATE '2026-03-28', DATE '2026-03-30', INTERVAL 1 DAY) AS s(d) LEFT JOIN '@/*' ON d = date_trunc('day', time) GROUP BY 1",
    rows: [1, 0, 1].map((n, index) => ({ day: 28 + index, n })),
  },
  {
    name: "a long series is refused",
    files,
    sql: "SELECT count(*) FROM '@/*', range(1000000000000)",
    code: 2,
    stderr: /more than 600000 rows/,
  },
  {
    name: "durations are results",
    files,
    sql: "SELECT max(time) - min(time) AS span, avg(time - date_trunc('day', time)) AS mean FROM read_json_auto('@/*')",
    rows: [{ span: "2 days 02:30:00", mean: "11:15:00" }],
  },
  {
    name: "NOT EXISTS refers to the enclosing query",
    files,
    sql: "SELECT id FROM '@/*' a WHERE NOT EXISTS (FROM '@/*' b WHERE b.id = a.id + 1)",
    rows: [{ id: 2 }],
  },
  {
    name: "a conversion from UTC has a note",
    files,
    sql: "SELECT hour(min(time) AT TIME ZONE 'UTC' AT TIME ZONE 'Europe/Berlin') AS h FROM '@/*'",
    rows: [{ h: 9 }],
    stderr: /reverses the next conversion/,
  },
  {
    name: "a value that does not convert in a select list has a note",
    files: { "a.csv": "k,price\na,1'250.5\nb,2.5\nc,3.5\n" },
    sql: "SELECT price * 2 AS n FROM '@/*'",
    rows: [{ n: null }, { n: 5 }, { n: 7 }],
    stderr: /1 value.* does not fit/,
  },
];
