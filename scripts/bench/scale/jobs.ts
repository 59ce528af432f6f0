/**
 * The queries of the scaling benchmark. Each call returns a different plan with the same result, to bypass the cache.
 */

let queries = 0;

/** Returns a unique predicate that is true for every row. */
function uniquePredicate(): string {
  queries += 1;
  return `status <> ${1000 + queries}`;
}

/**
 * A query that is expensive per line and has a small result, so that scanning dominates. All lines differ, so
 * memoization does not help. `files` is a glob.
 */
export function mapHeavy(files: string): string {
  return `SELECT split_part(split_part(_raw, '"', 6), '/', 1) AS product,
      count(*) AS hits, sum(bytes) AS bytes, approx_quantile(bytes, 0.5) AS p50, approx_quantile(bytes, 0.99) AS p99,
      max(length(split_part(_raw, ' ', 7))) AS longest,
      max(length(regexp_extract(_raw, '"([^"]*)"$', 1))) AS agent,
      max(length(split_part(_raw, '"', 4))) AS referer
    FROM 'web:${files}'
    WHERE ${uniquePredicate()}
    GROUP BY product ORDER BY product`;
}

/** A query with about one group per URL and day, so that the partials are a large fraction of the input. */
export function largeGroupBy(files: string, having = ""): string {
  return `SELECT url, status, date_trunc('day', time) AS day, count(*) AS hits, sum(bytes) AS bytes FROM 'web:${files}'
    WHERE ${uniquePredicate()} GROUP BY url, status, day ${having} ORDER BY bytes DESC, url, status, day LIMIT 20`;
}

/** HAVING rules out the top-k shortcut, so that all groups are exchanged. */
export const fullShuffle = (files: string): string => largeGroupBy(files, "HAVING count(*) > 0");

/** Adapts a query of the local benchmark to a cluster. */
export const clusterQuery = (sql: string, files: string): string =>
  sql.replace("FROM logs", `FROM 'web:${files}' WHERE ${uniquePredicate()}`);

/** The everyday questions about an access log. They are cheap per line, so the fixed costs of a job show. */
export const WORKLOADS = Object.entries({
  "request counts": "SELECT status, count(*) AS hits FROM logs GROUP BY status ORDER BY status",
  "error rates": `SELECT date_trunc('hour', time) AS hour, 100.0 * count(*) FILTER (WHERE status >= 500) / count(*) AS percent
    FROM logs GROUP BY 1 ORDER BY 1`,
  "top endpoints": "SELECT path, count(*) AS hits FROM logs GROUP BY path ORDER BY hits DESC, path LIMIT 20",
}).map(([title, sql]) => ({ title, makeQuery: (files: string): string => clusterQuery(sql, files) }));

/** Returns a function that builds the next workload each time that it is called. */
export function rotatingWorkloads(): (files: string) => string {
  let calls = 0;
  return (files) => {
    calls += 1;
    return WORKLOADS[calls % WORKLOADS.length]?.makeQuery(files) ?? "";
  };
}
