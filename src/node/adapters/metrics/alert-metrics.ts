/** The value and state of each alert rule. There are nine series per rule, however many alerts it has. */

import { Gauge, Registry } from "prom-client";
import type { RuleState } from "../../../job/alert-status.js";
import type { ShownState } from "../../alerts/rule-listing.js";

const STATES: readonly RuleState[] = ["ok", "pending", "firing", "unknown"];

/** Returns a registry for one scrape, because each caller sees only the rules over its own sources. */
export function alertMetrics(rules: readonly ShownState[]): Registry {
  const registry = new Registry();
  const gauge = (name: string, help: string, ...labels: string[]): Gauge =>
    new Gauge({ name, help, labelNames: ["rule", ...labels], registers: [registry] });
  const states = gauge("logmr_alert_state", "1 for the current state of an alert rule, and 0 for the others.", "state");
  const values = gauge("logmr_alert_value", "Latest value of an alert rule: its count, or its number of alerts.");
  const delays = gauge(
    "logmr_alert_delay_seconds",
    "Time from the latest tick of an alert rule to its result, or since the next tick if that is longer.",
  );
  const silenced = gauge("logmr_alert_silenced", "1 if an alert rule is silenced.");
  const pending = gauge("logmr_alert_pending_notifications", "Notifications of an alert rule that await delivery.");
  const failures = gauge(
    "logmr_alert_failing_notifications",
    "Notifications of an alert rule that a receiver has not accepted after an error.",
  );
  for (const { name: rule, state: current, value, delayMs, isSilenced, undelivered, failing } of rules) {
    for (const state of STATES) states.set({ rule, state }, Number(state === current));
    if (value !== null) values.set({ rule }, value);
    delays.set({ rule }, delayMs / 1000);
    silenced.set({ rule }, Number(isSilenced));
    pending.set({ rule }, undelivered);
    failures.set({ rule }, failing);
  }
  return registry;
}
