/** The `logmr.v1.Alerts` service. */

import { type sendUnaryData, status } from "@grpc/grpc-js";
import type { Replicated } from "../../../../cluster/alerts/alert-events.js";
import type { ListedRule } from "../../../../cluster/alerts/listed-rule.js";
import type { AlertsServer, ListRulesResponse, RuleReplication } from "../../../../generated/logmr/v1/alerts.js";
import { type Refusal, refusal } from "../../../../wire/error-details.js";
import { respondWith } from "../../../../wire/frames.js";
import type { AlertRefusal } from "../../../alerts/alert-refusal.js";
import type { NodeAlerts } from "../../../alerts/node-alerts.js";
import type { Gate } from "./gate.js";

const CODES = {
  "invalid-argument": status.INVALID_ARGUMENT,
  forbidden: status.PERMISSION_DENIED,
  "not-found": status.NOT_FOUND,
  conflict: status.ALREADY_EXISTS,
  "in-use": status.FAILED_PRECONDITION,
  "not-stored": status.FAILED_PRECONDITION,
  "too-many": status.RESOURCE_EXHAUSTED,
  "not-joined": status.UNAVAILABLE,
} as const satisfies Record<AlertRefusal["code"], status>;

/** Status details travel in a header, whose size is limited. */
const MAX_MESSAGE_CHARACTERS = 1000;

export type ServedAlerts = Pick<
  NodeAlerts,
  | "apply"
  | "list"
  | "deleteRule"
  | "deleteReceiver"
  | "silence"
  | "addSilence"
  | "endSilence"
  | "receivers"
  | "testReceiver"
  | "dashboards"
>;

export function alertsService(alerts: ServedAlerts, gate: Gate): AlertsServer {
  return {
    applyRules: (call, callback) =>
      answer(alerts.apply(call.request, gate.permit(call)), callback, (applied, replication) => ({
        replication,
        changes: [...applied.changes],
        notes: [...applied.notes],
      })),
    listRules: (call) => {
      const { sources, mask } = gate.permit(call);
      respondWith(call, alerts.list(sources, mask).map(ruleToWire));
    },
    deleteRule: (call, callback) =>
      answer(alerts.deleteRule(call.request.name, gate.permit(call)), callback, onlyReplication),
    deleteReceiver: (call, callback) =>
      answer(alerts.deleteReceiver(call.request.name, gate.permit(call)), callback, onlyReplication),
    listReceivers: (_call, callback) => callback(null, { receivers: [...alerts.receivers()] }),
    testReceiver: async (call, callback) => {
      const outcome = await alerts.testReceiver(call.request.name, gate.permit(call));
      if ("code" in outcome) callback(refusalOf(outcome));
      else callback(null, outcome);
    },
    addSilence: (call, callback) =>
      answer(alerts.addSilence(call.request, gate.permit(call)), callback, ({ silence, notes }, replication) => ({
        replication,
        id: silence.id,
        from: new Date(silence.fromMs).toISOString(),
        until: new Date(silence.untilMs).toISOString(),
        notes: [...notes],
      })),
    endSilence: (call, callback) =>
      answer(alerts.endSilence(call.request, gate.permit(call)), callback, onlyReplication),
    silenceRule: (call, callback) =>
      answer(alerts.silence(call.request, gate.permit(call)), callback, ({ untilMs }, replication) => ({
        replication,
        until: untilMs === 0 ? undefined : new Date(untilMs).toISOString(),
      })),
  };
}

function ruleToWire(rule: ListedRule): ListRulesResponse {
  const { name, state, value, since } = rule;
  return { name, state, value: value ?? undefined, since, json: JSON.stringify(rule) };
}

const refusalOf = ({ code, message }: AlertRefusal): Refusal =>
  refusal(CODES[code], message.slice(0, MAX_MESSAGE_CHARACTERS), { reason: code.toUpperCase().replaceAll("-", "_") });

export const onlyReplication = (_: Replicated, replication: RuleReplication) => ({ replication });

/** Responds with the outcome of a change, or with its refusal. */
export function answer<Outcome extends Replicated, Response>(
  pending: Promise<Outcome | AlertRefusal>,
  callback: sendUnaryData<Response>,
  toWire: (outcome: Outcome, replication: RuleReplication) => Response,
): Promise<void> {
  return pending.then((outcome) => {
    if ("copies" in outcome) callback(null, toWire(outcome, { copies: outcome.copies, absent: [...outcome.absent] }));
    else callback(refusalOf(outcome));
  }, callback);
}
