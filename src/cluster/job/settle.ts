/**
 * Derives the effects of an entry's state after each input: replication, acknowledgments and replies to waiting
 * clients.
 */

import { requestDigest } from "../../job/request.js";
import { isTerminal, type JobStatus } from "../../job/status.js";
import type { View } from "../member.js";
import type { Protocol } from "../protocol.js";
import {
  announcementOf,
  awaitsSecondZone,
  confirmedZones,
  isRunning,
  type JobEntry,
  type PendingSubmit,
  replicaCount,
  requiredReplicas,
} from "./job-entry.js";
import type { JobEffect, SubmitOutcome } from "./job-events.js";
import type { ReplicaFlowControl } from "./replica-flow-control.js";
import { replicationEffects } from "./replication.js";

export interface SettleContext {
  readonly view: View;
  readonly protocol: Protocol;
  readonly flowControl: ReplicaFlowControl;
}

export function settle(
  entry: JobEntry,
  { view, protocol, flowControl }: SettleContext,
  nowMs: number,
  statusOf: (entry: JobEntry) => JobStatus,
): JobEffect[] {
  const effects: JobEffect[] = [];
  show(entry, view, protocol, nowMs, effects);
  effects.push(...replicationEffects(entry, view, protocol, flowControl, nowMs));
  acknowledge(entry, view, protocol, nowMs, effects);
  informClients(entry, statusOf, effects);
  return effects;
}

/** Makes a terminal record visible once it can survive the loss of one disk or zone, or no more members can store it in time. */
function show(entry: JobEntry, view: View, protocol: Protocol, nowMs: number, effects: JobEffect[]): void {
  if (entry.shown === entry.record) return;
  const awaited = nowMs - entry.changedAtMs < protocol.durabilityMs ? protocol.acknowledgeCopies : 1;
  if (!isRunning(entry) && replicaCount(entry, view) < Math.min(awaited, requiredReplicas(entry, view, protocol)))
    return;
  if (!isRunning(entry) && awaitsSecondZone(entry, view, protocol, nowMs)) return;
  entry.shown = entry.record;
  if (isTerminal(entry.shown.state) && entry.isOriginator) {
    effects.push({ kind: "publish", message: announcementOf(entry, view), endedJob: entry.id });
  }
}

function acknowledge(entry: JobEntry, view: View, protocol: Protocol, nowMs: number, effects: JobEffect[]): void {
  if (entry.submits.length === 0) return;
  if (entry.durability !== 1 && awaitsSecondZone(entry, view, protocol, nowMs)) return;
  const stored = { copies: replicaCount(entry, view), zones: confirmedZones(entry, view) };
  const needed = requiredReplicas(entry, view, protocol);
  const request = requestDigest(entry.record.manifest.request);
  for (const submit of entry.submits.splice(0)) {
    // Another node may have accepted a different request under the same key, and its manifest may have won.
    const outcome =
      submit.request === request
        ? outcomeOf(submit, stored, needed, protocol, nowMs)
        : { kind: "key-conflict" as const };
    if (outcome === undefined) entry.submits.push(submit);
    else effects.push({ kind: "submitted", callers: [submit.caller], jobId: entry.id, outcome });
  }
}

/** Returns undefined while the submission waits for more replicas. */
function outcomeOf(
  { wanted, sinceMs }: PendingSubmit,
  { copies, zones }: { readonly copies: number; readonly zones: number | undefined },
  needed: number,
  protocol: Protocol,
  nowMs: number,
): SubmitOutcome | undefined {
  const waitedMs = nowMs - sinceMs;
  const isLate = wanted === undefined && copies >= 1 && waitedMs >= protocol.acknowledgeMs;
  if (copies >= (wanted ?? needed) || isLate) return { kind: "acknowledged", copies, zones };
  return waitedMs >= protocol.durabilityMs ? { kind: "too-few-copies", copies, wanted: wanted ?? 1 } : undefined;
}

/** Sends every change to watchers, and the final record once to clients waiting for the end. */
function informClients(entry: JobEntry, statusOf: (entry: JobEntry) => JobStatus, effects: JobEffect[]): void {
  const isOfInterest = isTerminal(entry.shown.state) || entry.clients.some((client) => client.action === "watch");
  if (entry.clients.length === 0 || !isOfInterest) return;
  const status = statusOf(entry);
  const ended = isTerminal(status.state);
  const text = JSON.stringify(status);
  for (const client of entry.clients) {
    if (client.action === "watch" && client.lastSent !== text) {
      client.lastSent = text;
      effects.push({ kind: "status", caller: client.caller, status });
    } else if (client.action === "result" && ended) {
      effects.push({ kind: "ended", caller: client.caller, record: entry.shown, status });
    } else if (client.action === "cancel" && ended) {
      effects.push({ kind: "status", caller: client.caller, status });
    }
  }
  if (ended) entry.clients.length = 0;
}
