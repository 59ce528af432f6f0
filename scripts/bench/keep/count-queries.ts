/** The counts that logmr and VictoriaLogs compute over the `service` log. */

import type { ServerProcess } from "./server-process.js";

const RUNS = 3;

export const COUNT_QUERIES = [
  {
    name: "histogram by level",
    sql: "SELECT date_trunc('hour', _time), _level, count(*) FROM 'web:' GROUP BY 1, 2",
    logsql: "stats by (_time:1h, level) count()",
  },
  {
    name: "count by service and level",
    sql: "SELECT service, level, count(*) FROM 'web:' GROUP BY 1, 2",
    logsql: "stats by (service, level) count()",
  },
  {
    name: "top ten tenants",
    sql: "SELECT tenant, count(*) FROM 'web:' GROUP BY 1 ORDER BY 2 DESC LIMIT 10",
    logsql: "top 10 by (tenant)",
  },
  {
    name: "top ten of 100,000 users",
    sql: "SELECT user, count(*) FROM 'web:' GROUP BY 1 ORDER BY 2 DESC LIMIT 10",
    logsql: "top 10 by (user)",
  },
] as const;

/** Returns the server's CPU seconds for each run of each query. Each run has another start time before the log, so no cached result applies. */
export async function measureCounts(
  server: ServerProcess,
  run: (query: (typeof COUNT_QUERIES)[number], since: string) => Promise<unknown>,
): Promise<readonly (readonly number[])[]> {
  const queries: number[][] = [];
  for (const query of COUNT_QUERIES) {
    const seconds: number[] = [];
    for (let day = 1; day <= RUNS; day += 1) {
      const before = server.cpuSeconds;
      await run(query, new Date(Date.UTC(2000, 0, day)).toISOString());
      seconds.push(server.cpuSeconds - before);
    }
    queries.push(seconds);
  }
  return queries;
}
