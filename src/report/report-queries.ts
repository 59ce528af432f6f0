/** The SQL queries of the access report. They all run in one scan. */

/** The parameters that determine the queries. */
export interface Question {
  /** Number of rows in a ranking. */
  readonly top: number;
  /** Names of the logs' fields, such as `bytes`. */
  readonly fields: ReadonlySet<string>;
  /** A SQL condition that requests must satisfy. */
  readonly where?: string | undefined;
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
export const clock = ({ timeZone }: Pick<Question, "timeZone">): string =>
  timeZone === undefined ? "time" : `(time AT TIME ZONE '${timeZone}')`;

/** Returns SQL for the start of a request's local day, in microseconds since 1970. */
export const dayOf = (question: Question): string => `epoch_us(date_trunc('day', ${clock(question)}))`;

/** Returns SQL for the displayed form of an address. */
export const addressOf = ({ isAnonymous = false }: Pick<Question, "isAnonymous">): string =>
  isAnonymous ? "ip_prefix(remote_addr)" : "remote_addr";
const urlOf = ({ isAnonymous = false }: Question): string => (isAnonymous ? "url_path(url)" : "url");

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
const IS_PART_OF_PAGE = "ends_with(url, '.css') OR ends_with(url, '.js')";
export const PARTS_OF_PAGES = `count_if(${IS_PART_OF_PAGE}) AS parts`;

/** Aggregates over requests with a status of 400 or higher. */
export const ERROR_COUNTS = ["count_if(status < 500) AS client_errors", "count_if(status >= 500) AS server_errors"];

/** Minimum number of requests for a URL's response time to be meaningful. */
export const MIN_TIMED_REQUESTS = 5;

export const sent = ({ fields }: Question): string => (fields.has("bytes") ? "bytes" : "0");

export function select(question: Question, columns: readonly string[], rest: { where?: string; tail: string }): string {
  const conditions = [question.where, rest.where].flatMap((condition) => condition ?? []);
  // A condition may end in a comment. Its own line also keeps an error message from quoting the rest of the query.
  const where = conditions.map((condition) => `(\n${condition}\n)`).join(" AND ");
  return `SELECT ${columns.join(", ")} FROM logs ${where === "" ? "" : `WHERE ${where} `}${rest.tail}`;
}

function ranking(question: Question, label: string, where?: string, others: readonly string[] = []): string {
  const columns = [`${label} AS label`, "count(*) AS hits", `sum(${sent(question)}) AS bytes`, ...others];
  const tail = `GROUP BY 1 ORDER BY 2 DESC, 1 LIMIT ${question.top}`;
  return select(question, columns, where === undefined ? { tail } : { where, tail });
}

function visitors(question: Question): string {
  const count = question.areVisitorsEstimated ? "approx_count_distinct(" : "count(DISTINCT ";
  return question.fields.has("user_agent")
    ? `${count}concat(remote_addr, ' ', user_agent)) AS visitors`
    : `${count}remote_addr) AS visitors`;
}

/** Each returns undefined if the logs lack its fields. */
const QUERIES = {
  hours: (question: Question) => {
    const columns = [
      `date_trunc('hour', ${clock(question)}) AS hour`,
      "count(*) AS hits",
      `sum(${sent(question)}) AS bytes`,
      "min(time) AS first_time",
      "max(time) AS last_time",
      "count(remote_addr) AS with_host",
      "count(url) AS with_url",
      PARTS_OF_PAGES,
    ];
    return select(question, columns, { tail: "GROUP BY 1 ORDER BY 1" });
  },
  status: (question: Question) => {
    const columns = ["status AS label", "count(*) AS hits", `sum(${sent(question)}) AS bytes`];
    return select(question, columns, { tail: "GROUP BY 1 ORDER BY 1" });
  },
  urls: (question: Question) => ranking(question, urlOf(question)),
  hosts: (question: Question) => ranking(question, addressOf(question)),
  /** Count the distinct URLs and addresses when the panels show anonymized ones. */
  allUrls: (question: Question) => (question.isAnonymous ? ranking({ ...question, top: 1 }, "url") : undefined),
  allHosts: (question: Question) =>
    question.isAnonymous ? ranking({ ...question, top: 1 }, "remote_addr") : undefined,
  notFound: (question: Question) =>
    question.isSample ? undefined : ranking(question, urlOf(question), "status = 404"),
  /**
   * Feeds the panels of visitors, browsers, systems, countries and bots. A visitor has one day, address and user agent,
   * and therefore belongs to exactly one row.
   */
  visitors: (question: Question) => {
    const keys = [
      `${question.isSample ? "0" : dayOf(question)} AS day`,
      `${question.isSample ? "CAST(NULL AS text)" : "country(remote_addr)"} AS country`,
      ...(question.fields.has("user_agent") ? [`${AGENT_KIND} AS agent`] : []),
    ];
    const columns = [...keys, "count(*) AS hits", `sum(${sent(question)}) AS bytes`, visitors(question)];
    return select(question, columns, { tail: `GROUP BY ${keys.map((_, index) => index + 1).join(", ")}` });
  },
  referrers: (question: Question) =>
    question.fields.has("referer")
      ? // Fetch extra rows, because the log's own sites are removed later.
        ranking({ ...question, top: question.top + MAX_OWN_SITES }, "url_host(referer)", "referer IS NOT NULL", [
          PARTS_OF_PAGES,
        ])
      : undefined,
  methods: (question: Question) => (question.fields.has("method") ? ranking(question, "method") : undefined),
  errors: (question: Question) => ranking(question, urlOf(question), "status >= 400", ERROR_COUNTS),
  slowest: (question: Question) => {
    if (!question.fields.has("request_time")) return undefined;
    const columns = [
      `${urlOf(question)} AS label`,
      "count(*) AS hits",
      `sum(${sent(question)}) AS bytes`,
      "avg(request_time) AS average",
      "p95(request_time) AS p95",
      "max(request_time) AS longest",
    ];
    const tail = `GROUP BY 1 HAVING hits >= ${MIN_TIMED_REQUESTS} ORDER BY p95 DESC, 1 LIMIT ${question.top}`;
    return select(question, columns, { where: "request_time IS NOT NULL", tail });
  },
  nodes: (question: Question) => (question.fields.has("_node") ? ranking(question, "_node") : undefined),
  virtualHosts: (question: Question) => (question.fields.has("host") ? ranking(question, "host") : undefined),
} as const;

/** Maximum number of host names under which a site refers to itself. */
const MAX_OWN_SITES = 20;

export type QueryName = keyof typeof QUERIES;

/** Returns the queries that apply to the logs, by name. `hours` comes first. */
export function reportQueries(question: Question): ReadonlyMap<QueryName, string> {
  const names = Object.keys(QUERIES) as QueryName[];
  return new Map(
    names.flatMap((name) => {
      const sql = QUERIES[name](question);
      return sql === undefined ? [] : [[name, sql] as const];
    }),
  );
}
