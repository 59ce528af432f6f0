/**
 * The queries of the third table: incident work on application logs (application-logs.ts). The rules in queries.ts apply.
 * ClickHouse uses its `simpleJSON` functions, which search for a key without parsing or validating the line. That works
 * because no key appears at two levels.
 */

import { WIDE_KEYS } from "./application-logs.js";
import { CLICKHOUSE_LINES, clickhouseText, DUCKDB_LINES, duckdbJson, type Input, type Query } from "./queries.js";

const text = clickhouseText;
const integer = (key: string): string => `simpleJSONExtractInt(line, '${key}')`;
const has = (key: string): string => `simpleJSONHas(line, '${key}')`;
const DURATION = "simpleJSONExtractFloat(line, 'duration_ms')";
const CLICKHOUSE_TIME = `toDateTime64(substring(${text("time")}, 1, 23), 3, 'UTC')`;
const DUCKDB_DURATIONS = duckdbJson("user: 'VARCHAR', duration_ms: 'DOUBLE'");
/** Sums of doubles depend on the order of addition. */
const ROUNDING = 1e-6;

const byLevel = (id: string, title: string, input: Input): Query => ({
  id,
  title,
  input,
  sql: "SELECT service, level, count(*) FROM logs GROUP BY service, level",
  clickhouse: `SELECT ${text("service")} AS s, ${text("level")} AS l, count() FROM ${CLICKHOUSE_LINES} GROUP BY s, l`,
  duckdb: `SELECT service, level, count(*) FROM ${duckdbJson("service: 'VARCHAR', level: 'VARCHAR'")} GROUP BY ALL`,
});

/** Sums a quantile over all users, so that every group is finalized and the result is short. */
const byUser = (id: string, title: string, [logmr, clickhouse, duckdb]: readonly [string, string, string]): Query => ({
  id,
  title,
  input: "service",
  sql: `SELECT count(*), sum(ms) FROM (SELECT user, ${logmr} AS ms FROM logs
    WHERE user IS NOT NULL AND duration_ms IS NOT NULL GROUP BY user)`,
  clickhouse: `SELECT count(), sum(ms) FROM (SELECT ${text("user")} AS u, ${clickhouse}(${DURATION}) AS ms
    FROM ${CLICKHOUSE_LINES} WHERE u != '' AND ${has("duration_ms")} GROUP BY u)`,
  duckdb: `SELECT count(*), sum(ms) FROM (SELECT user, ${duckdb} AS ms FROM ${DUCKDB_DURATIONS}
    WHERE user IS NOT NULL AND duration_ms IS NOT NULL GROUP BY user)`,
  tolerance: ROUNDING,
});

const wideColumns = (column: (key: string, isNumber: boolean) => string): string =>
  WIDE_KEYS.map((key, index) => column(key, index % 2 === 0)).join(", ");

/** Returns a logfmt value without quotes. `split` returns the nth part of a text. */
const pairValue = (split: (text: string, separator: string, nth: number) => string, key: string): string =>
  split(split("line", ` ${key}=`, 2), " ", 1);
const duckdbPair = (key: string): string => pairValue((line, by, nth) => `split_part(${line}, '${by}', ${nth})`, key);
const clickhousePair = (key: string): string =>
  pairValue((line, by, nth) => `splitByString('${by}', ${line})[${nth}]`, key);

export const APPLICATION_QUERIES: readonly Query[] = [
  byLevel("shapes", "many shapes: count by service and level", "service"),
  {
    id: "nested",
    title: "nested keys: routes with the most 5xx",
    input: "service",
    sql: `SELECT "http.route" AS route, count(*) AS hits FROM logs WHERE "http.status" >= 500
      GROUP BY route ORDER BY hits DESC, route LIMIT 10`,
    clickhouse: `SELECT ${text("route")} AS route, count() AS hits FROM ${CLICKHOUSE_LINES} WHERE ${integer("status")} >= 500
      GROUP BY route ORDER BY hits DESC, route LIMIT 10`,
    duckdb: `SELECT http.route, count(*) AS hits FROM ${duckdbJson("http: 'STRUCT(route VARCHAR, status INTEGER)'")}
      WHERE http.status >= 500 GROUP BY 1 ORDER BY hits DESC, 1 LIMIT 10`,
  },
  {
    id: "minutes",
    title: "the worst minutes by errors",
    input: "service",
    sql: `SELECT strftime(date_trunc('minute', time), '%d %H:%M') AS m, count(*) FILTER (WHERE level = 'error') AS errors, count(*)
      FROM logs GROUP BY m ORDER BY errors DESC, m LIMIT 10`,
    clickhouse: `SELECT formatDateTime(start, '%d %H:%i') AS m, errors, hits FROM (SELECT toStartOfMinute(${CLICKHOUSE_TIME}) AS start,
      countIf(${text("level")} = 'error') AS errors, count() AS hits FROM ${CLICKHOUSE_LINES} GROUP BY start) ORDER BY errors DESC, m LIMIT 10`,
    duckdb: `SELECT strftime(start, '%d %H:%M') AS m, errors, hits FROM (SELECT date_trunc('minute', time) AS start,
      count(*) FILTER (WHERE level = 'error') AS errors, count(*) AS hits FROM ${duckdbJson("time: 'TIMESTAMP', level: 'VARCHAR'")}
      GROUP BY 1) ORDER BY errors DESC, m LIMIT 10`,
  },
  {
    id: "messages",
    title: "top messages, digits replaced",
    input: "service",
    sql: "SELECT regexp_replace(msg, '[0-9]+', 'N', 'g') AS m, count(*) AS hits FROM logs GROUP BY m ORDER BY hits DESC, m LIMIT 5",
    clickhouse: `SELECT replaceRegexpAll(${text("msg")}, '[0-9]+', 'N') AS m, count() AS hits FROM ${CLICKHOUSE_LINES}
      GROUP BY m ORDER BY hits DESC, m LIMIT 5`,
    duckdb: `SELECT regexp_replace(msg, '[0-9]+', 'N', 'g') AS m, count(*) AS hits FROM ${duckdbJson("msg: 'VARCHAR'")}
      GROUP BY m ORDER BY hits DESC, m LIMIT 5`,
  },
  {
    id: "buckets",
    title: "histogram with // and round",
    input: "service",
    sql: `SELECT "http.bytes" // 10000 AS size, sum(round(duration_ms / 7, 1)) FROM logs WHERE "http.bytes" IS NOT NULL GROUP BY size`,
    clickhouse: `SELECT intDiv(${integer("bytes")}, 10000) AS size, sum(round(${DURATION} / 7, 1)) FROM ${CLICKHOUSE_LINES}
      WHERE ${has("bytes")} GROUP BY size`,
    duckdb: `SELECT http.bytes // 10000, sum(round(duration_ms / 7, 1))
      FROM ${duckdbJson("http: 'STRUCT(bytes INTEGER)', duration_ms: 'DOUBLE'")} WHERE http.bytes IS NOT NULL GROUP BY 1`,
    tolerance: ROUNDING,
  },
  {
    id: "trace-ids",
    title: "distinct traces by service",
    input: "service",
    sql: "SELECT service, count(DISTINCT trace_id) FROM logs GROUP BY service",
    clickhouse: `SELECT ${text("service")} AS s, uniqExactIf(${text("trace_id")} AS id, id != '') FROM ${CLICKHOUSE_LINES} GROUP BY s`,
    duckdb: `SELECT service, count(DISTINCT trace_id) FROM ${duckdbJson("service: 'VARCHAR', trace_id: 'VARCHAR'")} GROUP BY 1`,
  },
  byUser("median", "median by user", ["median(duration_ms)", "quantileExactInclusive(0.5)", "median(duration_ms)"]),
  {
    ...byUser("p99-users", "exact p99 by user", [
      "quantile(duration_ms, 0.99)",
      "quantileExact(0.99)",
      "quantile_disc(duration_ms, 0.99)",
    ]),
    // ClickHouse takes the next value when a user's count is a multiple of 100.
    tolerance: 1e-3,
  },
  {
    id: "sessions",
    title: "sessions: gaps of over 30 minutes",
    input: "service",
    sql: `SELECT count(*) FROM (SELECT time, lag(time) OVER (PARTITION BY user ORDER BY time) AS previous FROM logs
      WHERE user IS NOT NULL) WHERE previous IS NULL OR time - previous > INTERVAL '30 minutes'`,
    clickhouse: `SELECT count() FROM (SELECT t, lagInFrame(t) OVER (PARTITION BY u ORDER BY t) AS previous
      FROM (SELECT ${text("user")} AS u, toUnixTimestamp64Milli(${CLICKHOUSE_TIME}) AS t FROM ${CLICKHOUSE_LINES} WHERE u != ''))
      WHERE t - previous > 1800000`,
    duckdb: `SELECT count(*) FROM (SELECT time, lag(time) OVER (PARTITION BY user ORDER BY time) AS previous
      FROM ${duckdbJson("time: 'TIMESTAMP', user: 'VARCHAR'")} WHERE user IS NOT NULL)
      WHERE previous IS NULL OR time - previous > INTERVAL '30 minutes'`,
  },
  {
    id: "join",
    title: "JOIN with 100,000 users",
    input: "service",
    sql: "SELECT plan, count(*) FROM logs JOIN '{users}' ON user = id GROUP BY plan",
    clickhouse: `SELECT plan, count() FROM (SELECT ${text("user")} AS u FROM ${CLICKHOUSE_LINES}) AS events
      JOIN file('{users}', 'CSVWithNames', 'id String, plan String') AS users ON u = id GROUP BY plan`,
    duckdb: `SELECT plan, count(*) FROM ${duckdbJson("user: 'VARCHAR'")} AS events JOIN '{users}' ON events.user = id GROUP BY plan`,
  },
  {
    id: "newest",
    title: "60 keys: the newest 100 rows",
    input: "wide",
    sql: "SELECT * FROM logs ORDER BY time DESC LIMIT 100",
    clickhouse: `SELECT ${text("time")} AS t, ${text("level")}, ${wideColumns((key, isNumber) => (isNumber ? integer(key) : text(key)))}
      FROM (SELECT line FROM ${CLICKHOUSE_LINES} ORDER BY ${text("time")} DESC LIMIT 100)`,
    duckdb: `SELECT * FROM ${duckdbJson(`time: 'VARCHAR', level: 'VARCHAR', ${wideColumns((key, isNumber) => `${key}: '${isNumber ? "INTEGER" : "VARCHAR"}'`)}`)}
      ORDER BY time DESC LIMIT 100`,
    // logmr omits trailing zeros in fractions of a second.
    normalize: (line) => line.replace(/\.?0+Z/, "Z"),
  },
  {
    id: "wide",
    title: "60 keys: three of them",
    input: "wide",
    sql: "SELECT level, sum(count_20), count(DISTINCT label_57) FROM logs GROUP BY level",
    clickhouse: `SELECT ${text("level")} AS l, sum(${integer("count_20")}), uniqExact(${text("label_57")}) FROM ${CLICKHOUSE_LINES} GROUP BY l`,
    duckdb: `SELECT level, sum(count_20), count(DISTINCT label_57)
      FROM ${duckdbJson("level: 'VARCHAR', count_20: 'INTEGER', label_57: 'VARCHAR'")} GROUP BY 1`,
  },
  {
    id: "shuffled",
    title: "shuffled keys: bytes by service and status",
    input: "shuffled",
    sql: "SELECT service, status, sum(bytes) FROM logs GROUP BY service, status",
    clickhouse: `SELECT ${text("service")} AS s, ${integer("status")} AS code, sum(${integer("bytes")}) FROM ${CLICKHOUSE_LINES} GROUP BY s, code`,
    duckdb: `SELECT service, status, sum(bytes) FROM ${duckdbJson("service: 'VARCHAR', status: 'INTEGER', bytes: 'INTEGER'")} GROUP BY ALL`,
  },
  {
    id: "long",
    title: "long messages: a phrase by service",
    input: "long",
    sql: "SELECT service, count(*) FROM logs WHERE msg LIKE '%connection reset%' GROUP BY service",
    clickhouse: `SELECT ${text("service")} AS s, count() FROM ${CLICKHOUSE_LINES} WHERE ${text("msg")} LIKE '%connection reset%' GROUP BY s`,
    duckdb: `SELECT service, count(*) FROM ${duckdbJson("service: 'VARCHAR', msg: 'VARCHAR'")} WHERE msg LIKE '%connection reset%' GROUP BY 1`,
  },
  {
    id: "pairs",
    title: "logfmt with optional keys: 5xx by service",
    input: "pairs",
    sql: "SELECT service, count(*) FROM logs WHERE status >= 500 GROUP BY service",
    clickhouse: `SELECT ${clickhousePair("service")} AS s, count() FROM ${CLICKHOUSE_LINES} WHERE line LIKE '% status=5%' GROUP BY s`,
    duckdb: `SELECT ${duckdbPair("service")}, count(*) FROM ${DUCKDB_LINES} WHERE line LIKE '% status=5%' GROUP BY 1`,
  },
  {
    id: "exceptions",
    title: "stack traces: records by exception",
    input: "traces",
    sql: String.raw`SELECT regexp_extract(_raw, '\n([a-z.]+[A-Za-z]+Exception)', 1) AS class, count(*) FROM logs
      WHERE level = 'ERROR' GROUP BY class`,
    clickhouse: `SELECT extract(line, '^([a-z.]+[A-Za-z]+Exception)') AS class, count() FROM ${CLICKHOUSE_LINES}
      WHERE line LIKE '%Exception%' AND class != '' GROUP BY class`,
    duckdb: `SELECT regexp_extract(line, '^([a-z.]+[A-Za-z]+Exception)', 1) AS class, count(*) FROM ${DUCKDB_LINES}
      WHERE line LIKE '%Exception%' AND class != '' GROUP BY class`,
  },
  byLevel("zstd", "zstd: count by service and level", "zstd"),
  { ...byLevel("xz", "xz: count by service and level", "xz"), duckdb: undefined },
];
