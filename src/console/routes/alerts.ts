/** The routes for a cluster's alert rules. A console sees only the rules that read nothing but its own inputs. */

import type { Backtest } from "../../analysis/rules/backtest.js";
import type { ChainStep } from "../../analysis/series/why-model.js";
import { listAlerts } from "../../client/remote/alerts.js";
import { timesOf } from "../../client/time-range.js";
import type { ListedRule } from "../../cluster/alerts/listed-rule.js";
import { onlyMasks } from "../../job/masks.js";
import { HttpError } from "../../service/failure.js";
import { required, SELECTION, text } from "../../service/parameters.js";
import { type Emit, eventRoute, jsonRoute } from "../../service/route.js";
import { confinementOf, isMaskedEnough, nodeOf, type Scope } from "../../service/scope.js";
import { permitsSource } from "../../sources/model/confinement.js";

export const isVisibleRule = (scope: Scope, { rule }: ListedRule): boolean =>
  isMaskedEnough(scope, rule.mask) && rule.sources.every((source) => permitsSource(confinementOf(scope), source));

export async function visibleRules(scope: Scope): Promise<readonly ListedRule[]> {
  return (await listAlerts(nodeOf(scope))).filter((rule) => isVisibleRule(scope, rule));
}

/** Throws an {@link HttpError} if there is no such rule. */
export function findRule(rules: readonly ListedRule[], name: string): ListedRule {
  const found = rules.find((candidate) => candidate.name === name);
  if (found !== undefined) return found;
  throw new HttpError({ status: 404, code: "not-found", message: `there is no rule ${JSON.stringify(name)}` });
}

export const alertsRoute = jsonRoute({
  name: "alerts",
  summary: "List the alert rules with their states and histories.",
  body: {},
  isQuick: true,
  run: (_body, scope) => visibleRules(scope),
});

export interface BacktestEvent extends Backtest {
  readonly type: "backtest";
}

export const alertBacktestRoute = eventRoute({
  name: "alerts/backtest",
  summary: "Replay a rule, by default over the last seven days, and return one backtest event.",
  body: {
    name: required(text("The name of the rule.")),
    since: SELECTION.since,
    until: SELECTION.until,
    tz: SELECTION.tz,
  },
  async run({ name, ...times }, { options, scope }, emit: Emit<BacktestEvent>) {
    const { backtestLogs } = await import("../../client/backtest-logs.js");
    const listed = findRule(await visibleRules(scope), name);
    // Nodes evaluate a rule without the console's --format.
    const { backtests } = await backtestLogs(
      { ...options, inputs: [], format: onlyMasks(options.format) },
      [listed.rule],
      timesOf(times, undefined, ""),
    );
    for (const backtest of backtests) await emit({ type: "backtest", ...backtest });
  },
});

export interface OriginEvent {
  readonly type: "origin";
  /** As in a notification. */
  readonly origin: readonly ChainStep[] | null;
}

export const alertOriginRoute = eventRoute({
  name: "alerts/origin",
  summary: "Return one event with the likely origin of a rule's latest firing alert, or null.",
  body: { name: required(text("The name of the rule.")) },
  async run({ name }, { options, scope }, emit: Emit<OriginEvent>) {
    const { alertOrigin } = await import("../../client/alert-origin.js");
    const { rule, alerts } = findRule(await visibleRules(scope), name);
    const firing = alerts.filter(({ state }) => state === "firing");
    const [alert] = firing.sort((left, right) => right.since.localeCompare(left.since));
    const own = { ...options, format: onlyMasks(options.format) };
    await emit({
      type: "origin",
      origin: (alert && (await alertOrigin(own, rule, alert, Date.parse(alert.since)))) ?? null,
    });
  },
});
