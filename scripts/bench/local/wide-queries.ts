/**
 * The queries of the second table: other common analyses, and string functions over high-cardinality columns. Results
 * are short, so that output time is not measured. The rules in queries.ts apply.
 */

import { CLICKHOUSE_LINES, clickhouseText, DUCKDB_LINES, duckdbJson, type Query } from "./queries.js";

const CLICKHOUSE_URL = "splitByChar(' ', line)[7]";
const DUCKDB_URL = "split_part(line, ' ', 7)";
const CLICKHOUSE_CLIENT = "substring(line, 1, position(line, ' ') - 1)";
const DUCKDB_CLIENT = "split_part(line, ' ', 1)";
const CLICKHOUSE_BYTES = "toUInt64OrZero(splitByChar(' ', line)[10])";
const DUCKDB_BYTES = "try_cast(split_part(line, ' ', 10) AS BIGINT)";
const CLICKHOUSE_STATUS = "substring(line, position(line, '\" ') + 2, 3)";
const DUCKDB_STATUS = "split_part(split_part(line, '\"', 3), ' ', 2)";
const CLICKHOUSE_METHOD = "substring(splitByChar(' ', line)[6], 2)";
const DUCKDB_METHOD = "substr(split_part(line, ' ', 6), 2)";

/** Excludes malformed requests, which have no URL and get status 400 or 408. */
const VALID = "status NOT IN (400, 408)";
const CLICKHOUSE_VALID = `${CLICKHOUSE_STATUS} NOT IN ('400', '408')`;
const DUCKDB_VALID = `${DUCKDB_STATUS} NOT IN ('400', '408')`;

/** A string expression in each contender's dialect. */
interface TextFunction {
  readonly id: string;
  readonly logmr: string;
  readonly clickhouse: string;
  readonly duckdb: string;
}

/** Sums the lengths of the results, which forces every row to be computed and makes the results comparable. */
const lengthOf = ({ id, logmr, clickhouse, duckdb }: TextFunction, column: "url" | "_raw"): Query => ({
  id,
  title: `${logmr.replaceAll("{}", column)}`,
  input: "combined",
  sql: `SELECT sum(strlen(${logmr.replaceAll("{}", column)})) FROM logs WHERE ${VALID}`,
  clickhouse: `SELECT sum(length(${clickhouse.replaceAll("{}", column === "url" ? CLICKHOUSE_URL : "line")}))
    FROM ${CLICKHOUSE_LINES} WHERE ${CLICKHOUSE_VALID}`,
  duckdb: `SELECT sum(strlen(${duckdb.replaceAll("{}", column === "url" ? DUCKDB_URL : "line")}))
    FROM ${DUCKDB_LINES} WHERE ${DUCKDB_VALID}`,
});

const same = (id: string, text: string): TextFunction => ({ id, logmr: text, clickhouse: text, duckdb: text });

const URL_FUNCTIONS: readonly TextFunction[] = [
  same("upper", "upper({})"),
  same("concat", "concat({}, '?', {})"),
  same("left", "left({}, 12)"),
  same("right", "right({}, 12)"),
  same("substring", "substring({}, 3, 10)"),
  { ...same("replace", "replace({}, '-', '/+')"), clickhouse: "replaceAll({}, '-', '/+')" },
  { ...same("split", "split_part({}, '/', 2)"), clickhouse: "splitByChar('/', {})[2]" },
  {
    id: "extract",
    logmr: "regexp_extract({}, '^/([^/?]+)', 1)",
    clickhouse: "extract({}, '^/([^/?]+)')",
    duckdb: "regexp_extract({}, '^/([^/?]+)', 1)",
  },
];

const LINE_FUNCTIONS: readonly TextFunction[] = [
  { ...same("trim", "trim({})"), clickhouse: "trimBoth({})" },
  same("reverse", "reverse({})"),
  {
    id: "extract-line",
    logmr: "regexp_extract({}, 'Chrome/([0-9]+)', 1)",
    clickhouse: "extract({}, 'Chrome/([0-9]+)')",
    duckdb: "regexp_extract({}, 'Chrome/([0-9]+)', 1)",
  },
];

/** Builds the same query for every contender, substituting the column expressions and the source. */
function grouped(
  id: string,
  title: string,
  select: (columns: Readonly<Record<"url" | "client" | "bytes" | "status" | "method" | "valid", string>>) => string,
  lag = { logmr: "", clickhouse: "", duckdb: "" },
): Query {
  const logmr = { url: "url", client: "remote_addr", bytes: "bytes", status: "status", method: "method", valid: VALID };
  const clickhouse = {
    url: CLICKHOUSE_URL,
    client: CLICKHOUSE_CLIENT,
    bytes: CLICKHOUSE_BYTES,
    status: CLICKHOUSE_STATUS,
    method: CLICKHOUSE_METHOD,
    valid: CLICKHOUSE_VALID,
  };
  const duckdb = {
    url: DUCKDB_URL,
    client: DUCKDB_CLIENT,
    bytes: DUCKDB_BYTES,
    status: DUCKDB_STATUS,
    method: DUCKDB_METHOD,
    valid: DUCKDB_VALID,
  };
  return {
    id,
    title,
    input: "combined",
    sql: select(logmr).replaceAll("{source}", "logs").replace("LAG", lag.logmr),
    clickhouse: select(clickhouse).replaceAll("{source}", CLICKHOUSE_LINES).replace("LAG", lag.clickhouse),
    duckdb: select(duckdb).replaceAll("{source}", DUCKDB_LINES).replace("LAG", lag.duckdb),
  };
}

/** Length of the IN lists, which model values pasted from elsewhere. */
const LISTED = 1000;
const LISTED_URLS = Array.from({ length: LISTED }, (_, index) => `'/products/tools/stone-orchid-${index}'`).join(", ");
const LISTED_LATENCIES = Array.from({ length: LISTED }, (_, index) => `${index}.5`).join(", ");

export const WIDE_QUERIES: readonly Query[] = [
  grouped(
    "largest",
    "largest 100",
    ({ bytes }) => `SELECT ${bytes} AS size FROM {source} ORDER BY size DESC LIMIT 100`,
  ),
  grouped(
    "page",
    "page after the largest 100 000",
    ({ bytes }) => `SELECT ${bytes} AS size FROM {source} ORDER BY size DESC LIMIT 10 OFFSET 100000`,
  ),
  grouped(
    "million",
    "sum of the largest million",
    ({ bytes, valid }) =>
      `SELECT sum(size) FROM (SELECT ${bytes} AS size FROM {source} WHERE ${valid} ORDER BY size DESC LIMIT 1000000) AS largest`,
  ),
  grouped(
    "distinct",
    "distinct URLs",
    ({ url, valid }) => `SELECT count(*) FROM (SELECT DISTINCT ${url} AS u FROM {source} WHERE ${valid}) AS urls`,
  ),
  grouped(
    "two-keys",
    "count by status and method",
    ({ status, method, valid }) =>
      `SELECT ${status} AS s, ${method} AS m, count(*) FROM {source} WHERE ${valid} GROUP BY s, m`,
  ),
  grouped(
    "three-keys",
    "groups of client, URL and status",
    ({ client, url, status, valid }) =>
      `SELECT count(*) FROM (SELECT ${client} AS c, ${url} AS u, ${status} AS s FROM {source} WHERE ${valid} GROUP BY c, u, s) AS found`,
  ),
  grouped(
    "visitors",
    "distinct clients by status",
    ({ client, status }) => `SELECT ${status} AS s, count(DISTINCT ${client}) FROM {source} GROUP BY s`,
  ),
  grouped(
    "having",
    "URLs with more than 100 hits",
    ({ url, valid }) =>
      `SELECT count(*) FROM (SELECT ${url} AS u, count(*) AS hits FROM {source} WHERE ${valid} GROUP BY u HAVING count(*) > 100) AS busy`,
  ),
  grouped(
    "in-texts",
    "IN with 1000 URLs",
    ({ url }) => `SELECT count(*) FROM {source} WHERE ${url} IN (${LISTED_URLS})`,
  ),
  grouped(
    "top-of-each",
    "busiest URL of each status",
    ({ url, status, valid }) => `SELECT s, max(hits) FROM
      (SELECT ${status} AS s, ${url} AS u, count(*) AS hits FROM {source} WHERE ${valid} GROUP BY s, u) AS counted GROUP BY s`,
  ),
  ...URL_FUNCTIONS.map((entry) => lengthOf(entry, "url")),
  ...LINE_FUNCTIONS.map((entry) => lengthOf(entry, "_raw")),
  {
    id: "networks",
    title: "distinct /24 networks",
    input: "combined",
    sql: "SELECT count(DISTINCT ip_prefix(remote_addr, 24)) FROM logs WHERE remote_addr NOT LIKE '%:%'",
    clickhouse: `SELECT uniqExact(IPv4NumToStringClassC(IPv4StringToNumOrDefault(${CLICKHOUSE_CLIENT})))
      FROM ${CLICKHOUSE_LINES} WHERE NOT ${CLICKHOUSE_CLIENT} LIKE '%:%'`,
    duckdb: `SELECT count(DISTINCT regexp_replace(${DUCKDB_CLIENT}, '[0-9]+$', '')) FROM ${DUCKDB_LINES}
      WHERE NOT contains(${DUCKDB_CLIENT}, ':')`,
  },
  {
    id: "in-numbers",
    title: "JSON: IN with 1000 numbers",
    input: "json",
    sql: `SELECT count(*) FROM logs WHERE latency_ms IN (${LISTED_LATENCIES})`,
    clickhouse: `SELECT count() FROM ${CLICKHOUSE_LINES}
      WHERE simpleJSONExtractFloat(line, 'latency_ms') IN (${LISTED_LATENCIES})`,
    duckdb: `SELECT count(*) FROM ${duckdbJson("latency_ms: 'DOUBLE'")} WHERE latency_ms IN (${LISTED_LATENCIES})`,
  },
  {
    id: "json-distinct",
    title: "JSON: distinct paths by level",
    input: "json",
    sql: "SELECT level, count(DISTINCT path) FROM logs GROUP BY level",
    clickhouse: `SELECT ${clickhouseText("level")} AS level, uniqExact(${clickhouseText("path")})
      FROM ${CLICKHOUSE_LINES} GROUP BY level`,
    duckdb: `SELECT level, count(DISTINCT path) FROM ${duckdbJson("level: 'VARCHAR', path: 'VARCHAR'")} GROUP BY 1`,
  },
  {
    id: "json-slowest",
    title: "JSON: the slowest 1000",
    input: "json",
    sql: "SELECT sum(latency_ms) FROM (SELECT latency_ms FROM logs ORDER BY latency_ms DESC LIMIT 1000) AS slowest",
    clickhouse: `SELECT sum(ms) FROM (SELECT simpleJSONExtractFloat(line, 'latency_ms') AS ms FROM ${CLICKHOUSE_LINES}
      ORDER BY ms DESC LIMIT 1000)`,
    duckdb: `SELECT sum(latency_ms) FROM (SELECT latency_ms FROM ${duckdbJson("latency_ms: 'DOUBLE'")}
      ORDER BY latency_ms DESC LIMIT 1000)`,
    tolerance: 1e-9,
  },
  grouped(
    "steps",
    "lag: steps between a client's sizes",
    ({ client, bytes, valid }) =>
      `SELECT sum(step) FROM (SELECT size - LAG OVER (PARTITION BY c ORDER BY size) AS step
        FROM (SELECT ${client} AS c, ${bytes} AS size FROM {source} WHERE ${valid}) AS sizes WHERE size > 0) AS steps`,
    { logmr: "lag(size)", clickhouse: "lagInFrame(size, 1, size)", duckdb: "lag(size)" },
  ),
  {
    id: "csv",
    title: "CSV: top 10 URLs by sum(bytes)",
    input: "csv",
    sql: "SELECT url, sum(bytes) AS sent FROM logs GROUP BY url ORDER BY sent DESC LIMIT 10",
    clickhouse: `SELECT url, sum(bytes) AS sent FROM file('{file}', 'CSVWithNames', 'time String, client String,
      method String, url String, status UInt16, bytes UInt64') GROUP BY url ORDER BY sent DESC LIMIT 10`,
    duckdb: `SELECT url, sum(bytes) AS sent FROM read_csv('{file}', header=true, auto_detect=false, quote='"', escape='"',
      columns={time: 'VARCHAR', client: 'VARCHAR', method: 'VARCHAR', url: 'VARCHAR', status: 'INTEGER', bytes: 'BIGINT'})
      GROUP BY 1 ORDER BY sent DESC LIMIT 10`,
  },
  {
    id: "logfmt",
    title: "logfmt: sum(bytes) by status",
    input: "logfmt",
    sql: "SELECT status, sum(bytes) FROM logs GROUP BY status",
    clickhouse: `WITH substring(line, position(line, '" status=') + 9) AS answer
      SELECT substring(answer, 1, 3) AS status, sum(toUInt64(substring(answer, 11))) FROM ${CLICKHOUSE_LINES} GROUP BY status`,
    duckdb: `SELECT split_part(split_part(line, '" status=', 2), ' ', 1), sum(split_part(line, ' bytes=', 2)::BIGINT)
      FROM ${DUCKDB_LINES} GROUP BY 1`,
  },
  {
    id: "w3c",
    title: "W3C: busiest 10 clients",
    input: "w3c",
    sql: "SELECT remote_addr, count(*) AS hits FROM logs GROUP BY remote_addr ORDER BY hits DESC, remote_addr LIMIT 10",
    clickhouse: `SELECT splitByChar(' ', line)[3] AS client, count() AS hits FROM ${CLICKHOUSE_LINES}
      WHERE NOT startsWith(line, '#') GROUP BY client ORDER BY hits DESC, client LIMIT 10`,
    duckdb: `SELECT split_part(line, ' ', 3) AS client, count(*) AS hits FROM ${DUCKDB_LINES}
      WHERE line[1] != '#' GROUP BY 1 ORDER BY hits DESC, client LIMIT 10`,
  },
  {
    id: "syslog",
    title: "syslog: lines by program",
    input: "syslog",
    sql: "SELECT app, count(*) FROM logs GROUP BY app",
    clickhouse: `SELECT substring(line, 23, position(line, '[') - 23) AS app, count() FROM ${CLICKHOUSE_LINES} GROUP BY app`,
    duckdb: `SELECT line[23 : instr(line, '[') - 1], count(*) FROM ${DUCKDB_LINES} GROUP BY 1`,
  },
  {
    id: "xml-search",
    title: "XML: search for a user",
    input: "xml",
    sql: "SELECT count(*) FROM records() WHERE _raw ILIKE '%u77%'",
    search: "u77",
    clickhouse: `SELECT count() FROM ${CLICKHOUSE_LINES} WHERE line ILIKE '%u77%'`,
    duckdb: `SELECT count(*) FROM ${DUCKDB_LINES} WHERE line ILIKE '%u77%'`,
  },
  {
    id: "xml-levels",
    title: "XML: count by level",
    input: "xml",
    sql: "SELECT _level, count(*) FROM logs GROUP BY _level",
    clickhouse: `SELECT ['fatal', 'error', 'warn', 'info'][toUInt8(substring(line, position(line, '<Level>') + 7, 1))] AS level, count()
      FROM ${CLICKHOUSE_LINES} GROUP BY level`,
    duckdb: `SELECT ['fatal', 'error', 'warn', 'info'][line[instr(line, '<Level>') + 7]::INTEGER], count(*) FROM ${DUCKDB_LINES} GROUP BY 1`,
  },
];
