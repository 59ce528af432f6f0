/** Finds the alert rules that would not notify anyone in time. */

import { shortDuration } from "../../base/duration.js";
import type { FailingReceiver, ListedRule } from "../../cluster/alerts/listed-rule.js";
import { type Problem, problemOf } from "./diagnosis.js";
import { sentenceOf } from "./findings-text.js";

/** Long enough for a node to restart. */
const MARGIN_MS = 15_000;

function evaluationProblem(listed: ListedRule, nowMs: number): Problem | undefined {
  const { name, state, reason, since, evaluatedAt, appliedAt, elapsedMs, delayMs = 0, rule } = listed;
  const idleMs = nowMs - Math.max(Date.parse(appliedAt), Date.parse(evaluatedAt ?? appliedAt));
  const isOverdue = idleMs > 2 * rule.everyMs + MARGIN_MS;
  if (state === "unknown" && nowMs - Date.parse(since) > rule.everyMs + MARGIN_MS && !isOverdue)
    return problemOf("rule-unknown", {}, [
      `The rule "${name}" cannot be evaluated.`,
      sentenceOf(reason ?? "its logs are incomplete"),
      'If a node is down, start it or set "allow-missing". Otherwise, restore the logs that the rule reads, or correct it. Apply a changed rule with logmr alerts apply.',
    ]);
  const isSlow = (elapsedMs ?? 0) > rule.everyMs;
  if (!isOverdue && !isSlow && delayMs <= rule.everyMs + MARGIN_MS) return undefined;
  const lateness = isSlow ? `takes ${shortDuration(elapsedMs ?? 0)}` : `is ${shortDuration(delayMs)} late`;
  const delay = isOverdue ? `has not been evaluated for ${shortDuration(idleMs)}` : lateness;
  return problemOf("rule-behind", {}, [
    `The rule "${name}" is falling behind.`,
    `It is due every ${shortDuration(rule.everyMs)}, but ${delay}.${reason === null ? "" : ` ${sentenceOf(reason)}`}`,
    // A rule waits for the logs that it lacks.
    reason === null
      ? 'Raise its "every" or narrow its query, and apply it again. If a node is slow, fix that first.'
      : 'Start the missing node or restore its logs, or set "allow-missing" and apply the rule again.',
  ]);
}

function receiverProblem({ name }: ListedRule, { receiver, error, isRetrying }: FailingReceiver): Problem {
  const detail = sentenceOf(error ?? "the receiver does not respond");
  const remedy = `Fix the receiver or its URL. ${isRetrying ? "The notifications are retried." : "This warning ends once it accepts a later notification."}`;
  return isRetrying
    ? problemOf("receiver-failing", {}, [`The rule "${name}" cannot notify "${receiver}".`, detail, remedy])
    : problemOf("notification-lost", {}, [
        `A notification of the rule "${name}" did not reach "${receiver}".`,
        detail,
        remedy,
      ]);
}

/** `nowMs` is the Unix time on a node. */
export const ruleProblems = (rules: readonly ListedRule[], nowMs: number): readonly Problem[] => [
  ...rules.flatMap((rule) => evaluationProblem(rule, nowMs) ?? []),
  ...rules.flatMap((rule) => rule.failing?.map((receiver) => receiverProblem(rule, receiver)) ?? []),
];
