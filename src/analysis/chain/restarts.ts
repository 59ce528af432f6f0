/** Recognizes the errors of an ordinary restart: a proxy cannot reach an instance for some seconds, and then it is back. */

import { groupsOf } from "../../base/group-by.js";
import type { Failure } from "./chain-model.js";
import type { Scene } from "./follow-calls.js";

/** A server may listen before it answers, and a proxy retries only every few seconds. */
const WARM_UP_MS = 10_000;
/** Users may get errors for this long, plus the time that a rolling restart takes to reach the last instance. */
const MAX_DOWNTIME_MS = 15_000;
/** An instance whose starts span more time is crashing repeatedly. */
const MAX_STARTUP_MS = 15_000;
/** The logs must continue for this long to show that the errors have stopped. */
const MIN_CALM_MS = 3000;

/** Returns the service that restarted, if that explains every failure. `endMs` is the end of the logs. */
export function restartedService(
  { failures, life, services, topology }: Scene,
  endMs: number | undefined,
): string | undefined {
  if (endMs === undefined) return undefined;
  const calls = failures.filter(({ call }) => call?.isUpstream && call.outcome !== "timeout");
  const [firstMs, lastMs] = spanOf(calls);
  const starts = life.filter(
    ({ kind, service, timeMs }) =>
      kind === "start" &&
      timeMs >= firstMs - 1000 &&
      !topology.isServer(service) &&
      !calls.some((call) => call.service === service && !call.isRequest),
  );
  const instances = groupsOf(starts, (start) => `${start.service} ${services.instanceOf(start)}`);
  const backMs = Math.max(...starts.map(({ timeMs }) => timeMs));
  const [failedFromMs, failedUntilMs] = spanOf(calls.filter(({ isRequest }) => isRequest));
  // An instance may also log errors about the work that its shutdown interrupts.
  const isOfShutdown = (failure: Failure): boolean =>
    failure.lastMs <= backMs &&
    life.some(({ kind, path, timeMs }) => kind === "stop" && path === failure.path && timeMs <= failure.timeMs);
  const isRestart =
    failures.every((failure) => calls.includes(failure) || isOfShutdown(failure)) &&
    instances.every((own) => (own.at(-1) ?? own[0]).timeMs - own[0].timeMs <= MAX_STARTUP_MS) &&
    lastMs <= Math.min(backMs + WARM_UP_MS, endMs - MIN_CALM_MS) &&
    failedUntilMs - failedFromMs <= MAX_DOWNTIME_MS + backMs - (starts[0]?.timeMs ?? 0);
  return isRestart ? starts[0]?.service : undefined;
}

const spanOf = (failures: readonly Failure[]): readonly [firstMs: number, lastMs: number] => [
  Math.min(...failures.map(({ timeMs }) => timeMs)),
  Math.max(...failures.map(({ lastMs }) => lastMs)),
];
