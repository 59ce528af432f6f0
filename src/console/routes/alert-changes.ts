/** The routes that change a cluster's alert rules. The node checks the user's rights, and the console its own inputs. */

import { listAlerts } from "../../client/remote/alerts.js";
import { changeSilence } from "../../client/remote/change-silence.js";
import { withNode } from "../../client/remote/connect.js";
import { replicationNotes } from "../../client/remote/replication-notes.js";
import type { RoamingClient } from "../../client/remote/roaming-client.js";
import { fieldSetsOf } from "../../engine/front/format-spec.js";
import { masksOf, withMasks } from "../../job/masks.js";
import { nameUnavailable } from "../../job/saved-changes.js";
import { HttpError } from "../../service/failure.js";
import { integer, required, text, textsByName } from "../../service/parameters.js";
import { jsonRoute, type Route } from "../../service/route.js";
import { nodeOf, type Scope } from "../../service/scope.js";
import { checkSources } from "../../sources/model/confinement.js";
import { findRule, isVisibleRule, visibleRules } from "./alerts.js";

const FILE = "the console";
const MAX_SILENCE_MINUTES = 365 * 24 * 60;
const NAME = required(text("The name of the rule."));

const call = <Response>(scope: Scope, use: (alerts: RoamingClient["alerts"]) => Promise<Response>): Promise<Response> =>
  withNode(nodeOf(scope), (client) => use(client.alerts));

const usage = (message: string): HttpError => new HttpError({ status: 400, code: "usage", message });

const saveRoute = jsonRoute({
  name: "alerts/save",
  summary: "Create or replace one rule, and return notes.",
  body: {
    rules: required(text("A rules file with one rule and no receivers, in YAML.")),
    appliedAt: text("That of the rule to replace. Without it, the name must be new."),
  },
  async run({ rules: yaml, appliedAt }, scope) {
    const { parseFormRules } = await import("./parse-form-rules.js");
    const { rules, receivers } = parseFormRules(yaml);
    const [rule, another] = rules;
    if (rule === undefined || another !== undefined || receivers.length > 0)
      throw usage("the console saves one rule at a time; use logmr alerts apply for receivers");
    checkSources(rule.sources);
    const stored = (await listAlerts(nodeOf(scope))).find(({ name }) => name === rule.name);
    const current = stored && isVisibleRule(scope, stored) ? stored : undefined;
    if (current?.appliedAt !== appliedAt) {
      const change = current === undefined ? "was deleted" : `was changed by ${current.appliedBy ?? "someone else"}`;
      const message =
        appliedAt === undefined
          ? `a rule named ${rule.name} exists; choose another name`
          : `${rule.name} ${change} in the meantime; open it again`;
      throw new HttpError({ status: 409, code: "conflict", message });
    }
    if (stored !== current)
      throw new HttpError({ status: 403, code: "forbidden", message: nameUnavailable(rule.name) });
    // The rule was written for the fields that the console shows.
    const format = withMasks(
      fieldSetsOf(scope.format).length > 0 ? scope.format : current?.rule.format,
      masksOf(scope.format),
    );
    const { notes, replication } = await call(scope, (alerts) => alerts.applyRules({ file: FILE, yaml, format }));
    return { notes: [...notes, ...replicationNotes(replication)] };
  },
});

const silenceRoute = jsonRoute({
  name: "alerts/silence",
  summary: "Hold back the notifications of a rule, and return notes.",
  body: {
    name: NAME,
    minutes: required(integer("How long the silence lasts. 0 ends it.", 0, MAX_SILENCE_MINUTES)),
    comment: text("Why the rule is silenced."),
    labels: textsByName("Silence only the alerts that have all of these labels."),
    from: text("A later start, in ISO 8601."),
    id: text("With 0 minutes, the silence to end. A silence with labels or a start has one."),
  },
  isQuick: true,
  async run({ name, minutes, ...rest }, scope) {
    findRule(await visibleRules(scope), name);
    const { id, notes } = await changeSilence(nodeOf(scope), { ...rest, name, durationMs: minutes * 60_000 }, "");
    return { id, notes };
  },
});

const deleteRoute = jsonRoute({
  name: "alerts/delete",
  summary: "Delete a rule with its history, and return notes.",
  body: { name: NAME },
  isQuick: true,
  async run({ name }, scope) {
    findRule(await visibleRules(scope), name);
    return { notes: replicationNotes((await call(scope, (alerts) => alerts.deleteRule({ name }))).replication) };
  },
});

const receiversRoute = jsonRoute({
  name: "alerts/receivers",
  summary: "List the names and kinds of the receivers.",
  body: {},
  isQuick: true,
  run: async (_body, scope) => (await call(scope, (alerts) => alerts.listReceivers({}))).receivers,
});

const draftRoute = jsonRoute({
  name: "alerts/draft",
  summary:
    "Turn the query of a chart into that of a rule, which has one row per series. Return the sources that it names.",
  body: { sql: required(text("The query.")) },
  async run({ sql }) {
    const { withoutTimeBuckets } = await import("../../engine/front/sql.js");
    const { sourcesOfRuleSql, withoutSource } = await import("../../analysis/rules/rule-sql.js");
    return { sql: withoutSource(withoutTimeBuckets(sql)), sources: sourcesOfRuleSql(sql) };
  },
});

export const ALERT_CHANGE_ROUTES: readonly Route[] = [saveRoute, silenceRoute, deleteRoute, receiversRoute, draftRoute];
