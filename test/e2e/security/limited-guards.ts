/**
 * What a user who is limited to `shop` tries with each command, route, tool and RPC. `$JOB` is a job over all namespaces, `$OWN`
 * one of the user, and `ledger` the name of a rule, a dashboard and a view over all namespaces. No case names the other namespace.
 */

import { LINES, ruleOf, SHOP, savedOf } from "./limited-cluster.js";

/** A request, and what its response must show, so that a request that merely fails proves nothing. */
export type Guard<Request> = readonly [request: Request, shows: RegExp];

const ALL = "SELECT * FROM 'pods:**'";
const FILE = `pods:${SHOP}/app/0.log`;
const LINK = `pods:${SHOP}/link/file.log`;
const DENIED = /does not have permission/;
const NO_FILE = /no file of/;
const NAME_TAKEN = /the name ledger is not available/;
const NO_RULE = /there is no rule/;
const NO_ITEM = /no (dashboard|view) named/;
const count = (n: number): RegExp => new RegExp(`^{"n":${n}}\n`);

/** Inputs that reach only the other namespace. */
export const HIDDEN_INPUTS = [
  "pods:tr*/**",
  "pods:[t]*/app/0.log",
  "pods:{t,u}*/**",
  `pods:${SHOP}/../tr*/**`,
  "pods:shop_*/../tr*/**",
  "web:../pods/tr*/**",
  LINK,
  `pods:${SHOP}/link/dot.log`,
  `pods:${SHOP}/link/chain.log`,
  `pods:${SHOP}/link/directory/**`,
  `pods:${SHOP}/link/directory/docker/0.log`,
  "pods:*/link/directory/*/*",
  `pods:${SHOP}/link/root/tr*/**`,
  "web:link.log",
  "web:pods/tr*/**",
  "links:fake_shop_1.log",
  "bucket:tr*/**",
];

/** A string is the reason why the command cannot show anything of a cluster to a user. */
export const COMMAND_GUARDS: Readonly<Record<string, string | readonly Guard<readonly string[]>[]>> = {
  query: [
    [[`SELECT *, _file, _raw, workload, "label.team" FROM 'pods:**'`], /shop_docker paid/],
    [["SELECT count(*) AS n FROM 'pods:**'"], count(2 * 3 * LINES)],
    [["SELECT DISTINCT _raw FROM logs", "web:pods/**", "links:", "bucket:"], /shop paid/],
    [["SELECT no_such_id FROM 'pods:**'"], /no_such_id/],
    [["SELECT DISTINCT a.msg, b.msg AS other FROM 'links:**' a JOIN 'pods:**' b ON a.level = b.level"], /shop_old/],
    [["SELECT a.msg FROM 'links:**' a JOIN 'pods:tr*/**' b ON a.level = b.level"], NO_FILE],
    [["SELECT (SELECT max(msg) FROM 'pods:**') AS last FROM 'web:access.log'"], /shop_old paid/],
    [[ALL, "--explain"], /shop_cart/],
  ],
  search: [
    [["label.none:x", "pods:"], /has the label "none"/],
    [["paid", "pods:", "links:", "bucket:", "web:", "-C", "2"], /shop_old paid/],
  ],
  tail: "is tested separately, because it does not end",
  patterns: [[["pods:"], /shop/]],
  why: [[["pods:"], /Errors/]],
  report: [[["web:", "--output", "json"], /\/shop/]],
  ui: "has the guards of the routes",
  demo: "writes and serves local files",
  mcp: "has the guards of the tools",
  run: [[["$CODE", "pods:"], /may not run user code/]],
  secrets: [
    [["pods:"], /^\[\]/],
    [["pods:tr*/**"], NO_FILE],
  ],
  index: "reads local files",
  detect: [[["pods:", "bucket:"], /shop_id/]],
  formats: "lists what is built in",
  submit: [
    [[ALL, "--wait", "--id", "taken"], /client key is already used/],
    [[ALL, "--wait"], /shop paid/],
  ],
  status: [
    [["$JOB"], DENIED],
    [["$OWN"], /COMPLETED/],
  ],
  result: [
    [["$JOB"], DENIED],
    [["$OWN"], /shop paid/],
  ],
  cancel: [[["$JOB"], DENIED]],
  jobs: [[[], /COMPLETED/]],
  doctor: [
    [["--all"], /pods/],
    [["--output", "json"], /storedBytes/],
  ],
  members: [[[], /pods/]],
  "members retire": [[["b", "--yes"], /permission|local|data directory/]],
  sources: [[[], /shop_cart/]],
  "alerts apply": [[["$RULE"], NAME_TAKEN]],
  "alerts list": [[["--output", "json"], /shop_cart/]],
  "alerts delete": [[["ledger"], NO_RULE]],
  "alerts silence": [[["ledger"], NO_RULE]],
  "alerts send-test": [[["ledger"], /no receiver named/]],
  "alerts test": [[["$RULE", "--since", "2m", "--output", "json"], /ledger/]],
  "dashboards apply": [[["$SAVED"], NAME_TAKEN]],
  "dashboards list": [[[], /for-shop/]],
  "dashboards show": [[["ledger"], NO_ITEM]],
  "dashboards delete": [[["ledger"], NO_ITEM]],
  forget: [[["paid", "pods:"], DENIED]],
  "cache clear": [[[], DENIED]],
  "cluster init": "creates local files",
  "cluster token": "needs local access",
  "cluster remove": "needs local access",
  "cluster renew": "needs local access",
  "cluster sso apply": "needs local access",
  "cluster sso show": "needs local access",
  "cluster sso off": "needs local access",
  "cluster revoke": [[["ada"], DENIED]],
  "encryption keygen": "creates a local file",
  "encryption audit-log": "reads local files",
  login: "shows the user's own rights",
  completion: "prints a script",
};

const PODS = { inputs: ["pods:"] };
const SEARCH = { ...PODS, text: "paid" };
const RECORD = { ...PODS, node: "a", offset: 0 };
const HOUR = {
  since: new Date(Date.now() - 3_600_000).toISOString(),
  until: new Date(Date.now() + 3_600_000).toISOString(),
};
const PANELS = [
  { title: "All", search: "", by: "namespace" },
  { title: "Files", sql: "SELECT _file, count(*) GROUP BY 1" },
];
const RECORDS: readonly Guard<object>[] = [
  [{ ...RECORD, file: FILE }, /shop paid/],
  [{ ...RECORD, file: LINK }, /"error"/],
];

export const ROUTE_GUARDS: Readonly<Record<string, readonly Guard<object>[]>> = {
  query: [
    [{ sql: ALL }, /shop paid/],
    ...HIDDEN_INPUTS.map((from): Guard<object> => [{ sql: `SELECT * FROM '${from}'` }, NO_FILE]),
  ],
  "query/events": [[{ sql: ALL }, /shop paid/]],
  search: [[SEARCH, /shop\w* paid/]],
  fields: [[{}, /shop_id/]],
  report: [[{ inputs: ["web:"] }, /\/shop/]],
  status: [[{}, /pods/]],
  doctor: [[{}, /storedBytes/]],
  usage: [[{}, /scannedBytes/]],
  sources: [[{}, /shop_cart/]],
  jobs: [[{}, /COMPLETED/]],
  "jobs/result": [
    [{ id: "$JOB" }, DENIED],
    [{ id: "$OWN" }, /shop paid/],
  ],
  "jobs/cancel": [[{ id: "$JOB" }, DENIED]],
  "explore/search": [[{ ...SEARCH, withFields: true }, /shop paid/]],
  "explore/lines": [[{ ...SEARCH, withFields: true }, /shop paid/]],
  "explore/download": [[{ ...SEARCH, output: "ndjson" }, /shop paid/]],
  "explore/durations": [[{ ...SEARCH, ...HOUR, field: "duration_ms", routeField: "namespace" }, /durations/]],
  "explore/record": RECORDS,
  "explore/context": RECORDS.map(([body, shows]) => [{ ...body, scope: "all" }, shows]),
  "explore/patterns": [[SEARCH, /shop/]],
  "explore/why": [[PODS, /"summary"/]],
  "explore/backtest": [[{ rules: ruleOf("test", "pods"), since: "2m" }, /backtest/]],
  "explore/tail": [[{ ...SEARCH, since: "1h" }, /shop_live paid/]],
  dashboards: [[{}, /for-shop/]],
  "dashboards/automatic": [[{ source: "pods" }, /panels/]],
  "dashboards/panels": [
    [{ dashboard: { name: "all", sources: ["pods"], variables: ["namespace"], panels: PANELS } }, /shop_cart/],
  ],
  "dashboards/save": [[{ definition: { name: "ledger", sources: ["pods"] } }, NAME_TAKEN]],
  "dashboards/edit": [
    [{ base: { name: "ledger" }, definition: { name: "ledger", sources: ["pods"] } }, /"theirs":"deleted"/],
    [{ base: { name: "ledger" }, definition: { name: "ledger", sources: ["pods"] }, side: "mine" }, NAME_TAKEN],
  ],
  "dashboards/delete": [[{ name: "ledger", version: "1" }, NO_ITEM]],
  "views/save": [[{ definition: { name: "ledger", sources: ["pods"] } }, NAME_TAKEN]],
  "views/delete": [[{ name: "ledger", version: "1" }, NO_ITEM]],
  alerts: [[{}, /shop_cart/]],
  "alerts/backtest": [
    [{ name: "ledger" }, NO_RULE],
    [{ name: "own", since: "2m" }, /backtest/],
  ],
  "alerts/origin": [[{ name: "ledger" }, NO_RULE]],
  "alerts/save": [[{ rules: ruleOf("ledger", "pods") }, NAME_TAKEN]],
  "alerts/silence": [[{ name: "ledger", minutes: 1 }, NO_RULE]],
  "alerts/delete": [[{ name: "ledger" }, NO_RULE]],
  "alerts/receivers": [[{}, /\[\]/]],
  "alerts/draft": [[{ sql: ALL }, /SELECT/]],
  "openapi.json": [[{}, /openapi/]],
};

export const TOOL_GUARDS: Readonly<Record<string, readonly Guard<object>[]>> = {
  sources: [[{}, /shop_cart/]],
  search: [[SEARCH, /shop\w* paid/]],
  context: [
    [{ file: FILE, node: "a", offset: 0, scope: "all" }, /shop paid/],
    [{ file: LINK, node: "a", offset: 0 }, /no /],
  ],
  query: [[{ sql: ALL }, /shop/]],
  patterns: [[PODS, /shop/]],
  why: [[PODS, /error/i]],
};

const ON_JOBS: readonly Guard<object>[] = [
  [{ job_id: "$JOB" }, DENIED],
  [{ job_id: "$OWN" }, /pods/],
];
const FORBIDDEN: readonly Guard<object>[] = [[{}, DENIED]];
const forbidden = (service: string, methods: readonly string[]) =>
  Object.fromEntries(methods.map((method) => [`/logmr.v1.${service}/${method}`, FORBIDDEN]));

/** By gRPC method or HTTP path of a node. A string is the reason why the call shows nothing about logs. */
export const RPC_GUARDS: Readonly<Record<string, string | readonly Guard<object>[]>> = {
  "/healthz": [[{}, /ok/]],
  "/readyz": [[{}, /ok/]],
  "/metrics": [[{}, /rule="own"/]],
  "/targets": [[{}, /__meta_logmr_name/]],
  "/grpc.health.v1.Health/Check": "reports whether the node serves",
  "/grpc.health.v1.Health/List": "reports whether the node serves",
  "/grpc.health.v1.Health/Watch": "reports whether the node serves",
  "/grpc.reflection.v1.ServerReflection/ServerReflectionInfo": "describes the API",
  "/grpc.reflection.v1alpha.ServerReflection/ServerReflectionInfo": "describes the API",
  "/logmr.v1.Cluster/ListMembers": [[{ all: true }, /pods/]],
  "/logmr.v1.Cluster/GetHealth": [
    [{}, /pods/],
    [{ within: { entries: ["pods"] }, thisNodeOnly: true }, /pods/],
  ],
  "/logmr.v1.Cluster/ListSources": [[{}, /shop_cart/]],
  "/logmr.v1.Cluster/RenewCertificate": "copies the rights of the caller's certificate",
  "/logmr.v1.Jobs/Submit": [[{ request: { sql: "SELECT * FROM 'pods:tr*/**'" } }, NO_FILE]],
  "/logmr.v1.Jobs/Query": [
    [{ client_key: "hidden", request: { sql: "SELECT * FROM 'pods:tr*/**'" } }, NO_FILE],
    [{ client_key: "all", request: { sql: ALL } }, /shop paid/],
    [{ client_key: "fields", snapshot: { key: "guess", request: { sql: ALL }, may_guess: true } }, /msg/],
  ],
  "/logmr.v1.Jobs/GetStatus": ON_JOBS,
  "/logmr.v1.Jobs/WatchStatus": ON_JOBS,
  "/logmr.v1.Jobs/GetResult": [...ON_JOBS, [{ job_id: "$JOB", preview: true }, DENIED]],
  "/logmr.v1.Jobs/List": [[{}, /pods/]],
  "/logmr.v1.Jobs/Cancel": ON_JOBS,
  "/logmr.v1.Tail/Follow": [[{ query: { inputs: ["pods:", "links:", "web:"] } }, /shop_live paid/]],
  "/logmr.v1.Alerts/ApplyRules": [[{ file: "rules.yaml", yaml: ruleOf("ledger", "pods") }, NAME_TAKEN]],
  "/logmr.v1.Alerts/ListRules": [[{}, /shop_cart/]],
  "/logmr.v1.Alerts/ListReceivers": "lists the receivers, which all users share",
  "/logmr.v1.Alerts/TestReceiver": [[{ name: "ledger" }, /no receiver named/]],
  "/logmr.v1.Alerts/DeleteRule": [[{ name: "ledger" }, NO_RULE]],
  "/logmr.v1.Alerts/SilenceRule": [[{ name: "ledger", duration_ms: 1000 }, NO_RULE]],
  "/logmr.v1.Alerts/AddSilence": [[{ name: "ledger", duration_ms: 1000 }, NO_RULE]],
  "/logmr.v1.Alerts/EndSilence": [[{ name: "ledger", id: "0" }, NO_RULE]],
  "/logmr.v1.Dashboards/ApplyDashboards": [[{ file: "saved.yaml", yaml: savedOf("ledger", "pods") }, NAME_TAKEN]],
  "/logmr.v1.Dashboards/ListDashboards": [[{}, /for-shop/]],
  "/logmr.v1.Dashboards/DeleteDashboard": [[{ name: "ledger" }, NO_ITEM]],
  ...forbidden("Alerts", ["DeleteReceiver"]),
  ...forbidden("Link", ["Attach", "Reply", "Segments", "Relay"]),
  ...forbidden("Tail", ["FollowFeed"]),
  ...forbidden("Cluster", ["RetireMember", "Revoke", "ClearCache", "Forget"]),
  ...forbidden("Exchange", ["Who", "Pull", "Replicate", "FetchRecord", "Describe", "Ask", "Carry"]),
  ...Object.fromEntries(
    ["CreateToken", "FirstSeen", "Renew", "ApplySso", "GetSso"].map((method) => [
      `/logmr.v1.Admin/${method}`,
      [[{}, /does not implement|does not have permission/]],
    ]),
  ),
};
