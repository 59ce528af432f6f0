/** Converts notifications to Alertmanager's API v2. See https://prometheus.io/docs/alerting/latest/alerts_api. */

import { type Notification, quoted } from "../../../analysis/rules/notification.js";
import { isoTime } from "../../../base/iso-time.js";
import { inertText } from "../../../base/safe-text.js";
import { alertmanagerLabels } from "../../../job/alert-labels.js";
import type { AlertRule, Labels } from "../../../job/alert-rule.js";
import type { AlertEvent } from "../../../job/alert-status.js";

interface PostableAlert {
  readonly labels: Labels;
  readonly annotations: Labels;
  readonly startsAt: string;
  readonly endsAt: string;
  readonly generatorURL?: string;
}

/** As with Prometheus, an alert outlives several missed refreshes before it expires. */
const VALID_TICKS = 4;
const MIN_VALID_MS = 240_000;
/** Alertmanager sends nothing for an alert that resolves within `group_wait`, which is 30 s by default. */
const MIN_OPEN_MS = 60_000;

/** Accepts the address of Alertmanager with or without the path of the API. */
export function alertsUrl(url: string): string {
  const parsed = new URL(url);
  parsed.pathname = `${parsed.pathname.replace(/\/api\/v2\/alerts\/?$|\/$/, "")}/api/v2/alerts`;
  return parsed.href;
}

/**
 * Alertmanager identifies an alert by its labels. `unknown` has a label of its own, so that it can be routed separately,
 * and so that it does not suppress a later `firing`.
 */
export function postableAlerts(
  rule: AlertRule,
  { state, alert, tickMs, backfill, isImmediate }: AlertEvent,
  { id, text, value, samples, nodes, command, link }: Notification,
  nowMs: number,
): readonly PostableAlert[] {
  const labels = alertmanagerLabels(rule, alert.labels);
  // Notification templates insert annotations without escaping them.
  const annotations = {
    id,
    summary: text,
    value: `${value ?? ""}`,
    command,
    samples: samples.map(quoted).join("\n"),
    nodes: inertText(nodes.join(", ")),
  };
  const expiryMs = nowMs + Math.max(MIN_VALID_MS, VALID_TICKS * rule.everyMs);
  const endMs = isImmediate === true ? nowMs + MIN_OPEN_MS : (backfill?.tickMs ?? tickMs);
  const postable = (kind: AlertEvent["state"], startMs: number): PostableAlert => ({
    labels: kind === "unknown" ? { ...labels, state: kind } : labels,
    annotations,
    startsAt: isoTime(startMs),
    endsAt: isoTime(state === kind ? expiryMs : Math.max(startMs, endMs)),
    ...(link !== undefined && { generatorURL: link }),
  });
  const { firingMs, unknownMs, resumedMs } = alert;
  // While the logs are incomplete, both alerts may be open.
  const endsUnknown = state === "resolved" || resumedMs !== undefined;
  return [
    ...(firingMs !== undefined && state !== "unknown" ? [postable("firing", firingMs)] : []),
    ...(unknownMs !== undefined && (state === "unknown" || endsUnknown) ? [postable("unknown", unknownMs)] : []),
  ];
}
