/** Random queries over list-log.ts: nested values, series, correlated EXISTS and durations. Both engines get the same text. */

import { sqlString } from "../../src/base/sql-text.js";
import type { RandomStream } from "../support/random-stream.js";
import type { GeneratedQuery } from "./generated-query.js";
import { LIST_WORDS } from "./list-log.js";

/** Each `<name>` expands to one of its alternatives. */
const RULES: Readonly<Record<string, readonly string[]>> = {
  word: LIST_WORDS.map(sqlString),
  index: ["1", "2", "3", "-1", "-2", "id % 4", "id % 7 - 3"],
  small: ["0", "1", "2", "5"],
  op: ["=", "!=", ">", ">=", "<="],
  not: ["", "NOT"],
  way: ["", "DESC"],
  texts: [
    "tags",
    "mixed",
    "who.org.roles",
    "items[1].tags",
    "string_split(path, '/')",
    "regexp_extract_all(path, '[a-z]+')",
    "regexp_extract_all(path, '(x)?([0-9])', 1)",
    "json_keys(body)",
  ],
  numbers: ["codes", "loads", "grid[<index>]", "[1, NULL, 5]"],
  list: ["<texts>", "<numbers>"],
  text: [
    "host",
    "who.name",
    "<texts>[<index>]",
    "items[<index>].sku",
    "(body ->> 'a')",
    "(body -> 'b' -> 'c' ->> <small>)",
    "(body ->> '$.b.c[#-1]')",
    "(items -> 0 ->> 'sku')",
    "(who -> 'org' ->> 'id')",
    "array_to_string(<texts>, '+')",
  ],
  number: [
    "ms",
    "who.org.id",
    "<numbers>[<index>]",
    "items[<index>]['n']",
    "array_length(<list>)",
    "json_array_length(tags)",
    "json_array_length(body, '$.b.c')",
    "len(string_split(path, '/'))",
    "list_sum(<numbers>)",
    "len(list_distinct(<list>))",
    "(ms / 7)::DECIMAL(10, 2)",
  ],
  test: [
    "true",
    "list_contains(<texts>, <word>)",
    "list_contains(<numbers>, <small>)",
    "list_contains(tags, host)",
    "list_contains(codes, ms)",
    "<text> <op> <word>",
    "<number> <op> <small>",
    "<value> IS NOT NULL",
    "items[1].ok",
    "time::time <op> '9:30'",
    "host IN ['a', 'eu']",
    "(<test> OR NOT <test>)",
  ],
  value: ["<text>", "<number>"],
  shown: [
    "<value>",
    "<value>",
    "<test>",
    "(body -> 'b')",
    "json_extract(body, '$.a')",
    "time::time",
    "time + INTERVAL <small> MONTH",
    "time - INTERVAL '1 year 2 days'",
    "time - TIMESTAMP '2024-02-10'",
    "time_bucket(INTERVAL 1 MONTH, time)",
  ],
  aggregate: [
    "count(*)",
    "sum(<number>)",
    "max(<value>)",
    "count(DISTINCT <value>)",
    "bool_or(<test>)",
    "bool_and(<test>)",
    "max(time) - min(time)",
    "epoch(max(time) - min(time))",
    "quantile_cont(ms, 0.3)",
    "percentile_cont(0.9) WITHIN GROUP (ORDER BY codes[1])",
    "percentile_disc(0.5) WITHIN GROUP (ORDER BY ms)",
    "list(ms ORDER BY id)[2]",
  ],
  rows: [
    "logs",
    "logs",
    "logs",
    "logs JOIN (SELECT id AS k FROM logs WHERE ms > 9) r ON k % 9 = ms",
    "logs ANTI JOIN (SELECT ms AS k FROM logs) r ON k = id",
  ],
  unnest: [
    ", unnest(<list>) AS t(x)",
    " CROSS JOIN unnest(<list>) t(x)",
    " LEFT JOIN unnest(<list>) t(x) ON true",
    ", unnest(grid) g(line), unnest(line) t(x)",
    ", unnest(items) u(i), unnest(i.tags) t(x)",
    ", unnest(tags) u(y), unnest(codes) t(x)",
  ],
  limit: ["", "", "LIMIT 7", "LIMIT 5 OFFSET 9"],
  equal: [
    "b.ms = a.id",
    "b.host = a.host AND ms = a.ms + 1",
    "a.who.org.id = b.ms AND b.id > 5",
    "b.id = a.ms AND a.host = 'a'",
  ],
  series: ["generate_series", "range"],
  query: [
    "SELECT id, <shown>, <shown> FROM logs WHERE <test> ORDER BY id <limit>",
    "SELECT <value> AS v, <aggregate>, <aggregate> FROM logs WHERE <test> GROUP BY 1 ORDER BY 1",
    "SELECT x, <aggregate>, count(x) FROM <rows><unnest> WHERE <test> GROUP BY 1 ORDER BY 1",
    "SELECT id, x, <value> FROM <rows><unnest> WHERE x IS NOT NULL OR <test> ORDER BY ALL <limit>",
    "SELECT id, n, x FROM logs, unnest(<list>) WITH ORDINALITY t(x, n) WHERE <test> ORDER BY id <way>, n <limit>",
    "SELECT id, unnest(<list>) AS x FROM logs WHERE <test> ORDER BY 1, 2 <limit>",
    "SELECT x, count(*) FROM (SELECT unnest(<list>) AS x FROM logs WHERE <test>) GROUP BY 1 ORDER BY 1",
    "SELECT i.sku, sum(i.n), bool_or(i.ok), max(i ->> 'n') FROM <rows>, unnest(items) t(i) WHERE i.n <op> <small> GROUP BY 1 ORDER BY 1",
    "SELECT i.sku, i.n FROM (SELECT unnest(items) AS i FROM (SELECT items FROM logs ORDER BY id LIMIT 9)) ORDER BY ALL",
    "SELECT id, x, rank() OVER (PARTITION BY host ORDER BY x) FROM logs<unnest> ORDER BY ALL",
    "SELECT host, unnest(l) FROM (SELECT host, list(<value>) AS l FROM logs GROUP BY 1) ORDER BY ALL",
    "SELECT x, count(*), sum(k) FROM logs CROSS JOIN unnest(codes) t(x) LEFT JOIN (SELECT id AS k, unnest(codes) AS y FROM logs WHERE id <= 9) r ON x = y GROUP BY 1 ORDER BY 1",
    "SELECT id FROM logs a WHERE <not> EXISTS (SELECT 1 FROM logs b WHERE <equal>) AND <test> ORDER BY 1",
    "SELECT count(*) FROM logs WHERE <not> EXISTS (SELECT * FROM logs b WHERE b.ms = logs.ms AND b.time <op> logs.time)",
    "SELECT id, EXISTS (FROM logs b WHERE <equal>) FROM logs a WHERE ms > 20 OR <not> EXISTS (FROM logs b WHERE <equal>) ORDER BY 1",
    "SELECT DISTINCT ON (v) <value> AS v, id FROM logs WHERE <test> ORDER BY v, ms <way>, 2 <limit>",
    "SELECT n, count(id) FROM <series>(<small>, 21, <small> + 1) s(n) LEFT JOIN logs ON ms = n GROUP BY 1 ORDER BY 1",
    "SELECT n, count(id) FROM logs RIGHT JOIN <series>((SELECT max(ms) FROM logs), <small>, -3) s(n) ON ms = n GROUP BY 1 ORDER BY 1",
    "SELECT t, coalesce(n, 0) FROM <series>(TIMESTAMP '2024-01-31', TIMESTAMP '2024-04-29', INTERVAL <step>) s(t) LEFT JOIN (SELECT date_trunc('day', time) AS t, count(*) AS n FROM logs WHERE <test> GROUP BY 1) c USING (t) ORDER BY 1",
  ],
  step: ["1 DAY", "'36 hours'", "1 MONTH"],
};

const ROUNDING = 1e-12;

export function listQuery(random: RandomStream): GeneratedQuery {
  const expanded = (text: string): string =>
    text.replace(/<(\w+)>/g, (_, name: string) => expanded(random.pick(RULES[name] ?? [])));
  const sql = expanded("<query>");
  // Only interpolation rounds.
  return { ours: sql, theirs: sql, tolerances: [], doubleTolerance: sql.includes("_cont") ? ROUNDING : 0 };
}
