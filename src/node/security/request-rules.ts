/**
 * What each field of a user's request gives access to. The gate checks these accesses before the handler runs. The compiler requires
 * a rule for every field, and a method or field without one is refused. See `rights.ts` for the roles that may call each method.
 */

import type * as alerts from "../../generated/logmr/v1/alerts.js";
import type * as cluster from "../../generated/logmr/v1/cluster.js";
import type * as dashboards from "../../generated/logmr/v1/dashboards.js";
import type * as jobs from "../../generated/logmr/v1/jobs.js";
import type * as tail from "../../generated/logmr/v1/tail.js";
import type { NamedInputs } from "../../planner/source-glob.js";

export type Access =
  | { readonly kind: "logs"; readonly query: NamedInputs }
  | { readonly kind: "job"; readonly id: string }
  | { readonly kind: "code" }
  /** A method or field that has no rule. */
  | { readonly kind: "unruled"; readonly name: string };

type Rule<Value, Message = unknown> = (value: Value, message: Message) => readonly Access[];
type Rules<Message> = { readonly [Field in keyof Required<Message>]: Rule<NonNullable<Message[Field]>, Message> };

/** Changes how permitted data is read or returned, and selects no other data. */
const option: Rule<unknown> = () => [];
/** Narrows a list that has only what the caller may see. */
const filter = option;
/** Refers to earlier work, which is reused only if it ran with the same rights. See `rightsKeyOf`. */
const earlierWork = option;
/** Names or defines a rule, silence or dashboard. Its owner can change concurrently, so `cluster/alerts` checks it with the change. */
const item = option;
/** Only admins may call the method, and they may read everything. */
const forAdmins = option;

const message =
  <Message extends object>(rules: Rules<Message>): ((request: Message) => readonly Access[]) =>
  (request) =>
    Object.entries(request).flatMap(([name, value]): readonly Access[] => {
      if (value === undefined) return [];
      const rule = Object.hasOwn(rules, name) ? (rules[name as keyof Message] as Rule<unknown, Message>) : undefined;
      return rule?.(value, request) ?? [{ kind: "unruled", name }];
    });

const job: Rule<string> = (id) => [{ kind: "job", id }];

const logsOf = (sql: string, { inputs, lookups }: jobs.JobRequest): Access => ({
  kind: "logs",
  query: { sql, lookups, ...(inputs.length > 0 && { inputs }) },
});

const query = message<jobs.JobRequest>({
  sql: (sql, request) => [logsOf(sql, request)],
  code: ({ rows }, request) => [{ kind: "code" }, logsOf(rows, request)],
  // These three are part of the access of `sql`: they replace its FROM clause, add tables, and share its scan.
  inputs: option,
  lookups: option,
  also: option,
  continues: earlierWork,
  series: earlierWork,
  format: option,
  sinceMs: option,
  untilMs: option,
  sinceOffsetMicros: option,
  untilOffsetMicros: option,
  seekSinceMs: option,
  seekBisects: option,
  seekNewestBytes: option,
  extentSinceMs: option,
  extentUntilMs: option,
  timeZone: option,
  allowIncomplete: option,
  dropsHolders: option,
  endsWithCaller: option,
  expectHolders: option,
  deadlineMs: option,
  maxResultBytes: option,
  durability: option,
  priority: option,
  title: option,
  accessLogsOnly: option,
  ignoresIndexes: option,
  rangeLacksZone: option,
  returnsUtc: option,
  countsNearMisses: option,
  repeats: option,
});

const snapshot = message<jobs.SnapshotRequest>({
  key: option,
  request: query,
  state: earlierWork,
  mayGuess: option,
  isForJobs: option,
});

const tailQuery = message<tail.TailQuery>({
  inputs: (inputs) => [{ kind: "logs", query: { sql: "SELECT * FROM logs", inputs } }],
  search: option,
  format: option,
  before: option,
  after: option,
  columns: option,
});

const noFields = message<object>({});
const jobOnly = message<{ readonly jobId: string }>({ jobId: job });
const itemOnly = message<{ readonly name: string }>({ name: item });
/** The standard services have no data about logs. */
const standard = option;

/** By the path of each method that a user may call. */
export const REQUEST_RULES: Readonly<Record<string, (request: never, message: unknown) => readonly Access[]>> = {
  "/grpc.health.v1.Health/Check": standard,
  "/grpc.health.v1.Health/List": standard,
  "/grpc.health.v1.Health/Watch": standard,
  "/grpc.reflection.v1.ServerReflection/ServerReflectionInfo": standard,
  "/grpc.reflection.v1alpha.ServerReflection/ServerReflectionInfo": standard,
  "/logmr.v1.Cluster/ListMembers": message<cluster.ListMembersRequest>({ all: option }),
  "/logmr.v1.Cluster/ListSources": message<cluster.ListSourcesRequest>({
    name: filter,
    format: option,
    pageToken: earlierWork,
  }),
  "/logmr.v1.Cluster/GetHealth": message<cluster.GetHealthRequest>({
    within: filter,
    thisNodeOnly: option,
    probe: option,
  }),
  "/logmr.v1.Cluster/RenewCertificate": noFields,
  "/logmr.v1.Cluster/Revoke": forAdmins,
  "/logmr.v1.Cluster/ClearCache": forAdmins,
  "/logmr.v1.Cluster/Forget": forAdmins,
  "/logmr.v1.Jobs/Submit": message<jobs.SubmitRequest>({ request: query, clientKey: option, waitMs: option }),
  "/logmr.v1.Jobs/Query": message<jobs.QueryRequest>({
    request: query,
    clientKey: option,
    snapshot,
    isFollowUp: option,
    omitsLateNodes: option,
    reportsStalls: option,
    isInSurge: option,
  }),
  "/logmr.v1.Jobs/GetStatus": jobOnly,
  "/logmr.v1.Jobs/WatchStatus": jobOnly,
  "/logmr.v1.Jobs/GetResult": message<jobs.GetResultRequest>({ jobId: job, preview: option, also: option }),
  "/logmr.v1.Jobs/List": noFields,
  "/logmr.v1.Jobs/Cancel": jobOnly,
  "/logmr.v1.Tail/Follow": message<tail.FollowRequest>({ query: tailQuery, ageMs: option, cursor: filter }),
  "/logmr.v1.Alerts/ApplyRules": message<alerts.ApplyRulesRequest>({ file: option, yaml: item, format: option }),
  "/logmr.v1.Alerts/ListRules": noFields,
  "/logmr.v1.Alerts/DeleteRule": itemOnly,
  "/logmr.v1.Alerts/DeleteReceiver": forAdmins,
  "/logmr.v1.Alerts/SilenceRule": message<alerts.SilenceRuleRequest>({
    name: item,
    durationMs: option,
    comment: option,
  }),
  "/logmr.v1.Alerts/AddSilence": message<alerts.AddSilenceRequest>({
    name: item,
    durationMs: option,
    comment: option,
    labels: option,
    fromMs: option,
  }),
  "/logmr.v1.Alerts/EndSilence": message<alerts.EndSilenceRequest>({ name: item, id: item }),
  "/logmr.v1.Alerts/ListReceivers": noFields,
  "/logmr.v1.Alerts/TestReceiver": itemOnly,
  "/logmr.v1.Dashboards/ApplyDashboards": message<dashboards.ApplyDashboardsRequest>({
    file: option,
    yaml: item,
    version: option,
  }),
  "/logmr.v1.Dashboards/ListDashboards": noFields,
  "/logmr.v1.Dashboards/DeleteDashboard": message<dashboards.DeleteDashboardRequest>({
    name: item,
    isView: option,
    version: option,
  }),
};

/** Returns what a decoded request of the method with this path asks for. */
export const accessesOf = (path: string, request: object): readonly Access[] =>
  REQUEST_RULES[path]?.(request as never, request) ?? [{ kind: "unruled", name: path }];
