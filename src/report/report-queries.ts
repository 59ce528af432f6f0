/** What a report asks of the logs, in SQL. One scan answers all of it. */

/** What decides the queries. */
export interface Question {
  /** How many rows a ranking lists. */
  readonly top: number;
  /** Names of the fields that the logs have, such as `bytes`. */
  readonly fields: ReadonlySet<string>;
  /** A condition in SQL; only requests for which it is true are in the report. */
  readonly where?: string | undefined;
  /** In which days and hours begin, such as `Europe/Berlin`; undefined for UTC. */
  readonly timeZone?: string | undefined;
  /** Whether visitors are estimated, which takes less memory. */
  readonly areVisitorsEstimated: boolean;
  /** Whether the report is to name no person: addresses are cut to their networks, and URLs have no query. */
  readonly isAnonymous?: boolean;
  /** Whether the logs are a sample, of which nobody sees panels: its visitors have no days and no countries. */
  readonly isSample?: boolean;
}

/** The time of a request as a clock shows it there. */
export const clock = ({ timeZone }: Pick<Question, "timeZone">): string =>
  timeZone === undefined ? "time" : `(time AT TIME ZONE '${timeZone}')`;

/** When the day of a request begins there, in microseconds since 1970. */
export const dayOf = (question: Question): string => `epoch_us(date_trunc('day', ${clock(question)}))`;

/** What the report shows of an address, and of a URL. */
export const addressOf = ({ isAnonymous = false }: Pick<Question, "isAnonymous">): string =>
  isAnonymous ? "ip_prefix(remote_addr)" : "remote_addr";
const urlOf = ({ isAnonymous = false }: Question): string => (isAnonymous ? "url_path(url)" : "url");

/** A request without a user agent comes from a program too. */
export const IS_BOT = "coalesce(is_bot(user_agent), true)";

export const NO_AGENT_NAME = "No user agent";
/** The name of a bot. */
export const BOT = `coalesce(ua_bot(user_agent), '${NO_AGENT_NAME}')`;

/**
 * What panels tell of a user agent, as one key: `Firefox/Linux` for a person, `/` and the whole user agent for a bot, NULL for none.
 * Names of bots are found in the answer: there are fewer user agents than requests.
 */
const AGENT_KIND = `CASE WHEN ${IS_BOT} THEN '/' || user_agent ELSE ua_browser(user_agent) || '/' || ua_os(user_agent) END`;

/** Pages ask for these with their own site as the referrer. */
const IS_PART_OF_PAGE = "ends_with(url, '.css') OR ends_with(url, '.js')";
export const PARTS_OF_PAGES = `count_if(${IS_PART_OF_PAGE}) AS parts`;

/** Of requests with a status of 400 or more. */
export const ERROR_COUNTS = ["count_if(status < 500) AS client_errors", "count_if(status >= 500) AS server_errors"];

/** Fewer requests tell nothing of how slow a URL is. */
export const MIN_TIMED_REQUESTS = 5;

export const sent = ({ fields }: Question): string => (fields.has("bytes") ? "bytes" : "0");

export function select(question: Question, columns: readonly string[], rest: { where?: string; tail: string }): string {
  const conditions = [question.where, rest.where].flatMap((condition) => condition ?? []);
  // A condition may end in a comment. On a line of its own, a message about it quotes nothing else.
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

/** Each is undefined for logs that do not have its fields. */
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
  /** Where the panels do not list all addresses and URLs, these count them. */
  allUrls: (question: Question) => (question.isAnonymous ? ranking({ ...question, top: 1 }, "url") : undefined),
  allHosts: (question: Question) =>
    question.isAnonymous ? ranking({ ...question, top: 1 }, "remote_addr") : undefined,
  notFound: (question: Question) =>
    question.isSample ? undefined : ranking(question, urlOf(question), "status = 404"),
  /**
   * What is said of visitors, their browsers, systems and countries, and of bots. A visitor has one day, address and user agent,
   * and so one row.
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
      ? // Sites of one's own are left out later.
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

/** Names under which a site may refer to itself. */
const MAX_OWN_SITES = 20;

export type QueryName = keyof typeof QUERIES;

/** The queries that the logs have the fields for, by name; `hours` comes first. */
export function reportQueries(question: Question): ReadonlyMap<QueryName, string> {
  const names = Object.keys(QUERIES) as QueryName[];
  return new Map(
    names.flatMap((name) => {
      const sql = QUERIES[name](question);
      return sql === undefined ? [] : [[name, sql] as const];
    }),
  );
}
