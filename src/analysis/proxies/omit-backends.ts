/** Checks over a whole time range that proxies have the requests of their backends, which can then be omitted. */

import { fileCondition, sqlString, sqlTime } from "../../base/sql-text.js";
import { msOf } from "../../base/time-units.js";
import type { ResultTable } from "../../job/result.js";
import type { RunQuery } from "../run-query.js";
import type { LogSpan } from "../series/buckets.js";
import { sum } from "../series/statistics.js";
import type { Repetition } from "./repeated-requests.js";
import { type AccessLog, accessLogOf, logKey, type SampledLog } from "./sampled-requests.js";

export type Omission =
  /** The backends or the proxies have no request in the range that satisfies the condition. */
  | { readonly kind: "needless" }
  /** The proxies lack too many requests. */
  | { readonly kind: "doubtful" }
  | {
      readonly kind: "possible";
      /** Selects each request once. */
      readonly condition: string;
      /** The number of requests that only a backend has. The condition keeps them. */
      readonly direct: number;
      /** The columns that the backends log, but the proxies mostly do not. */
      readonly lost: readonly OptionalColumn[];
      /** Selects the requests of the backends, if they log response times. */
      readonly timed: string | undefined;
    };

/** The columns that a report uses, and that an access log may lack. */
const OPTIONAL_COLUMNS = ["request_time", "host", "user_agent", "referer", "bytes"] as const;
export type OptionalColumn = (typeof OPTIONAL_COLUMNS)[number];

/** A request this close to the first or last one of the proxies may have reached their logs outside the range, or not yet. */
const EDGE_MS = 5000;
const MAX_EDGE_FRACTION = 0.01;
/** Health checks and metrics bypass a proxy, and have few combinations of URL and user agent. */
const MAX_DIRECT_KINDS = 20;
const MAX_UNMATCHED_KINDS = 10_000;

interface Side extends LogSpan {
  readonly condition: string;
  readonly requests: number;
  /** The number of values in each of {@link OPTIONAL_COLUMNS}. */
  readonly values: readonly number[];
}

function filesSql(fields: ReadonlySet<string>): string {
  const values = OPTIONAL_COLUMNS.map((name) => (fields.has(name) ? `count(${name})` : "0"));
  return `SELECT _node, _file, count(*), min(_time), max(_time), ${values.join(", ")}
    FROM logs WHERE url IS NOT NULL GROUP BY 1, 2`;
}

function sideOf({ rows }: ResultTable, logs: readonly AccessLog[]): Side {
  const keys = new Set(logs.map(logKey));
  const files = rows.filter(([node, file]) => keys.has(logKey(accessLogOf(node, file))));
  const conditions = files.map(([node, file]) => fileCondition({ node: node ? String(node) : null, file: `${file}` }));
  const timesMs = files.flatMap((row) => row.slice(3, 5).flatMap((time) => (time === null ? [] : msOf(time))));
  return {
    condition: `(${conditions.sort().join(" OR ")})`,
    requests: timesMs.length === 0 ? 0 : sum(files.map(([, , count]) => Number(count))),
    firstMs: Math.min(...timesMs),
    lastMs: Math.max(...timesMs),
    values: OPTIONAL_COLUMNS.map((_, index) => sum(files.map((row) => Number(row[5 + index])))),
  };
}

/** Returns the URL of a request as the proxy has received it. */
function receivedUrlSql(files: ResultTable, backends: readonly SampledLog[]): string {
  const cases = backends.flatMap((log) => {
    const side = sideOf(files, [log]);
    if (log.rewrite === undefined || side.requests === 0) return [];
    const { removed, added } = log.rewrite;
    const restored = `concat(${sqlString(added)}, substring(url, ${[...removed].length + 1}))`;
    return `WHEN ${side.condition} AND starts_with(url, ${sqlString(removed)}) THEN ${restored}`;
  });
  return cases.length === 0 ? "url" : `CASE ${cases.join(" ")} ELSE url END`;
}

/**
 * A condition can tell a request's two records apart, as one on a field that only the backend logs does. Returns whether the
 * proxies have what it selects of the `omitted` records, or undefined if it selects from one side only.
 */
async function hasSelected(
  run: RunQuery,
  where: string,
  { kind, front, omitted }: Readonly<Record<"kind" | "front" | "omitted", string>>,
): Promise<boolean | undefined> {
  const sql = `SELECT sum(proxied), sum(served), sum(greatest(served - proxied, 0)) FROM (
    SELECT count_if(${front}) AS proxied, count_if(${omitted}) AS served
    FROM logs WHERE url IS NOT NULL AND (\n${where}\n) GROUP BY ${kind})`;
  const [proxied = 0, served = 0, excess = 0] = ((await run({ sql })).table.rows[0] ?? []).map(Number);
  return proxied === 0 || served === 0 ? undefined : excess <= MAX_EDGE_FRACTION * served;
}

/** Takes two scans, and a third if the report has the condition `where`. `fields` are the columns of the logs. Throws what `run` throws. */
export async function findOmission(
  run: RunQuery,
  { backends, proxies }: Repetition,
  where: string | undefined,
  fields: ReadonlySet<string>,
): Promise<Omission> {
  const { table } = await run({ sql: filesSql(fields) });
  const [back, front] = [sideOf(table, backends), sideOf(table, proxies)];
  if (back.requests === 0 || front.requests === 0) return { kind: "needless" };
  const hasAgents = [...backends, ...proxies].every((log) => log.hasAgents);
  const url = receivedUrlSql(table, backends);
  const kind = hasAgents ? `concat(${url}, ' ', user_agent)` : url;
  const near = (ms: number): string => `_time BETWEEN ${sqlTime(ms - EDGE_MS)} AND ${sqlTime(ms + EDGE_MS)}`;
  const isAtEdge = `(${near(front.firstMs)} OR ${near(front.lastMs)})`;
  const isOutside = `(_time < ${sqlTime(front.firstMs - EDGE_MS)} OR _time > ${sqlTime(front.lastMs + EDGE_MS)})`;
  // The omitted logs must not have errors that the proxies lack. nginx logs 499 if the client did not wait for the error.
  const status = "TRY_CAST(status AS BIGINT)";
  const failures = `count_if(${back.condition} AND ${status} >= 500) - count_if(${front.condition} AND ${status} >= 499)`;
  // The condition ends up in a report, which may be anonymized, so it names the kinds by their digests.
  const sql = `SELECT md5(${kind}), count_if(${front.condition}) AS proxied, count_if(${back.condition}) AS served,
      count_if(${back.condition} AND ${isAtEdge}), count_if(${back.condition} AND ${isOutside}) AS outside,
      ${failures} AS failures
    FROM logs WHERE url IS NOT NULL GROUP BY ${kind}
    HAVING served > proxied OR outside > 0 OR failures > 0 LIMIT ${MAX_UNMATCHED_KINDS}`;
  const unmatched = (await run({ sql })).table.rows.map(([digest, ...counts]) => {
    const [proxied = 0, served = 0, atEdge = 0, outside = 0, failures = 0] = counts.map(Number);
    const excess = Math.max(served - proxied, failures);
    return { digest: String(digest), isDirect: proxied === 0, isLate: outside === 0 && excess <= atEdge, excess };
  });
  const keepsLate = unmatched.filter(({ isDirect }) => isDirect).length <= MAX_DIRECT_KINDS;
  const direct = unmatched.filter(({ isDirect, isLate }) => isDirect && (keepsLate || !isLate));
  const kept = new Set(direct);
  const omitted = unmatched.filter((one) => !kept.has(one));
  const isContained =
    unmatched.length < MAX_UNMATCHED_KINDS &&
    direct.length <= MAX_DIRECT_KINDS &&
    omitted.every(({ isLate }) => isLate) &&
    sum(omitted.map(({ excess }) => excess)) <= MAX_EDGE_FRACTION * back.requests;
  const digests = direct.map(({ digest }) => sqlString(digest)).sort();
  const exception = !isContained || digests.length === 0 ? "" : ` OR md5(${kind}) IN (${digests.join(", ")})`;
  // A proxy does not forward a request without a URL.
  const condition = `NOT ${back.condition} OR url IS NULL${exception}`;
  const isSelected =
    where === undefined ||
    (await hasSelected(run, where, { kind, front: front.condition, omitted: `NOT (${condition})` }));
  if (isSelected === undefined) return { kind: "needless" };
  if (!isContained || !isSelected) return { kind: "doubtful" };
  const lost = OPTIONAL_COLUMNS.filter((_, index) => (back.values[index] ?? 0) > 2 * (front.values[index] ?? 0));
  const timed = back.values[OPTIONAL_COLUMNS.indexOf("request_time")] ? back.condition : undefined;
  return { kind: "possible", condition, direct: sum(direct.map(({ excess }) => excess)), lost, timed };
}
