/** Links a notification to the page of the console that shows its lines. */

import { isoTime } from "../../base/iso-time.js";
import { HOUR_MS } from "../../base/time-units.js";
import { withClockAt } from "../../engine/front/sql.js";
import type { AlertRule } from "../../job/alert-rule.js";
import type { AlertEvent } from "../../job/alert-status.js";
import { windowOf } from "./alert-evidence.js";
import { sourcesOfRuleSql } from "./rule-sql.js";

/** A longer link would crowd the text out of a chat message, so the rule's page stands in for it. */
const MAX_CHARACTERS = 1000;

/** `consoleUrl` ends with a slash. The link contains text from the rule, but never from the logs. */
export function consoleLink(consoleUrl: string, rule: AlertRule, { state, tickMs, alert }: AlertEvent): string {
  const linkTo = (page: string, pairs: readonly (readonly [string, string])[]): string =>
    `${consoleUrl}#/${page}?${String(new URLSearchParams(pairs as [string, string][])).replaceAll("*", "%2A")}`;
  const rulePage = linkTo("alerts", [["rule", rule.name]]);
  if (state === "unknown") return rulePage;
  const { condition } = rule;
  const inputs = rule.sources.map((source) => ["in", source.replace(/:\*\*$/, ":")] as const);
  const { untilMs } = windowOf(rule, tickMs);
  const { sinceMs } = windowOf(rule, Math.min(tickMs, alert.activeMs ?? tickMs));
  const range = (fromMs: number) => [["since", isoTime(fromMs)] as const, ["until", isoTime(untilMs)] as const];
  // When lines are absent, the last ones before the window are of interest.
  const link =
    condition.kind === "sql"
      ? linkTo("query", [
          ["sql", withClockAt(condition.sql, tickMs)],
          ...(rule.timeZone === undefined ? [] : [["zone", rule.timeZone] as const]),
          ...(sourcesOfRuleSql(condition.sql).length === 0 ? inputs : []),
          ...range(windowOf(rule, tickMs).sinceMs).slice(condition.ignoresWindow === true ? 1 : 0),
        ])
      : linkTo("explore", [
          ["q", condition.search],
          ...inputs,
          ...range("below" in condition ? sinceMs - HOUR_MS : sinceMs),
        ]);
  return link.length > MAX_CHARACTERS ? rulePage : link;
}
