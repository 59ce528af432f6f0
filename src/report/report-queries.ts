/** The SQL queries of the access report. They all run in one scan. */

import { whereClause } from "../analysis/series/buckets.js";

/** The parameters that determine the queries. */
export interface QueryParameters {
  /** Number of rows in a ranking. */
  readonly top: number;
  /** Names of the logs' fields, such as `bytes`. */
  readonly fields: ReadonlySet<string>;
  /** A SQL condition that requests must satisfy. */
  readonly where?: string | undefined;
  /** Selects the requests of logs that `where` omits, but that have response times. With `areOnly`, the others mostly lack them. */
  readonly omittedTimes?: { readonly where: string | undefined; readonly areOnly: boolean } | undefined;
  /** Time zone for day and hour boundaries, such as `Europe/Berlin`. Defaults to UTC. */
  readonly timeZone?: string | undefined;
  /** Estimate visitor counts, which takes less memory. */
  readonly areVisitorsEstimated: boolean;
  /** Anonymize the report: truncate addresses to their networks, and remove query strings from URLs. */
  readonly isAnonymous?: boolean;
  /** The input is a sample whose panels are never shown, so visitors need no day or country. */
  readonly isSample?: boolean;
}

/** Returns SQL for a request's time in the report's time zone. */
export const clock = ({ timeZone }: Pick<QueryParameters, "timeZone">): string =>
  timeZone === undefined ? "_time" : `(_time AT TIME ZONE '${timeZone}')`;

/** Returns SQL for the start of a request's local day, in microseconds since 1970. */
export const dayOf = (parameters: QueryParameters): string => `epoch_us(date_trunc('day', ${clock(parameters)}))`;

/** Returns SQL for the displayed form of an address. */
export const addressOf = ({ isAnonymous = false }: Pick<QueryParameters, "isAnonymous">): string =>
  isAnonymous ? "ip_prefix(client_addr)" : "client_addr";
const urlOf = ({ isAnonymous = false }: QueryParameters): string => (isAnonymous ? "url_path(url)" : "url");

/** A request without a user agent also counts as a bot. */
export const IS_BOT = "coalesce(is_bot(user_agent), true)";

export const NO_AGENT_NAME = "No user agent";
/** SQL for the name of a bot. */
export const BOT = `coalesce(ua_bot(user_agent), '${NO_AGENT_NAME}')`;

/**
 * A single group key for the user agent panels: `Firefox/Linux` for a person, `/` plus the user agent for a bot, or
 * NULL. Bot names are resolved after the scan, because there are far fewer user agents than requests.
 */
const AGENT_KIND = `CASE WHEN ${IS_BOT} THEN '/' || user_agent ELSE ua_browser(user_agent) || '/' || ua_os(user_agent) END`;

/** Pages request these files with their own site as the referrer. */
const IS_PAGE_ASSET = "ends_with(url, '.css') OR ends_with(url, '.js')";
export const PAGE_ASSETS = `count_if(${IS_PAGE_ASSET}) AS parts`;

/** Aggregates over requests with a status of 400 or higher. */
export const ERROR_COUNTS = ["count_if(status < 500) AS client_errors", "count_if(status >= 500) AS server_errors"];

/** Minimum number of requests for a URL's response time to be meaningful. */
export const MIN_TIMED_REQUESTS = 5;

export const sent = ({ fields }: QueryParameters): string => (fields.has("bytes") ? "bytes" : "0");

/** The columns `hits, bytes`. */
export const traffic = (parameters: QueryParameters): readonly string[] => [
  "count(*) AS hits",
  `sum(${sent(parameters)}) AS bytes`,
];

/** Returns a query over the records that satisfy both the report's condition and `where`. */
export const select = (
  parameters: Pick<QueryParameters, "where">,
  columns: readonly string[],
  { where, tail = "" }: { readonly where?: string | undefined; readonly tail?: string } = {},
): string => `SELECT ${columns.join(", ")} FROM logs ${whereClause(parameters.where, where)} ${tail}`;

export const groupByKeys = (keys: readonly string[]): string =>
  `GROUP BY ${keys.map((_, index) => index + 1).join(", ")}`;

/** Returns a query for the `top` values of `label`. Its rows are `label, hits, bytes`, and then `others`. */
export function ranking(
  parameters: QueryParameters,
  label: string,
  where?: string,
  others: readonly string[] = [],
): string {
  const tail = `GROUP BY 1 ORDER BY 2 DESC, 1 LIMIT ${parameters.top}`;
  return select(parameters, [`${label} AS label`, ...traffic(parameters), ...others], { where, tail });
}

function visitors(parameters: QueryParameters): string {
  const count = parameters.areVisitorsEstimated ? "approx_count_distinct(" : "count(DISTINCT ";
  return parameters.fields.has("user_agent")
    ? `${count}concat(client_addr, ' ', user_agent)) AS visitors`
    : `${count}client_addr) AS visitors`;
}

/** Each returns undefined if the logs lack its fields. */
const QUERIES = {
  hours: (parameters: QueryParameters) => {
    const columns = [
      `date_trunc('hour', ${clock(parameters)}) AS hour`,
      ...traffic(parameters),
      "min(_time) AS first_time",
      "max(_time) AS last_time",
      "count(client_addr) AS with_host",
      "count(url) AS with_url",
      PAGE_ASSETS,
    ];
    return select(parameters, columns, { tail: "GROUP BY 1 ORDER BY 1" });
  },
  status: (parameters: QueryParameters) =>
    select(parameters, ["status AS label", ...traffic(parameters)], { tail: "GROUP BY 1 ORDER BY 1" }),
  urls: (parameters: QueryParameters) => ranking(parameters, urlOf(parameters)),
  hosts: (parameters: QueryParameters) => ranking(parameters, addressOf(parameters)),
  /** Count the distinct URLs and addresses when the panels show anonymized ones. */
  allUrls: (parameters: QueryParameters) =>
    parameters.isAnonymous ? ranking({ ...parameters, top: 1 }, "url") : undefined,
  allHosts: (parameters: QueryParameters) =>
    parameters.isAnonymous ? ranking({ ...parameters, top: 1 }, "client_addr") : undefined,
  notFound: (parameters: QueryParameters) =>
    parameters.isSample ? undefined : ranking(parameters, urlOf(parameters), "status = 404"),
  /**
   * Feeds the panels of visitors, browsers, systems, countries and bots. A visitor has one day, address and user agent,
   * and therefore belongs to exactly one row.
   */
  visitors: (parameters: QueryParameters) => {
    const keys = [
      `${parameters.isSample ? "0" : dayOf(parameters)} AS day`,
      `${parameters.isSample ? "CAST(NULL AS text)" : "country(client_addr)"} AS country`,
      ...(parameters.fields.has("user_agent") ? [`${AGENT_KIND} AS agent`] : []),
    ];
    const columns = [...keys, ...traffic(parameters), visitors(parameters)];
    return select(parameters, columns, { tail: groupByKeys(keys) });
  },
  referrers: (parameters: QueryParameters) =>
    parameters.fields.has("referer")
      ? // Fetch extra rows, because the log's own sites are removed later.
        ranking({ ...parameters, top: parameters.top + MAX_OWN_SITES }, "url_host(referer)", "referer IS NOT NULL", [
          PAGE_ASSETS,
        ])
      : undefined,
  methods: (parameters: QueryParameters) =>
    parameters.fields.has("method") ? ranking(parameters, "method") : undefined,
  errors: (parameters: QueryParameters) => ranking(parameters, urlOf(parameters), "status >= 400", ERROR_COUNTS),
  slowest: (parameters: QueryParameters) => {
    if (!parameters.fields.has("request_time")) return undefined;
    const columns = [
      `${urlOf(parameters)} AS label`,
      ...traffic(parameters),
      "avg(request_time) AS average",
      "approx_quantile(request_time, 0.95) AS p95",
      "max(request_time) AS longest",
    ];
    const tail = `GROUP BY 1 HAVING hits >= ${MIN_TIMED_REQUESTS} ORDER BY p95 DESC, 1 LIMIT ${parameters.top}`;
    const { omittedTimes } = parameters;
    return select(omittedTimes?.areOnly ? omittedTimes : parameters, columns, {
      where: "request_time IS NOT NULL",
      tail,
    });
  },
  nodes: (parameters: QueryParameters) => (parameters.fields.has("_node") ? ranking(parameters, "_node") : undefined),
  virtualHosts: (parameters: QueryParameters) =>
    parameters.fields.has("host") ? ranking(parameters, "host") : undefined,
} as const;

/** Maximum number of host names under which a site refers to itself. */
const MAX_OWN_SITES = 20;

export type QueryName = keyof typeof QUERIES;

/** Returns the queries that apply to the logs, by name. `hours` comes first. */
export function reportQueries(parameters: QueryParameters): ReadonlyMap<QueryName, string> {
  const names = Object.keys(QUERIES) as QueryName[];
  return new Map(
    names.flatMap((name) => {
      const sql = QUERIES[name](parameters);
      return sql === undefined ? [] : [[name, sql] as const];
    }),
  );
}
