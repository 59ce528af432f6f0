/** VPC flow logs as Parquet, with the columns and types that AWS delivers, and typical queries over them. */

const FIRST_SECOND = Date.UTC(2026, 2, 2) / 1000;
const HOURS = 50;

/** Returns DuckDB's statement that writes the file. Rows are nearly in time order, and one in 200 has no data. */
export function writeFlowLogs(path: string, rows: number, codec: string): string {
  const draw = (name: string, count: number): string => `(hash(range || '${name}') % ${count})::BIGINT`;
  const skewed = (name: string, count: number): string => `floor(pow(${count}, ${draw(name, 1e6)} / 1e6))::BIGINT`;
  const address = (host: string): string => `'10.' || ${host} % 7 || '.' || ${host} // 250 || '.' || ${host} % 250`;
  const withData = (value: string): string => `CASE WHEN has_data THEN ${value} END`;
  return `COPY (SELECT 2 AS version, (123456789012 + eni % 4)::VARCHAR AS account_id,
      'eni-' || md5(eni::VARCHAR)[:17] AS interface_id,
      ${withData(address("source"))} AS srcaddr, ${withData(address("target"))} AS dstaddr,
      ${withData(`1024 + ${draw("srcport", 64_000)}`)}::INTEGER AS srcport,
      ${withData(`coalesce([443, 80, 53, 22, 5432, 6379][${skewed("service", 9)}], ${draw("dstport", 65_536)})`)}::INTEGER AS dstport,
      ${withData(`[6, 17, 1][${skewed("protocol", 4)}]`)} AS protocol,
      ${withData("size")} AS packets, ${withData(`size * (40 + ${draw("bytes", 1460)})`)} AS bytes,
      began AS start, began + ${draw("end", 60)} AS "end",
      ${withData(`if(${draw("action", 10)} = 0, 'REJECT', 'ACCEPT')`)} AS action, if(has_data, 'OK', 'NODATA') AS log_status
    FROM (SELECT range, ${draw("status", 200)} > 0 AS has_data, ${skewed("eni", 300)} AS eni, ${skewed("packets", 2000)} AS size,
      ${skewed("source", 50_000)} AS source, ${skewed("target", 2000)} AS target,
      ${FIRST_SECOND} + range * ${HOURS * 3600} // ${rows} + ${draw("delay", 60)} AS began FROM range(${rows}))
  ) TO '${path}' (FORMAT parquet, COMPRESSION ${codec})`;
}

export interface FlowQuery {
  readonly name: string;
  readonly sql: string;
  /** Set if DuckDB needs another text. */
  readonly duckDb?: string;
}

const byAction = (where: string): string =>
  `SELECT action, count(*) AS n, sum(bytes) AS total FROM logs WHERE ${where} GROUP BY action ORDER BY n`;

export const ONE_HOUR: FlowQuery = {
  name: `one hour of ${HOURS}`,
  sql: byAction("_time >= '2026-03-03T00:00:00Z' AND _time < '2026-03-03T01:00:00Z'"),
  duckDb: byAction(`start >= ${FIRST_SECOND + 24 * 3600} AND start < ${FIRST_SECOND + 25 * 3600}`),
};

export const FLOW_QUERIES: readonly FlowQuery[] = [
  { name: "count by action", sql: "SELECT action, count(*) AS n FROM logs GROUP BY action ORDER BY n" },
  {
    name: "top sources by bytes",
    sql: "SELECT srcaddr, sum(bytes) AS total FROM logs WHERE log_status = 'OK' GROUP BY srcaddr ORDER BY total DESC LIMIT 20",
  },
  {
    name: "top rejected ports",
    sql: "SELECT dstport, count(*) AS n FROM logs WHERE action = 'REJECT' GROUP BY dstport ORDER BY n DESC, dstport LIMIT 20",
  },
  {
    name: "bytes by hour",
    sql: "SELECT sum(bytes) AS total FROM logs GROUP BY date_trunc('hour', _time) ORDER BY total",
    duckDb: "SELECT sum(bytes) AS total FROM logs GROUP BY start // 3600 ORDER BY total",
  },
  {
    name: "distinct targets by interface",
    sql: "SELECT interface_id, count(DISTINCT dstaddr) AS n FROM logs GROUP BY interface_id ORDER BY n DESC, interface_id LIMIT 20",
  },
  {
    name: "largest flows of one address",
    sql: "SELECT bytes, dstaddr, srcport FROM logs WHERE srcaddr = '10.2.0.100' ORDER BY bytes DESC, srcport LIMIT 20",
  },
];
