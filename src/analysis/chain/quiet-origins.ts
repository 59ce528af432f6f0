/**
 * Finds an origin that logs no error: a flood of requests, a database whose slow log fills, a service that slowed, or a busy one
 * whose log stops. These signs are too weak to detect an incident, and only explain one in which callers wait or hit a limit.
 */

import { isUnanswered } from "../calls/failed-calls.js";
import { isProxyName, isServer, SERVERS } from "../calls/servers.js";
import {
  type Chain,
  type Failure,
  MAX_STEPS,
  NO_CHAIN,
  type Outbreak,
  type QuietOrigin,
  type Step,
  type Suspect,
} from "./chain-model.js";
import { floodBefore } from "./floods.js";
import { calleeOf, isJustBefore, type Scene, STOP_LEAD_MS } from "./follow-calls.js";
import { type Activity, readActivity } from "./read-activity.js";
import { slowedLogs } from "./slowed-logs.js";
import type { Reader } from "./spans.js";
import { stoppedLogs } from "./stopped-logs.js";

const WAITED = /time[d ]?[ -]?out|deadline|cancell?(?:ed|ing)\b/i;
const LIMITED = /\blimit(?:s|ed|ing)?\b(?! \d)|exhaust|too many|not enough|\bis full\b|max_children/i;
const RELOAD = /reload|reconfigur/i;
/** A shorter delay does not make a caller time out. */
const MIN_WAIT_MS = 400;
/** A service explains slow requests only if it accounts for this share of their threshold. */
const MIN_DELAY_SHARE = 0.3;

type Symptom = Pick<Failure, "call" | "message" | "isRequest">;

export const hasWaited = ({ call, message, isRequest }: Symptom): boolean =>
  call?.outcome === "timeout" || call?.outcome === "exhausted" || (!isRequest && WAITED.test(message));
export const hasHitLimit = ({ call, message, isRequest }: Symptom): boolean =>
  call?.outcome === "overloaded" || (!isRequest && LIMITED.test(message));
const gotNoAnswer = ({ call }: Symptom): boolean =>
  call !== undefined && call.server === undefined && isUnanswered(call);

/** Whether a pool or a limit was exhausted. Only a proxy notices that an application has no free worker. */
const isSaturated = (failure: Failure): boolean =>
  hasHitLimit(failure) ||
  failure.call?.outcome === "exhausted" ||
  (failure.call?.outcome === "timeout" && failure.call.isUpstream && isProxyName(failure.service));

/** Whether {@link quietOrigin} could find anything. */
export const needsActivity = (failures: readonly Symptom[]): boolean =>
  failures.some((one) => hasWaited(one) || hasHitLimit(one) || gotNoAnswer(one));

/** `first` is the suspect that the errors point to. */
export function quietOrigin(first: Suspect, scene: Scene, activity: Activity): QuietOrigin | undefined {
  const isStrained = [first, ...first.callers].some(isSaturated);
  const flood = isStrained ? floodBefore(first.timeMs, activity) : undefined;
  const caller = first.reported ? first.callers[0] : first;
  if (flood !== undefined || caller === undefined || (first.isServer && !first.reported)) return flood;
  return (
    (hasWaited(caller) ? slowCallee(caller, scene, activity) : undefined) ?? stoppedCallee(caller, scene, activity)
  );
}

function slowCallee(caller: Failure, { topology }: Scene, activity: Activity): QuietOrigin | undefined {
  const slowed = slowedLogs(activity, MIN_WAIT_MS).filter(({ service }) => service !== caller.service);
  const callee = calleeOf(caller, topology)?.service;
  const isOwnServer = (service: string): boolean =>
    topology.isServer(service) && (caller.call?.server === undefined || service === callee);
  const step = slowed.find(({ service }) => isOwnServer(service)) ?? slowed.find(({ service }) => service === callee);
  return step && { step };
}

/** The services downstream of a stuck one stop logging too, so the callee is known only from its address, or as the busiest. */
function stoppedCallee(caller: Failure, { topology, remarks }: Scene, activity: Activity): QuietOrigin | undefined {
  const { call, service, addresses } = caller;
  // A caller that waits for a database, or that has a new configuration, starves the other services by itself.
  const isReloaded = remarks.some(
    (one) => one.service === service && RELOAD.test(one.message) && isJustBefore(one, caller, STOP_LEAD_MS),
  );
  if (isReloaded || !gotNoAnswer(caller) || call?.outcome === "exhausted") return undefined;
  const stopped = stoppedLogs(caller.timeMs, activity).filter(
    (one) => one.service !== service && !isProxyName(one.service),
  );
  const callee = calleeOf(caller, topology);
  // The consumer of a queue listens nowhere, and an unknown address may be that of a third party.
  const mayBeCalled = (name: string): boolean =>
    addresses.length > 0
      ? call?.isUpstream === true && !topology.hasAddress(name)
      : topology.hasAddress(name) || !topology.names.some((one) => topology.hasAddress(one) && !topology.isServer(one));
  const isWhole = (name: string): boolean => stopped.filter((one) => one.service === name).length > 1;
  const fitting = stopped
    .filter((one) => (callee ? topology.includes(callee, one) : mayBeCalled(one.service)))
    .map((one) => (isWhole(one.service) && callee?.instance === undefined ? { ...one, instance: undefined } : one));
  const [step] = fitting;
  if (step === undefined || callee !== undefined) return step && { step };
  // A refused connection may have gone to a wrong address, unless the other instances still work.
  if (call?.outcome === "unreachable" && addresses.length > 0 && step.instance === undefined) return undefined;
  const isSole = fitting.every((one) => one.service === step.service);
  return { step, doubt: isSole ? undefined : "the errors do not name the callee" };
}

const isStore = (service: string): boolean => SERVERS.some((server) => isServer(server, service, []));

/** Orders the services of slow requests without traces. A callee usually takes less time than its callers, which include its time. */
export async function durationChain(reader: Reader, outbreak: Outbreak): Promise<Chain> {
  const activity = await readActivity(reader, outbreak);
  const rank = (service: string): number => (isStore(service) ? 0 : isProxyName(service) ? 2 : 1);
  const slowed = slowedLogs(activity, MIN_DELAY_SHARE * (outbreak.thresholdMs ?? 0))
    .toSorted((left, right) => rank(left.service) - rank(right.service) || left.usualMs - right.usualMs)
    .map((step) => (step.usualMs > 0 ? { ...step, message: step.observation ?? step.message } : step));
  const chain = slowedChain(slowed, activity);
  const flood = floodBefore(outbreak.fromMs + outbreak.stepMs, activity);
  if (flood === undefined || slowed.length === 0) return chain;
  return {
    steps: [flood.step, ...slowed].slice(0, MAX_STEPS),
    evidence: "activity",
    callee: flood.finding,
    flood: flood.values && { values: flood.values, without: chain },
  };
}

/** Returns the chain that holds without a flood. `slowed` has the deepest callee first. */
function slowedChain(slowed: readonly Step[], activity: Activity): Chain {
  const { outbreak, durations, services } = activity;
  const [stopped] = stoppedLogs(outbreak.fromMs + outbreak.stepMs, activity).filter(
    ({ service }) => !slowed.some((one) => one.service === service || isStore(one.service)),
  );
  const steps = [...(stopped ? [stopped] : []), ...slowed].slice(0, MAX_STEPS);
  const [first] = steps;
  if (first === undefined || steps.length < 2 || isProxyName(first.service)) return NO_CHAIN;
  if (isStore(first.service) || first.instance !== undefined) return { steps, evidence: "activity" };
  if (stopped) return { steps, evidence: "weak", doubt: "it may only have run out of work" };
  const timed = new Set(durations.map(({ service }) => service));
  const untimed = [...services.writers()].find(({ service }) => isStore(service) && !timed.has(service));
  // A slow store and a slow application look the same from a proxy. Only a slow caller in between sets a service apart.
  if (untimed !== undefined && steps.slice(1).every(({ service }) => isProxyName(service))) return NO_CHAIN;
  const example = untimed === undefined ? "" : `, such as ${untimed.service}`;
  return { steps, evidence: "weak", doubt: `it may only have waited for a callee that logs no durations${example}` };
}
