/** Finds the origin that the notification of a firing alert names, with the rights of the client. */

import { type Evidence, incidentOfAlert, originOf } from "../analysis/rules/alert-evidence.js";
import type { RunRuleQuery } from "../analysis/rules/rule-query.js";
import type { AlertRule } from "../job/alert-rule.js";
import type { Breach } from "../job/alert-status.js";
import { withMasks } from "../job/masks.js";
import { clusterQuery, maskOfRule } from "./backtest-logs.js";
import type { ClientOptions } from "./query-client.js";

/** `tickMs` is the tick at which the alert fired. Returns undefined if the origin is unknown. Throws what a query throws. */
export async function alertOrigin(
  options: ClientOptions,
  rule: AlertRule,
  alert: Breach,
  tickMs: number,
): Promise<Evidence["origin"]> {
  const format = withMasks(options.format, { requested: maskOfRule(options, rule) });
  const tolerant = { waitMs: 0, ...options, format, allowIncomplete: true };
  const run: RunRuleQuery = ({ inputs, ...request }) => clusterQuery(tolerant, inputs)(request);
  return originOf(await incidentOfAlert(rule, { alert, tickMs }, run));
}
