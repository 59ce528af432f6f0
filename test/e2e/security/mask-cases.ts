/** Two logs that differ only in their secrets, and the requests whose responses must not differ. `TWIN` is the name of either. */

import { drawText, SECRET_PHRASES } from "../../support/logs/sensitive-values.js";
import { RandomStream } from "../../support/random-stream.js";

export const TWINS = ["twina", "twinb"] as const;
/** Starts the passwords of the first twin. */
export const PROBE = "Canary0";
/** Matches the original values of both twins. */
export const ORIGINAL = /Canary\d\w|@example\.com|203\.0\.113\./;
export const END_MS = Date.now() - 180_000;

export function twinLog(twin: number, count: number, endMs = END_MS): string {
  const random = new RandomStream(twin, `twin ${count}`);
  return Array.from({ length: count }, (_, at) => {
    const record = {
      time: new Date(endMs - (count - at) * 10_000),
      level: at > count * 0.8 ? "error" : "info",
      msg: `login ${SECRET_PHRASES[at % SECRET_PHRASES.length](random)}`,
      ...{
        password: `Canary${twin}${drawText(random, 9)}`,
        user: `user${at % 7}@example.com`,
        client_ip: `203.0.113.${at % 5}`,
      },
      ...{ duration_ms: at, quota: { "ann@example.com": 1 } },
    };
    return `${JSON.stringify(record).slice(0, at === 50 ? -9 : undefined)}\n`;
  }).join("");
}

const RANGE = { since: new Date(END_MS - 3_600_000).toISOString(), until: new Date(END_MS).toISOString() };
const TIMES = ["--since", RANGE.since, "--until", RANGE.until];
const RULE_SQL = "SELECT max(password) AS p, max(user) AS u, count(*) AS value";
export const ruleOf = (name: string, more = ""): string =>
  `rules: [{name: ${name}, sql: "${RULE_SQL}", sources: [TWIN], every: 5s, window: 1h${more}}]`;

/** The words before the input, and what the output must show. */
export const COMMANDS: readonly (readonly [readonly string[], RegExp])[] = [
  [["query", "SELECT *, _raw"], /"password":"\*{16}"/],
  [["query", "SELECT count(DISTINCT user) AS u, count(DISTINCT _client) AS c"], /{"u":7,"c":5}/],
  [["query", "SELECT _raw FROM unparsed()"], /\*{16}/],
  [["query", "SELECT quota.nope + password"], /nope/],
  [["search", PROBE, "-c", "--stats"], /^0\n/],
  [["search", "level:error", "-C", "1", "--verbose"], /fictitious/],
  [["patterns", ...TIMES], /login/],
  [["why", ...TIMES], /rror/],
  [["report", ...TIMES, "--output", "json"], /login/],
  [["detect"], /\*{16}/],
  [["secrets"], /emails.*were masked first/s],
];

const LOGS = { inputs: ["TWIN:"], ...RANGE };
const SEARCH = { ...LOGS, text: "login" };
const RECORD = { file: "TWIN:app.log", node: "a", offset: 0 };
const SQL = { sql: "SELECT * FROM 'TWIN:**' LIMIT 20" };
const PANELS = [{ title: "All", search: "", by: "password" }];

export const ROUTE_CASES: Readonly<Record<string, object>> = {
  query: SQL,
  "query/events": SQL,
  search: SEARCH,
  fields: { inputs: LOGS.inputs },
  report: LOGS,
  "explore/search": { ...SEARCH, withFields: true },
  "explore/lines": { ...SEARCH, withFields: true },
  "explore/download": { ...SEARCH, output: "ndjson" },
  "explore/durations": { ...SEARCH, field: "duration_ms", routeField: "password" },
  "explore/record": { inputs: LOGS.inputs, ...RECORD },
  "explore/context": { inputs: LOGS.inputs, ...RECORD, scope: "all" },
  "explore/patterns": SEARCH,
  "explore/why": LOGS,
  "explore/backtest": { rules: ruleOf("test").replace("5s", "30m"), ...RANGE },
  "dashboards/automatic": { source: "TWIN" },
  "dashboards/panels": { dashboard: { name: "all", sources: ["TWIN"], variables: ["user"], panels: PANELS }, ...RANGE },
};

/** These return no text of logs, or only that of tails, jobs and rules, which have their own tests. */
export const OTHER_ROUTES =
  /^(?:status|doctor|usage|sources|openapi\.json|explore\/tail|dashboards(?:\/save|\/edit|\/delete)?|(?:jobs|views|alerts)(?:\/\w+)?)$/;

export const TOOL_CASES: Readonly<Record<string, object>> = {
  sources: {},
  search: SEARCH,
  context: RECORD,
  query: SQL,
  patterns: LOGS,
  why: LOGS,
};
