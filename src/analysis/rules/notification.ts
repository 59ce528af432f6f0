/** The content of a notification. Webhooks and NATS subjects receive it as JSON. */

import { isoTime } from "../../base/iso-time.js";
import { nameList } from "../../base/name-list.js";
import { fitWidth, inertText, safeText } from "../../base/safe-text.js";
import { shellWord } from "../../base/shell-word.js";
import { withClockAt } from "../../engine/front/sql.js";
import { notifiedLabels } from "../../job/alert-labels.js";
import type { AlertRule, Labels } from "../../job/alert-rule.js";
import type { AlertEvent } from "../../job/alert-status.js";
import { stepName } from "../causes/story-text.js";
import type { ChainStep } from "../series/why-model.js";
import { type Evidence, isAbsence, windowOf } from "./alert-evidence.js";
import { consoleLink } from "./console-link.js";
import { describeRule, ruleDuration } from "./describe-rule.js";
import { zoneOf } from "./rule-query.js";
import { sourcesOfRuleSql } from "./rule-sql.js";

export interface Notification {
  /** Identifies the episode. A duplicate has the same `id` and `state` as the notification before it. */
  readonly id: string;
  readonly rule: string;
  readonly state: AlertEvent["state"];
  readonly value: number | null;
  /** When the episode began, in ISO 8601 and UTC. */
  readonly since: string;
  /** The tick at which the state changed. */
  readonly time: string;
  /** One paragraph that is safe to post in a chat. The other properties hold log text unchanged. */
  readonly text: string;
  readonly samples: readonly string[];
  readonly nodes: readonly string[];
  readonly finding: NonNullable<Evidence["finding"]> | null;
  readonly origin: NonNullable<Evidence["origin"]> | null;
  /** The labels of the alert and of its rule. */
  readonly labels: Labels;
  /** Why the logs are incomplete. */
  readonly reason: string | null;
  /** A shell command that shows more. */
  readonly command: string;
  /** The page of the console that shows the lines. Absent if no console is known. */
  readonly link?: string;
}

const MAX_QUOTED_COLUMNS = 200;

/** A code span turns off Markdown and links. */
export const quoted = (text: string): string => `\`${fitWidth(inertText(text), MAX_QUOTED_COLUMNS) || " "}\``;

export function notificationOf(
  rule: AlertRule,
  event: AlertEvent,
  evidence: Evidence,
  consoleUrl = rule.consoleUrl,
): Notification {
  const { state, alert, tickMs, unknown, omitted } = event;
  const { samples = [], nodes = [], finding = null, origin = null, lines = null } = evidence;
  const value = rule.condition.kind === "new-pattern" ? lines : alert.value;
  const command = commandOf(rule, event);
  const sample = samples.at(-1);
  const description = rule.description !== undefined && safeText(rule.description.replace(/\s+/g, " "));
  const sentences = [
    headlineOf(rule, event),
    state === "firing" &&
      tickMs < (event.backfill?.tickMs ?? tickMs) &&
      `This happened at ${isoTime(tickMs)}, and was found late.`,
    origin?.[0] !== undefined && originText(origin[0]),
    description,
    state === "firing" && `Rule: ${quoted(describeRule(rule))}.`,
    state === "firing" && unknown !== undefined && `The logs are incomplete: ${quoted(unknown)}.`,
    unknown === undefined && omitted !== undefined && `The logs are incomplete: ${quoted(omitted)}.`,
    nodes.length > 0 && `Nodes: ${inertText(nameList(nodes))}.`,
    finding !== null &&
      `${percent(finding.share)} have ${quoted(`${finding.field}=${finding.value}`)}, compared with ${percent(finding.baselineShare)} of other lines.`,
    sample !== undefined && `Latest line: ${quoted(sample)}.`,
    // A command must not be altered, so it is omitted if it is not inert.
    state !== "resolved" && inertText(command) === command && `To see more, run \`${command}\``,
  ];
  return {
    id: alert.id,
    rule: rule.name,
    state,
    value,
    since: isoTime(alert.startMs),
    time: isoTime(tickMs),
    text: (event.isTest === true ? [description] : sentences).filter((sentence) => sentence !== false).join(" "),
    samples,
    nodes,
    finding,
    origin,
    labels: notifiedLabels(rule, alert.labels),
    reason: unknown ?? omitted ?? null,
    command,
    ...(consoleUrl !== undefined && { link: consoleLink(consoleUrl, rule, event) }),
  };
}

function originText(step: ChainStep): string {
  const machine = step.node === null || step.node === stepName(step) ? "" : ` on ${quoted(step.node)}`;
  return `The origin is likely ${quoted(stepName(step))}${
    step.call
      ? `, for which ${quoted(step.call.from)}${machine} logged ${quoted(step.message)}`
      : `${machine}, ${step.observation === undefined ? "which logged" : "where"} ${quoted(step.observation ?? step.message)}`
  }.`;
}

const percent = (share: number): string => `${Number((share * 100).toFixed(share < 0.01 ? 1 : 0))}%`;

function headlineOf(
  { name, condition, windowMs }: AlertRule,
  { state, alert, tickMs, unknown = "" }: AlertEvent,
): string {
  const labels = Object.entries(alert.labels).map(([key, value]) => ` ${quoted(`${key}=${value}`)}`);
  const subject = name + labels.join("");
  if (state === "unknown") return `${subject} cannot be evaluated: ${quoted(unknown)}.`;
  if (state === "resolved" && alert.isExpired === true)
    return `${subject} has expired, and has not recovered: it still has no records.`;
  if (state === "resolved") {
    const outcome = alert.firingMs === undefined ? "can be evaluated again" : "is resolved";
    return `${subject} ${outcome} after ${ruleDuration(tickMs - (alert.firingMs ?? alert.startMs))}.`;
  }
  if (condition.kind === "new-pattern")
    return `${subject} is firing: the ${alert.labels.exception === undefined ? "pattern" : "exception"} is new.`;
  if (condition.kind === "sql")
    return `${subject} is firing${alert.detail === undefined ? "" : `: ${quoted(alert.detail)}`}.`;
  const count = `${alert.value} ${alert.value === 1 ? "line" : "lines"} in ${ruleDuration(windowMs)}`;
  return `${subject} is firing: ${[count, alert.detail ?? []].flat().join(", ")}.`;
}

/** The command contains text from the rule, but never from the logs. */
function commandOf(rule: AlertRule, { state, tickMs, alert, isTest }: AlertEvent): string {
  const { condition } = rule;
  if (state === "unknown" || isTest === true) return "logmr alerts list";
  const sources = rule.sources.map((source) => source.replace(/:\*\*$/, ":"));
  const { sinceMs, untilMs } = windowOf(rule, tickMs);
  const [since, until] = [sinceMs, untilMs].map((ms) => isoTime(ms).replace(".000", ""));
  const window = ["--since", `${since}`, "--until", `${until}`];
  const words = ((): readonly string[] => {
    if (condition.kind === "sql") {
      const inputs = sourcesOfRuleSql(condition.sql).length === 0 ? sources : [];
      return [
        "query",
        withClockAt(condition.sql, tickMs),
        ...inputs,
        ...window.slice(condition.ignoresWindow === true ? 2 : 0),
      ];
    }
    if (condition.kind === "new-pattern") return ["patterns", ...sources, ...window];
    // When lines are absent, the last ones before the window are of interest.
    return ["search", condition.search, ...sources, ...(isAbsence(rule, alert) ? ["-n", "20"] : window)];
  })();
  const { timeZone } = zoneOf(rule);
  return ["logmr", ...words, ...(timeZone === undefined ? [] : ["--tz", timeZone])].map(shellWord).join(" ");
}
